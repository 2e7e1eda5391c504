// Finds the bytes of nested messages and skips unknown fields.
import { fail } from '@samsa/values/errors'
import { ByteReader, toDataView } from './byte-reader.ts'
import type { Read } from './byte-reader.ts'
import { WireType } from './protobuf-scalars.ts'

/** The bytes of one occurrence of a message field. */
export interface Span {
  readonly start: number
  readonly end: number
  readonly previous: Span | undefined
}

export const EMPTY_SPAN: Span = { start: 0, end: 0, previous: undefined }

/** Skips the message that follows `tag`, and returns its place. */
export function spanAfter(reader: ByteReader, tag: number, previous?: Span): Span {
  if (previous !== undefined) reader.countItems(0, 1)
  if ((tag & 7) === WireType.LEN)
    return { start: reader.skip(reader.uint32()), end: reader.at, previous }
  const start = reader.at
  const endTag = tag - WireType.START_GROUP + WireType.END_GROUP
  let end = start
  reader.enter()
  for (let inner = reader.uint32(); inner !== endTag; inner = reader.uint32()) {
    skipField(reader, inner)
    end = reader.at
  }
  reader.depth--
  return { start, end, previous }
}

export function skipField(reader: ByteReader, tag: number): void {
  const wireType = tag & 7
  if (tag < 8) fail('a field has the number 0')
  if (wireType === WireType.VARINT) reader.varint32()
  else if (wireType === WireType.I64) reader.skip(8)
  else if (wireType === WireType.I32) reader.skip(4)
  else if (wireType === WireType.LEN || wireType === WireType.START_GROUP) spanAfter(reader, tag)
  else fail(`field ${tag >>> 3} has the unexpected wire type ${wireType}`)
}

/** One occurrence of a field. */
export interface WireField {
  readonly number: number
  readonly wireType: number
  /** With the tag. */
  readonly bytes: Buffer
  /** Without the tag and the size. */
  readonly content: Buffer
}

/** The fields of a message, as views of `bytes`. */
export function listFields(bytes: Buffer): WireField[] {
  const reader = new ByteReader(bytes, 0, false)
  const fields: WireField[] = []
  while (reader.at < reader.end) {
    const { at } = reader
    const tag = reader.uint32()
    const wireType = tag & 7
    let [start, end] = [reader.at, 0]
    if (wireType === WireType.LEN || wireType === WireType.START_GROUP)
      ({ start, end } = spanAfter(reader, tag))
    else {
      skipField(reader, tag)
      end = reader.at
    }
    const content = bytes.subarray(start, end)
    fields.push({ number: tag >>> 3, wireType, bytes: bytes.subarray(at, reader.at), content })
  }
  return fields
}

/** Reads what follows its size. `read` must read all of it. */
export function readSized(reader: ByteReader, read: Read): unknown {
  const { end } = reader
  const start = reader.skip(reader.uint32())
  reader.end = reader.at
  reader.at = start
  const value = read(reader)
  reader.end = end
  return value
}

/**
 * Reads a message. Several occurrences must be merged, which Protobuf defines as reading their
 * concatenation.
 */
export function readSpan(reader: ByteReader, span: Span, read: Read): unknown {
  if (span.previous !== undefined) return read(concatenation(reader, span))
  const { at, end } = reader
  reader.at = span.start
  reader.end = span.end
  const value = read(reader)
  reader.at = at
  reader.end = end
  return value
}

function concatenation(reader: ByteReader, last: Span): ByteReader {
  const parts: Buffer[] = []
  for (let span: Span | undefined = last; span !== undefined; span = span.previous)
    parts.push(reader.bytes.subarray(span.start, span.end))
  const bytes = Buffer.concat(parts.reverse())
  const merged = new ByteReader(bytes, 0, reader.isStrict, toDataView(bytes), reader)
  merged.depth = reader.depth
  reader.countItems(merged.end, 0)
  return merged
}
