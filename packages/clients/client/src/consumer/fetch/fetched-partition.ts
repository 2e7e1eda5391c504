import {
  BatchReader,
  CorruptBatchError,
  RecordBatch,
  RecordCursor,
  decompress,
  RECORD_BATCH_OVERHEAD,
} from '@samsa/protocol'
import type { FetchResponse } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import { AbortedTransactions } from './aborted-transactions.ts'
import type { DeserializerGate } from '../records/deserializer-gate.ts'
import { modernRecords } from './legacy-records.ts'
import { ResponseMemory } from './memory-budget.ts'
import { RecordSlice } from './record-slice.ts'
import type { PartitionState } from '../positions/partition-state.ts'

export type PartitionResponse = FetchResponse['responses'][number]['partitions'][number]

export interface ReadOptions {
  readonly readCommitted: boolean
  readonly checkCrcs: boolean
  /** Only if a deserializer has `prepare`. */
  readonly gate?: DeserializerGate | undefined
}

export interface TakeLimits {
  /** No more records are taken once they have this size, after decompression. */
  readonly bytes: number
  /** Whether `bytes` also applies within a batch. */
  readonly splitsBatches: boolean
  /** Whether another batch may be decompressed. */
  readonly decompresses: boolean
}

const UNLIMITED: TakeLimits = { bytes: Infinity, splitsBatches: false, decompresses: true }

/** A partition that is at most this many records behind its end has no backlog. */
export const FEW_RECORDS = 100

interface OpenBatch {
  readonly batch: RecordBatch
  readonly buffer: Buffer
  readonly end: number
  at: number
  remaining: number
}

/**
 * Kafka's CompletedFetch: the response of one fetch for one partition. Its batches are decompressed
 * one after another, when records are taken.
 */
export class FetchedPartition {
  readonly state: PartitionState
  readonly bytes: number
  /** The size of the largest complete batch; 0 if there is none. */
  readonly batchBytes: number = 0
  /** The offset after the last complete batch, which is the offset of the next fetch. */
  readonly endOffset: number
  /** The offset after the records that were taken. */
  nextOffset: number
  /**
   * The leader epoch of the batch before `nextOffset`, which may be one that the caller does not
   * see; -1 before the first.
   */
  leaderEpoch = -1
  readonly #fetchOffset: number
  readonly #isCompressed: boolean = false
  #records: Buffer
  #reader: BatchReader
  #response: ResponseMemory | undefined
  readonly #options: ReadOptions
  readonly #aborted: AbortedTransactions
  #open: OpenBatch | undefined
  #decompressedBytes = 0
  #failure: unknown
  isExhausted = false

  constructor(
    state: PartitionState,
    fetchOffset: number,
    response: PartitionResponse,
    options: ReadOptions,
  ) {
    const records = modernRecords(response.records ?? new Uint8Array(0))
    this.state = state
    this.#fetchOffset = fetchOffset
    this.nextOffset = fetchOffset
    this.bytes = records.length
    this.#records = records
    this.#reader = new BatchReader(records)
    const headers = new BatchReader(records)
    let endOffset = fetchOffset
    for (let batch = headers.next(); batch !== undefined; batch = headers.next()) {
      endOffset = batch.nextOffset
      this.batchBytes = Math.max(this.batchBytes, batch.sizeInBytes)
      this.#isCompressed ||= batch.compressionType !== 'none'
    }
    this.endOffset = Math.max(endOffset, fetchOffset)
    this.#options = options
    this.#aborted = new AbortedTransactions(response.abortedTransactions)
  }

  /** That of the whole response. */
  get memory(): ArrayBufferLike {
    return this.#records.buffer
  }

  /** Whether there is only a part of one batch. */
  get isTruncated(): boolean {
    return this.batchBytes === 0
  }

  /** Whether some records of a batch were taken, and others not. */
  get isOpen(): boolean {
    return this.#open !== undefined
  }

  /** Whether the open batch has memory of its own. */
  get isDecompressed(): boolean {
    return this.#decompressedBytes > 0
  }

  /** Whether these are among the last few records of the partition, and none was taken yet. */
  get isFreshTail(): boolean {
    const { nextOffset, state } = this
    return nextOffset === this.#fetchOffset && state.highWatermark - nextOffset <= FEW_RECORDS
  }

  /** Counts the records towards the consumer's budget, until `release`. */
  countIn(response: ResponseMemory): void {
    this.#response = response
    response.retain(this.bytes)
  }

  release(): void {
    this.#setOpen(undefined)
    this.#response?.release(this.bytes)
    this.#response = undefined
  }

  /** Copies the records if they keep a much larger response in memory. */
  compact(): void {
    if (this.#response?.isSparse !== true) return
    const own = new ResponseMemory(this.#response.budget)
    this.release()
    this.countIn(own)
    this.#records = Buffer.from(this.#records)
    this.#reader = new BatchReader(this.#records)
  }

  /** Frees a decompressed batch. The next `take` decompresses it again. */
  closeBatch(): void {
    if (!this.isDecompressed) return
    this.#setOpen(undefined)
    this.#reader = new BatchReader(this.#records)
  }

  /**
   * Adds up to `limit` records to `slices` and returns their number. Throws if a batch is corrupt;
   * `nextOffset` is then the offset of this batch.
   */
  take(limit: number, slices: RecordSlice[], limits = UNLIMITED): number {
    const mayOpen = limits.decompresses || !this.#isCompressed
    let taken = 0
    let bytesLeft = limits.bytes
    if (this.#failure !== undefined) throw this.#failure
    try {
      while (taken < limit && bytesLeft > 0) {
        if (this.#open === undefined && mayOpen) this.#setOpen(this.#nextBatch())
        const open = this.#open
        if (open === undefined) break
        const fitting = limits.splitsBatches ? countWithin(open, bytesLeft) : open.remaining
        const wanted = Math.min(fitting, limit - taken)
        const count =
          this.#options.gate?.admit(
            this.state,
            new RecordCursor(open.buffer, open.at, open.end, open.remaining),
            wanted,
          ) ?? wanted
        if (count === 0) break
        const slice = this.#slice(open, count)
        slices.push(slice)
        bytesLeft -= slice.end - slice.start
        taken += count
        if (open.remaining === 0) this.#setOpen(undefined)
      }
    } catch (error) {
      // Records before the corrupt batch are returned first. Then every call fails until the caller
      // seeks past the batch.
      this.#failure = error
      if (taken === 0) throw error
      return taken
    }
    const isExhausted =
      this.#open === undefined && !this.isTruncated && this.nextOffset >= this.endOffset
    if (isExhausted) this.isExhausted = true
    return taken
  }

  #setOpen(open: OpenBatch | undefined): void {
    const isOwn = open !== undefined && open.buffer !== open.batch.buffer
    const bytes = isOwn ? open.buffer.buffer.byteLength : 0
    if (this.#response !== undefined)
      this.#response.budget.decompressedBytes += bytes - this.#decompressedBytes
    this.#decompressedBytes = bytes
    this.#open = open
  }

  #slice(open: OpenBatch, count: number): RecordSlice {
    const { batch, buffer, at } = open
    const isWhole = count === open.remaining
    let end = open.end
    let lastOffset = batch.lastOffset
    if (!isWhole) {
      const cursor = new RecordCursor(buffer, at, open.end, open.remaining)
      for (let read = 0; read < count; read++)
        if (!cursor.next()) throw this.#corrupt(batch, cursor.error)
      end = cursor.end
      lastOffset = batch.baseOffset + cursor.offsetDelta
    }
    open.at = end
    open.remaining -= count
    this.nextOffset = lastOffset + 1
    this.leaderEpoch = batch.partitionLeaderEpoch
    const { timestampType } = batch
    return new RecordSlice(
      { buffer, start: at, end, count },
      {
        baseOffset: batch.baseOffset,
        baseTimestamp: batch.baseTimestamp,
        timestampType,
        logAppendTime: timestampType === 'LogAppendTime' ? batch.maxTimestamp : -1,
        leaderEpoch: batch.partitionLeaderEpoch,
      },
    )
  }

  /**
   * Decompresses and returns the next batch that has records for the caller; undefined at the end.
   */
  #nextBatch(): OpenBatch | undefined {
    for (;;) {
      const batch = this.#reader.next()
      if (batch === undefined) {
        this.#finish()
        return undefined
      }
      if (batch.lastOffset < this.nextOffset) continue
      if (this.#options.checkCrcs && !batch.isCrcValid) {
        throw new CorruptBatchError(
          `Record batch for partition ${this.state.key} at offset ${batch.baseOffset} is invalid, cause: Record is corrupt (stored crc = ${batch.crc}, computed crc = ${batch.computeCrc()})`,
        )
      }
      if (!this.#isHidden(batch) && batch.recordCount !== 0) {
        const open = this.#openBatch(batch)
        if (open.remaining > 0) return open
      }
      this.nextOffset = batch.nextOffset
      this.leaderEpoch = batch.partitionLeaderEpoch
    }
  }

  #openBatch(view: RecordBatch): OpenBatch {
    const batch = new RecordBatch(view.buffer, view.start)
    const type = batch.compressionType
    const bodyAt = batch.start + RECORD_BATCH_OVERHEAD
    if (type === undefined)
      throw this.#corrupt(batch, `unknown compression type id: ${batch.compressionId}`)
    let open: OpenBatch
    if (type === 'none')
      open = {
        batch,
        buffer: batch.buffer,
        at: bodyAt,
        end: batch.end,
        remaining: batch.recordCount,
      }
    else {
      let records: Buffer
      try {
        records = decompress(type, batch.buffer.subarray(bodyAt, batch.end), {
          maxBytes: MAX_BATCH_BYTES,
        })
      } catch (error) {
        throw this.#corrupt(batch, messageOf(error))
      }
      open = { batch, buffer: records, at: 0, end: records.length, remaining: batch.recordCount }
    }
    if (batch.baseOffset < this.nextOffset) this.#skipTo(open)
    return open
  }

  /**
   * The broker returns a whole batch even if the requested offset is in the middle of it. Skips the
   * records before that offset.
   */
  #skipTo(open: OpenBatch): void {
    const { batch } = open
    const cursor = new RecordCursor(open.buffer, open.at, open.end, open.remaining)
    while (cursor.next()) {
      if (batch.baseOffset + cursor.offsetDelta >= this.nextOffset) {
        open.at = cursor.start
        open.remaining -= cursor.read - 1
        return
      }
    }
    if (cursor.error !== undefined) throw this.#corrupt(batch, cursor.error)
    open.remaining = 0
  }

  /**
   * Whether the caller must not see the batch: control batches, and with `read_committed` batches
   * of aborted transactions.
   */
  #isHidden(batch: RecordBatch): boolean {
    return (this.#options.readCommitted && this.#aborted.includes(batch)) || batch.isControlBatch
  }

  #finish(): void {
    this.isExhausted = true
    const { error } = this.#reader
    if (error !== undefined)
      throw new CorruptBatchError(
        `Partition ${this.state.key} at offset ${this.nextOffset}: ${error}`,
      )
    if (this.isTruncated && this.bytes > 0) {
      throw new CorruptBatchError(
        `Partition ${this.state.key} at offset ${this.nextOffset}: the response has ${this.bytes} bytes but no complete record batch: increase max.partition.fetch.bytes`,
      )
    }
  }

  #corrupt(batch: RecordBatch, reason: string | undefined): CorruptBatchError {
    return new CorruptBatchError(
      `Received exception when fetching the next record from ${this.state.key}. If needed, please seek past the record to continue consumption. (batch at offset ${batch.baseOffset}: ${reason})`,
    )
  }
}

const MAX_BATCH_BYTES = 256 * 1024 * 1024

/** How many of the next records it takes to reach this size. */
function countWithin({ buffer, at, end, remaining }: OpenBatch, bytes: number): number {
  if (end - at <= bytes) return remaining
  const cursor = new RecordCursor(buffer, at, end, remaining)
  while (cursor.next()) if (cursor.end - at >= bytes) return cursor.read
  return remaining
}
