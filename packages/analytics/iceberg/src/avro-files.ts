// Avro's object container files, in which manifests and manifest lists are stored.
import { hash } from 'node:crypto'
import { deflateRawSync, inflateRawSync, zstdDecompressSync } from 'node:zlib'
import {
  avroContainerBlock,
  avroContainerHeader,
  AvroContainerReader,
  compileEncoder,
  InvalidSchemaError,
  InvalidValueError,
  parseSchema,
} from '@samsa/schema'
import type { Encoder } from '@samsa/schema'
import { IcebergError } from './errors.ts'
import type { Properties } from './metadata.ts'
import type { Storage } from './storage/storage.ts'

const encoders = new Map<string, Encoder>()

function createEncoder(schema: object): Encoder['encode'] {
  const text = JSON.stringify(schema)
  const encoder =
    encoders.get(text) ??
    compileEncoder(parseSchema({ type: 'AVRO', text }), {
      logicalTypes: false,
      unknownFields: 'drop',
    })
  encoders.set(text, encoder)
  return encoder.encode
}

export function avroFile(schema: object, metadata: Properties, values: readonly unknown[]): Buffer {
  const encode = createEncoder(schema)
  const data = deflateRawSync(Buffer.concat(values.map((value) => encode(value))))
  const sync = hash('sha256', data, 'buffer').subarray(0, 16)
  const meta = { ...metadata, 'avro.schema': JSON.stringify(schema), 'avro.codec': 'deflate' }
  return Buffer.concat([
    avroContainerHeader(meta, sync),
    avroContainerBlock(values.length, data, sync),
  ])
}

/** A reader keeps the schemas that it has compiled, but accepts only 100 of them. */
const FILES_PER_READER = 50
let reader: AvroContainerReader | undefined
let filesRead = 0

function nextReader(): AvroContainerReader {
  if (filesRead++ % FILES_PER_READER === 0) reader = undefined
  return (reader ??= new AvroContainerReader({ logicalTypes: false }))
}

/** Logical types have their underlying values. Throws an IcebergError or an UnavailableError. */
export async function readAvroFile<T>(storage: Storage, location: string): Promise<T[]> {
  const bytes = await storage.read(location)
  if (bytes === undefined)
    throw new IcebergError(`${location} is missing, but the table refers to it`)
  const decompress = (codec: string, block: Buffer): Buffer => {
    if (codec === 'deflate') return inflateRawSync(block)
    if (codec === 'zstandard') return zstdDecompressSync(block)
    if (codec === 'null') return block
    throw new IcebergError(`Cannot read ${location}: its codec ${codec} is not supported`)
  }
  try {
    return nextReader().read(bytes, decompress) as T[]
  } catch (cause) {
    if (!(cause instanceof InvalidValueError || cause instanceof InvalidSchemaError)) throw cause
    throw new IcebergError(`Cannot read ${location}: ${cause.message}`, { cause })
  }
}
