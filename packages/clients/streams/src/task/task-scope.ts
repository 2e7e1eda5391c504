import { AsyncLocalStorage } from 'node:async_hooks'

import type { Clock, Logger } from '@samsa/ports'
import { asError, messageOf } from '@samsa/stdx'

import type { StreamsValues } from '../config/streams-config.ts'
import { StreamsError } from '../errors.ts'
import type { RecordContext } from '../processor/processor.ts'
import { NO_HEADERS } from '../processor/record.ts'
import type { Headers } from '../processor/record.ts'
import type { StoreHost } from '../state/store-builder.ts'
import type { Load, WaitOutOutage } from './outage.ts'
import { Punctuations } from './punctuations.ts'
import { FutureTimestampError, OutputStalledError, TaskFailure } from './task-errors.ts'
import { parseTaskId } from './task-id.ts'
import type { TaskId } from './task-id.ts'
import type { Supervisor } from './supervisor.ts'
import type { TaskOutput } from './task-output.ts'

export interface ScopeOptions {
  readonly id: TaskId
  readonly config: StreamsValues
  readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>
  readonly output: TaskOutput
  readonly logger?: Logger | undefined
  /** Called when asynchronous work has ended, so that the task may be able to continue. */
  readonly wake?: () => void
  /** Without it the task fails if a schema cannot be loaded. */
  readonly waitOutOutage?: WaitOutOutage
}

/** The bytes of an input, for dead letters. */
export interface RawInput {
  readonly key: Buffer | null
  readonly value: Buffer | null
  /** As they are in the topic, with those that describe the bytes. */
  readonly headers: Headers
}

/** Code that continues after an `await` finds its input here. Synchronous steps never use it. */
export const continuations = new AsyncLocalStorage<{ context: RecordContext }>()

const DROP_WARNING_INTERVAL_MS = 10_000

/** The context of work that no input has caused. */
export function withoutInput(timestamp: number): RecordContext {
  return { topic: null, partition: -1, offset: -1, timestamp, headers: NO_HEADERS }
}

/**
 * What the nodes and the stores of one task share: the current input, the time, the output, and the
 * count of asynchronous work.
 */
export class TaskScope implements StoreHost {
  readonly id: TaskId
  readonly partition: number
  readonly config: StreamsValues
  readonly supervisor: Supervisor
  readonly clock: Pick<Clock, 'nowMs' | 'monotonicMs'>
  readonly output: TaskOutput
  readonly logger: Logger | undefined
  readonly punctuations = {
    'stream-time': new Punctuations(),
    'wall-clock-time': new Punctuations(),
  }
  readonly processorMetadata = new Map<string, number>()
  readonly shared = new Map<string, unknown>()
  /** Set while the task calls its nodes; undefined after an `await`. */
  current: RecordContext | undefined
  /**
   * Stands in for `continuations` in the first asynchronous call of a node, which began before the
   * node was known to be asynchronous.
   */
  untracked = { context: withoutInput(0) }
  /** Returns the bytes of an input if they are still there. */
  rawInput: (context: RecordContext) => RawInput | undefined = () => undefined
  /** Whether no input waits, in the task or on the broker. */
  isCaughtUp: () => boolean = () => true
  /** The wall clock, read once for many records. */
  nowMs: number
  streamTimeMs = -1
  /** Whether `watermarks` is `all`, outside of the test driver. */
  followsWatermarks = false
  /** The repartition topics whose records are merged by time. */
  stampedTopics: ReadonlySet<string> = new Set()
  /** See `Flow.delayedStores`. */
  delayedStores: ReadonlySet<string> = new Set()
  isCommitRequested = false
  isClosed = false
  dropped = 0
  /** Those of the dropped records whose window had closed. */
  late = 0
  inFlight = 0
  /** The size of the input records of the asynchronous calls. */
  inFlightBytes = 0
  /** The first error of asynchronous work. The task throws it at its next step. */
  failure: Error | undefined
  /** The loading of schemas for records that have not been processed yet. It never rejects. */
  readonly inputLoads = new Set<Promise<void>>()
  /** What results wait for during an outage. */
  readonly stalledLoads = new Set<Load>()
  readonly #waitOutOutage: WaitOutOutage | undefined
  readonly #wake: (() => void) | undefined
  #settled: PromiseWithResolvers<void> | undefined
  #maxAheadMs = Infinity
  #nextDropWarningMs = -Infinity

  constructor(options: ScopeOptions) {
    this.id = options.id
    this.partition = parseTaskId(options.id).partition
    this.config = options.config
    this.supervisor = options.config.supervisor
    this.clock = options.clock
    this.output = options.output
    this.logger = options.logger
    this.#wake = options.wake
    this.#waitOutOutage = options.waitOutOutage
    this.nowMs = options.clock.nowMs()
  }

  get record(): RecordContext {
    return this.current ?? (continuations.getStore() ?? this.untracked).context
  }

  set record(context: RecordContext) {
    if (this.current === undefined) (continuations.getStore() ?? this.untracked).context = context
    else this.current = context
  }

  useWatermarks(stampedTopics: ReadonlySet<string>, delayedStores: ReadonlySet<string>): void {
    this.delayedStores = delayedStores
    this.followsWatermarks = this.config.watermarks === 'all'
    this.stampedTopics = stampedTopics
    if (this.config.watermarkMaxAheadMs >= 0) this.#maxAheadMs = this.config.watermarkMaxAheadMs
  }

  /** Such a timestamp counts as wrong, and moves no time. */
  isFarAhead(timestamp: number, clockMs = this.nowMs): boolean {
    return timestamp - clockMs > this.#maxAheadMs
  }

  checkTimestamp(timestamp: number, clockMs = this.nowMs): void {
    if (!this.isFarAhead(timestamp, clockMs)) return
    const { watermarkMaxAheadMs } = this.config
    throw new FutureTimestampError(
      `The timestamp ${timestamp} is more than watermark.max.ahead.ms (${watermarkMaxAheadMs}) ahead of the clock, which was at ${clockMs}`,
    )
  }

  /** Runs `work` with `context` as the current input. */
  within<T>(context: RecordContext, work: () => T): T {
    const outer = this.current
    this.current = context
    try {
      return work()
    } finally {
      this.current = outer
    }
  }

  /** Java takes the timestamp of a row from its changelog record, so only `all` changes that. */
  retainedTime(timestamp: number): number {
    const isOld = this.nowMs - timestamp > this.config.windowstoreChangelogAdditionalRetentionMs / 2
    return this.followsWatermarks && isOld ? Math.floor(this.nowMs) : timestamp
  }

  logChange(
    topic: string,
    key: Buffer,
    value: Buffer | null,
    timestamp: number,
    headers: Headers,
  ): void {
    if (this.isClosed) throw new StreamsError(`Task ${this.id} is closed`)
    try {
      this.output.send(topic, this.partition, key, value, timestamp, headers)
    } catch (cause) {
      // No handler may skip this record, even if a processor catches the error: the store would
      // differ from its changelog.
      const message = `Task ${this.id} cannot write to the changelog ${topic}: ${messageOf(cause)}`
      throw this.fail(cause instanceof TaskFailure ? cause : new TaskFailure(message, { cause }))
    }
  }

  /** Every record is counted. The log gets at most one line in ten seconds. */
  drop(reason: string, { topic, partition, offset }: RecordContext = this.record): void {
    this.dropped++
    if (this.nowMs < this.#nextDropWarningMs) return
    this.#nextDropWarningMs = this.nowMs + DROP_WARNING_INTERVAL_MS
    this.logger?.warn('Dropped a record', {
      reason,
      task: this.id,
      topic,
      partition,
      offset,
      droppedTotal: this.dropped,
    })
  }

  /** Calls `next` when `pending` has resolved. Commits wait for it. */
  defer(pending: Promise<unknown>, next: () => void): void {
    this.inFlight++
    void pending
      .then(() => (this.isClosed ? undefined : next()))
      .catch((error: unknown) => this.fail(error))
      .finally(() => this.ended(1))
  }

  /**
   * Calls `next` when an input can be deserialized. `pending` is the first call of `load`. Commits
   * on a cluster do not wait for it, because their offsets end before that input.
   */
  loadForInput(pending: Promise<unknown>, load: Load, next: () => void): void {
    if (this.#waitOutOutage === undefined) return this.defer(pending, next)
    const loading: Promise<void> = this.#waitOutOutage(continuing(pending, load))
      .then(next, (cause: unknown) => void this.fail(cause))
      .finally(() => {
        this.inputLoads.delete(loading)
        this.wake()
      })
    this.inputLoads.add(loading)
  }

  /**
   * Calls `next` when a result can be serialized. `pending` is the first call of `load`. Commits
   * wait for it, but not during an outage.
   */
  loadForOutput(pending: Promise<unknown>, load: Load, next: () => void): void {
    const waiting = this.#waitOutOutage?.(continuing(pending, load), () => {
      this.stalledLoads.add(load)
      this.#settled?.resolve()
    })
    this.defer(waiting?.finally(() => this.stalledLoads.delete(load)) ?? pending, next)
  }

  ended(count: number): void {
    this.inFlight -= count
    if (this.inFlight === 0) this.#settled?.resolve()
    this.wake()
  }

  wake(): void {
    this.#wake?.()
  }

  fail(error: unknown): Error {
    this.failure ??= asError(error)
    this.#settled?.resolve()
    this.wake()
    return this.failure
  }

  /** Resolves when nothing is in flight. Rejects with the failure, or an OutputStalledError. */
  async settle(): Promise<void> {
    while (this.inFlight > 0 && this.failure === undefined) {
      if (this.stalledLoads.size > 0)
        throw new OutputStalledError(`A result of task ${this.id} waits for its schema`)
      const settled = (this.#settled ??= Promise.withResolvers())
      await settled.promise
      if (this.#settled === settled) this.#settled = undefined
    }
    if (this.failure !== undefined) throw this.failure
  }
}

/** Returns `pending` at the first call, and then calls `load`. */
function continuing(pending: Promise<unknown>, load: Load): Load {
  const first = [pending]
  return () => first.pop() ?? load()
}
