// The rows of a table by key, on this server's disk, for a table that no query has in a store
// (ADR 0084). It reads each record of the topic once, when a lookup needs it.
import type { Cluster, SharedPrefetch } from '@samsa/client'
import { HttpError } from '@samsa/http'
import { unlessAborted } from '@samsa/ports'
import { sumOf } from '@samsa/stdx'
import { internalSerde, TRUNCATION, TruncationError, withUnchanged } from '@samsa/streaming-sql'
import type { PullQuery, Row, Source, SourceRecord } from '@samsa/streaming-sql'
import type { ScratchStore, Serde } from '@samsa/streams'
import { connect } from '../access/clients.ts'
import type { Clients } from '../access/clients.ts'
import type { SourceMasks } from '../access/masks.ts'
import { Diagnostics } from '../diagnostics.ts'
import { Cursor, TopicReader } from '../transient/topic-reader.ts'
import { decodeAll } from '../transient/topic-rows.ts'
import type { Decoded } from '../transient/topic-rows.ts'
import { Turns } from '../turns.ts'

/** The index has been closed, and a new one has to take its place. */
export const REPLACED = new HttpError(503, 'The index of the table was replaced. Try again')

const LONG = { kind: 'BIGINT' } as const
const CONTEXT = { topic: '', isKey: false, headers: [] }
/** A stored key has the columns, and then the start and the end of the window. */
const WINDOW_BYTES = 16
/** Fewer expired records than this are not worth a new index. */
const MIN_EXPIRED = 100_000

interface Position {
  /** The offsets of the partition when the index began to read it. */
  readonly initial: Cursor['range']
  offset: number
}

/** The last record of a key. */
type Stored = [
  value: Row | null,
  partition: number,
  offset: number,
  rowTimeMs: number,
  writtenMs: number,
]

export class TableIndex {
  readonly source: Source
  /** What has become of all records that it has read. */
  readonly diagnostics = new Diagnostics()
  readonly #store: ScratchStore
  readonly #prefetch: SharedPrefetch
  readonly #keySerde: Serde<Row>
  readonly #valueSerde: Serde<Row>
  readonly #closing = new AbortController()
  /** By partition. */
  readonly #positions: Position[] = []
  /** The partitions as the last lookup has seen them. */
  #partitions: readonly Cursor[] = []
  /** The offset of the last TRUNCATE. */
  #truncatedAt = 0
  #topicId: string | undefined
  /** It never rejects. */
  #reading: Promise<unknown> | undefined

  constructor(source: Source, store: ScratchStore, prefetch: SharedPrefetch) {
    this.source = source
    this.#store = store
    this.#prefetch = prefetch
    this.#keySerde = internalSerde(source.keys.map(({ type }) => type))
    this.#valueSerde = internalSerde([
      { kind: 'STRUCT', fields: source.values },
      LONG,
      LONG,
      LONG,
      LONG,
    ])
  }

  get isClosed(): boolean {
    return this.#closing.signal.aborted
  }

  /** How much of the topic it has read. */
  get percent(): number {
    const total = sumOf(this.#partitions, ({ range }) => range.end - range.start)
    const left = sumOf(this.#partitions, (cursor) => this.#lagOf(cursor))
    return Math.floor((100 * (total - left)) / Math.max(1, total))
  }

  /**
   * Resolves when it has all records that were committed before the call. `signal` ends the wait,
   * but not the reading, so a later call finds it done.
   */
  async catchUp(clients: Clients, masks: SourceMasks, signal: AbortSignal): Promise<void> {
    const wanted = await this.#findEnds(clients.cluster, signal)
    for (;;) {
      this.#closing.signal.throwIfAborted()
      if (wanted.every((cursor) => this.#lagOf(cursor) === 0)) return
      // The failure of another lookup may be due to its user, so this one tries for itself.
      if (this.#reading === undefined) {
        const reading = this.#read(clients, masks, wanted)
        this.#reading = reading.catch(() => {}).then(() => (this.#reading = undefined))
        await unlessAborted(reading, signal)
      } else await unlessAborted(this.#reading, signal)
    }
  }

  /** The rows of these keys that the topic still has. */
  *rows({ keys = [], windowRange }: PullQuery): Generator<SourceRecord> {
    const { from = 0, to = Number.MAX_SAFE_INTEGER } = windowRange ?? {}
    if (from > to) return
    for (const key of keys) {
      const first = this.#keyOf(key, from, 0)
      for (const entry of this.#store.range(first, this.#keyOf(key, to + 1, 0))) {
        const [value, partition, offset, timestamp] = this.#parse(entry.value)
        if (value === null || offset < (this.#partitions[partition]?.range.start ?? 0)) continue
        if (partition === 0 && offset < this.#truncatedAt) continue
        const place = entry.key.subarray(first.length - WINDOW_BYTES)
        const window = { start: place.readDoubleBE(0), end: place.readDoubleBE(8) }
        yield { key, value, timestamp, partition, offset, ...(this.source.window && { window }) }
      }
      this.#closing.signal.throwIfAborted()
    }
  }

  close(): void {
    if (this.isClosed) return
    this.#closing.abort(REPLACED)
    this.#store.close()
  }

  #lagOf({ partition, range }: Cursor): number {
    return Math.max(0, range.end - Math.max(range.start, this.#positions[partition]?.offset ?? 0))
  }

  /** Closes the index if the topic is another one by now, or has lost most of its records. */
  async #findEnds(cluster: Cluster, signal: AbortSignal): Promise<Cursor[]> {
    const { topic } = this.source
    const reached = this.#positions.map(({ offset }) => offset)
    const cursors = await new TopicReader(cluster, signal).open(topic)
    const { topicId } = await unlessAborted(cluster.topic(topic), signal)
    this.#topicId ??= topicId
    this.#partitions = cursors
    const isTruncated = reached.some((offset, at) => offset > (cursors[at]?.range.end ?? 0))
    const kept = sumOf(cursors, ({ range }) => range.end - range.start)
    const expired = sumOf(
      cursors,
      ({ partition, range }) => range.start - (this.#positions[partition]?.initial ?? range).start,
    )
    const isOutdated = topicId !== this.#topicId || isTruncated
    if (isOutdated || expired > Math.max(kept, MIN_EXPIRED)) this.close()
    return cursors
  }

  async #read({ identity, registry }: Clients, masks: SourceMasks, wanted: readonly Cursor[]) {
    const { source, diagnostics } = this
    const { signal } = this.#closing
    await using cluster = connect(identity.connection)
    const { clock } = cluster.world
    using reader = new TopicReader(cluster, signal, this.#prefetch)
    const runtime = { registry, wrapSerde: masks.wrapSerde }
    const reading = { source, diagnostics, clock, reader, runtime, turns: new Turns(clock, signal) }
    const isMasked = masks.isMasked(source)
    for (const { topic, partition, range } of wanted) {
      const position = (this.#positions[partition] ??= { initial: range, offset: range.start })
      const hasRows = position.offset > position.initial.start
      const start = Math.max(range.start, position.offset)
      const cursor = new Cursor(topic, partition, { start, end: range.end })
      // Compaction may have removed the tombstone of a row that the index has.
      const mayLackDeletes = (): boolean => hasRows && cursor.hasSkipped
      for await (const record of decodeAll(reading, cursor, true)) {
        if (mayLackDeletes()) break
        signal.throwIfAborted()
        this.#apply(record, isMasked)
        position.offset = record.raw.offset + 1
      }
      if (mayLackDeletes()) return this.close()
      position.offset = Math.max(position.offset, range.end)
    }
  }

  #apply({ key, value, window, timestamp, partition = 0, raw }: Decoded, isMasked: boolean): void {
    if (value === TRUNCATION) {
      if (this.#partitions.length > 1) throw new TruncationError(this.source)
      this.#truncatedAt = raw.offset
      return
    }
    if (key === null) return this.diagnostics.report({ kind: 'null-key' })
    const place = this.#keyOf(key, window?.start ?? 0, window?.end ?? 0)
    // Masked keys may look equal, so their bytes tell them apart.
    const id = isMasked && raw.key ? Buffer.concat([place, raw.key]) : place
    // A key moves when its topic gets more partitions. Its newest record counts, also a tombstone.
    const mayMove = this.#partitions.length > 1
    if (value === null && !mayMove) return this.#store.put(id, null)
    const earlier = this.#store.get(id)
    const [earlierRow, earlierPartition, , , writtenMs = -1] = earlier ? this.#parse(earlier) : []
    if (earlierPartition !== partition && writtenMs > raw.timestamp) return
    const row = value && withUnchanged(this.source, value, () => earlierRow ?? undefined)
    const stored: Stored = [row, partition, raw.offset, timestamp, raw.timestamp]
    this.#store.put(id, this.#valueSerde.serialize(stored, CONTEXT))
  }

  #parse(stored: Buffer): Stored {
    return this.#valueSerde.deserialize(stored, CONTEXT) as Stored
  }

  /** The bytes of doubles that are not negative have the order of their values. */
  #keyOf(key: Row, startMs: number, endMs: number): Buffer {
    const place = Buffer.allocUnsafe(WINDOW_BYTES)
    place.writeDoubleBE(startMs, 0)
    place.writeDoubleBE(endMs, 8)
    return Buffer.concat([this.#keySerde.serialize(key, CONTEXT), place])
  }
}
