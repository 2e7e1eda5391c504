import { readInt64, writeInt64 } from '@samsa/protocol'

import { NO_HEADERS } from '../../processor/record.ts'
import type { Serde } from '../../serdes/serde.ts'
import { Scratch } from '../engine/bytes.ts'
import { ALL_KEYS, scan } from '../engine/table.ts'
import type { Entry, Table } from '../engine/table.ts'
import { PUT_IS_EXPIRED, PUT_IS_LATEST } from '../store.ts'
import type { VersionedKeyValueStore, VersionedRecord } from '../store.ts'
import type { OpenStore, StoreContext } from '../store-builder.ts'
import type { StoreSerde } from '../store-serde.ts'
import { SegmentKeys } from './segment-keys.ts'

/** A version is `int64 timestamp, byte 1, value`; a deletion is only its timestamp. */
const VALUE_AT = 9

/**
 * A versioned store (KIP-889). One table has the latest version of each key. The other has earlier
 * versions under the time when they were replaced, which is when their retention starts. The
 * changelog has plain keys and values with the timestamp of the version.
 */
export class Versions<K, V> implements VersionedKeyValueStore<K, V>, OpenStore<Versions<K, V>> {
  readonly name: string
  readonly #context: StoreContext
  readonly #keys: StoreSerde<K>
  readonly #values: StoreSerde<V>
  readonly #retentionMs: number
  readonly #layout: SegmentKeys
  readonly #latest: Table
  readonly #history: Table
  readonly #state: { streamTimeMs: number }
  readonly #scratch = new Scratch()

  constructor(
    context: StoreContext,
    serdes: { key: Serde<K>; value: Serde<V> },
    retentionMs: number,
    segmentIntervalMs: number,
  ) {
    this.name = context.name
    this.#context = context
    this.#keys = context.serde(serdes.key, true)
    this.#values = context.serde(serdes.value, false)
    this.#retentionMs = retentionMs
    this.#layout = new SegmentKeys(segmentIntervalMs, 0)
    this.#latest = context.storage.table('latest')
    this.#history = context.storage.table('history', this.#layout.suffixBytes)
    this.#state = context.storage.variables('time', { streamTimeMs: -1 })
  }

  get store(): this {
    return this
  }

  get(key: K, asOfMs = Infinity): VersionedRecord<V> | null {
    this.#context.activity.countGet()
    const bytes = this.#keys.write(key)
    const latest = this.#latest.get(bytes)
    if (latest !== null && timestampOf(latest) <= asOfMs) return this.#decode(latest, undefined)
    if (asOfMs < this.#oldestMs) return null
    const [row] = this.#replacedAfter(bytes, asOfMs)
    return row === undefined || timestampOf(row.value) > asOfMs
      ? null
      : this.#decode(row.value, this.#layout.timeOf(row.key))
  }

  versions(key: K, fromMs = 0, toMs = Infinity): VersionedRecord<V>[] {
    const rows = toMs < this.#oldestMs ? [] : this.#replacedAfter(this.#keys.write(key), fromMs)
    const all = [
      this.get(key),
      ...Array.from(rows, (row) => this.#decode(row.value, this.#layout.timeOf(row.key))).reverse(),
    ]
    return all.filter((version) => version !== null).filter((version) => version.timestamp <= toMs)
  }

  put(key: K, value: V | null, timestamp: number): number {
    const context = this.#context
    if (!Number.isSafeInteger(timestamp) || timestamp < 0)
      throw new RangeError(
        `A timestamp in store ${this.name} must be a non-negative integer, not ${timestamp}`,
      )
    context.activity.countPut(context.host.record)
    const [keyBytes, valueBytes] = [this.#keys.write(key), this.#values.writeNullable(value)]
    const validTo = this.#insert(keyBytes, valueBytes, timestamp)
    if (validTo === PUT_IS_EXPIRED)
      context.host.drop(`the version is beyond the history retention of store ${this.name}`)
    // Compaction keeps the last record of a key, which must not be a version that has come late.
    const wouldHideLatest = validTo !== PUT_IS_LATEST && context.isCompacted
    if (wouldHideLatest && validTo === PUT_IS_EXPIRED) return validTo
    context.log(keyBytes, valueBytes, timestamp, NO_HEADERS)
    if (wouldHideLatest) this.#logLatest(keyBytes, timestamp)
    return validTo
  }

  delete(key: K, timestamp: number): VersionedRecord<V> | null {
    const known = this.get(key, timestamp)
    return this.put(key, null, timestamp) === PUT_IS_EXPIRED ? null : known
  }

  /** The first time from `timestamp` on at which a put becomes the latest version of the key. */
  firstCurrentMs(key: K, timestamp: number): number {
    const bytes = this.#keys.write(key)
    const [latest, fromMs] = [this.#latest.get(bytes), Math.max(timestamp, this.#oldestMs)]
    return latest === null
      ? this.#deletedAtMs(bytes, fromMs)
      : Math.max(fromMs, timestampOf(latest))
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number): void {
    this.#keys.noteSchema(key)
    this.#values.noteSchema(value)
    this.#insert(key, value, timestamp)
  }

  *storedKeys(): Iterable<Buffer> {
    for (const { key } of scan(this.#latest, ALL_KEYS)) yield key
    for (const { key } of scan(this.#history, ALL_KEYS)) yield this.#layout.keyOf(key)
  }

  get #oldestMs(): number {
    return this.#state.streamTimeMs - this.#retentionMs
  }

  #logLatest(key: Buffer, lateMs: number): void {
    const latest = this.#latest.get(key)
    if (latest !== null)
      return this.#context.log(key, latest.subarray(VALUE_AT), timestampOf(latest), NO_HEADERS)
    this.#context.log(key, null, this.#deletedAtMs(key, lateMs), NO_HEADERS)
  }

  /** For a key without a latest version: the time of its last deletion, but at least `fromMs`. */
  #deletedAtMs(key: Buffer, fromMs: number): number {
    let deletedAtMs = fromMs
    for (const row of this.#replacedAfter(key, fromMs)) deletedAtMs = this.#layout.timeOf(row.key)
    return deletedAtMs
  }

  #insert(key: Buffer, value: Buffer | null, timestamp: number): number {
    if (timestamp < this.#oldestMs) return PUT_IS_EXPIRED
    if (timestamp > this.#state.streamTimeMs) this.#advanceTo(timestamp)
    const version = this.#encode(value, timestamp)
    const latest = this.#latest.get(key)
    if (latest !== null && timestampOf(latest) <= timestamp) {
      if (timestampOf(latest) < timestamp) this.#archive(key, latest, timestamp)
      else if (value === null) this.#markDeleted(key, version, timestamp)
      this.#latest.put(key, value && version)
      return PUT_IS_LATEST
    }
    const [row] = this.#replacedAfter(key, timestamp)
    if (row !== undefined && timestampOf(row.value) <= timestamp) {
      // The new version takes the rest of this version's period.
      if (timestampOf(row.value) < timestamp) this.#archive(key, row.value, timestamp)
      return this.#archive(key, version, this.#layout.timeOf(row.key))
    }
    const next = row?.value ?? latest
    if (next !== null) return this.#archive(key, version, timestampOf(next))
    if (value !== null) this.#latest.put(key, version)
    else this.#markDeleted(key, version, timestamp)
    return PUT_IS_LATEST
  }

  /** A deletion that ends no version must still end one that arrives late. */
  #markDeleted(key: Buffer, deletion: Buffer, timestamp: number): void {
    if (this.#history.get(this.#layout.row(key, timestamp, 0)) === null)
      this.#archive(key, deletion, timestamp)
  }

  #archive(key: Buffer, version: Buffer, validTo: number): number {
    this.#history.put(this.#layout.row(key, validTo, 0), version)
    return validTo
  }

  #advanceTo(timestamp: number): void {
    const before = this.#layout.segmentOf(this.#oldestMs)
    this.#state.streamTimeMs = timestamp
    const segment = this.#layout.segmentOf(this.#oldestMs)
    if (segment > before) this.#history.dropBefore(this.#layout.encodeStart(segment))
  }

  #replacedAfter(key: Buffer, timeMs: number): Iterable<Entry> {
    return this.#layout.scan(
      this.#history,
      {
        fromKey: key,
        toKey: key,
        fromMs: timeMs + 1,
        toMs: this.#state.streamTimeMs,
        reverse: false,
      },
      1,
    )
  }

  #encode(value: Buffer | null, timestamp: number): Buffer {
    const version = this.#scratch.take(value === null ? 8 : VALUE_AT + value.length)
    writeInt64(version, 0, timestamp)
    if (value === null) return version
    version[8] = 1
    version.set(value, VALUE_AT)
    return version
  }

  #decode(version: Buffer, validTo: number | undefined): VersionedRecord<V> | null {
    return version.length < VALUE_AT
      ? null
      : {
          value: this.#values.read(version.subarray(VALUE_AT)),
          timestamp: timestampOf(version),
          validTo,
        }
  }
}

function timestampOf(version: Buffer): number {
  return readInt64(version, 0)
}
