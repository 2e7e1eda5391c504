// The difference of two offsets also counts transaction markers, aborted records and offsets that
// compaction has emptied. Kafka has no request for the number of records, so they are read.
import { KafkaClientError, PartitionReader } from '@samsa/client'
import type { Cluster, FetchedRecords, TopicPartition } from '@samsa/client'
import { endsWithin } from '@samsa/ports'
import { boundedRecordAt } from '@samsa/protocol'
import { partitionName } from '@samsa/stdx'

/** The offsets from `from` and before `to`, which the log still has. */
export interface OffsetRange extends TopicPartition {
  readonly from: number
  readonly to: number
  /** The last stable offset. The records of open transactions count. */
  readonly stableOffset: number
}

export interface RecordCount {
  /** Each offset that has not been read counts as a record. */
  readonly records: number
  /** The range has not been read to its end, and has transactions or has been compacted. */
  readonly isUpperBound: boolean
  /** No record comes before this offset. It is `to` if the range has none. */
  readonly firstOffset: number
  /** Of the record at `firstOffset`; undefined if that has not been read, or has no timestamp. */
  readonly firstTimestampMs: number | undefined
}

/** What has been read of a range, from its start and before `position`. */
interface Tally {
  position: number
  records: number
  bytes: number
  hasGaps: boolean
  first?: { readonly offset: number; readonly timestampMs: number }
  /** Set if it has passed the last stable offset. It is void when that moves. */
  stableOffset?: number
  readonly startedAtMs: number
  usedAtMs: number
}

/** The limits of one `update`. */
export interface CountLimits {
  readonly fetches: number
  readonly bytes: number
  readonly ms: number
}

/** For a caller that updates again and again while somebody waits. */
const DEFAULT_LIMITS: CountLimits = { fetches: 200, bytes: 4 * 1024 * 1024, ms: 2000 }
const MAX_BATCH_BYTES = 4 * 1024 * 1024
/** A range that seems to be larger is only read up to its first record. */
const RANGE_BYTES = { plain: 128 * 1024, withGaps: 2 * 1024 * 1024 }
const FETCH_BYTES = { first: 16 * 1024, later: 256 * 1024 }
/** Compaction lowers a count without moving an offset. */
const RECOUNT_MS = 30_000
const FORGET_MS = 120_000
/** A broker logs each denial. */
const RETRY_DENIED_MS = 600_000

/**
 * Counts the records that a `read_committed` consumer gets. It needs Read on the topic, and counts
 * offsets without it. Keep an instance: it continues where its limits have stopped it.
 */
export class RecordCounter {
  readonly #cluster: Cluster
  readonly #limits: CountLimits
  readonly #tallies = new Map<string, Tally>()
  /** By partition. */
  readonly #fetchedAtMs = new Map<string, number>()
  /** By topic. */
  readonly #deniedAtMs = new Map<string, number>()

  constructor(cluster: Cluster, limits: Partial<CountLimits> = {}) {
    this.#cluster = cluster
    this.#limits = { ...DEFAULT_LIMITS, ...limits }
  }

  /**
   * By default it reads at most 4 MiB in 200 fetches and 2 s. Partitions take turns, and the
   * shortest ranges come first, since a marker matters most there. It does not reject.
   */
  async update(ranges: readonly OffsetRange[]): Promise<void> {
    const { clock } = this.#cluster.world
    const [limits, startMs] = [this.#limits, clock.monotonicMs()]
    this.#forgetOld(startMs)
    const turnOf = (range: OffsetRange): number => this.#fetchedAtMs.get(partitionName(range)) ?? -1
    const queue = ranges
      .filter((range) => this.#isDue(range, startMs))
      .sort((a, b) => turnOf(a) - turnOf(b) || a.to - a.from - (b.to - b.from))
    let [fetches, bytes] = [0, 0]
    for (const range of queue) {
      const leftMs = startMs + limits.ms - clock.monotonicMs()
      const isExhausted = fetches >= limits.fetches || bytes >= limits.bytes || leftMs <= 0
      if (isExhausted) return
      // Several groups can have the same range.
      if (!this.#isDue(range, startMs)) continue
      fetches++
      this.#fetchedAtMs.set(partitionName(range), startMs)
      const reading = this.#readMore(range, startMs)
      if (!(await endsWithin(clock, leftMs, reading))) return
      const readBytes = await reading
      bytes += readBytes
      if (readBytes > 0) queue.push(range)
    }
  }

  /** From what `update` has read. */
  count(range: OffsetRange): RecordCount {
    const tally = this.#tallyOf(range)
    const { position = range.from, records = 0, hasGaps = false, first } = tally ?? {}
    const unread = Math.max(0, range.to - position)
    return {
      records: records + unread,
      isUpperBound: unread > 0 && hasGaps,
      firstOffset: first?.offset ?? position,
      firstTimestampMs: first && first.timestampMs >= 0 ? first.timestampMs : undefined,
    }
  }

  #keyOf(range: OffsetRange): string {
    const topicId = this.#cluster.lastKnown(range.topic)?.topicId
    return `${topicId} ${partitionName(range)} ${range.from}`
  }

  #tallyOf(range: OffsetRange): Tally | undefined {
    const tally = this.#tallies.get(this.#keyOf(range))
    if (tally === undefined || tally.position > range.to) return undefined
    return (tally.stableOffset ?? range.stableOffset) === range.stableOffset ? tally : undefined
  }

  #isDue(range: OffsetRange, nowMs: number): boolean {
    if (range.from >= range.to || this.#deniedAtMs.has(range.topic)) return false
    const tally = this.#tallyOf(range)
    if (tally === undefined) return true
    tally.usedAtMs = nowMs
    if (isStale(tally, nowMs)) return true
    if (tally.position >= range.to) return false
    const expectedBytes = (tally.bytes * (range.to - range.from)) / (tally.position - range.from)
    return (
      tally.first === undefined ||
      expectedBytes <= (tally.hasGaps ? RANGE_BYTES.withGaps : RANGE_BYTES.plain)
    )
  }

  /** Returns the bytes of the fetch; 0 if it has failed. */
  async #readMore(range: OffsetRange, nowMs: number): Promise<number> {
    const known = this.#tallyOf(range)
    const tally: Tally =
      known === undefined || isStale(known, nowMs)
        ? { ...NOTHING_READ, position: range.from, startedAtMs: nowMs, usedAtMs: nowMs }
        : { ...known }
    const isStable = tally.position < range.stableOffset
    const reader = new PartitionReader(this.#cluster, {
      maxWaitMs: 0,
      maxPartitionBytes: tally.bytes === 0 ? FETCH_BYTES.first : FETCH_BYTES.later,
      readCommitted: isStable,
    })
    try {
      await reader.assign([{ ...range, offset: tally.position }])
      const [fetched] = await reader.poll()
      if (fetched === undefined) return 0
      addBatches(tally, fetched, Math.min(range.to, isStable ? range.stableOffset : Infinity))
      if (!isStable) tally.stableOffset = range.stableOffset
      tally.hasGaps ||= tally.records < tally.position - range.from
      this.#tallies.set(this.#keyOf(range), tally)
      return fetched.sizeBytes
    } catch (error) {
      // After any failure, offsets are counted.
      if (KafkaClientError.is(error, 'TOPIC_AUTHORIZATION_FAILED'))
        this.#deniedAtMs.set(range.topic, nowMs)
      return 0
    }
  }

  #forgetOld(nowMs: number): void {
    for (const [key, { usedAtMs }] of this.#tallies)
      if (nowMs - usedAtMs > FORGET_MS) this.#tallies.delete(key)
    for (const times of [this.#fetchedAtMs, this.#deniedAtMs])
      for (const [key, atMs] of times) if (nowMs - atMs > RETRY_DENIED_MS) times.delete(key)
  }
}

const NOTHING_READ = { records: 0, bytes: 0, hasGaps: false }

/** Offsets without a record never get one. */
function isStale({ records, startedAtMs }: Tally, nowMs: number): boolean {
  return records > 0 && nowMs - startedAtMs > RECOUNT_MS
}

/** Only the first batch and those at the bounds are decompressed. */
function addBatches(tally: Tally, fetched: FetchedRecords, to: number): void {
  for (const batch of fetched.batches()) {
    if (batch.baseOffset >= to) break
    tally.hasGaps ||= batch.isTransactional
    const isWhole = batch.baseOffset >= tally.position && batch.lastOffset < to
    const cursor = isWhole && tally.first ? undefined : batch.cursorWithin(MAX_BATCH_BYTES)
    if (cursor === undefined) {
      const offset = Math.max(batch.baseOffset, tally.position)
      const records = Math.min(batch.recordCount, Math.min(batch.nextOffset, to) - offset)
      tally.records += records
      if (records > 0) tally.first ??= { offset, timestampMs: batch.maxTimestamp }
      continue
    }
    while (cursor.next()) {
      const offset = batch.baseOffset + cursor.offsetDelta
      if (offset < tally.position || offset >= to) continue
      tally.records++
      tally.first ??= { offset, timestampMs: boundedRecordAt(batch, cursor).timestamp }
    }
  }
  tally.position = Math.min(fetched.nextOffset, to)
  tally.bytes += fetched.sizeBytes
}
