import { CompressionError } from './compression-error.ts'
import { lastFlush, openEngine } from './zlib-engine.ts'
import type { ZlibCodec } from './zlib-engine.ts'
import { fault } from './zlib.ts'

/**
 * Members or frames one after another, in pieces of at most `chunkBytes`, each valid until the
 * next. A batch of 64 KiB can expand to gigabytes.
 */
export function* zlibChunks(
  codec: ZlibCodec,
  bytes: Uint8Array,
  chunkBytes: number,
): Generator<Buffer, void, undefined> {
  const engine = openEngine(codec)
  if (engine === undefined)
    throw new Error(
      `Node ${process.version} has another zlib than known: large batches cannot be read`,
    )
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
