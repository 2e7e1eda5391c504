// Object container files (Avro specification 1.12).
import { hash } from 'node:crypto'
import { crc32, deflateRawSync, zstdCompressSync } from 'node:zlib'
import { avroMapping, DataError, perSchema } from '@samsa/connect'
import {
  avroContainerBlock,
  avroContainerHeader,
  compileEncoder,
  InvalidSchemaError,
  InvalidValueError,
  parseSchema,
} from '@samsa/schema'
import { compressSync } from 'snappy'
import { acceptsOnly, Blocks } from './format.ts'
import type { Format } from './format.ts'

const codecs = {
  null: (bytes: Buffer) => bytes,
  deflate: deflateRawSync,
  zstandard: zstdCompressSync,
  snappy(bytes: Buffer) {
    const checksum = Buffer.alloc(4)
    checksum.writeUInt32BE(crc32(bytes))
    return Buffer.concat([compressSync(bytes), checksum])
  },
}

const writerOf = perSchema((schema) => {
  const { text, toPlain } = avroMapping(schema)
  return {
    text,
    toPlain,
    encode: compileEncoder(parseSchema({ type: 'AVRO', text }), { logicalTypes: false }).encode,
  }
})

function orDataError<T>(work: () => T): T {
  try {
    return work()
  } catch (cause) {
    throw cause instanceof InvalidSchemaError || cause instanceof InvalidValueError
      ? new DataError(cause.message, { cause })
      : cause
  }
}

export function avroFormat(codec: keyof typeof codecs): Format {
  return (schema) => {
    if (schema === null) throw new DataError('The Avro format needs records with a schema')
    const { text, toPlain, encode } = orDataError(() => writerOf(schema))
    // The marker is usually random. Here a second upload must give the same bytes.
    const sync = hash('sha256', text, 'buffer').subarray(0, 16)
    const blocks = new Blocks((bytes, count) =>
      avroContainerBlock(count, codecs[codec](bytes), sync),
    )
    return {
      extension: '.avro',
      accepts: acceptsOnly(schema),
      prepare(_schema, value) {
        const bytes = orDataError(() => encode(toPlain(value)))
        return () => blocks.add(bytes)
      },
      finish: () =>
        Buffer.concat([
          avroContainerHeader({ 'avro.schema': text, 'avro.codec': codec }, sync),
          ...blocks.all(),
        ]),
    }
  }
}
