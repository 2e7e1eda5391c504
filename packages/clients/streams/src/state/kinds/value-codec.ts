import { readInt64, writeInt64 } from '@samsa/protocol'

import { NO_HEADERS } from '../../processor/record.ts'
import type { Headers } from '../../processor/record.ts'
import type { Serde } from '../../serdes/serde.ts'
import { Scratch, copyBytes } from '../engine/bytes.ts'
import { FieldReader, headerFields, int64 } from '../record-format.ts'
import type { ValueTimestampHeaders } from '../store.ts'
import type { StoreBuilder, StoreContext } from '../store-builder.ts'
import type { StoreSerde } from '../store-serde.ts'

/**
 * Converts between the three forms of a value. The API has the plain value, or an object with its
 * timestamp and headers. A table has `[headers] [int64 timestamp] value`. The changelog has the
 * plain value, and the rest as the timestamp and the headers of its record.
 */
export class ValueCodec<V> {
  readonly #context: StoreContext
  readonly #serde: StoreSerde<unknown>
  readonly #hasTimestamp: boolean
  readonly #hasHeaders: boolean
  readonly #stored = new Scratch()
  readonly #plain = new Scratch()

  constructor(
    context: StoreContext,
    serde: Serde<unknown>,
    { kind, format }: Pick<StoreBuilder, 'kind' | 'format'>,
  ) {
    this.#context = context
    this.#serde = context.serde(serde, false)
    this.#hasTimestamp = format !== 'plain' && kind !== 'session'
    this.#hasHeaders = format === 'headers'
  }

  /** The result is valid until the next call. */
  encode(value: V | null | undefined): Buffer | null {
    if (value === null || value === undefined) return null
    if (!this.#hasTimestamp && !this.#hasHeaders) return this.#serde.writeDirect(value)
    const fields = value as Partial<ValueTimestampHeaders<unknown>>
    if (this.#hasTimestamp ? !Number.isInteger(fields.timestamp) : fields.headers === undefined)
      throw new TypeError(
        `Store ${this.#context.name} expects { value, ${this.#hasTimestamp ? 'timestamp } with an integer timestamp' : 'headers }'}`,
      )
    const headers = this.#hasHeaders ? (fields.headers ?? NO_HEADERS) : NO_HEADERS
    if (fields.value === null || fields.value === undefined) return null
    return this.#join(
      this.#serde.writeDirect(fields.value, headers),
      fields.timestamp ?? -1,
      headers,
    )
  }

  decode(stored: Buffer): V {
    if (this.#hasHeaders) {
      const { value: bytes, timestamp, headers } = this.#split(stored)
      const value = this.#serde.read(bytes, headers)
      return (this.#hasTimestamp ? { value, timestamp, headers } : { value, headers }) as V
    }
    if (!this.#hasTimestamp) return this.#serde.read(stored) as V
    return {
      value: this.#serde.read(this.#plain.slice(stored, 8, stored.length)),
      timestamp: readInt64(stored, 0),
    } as V
  }

  decodeNullable(stored: Buffer | null): V | null {
    return stored === null ? null : this.decode(stored)
  }

  /** The result is valid until the next call. */
  fromChangelog(value: Buffer | null, timestamp: number, headers: Headers): Buffer | null {
    this.#serde.noteSchema(value)
    return this.#join(value, timestamp, headers)
  }

  log(key: Buffer, stored: Buffer | null): void {
    const context = this.#context
    const { record } = context.host
    if (stored === null)
      context.log(key, null, record.timestamp, this.#hasHeaders ? record.headers : NO_HEADERS)
    else if (this.#hasHeaders) {
      const { value, timestamp, headers } = this.#split(stored)
      context.log(key, value, this.#hasTimestamp ? timestamp : record.timestamp, headers)
    } else if (this.#hasTimestamp)
      context.log(
        key,
        this.#plain.slice(stored, 8, stored.length),
        readInt64(stored, 0),
        NO_HEADERS,
      )
    else context.log(key, stored, record.timestamp, NO_HEADERS)
  }

  #join(value: Buffer | null, timestamp: number, headers: Headers): Buffer | null {
    if (value === null) return null
    if (this.#hasHeaders)
      return Buffer.concat([
        ...headerFields(headers),
        ...(this.#hasTimestamp ? [int64(timestamp)] : []),
        value,
      ])
    if (!this.#hasTimestamp) return value
    const stored = this.#stored.take(8 + value.length)
    writeInt64(stored, 0, timestamp)
    copyBytes(value, 0, value.length, stored, 8)
    return stored
  }

  #split(stored: Buffer): ValueTimestampHeaders<Buffer> {
    const reader = new FieldReader(stored)
    const headers = reader.headers()
    const timestamp = this.#hasTimestamp ? reader.int64() : -1
    return { value: stored.subarray(reader.at), timestamp, headers }
  }
}
