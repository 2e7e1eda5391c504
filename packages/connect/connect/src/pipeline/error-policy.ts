import { retry } from '@samsa/ports'
import type { LogFields, RetryPolicy } from '@samsa/ports'
import { exponentialDelayMs, isThenable } from '@samsa/stdx'
import type { Awaitable } from '../api/connector.ts'
import { parseSettings } from '../api/settings.ts'
import type { ConfigOf } from '../api/settings.ts'
import { ConnectError, OutageError, RetriableError } from '../data/errors.ts'
import { errorSettings } from './error-settings.ts'
import type { PipelineSetup } from './setup.ts'
import { SkipLog } from './skip-log.ts'

const FIRST_DELAY_MS = 300

/** Where a record has failed. */
export interface Place {
  readonly stage:
    | 'KEY_CONVERTER'
    | 'VALUE_CONVERTER'
    | 'HEADER_CONVERTER'
    | 'TRANSFORMATION'
    | 'TASK_PUT'
    | 'KAFKA_PRODUCE'
  readonly className: string
}

/** A converter or transform. Null drops the record. */
export interface Step<R, Original> extends Place {
  readonly run: (record: R, original: Original) => Awaitable<R | null>
}

/** Kafka's task-error-metrics, and the records that transforms have dropped. */
export function errorCounters() {
  return {
    'total-record-failures': 0,
    'total-record-errors': 0,
    'total-records-skipped': 0,
    'total-records-filtered': 0,
    'total-retries': 0,
    'total-errors-logged': 0,
    'deadletterqueue-produce-requests': 0,
    'deadletterqueue-produce-failures': 0,
    'last-error-timestamp': 0,
  }
}

export type ErrorCounters = ReturnType<typeof errorCounters>

/** What differs between sources and sinks. `Original` is a record as it entered the pipeline. */
interface Reporting<Original> {
  readonly counters: ErrorCounters
  /** Identifies a record without showing its content. */
  readonly position: (original: Original) => string
  readonly content?: (original: Original) => LogFields
  readonly deadLetter?: (original: Original, place: Place, error: Error) => void
}

/** Runs steps with the retries, tolerance and reports of KIP-298. */
export class ErrorPolicy<Original> {
  readonly config: ConfigOf<typeof errorSettings>
  readonly skipLog: SkipLog<Original>
  readonly #setup: PipelineSetup
  readonly #reporting: Reporting<Original>

  constructor(setup: PipelineSetup, reporting: Reporting<Original>) {
    this.config = parseSettings(errorSettings, setup.properties)
    this.skipLog = new SkipLog(setup, reporting.position)
    this.#setup = setup
    this.#reporting = reporting
  }

  /**
   * Returns undefined for a record that was dropped or skipped, and a promise only if a step waits
   * or fails.
   */
  run<R>(
    steps: readonly Step<R, Original>[],
    record: R,
    original: Original,
    from = 0,
  ): Awaitable<R | undefined> {
    for (let index = from; index < steps.length; index++) {
      const step = steps[index]!
      let result: Awaitable<R | null>
      try {
        result = step.run(record, original)
      } catch (error) {
        result = Promise.reject(error)
      }
      if (isThenable(result))
        return this.#resume(Promise.resolve(result), steps, index, record, original)
      if (result === null) return this.#filtered(step, original)
      if (result === undefined) throw noResult(step)
      record = result
    }
    return record
  }

  /** Reports a bad record. Throws unless `errors.tolerance=all`. */
  fail(original: Original, place: Place, thrown: unknown): void {
    const { counters, position, content, deadLetter } = this.#reporting
    const { stage, className } = place
    const error = thrown instanceof Error ? thrown : new ConnectError(String(thrown))
    const reason = reasonOf(error)
    counters['total-record-failures']++
    counters['total-record-errors']++
    counters['last-error-timestamp'] = this.#setup.world.clock.nowMs()
    if (this.config['errors.log.enable']) {
      const details = this.config['errors.log.include.messages']
        ? { record: position(original), ...content?.(original) }
        : {}
      this.#setup.log.error('A record failed', { stage, className, reason, ...details })
      counters['total-errors-logged']++
    }
    deadLetter?.(original, place, error)
    if (this.config['errors.tolerance'] === 'none')
      throw new ConnectError(
        `Tolerance exceeded in error handler: ${className} failed in stage ${stage} for ${position(original)}: ${reason}`,
        { cause: error },
      )
    counters['total-records-skipped']++
    if (!this.config['errors.log.enable'])
      this.skipLog.add('warn', `${className} failed in stage ${stage}`, original, { error: reason })
  }

  #filtered({ className }: Place, original: Original): undefined {
    this.#reporting.counters['total-records-filtered']++
    this.skipLog.add('info', `The transform ${className} drops them`, original)
    return undefined
  }

  async #resume<R>(
    first: Promise<R | null>,
    steps: readonly Step<R, Original>[],
    index: number,
    record: R,
    original: Original,
  ): Promise<R | undefined> {
    const step = steps[index]!
    let result: R | null
    try {
      result = await this.#withRetries(first, () => step.run(record, original))
    } catch (error) {
      // A stop that cuts the retries short says nothing about the record, so it must not be
      // skipped.
      if (error instanceof RetriableError) this.#setup.signal.throwIfAborted()
      if (error instanceof OutageError) throw error
      this.fail(original, step, error)
      return undefined
    }
    if (result === undefined) throw noResult(step)
    return result === null
      ? this.#filtered(step, original)
      : this.run(steps, result, original, index + 1)
  }

  async #withRetries<T>(first: Promise<T>, again: () => Awaitable<T>): Promise<T> {
    const { world, sleep, signal } = this.#setup
    const { 'errors.retry.timeout': timeoutMs, 'errors.retry.delay.max.ms': maxDelayMs } =
      this.config
    const deadlineMs = timeoutMs < 0 ? Infinity : world.clock.monotonicMs() + timeoutMs
    const leftMs = (): number => deadlineMs - world.clock.monotonicMs()
    const policy: RetryPolicy = {
      isRetriable: (error) => error instanceof RetriableError && leftMs() > 0,
      backoff(failures) {
        const delayMs = exponentialDelayMs(failures, {
          firstMs: FIRST_DELAY_MS,
          largestMs: Infinity,
        })
        return delayMs <= maxDelayMs
          ? delayMs
          : (maxDelayMs * (1 + world.random.below(1000))) / 1000
      },
      async sleep(delayMs, error) {
        await sleep(Math.min(leftMs(), delayMs))
        if (signal.aborted) throw error
      },
    }
    return await retry(world, policy, (failures) => {
      if (failures === 0) return first
      this.#reporting.counters['total-record-failures']++
      this.#reporting.counters['total-retries']++
      return again()
    })
  }
}

/** It is the fault of the plugin and not of a record, so no tolerance applies. */
function noResult({ className }: Place): ConnectError {
  return new ConnectError(
    `${className} has returned nothing. Return the record, or null to drop it`,
  )
}

/** Some of Kafka's messages end in a colon and leave the details to their cause. */
function reasonOf({ message, cause }: Error): string {
  return message.endsWith(': ') && cause instanceof Error ? message + cause.message : message
}

/** Calls `store` with a result, at once unless it is a promise. */
export function storing<R, T>(
  record: R,
  result: Awaitable<T>,
  store: (record: R, result: T) => R,
): Awaitable<R> {
  return result instanceof Promise
    ? result.then((ready) => store(record, ready))
    : store(record, result)
}
