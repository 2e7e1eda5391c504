import { NO_HEADERS } from '../../processor/record.ts'
import type { Headers } from '../../processor/record.ts'
import type { Serde } from '../../serdes/serde.ts'
import { RecordCache } from '../cache/record-cache.ts'
import { EMPTY, keyAfter, keyAfterPrefix } from '../engine/bytes.ts'
import { MemoryTable } from '../engine/memory-table.ts'
import { ALL_KEYS, scan } from '../engine/table.ts'
import type { ByteStore, KeyRange, Table } from '../engine/table.ts'
import type { KeyValue, KeyValueStore, Rows } from '../store.ts'
import type { Cached, FlushListener, OpenStore, StoreContext } from '../store-builder.ts'
import type { StoreSerde } from '../store-serde.ts'
import type { ValueCodec } from './value-codec.ts'

/** A key-value store. The keys of its table and of its changelog are the serialized keys. */
export class KeyValues<K, V>
  implements KeyValueStore<K, V>, Cached<K, V>, OpenStore<KeyValues<K, V>>
{
  readonly name: string
  readonly #context: StoreContext
  readonly #keys: StoreSerde<K>
  readonly #values: ValueCodec<V>
  readonly #table: Table
  /** The table, if it has a limit. */
  readonly #lru: MemoryTable | undefined
  readonly #cache: RecordCache | undefined
  readonly #bytes: ByteStore

  constructor(
    context: StoreContext,
    key: Serde<K>,
    values: ValueCodec<V>,
    maxEntries: number | undefined,
  ) {
    this.name = context.name
    this.#context = context
    this.#keys = context.serde(key, true)
    this.#values = values
    this.#lru = maxEntries === undefined ? undefined : new MemoryTable(maxEntries)
    this.#table = this.#lru ?? context.storage.table('entries')
    const logged: ByteStore = {
      get: (bytes) => this.#table.get(bytes),
      put: (bytes, value) => this.#write(bytes, value),
      read: (range, limit) => {
        context.activity.checkOpen()
        return this.#table.read(range, limit)
      },
    }
    this.#cache = context.cache && new RecordCache(logged, context, context.cache, true)
    this.#bytes = this.#cache ?? logged
  }

  get store(): this {
    return this
  }

  get(key: K): V | null {
    this.#context.activity.countGet()
    return this.#values.decodeNullable(this.#bytes.get(this.#keys.writeDirect(key)))
  }

  put(key: K, value: V | null): void {
    this.#context.activity.countPut(this.#context.host.record)
    this.#bytes.put(this.#keys.writeDirect(key), this.#values.encode(value))
  }

  putIfAbsent(key: K, value: V | null): V | null {
    const known = this.get(key)
    if (known === null) this.put(key, value)
    return known
  }

  putAll(entries: Iterable<KeyValue<K, V | null>>): void {
    for (const { key, value } of entries) this.put(key, value)
  }

  delete(key: K): V | null {
    const known = this.get(key)
    this.put(key, null)
    return known
  }

  range(from: K | null, to: K | null): Rows<K, V> {
    return this.#between(from, to, false)
  }

  reverseRange(from: K | null, to: K | null): Rows<K, V> {
    return this.#between(from, to, true)
  }

  all(): Rows<K, V> {
    return this.range(null, null)
  }

  reverseAll(): Rows<K, V> {
    return this.reverseRange(null, null)
  }

  prefixScan<P>(prefix: P, serde: Pick<Serde<P>, 'serialize'>): Rows<K, V> {
    const from = serde.serialize(prefix, {
      topic: this.#context.topic,
      isKey: true,
      headers: NO_HEADERS,
      isInternal: true,
    })
    return this.#rows({ from, to: keyAfterPrefix(from), reverse: false })
  }

  approximateNumEntries(): number {
    this.#context.activity.checkOpen()
    return this.#table.approximateSize
  }

  setFlushListener(listener: FlushListener<K, V>, sendOldValues: boolean): boolean {
    const values = this.#values
    this.#cache?.listen(
      (key, value, oldValue, origin) =>
        listener(
          this.#keys.read(key),
          values.decodeNullable(value),
          values.decodeNullable(oldValue),
          origin,
        ),
      sendOldValues,
    )
    return this.#cache !== undefined
  }

  restore(key: Buffer, value: Buffer | null, timestamp: number, headers: Headers): void {
    this.#cache?.clear()
    this.#keys.noteSchema(key)
    this.#table.put(key, this.#values.fromChangelog(value, timestamp, headers))
    this.#lru?.evict()
  }

  storedKeys(): Iterable<Buffer> {
    return scan(this.#table, ALL_KEYS).map(({ key }) => key)
  }

  getFlushed(key: K): V | null {
    this.#context.activity.countGet()
    return this.#values.decodeNullable(this.#table.get(this.#keys.writeDirect(key)))
  }

  flushKey(key: K): void {
    this.#cache?.flushKey(this.#keys.write(key))
  }

  flush(): void {
    this.#cache?.flush()
  }

  close(): void {
    this.#cache?.close()
  }

  #write(key: Buffer, value: Buffer | null): void {
    this.#table.put(key, value)
    const evicted = this.#lru?.evict()
    if (evicted !== undefined) this.#values.log(evicted, null)
    this.#values.log(key, value)
  }

  #between(from: K | null, to: K | null, reverse: boolean): Rows<K, V> {
    const last = this.#keys.writeNullable(to)
    return this.#rows({
      from: this.#keys.writeNullable(from) ?? EMPTY,
      to: last && keyAfter(last),
      reverse,
    })
  }

  #rows(range: KeyRange): Rows<K, V> {
    this.#context.activity.countScan()
    return scan(this.#bytes, range).map(({ key, value }) => ({
      key: this.#keys.read(key),
      value: this.#values.decode(value),
    }))
  }
}
