import {
  batchHeader,
  decodeControlRecord,
  RECORD_BATCH_OVERHEAD,
  RecordBatch,
} from '@samsa/protocol'
import type { Record } from '@samsa/protocol'

/** Producer ids from here on come from another cluster. None gives out so many itself. */
export const FIRST_MIRRORED_PRODUCER_ID = 2 ** 44

const PRODUCER_ID_AT = 43
const CRC_AT = 17
const MAGIC_AT = 16
/** The step and the room for the upper 32 bits of an id, so that it stays below 2^53. */
const HIGH_STEP = FIRST_MIRRORED_PRODUCER_ID / 2 ** 32
const HIGH_ROOM = 2 ** 21 - HIGH_STEP
/** The index of a segment has 31 bits for an offset, and one append goes into one segment. */
const MAX_OFFSET_SPAN = 2 ** 31 - 1

/**
 * Makes the batches of a source fit for the local log, in place: they get the local leader epoch,
 * and producer ids that no local producer has. Returns the whole batches at the start that can be
 * appended together, or what is wrong with the first one.
 *
 * `unfinished` are the producers of this cluster whose transactions go on in the source's log, as
 * the source has mirrored them from here. They get their ids back, up to their markers.
 */
export function adoptBatches(
  records: Uint8Array,
  leaderEpoch: number,
  unfinished: readonly number[] = [],
): Uint8Array | string {
  const ownIds = new Map(unfinished.map((id) => [mirroredId(id), id]))
  const view = new DataView(records.buffer, records.byteOffset, records.byteLength)
  let at = 0
  let nextOffset = 0
  if (records.length > MAGIC_AT && batchHeader.magic(records, 0) < 2)
    return 'has the record format of Kafka before 0.11, which Samsa does not store'
  while (at + RECORD_BATCH_OVERHEAD <= records.length) {
    const sizeBytes = batchHeader.sizeBytes(records, at)
    if (at + sizeBytes > records.length) break
    if (!isSound(records, at, nextOffset)) return at === 0 ? 'is corrupt' : records.subarray(0, at)
    nextOffset = batchHeader.lastOffset(records, at) + 1
    if (nextOffset - batchHeader.baseOffset(records, 0) > MAX_OFFSET_SPAN) break
    batchHeader.setLeaderEpoch(records, at, leaderEpoch)
    const high = view.getInt32(at + PRODUCER_ID_AT)
    if (high >= 0) {
      const theirId = batchHeader.producerId(records, at)
      const ownId = ownIds.get(theirId)
      if (batchHeader.isControl(records, at)) ownIds.delete(theirId)
      const ownHigh = ownId === undefined ? raised(high) : Math.floor(ownId / 2 ** 32)
      view.setInt32(at + PRODUCER_ID_AT, ownHigh)
      view.setUint32(at + CRC_AT, batchHeader.computeCrc(records, at))
    }
    at += sizeBytes
  }
  return records.subarray(0, at)
}

function raised(high: number): number {
  return HIGH_STEP + (high % HIGH_ROOM)
}

function mirroredId(producerId: number): number {
  return raised(Math.floor(producerId / 2 ** 32)) * 2 ** 32 + (producerId % 2 ** 32)
}

/** The checksum must be checked here, since a new one would hide the damage. */
function isSound(records: Uint8Array, at: number, lowestOffset: number): boolean {
  if (batchHeader.sizeBytes(records, at) < RECORD_BATCH_OVERHEAD) return false
  const baseOffset = batchHeader.baseOffset(records, at)
  const delta = batchHeader.lastOffsetDelta(records, at)
  const hasOffsets = baseOffset >= lowestOffset && baseOffset + delta < Number.MAX_SAFE_INTEGER
  const hasSpan = delta >= 0 && delta < MAX_OFFSET_SPAN
  const isIntact =
    batchHeader.magic(records, at) === 2 &&
    batchHeader.crc(records, at) === batchHeader.computeCrc(records, at)
  const isFramed = hasOffsets && hasSpan && isIntact
  return isFramed && (!batchHeader.isControl(records, at) || isReadable(records.subarray(at)))
}

/** The log decodes control records, and takes a failure for a bug. */
function isReadable(controlBatch: Uint8Array): boolean {
  if (batchHeader.compressionId(controlBatch, 0) !== 0) return false
  try {
    const batch = new RecordBatch(controlBatch.subarray(0, batchHeader.sizeBytes(controlBatch, 0)))
    for (const { key, value } of batch.records()) decodeControlRecord(key, value)
    return true
  } catch {
    return false
  }
}

/**
 * Whether two batches with a common offset belong to the same history. Their bytes can differ:
 * either log may be compacted, and some services build their batches for each fetch.
 */
export function isSameHistory(ours: Uint8Array, theirs: Uint8Array): boolean {
  const agree = (field: (bytes: Uint8Array, at: number) => number): boolean =>
    field(ours, 0) === field(theirs, 0)
  const { baseOffset, lastOffset, crc, producerId, baseSequence } = batchHeader
  if (agree(baseOffset) && agree(crc)) return true
  const own = new Map(recordsOf(ours).map((record) => [record.offset, record]))
  const common = recordsOf(theirs).filter(({ offset }) => own.has(offset))
  if (common.length === 0) return [baseOffset, lastOffset, producerId, baseSequence].every(agree)
  return common.every((record) => isSameRecord(record, own.get(record.offset) as Record))
}

/** None if they cannot be decoded. */
function recordsOf(bytes: Uint8Array): Record[] {
  try {
    return [...new RecordBatch(bytes.subarray(0, batchHeader.sizeBytes(bytes, 0))).records()]
  } catch {
    return []
  }
}

function isSameRecord(a: Record, b: Record): boolean {
  return a.timestamp === b.timestamp && isEqual(a.key, b.key) && isEqual(a.value, b.value)
}

function isEqual(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b
  return a.length === b.length && a.every((byte, at) => byte === b[at])
}
