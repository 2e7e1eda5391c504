import { compress, decompress } from '@samsa/protocol'
import { CompressionTypes } from './enums.ts'

export interface CompressionCodec {
  /** Resolves to the compressed form of `encoder.buffer`, as a record batch holds it. */
  compress(encoder: { readonly buffer: Buffer }): Promise<Buffer>
  /** Resolves to the original bytes. Rejects if the input is malformed. */
  decompress(buffer: Buffer): Promise<Buffer>
}

type CodecName = 'gzip' | 'snappy' | 'lz4' | 'zstd'

const MAX_BYTES = 0x7fffffff

const codec = (name: CodecName) => (): CompressionCodec => ({
  async compress({ buffer }) {
    return Buffer.from(compress(name, buffer))
  },
  async decompress(buffer) {
    return decompress(name, buffer, { maxBytes: MAX_BYTES })
  },
})

/**
 * The native client contains all codecs. Codecs that a program registers here are stored but not
 * used.
 */
export const CompressionCodecs: {
  // oxlint-disable-next-line typescript/no-explicit-any -- as in kafkajs, whose programs must compile
  [Type in Exclude<CompressionTypes, 0>]: () => any
} = {
  [CompressionTypes.GZIP]: codec('gzip'),
  [CompressionTypes.Snappy]: codec('snappy'),
  [CompressionTypes.LZ4]: codec('lz4'),
  [CompressionTypes.ZSTD]: codec('zstd'),
}
