// Formats that are recognised by their first bytes or by their topic. They are only read, and their
// code is loaded at the first use.
import { crc32, inflateRawSync } from 'node:zlib'
import { rejectWith } from '@samsa/http'
import {
  decodeMessage,
  decompress,
  shareStateRecordTypes,
  transactionRecordTypes,
} from '@samsa/protocol'
import type { CoordinatorRecordType, MessageSchema } from '@samsa/protocol'
import { DISPLAY_LIMITS } from '@samsa/values'
import type { DetectedFormat, ReadFormat } from '../api/api.ts'
import type { FieldMapper } from './field-types.ts'
import { coordinatorRecord } from './formats.ts'

type Part = 'key' | 'value'
type Bytes = Readonly<Record<Part, Buffer | null>>
/** `bytes` are `record[part]`. Throws if they do not have the format. */
export type PartReader = (
  bytes: Buffer,
  part: Part,
  record: Bytes,
) => { readonly data: unknown; readonly fields?: FieldMapper | undefined }

const AVRO_MAGIC = 0x4f626a01
const MAX_AVRO_BYTES = 16 * 1024 * 1024
/** A search holds hundreds of records at once, so the limit also depends on the size of each. */
const MAX_AVRO_RATIO = 100
const HEARTBEAT_BYTES = 10

export const readerLoaders: Readonly<
  Record<DetectedFormat, () => PartReader | Promise<PartReader>>
> = {
  'avro-embedded': avroReader,
  'transaction-state': () => coordinatorReader(transactionRecordTypes),
  'share-group-state': () => coordinatorReader(shareStateRecordTypes),
  'mirror-checkpoint': async () =>
    structReader((await import('@samsa/mirror')).checkpointFormat.schemas),
  'mirror-heartbeat': async () =>
    structReader((await import('@samsa/mirror')).heartbeatFormat.schemas),
  'mirror-offset-sync': async () =>
    structReader((await import('@samsa/mirror')).offsetSyncFormat.schemas),
}

export function isDetectedFormat(format: ReadFormat): format is DetectedFormat {
  return format !== 'auto' && Object.hasOwn(readerLoaders, format)
}

/**
 * Returns a function that gives the format of a key or value in this topic, or `auto` if it is none
 * of these.
 */
export function formatDetector(
  topic: string,
): (record: Bytes, part: Part) => DetectedFormat | 'auto' {
  if (topic === '__transaction_state') return () => 'transaction-state'
  if (topic === '__share_group_state') return () => 'share-group-state'
  if (topic.endsWith('.checkpoints.internal')) return () => 'mirror-checkpoint'
  if (/^mm2-offset-syncs\..+\.internal$/.test(topic)) return () => 'mirror-offset-sync'
  const mayHaveHeartbeats = /(^|\.)heartbeats$/.test(topic)
  return (record, part) => {
    // Applications use this name too. MirrorMaker's value is the version 0 and a timestamp.
    const { value } = record
    const isHeartbeat =
      mayHaveHeartbeats &&
      value?.length === HEARTBEAT_BYTES &&
      value.readInt32BE() === 0 &&
      record.key?.[1]
    if (isHeartbeat) return 'mirror-heartbeat'
    const bytes = record[part]
    return bytes !== null && bytes.length >= 4 && bytes.readInt32BE() === AVRO_MAGIC
      ? 'avro-embedded'
      : 'auto'
  }
}

function coordinatorReader(types: Readonly<Record<number, CoordinatorRecordType>>): PartReader {
  return (bytes, _part, { key }) => ({ data: coordinatorRecord(types, bytes, key) })
}

function structReader(schemas: Readonly<Record<Part, MessageSchema>>): PartReader {
  return (bytes, part) => ({ data: decodeMessage(schemas[part], 0, bytes) })
}

/** A container with one value is shown as that value, any other as a list. */
async function avroReader(): Promise<PartReader> {
  const containers = new (await import('@samsa/schema')).AvroContainerReader({
    maxElements: DISPLAY_LIMITS.elements,
  })
  const { fieldsOfList, fieldsOfSchema } = await import('./field-types.ts')
  return (bytes) => {
    let leftBytes = Math.min(MAX_AVRO_BYTES, MAX_AVRO_RATIO * bytes.length)
    const values = containers.read(bytes, (codec, block) => {
      const data = avroBlock(codec, block, Math.max(1, leftBytes))
      leftBytes -= data.length
      return data
    })
    const fields = fieldsOfSchema(containers.schemaOf(bytes))
    return values.length === 1
      ? { data: values[0], fields }
      : { data: values, fields: fieldsOfList(fields) }
  }
}

function avroBlock(codec: string, block: Buffer, maxBytes: number): Buffer {
  if (codec === 'null') return block
  if (codec === 'deflate') return inflateRawSync(block, { maxOutputLength: maxBytes })
  if (codec === 'zstandard') return decompress('zstd', block, { maxBytes })
  if (codec !== 'snappy') rejectWith(400, `The Avro codec ${codec.slice(0, 40)} is not supported`)
  const data = decompress('snappy', block.subarray(0, -4), { maxBytes })
  return crc32(data) === block.readUInt32BE(block.length - 4)
    ? data
    : rejectWith(400, 'The checksum of an Avro block is wrong')
}
