import { comparePlaces, isDelivered, parseDueTime, withMark } from '@samsa/config'
import type { Mark, Place } from '@samsa/config'
import { queuedRecord } from './queued-record.ts'
import type { FetchedRecord, QueuedRecord } from './queued-record.ts'

/** A range of the queue that has waiting records. */
export interface Chunk {
  readonly startOffset: number
  endOffset: number
  sizeBytes: number
  /** How many of its waiting records are in memory, and how many only in the log. */
  loaded: number
  unloaded: number
  /** The first place of those that are only in the log. */
  next: Place
}

export interface IndexLimits {
  /** For the records in memory. At least four times `batchBytes`. */
  readonly memoryBytes: number
  readonly batchBytes: number
  readonly chunkBytes: number
  /**
   * Records that are due within this time are kept in memory. Their chunk is read again when half
   * of it is left.
   */
  readonly soonMs: number
}

const NEVER: Place = { dueMs: Number.MAX_SAFE_INTEGER, offset: 0 }

/**
 * The waiting records of one partition of a queue, in the order of their places. Only the first
 * ones are in memory. For all others it has one summary for each chunk of the log, and asks for the
 * chunk when it needs them. It does no I/O.
 */
export class DueIndex {
  /** The next offset to read. */
  endOffset: number
  marks: readonly Mark[]
  loadedBytes = 0
  readonly #limits: IndexLimits
  #chunks: Chunk[] = []
  #loaded: QueuedRecord[] = []
  readonly #chunkOfLoaded = new Map<number, Chunk>()
  #isSorted = true
  /** While memory is short, records behind this place are not loaded. */
  #ceiling = NEVER

  constructor(startOffset: number, marks: readonly Mark[], limits: IndexLimits) {
    this.endOffset = startOffset
    this.marks = marks
    this.#limits = limits
  }

  /** No record below this offset waits. */
  get startOffset(): number {
    return this.#chunks[0]?.startOffset ?? this.endOffset
  }

  get waitingCount(): number {
    return this.#chunks.reduce((sum, { loaded, unloaded }) => sum + loaded + unloaded, 0)
  }

  /** Infinity if no record waits. */
  get nextDueMs(): number {
    return Math.min(
      this.#sorted()[0]?.dueMs ?? Infinity,
      this.#firstChunk()?.next.dueMs ?? Infinity,
    )
  }

  /** Adds the records from `endOffset` up to `nextOffset`. */
  append(
    records: Iterable<FetchedRecord>,
    nextOffset: number,
    sizeBytes: number,
    nowMs: number,
  ): void {
    let chunk = this.#chunks.at(-1)
    if (chunk?.endOffset !== this.endOffset || chunk.sizeBytes >= this.#limits.chunkBytes / 2) {
      chunk = {
        startOffset: this.endOffset,
        endOffset: nextOffset,
        sizeBytes: 0,
        loaded: 0,
        unloaded: 0,
        next: NEVER,
      }
      this.#chunks.push(chunk)
    }
    chunk.sizeBytes += sizeBytes
    chunk.endOffset = this.endOffset = nextOffset
    this.#admit(chunk, records, nowMs)
    if (isEmpty(chunk)) this.#chunks.pop()
  }

  /**
   * The chunk that must be passed to `load` now: it has records for the next batch, or there is
   * time and room to read ahead.
   */
  chunkToLoad(nowMs: number): Chunk | undefined {
    const chunk = this.#firstChunk()
    if (chunk === undefined || chunk.next.dueMs > nowMs + this.#limits.soonMs / 2) return undefined
    const { count, isFull } = this.#nextBatch(nowMs)
    if (chunk.next.dueMs <= nowMs) return isFull ? undefined : chunk
    return count === 0 && this.#hasRoom ? chunk : undefined
  }

  /** `records` are all records of the chunk. */
  load(chunk: Chunk, records: Iterable<FetchedRecord>, nowMs: number): void {
    chunk.unloaded = 0
    chunk.next = NEVER
    // They are noted first, because a record that is evicted meanwhile would be counted twice.
    const loaded = new Set(chunk.loaded === 0 ? [] : this.#chunkOfLoaded.keys())
    const unloaded = Iterator.from(records).filter(({ offset }) => !loaded.has(offset))
    this.#admit(chunk, unloaded, nowMs)
    if (isEmpty(chunk)) this.#dropEmptyChunks()
  }

  /** Removes the next batch of due records, and marks them as delivered. */
  take(nowMs: number): QueuedRecord[] {
    const batch = this.#sorted().splice(0, this.#nextBatch(nowMs).count)
    const last = batch.at(-1)
    if (last === undefined) return batch
    for (const record of batch) this.#unload(record)
    this.#dropEmptyChunks()
    // If nothing else is due, the mark includes the earlier marks.
    const { dueMs, offset } =
      this.nextDueMs > nowMs ? { dueMs: nowMs, offset: this.endOffset } : last
    this.marks = withMark(this.marks, { dueMs, offset, endOffset: this.endOffset })
    return batch
  }

  get #hasRoom(): boolean {
    return this.loadedBytes < this.#limits.memoryBytes / 2
  }

  /** The due records in memory, up to the first place that is only in the log. */
  #nextBatch(nowMs: number): { count: number; isFull: boolean } {
    const firstUnloaded = this.#firstChunk()?.next ?? NEVER
    let [count, bytes] = [0, 0]
    for (const record of this.#sorted()) {
      if (record.dueMs > nowMs || comparePlaces(record, firstUnloaded) > 0) break
      bytes += record.sizeBytes
      if (bytes >= this.#limits.batchBytes) return { count: Math.max(1, count), isFull: true }
      count++
    }
    return { count, isFull: false }
  }

  #admit(chunk: Chunk, records: Iterable<FetchedRecord>, nowMs: number): void {
    if (this.#hasRoom) this.#ceiling = NEVER
    for (const record of records) {
      const due = parseDueTime(record.timestamp, record.headers)
      const place = { dueMs: due.dueMs, offset: record.offset }
      if (isDelivered(this.marks, place)) continue
      if (place.dueMs > nowMs + this.#limits.soonMs || comparePlaces(place, this.#ceiling) > 0) {
        leaveInLog(chunk, place)
        continue
      }
      const queued = queuedRecord(record, due)
      this.#loaded.push(queued)
      this.#chunkOfLoaded.set(place.offset, chunk)
      this.loadedBytes += queued.sizeBytes
      this.#isSorted = false
      chunk.loaded++
      if (this.loadedBytes > this.#limits.memoryBytes) this.#evict()
    }
  }

  /** Keeps the first records that fill three quarters of the memory. */
  #evict(): void {
    const loaded = this.#sorted()
    for (let last = loaded.at(-1); last !== undefined; last = loaded.at(-1)) {
      this.#ceiling = last
      if (this.loadedBytes - last.sizeBytes < this.#limits.memoryBytes * 0.75) return
      loaded.pop()
      const chunk = this.#unload(last)
      if (chunk !== undefined) leaveInLog(chunk, last)
    }
  }

  #unload({ offset, sizeBytes }: QueuedRecord): Chunk | undefined {
    const chunk = this.#chunkOfLoaded.get(offset)
    this.#chunkOfLoaded.delete(offset)
    this.loadedBytes -= sizeBytes
    if (chunk !== undefined) chunk.loaded--
    return chunk
  }

  #dropEmptyChunks(): void {
    this.#chunks = this.#chunks.filter((chunk) => !isEmpty(chunk))
  }

  #firstChunk(): Chunk | undefined {
    let first: Chunk | undefined
    for (const chunk of this.#chunks)
      if (comparePlaces(chunk.next, first?.next ?? NEVER) < 0) first = chunk
    return first
  }

  #sorted(): QueuedRecord[] {
    if (!this.#isSorted) this.#loaded.sort(comparePlaces)
    this.#isSorted = true
    return this.#loaded
  }
}

function leaveInLog(chunk: Chunk, { dueMs, offset }: Place): void {
  chunk.unloaded++
  if (comparePlaces({ dueMs, offset }, chunk.next) < 0) chunk.next = { dueMs, offset }
}

function isEmpty({ loaded, unloaded }: Chunk): boolean {
  return loaded + unloaded === 0
}
