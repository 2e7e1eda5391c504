import { partitionForKey } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import type { Message, Place, Search, SearchEvent, Selection } from '../api/api.ts'
import type { Call } from '../operations/operation.ts'
import { isDetectedFormat } from './detected-formats.ts'
import type { Filter } from './filter.ts'
import { encode } from './formats.ts'
import { estimateMemory } from './record-run.ts'
import type { RawRecord } from './record-run.ts'
import { cursorOf, findRanges } from './ranges.ts'
import type { Range } from './ranges.ts'
import { RecordDecoder } from './record-decoder.ts'
import type { DecodedRecord } from './record-decoder.ts'
import { HistoryScan, LiveScan } from './scans.ts'
import type { Scan } from './scans.ts'

export const PROGRESS_MS = 100
/** Each event has a cursor with all partitions, so a topic with more than this gets fewer events. */
const PARTITIONS_AT_FULL_RATE = 500
const MAX_TEXT_LENGTH = 16_384
const EVENT_BYTES = 256 * 1024
const JSON_ESCAPES = /(?:\\u[\da-fA-F]{4}|\\["\\/bfnrt]){1,256}/g

/**
 * Reads only while the caller asks for events, so a slow page slows it down and a closed one stops
 * it.
 */
export async function* searchMessages(call: Call, search: Search): AsyncGenerator<SearchEvent> {
  const { clock } = call.site
  const isLive = search.order === 'live'
  const filter = await compileFilter(search)
  const matches = compileMatcher(search)
  const decoder = new RecordDecoder(call, search)
  await using cluster = call.clients.newCluster()
  const { ranges, liveCursor } = await findRanges(
    cluster,
    await narrowedToKey(cluster, search, decoder),
  )
  const scan: Scan = isLive
    ? new LiveScan(cluster, search, ranges)
    : new HistoryScan(cluster, search, ranges)

  const messages: Message[] = []
  const event = (type: SearchEvent['type'], unseen: readonly RawRecord[] = []): SearchEvent => ({
    type,
    messages: messages.splice(0),
    scanned: scan.scanned - unseen.length,
    total: scan.total,
    bytesRead: scan.bytesRead,
    filterErrors: filter?.errors ?? null,
    cursor: scan.isDone && unseen.length === 0 ? null : cursorOf(including(scan.ranges, unseen)),
  })
  yield { ...event('progress'), liveCursor }

  const limit = search.limit ?? (isLive ? Infinity : 100)
  const intervalMs = PROGRESS_MS * Math.max(1, ranges.length / PARTITIONS_AT_FULL_RATE)
  let [hits, waitingBytes, dueMs] = [0, 0, clock.monotonicMs() + intervalMs]
  while (!scan.isDone) {
    const piece = await scan.next()
    for await (const group of decoder.decode(piece)) {
      const candidates = group.filter(matches)
      for (const record of filter?.select(candidates) ?? candidates) {
        messages.push(await decoder.message(record, MAX_TEXT_LENGTH))
        waitingBytes += estimateMemory(record.raw)
        if (++hits === limit) return yield event('done', piece.slice(piece.indexOf(record.raw) + 1))
        if (hits === 1 || isLive) dueMs = 0
      }
    }
    if (waitingBytes < EVENT_BYTES && clock.monotonicMs() < dueMs) continue
    yield event('progress')
    ;[waitingBytes, dueMs] = [0, clock.monotonicMs() + intervalMs]
  }
  yield event('done')
}

/**
 * All hits in pieces, which may be empty. The bytes of a piece are valid until the next is asked
 * for.
 */
export async function* allHits(call: Call, selection: Selection): AsyncGenerator<RawRecord[]> {
  const search = { ...selection, order: 'oldest' } as const
  const [filter, matches] = [await compileFilter(search), compileMatcher(search)]
  const decoder = new RecordDecoder(call, search)
  await using cluster = call.clients.newCluster()
  const { ranges } = await findRanges(cluster, await narrowedToKey(cluster, search, decoder))
  const scan = new HistoryScan(cluster, search, ranges)
  while (!scan.isDone) {
    for await (const group of decoder.decode(await scan.next())) {
      const candidates = group.filter(matches)
      yield (filter?.select(candidates) ?? candidates).map(({ raw }) => raw)
    }
  }
}

async function compileFilter({ filter }: Search): Promise<Filter | undefined> {
  return filter?.trim() ? new (await import('./filter.ts')).Filter(filter) : undefined
}

/** The first record of a search, without its conditions on the contents. */
export async function firstRecord(
  cluster: Cluster,
  search: Search,
): Promise<RawRecord | undefined> {
  const scan = new HistoryScan(
    cluster,
    { ...search, limit: 1 },
    (await findRanges(cluster, search)).ranges,
  )
  while (!scan.isDone) {
    const [record] = await scan.next()
    if (record !== undefined) return record
  }
  return undefined
}

export async function recordAt(
  cluster: Cluster,
  { topic, partition, offset }: Place,
  uncommitted: boolean,
): Promise<RawRecord> {
  const record = await firstRecord(cluster, {
    topic,
    order: 'oldest',
    partitions: [partition],
    fromOffset: offset,
    toOffset: offset,
    uncommitted,
  })
  return record ?? rejectWith(404, `${topic}-${partition} has no record at offset ${offset}`)
}

function compileMatcher({
  key: wantedKey,
  text,
  fromOffset = 0,
  fromTimeMs = -Infinity,
  toTimeMs = Infinity,
}: Search): (record: DecodedRecord) => boolean {
  const hasText = text ? compileText(text) : undefined
  return ({ raw, key, value, headers }) => {
    // A live search reads from the end of each partition, which can be before this offset.
    if (raw.offset < fromOffset) return false
    if (raw.timestampMs < fromTimeMs || raw.timestampMs > toTimeMs) return false
    const hasOtherKey =
      wantedKey !== undefined &&
      key?.text !== wantedKey &&
      !(key?.details && key.data === wantedKey)
    if (hasOtherKey) return false
    if (hasText === undefined) return true
    return (
      hasText(value?.text ?? '') ||
      hasText(key?.text ?? '') ||
      headers.some((header) => hasText(`${header.key}: ${header.value ?? ''}`))
    )
  }
}

/** Also finds the text where JSON has escapes: Python writes `é` as `\u00e9`, and PHP `/` as `\/`. */
function compileText(text: string): (content: string) => boolean {
  const pattern = new RegExp(text.replace(/\W/g, '\\$&'), 'i')
  const mayBeEscaped = /[^\w .-]/.test(text)
  const unescaped = (content: string): string =>
    content.replace(JSON_ESCAPES, (escapes) => JSON.parse(`"${escapes}"`))
  return (content) =>
    pattern.test(content) ||
    (mayBeEscaped && content.includes('\\') && pattern.test(unescaped(content)))
}

async function narrowedToKey(
  cluster: Cluster,
  search: Search,
  decoder: RecordDecoder,
): Promise<Search> {
  const { topic, key, keyFormat = 'auto', onlyKeyPartition } = search
  if (key === undefined || !onlyKeyPartition) return search
  const isDecodeOnly =
    keyFormat === 'schema' ||
    keyFormat === 'protobuf' ||
    keyFormat === 'consumer-offsets' ||
    isDetectedFormat(keyFormat)
  if (isDecodeOnly)
    rejectWith(
      400,
      `The partition of a key in the format ${keyFormat} is not known: search all partitions`,
    )
  if (keyFormat === 'auto') {
    // The text of a key gives its partition only if the keys of the topic are stored as that text.
    const sample = await firstRecord(cluster, { topic, order: 'newest' })
    if (
      sample?.key &&
      (await decoder.one({ ...sample, value: null })).key?.text !== sample.key.toString()
    )
      return search
  }
  const { partitions } = await cluster.topic(topic)
  return {
    ...search,
    partitions: [
      partitionForKey(encode(keyFormat === 'auto' ? 'string' : keyFormat, key), partitions.length),
    ],
  }
}

/** The records after the last hit of a page belong to the next page. */
function including(ranges: readonly Range[], unseen: readonly RawRecord[]): Range[] {
  const byPartition = Map.groupBy(unseen, ({ partition }) => partition)
  return ranges.map(({ partition, start, end }) => {
    const offsets = byPartition.get(partition)?.map(({ offset }) => offset) ?? []
    return { partition, start: Math.min(start, ...offsets), end: Math.max(end - 1, ...offsets) + 1 }
  })
}
