import { partitionName, present } from '@samsa/stdx'
import type { AnyRecord } from './listener-options.ts'

export interface SlowCall {
  /** Of the records that the handler has received, or of their first half. Ascending. */
  readonly offsets: readonly number[]
  readonly retries: number
  /** Absent if the timeout does not count as a failure, or has been handled as one. */
  readonly failed: { readonly error: unknown } | undefined
}

/**
 * The last call for each partition that has outlasted its transaction. The consumer is replaced
 * after that, and only the next delivery proves that the records were not committed.
 */
export class SlowCalls {
  readonly #calls = new Map<string, SlowCall>()

  /**
   * The first timeout does not count, since an outage may have held up the handler's sends. A batch
   * may only be too large, so it is halved until a record fails alone.
   */
  add(records: readonly AnyRecord[], retries: number, error: unknown): void {
    const first = present(records[0], 'a call has a record')
    const isRepeated = this.#calls.get(partitionName(first))?.offsets[0] === first.offset
    const next = isRepeated ? records.slice(0, Math.ceil(records.length / 2)) : records
    this.#calls.set(partitionName(first), {
      offsets: next.map(({ offset }) => offset),
      retries,
      failed: isRepeated && records.length === 1 ? { error } : undefined,
    })
  }

  /** The slow call whose first record is among these. Its failure is only returned once. */
  take(records: readonly AnyRecord[]): SlowCall | undefined {
    const key = partitionName(present(records[0], 'a call has a record'))
    const call = this.#calls.get(key)
    if (call === undefined || records.every(({ offset }) => offset !== call.offsets[0]))
      return undefined
    this.#calls.set(key, { ...call, failed: undefined })
    return call
  }

  /** The records of the slow call in this record's partition are settled. */
  remove(record: AnyRecord): void {
    this.#calls.delete(partitionName(record))
  }
}
