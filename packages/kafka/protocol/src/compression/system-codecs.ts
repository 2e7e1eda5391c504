import { gunzipSync, zstdDecompressSync } from 'node:zlib'
import { DecompressionBuffer } from './decompression-buffer.ts'
import { decodeLz4Block } from './lz4-block.ts'
import { decodeSnappyBlock } from './snappy-block.ts'
import { reusedDecompressor } from './zlib-engine.ts'

/**
 * A system library that writes into the caller's memory. It is faster than `node:zlib` and the npm
 * packages, and creates no garbage.
 */
export interface SystemCodec {
  /**
   * Writes `source` compressed to the beginning of `target` and returns its length; 0 where it does
   * not fit or the level is not known.
   */
  compress(source: Uint8Array, target: Uint8Array, level: number): number
  /**
   * Decompresses. Returns a negative number if `source` is malformed, has trailing bytes or does
   * not fit.
   */
  decompress(source: Uint8Array, target: Uint8Array): number
}

/**
 * One gzip member; one zstd frame (several, in reading); one raw LZ4 block with
 * `compression.lz4.level`, 9 being LZ4's plain compressor, as in Kafka; one raw Snappy block, which
 * has no levels.
 */
export type SystemCodecName = 'gzip' | 'zstd' | 'lz4Block' | 'snappyBlock'

/** Loading a library takes about 10 ms, so the built-in codec handles this many bytes first. */
const WORTHWHILE_BYTES = 512 * 1024

type Load = (name: SystemCodecName) => SystemCodec | undefined

interface Held {
  bytesBefore: number
  codec: SystemCodec | undefined
}

let load: Load | undefined
const held = { gzip: untried(), zstd: untried(), lz4Block: untried(), snappyBlock: untried() }

/**
 * Registers a loader for system codecs. `load` is called on demand; its codec is used if it agrees
 * with the built-in decoder.
 */
export function offerSystemCodecs(offered: Load | undefined): void {
  if (offered === load) return
  load = offered
  for (const name of ['gzip', 'zstd', 'lz4Block', 'snappyBlock'] as const) held[name] = untried()
}

/** Counts the bytes to process, and returns the system codec if it is loaded. */
export function systemCodec(name: SystemCodecName, bytes: number): SystemCodec | undefined {
  const found = held[name]
  if (load === undefined || found.bytesBefore <= 0) return found.codec
  found.bytesBefore -= bytes
  if (found.bytesBefore <= 0) found.codec = checked(name, load(name)) ?? substitute(name)
  return found.codec
}

/** Without a system library, Node's own decompressors can also write into the caller's memory. */
function substitute(name: SystemCodecName): SystemCodec | undefined {
  const decompress = name === 'gzip' || name === 'zstd' ? reusedDecompressor(name) : undefined
  return decompress && { compress: () => 0, decompress }
}

function untried(): Held {
  return { bytesBefore: WORTHWHILE_BYTES, codec: undefined }
}

function checked(name: SystemCodecName, codec: SystemCodec | undefined): SystemCodec | undefined {
  if (codec === undefined) return undefined
  const sample = Buffer.from(
    Array.from({ length: 300 }, (_each, index) => `${index * 7919},"${index % 13}",`).join(''),
  )
  try {
    const target = Buffer.alloc(sample.length * 2)
    const packed = target.subarray(0, codec.compress(sample, target, name === 'lz4Block' ? 9 : 3))
    const ours = reference(name, packed, sample.length)
    const theirs = Buffer.alloc(sample.length)
    const isRight =
      codec.decompress(packed, theirs) === sample.length &&
      theirs.equals(sample) &&
      ours.equals(sample)
    return isRight && codec.decompress(packed.subarray(0, packed.length - 1), theirs) < 0
      ? codec
      : undefined
  } catch {
    return undefined
  }
}

function reference(name: SystemCodecName, packed: Buffer, length: number): Buffer {
  if (name === 'gzip') return gunzipSync(packed)
  if (name === 'zstd') return zstdDecompressSync(packed)
  if (name === 'snappyBlock') {
    const into = new DecompressionBuffer()
    return into.bytes.subarray(0, decodeSnappyBlock(packed, 0, packed.length, into, 0, length))
  }
  const output = Buffer.alloc(length)
  return output.subarray(0, decodeLz4Block(packed, 0, packed.length, output, 0, length))
}
