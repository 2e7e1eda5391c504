import { backoffMs, retry } from '@samsa/ports'
import { isThenable, messageOf } from '@samsa/stdx'
import { failsAnyRecord, isOutage } from '../../outage.ts'
import type { ConsumerEngine } from '../consumer-engine.ts'
import { reread } from '../records/consumer-record.ts'
import type { ConsumerRecord } from '../records/consumer-record.ts'
import { PartitionRecords } from '../records/consumer-records.ts'
import { isProcessWatched, traceProcess } from '../receive-tracing.ts'
import { RecordDeserializationError } from '../records/deserializer.ts'
import { FailedRecords } from './failed-records.ts'
import type { WorkSource } from './lane.ts'
import type { Work, Lane } from './lane.ts'
import { findCause, isWorthRetry } from './retriable.ts'
import type { RecordContext, RunOptions } from './run-options.ts'

const DEFAULT_BACKOFF = { firstMs: 100, largestMs: 10_000 }

/** What the calls need from the run that schedules them. */
export interface CallHost<K, V> {
  createContext(lane: Lane<K, V>, attempt: number): RecordContext
  /** Waits without counting against the concurrency. */
  wait(lane: Lane<K, V>, delayMs: number): Promise<void>
}

/**
 * Calls the handler of a run for a record or a batch until it is settled: retries it in place, or
 * sends it to the retry or dead letter topic.
 */
export class HandlerCalls<K, V> {
  readonly #engine: ConsumerEngine
  readonly #options: RunOptions<K, V>
  readonly #host: CallHost<K, V>
  readonly #failed: FailedRecords

  constructor(engine: ConsumerEngine, options: RunOptions<K, V>, host: CallHost<K, V>) {
    this.#engine = engine
    this.#options = options
    this.#host = host
    this.#failed = new FailedRecords({
      retryTopic: options.retryTopic,
      retryTopicAttempts: options.retryTopicAttempts ?? 3,
      retryTopicDelayMs: options.retryTopicDelayMs ?? 1000,
      deadLetterTopic: options.deadLetterTopic,
      producer: options.producer,
      groupId: engine.settings.groupId,
    })
  }

  /** Returns true if the handler has finished without waiting. */
  handle(work: Work<K, V>, lane: Lane<K, V>): true | Promise<boolean> {
    const { retryTopic } = this.#options
    if (retryTopic !== undefined && work.topic === retryTopic) return this.#handleLater(work, lane)
    return this.#attempt(work, lane, 0)
  }

  #attempt(
    work: Work<K, V>,
    lane: Lane<K, V>,
    attempt: number,
    outages = 0,
  ): true | Promise<boolean> {
    const { source } = lane
    const context =
      attempt === 0
        ? (lane.context ??= this.#host.createContext(lane, 0))
        : this.#host.createContext(lane, attempt)
    let result: unknown
    try {
      if (work instanceof PartitionRecords) result = this.#options.eachBatch?.(work, context)
      else if (!isProcessWatched()) result = this.#options.eachRecord?.(work, context)
      else
        result = traceProcess(work, this.#engine.settings.groupId, () =>
          this.#options.eachRecord?.(work, context),
        )
    } catch (error) {
      return this.#recover(work, lane, attempt, outages, error)
    }
    if (!isThenable(result)) {
      this.#complete(work, source)
      return true
    }
    return Promise.resolve(result).then(
      () => {
        this.#complete(work, source)
        return true
      },
      (error: unknown) => this.#recover(work, lane, attempt, outages, error),
    )
  }

  async #handleLater(work: Work<K, V>, lane: Lane<K, V>): Promise<boolean> {
    const { clock } = this.#engine.cluster.world
    const dueMs = recordsOf(work).reduce(
      (latestMs, record) => Math.max(latestMs, FailedRecords.notBeforeMs(record)),
      0,
    )
    const waitMs = dueMs - clock.nowMs()
    if (waitMs > 0) await this.#host.wait(lane, waitMs)
    return await this.#attempt(work, lane, 0)
  }

  /** Returns false if the record was not handled and its lane must stop. */
  async #recover(
    work: Work<K, V>,
    lane: Lane<K, V>,
    attempt: number,
    outages: number,
    error: unknown,
  ): Promise<boolean> {
    const { source } = lane
    if (source.abort.signal.aborted || hasLeft(source, error)) return false
    // The handler may have given the signal of the run to its own calls.
    if (this.#options.signal?.aborted === true) return false
    if (this.#options.recover !== undefined) {
      await this.#options.recover(error, work, this.#host.createContext(lane, attempt))
      this.#complete(work, source)
      return true
    }
    const record = work instanceof PartitionRecords ? undefined : work
    if (record !== undefined) reread(record)
    const isRetriable = isWorthRetry(error, this.#options.isRetriable)
    if (isRetriable && failsAnyRecord(error)) {
      this.#options.onError?.(error, record, 'retry')
      await this.#pauseForOutage(lane, error, outages)
      return !source.isDiscarded(work) && (await this.#attempt(work, lane, attempt, outages + 1))
    }
    if (isRetriable && attempt < (this.#options.retries ?? 0)) {
      this.#options.onError?.(error, record, 'retry')
      await this.#backOff(lane, attempt)
      return !source.isDiscarded(work) && (await this.#attempt(work, lane, attempt + 1))
    }
    const unreadable =
      work instanceof PartitionRecords
        ? findCause(error, RecordDeserializationError)?.offset
        : undefined
    const isDeadLetterOfBatch =
      work instanceof PartitionRecords &&
      unreadable !== undefined &&
      this.#options.deadLetterTopic !== undefined
    if (isDeadLetterOfBatch) return await this.#handleWithout(work, unreadable, lane, error)
    // It is not known which record of the batch has failed, so all of them are sent on. Each has
    // its own number of attempts.
    const steps = recordsOf(work).map((failed) => ({
      each: failed,
      to: this.#failed.next(failed, isRetriable),
    }))
    const outcome = steps.some(({ to }) => to === 'stop') ? 'stop' : (steps[0]?.to ?? 'stop')
    this.#options.onError?.(error, record, outcome)
    if (outcome === 'stop') throw error
    for (const { each: failed, to } of steps)
      if (to !== 'stop') await this.#forward(lane, failed, to, error)
    this.#complete(work, source)
    return true
  }

  /**
   * One record of a batch cannot be deserialized: sends it to the dead letter topic and calls the
   * handler with the others.
   */
  async #handleWithout(
    work: PartitionRecords<K, V>,
    offset: number,
    lane: Lane<K, V>,
    error: unknown,
  ): Promise<boolean> {
    const record = work.toArray().find((stored) => stored.offset === offset)
    if (record === undefined) throw error
    this.#options.onError?.(error, record, 'dead-letter')
    await this.#forward(lane, record, 'dead-letter', error)
    const rest = work.without(offset)
    if (!rest.isEmpty) return await this.#attempt(rest, lane, 0)
    this.#complete(rest, lane.source)
    return true
  }

  async #forward(
    lane: Lane<K, V>,
    record: ConsumerRecord<K, V>,
    to: 'retry-topic' | 'dead-letter',
    error: unknown,
  ): Promise<void> {
    const { world } = this.#engine.cluster
    const sleep = (_delayMs: number, outage: unknown, failures: number): Promise<void> =>
      this.#pauseForOutage(lane, outage, failures)
    await retry(world, { isRetriable: isOutage, sleep }, () =>
      this.#failed.hand(record, to, error, world.clock.nowMs()),
    )
  }

  async #pauseForOutage(lane: Lane<K, V>, error: unknown, failures: number): Promise<void> {
    const { key } = lane.source.state
    this.#engine.warn(`Partition ${key} waits for the end of an outage: ${messageOf(error)}`)
    await this.#backOff(lane, failures)
  }

  async #backOff(lane: Lane<K, V>, failures: number): Promise<void> {
    const { retryBackoff = DEFAULT_BACKOFF } = this.#options
    await this.#host.wait(
      lane,
      backoffMs(failures, this.#engine.cluster.world.random, retryBackoff),
    )
  }

  #complete(work: Work<K, V>, source: WorkSource<K, V>): void {
    if (work instanceof PartitionRecords) source.done.complete(work.nextOffset - 1)
    else if (this.#options.orderedBy === 'key') source.done.complete(work.offset)
    else source.done.completeNext(work.offset)
  }
}

function recordsOf<K, V>(work: Work<K, V>): ConsumerRecord<K, V>[] {
  return work instanceof PartitionRecords ? work.toArray() : [work]
}

/** Whether this is the error with which a `wait` has ended. */
export function hasLeft(
  { leaving }: Pick<WorkSource<unknown, unknown>, 'leaving'>,
  error: unknown,
): boolean {
  return leaving.signal.aborted && error === leaving.signal.reason
}
