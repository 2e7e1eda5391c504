// How a record names its schema (Confluent's wire format): the byte 0 and a big-endian int32 id, or
// the byte 1 and a guid of 16 bytes. These bytes are either in front of the payload or the value of
// a header. A header takes precedence. The framings of other registries are recognised here too.
import { uuidText } from '@samsa/stdx'
import { readInt32 } from '../codec/big-endian.ts'
import type { RecordCursor } from './record-cursor.ts'

/** An id, or a guid as a UUID with hyphens. */
export type SchemaId = number | string

export const SCHEMA_ID_HEADERS = { key: '__key_schema_id', value: '__value_schema_id' } as const

const ID_BYTES = 5
const GUID_BYTES = 17

/**
 * The id at the start of `bytes[at, at + length)`, or undefined if there is none. No registry has
 * negative ids.
 */
export function readSchemaId(bytes: Buffer, at = 0, length = bytes.length): SchemaId | undefined {
  if (bytes[at] === 0 && length >= ID_BYTES) {
    const id = readInt32(bytes, at + 1)
    return id < 0 ? undefined : id
  }
  return bytes[at] === 1 && length >= GUID_BYTES ? readGuid(bytes, at) : undefined
}

/** Equals `readSchemaId(bytes) === id`, and is small enough for V8 to inline. */
export function startsWithSchemaId(bytes: Buffer, id: number): boolean {
  return bytes.length >= ID_BYTES && bytes[0] === 0 && readInt32(bytes, 1) === id
}

function readGuid(bytes: Buffer, at: number): string {
  return uuidText(bytes.toString('hex', at + 1, at + GUID_BYTES))
}

/** The encoded size, with the magic byte. */
export function schemaIdBytes(id: SchemaId): number {
  return typeof id === 'number' ? ID_BYTES : GUID_BYTES
}

export function encodeSchemaId(id: SchemaId): Buffer {
  if (typeof id === 'string') return Buffer.from(`01${id.replaceAll('-', '')}`, 'hex')
  const bytes = Buffer.alloc(ID_BYTES)
  bytes.writeInt32BE(id, 1)
  return bytes
}

type Part = 'key' | 'value'

/** Where a key or value names its schema, and where its payload starts. */
export interface Framing {
  readonly id: SchemaId
  readonly start: number
  /** What follows an id that came in a header: Protobuf's message indexes. */
  readonly indexes: Buffer | undefined
}

/** The framing of another registry. Its ids would name the wrong schemas here. */
export interface ForeignFraming {
  readonly id: undefined
  /** Names the framing and the way out. */
  readonly message: string
  /** The id is in a header, so a reader that needs no schema can read the bytes as JSON. */
  readonly isPlainJson: boolean
}

/** The headers that decide how the bytes are read, even if these begin like a schema id. */
export const FRAMING_HEADERS = {
  key: ['__key_schema_id', 'apicurio.key.encoding'],
  value: ['__value_schema_id', 'apicurio.value.encoding'],
} as const

export function isFramingHeader(name: string, part: Part): boolean {
  const names = part === 'key' ? FRAMING_HEADERS.key : FRAMING_HEADERS.value
  return name === names[0] || name === names[1]
}

const APICURIO_IDS = {
  key: ['apicurio.key.globalId', 'apicurio.key.contentId'],
  value: ['apicurio.value.globalId', 'apicurio.value.contentId'],
}
const APICURIO_WAY_OUT =
  "Let Apicurio's serializer write content ids of 4 bytes without headers, as version 3 does by default"
/** The byte 0 and an int64. */
const LONG_ID_BYTES = 9
/** From here on, the same bytes are the id 0 and the start of a Protobuf message. */
const LONG_ID_LIMIT = 0x8_0000
/** The byte 3, the compression (0, or 5 for zlib), and the UUID of a schema version. */
const GLUE_BYTES = 18

/**
 * Undefined if the bytes name no schema. Small int64s begin like the id 0, which only an import can
 * give to a schema. So that counts only if the reader `expectsSchema`.
 */
export function readFraming(
  bytes: Buffer | null,
  part: Part,
  headers: readonly { readonly key: string; readonly value: Buffer | null }[],
  expectsSchema = false,
): Framing | ForeignFraming | undefined {
  if (bytes === null) return undefined
  let header: Buffer | null = null
  let encoding: string | undefined
  for (const { key, value } of headers) {
    if (key === SCHEMA_ID_HEADERS[part]) header = value
    else if (isFramingHeader(key, part)) encoding = key
  }
  const id = readSchemaId(header ?? bytes)
  const isId = id !== undefined && (id !== 0 || expectsSchema)
  if (isId && header !== null) return { id, start: 0, indexes: header.subarray(schemaIdBytes(id)) }
  // Only Avro has this header, and only Avro can begin like a schema id.
  if (encoding !== undefined) {
    const wayOut = `${APICURIO_WAY_OUT}. If the header was only forwarded, remove it`
    return foreign(part, `Apicurio Registry (the header ${encoding})`, wayOut)
  }
  const longId = id === 0 && bytes.length >= LONG_ID_BYTES ? readInt32(bytes, ID_BYTES) : 0
  if (longId > 0 && longId < LONG_ID_LIMIT)
    return foreign(part, 'Apicurio Registry (an id of 8 bytes)', APICURIO_WAY_OUT)
  if (isId) return { id, start: schemaIdBytes(id), indexes: undefined }
  for (const { key } of headers) {
    if (!APICURIO_IDS[part].includes(key)) continue
    const isPlainJson = /[[{]/.test(bytes.toString('latin1', 0, 1))
    return {
      ...foreign(part, `Apicurio Registry (the header ${key})`, APICURIO_WAY_OUT),
      isPlainJson,
    }
  }
  const isGlue = bytes[0] === 3 && bytes.length >= GLUE_BYTES && (bytes[1] === 0 || bytes[1] === 5)
  if (!isGlue) return undefined
  const name = `AWS Glue Schema Registry (the schema version ${readGuid(bytes, 1)})`
  return foreign(part, name, "Use Glue's deserializer, or write in Confluent's wire format")
}

let headerKeys: Readonly<Record<Part, Buffer[]>> | undefined

/** `readFraming` for the record at a cursor. It decodes no headers if the framing is Confluent's. */
export function readFramingAt(cursor: RecordCursor, part: Part): ReturnType<typeof readFraming> {
  headerKeys ??= { key: listHeaderKeys('key'), value: listHeaderKeys('value') }
  const keys = part === 'key' ? headerKeys.key : headerKeys.value
  const header = cursor.header(keys[0]!)
  if (header !== null)
    return readFraming(header, part, [{ key: SCHEMA_ID_HEADERS[part], value: header }], true)
  const id =
    part === 'key'
      ? readSchemaId(cursor.buffer, cursor.keyAt, cursor.keyLength)
      : readSchemaId(cursor.buffer, cursor.valueAt, cursor.valueLength)
  if (id && cursor.header(keys[1]!) === null)
    return { id, start: schemaIdBytes(id), indexes: undefined }
  const headers = []
  for (const key of keys)
    if (cursor.header(key) !== null) headers.push({ key: key.toString(), value: null })
  return readFraming(cursor[part](), part, headers, true)
}

function listHeaderKeys(part: Part): Buffer[] {
  return [...FRAMING_HEADERS[part], ...APICURIO_IDS[part]].map((name) => Buffer.from(name))
}

function foreign(part: Part, name: string, wayOut: string): ForeignFraming {
  const message = `The ${part} has the framing of ${name}, which Samsa does not read. ${wayOut}`
  return { id: undefined, message, isPlainJson: false }
}
