import { BatchReader, CorruptBatchError } from '@samsa/protocol'
import type { RecordBatch } from '@samsa/protocol'
import type { RecordOrigin } from '../consumer/records/consumer-record.ts'
import { RecordSlice } from '../consumer/fetch/record-slice.ts'
import { TYPES } from './acknowledgements.ts'
import type { SharePartition } from './acknowledgements.ts'
import { ShareRecord } from './share-record.ts'
import type { AcknowledgeType, RecordLock } from './share-record.ts'

export interface Decoding<K, V> extends Pick<
  RecordOrigin<K, V>,
  'keyDeserializer' | 'valueDeserializer'
> {
  readonly checkCrcs: boolean
}

export interface Acquired {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly deliveryCount: number
}

interface Read<K, V> {
  readonly records: ShareRecord<K, V>[]
  bytes: number
  damage?: Error
}

const LARGE_BATCH_BYTES = 128 * 1024

type Acknowledge = (records: Acquired, type: number) => void

/**
 * The records of one partition that one fetch has locked. Their locks are renewed and lost
 * together. They are decompressed when they are needed. Times are on the monotonic clock.
 */
export class Lease<K, V> implements RecordLock {
  readonly partition: SharePartition
  readonly maxDeliveryCount: number
  readonly firstOffset: number
  readonly lastOffset: number
  isHeld = true
  endMs = 0
  /** Infinity if it is not renewed any more. */
  renewalMs = 0
  readonly #acknowledge: Acknowledge
  /** Of the records that are read, in ascending order. */
  readonly #offsets: number[] = []
  /** Of the same records; 0 once one is acknowledged. */
  readonly #deliveryCounts: number[] = []
  #acknowledgedCount = 0
  /** In descending order. */
  readonly #unread: { -readonly [Field in keyof Acquired]: number }[]
  #reader: BatchReader | undefined
  #keepers = 0
  #wasKept = false
  #sinceMs: number

  constructor(
    partition: SharePartition,
    nowMs: number,
    {
      records,
      acquiredRecords,
    }: { records: Uint8Array | null; acquiredRecords: readonly Acquired[] },
    acknowledge: Acknowledge,
  ) {
    this.partition = partition
    this.maxDeliveryCount = acquiredRecords.reduce(
      (most, range) => Math.max(most, range.deliveryCount),
      0,
    )
    this.firstOffset = acquiredRecords[0]?.firstOffset ?? 0
    this.lastOffset = acquiredRecords.at(-1)?.lastOffset ?? -1
    this.#sinceMs = nowMs
    this.#acknowledge = acknowledge
    this.#unread = acquiredRecords.map((range) => ({ ...range })).reverse()
    this.#reader = new BatchReader(records ?? new Uint8Array(0))
  }

  get hasUnread(): boolean {
    return this.isHeld && this.#unread.length > 0
  }

  get isDone(): boolean {
    return this.#acknowledgedCount === this.#offsets.length && this.#unread.length === 0
  }

  /** The records that are not acknowledged. */
  locked(): Acquired[] {
    const read = this.#offsets.flatMap((offset, index) => {
      const deliveryCount = this.#deliveryCounts[index] ?? 0
      return deliveryCount === 0 ? [] : { firstOffset: offset, lastOffset: offset, deliveryCount }
    })
    return [...read, ...this.#unread.toReversed()]
  }

  keep(): void {
    this.#keepers++
  }

  endKeep(): void {
    this.#keepers--
    this.restartInterval()
  }

  /** `max.poll.interval.ms` starts again with the next renewal. */
  restartInterval(): void {
    this.#wasKept = true
  }

  /** Whether the program has had the records for less than `limitMs`, or has asked to keep them. */
  mayRenew(nowMs: number, limitMs: number): boolean {
    if (this.#keepers > 0 || this.#wasKept) this.#sinceMs = nowMs
    this.#wasKept = false
    return nowMs - this.#sinceMs < limitMs
  }

  extend(fromMs: number, durationMs: number): void {
    // The broker's lock began before its response arrived.
    this.endMs = fromMs + 0.98 * durationMs
    this.renewalMs = fromMs + durationMs / 3
  }

  acknowledge(offset: number, type: AcknowledgeType): void {
    // Without gaps, the search ends where it begins.
    const index = this.#offsets.lastIndexOf(offset, offset - this.firstOffset)
    const deliveryCount = this.#deliveryCounts[index] ?? 0
    this.#deliveryCounts[index] = 0
    this.#acknowledgedCount++
    this.#acknowledge({ firstOffset: offset, lastOffset: offset, deliveryCount }, TYPES[type])
  }

  releaseUnread(): void {
    this.#skipTo(Infinity, TYPES.release)
  }

  /**
   * Decodes whole batches until their acquired records have `maxBytes`, and acknowledges the offsets
   * without a record as gaps. After damaged bytes it releases the rest and returns the error.
   */
  read(maxBytes: number, decoding: Decoding<K, V>): Read<K, V> {
    const read: Read<K, V> = { records: [], bytes: 0 }
    while (this.hasUnread && read.bytes < maxBytes) {
      const batch = this.#reader?.next()
      const problem =
        batch === undefined ? this.#reader?.error : this.#readBatch(batch, decoding, read)
      if (problem !== undefined) {
        read.damage = new CorruptBatchError(
          `The records of ${this.partition.topic}-${this.partition.partition} from offset ${this.#nextOffset} on are damaged: ${problem}`,
        )
        this.releaseUnread()
      } else this.#skipTo(batch?.nextOffset ?? Infinity, TYPES.gap)
    }
    if (!this.hasUnread) this.#reader = undefined
    return read
  }

  get #nextOffset(): number {
    return this.#unread.at(-1)?.firstOffset ?? this.lastOffset + 1
  }

  /** Acknowledges the unread offsets below this one. */
  #skipTo(offset: number, type: number): void {
    for (
      let range = this.#unread.at(-1);
      range !== undefined && range.firstOffset < offset;
      range = this.#unread.at(-1)
    ) {
      const skipped = { ...range, lastOffset: Math.min(range.lastOffset, offset - 1) }
      range.firstOffset = offset
      if (offset > range.lastOffset) this.#unread.pop()
      this.#acknowledge(skipped, type)
    }
  }

  /** Returns what is wrong with the batch, if anything. */
  #readBatch(
    batch: RecordBatch,
    { keyDeserializer, valueDeserializer, checkCrcs }: Decoding<K, V>,
    read: Read<K, V>,
  ): string | undefined {
    if (checkCrcs && !batch.isCrcValid) return 'the CRC does not match'
    if (batch.isControlBatch || batch.lastOffset < this.#nextOffset) return undefined
    const cursor = batch.cursor()
    const { baseOffset, baseTimestamp, timestampType, partitionLeaderEpoch: leaderEpoch } = batch
    const logAppendTime = timestampType === 'LogAppendTime' ? batch.maxTimestamp : -1
    const slice = new RecordSlice(
      { buffer: cursor.buffer, start: 0, end: 0, count: 0 },
      { baseOffset, baseTimestamp, timestampType, logAppendTime, leaderEpoch },
    )
    const origin = {
      topic: this.partition.topic,
      partition: this.partition.partition,
      slice,
      keyDeserializer,
      valueDeserializer,
    }
    const records: ShareRecord<K, V>[] = []
    let bytes = 0
    while (this.#unread.length > 0 && cursor.next()) {
      const offset = baseOffset + cursor.offsetDelta
      this.#skipTo(offset, TYPES.gap)
      const range = this.#unread.at(-1)
      if (range?.firstOffset !== offset) continue
      if (++range.firstOffset > range.lastOffset) this.#unread.pop()
      this.#offsets.push(offset)
      this.#deliveryCounts.push(range.deliveryCount)
      records.push(new ShareRecord(origin, cursor, range.deliveryCount, this))
      bytes += cursor.end - cursor.start
    }
    // Each fetch of a few records of a large batch would keep its own copy of all of it.
    const batchBytes = batch.isCompressed ? cursor.buffer.length : batch.sizeInBytes
    const isSparse = batchBytes > LARGE_BATCH_BYTES && bytes < batchBytes / 4
    for (const record of records) read.records.push(isSparse ? record.handOver() : record)
    read.bytes += bytes
    return cursor.error
  }
}
