import type { Record } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import { KafkaTimeoutError } from '../kafka-client-error.ts'
import type { RecordMetadata } from './records/record-metadata.ts'

/**
 * Receives the outcome of records. Consecutive records of a batch that were added with the same
 * delivery are reported together.
 */
export interface Delivery {
  /**
   * The call that sent several records at once. If the broker rejects one of them, all records of
   * this call in the same batch fail.
   */
  readonly call?: object | undefined
  /**
   * `firstOffset` is that of the first of the `count` records, -1 if it is not known.
   * `logAppendTimeMs` is -1 unless the broker set the time.
   */
  settle(error: Error | undefined, place: DeliveredRun): void
}

export interface DeliveredRun {
  readonly topic: string
  readonly partition: number
  readonly firstOffset: number
  readonly count: number
  readonly logAppendTimeMs: number
  /** After a failure: decodes the records. Their bytes are only valid during `settle`. */
  readonly records?: () => Record[]
}

/** The promise of one record. */
export class PendingSend implements Delivery {
  readonly #timestampMs: number
  readonly #resolve: (metadata: RecordMetadata) => void
  readonly #reject: (error: Error) => void

  constructor(
    timestampMs: number,
    resolve: (metadata: RecordMetadata) => void,
    reject: (error: Error) => void,
  ) {
    this.#timestampMs = timestampMs
    this.#resolve = resolve
    this.#reject = reject
  }

  settle(error: Error | undefined, place: DeliveredRun): void {
    if (error === undefined) this.#resolve(buildMetadata(place, this.#timestampMs))
    else this.#reject(error)
  }
}

export type DeliveryCallback = (
  error: Error | undefined,
  metadata: RecordMetadata | undefined,
) => void

/** The callback of one record. */
export class PendingCallback implements Delivery {
  readonly #timestampMs: number
  readonly #callback: DeliveryCallback

  constructor(timestampMs: number, callback: DeliveryCallback) {
    this.#timestampMs = timestampMs
    this.#callback = callback
  }

  settle(error: Error | undefined, place: DeliveredRun): void {
    try {
      this.#callback(
        error,
        error === undefined ? buildMetadata(place, this.#timestampMs) : undefined,
      )
    } catch (thrown) {
      // The other records of the request still need their outcomes.
      process.emitWarning(
        `The callback of a record has thrown: ${messageOf(thrown)}`,
        'SamsaCallbackWarning',
      )
    }
  }
}

/** Records with consecutive offsets: `count` records from `baseOffset` on. */
export interface WrittenRun {
  readonly topic: string
  readonly partition: number
  /** -1 with acks=0, and if a broker that has restarted only knows that they were written. */
  readonly baseOffset: number
  readonly count: number
}

/** One promise for several records. */
export class PendingBatch implements Delivery {
  readonly #runs: WrittenRun[] = []
  readonly #resolve: (runs: WrittenRun[]) => void
  readonly #reject: (error: Error) => void
  #open = 0
  readonly call = this
  #isComplete = false
  #error: Error | undefined

  constructor(resolve: (runs: WrittenRun[]) => void, reject: (error: Error) => void) {
    this.#resolve = resolve
    this.#reject = reject
  }

  /** A record was added. */
  added(): void {
    this.#open++
  }

  throwIfExpired(): void {
    if (this.#error instanceof KafkaTimeoutError) throw this.#error
  }

  /** No more records will be added. `error` is set if adding a record has failed. */
  complete(error?: Error): void {
    this.#isComplete = true
    this.#error ??= error
    this.#maybeEnd()
  }

  settle(error: Error | undefined, place: DeliveredRun): void {
    this.#open -= place.count
    if (error === undefined)
      this.#runs.push({
        topic: place.topic,
        partition: place.partition,
        baseOffset: place.firstOffset,
        count: place.count,
      })
    else this.#error ??= error
    this.#maybeEnd()
  }

  #maybeEnd(): void {
    if (!this.#isComplete || this.#open > 0) return
    if (this.#error === undefined) this.#resolve(this.#runs)
    else this.#reject(this.#error)
  }
}

function buildMetadata(place: DeliveredRun, timestampMs: number): RecordMetadata {
  return {
    topic: place.topic,
    partition: place.partition,
    offset: place.firstOffset,
    timestampMs: place.logAppendTimeMs >= 0 ? place.logAppendTimeMs : timestampMs,
  }
}
