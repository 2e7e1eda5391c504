import type { SystemCodec } from '@samsa/ports'

import { loadKoffi } from './koffi.ts'
import type { Koffi, Library } from './koffi.ts'

/** `compression.lz4.level` of LZ4's plain compressor; others are LZ4 HC's, as in Kafka. */
const LZ4_PLAIN_LEVEL = 9

const CODECS: {
  readonly [Name in 'gzip' | 'zstd' | 'lz4Block' | 'snappyBlock']: readonly [
    (string | null)[],
    (library: Library) => SystemCodec,
  ]
} = {
  gzip: [['libdeflate.so.0', 'libdeflate.so'], bindGzip],
  zstd: [[null, 'libzstd.so.1'], bindZstd],
  lz4Block: [['liblz4.so.1'], bindLz4],
  snappyBlock: [['libsnappy.so.1'], bindSnappy],
}

/**
 * Loads a codec of the system with Koffi: libdeflate for gzip (which needs
 * half the time of zlib at the same level), the zstd library in Node, liblz4 and libsnappy. They
 * keep their state between calls and write into memory of the caller, while `node:zlib` creates a
 * stream and buffers for every call. Returns undefined if the library is missing. The first call
 * takes 10 ms of CPU time.
 */
export function loadSystemCodec(name: keyof typeof CODECS): SystemCodec | undefined {
  const koffi = loadKoffi()
  return koffi === undefined ? undefined : first(koffi, ...CODECS[name])
}

function first(
  koffi: Koffi,
  paths: readonly (string | null)[],
  make: (library: Library) => SystemCodec,
): SystemCodec | undefined {
  for (const path of paths) {
    try {
      return make(koffi.load(path))
    } catch {
      // The library or one of its functions is missing: try the next one.
    }
  }
  return undefined
}

function bindGzip(library: Library): SystemCodec {
  const allocate = library.func('void *libdeflate_alloc_compressor(int level)')
  const compress = library.func(
    'size_t libdeflate_gzip_compress(void *compressor, const void *in, size_t inBytes, void *out, size_t outBytes)',
  )
  const decompress = library.func(
    'int libdeflate_gzip_decompress_ex(void *decompressor, const void *in, size_t inBytes, void *out, size_t outBytes, void *read, void *written)',
  )
  const decompressor = library.func('void *libdeflate_alloc_decompressor()')()
  const compressors = new Map<number, unknown>()
  const read = new BigUint64Array(1)
  const written = new BigUint64Array(1)
  return {
    compress(source, target, level) {
      let compressor = compressors.get(level)
      if (compressor === undefined) {
        compressor = allocate(level)
        compressors.set(level, compressor)
      }
      return compressor === null
        ? 0
        : compress(compressor, source, source.length, target, target.length)
    },
    decompress(source, target) {
      const fault = decompress(
        decompressor,
        source,
        source.length,
        target,
        target.length,
        read,
        written,
      )
      // Input with several members is not supported.
      return fault === 0 && Number(read[0]) === source.length ? Number(written[0]) : -1
    },
    free() {
      library.func('void libdeflate_free_decompressor(void *decompressor)')(decompressor)
      const free = library.func('void libdeflate_free_compressor(void *compressor)')
      for (const compressor of compressors.values()) free(compressor)
    },
  }
}

function bindZstd(library: Library): SystemCodec {
  const compress = library.func(
    'size_t ZSTD_compressCCtx(void *context, void *out, size_t outBytes, const void *in, size_t inBytes, int level)',
  )
  const decompress = library.func(
    'size_t ZSTD_decompressDCtx(void *context, void *out, size_t outBytes, const void *in, size_t inBytes)',
  )
  const compression = library.func('void *ZSTD_createCCtx()')()
  const decompression = library.func('void *ZSTD_createDCtx()')()
  // Error codes are very large numbers.
  const orFault = (length: number, target: Uint8Array, fault: number): number =>
    length <= target.length ? length : fault
  return {
    compress: (source, target, level) =>
      orFault(
        compress(compression, target, target.length, source, source.length, level),
        target,
        0,
      ),
    decompress: (source, target) =>
      orFault(decompress(decompression, target, target.length, source, source.length), target, -1),
    free() {
      library.func('size_t ZSTD_freeCCtx(void *context)')(compression)
      library.func('size_t ZSTD_freeDCtx(void *context)')(decompression)
    },
  }
}

function bindLz4(library: Library): SystemCodec {
  const compress = library.func(
    'int LZ4_compress_fast_extState(void *state, const void *in, void *out, int inBytes, int outBytes, int acceleration)',
  )
  const compressHigh = library.func(
    'int LZ4_compress_HC_extStateHC(void *state, const void *in, void *out, int inBytes, int outBytes, int level)',
  )
  const decompress = library.func(
    'int LZ4_decompress_safe(const void *in, void *out, int inBytes, int outBytes)',
  )
  const state = Buffer.allocUnsafeSlow(library.func('int LZ4_sizeofState()')())
  const sizeofHighState = library.func('int LZ4_sizeofStateHC()')
  let highState: Buffer | undefined
  return {
    compress(source, target, level) {
      if (target.length === 0) return 0
      if (level === LZ4_PLAIN_LEVEL)
        return Math.max(0, compress(state, source, target, source.length, target.length, 1))
      highState ??= Buffer.allocUnsafeSlow(sizeofHighState())
      return Math.max(
        0,
        compressHigh(highState, source, target, source.length, target.length, level),
      )
    },
    decompress: (source, target) =>
      target.length === 0 ? -1 : decompress(source, target, source.length, target.length),
  }
}

function bindSnappy(library: Library): SystemCodec {
  const compress = library.func(
    'int snappy_compress(const void *in, size_t inBytes, void *out, void *outBytes)',
  )
  const decompress = library.func(
    'int snappy_uncompress(const void *in, size_t inBytes, void *out, void *outBytes)',
  )
  const maxCompressed = library.func('size_t snappy_max_compressed_length(size_t bytes)')
  const outBytes = new BigUint64Array(1)
  return {
    compress(source, target) {
      if (maxCompressed(source.length) > target.length) return 0
      outBytes[0] = BigInt(target.length)
      return compress(source, source.length, target, outBytes) === 0 ? Number(outBytes[0]) : 0
    },
    decompress(source, target) {
      outBytes[0] = BigInt(target.length)
      return decompress(source, source.length, target, outBytes) === 0 ? Number(outBytes[0]) : -1
    },
  }
}
