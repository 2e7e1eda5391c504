import type { Moment, QuorumRequest, QuorumResponse, RaftEffect, RaftNode } from '@samsa/raft'
import { ProtocolError, Rejection } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import { activationRecords } from '../controller/activation.ts'
import { Controller } from '../controller/controller.ts'
import type { ControllerOperations } from '../controller/operations.ts'
import type { ControllerOptions, ControllerResult } from '../controller/types.ts'
import type { MetadataImage } from '../image/metadata-image.ts'
import { makeRecord } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import { encodeMetadataRecord } from '../records/record-serde.ts'
import { CommittedMetadata } from './committed-metadata.ts'
import { RECORDS_PER_STEP } from './metadata-loader.ts'
import type { MetadataLoader } from './metadata-loader.ts'

export interface QuorumControllerOptions {
  readonly raft: RaftNode
  readonly controller: ControllerOptions
  /**
   * Loads the committed records. Its publishers receive them before the response to an operation is
   * sent.
   */
  readonly loader: MetadataLoader
  /** The records of the bootstrap checkpoint, which are written to an empty log. */
  readonly bootstrapRecords: readonly MetadataRecord[]
  /**
   * `metadata.max.idle.interval.ms`: after this time without records a NoOpRecord is written; 0:
   * never.
   */
  readonly maxIdleIntervalMs: number
  /**
   * Called when records with a cause that this controller has written are committed. `before` is
   * the state that they change.
   */
  readonly onCommitted?: (records: readonly MetadataRecord[], before: MetadataImage) => void
}

/** The response to an operation, or the error if this node could not run it. */
export type ControllerOutcome<R> = { readonly response: R } | Rejection

interface Pending {
  readonly offset: number
  readonly respond: () => void
  /**
   * Called if another controller has become active. It is not known then whether the records will
   * be committed.
   */
  readonly reject: () => void
}

/** A decision whose records are being encoded. */
interface Draft {
  readonly steps: Generator<void, readonly Uint8Array[] | undefined>
  readonly write: (now: Moment, values: readonly Uint8Array[] | undefined) => readonly RaftEffect[]
  readonly reject: () => void
}

const notController = new Rejection('NOT_CONTROLLER', 'No controller appears to be active.')

/**
 * The limit for an atomic batch, without the batch header and the lengths of the records: 8 MiB
 * with them.
 */
const MAX_ATOMIC_BYTES = 8 * 1024 * 1024 - 64 * 1024

/**
 * Runs the controller of this node with its quorum (Kafka's QuorumController). An operation sees
 * all records that were appended before it. Its own records are appended and applied, and its
 * response is sent when they are committed and published. The methods return the effects that the
 * host has to carry out, in order. Thousands of records are encoded over several ticks, and all
 * other decisions wait for that.
 *
 *     run(controller.submit(now, (c) => c.createTopics(context, request), (outcome) =>
 *     reply(outcome)))
 */
export class QuorumController {
  readonly #options: QuorumControllerOptions
  readonly #raft: RaftNode
  readonly #committed: CommittedMetadata
  readonly #controller: Controller
  /** The operations without a response, ordered by offset. */
  #pending: Pending[] = []
  #draft: Draft | undefined
  /** The operations that wait for the draft, in order. */
  readonly #waiting: ((now: Moment) => readonly RaftEffect[])[] = []
  #activeEpoch = -1
  #lastAppendMs = 0
  #wakeAtMs = Infinity

  constructor(options: QuorumControllerOptions) {
    this.#options = options
    this.#raft = options.raft
    this.#committed = new CommittedMetadata(options.raft, options.loader)
    this.#controller = new Controller(options.controller)
  }

  get isActive(): boolean {
    return this.#raft.isLeader
  }

  /** The state after all appended records. The loader has the state after all committed ones. */
  get image(): MetadataImage {
    return this.#controller.image
  }

  /**
   * Loads the snapshot. In a quorum of one the controller becomes active, and writes the bootstrap
   * records if the log is empty.
   */
  start(now: Moment): readonly RaftEffect[] {
    this.#committed.start(now)
    return this.#settle(now, this.#raft.start(now))
  }

  /**
   * Runs an operation, which must not keep `controller`. Calls `done` exactly once, immediately or
   * later.
   */
  submit<R>(
    now: Moment,
    operation: (controller: ControllerOperations) => ControllerResult<R>,
    done: (outcome: ControllerOutcome<R>) => void,
  ): readonly RaftEffect[] {
    if (!this.isActive) {
      done(notController)
      return []
    }
    if (this.#draft !== undefined) {
      this.#waiting.push((later) => this.submit(later, operation, done))
      return []
    }
    const result = operation(this.#controller)
    this.#draft = {
      steps: encodeInSteps(result.records),
      write: (later, values) => this.#write(later, result, values, done),
      reject: () => done(notController),
    }
    return this.#settle(now, this.#continueDraft(now))
  }

  #continueDraft(now: Moment): readonly RaftEffect[] {
    const draft = this.#draft
    const step = draft?.steps.next()
    if (draft === undefined || step?.done !== true) return []
    this.#draft = undefined
    return draft.write(now, step.value)
  }

  #write<R>(
    now: Moment,
    { records, atomic, response, kraftVersion }: ControllerResult<R>,
    values: readonly Uint8Array[] | undefined,
    done: (outcome: ControllerOutcome<R>) => void,
  ): readonly RaftEffect[] {
    const atomicBytes = atomic
      ? (values ?? []).reduce((sum, value) => sum + value.length + 16, 0)
      : 0
    if (values === undefined || atomicBytes > MAX_ATOMIC_BYTES) {
      const errorMessage = 'The server experienced an unexpected error when processing the request.'
      done(new Rejection('UNKNOWN_SERVER_ERROR', errorMessage))
      return []
    }
    const upgrade =
      kraftVersion === undefined ? [] : this.#raft.upgradeKRaftVersion(now, kraftVersion)
    const effects = [...upgrade, ...this.#append(now, records, values, atomic)]
    const offset = this.#raft.endOffset - 1
    if (offset < this.#committed.publishedOffset) done({ response })
    else
      this.#pending.push({
        offset,
        respond: () => done({ response }),
        reject: () => done(notController),
      })
    return effects
  }

  /** Call it when a flush is complete: all records below `endOffset` are durable. */
  flushed(now: Moment, endOffset: number): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.flushed(now, endOffset))
  }

  /**
   * Handles a request from another replica of the metadata log. The response is a `reply` effect
   * with the token `to`.
   */
  request(now: Moment, request: QuorumRequest, to: number): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.request(now, request, to))
  }

  /** Handles the response to the request of a `send` effect; undefined if there was none. */
  onResponse(
    now: Moment,
    id: number,
    response: QuorumResponse | undefined,
    isRejected = false,
  ): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.onResponse(now, id, response, isRejected))
  }

  /**
   * Resigns as the leader, so that the other voters elect a new one without waiting for a timeout.
   */
  resign(now: Moment, cause?: string): readonly RaftEffect[] {
    return this.#settle(now, this.#raft.resign(now, cause))
  }

  /** Does what is due: elections, expired sessions, leader balance, NoOpRecords, snapshots. */
  tick(now: Moment): readonly RaftEffect[] {
    // The only voter wins an election within this tick. Until it is activated, its controller has
    // the state of its last leadership.
    const settled = this.#settle(now, this.#raft.tick(now))
    this.#publishCommitted(now)
    const effects = [...this.#continueDraft(now)]
    if (this.isActive && this.#draft === undefined) {
      for (;;) {
        const records = this.#controller.tick(now.steadyMs, now.wallMs)
        if (records.length === 0) break
        effects.push(...this.#append(now, records, records.map(encodeMetadataRecord), false))
      }
      const { maxIdleIntervalMs } = this.#options
      if (maxIdleIntervalMs > 0 && now.steadyMs - this.#lastAppendMs >= maxIdleIntervalMs) {
        const noOp = [makeRecord('NoOpRecord', 0, {})]
        effects.push(...this.#append(now, noOp, noOp.map(encodeMetadataRecord), true))
      }
    }
    this.#wakeAtMs = Infinity
    return [...settled, ...this.#settle(now, effects), ...this.#submitWaiting(now)]
  }

  /** Those behind a new draft wait again. */
  #submitWaiting(now: Moment): readonly RaftEffect[] {
    return this.#waiting.splice(0).flatMap((submit) => submit(now))
  }

  #append(
    now: Moment,
    records: readonly MetadataRecord[],
    values: readonly Uint8Array[],
    atomic: boolean,
  ): readonly RaftEffect[] {
    if (records.length === 0) return []
    assert(
      this.#activeEpoch === this.#raft.epoch,
      'a controller decided before it was activated in this epoch',
    )
    const baseOffset = this.#raft.endOffset
    const { lastOffset, effects } = this.#raft.append(now, values, atomic)
    if (records.some(({ cause }) => cause !== undefined)) {
      const before = this.image
      const respond = (): void => this.#options.onCommitted?.(records, before)
      this.#pending.push({ offset: lastOffset, respond, reject: () => {} })
    }
    this.#controller.replay(records, baseOffset, this.#raft.epoch, now.wallMs)
    this.#lastAppendMs = now.steadyMs
    return effects
  }

  /** Carries out the effects that concern this class, and returns the others. */
  #settle(now: Moment, effects: readonly RaftEffect[]): readonly RaftEffect[] {
    const out: RaftEffect[] = []
    for (const effect of effects) {
      if (effect.do === 'snapshot') this.#committed.loadSnapshot()
      else if (effect.do === 'leader') {
        out.push(effect)
        this.#draft?.reject()
        this.#draft = undefined
        if (effect.isLocal) out.push(...this.#activate(now))
        else this.#rejectPending()
      } else if (effect.do === 'committed') {
        this.#publishCommitted(now, effect.highWatermark)
        out.push(effect)
      } else out.push(effect)
    }
    const wakeAtMs = this.#nextWakeMs(now)
    if (wakeAtMs < this.#wakeAtMs) {
      this.#wakeAtMs = wakeAtMs
      out.push({ do: 'wake', atMs: wakeAtMs })
    }
    return out
  }

  #rejectPending(): void {
    const pending = this.#pending
    this.#pending = []
    for (const { reject } of pending) reject()
  }

  /**
   * Makes the controller active: loads the whole log, including uncommitted records, and appends
   * the first records.
   */
  #activate(now: Moment): readonly RaftEffect[] {
    const raft = this.#raft
    this.#activeEpoch = raft.epoch
    this.#committed.finishLoad()
    const whole = this.#options.loader.fork()
    const from = Math.max(whole.nextOffset, raft.startOffset)
    whole.loadBatches(raft.read(from, raft.endOffset))
    this.#controller.activate(whole.image, raft.endOffset, now.steadyMs)
    const { controller, bootstrapRecords } = this.#options
    const { records, atomic } = activationRecords({
      metadataVersion: whole.image.features.metadataVersion,
      openTransaction: whole.inTransaction,
      bootstrapRecords,
      defaultMinInSyncReplicas: controller.defaultMinInSyncReplicas,
    })
    if (records.length === 0) return []
    const baseOffset = raft.endOffset
    const { effects } = raft.append(now, records.map(encodeMetadataRecord), atomic)
    // The active controller applies the records of its own transaction immediately, so it ignores
    // the begin and end records.
    const plain = records.map((record) =>
      isTransactionMark(record) ? makeRecord('NoOpRecord', 0, {}) : record,
    )
    this.#controller.replay(plain, baseOffset, raft.epoch, now.wallMs)
    this.#lastAppendMs = now.steadyMs
    return effects
  }

  #publishCommitted(now: Moment, highWatermark?: number): void {
    this.#committed.load(highWatermark)
    const { publishedOffset } = this.#committed
    const responded = this.#pending.findIndex(({ offset }) => offset >= publishedOffset)
    const ready = responded < 0 ? this.#pending : this.#pending.slice(0, responded)
    this.#pending = responded < 0 ? [] : this.#pending.slice(responded)
    for (const { respond } of ready) respond()
    this.#committed.maybeSnapshot(now)
  }

  #nextWakeMs(now: Moment): number {
    if (this.#draft !== undefined || this.#waiting.length > 0) return now.steadyMs
    const committedMs = this.#committed.nextWakeMs(now)
    if (!this.isActive) return committedMs
    const idle = this.#options.maxIdleIntervalMs
    return Math.min(
      committedMs,
      this.#controller.nextTickMs(),
      idle > 0 ? this.#lastAppendMs + idle : Infinity,
    )
  }
}

/** Returns undefined if a string from a client is too long for its record. */
function* encodeInSteps(records: readonly MetadataRecord[]): Draft['steps'] {
  const values: Uint8Array[] = []
  try {
    for (const record of records) {
      if (values.length % RECORDS_PER_STEP === 0 && records.length > RECORDS_PER_STEP) yield
      values.push(encodeMetadataRecord(record))
    }
    return values
  } catch (error) {
    if (error instanceof ProtocolError) return undefined
    throw error
  }
}

function isTransactionMark({ type }: MetadataRecord): boolean {
  return (
    type === 'BeginTransactionRecord' ||
    type === 'EndTransactionRecord' ||
    type === 'AbortTransactionRecord'
  )
}
