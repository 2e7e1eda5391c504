import { decide } from '@samsa/coordinator'
import type { Result, CoordinatorEffect, Decision } from '@samsa/coordinator'
import { errorByCode, Rejection } from '@samsa/protocol'
import type { DroppedRecords, ShareSnapshotKey } from '@samsa/protocol'
import type { StateBatch } from '../state-batches.ts'
import type { ShareRecord } from './record.ts'
import { StoredState, UNKNOWN } from './stored-state.ts'

/** The five APIs of a share coordinator. */
export type StateOperation = 'initialize' | 'read' | 'write' | 'delete' | 'summarize'

/** Each API has some of these fields. */
interface StateFields {
  readonly stateEpoch?: number
  readonly leaderEpoch?: number
  readonly startOffset?: number
  /**
   * The number of records from the start offset on that are acknowledged or archived (KIP-1226).
   */
  readonly deliveryCompleteCount?: number
  readonly stateBatches?: readonly StateBatch[]
  /** A total, so that a repeated write counts nothing twice. */
  readonly dropped?: DroppedRecords | null
}

/** One partition of a request. */
export interface StateRequest extends StateFields {
  readonly groupId: string
  readonly topicId: string
  readonly partition: number
}

/** One partition of a response. */
export interface StateResult extends StateFields {
  readonly errorCode: number
  readonly errorMessage?: string | null
}

/** Asks the host to delete the log below an offset, once all that has been written is durable. */
export interface Prune {
  readonly beforeOffset: number
}

export interface ShareShardSettings {
  /** `share.coordinator.snapshot.update.records.per.snapshot` */
  readonly updatesPerSnapshot: number
  /** `share.coordinator.cold.partition.snapshot.interval.ms` */
  readonly coldSnapshotIntervalMs: number
  /** `share.coordinator.state.topic.prune.interval.ms` */
  readonly pruneIntervalMs: number
  /** The current number of partitions of a topic; 0 if it does not exist. */
  partitionCount(topicId: string): number
}

type Effects = readonly CoordinatorEffect<ShareRecord, Prune>[]

/** The key of FindCoordinator, whose hash selects the partition of `__share_group_state`. */
export function sharePartitionKey({ groupId, topicId, partition }: ShareSnapshotKey): string {
  return `${groupId}:${topicId}:${partition}`
}

/**
 * The share coordinator of one partition of `__share_group_state` (KIP-932). Its state changes only
 * through `apply`.
 */
export class ShareShard {
  readonly #settings: ShareShardSettings
  readonly #states = new Map<string, StoredState>()
  #lastOffset = 0

  constructor(settings: ShareShardSettings) {
    this.#settings = settings
  }

  /** The number of share partitions. */
  get size(): number {
    return this.#states.size
  }

  /** An update without a snapshot is ignored: its snapshot was pruned, so a later one follows. */
  apply({ type, key, value }: ShareRecord, offset: number): void {
    const name = sharePartitionKey(key)
    this.#lastOffset = offset
    if (value === null) this.#states.delete(name)
    else if (type === 'ShareSnapshot') this.#states.set(name, new StoredState(key, value, offset))
    else this.#states.get(name)?.apply(value)
  }

  loaded(nowMs: number): Effects {
    return [
      { do: 'wake', key: 'snapshot', afterMs: this.#settings.coldSnapshotIntervalMs },
      { do: 'wake', key: 'prune', afterMs: this.#settings.pruneIntervalMs },
      ...this.topicsDeleted(nowMs),
    ]
  }

  unloaded(): Effects {
    return []
  }

  wake(nowMs: number, key: string): Effects {
    const { coldSnapshotIntervalMs, pruneIntervalMs } = this.#settings
    const states = [...this.#states.values()]
    return decide(nowMs, (decision) => {
      if (key === 'prune') {
        decision.wake(key, pruneIntervalMs)
        decision.outside({
          beforeOffset: states.reduce(
            (least, state) => Math.min(least, state.snapshotOffset),
            this.#lastOffset,
          ),
        })
        return
      }
      // The old snapshot of an idle share partition would keep the log from being pruned.
      decision.wake(key, coldSnapshotIntervalMs)
      if (
        states.every(
          ({ value, updateCount }) =>
            updateCount === 0 && value.createTimestamp !== value.writeTimestamp,
        )
      )
        return
      const cold = states.filter(
        ({ value }) => nowMs - value.writeTimestamp >= coldSnapshotIntervalMs,
      )
      appendAll(
        decision,
        cold.map((state) => state.snapshot(nowMs)),
      )
    })
  }

  /** Deletes the state of topics that no longer exist. */
  topicsDeleted(nowMs: number): Effects {
    const gone = this.#states
      .values()
      .filter(({ key }) => this.#settings.partitionCount(key.topicId) === 0)
    return decide(nowMs, (decision) => appendAll(decision, Array.from(gone, buildTombstone)))
  }

  /**
   * Handles one partition of a request. The result is sent when all that it depends on is
   * committed.
   */
  handle(
    nowMs: number,
    operation: StateOperation,
    request: StateRequest,
    to: Result<StateResult>,
  ): Effects {
    const state = this.#states.get(sharePartitionKey(request))
    const rejection = this.#problem(operation, request, state)
    return decide(nowMs, (decision) => {
      if (rejection !== undefined) {
        decision.reply(to, {
          errorCode: rejection.errorCode,
          errorMessage: rejection.errorMessage ?? errorByCode(rejection.errorCode).message,
        })
        return
      }
      const isRead = operation === 'read' || operation === 'summarize'
      const result = isRead
        ? { errorCode: 0, startOffset: UNKNOWN, ...state?.value }
        : { errorCode: 0 }
      const record = this.#recordFor(nowMs, operation, request, state)
      if (record === undefined) decision.reply(to, result)
      else
        decision.append(
          [record],
          (later, errorCode) => later.reply(to, errorCode === 0 ? result : { errorCode }),
          { mayTimeOut: true },
        )
    })
  }

  #problem(
    operation: StateOperation,
    request: StateRequest,
    state: StoredState | undefined,
  ): Rejection | undefined {
    const { topicId, partition, leaderEpoch = 0, stateEpoch = 0 } = request
    const isOfLeader = operation === 'read' || operation === 'write'
    const hasStateEpoch = operation === 'initialize' || operation === 'write'
    if (partition < 0) return negative('partition id')
    if (isOfLeader && leaderEpoch < 0) return negative('leader epoch')
    if (hasStateEpoch && stateEpoch < 0) return negative('state epoch')
    if (isOfLeader && state === undefined) {
      return new Rejection(
        'INVALID_REQUEST',
        `${operation === 'read' ? 'Read' : 'Write'} operation on uninitialized share partition not allowed.`,
      )
    }
    if (isOfLeader && leaderEpoch < (state?.value.leaderEpoch ?? 0))
      return new Rejection('FENCED_LEADER_EPOCH')
    if (hasStateEpoch && stateEpoch < (state?.value.stateEpoch ?? 0))
      return new Rejection('FENCED_STATE_EPOCH')
    return partition < this.#settings.partitionCount(topicId)
      ? undefined
      : new Rejection('UNKNOWN_TOPIC_OR_PARTITION')
  }

  #recordFor(
    nowMs: number,
    operation: StateOperation,
    request: StateRequest,
    state: StoredState | undefined,
  ): ShareRecord | undefined {
    if (operation === 'initialize') return initialRecord(nowMs, request, state)
    if (state === undefined || operation === 'summarize') return undefined
    if (operation === 'delete') return buildTombstone(state)
    const {
      leaderEpoch = 0,
      startOffset = UNKNOWN,
      deliveryCompleteCount = UNKNOWN,
      stateBatches = [],
      dropped = null,
    } = request
    // The read of a new leader records its epoch, which fences the writes of the former one.
    if (operation === 'read' && leaderEpoch === state.value.leaderEpoch) return undefined
    const value = state.updateFor(startOffset, deliveryCompleteCount, stateBatches, dropped)
    if (operation === 'read') value.leaderEpoch = leaderEpoch
    return state.updateCount < this.#settings.updatesPerSnapshot
      ? { type: 'ShareUpdate', key: state.key, value }
      : state.snapshot(nowMs, value)
  }
}

function initialRecord(
  nowMs: number,
  request: StateRequest,
  state: StoredState | undefined,
): ShareRecord | undefined {
  const { groupId, topicId, partition, stateEpoch = 0, startOffset = UNKNOWN } = request
  // A repeated request of a former group coordinator must not discard what has been acknowledged
  // since.
  if (startOffset === UNKNOWN && state?.value.stateEpoch === stateEpoch && state.updateCount > 0)
    return undefined
  const value = {
    snapshotEpoch: (state?.value.snapshotEpoch ?? -1) + 1,
    stateEpoch,
    leaderEpoch: 0,
    startOffset,
    deliveryCompleteCount: startOffset === UNKNOWN ? UNKNOWN : 0,
    createTimestamp: nowMs,
    writeTimestamp: nowMs,
    stateBatches: [],
    dropped: null,
  }
  return { type: 'ShareSnapshot', key: { groupId, topicId, partition }, value }
}

function buildTombstone({ key }: StoredState): ShareRecord {
  return { type: 'ShareSnapshot', key, value: null }
}

function appendAll(decision: Decision<ShareRecord, Prune>, records: readonly ShareRecord[]): void {
  if (records.length > 0) decision.append(records, () => {}, { isSplittable: true })
}

function negative(field: string): Rejection {
  return new Rejection('INVALID_REQUEST', `The ${field} cannot be a negative number.`)
}
