import { asBuffer } from '@samsa/stdx'
import { CompressionError } from '../compression/compression-error.ts'
import { compressionTypeOf } from '../compression/compression-type.ts'
import type { CompressionType } from '../compression/compression-type.ts'
import { decompress } from '../compression/codec.ts'
import type { DecompressionBuffer } from '../compression/decompression-buffer.ts'
import { batchHeader } from './batch-header.ts'
import {
  ATTRIBUTES_AT,
  BASE_SEQUENCE_AT,
  COMPRESSION_MASK,
  CONTROL_FLAG,
  CRC_AT,
  DELETE_HORIZON_FLAG,
  LAST_OFFSET_DELTA_AT,
  LOG_APPEND_TIME_FLAG,
  MAX_TIMESTAMP_AT,
  NO_SEQUENCE,
  PRODUCER_EPOCH_AT,
  PRODUCER_ID_AT,
  RECORD_BATCH_OVERHEAD,
  TRANSACTIONAL_FLAG,
} from './batch-layout.ts'
import type { TimestampType } from './batch-layout.ts'
import { CorruptBatchError } from './corrupt-batch-error.ts'
import { writeInt64 } from '../codec/big-endian.ts'
import { RecordCursor } from './record-cursor.ts'
import { Record } from './record.ts'
import { incrementSequence } from './sequence.ts'

/** The default limit for the decompressed size of a batch. */
export const DEFAULT_MAX_DECOMPRESSED_BYTES = 256 * 1024 * 1024

export interface ReadRecordsOptions {
  /** A batch that decompresses to more is an error. Default 256 MiB. */
  readonly maxDecompressedBytes?: number
  /** Reused memory for decompression; the records are then valid until its next use. */
  readonly into?: DecompressionBuffer
}

/**
 * A view of one magic 2 batch at `start` in `buffer`; nothing is copied, setters write through. The
 * header (61 bytes) must be there; `BatchReader` checks that and the length.
 */
export class RecordBatch {
  buffer: Buffer
  start: number

  constructor(bytes: Uint8Array, start = 0) {
    this.buffer = asBuffer(bytes)
    this.start = start
  }

  /** Moves the view, so that a loop over many batches needs one object. */
  moveTo(buffer: Buffer, start: number): this {
    this.buffer = buffer
    this.start = start
    return this
  }

  get magic(): number {
    return batchHeader.magic(this.buffer, this.start)
  }
  get baseOffset(): number {
    return batchHeader.baseOffset(this.buffer, this.start)
  }
  get lastOffset(): number {
    return batchHeader.lastOffset(this.buffer, this.start)
  }
  get nextOffset(): number {
    return this.lastOffset + 1
  }
  /** The whole batch, header included. */
  get sizeInBytes(): number {
    return batchHeader.sizeBytes(this.buffer, this.start)
  }
  get end(): number {
    return this.start + this.sizeInBytes
  }
  get partitionLeaderEpoch(): number {
    return batchHeader.leaderEpoch(this.buffer, this.start)
  }
  /** The stored CRC-32C, unsigned. */
  get crc(): number {
    return batchHeader.crc(this.buffer, this.start)
  }
  get attributes(): number {
    return this.buffer.readInt16BE(this.start + ATTRIBUTES_AT)
  }
  get lastOffsetDelta(): number {
    return batchHeader.lastOffsetDelta(this.buffer, this.start)
  }
  get baseTimestamp(): number {
    return batchHeader.baseTimestamp(this.buffer, this.start)
  }
  get maxTimestamp(): number {
    return batchHeader.maxTimestamp(this.buffer, this.start)
  }
  get producerId(): number {
    return batchHeader.producerId(this.buffer, this.start)
  }
  get hasProducerId(): boolean {
    return this.producerId > -1
  }
  get producerEpoch(): number {
    return batchHeader.producerEpoch(this.buffer, this.start)
  }
  get baseSequence(): number {
    return batchHeader.baseSequence(this.buffer, this.start)
  }
  get lastSequence(): number {
    return batchHeader.lastSequence(this.buffer, this.start)
  }
  /** The count that the header declares. */
  get recordCount(): number {
    return batchHeader.recordCount(this.buffer, this.start)
  }
  get compressionId(): number {
    return batchHeader.compressionId(this.buffer, this.start)
  }
  /** Undefined for ids that Kafka does not know. */
  get compressionType(): CompressionType | undefined {
    return compressionTypeOf(this.compressionId)
  }
  get isCompressed(): boolean {
    return this.compressionId !== 0
  }
  get timestampType(): TimestampType {
    return batchHeader.usesLogAppendTime(this.buffer, this.start) ? 'LogAppendTime' : 'CreateTime'
  }
  get isTransactional(): boolean {
    return batchHeader.isTransactional(this.buffer, this.start)
  }
  get isControlBatch(): boolean {
    return batchHeader.isControl(this.buffer, this.start)
  }
  /**
   * When compaction may drop the batch's tombstones and markers; undefined if not set (KIP-534).
   */
  get deleteHorizonMs(): number | undefined {
    return (this.attributes & DELETE_HORIZON_FLAG) === 0 ? undefined : this.baseTimestamp
  }

  /** The batch's bytes, a view. */
  get bytes(): Buffer {
    return this.buffer.subarray(this.start, this.end)
  }

  /** The records as they are stored, compressed or not; a view. */
  get recordBytes(): Buffer {
    return this.buffer.subarray(this.start + RECORD_BATCH_OVERHEAD, this.end)
  }

  computeCrc(): number {
    return batchHeader.computeCrc(this.buffer, this.start)
  }
  get isCrcValid(): boolean {
    return this.crc === this.computeCrc()
  }

  /** Outside the CRC. */
  setBaseOffset(offset: number): void {
    batchHeader.setBaseOffset(this.buffer, this.start, offset)
  }
  /** Outside the CRC. */
  setLastOffset(offset: number): void {
    this.setBaseOffset(offset - this.lastOffsetDelta)
  }
  /** Inside the CRC, which it does not update. */
  setLastOffsetDelta(delta: number): void {
    this.buffer.writeInt32BE(delta, this.start + LAST_OFFSET_DELTA_AT)
  }
  /** Outside the CRC. */
  setPartitionLeaderEpoch(epoch: number): void {
    batchHeader.setLeaderEpoch(this.buffer, this.start, epoch)
  }
  /** Updates the header and CRC if the values differ. */
  setMaxTimestamp(type: TimestampType, timestampMs: number): void {
    if (this.timestampType === type && this.maxTimestamp === timestampMs) return
    // Only the first byte of the attributes has a meaning; Kafka clears the rest when it writes
    // them.
    const others =
      this.attributes & (COMPRESSION_MASK | TRANSACTIONAL_FLAG | CONTROL_FLAG | DELETE_HORIZON_FLAG)
    this.buffer.writeInt16BE(
      others | (type === 'LogAppendTime' ? LOG_APPEND_TIME_FLAG : 0),
      this.start + ATTRIBUTES_AT,
    )
    writeInt64(this.buffer, this.start + MAX_TIMESTAMP_AT, timestampMs)
    this.updateCrc()
  }
  setProducerState(
    producerId: number,
    producerEpoch: number,
    baseSequence: number,
    isTransactional: boolean,
  ): void {
    writeInt64(this.buffer, this.start + PRODUCER_ID_AT, producerId)
    this.buffer.writeInt16BE(producerEpoch, this.start + PRODUCER_EPOCH_AT)
    this.buffer.writeInt32BE(baseSequence, this.start + BASE_SEQUENCE_AT)
    const others = this.attributes & ~TRANSACTIONAL_FLAG
    this.buffer.writeInt16BE(
      others | (isTransactional ? TRANSACTIONAL_FLAG : 0),
      this.start + ATTRIBUTES_AT,
    )
    this.updateCrc()
  }
  updateCrc(): void {
    this.buffer.writeUInt32BE(this.computeCrc(), this.start + CRC_AT)
  }

  /**
   * Walks the records without objects. It never throws: what cannot be decompressed or parsed is
   * the cursor's `error`.
   */
  cursor(options: ReadRecordsOptions = {}): RecordCursor {
    const count = this.recordCount
    const at = this.start + RECORD_BATCH_OVERHEAD
    const type = this.compressionType
    if (type === undefined)
      return new RecordCursor(
        this.buffer,
        at,
        at,
        0,
        `Unknown compression type id: ${this.compressionId}`,
      )
    if (type === 'none' || count === 0) return new RecordCursor(this.buffer, at, this.end, count)
    try {
      const maxBytes = options.maxDecompressedBytes ?? DEFAULT_MAX_DECOMPRESSED_BYTES
      const records = decompress(
        type,
        this.buffer.subarray(at, this.end),
        options.into === undefined ? { maxBytes } : { maxBytes, into: options.into },
      )
      return new RecordCursor(records, 0, records.length, count)
    } catch (error) {
      if (!(error instanceof CompressionError)) throw error
      return new RecordCursor(this.buffer, at, at, 0, error.message)
    }
  }

  /**
   * Like `cursor`, but returns undefined if the decompressed records exceed `maxBytes`: see
   * `recordsInPieces`.
   */
  cursorWithin(maxBytes: number, into?: DecompressionBuffer): RecordCursor | undefined {
    const type = this.compressionType
    const count = this.recordCount
    if (type === undefined || type === 'none' || count === 0) return this.cursor()
    try {
      const records = decompress(
        type,
        this.recordBytes,
        into === undefined ? { maxBytes } : { maxBytes, into },
      )
      return new RecordCursor(records, 0, records.length, count)
    } catch (error) {
      if (!(error instanceof CompressionError)) throw error
      return error.fault === 'too-large'
        ? undefined
        : new RecordCursor(this.buffer, this.start, this.start, 0, error.message)
    }
  }

  /** Creates an object for the cursor's current record. */
  recordAt(cursor: RecordCursor): Record {
    const timestamp =
      this.timestampType === 'LogAppendTime'
        ? this.maxTimestamp
        : this.baseTimestamp + cursor.timestampDelta
    const baseSequence = this.baseSequence
    const sequence =
      baseSequence < 0 ? NO_SEQUENCE : incrementSequence(baseSequence, cursor.offsetDelta)
    return new Record(cursor, this.baseOffset + cursor.offsetDelta, timestamp, sequence)
  }

  /**
   * The records, lazily. Throws CorruptBatchError where the bytes are malformed. Do not move the
   * view meanwhile.
   */
  *records(options: ReadRecordsOptions = {}): Generator<Record, void, undefined> {
    const cursor = this.cursor(options)
    const { baseOffset, baseSequence, baseTimestamp } = this
    const logAppendTime = this.timestampType === 'LogAppendTime' ? this.maxTimestamp : undefined
    while (cursor.next()) {
      const { offsetDelta } = cursor
      const sequence = baseSequence < 0 ? NO_SEQUENCE : incrementSequence(baseSequence, offsetDelta)
      yield new Record(
        cursor,
        baseOffset + offsetDelta,
        logAppendTime ?? baseTimestamp + cursor.timestampDelta,
        sequence,
      )
    }
    if (cursor.error !== undefined) throw new CorruptBatchError(cursor.error)
  }
}
