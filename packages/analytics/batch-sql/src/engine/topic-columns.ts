import { isUtf8 } from 'node:buffer'
import { InvalidValueError } from '@samsa/values/errors'
import { fieldReader } from '@samsa/values/types'
import type { QueryOptions, Range } from '../calls.ts'
import { freeName, isStruct, merged } from '../values/column-type.ts'
import type { ColumnType } from '../values/column-type.ts'
import { hasType } from '../values/json.ts'
import { PartDecoder } from './part-decoder.ts'
import { readBatches, recordsOf } from './record-cursor.ts'
import type { TopicRecord } from './record-cursor.ts'

export interface TopicColumn {
  readonly name: string
  /** It is widened when a value does not fit. */
  type: ColumnType
  /** No schema in the sample has a part in its type. */
  readonly isInferred: boolean
  /** Its name in the value, if it is a field of that. */
  readonly field: string | undefined
  /** `fields` is the decoded value, if the column is one of its fields. */
  readonly read: (record: TopicRecord, fields: Readonly<Record<string, unknown>>) => unknown
}

/** A sample is taken from at most this many partitions. */
const SAMPLED_PARTITIONS = 8
const HEADERS: ColumnType = { kind: 'map', values: 'string' }

/** The columns of a topic, by its schemas and by a sample of its first and last records. */
export class TopicColumns {
  readonly all: TopicColumn[] = []
  readonly values: PartDecoder
  /** Neither a record nor a schema shows what the topic contains. */
  readonly isBlank: boolean
  sampled = 0
  readonly #keys: PartDecoder
  #keyType: ColumnType = 'unknown'
  /**
   * Values that are objects and values that are not are kept apart, so that one stray record does
   * not take the columns away.
   */
  #objectType: ColumnType = 'unknown'
  #otherType: ColumnType = 'unknown'
  #hasSchema = false
  #hasBytes = false

  /** `_value` repeats the fields, so with those it only exists if `hasValue`. */
  constructor(
    topic: string,
    extent: readonly Range[],
    { sample: sampleSize = 2000, lenient }: QueryOptions,
    hasValue: boolean,
  ) {
    this.#keys = new PartDecoder(topic, 'key')
    this.values = new PartDecoder(topic, 'value', lenient)
    for (const ranges of sampleRanges(extent, sampleSize))
      for (const batch of readBatches(topic, ranges))
        for (const record of recordsOf(batch)) this.#learn(record)
    // Compaction and aborted transactions can leave the sampled offsets without records.
    if (this.sampled === 0)
      for (const batch of readBatches(topic, extent)) {
        for (const record of recordsOf(batch)) this.#learn(record)
        if (this.sampled >= sampleSize) break
      }
    if (this.sampled === 0) {
      const registered = this.values.registeredType()
      this.#hasSchema = registered !== undefined
      this.#addValueType(registered ?? 'unknown')
      if (this.#objectType !== 'unknown') this.#keyType = this.#keys.registeredType() ?? 'unknown'
    }
    const isSchemaless = !this.#hasSchema && this.#objectType === 'unknown'
    if (isSchemaless && this.values.hasSeenText) {
      this.values.parsesJson = false
      this.#otherType = this.#hasBytes ? 'bytes' : 'string'
    }
    if (this.#keys.detectLongs()) this.#keyType = 'bytes'
    if (this.values.detectLongs()) {
      this.#objectType = 'unknown'
      this.#otherType = 'bytes'
    }
    this.isBlank = this.#objectType === 'unknown' && this.#otherType === 'unknown'
    const fields = isStruct(this.#objectType)
      ? this.#objectType.fields
      : new Map<string, ColumnType>()
    const isInferred = !this.#hasSchema
    const own = (name: string, type: ColumnType, read: TopicColumn['read']): TopicColumn => ({
      name,
      type,
      isInferred: isInferred && name === '_value',
      field: undefined,
      read,
    })
    const metadata = [
      own('_key', this.#keyType, (record) => this.#keys.decode(record)),
      own('_partition', 'int', ({ partition }) => partition),
      own('_offset', 'long', ({ offset }) => offset),
      own('_timestamp', 'timestamptz', ({ timestamp }) =>
        timestamp < 0 ? null : BigInt(timestamp) * 1000n,
      ),
      own('_headers', HEADERS, decodeHeaders),
    ]
    const taken = new Set(['_value', ...metadata.map(({ name }) => name)])
    for (const [name, type] of fields) {
      const read = fieldReader({ name })
      this.all.push({
        name: freeName(name, taken),
        type,
        isInferred,
        field: name,
        read: (_record, value) => read(value),
      })
    }
    if (fields.size === 0)
      this.all.push(
        own('_value', this.#objectType === 'unknown' ? this.#otherType : 'json', (record) =>
          this.values.decode(record),
        ),
      )
    else if (hasValue) this.all.push(own('_value', 'json', (record) => this.#asWritten(record)))
    this.all.push(...metadata)
  }

  #learn(record: TopicRecord): void {
    this.sampled++
    this.#keyType = merged(this.#keyType, typeIn(this.#keys, record))
    this.#addValueType(typeIn(this.values, record, this.#objectType))
    this.#hasSchema ||= this.values.declaredType !== undefined
  }

  #addValueType(type: ColumnType): void {
    this.#hasBytes ||= type === 'bytes'
    if (isStruct(type)) this.#objectType = merged(this.#objectType, type)
    else this.#otherType = merged(this.#otherType, type)
  }

  /** The way to look at a record that cannot be decoded. */
  #asWritten(record: TopicRecord): unknown {
    try {
      return this.values.decode(record, true)
    } catch (error) {
      if (error instanceof InvalidValueError) return record.value
      throw error
    }
  }
}

/** A record that cannot be decoded is reported if the query reads it. */
function typeIn(decoder: PartDecoder, record: TopicRecord, known?: ColumnType): ColumnType {
  try {
    const value = decoder.decodeSampled(record)
    const isNothingNew = decoder.declaredType === undefined && hasType(value, known)
    return isNothingNew ? 'unknown' : decoder.typeOf(value)
  } catch (error) {
    if (error instanceof InvalidValueError) return decoder.declaredType ?? 'unknown'
    throw error
  }
}

/** The ends come first, so the columns have the order of the newest records. */
function sampleRanges(extent: readonly Range[], size: number): Range[][] {
  const filled = extent.filter(({ from, to }) => from < to)
  if (filled.reduce((sum, { from, to }) => sum + to - from, 0) <= size) return [filled]
  const chosen = filled
    .toSorted((a, b) => b.to - b.from - (a.to - a.from))
    .slice(0, Math.max(SAMPLED_PARTITIONS, size / 1000))
  const perPartition = Math.ceil(size / chosen.length / 2)
  return [
    chosen.map((range) => ({ ...range, from: Math.max(range.to - perPartition, range.from) })),
    chosen.map((range) => ({
      ...range,
      to: Math.min(range.from + perPartition, range.to - perPartition),
    })),
  ]
}

/** Of repeated headers the last one counts. */
function decodeHeaders({ headers }: TopicRecord): Record<string, string | null> {
  const textOf = (bytes: Buffer): string =>
    isUtf8(bytes) ? bytes.toString() : `0x${bytes.toString('hex')}`
  return Object.fromEntries(
    headers.map(({ key, value }) => [key, value === null ? null : textOf(value)]),
  )
}
