import type { HeaderInput, Record } from '@samsa/protocol'
import { DELAY_HEADERS } from './due-time.ts'
import type { DueTime } from './due-time.ts'
import type { Place } from './marks.ts'

/** A record as its topic will get it. It has its own memory. */
export interface QueuedRecord extends Place {
  readonly key: Uint8Array | null
  readonly value: Uint8Array | null
  readonly headers: readonly HeaderInput[]
  readonly isInvalid: boolean
  /** An estimate of its memory. */
  readonly sizeBytes: number
}

const OBJECT_BYTES = 200
const OWN_HEADERS: ReadonlySet<string> = new Set(Object.values(DELAY_HEADERS))

/** Valid delay headers are removed, so that a record that is sent to a queue again is not delayed by accident. */
export function queuedRecord(record: Record, { dueMs, problem }: DueTime): QueuedRecord {
  const [key, value] = [copy(record.key), copy(record.value)]
  const kept = problem === undefined ? record.headers.filter((header) => !OWN_HEADERS.has(header.key)) : record.headers
  const added = problem === undefined ? { key: DELAY_HEADERS.dueAt, value: String(dueMs) } : { key: DELAY_HEADERS.error, value: problem }
  const headers = [...kept.map((header) => ({ key: header.key, value: copy(header.value) })), added]
  let sizeBytes = 2 * OBJECT_BYTES + (key?.length ?? 0) + (value?.length ?? 0)
  for (const header of headers) sizeBytes += OBJECT_BYTES + header.key.length + (header.value?.length ?? 0)
  return { dueMs, offset: record.offset, key, value, headers, isInvalid: problem !== undefined, sizeBytes }
}

/** A view would keep the whole fetch response in memory. */
function copy(bytes: Uint8Array | null): Uint8Array | null {
  return bytes && new Uint8Array(bytes)
}
