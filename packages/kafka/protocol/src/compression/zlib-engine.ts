import {
  constants,
  createGunzip,
  createZstdDecompress,
  gzipSync,
  zstdCompressSync,
} from 'node:zlib'

/**
 * A stream of `node:zlib` with its undocumented handle, and the output space and input that remain
 * after a call. Node's synchronous functions use these too, but with a new stream and new memory
 * for each call, and they return all output at once.
 */
export interface Engine {
  readonly _handle: {
    writeSync(
      flush: number,
      input: Uint8Array,
      inputAt: number,
      inputBytes: number,
      output: Uint8Array,
      at: number,
      room: number,
    ): void
  }
  readonly _writeState: Uint32Array
  readonly errored: Error | null
  reset(): void
  close(): void
}

export type ZlibCodec = 'gzip' | 'zstd'

/** The value of `flush` which says that no input follows. */
export const lastFlush = (codec: ZlibCodec): number =>
  codec === 'gzip' ? constants.Z_FINISH : constants.ZSTD_e_end

/** A new decompressor. Undefined if this runtime's streams are built differently. */
export function openEngine(codec: ZlibCodec): Engine | undefined {
  const stream = codec === 'gzip' ? createGunzip() : createZstdDecompress()
  // Callers look at `errored`. The error event would come later and end the process.
  stream.on('error', () => {})
  if (isEngine(stream)) return stream
  stream.close()
  return undefined
}

/**
 * Decompresses into the caller's memory with one engine for all calls, which takes a fifth to a
 * third less CPU than Node's synchronous functions. The function returns the length, or -1 unless
 * all of `source` is valid and leaves room in `target`. Undefined if this runtime cannot do that.
 */
export function reusedDecompressor(
  codec: ZlibCodec,
): ((source: Uint8Array, target: Uint8Array) => number) | undefined {
  let engine: Engine | undefined
  function decompress(source: Uint8Array, target: Uint8Array): number {
    engine ??= openEngine(codec)
    if (engine === undefined) return -1
    engine._handle.writeSync(lastFlush(codec), source, 0, source.length, target, 0, target.length)
    if (engine.errored !== null) {
      // The error has closed it.
      engine = undefined
      return -1
    }
    const [room = 0, unread = 0] = engine._writeState
    engine.reset()
    return unread === 0 && room > 0 ? target.length - room : -1
  }
  try {
    // Older versions of Node do not report a zstd frame that is cut off.
    const sample = codec === 'gzip' ? gzipSync('sample') : zstdCompressSync('sample')
    const target = new Uint8Array(16)
    const works = decompress(sample.subarray(0, -1), target) < 0 && decompress(sample, target) === 6
    return works ? decompress : undefined
  } catch {
    return undefined
  }
}

function isEngine(stream: object): stream is Engine {
  if (!('_handle' in stream && '_writeState' in stream && 'errored' in stream)) return false
  const { _handle: handle, _writeState: state } = stream
  return (
    state instanceof Uint32Array &&
    typeof handle === 'object' &&
    handle !== null &&
    'writeSync' in handle
  )
}
