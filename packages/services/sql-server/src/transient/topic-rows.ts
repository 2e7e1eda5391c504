// The records of a stream, or the rows of a table, from the topic up to its end.
import { KafkaTimeoutError } from '@samsa/client'
import type { Clock } from '@samsa/ports'
import type { BoundedRecord } from '@samsa/protocol'
import { murmur2 } from '@samsa/stdx'
import { internalSerde, readHeaders, sourceReader } from '@samsa/streaming-sql'
import { TRUNCATION, TruncationError, withUnchanged } from '@samsa/streaming-sql'
import type { QueryRuntime, Row, Source, SourceRecord } from '@samsa/streaming-sql'
import type { Serde, Windowed } from '@samsa/streams'
import type { Diagnostics } from '../diagnostics.ts'
import type { Turns } from '../turns.ts'
import type { Cursor, TopicReader } from './topic-reader.ts'

const PATIENCE_MS = 30_000
/** What a decoded row needs besides its bytes, roughly. */
const ROW_OVERHEAD_BYTES = 400
const INTERNAL_KEY = { topic: '', isKey: true, headers: [] }

interface Decoding {
  readonly source: Source
  readonly reader: TopicReader
  readonly runtime: Pick<QueryRuntime, 'registry' | 'wrapSerde'>
  readonly diagnostics: Diagnostics
  readonly clock: Clock
  readonly turns: Turns
}

export interface Scan extends Decoding {
  readonly maxBytes: () => number
  /** Masked keys may look equal, so their bytes tell them apart. */
  readonly isMasked: boolean
}

export interface Decoded extends Omit<SourceRecord, 'value'> {
  readonly value: Row | null
  readonly raw: BoundedRecord
}

export async function* readTopic(scan: Scan): AsyncGenerator<SourceRecord> {
  const { source, reader } = scan
  const cursors = await reader.open(source.topic)
  for (const cursor of cursors) {
    if (source.kind === 'TABLE') yield* latestRows(scan, cursor, cursors.length)
    else
      for await (const { value, ...record } of decodeAll(scan, cursor, true))
        if (value !== null) yield { ...record, value }
  }
}

/** The keys whose hash ends in the `bits` lowest bits of `suffix`. */
interface KeyShare {
  readonly suffix: number
  readonly bits: number
}

/**
 * Keeps the last record of each key. When they need too much memory, half of the keys are left to
 * another pass.
 */
async function* latestRows(
  scan: Scan,
  first: Cursor,
  partitionCount: number,
): AsyncGenerator<SourceRecord> {
  const identify = keyIdentifier(scan)
  const shares: KeyShare[] = [{ suffix: 0, bits: 0 }]
  for (let cursor: Cursor | undefined = first, share; (share = shares.pop()); cursor = undefined) {
    // Compaction may have replaced a record by one beyond the earlier end.
    cursor ??= (await scan.reader.open(first.topic))[first.partition] ?? first
    const rows = new Map<string, { record: SourceRecord; hash: number; bytes: number }>()
    let totalBytes = 0
    for await (const { raw, value, ...record } of decodeAll(scan, cursor, cursor === first)) {
      if (value === TRUNCATION) {
        if (partitionCount > 1) throw new TruncationError(scan.source)
        rows.clear()
        totalBytes = 0
        continue
      }
      if (record.key === null && cursor === first) scan.diagnostics.report({ kind: 'null-key' })
      const id = identify(record, raw)
      const hash = id === undefined ? 0 : murmur2(Buffer.from(id, 'latin1'))
      if (id === undefined || !isIn(share, hash)) continue
      const earlier = rows.get(id)
      const whole = value && withUnchanged(scan.source, value, () => earlier?.record.value)
      const ownBytes =
        value === null ? 0 : ROW_OVERHEAD_BYTES + id.length + (raw.value?.length ?? 0)
      const bytes = whole === value ? ownBytes : Math.max(ownBytes, earlier?.bytes ?? 0)
      totalBytes += bytes - (earlier?.bytes ?? 0)
      if (whole === null) rows.delete(id)
      else rows.set(id, { record: { ...record, value: whole }, hash, bytes })
      if (totalBytes <= scan.maxBytes() || rows.size === 1 || share.bits === 30) continue
      shares.push({ suffix: share.suffix + 2 ** share.bits, bits: share.bits + 1 })
      share = { suffix: share.suffix, bits: share.bits + 1 }
      for (const [other, row] of rows)
        if (!isIn(share, row.hash) && rows.delete(other)) totalBytes -= row.bytes
    }
    for (const { record } of rows.values()) {
      if (scan.turns.isOver) await scan.turns.next()
      yield record
    }
  }
}

function isIn({ suffix, bits }: KeyShare, hash: number): boolean {
  return (hash & (2 ** bits - 1)) === suffix
}

/** Its function returns equal strings for equal keys, and undefined for no key. */
function keyIdentifier({ source, isMasked }: Scan) {
  const serde = internalSerde(source.keys.map(({ type }) => type))
  const toText = (key: Row): string => serde.serialize(key, INTERNAL_KEY).toString('latin1')
  return ({ key, window }: Pick<Decoded, 'key' | 'window'>, raw: BoundedRecord) => {
    const text = key === null ? undefined : toText(key)
    if (text === undefined) return undefined
    return isMasked ? raw.key?.toString('latin1') : `${window?.start}:${window?.end}:${text}`
  }
}

export async function* decodeAll(
  scan: Decoding,
  cursor: Cursor,
  counts: boolean,
): AsyncGenerator<Decoded> {
  const { reader, diagnostics, turns, clock } = scan
  const decoder = new RecordDecoder(scan, cursor)
  for (let progressMs = clock.monotonicMs(); cursor.offset < cursor.range.end;) {
    await reader.fetch([cursor])
    if (cursor.isDrained && clock.monotonicMs() - progressMs > PATIENCE_MS)
      throw new KafkaTimeoutError(`Cannot read ${cursor.topic}-${cursor.partition} to its end`)
    if (cursor.isDrained) continue
    for (let raw; (raw = cursor.take()) !== undefined && raw.offset < cursor.range.end;) {
      if (turns.isOver) await turns.next()
      // A failure of the registry is not the fault of the record, so it ends the query.
      const loading = decoder.prepare(raw)
      if (loading !== undefined) await loading
      let record
      try {
        record = decoder.decode(raw)
      } catch (error) {
        if (counts) diagnostics.skip(error, cursor.placeOf(raw))
        continue
      }
      if (counts) diagnostics.counts.processed++
      yield record
    }
    progressMs = clock.monotonicMs()
  }
}

class RecordDecoder {
  readonly #source: Source
  readonly #partition: number
  readonly #reader: ReturnType<typeof sourceReader>

  constructor({ source, runtime, diagnostics }: Decoding, { partition }: Cursor) {
    this.#source = source
    this.#partition = partition
    this.#reader = sourceReader(source, { ...runtime, report: diagnostics.report })
  }

  prepare({ key, value, headers }: BoundedRecord): Promise<unknown> | undefined {
    const { topic } = this.#source
    const ofKey = key && this.#reader.key.prepareBytes?.(key, { topic, isKey: true, headers })
    const ofValue =
      value && this.#reader.value.prepareBytes?.(value, { topic, isKey: false, headers })
    return ofKey || ofValue ? Promise.all([ofKey, ofValue]) : undefined
  }

  decode(raw: BoundedRecord): Decoded {
    if (raw.overLimit !== undefined) throw new RangeError(raw.overLimit)
    const { topic, values, window: windowing } = this.#source
    const { headers, offset } = raw
    const read = <T>(serde: Serde<T>, bytes: Buffer | null, isKey: boolean): T | null =>
      bytes && serde.deserialize(bytes, { topic, isKey, headers })
    const key = read(this.#reader.key, raw.key, true)
    const payload = read(this.#reader.value, raw.value, false)
    const place = { topic, partition: this.#partition, offset }
    const input = { ...place, key, value: payload, timestamp: raw.timestamp, headers }
    const windowed = windowing && (key as Windowed<Row> | null)
    let next = 0
    const column = (definition: Source['values'][number]) =>
      definition.headers ? readHeaders(headers, definition.headers) : (payload?.[next++] ?? null)
    return {
      key: windowed ? windowed.key : (key as Row | null),
      value: payload === null || payload === TRUNCATION ? payload : values.map(column),
      timestamp: this.#reader.timestampExtractor?.(input, -1) ?? raw.timestamp,
      ...(windowed && { window: { start: windowed.start, end: windowed.end } }),
      partition: this.#partition,
      offset,
      raw,
    }
  }
}
