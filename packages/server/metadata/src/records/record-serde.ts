import {
  decodeMessageAt,
  encodeMessage,
  hasVersion,
  metadataRecordTypes,
  metadataSchemas,
  unknownTaggedFields,
  unknownTags,
} from '@samsa/protocol'
import type { MessageSchema } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import type { MetadataRecord } from './metadata-record.ts'

const FRAME_VERSION = 1
/** The cause of a record is a tagged field, which Apache Kafka skips (KIP-482). */
const CAUSE_TAG = 10_000

/** The bytes of a metadata record are not valid. The message is Kafka's. */
class MetadataParseError extends Error {
  override readonly name = 'MetadataParseError'
}

/**
 * Encodes the value of a record in `__cluster_metadata`: frame version, type and version as
 * unsigned varints, then the message.
 */
export function encodeMetadataRecord(record: MetadataRecord): Uint8Array {
  const schema: MessageSchema = metadataSchemas[record.type]
  const head = [FRAME_VERSION]
  pushVarint(head, schema.apiKey ?? 0)
  pushVarint(head, record.version)
  const { cause } = record
  const data =
    cause === undefined
      ? record.data
      : { ...record.data, [unknownTags]: [{ tag: CAUSE_TAG, data: Buffer.from(cause) }] }
  return Buffer.concat([Buffer.from(head), ...encodeMessage(schema, record.version, data)])
}

/**
 * Decodes the value of a record. Fields of type bytes are views of `bytes`. Throws a
 * MetadataParseError if it is not valid.
 */
export function decodeMetadataRecord(bytes: Uint8Array): MetadataRecord {
  const reader = { at: 0 }
  const frame = readVarint(bytes, reader, 'frame version')
  if (frame === 0)
    throw new MetadataParseError(
      'Could not deserialize metadata record with frame version 0. Note that upgrades from the preview release of KRaft in 2.8 to newer ' +
        'versions are not supported.',
    )
  if (frame !== FRAME_VERSION)
    throw new MetadataParseError(
      `Could not deserialize metadata record due to unknown frame version ${frame}(only frame version ${FRAME_VERSION} is supported)`,
    )
  const apiKey = readVarint(bytes, reader, 'type')
  const version = readVarint(bytes, reader, 'version')
  const schema = metadataRecordTypes[apiKey]
  if (schema === undefined) throw new MetadataParseError(`Unknown metadata id ${apiKey}`)
  if (!hasVersion(schema, version))
    throw new MetadataParseError(
      `Failed to deserialize record with type ${apiKey}: can't read version ${version} of ${schema.name}`,
    )
  const decoded = decodeBody(schema, version, bytes, reader.at)
  if (decoded.end < bytes.length)
    throw new MetadataParseError(
      `Found ${bytes.length - decoded.end} byte(s) of garbage after ${apiKey}`,
    )
  const record = asRecord(schema.name, version, decoded.message)
  const cause = unknownTaggedFields(record.data).find(({ tag }) => tag === CAUSE_TAG)
  return cause === undefined ? record : { ...record, cause: Buffer.from(cause.data).toString() }
}

function decodeBody(
  schema: MessageSchema,
  version: number,
  bytes: Uint8Array,
  at: number,
): { message: unknown; end: number } {
  try {
    return decodeMessageAt(schema, version, bytes, at)
  } catch (error) {
    const reason = messageOf(error)
    throw new MetadataParseError(
      `Failed to deserialize record with type ${schema.apiKey}: ${reason}`,
      { cause: error },
    )
  }
}

/**
 * The schema guarantees that `type` is a MetadataRecordName and that `data` has the type of that
 * record.
 */
function asRecord(type: string, version: number, data: unknown): MetadataRecord
function asRecord(type: string, version: number, data: unknown): unknown {
  return { type, version, data }
}

function pushVarint(into: number[], value: number): void {
  let rest = value
  while (rest > 0x7f) {
    into.push((rest & 0x7f) | 0x80)
    rest >>>= 7
  }
  into.push(rest)
}

function readVarint(bytes: Uint8Array, reader: { at: number }, what: string): number {
  let value = 0
  for (let shift = 0; shift <= 28; shift += 7) {
    const byte = bytes[reader.at++]
    if (byte === undefined) break
    value |= (byte & 0x7f) << shift
    if (byte > 0x7f) continue
    if (value >>> 0 > 32767) throw new MetadataParseError(`Value for ${what} was too large.`)
    return value
  }
  throw new MetadataParseError(`Error while reading ${what}`)
}
