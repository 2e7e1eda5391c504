import { CompressionError } from './compression-error.ts'
import { DecompressionBuffer } from './decompression-buffer.ts'
import { lastFlush, openEngine } from './zlib-engine.ts'
import type { ZlibCodec } from './zlib-engine.ts'
import { decompressGzip, decompressZstd, fault } from './zlib.ts'

/** Without an engine, only Node's public functions remain, which return all output at once. */
const MAX_BYTES_AT_ONCE = 256 * 1024 * 1024

/**
 * Members or frames one after another, in pieces of at most `chunkBytes`, each valid until the
 * next. A batch of 64 KiB can expand to gigabytes.
 */
export function* zlibChunks(
  codec: ZlibCodec,
  bytes: Uint8Array,
  chunkBytes: number,
  open = openEngine,
): Generator<Buffer, void, undefined> {
  const engine = open(codec)
  if (engine === undefined) {
    const decompress = codec === 'gzip' ? decompressGzip : decompressZstd
    const all = decompress(bytes, new DecompressionBuffer(), MAX_BYTES_AT_ONCE)
    for (let at = 0; at < all.length; at += chunkBytes) yield all.subarray(at, at + chunkBytes)
    return
  }
  const output = Buffer.allocUnsafeSlow(chunkBytes)
  try {
    for (let at = 0; ;) {
      const left = bytes.length - at
      engine._handle.writeSync(lastFlush(codec), bytes, at, left, output, 0, chunkBytes)
      if (engine.errored !== null) throw fault(codec, engine.errored)
      const [room = 0, unread = 0] = engine._writeState
      at = bytes.length - unread
      if (room < chunkBytes) yield output.subarray(0, chunkBytes - room)
      if (unread === 0 && room > 0) return
      if (unread === left && room === chunkBytes)
        throw new CompressionError('corrupt', `Malformed ${codec} data: bytes behind its end`)
    }
  } finally {
    engine.close()
  }
}
