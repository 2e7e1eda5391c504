// The last header of a record in a merged repartition topic. Its value has the task that wrote the
// record (int16 sub-topology, int16 partition) and the record's partition time (int48).
import type { RecordCursor } from '@samsa/protocol'

import type { Headers } from '../processor/record.ts'
import { parseTaskId } from '../task/task-id.ts'
import type { TaskId } from '../task/task-id.ts'

export const STAMP_HEADER = 'samsa.wm'
/** The writer of records without a stamp, and of all topics that are not the application's own. */
export const UNKNOWN_WRITER = -1

const VALUE_BYTES = 10
const TIME_BYTES = 6
const LATEST_MS = 2 ** (8 * TIME_BYTES) - 1
/** What precedes the value in a batch, where lengths are zigzag varints. */
const PREFIX = Buffer.of(2 * STAMP_HEADER.length, ...Buffer.from(STAMP_HEADER), 2 * VALUE_BYTES)

export function writerId(task: TaskId): number {
  const { subtopology, partition } = parseTaskId(task)
  return (subtopology << 16) | partition
}

/** Returns the headers with a stamp. They are valid until the next call. */
export type Stamper = (headers: Headers, timeMs: number) => Headers

export function createStamper(task: TaskId): Stamper {
  const value = Buffer.alloc(VALUE_BYTES)
  value.writeInt32BE(writerId(task))
  const alone = [{ key: STAMP_HEADER, value }]
  return (headers, timeMs) => {
    value.writeUIntBE(Math.min(Math.max(0, timeMs), LATEST_MS), 4, TIME_BYTES)
    return headers.length === 0 ? alone : [...headers, ...alone]
  }
}

export function readWriter({ buffer, headersAt, end }: RecordCursor): number {
  const at = end - VALUE_BYTES - PREFIX.length
  if (at < headersAt) return UNKNOWN_WRITER
  for (let index = 0; index < PREFIX.length; index++)
    if (buffer[at + index] !== PREFIX[index]) return UNKNOWN_WRITER
  return buffer.readInt32BE(end - VALUE_BYTES)
}

/** The record must have a stamp. */
export function readTimeMs({ buffer, end }: RecordCursor): number {
  return buffer.readUIntBE(end - TIME_BYTES, TIME_BYTES)
}
