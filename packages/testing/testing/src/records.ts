import type { OutgoingHeader, RecordHeader } from '@samsa/client'
import type { Record as ReadRecord } from '@samsa/protocol'

/** A record to produce. Text is a record with this value. An absent key or value is null. */
export type OutgoingRecord = string | Uint8Array | RecordFields

export interface RecordFields {
  readonly key?: string | Uint8Array | null
  /** A plain object or an array is written with the topic's schema, or else as JSON. */
  readonly value?: string | Uint8Array | object | null
  readonly headers?: Readonly<Record<string, string | Uint8Array>>
  /**
   * By default the partition is chosen by key as in Kafka's clients; records without a key go
   * to the partitions in turn.
   */
  readonly partition?: number
  /** The default is the current time of the broker. */
  readonly timestampMs?: number
}

/** A record in a form that tests can easily compare. */
export interface StoredRecord<Key = string | null, Value = string | null> {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  /** Decoded by the topic map, or else as UTF-8. `keyBytes` has the bytes. */
  readonly key: Key
  readonly value: Value
  readonly keyBytes: Uint8Array | null
  readonly valueBytes: Uint8Array | null
  readonly headers: Readonly<Record<string, string | null>>
}

/** Converts the keys and values of one topic. `encode` may add a header. */
export interface RecordFormat {
  encode(data: unknown, isKey: boolean, headers: OutgoingHeader[]): Promise<Uint8Array | null>
  decode(bytes: Buffer | null, isKey: boolean, headers: readonly RecordHeader[]): unknown
}

export const plainFormat: RecordFormat = {
  encode: async (data, isKey) => toBytes(!isKey && isJson(data) ? JSON.stringify(data) : data),
  decode: textOf,
}

export async function storedRecord(
  topic: string,
  partition: number,
  record: ReadRecord,
  format: RecordFormat,
): Promise<StoredRecord<unknown, unknown>> {
  return {
    topic,
    partition,
    offset: record.offset,
    timestampMs: record.timestamp,
    key: await format.decode(record.key, true, record.headers),
    value: await format.decode(record.value, false, record.headers),
    keyBytes: record.key,
    valueBytes: record.value,
    headers: Object.fromEntries(record.headers.map(({ key, value }) => [key, textOf(value)])),
  }
}

function textOf(bytes: Buffer | null): string | null {
  return bytes === null ? null : bytes.toString()
}

export function isJson(value: unknown): boolean {
  return Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]'
}

export function toBytes(value: unknown): Uint8Array | null {
  if (value === undefined || value === null) return null
  if (typeof value === 'string') return Buffer.from(value)
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength)
  throw new TypeError(
    `Keys, values and headers must be strings or bytes, not ${JSON.stringify(value)}. A value may also be an object`,
  )
}
