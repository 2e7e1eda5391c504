import { constants, gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { messageOf } from '@samsa/stdx'
import { CompressionError } from './compression-error.ts'
import type { CompressionFault } from './compression-error.ts'
import type { DecompressionBuffer } from './decompression-buffer.ts'
import { systemCodec } from './system-codecs.ts'

const MIN_CHUNK = 16 * 1024
const MAX_CHUNK = 1024 * 1024

/** Sized to hold the estimated output, since each further chunk costs a call and a copy. */
function chunkSize(bytes: number): number {
  return Math.max(MIN_CHUNK, Math.min(MAX_CHUNK, bytes))
}

/** Level 6, as zlib's and Java's default. */
const GZIP_DEFAULT_LEVEL = 6
const LARGEST_WINDOW_BITS = 15
/** The smallest window at the default level, and the number of records that it should hold. */
const SMALLEST_WINDOW_BITS = 13
const WINDOW_RECORDS = 6

/** zlib's bound for windows below the largest, plus the header and trailer. */
export function gzipBound(bytes: number): number {
  return bytes + (bytes >>> 3) + (bytes >>> 7) + 64
}

export function zstdBound(bytes: number): number {
  return bytes + (bytes >>> 8) + 128
}

/**
 * At the default level a window of a few records is enough: zlib follows hash chains through all of
 * its window, which for short records takes twice the time and finds few more matches.
 */
export function compressGzip(
  bytes: Uint8Array,
  target: Buffer,
  at: number,
  level = -1,
  recordBytes = Infinity,
): number {
  const length =
    systemCodec('gzip', bytes.length)?.compress(
      bytes,
      target.subarray(at),
      level === -1 ? GZIP_DEFAULT_LEVEL : level,
    ) ?? 0
  if (length > 0) return at + length
  let windowBits = LARGEST_WINDOW_BITS
  if (level === -1)
    while (
      windowBits > SMALLEST_WINDOW_BITS &&
      recordBytes * WINDOW_RECORDS <= 2 ** (windowBits - 1)
    )
      windowBits--
  const packed = gzipSync(bytes, { level, windowBits, chunkSize: chunkSize(bytes.length >>> 1) })
  target.set(packed, at)
  return at + packed.length
}

export function compressZstd(bytes: Uint8Array, target: Buffer, at: number, level = 3): number {
  const length = systemCodec('zstd', bytes.length)?.compress(bytes, target.subarray(at), level) ?? 0
  if (length > 0) return at + length
  const packed = zstdCompressSync(bytes, {
    params: { [constants.ZSTD_c_compressionLevel]: level },
    chunkSize: chunkSize(bytes.length >>> 1),
  })
  target.set(packed, at)
  return at + packed.length
}

/**
 * Decompresses with the system codec into reused memory. Returns undefined if there is no such
 * codec or it rejects the input.
 */
function decompressNatively(
  name: 'gzip' | 'zstd',
  bytes: Uint8Array,
  expectedBytes: number,
  into: DecompressionBuffer,
  maxBytes: number,
): Buffer | undefined {
  // The size that the input declares is trusted only up to a limit.
  if (expectedBytes <= 0 || expectedBytes > Math.max(BELIEVED_BYTES, MOST_CLAIMED * bytes.length))
    return undefined
  // Use all memory that is already allocated, in case the estimate is too small.
  const room = Math.min(Math.max(expectedBytes, into.bytes.length), maxBytes)
  const codec = systemCodec(name, room)
  if (codec === undefined) return undefined
  const output = into.reserve(room, 0, maxBytes).subarray(0, room)
  const length = codec.decompress(bytes, output)
  return length < 0 ? undefined : output.subarray(0, length)
}

const GZIP_MAX_RATIO = 1032

/**
 * The largest declared ratio that is trusted, and the size that is trusted for any input because
 * that much memory is kept anyway.
 */
const MOST_CLAIMED = 64
const BELIEVED_BYTES = 4 * 1024 * 1024

export function decompressGzip(
  bytes: Uint8Array,
  into: DecompressionBuffer,
  maxBytes: number,
): Buffer {
  const contentBytes = gzipContentBytes(bytes)
  // gzip cannot exceed this ratio. The input is truncated, and these bytes are not a size.
  if (contentBytes - 1 > maxBytes && contentBytes <= GZIP_MAX_RATIO * bytes.length)
    throw tooLarge(maxBytes)
  const output = decompressNatively('gzip', bytes, contentBytes, into, maxBytes)
  if (output !== undefined) return output
  try {
    return gunzipSync(bytes, {
      maxOutputLength: Math.max(1, maxBytes),
      chunkSize: chunkSize(contentBytes),
    })
  } catch (error) {
    throw fault('gzip', error)
  }
}

/** All frames of the input: Node's own function stops silently after the first. */
export function decompressZstd(
  bytes: Uint8Array,
  into: DecompressionBuffer,
  maxBytes: number,
): Buffer {
  if ((zstdDeclaredBytes(bytes) ?? 0) > maxBytes) throw tooLarge(maxBytes)
  const output = decompressNatively('zstd', bytes, zstdContentBytes(bytes), into, maxBytes)
  if (output !== undefined) {
    zstdRatio = output.length / bytes.length
    return output
  }
  const parts: Buffer[] = []
  let at = 0
  let left = maxBytes
  do {
    const frame = decompressZstdFrame(at === 0 ? bytes : bytes.subarray(at), left)
    parts.push(frame.output)
    at += frame.consumed
    left -= frame.output.length
  } while (at < bytes.length)
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts)
}

function decompressZstdFrame(
  bytes: Uint8Array,
  maxBytes: number,
): { readonly output: Buffer; readonly consumed: number } {
  try {
    const result: unknown = zstdDecompressSync(bytes, {
      maxOutputLength: Math.max(1, maxBytes),
      chunkSize: chunkSize(zstdContentBytes(bytes)),
      info: true,
    })
    // The declared type of the result does not include `info`.
    const { buffer, engine } = result as { buffer: Buffer; engine: { bytesWritten: number } }
    if (engine.bytesWritten === 0)
      throw new CompressionError('corrupt', 'Malformed zstd data: no frame')
    zstdRatio = buffer.length / engine.bytesWritten
    return { output: buffer, consumed: engine.bytesWritten }
  } catch (error) {
    throw error instanceof CompressionError ? error : fault('zstd', error)
  }
}

/**
 * The ratio of the last zstd frame: the estimate for frames without a declared size. A wrong
 * estimate costs time and at most one chunk of memory.
 */
let zstdRatio = 4

/**
 * The size in the last member's trailer, plus one byte to detect the end in the same chunk. It is
 * an untrusted hint.
 */
function gzipContentBytes(bytes: Uint8Array): number {
  const end = bytes.length
  return end < 18 ? 0 : littleEndian(bytes, end - 4, 4) + 1
}

/** The size in the first frame's header or an estimate, plus one byte. */
function zstdContentBytes(bytes: Uint8Array): number {
  const declared = zstdDeclaredBytes(bytes)
  return declared === undefined ? Math.ceil(bytes.length * zstdRatio * 1.3) : declared + 1
}

/**
 * The size in the frame's header, which one-shot compressors write and streams leave out (RFC 8878,
 * 3.1.1.1). A frame that holds anything else is malformed.
 */
function zstdDeclaredBytes(bytes: Uint8Array): number | undefined {
  const descriptor = bytes[4] ?? 0
  const isSingleSegment = (descriptor & 0x20) !== 0
  const sizeFlag = descriptor >>> 6
  const lacksContentSize = bytes.length < 18 || (sizeFlag === 0 && !isSingleSegment)
  if (lacksContentSize) return undefined
  const dictionaryFlag = descriptor & 3
  const at = 5 + (isSingleSegment ? 0 : 1) + (dictionaryFlag === 3 ? 4 : dictionaryFlag)
  if (sizeFlag === 1) return littleEndian(bytes, at, 2) + 256
  return littleEndian(bytes, at, sizeFlag === 0 ? 1 : sizeFlag === 2 ? 4 : 8)
}

function littleEndian(bytes: Uint8Array, at: number, count: number): number {
  let value = 0
  for (let index = count - 1; index >= 0; index--) value = value * 256 + (bytes[at + index] ?? 0)
  return value
}

/** Found before anything is decompressed. */
function tooLarge(maxBytes: number): CompressionError {
  return new CompressionError('too-large', `Decompressed data exceeds ${maxBytes} bytes`)
}

export function fault(codec: string, error: unknown): CompressionError {
  const code =
    typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined
  const kind: CompressionFault =
    code === 'ERR_BUFFER_TOO_LARGE' ? 'too-large' : code === 'Z_BUF_ERROR' ? 'truncated' : 'corrupt'
  return new CompressionError(kind, `Malformed ${codec} data: ${messageOf(error)}`)
}
