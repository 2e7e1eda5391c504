import type { Timer } from '@samsa/ports'
import { errorByCode, Rejection } from '@samsa/protocol'
import type { DroppedRecords } from '@samsa/protocol'
import { SharePartition } from '@samsa/share'
import type {
  AcknowledgementBatch,
  AcquiredRange,
  DeadLetters,
  Demand,
  LogBatch,
  StateRequest,
  StateResult,
} from '@samsa/share'
import { formatOffsetRanges, sumOf } from '@samsa/stdx'
import type { Flushable } from '@samsa/wire'
import { code } from '../../base/error-codes.ts'
import type { NodeConnections } from '../../network/node-connections.ts'
import type { Partition, PartitionWatcher } from '../../replicas/partitions/partition.ts'
import { DeadLetterQueue } from './dead-letter-queue.ts'
import type { ShareDependencies } from './share-dependencies.ts'
import { countDropped } from './share-meters.ts'
import type { ShareSettings } from './share-settings.ts'
import { findStartOffset } from './start-offset.ts'
import type { StateClient } from './state-client.ts'

export interface LedShareDependencies extends ShareDependencies {
  readonly states: StateClient
  readonly deadLetterConnections: NodeConnections
}

/** The share group of a share partition. */
export interface PartitionOwner {
  readonly groupId: string
  readonly settings: ShareSettings
  readonly hasSessions: boolean
  closed(led: LedSharePartition): void
}

type Done = (rejection: Rejection | undefined) => void

const ANY_RECORD: Demand = { maxRecords: 1, batchSize: 1, isExact: true }

/**
 * Runs a SharePartition while this node leads the partition: loads its state, stores its changes
 * with one write at a time, ends its locks and wakes its fetches. After any failure it is closed,
 * and the next fetch loads a new one.
 */
export class LedSharePartition implements PartitionWatcher, Flushable {
  readonly partition: Partition
  /** The fetches that wait for records, oldest first. */
  readonly waiting = new Set<{ wake(): void }>()
  /** Why it was closed. */
  failure: Rejection | undefined
  readonly #dependencies: LedShareDependencies
  readonly #group: PartitionOwner
  readonly #deadLetters: DeadLetterQueue
  #identity: StateRequest
  #leaderEpoch: number
  #state: SharePartition | undefined
  #dropped: DroppedRecords | null = null
  #isWriting = false
  /** Acknowledgements that the next write confirms. */
  #unconfirmed: Done[] = []
  #lockTimer: Timer | undefined
  #lockEndMs = Infinity
  #isFlushDue = false

  constructor(dependencies: LedShareDependencies, group: PartitionOwner, partition: Partition) {
    this.#dependencies = dependencies
    this.#group = group
    this.partition = partition
    this.#leaderEpoch = partition.leaderEpoch
    this.#identity = {
      groupId: group.groupId,
      topicId: partition.topicId,
      partition: partition.index,
      leaderEpoch: partition.leaderEpoch,
    }
    this.#deadLetters = new DeadLetterQueue(
      dependencies,
      dependencies.deadLetterConnections,
      group,
      partition,
      (letters, isProduced) => {
        for (const letter of letters) this.#state?.[isProduced ? 'archive' : 'drop'](letter)
        this.#changed()
      },
    )
  }

  get isLoaded(): boolean {
    return this.#state !== undefined
  }

  load(): void {
    const { states, turn, world, registry } = this.#dependencies
    const startedMs = world.clock.monotonicMs()
    this.partition.watch(this)
    states.ask('read', this.#identity, (result) => {
      const { stateEpoch = 0, startOffset = -1, stateBatches = [] } = result
      const { log, epochStartOffset } = this.partition
      if (result.errorCode !== 0 || log === undefined) return this.close(rejectionFor(result))
      this.#identity = { ...this.#identity, stateEpoch }
      this.#dropped = result.dropped ?? null
      const { autoOffsetReset } = this.#group.settings
      const begin = (offset: number | Rejection): void => {
        if (offset instanceof Rejection) return this.close(offset)
        if (this.failure !== undefined) return
        registry
          .histogram('kafka.server:type=ShareGroupMetrics,name=PartitionLoadTimeMs')
          .update(world.clock.monotonicMs() - startedMs)
        this.#state = new SharePartition(offset, stateBatches, () => this.#group.settings)
        // Otherwise the next leader would choose a later offset, and the records in between would
        // never be delivered.
        if (startOffset < 0 && autoOffsetReset !== 'earliest') this.#write(this.#state)
        this.#changed()
      }
      const endOffset = Math.max(log.highWatermark, epochStartOffset)
      if (startOffset >= 0) return begin(startOffset)
      const found = (offset: number | Rejection): void => turn.run(() => begin(offset))
      findStartOffset(this.#dependencies, this.partition, log, autoOffsetReset, endOffset, found)
    })
  }

  /** See `SharePartition.plan`. */
  plan(demand: Demand): ReturnType<SharePartition['plan']> {
    const { log, isLeader } = this.partition
    if (log === undefined || !isLeader) return undefined
    const endOffset = this.#group.settings.readsCommitted ? log.lastStableOffset : log.highWatermark
    const plan = this.#state?.plan(
      { firstOffset: log.logStartOffset, lastOffset: endOffset - 1 },
      demand,
    )
    this.#store()
    return plan
  }

  acquire(
    memberId: string,
    demand: Demand,
    fetchOffset: number,
    batches: readonly LogBatch[],
  ): AcquiredRange[] {
    const nowMs = this.#dependencies.world.clock.monotonicMs()
    const acquired = this.#state?.acquire(nowMs, memberId, demand, fetchOffset, batches) ?? []
    this.#expireLocksAt(nowMs + this.#group.settings.lockDurationMs)
    this.#store()
    return acquired
  }

  /** Calls `done` when the acknowledgements are stored, or with an error. */
  acknowledge(memberId: string, batches: readonly AcknowledgementBatch[], done: Done): void {
    if (this.#state === undefined)
      return done(
        new Rejection('INVALID_RECORD_STATE', 'The records were acquired from a former leader.'),
      )
    const nowMs = this.#dependencies.world.clock.monotonicMs()
    const rejection = this.#state.acknowledge(nowMs, memberId, batches)
    if (rejection !== undefined) return done(rejection)
    this.#expireLocksAt(nowMs + this.#group.settings.lockDurationMs)
    this.#unconfirmed.push(done)
    this.#changed()
  }

  /** The member's share session has ended. */
  releaseAll(memberId: string): void {
    this.#state?.releaseAll(memberId)
    this.#changed()
  }

  close(failure: Rejection): void {
    if (this.failure !== undefined) return
    this.failure = failure
    this.#state = undefined
    this.#lockTimer?.cancel()
    this.#deadLetters.stop()
    this.partition.unwatch(this)
    this.#group.closed(this)
    for (const done of this.#unconfirmed.splice(0)) done(failure)
    this.advanced()
  }

  advanced(): void {
    if (this.waiting.size === 0 || this.#isFlushDue) return
    const { turn } = this.#dependencies
    this.#isFlushDue = true
    turn.run(() => turn.add(this))
  }

  /**
   * It stays loaded if this node was elected again. In a skipped epoch another leader may have
   * changed the state.
   */
  disturbed({ isLeader, isOffline, leaderEpoch }: Partition): void {
    if (!isLeader || isOffline || leaderEpoch > this.#leaderEpoch + 1)
      this.close(new Rejection('NOT_LEADER_OR_FOLLOWER'))
    this.#leaderEpoch = leaderEpoch
  }

  /** Wakes only as many fetches as there are records for. */
  flush(): void {
    this.#isFlushDue = false
    for (const fetch of [...this.waiting]) {
      if (this.failure === undefined && this.plan(ANY_RECORD) === undefined) return
      fetch.wake()
    }
  }

  #changed(): void {
    this.#store()
    this.advanced()
    // While a group has no members its offsets can be reset, so its state must be read again.
    if (!this.#group.hasSessions && !this.#isWriting && this.#deadLetters.isEmpty)
      this.close(new Rejection('NOT_LEADER_OR_FOLLOWER'))
  }

  #store(): void {
    if (this.#isWriting) return
    if (this.#state?.hasChanged === true) this.#write(this.#state)
    else if (this.#unconfirmed.length > 0)
      for (const done of this.#unconfirmed.splice(0)) done(undefined)
  }

  #write(state: SharePartition): void {
    const change = state.takeChange()
    const confirmed = this.#unconfirmed.splice(0)
    this.#isWriting = true
    // Before the write, which may be stored even if it is not confirmed.
    if (change.drops.length > 0) this.#reportDrops(change.drops)
    const request = { ...this.#identity, ...change, dropped: this.#dropped }
    this.#dependencies.states.ask('write', request, (result) => {
      this.#isWriting = false
      const rejection = result.errorCode === 0 ? undefined : rejectionFor(result)
      if (rejection === undefined) this.#deadLetters.add(change.deadLetters)
      else if (this.failure === undefined) {
        const about = {
          group: this.#group.groupId,
          partition: this.partition.name,
          error: errorByCode(result.errorCode).name,
        }
        this.#dependencies.logger.warn(
          'cannot store the state of a share partition, so its unconfirmed records will be delivered again',
          about,
        )
        this.close(rejection)
      }
      this.#changed()
      for (const done of confirmed) done(rejection)
    })
  }

  #reportDrops(drops: readonly DeadLetters[]): void {
    const { logger, registry, world } = this.#dependencies
    for (const [isRejected, ranges] of Map.groupBy(drops, (range) => range.isRejected)) {
      const count = sumOf(ranges, (range) => range.lastOffset - range.firstOffset + 1)
      countDropped(registry, this.#group.groupId, count)
      logger.warn('a share group has dropped records without dead letters', {
        group: this.#group.groupId,
        partition: this.partition.name,
        records: formatOffsetRanges(ranges),
        cause: isRejected ? 'rejected by a consumer' : 'delivery limit reached',
      })
      this.#dropped = {
        count: (this.#dropped?.count ?? 0) + count,
        lastOffset: drops.at(-1)?.lastOffset ?? -1,
        lastAtMs: Math.floor(world.clock.nowMs()),
      }
    }
  }

  #expireLocksAt(atMs: number): void {
    const state = this.#state
    if (state === undefined || atMs >= this.#lockEndMs) return
    const { turn, world } = this.#dependencies
    this.#lockTimer?.cancel()
    this.#lockEndMs = atMs
    this.#lockTimer = world.clock.after(
      Math.max(1, Math.ceil(atMs - world.clock.monotonicMs())),
      () => {
        this.#lockEndMs = Infinity
        this.#expireLocksAt(state.expireLocks(world.clock.monotonicMs()))
        turn.run(() => this.#changed())
      },
    )
  }
}

/** The error for consumers if the share coordinator has rejected. */
function rejectionFor({ errorCode, errorMessage }: StateResult): Rejection {
  if (errorCode === code.FENCED_LEADER_EPOCH || errorCode === code.FENCED_STATE_EPOCH)
    return new Rejection('NOT_LEADER_OR_FOLLOWER', errorMessage)
  const isKnown =
    errorCode === code.COORDINATOR_NOT_AVAILABLE || errorCode === code.UNKNOWN_TOPIC_OR_PARTITION
  return new Rejection(isKnown ? errorCode : 'UNKNOWN_SERVER_ERROR', errorMessage)
}
