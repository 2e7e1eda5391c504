import { sleep } from '@samsa/ports'
import type { Clock, Wakeup } from '@samsa/ports'
import { RecordCursor } from '@samsa/protocol'
import { readHeaders } from './consumer-record.ts'
import type { Warn } from '../consumer-warnings.ts'
import type { Deserializer } from './deserializer.ts'
import type { PartitionState, Preparation } from '../positions/partition-state.ts'

interface Deserializers {
  readonly keyDeserializer: Deserializer<unknown> | undefined
  readonly valueDeserializer: Deserializer<unknown> | undefined
}

const RETRY_MS = 1000

/**
 * Holds back the records that a deserializer cannot read yet, so that `record.value` can be
 * synchronous. Other partitions continue.
 */
export class DeserializerGate {
  readonly #deserializers: Deserializers
  readonly #clock: Clock
  readonly #wakeup: Wakeup
  readonly #warn: Warn

  constructor(deserializers: Deserializers, clock: Clock, wakeup: Wakeup, warn: Warn) {
    this.#deserializers = deserializers
    this.#clock = clock
    this.#wakeup = wakeup
    this.#warn = warn
  }

  /**
   * How many of the next `count` records can be returned. If these are fewer, the partition has a
   * `preparation`.
   */
  admit(state: PartitionState, cursor: RecordCursor, count: number): number {
    if (state.preparation !== undefined) return 0
    // The iteration reports a malformed record.
    for (let index = 0; index < count && cursor.next(); index++) {
      const pending = this.#prepare(state.topic, cursor)
      if (pending === undefined) continue
      void this.#hold(state, pending, copyRecord(cursor))
      return index
    }
    return count
  }

  #prepare(topic: string, record: RecordCursor): Promise<unknown> | undefined {
    const { keyDeserializer, valueDeserializer } = this.#deserializers
    const headers = readHeaders(record)
    return (
      keyDeserializer?.prepare?.(record.key(), { topic, isKey: true, headers }) ??
      valueDeserializer?.prepare?.(record.value(), { topic, isKey: false, headers })
    )
  }

  /** Retries with a copy of the record, since the partition may give its fetches back meanwhile. */
  async #hold(state: PartitionState, first: Promise<unknown>, record: RecordCursor): Promise<void> {
    const preparation: Preparation = { sinceMs: this.#clock.monotonicMs(), failure: undefined }
    state.preparation = preparation
    for (let attempt = 0; state.preparation === preparation; attempt++) {
      try {
        await (attempt === 0 ? first : this.#prepare(state.topic, record))
        if (state.preparation === preparation) state.preparation = undefined
      } catch (error) {
        if (attempt === 0)
          this.#warn(`Partition ${state.key} waits for its deserializer: ${String(error)}`)
        preparation.failure = error
        await sleep(this.#clock, RETRY_MS)
      }
      this.#wakeup.ring()
    }
  }
}

function copyRecord({ buffer, start, end }: RecordCursor): RecordCursor {
  const copy = new RecordCursor(Buffer.from(buffer.subarray(start, end)), 0, end - start, 1)
  copy.next()
  return copy
}
