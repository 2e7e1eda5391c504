import { ObjectStoreError } from '@samsa/ports'
import type { ByteRange, File, FileRange } from '@samsa/ports'

/** Copying a piece to the page cache or a socket takes well under a millisecond. */
const PIECE_BYTES = 512 * 1024

export function checkKey(key: string): void {
  const hasBadName = key
    .split(/[/\\]/)
    .some((name) => name === '' || name === '.' || name === '..' || name.includes('\0'))
  if (hasBadName)
    throw new ObjectStoreError(
      `${JSON.stringify(key)} is not a valid key: each name between slashes must be other than "", "." and ".."`,
    )
}

/**
 * Yields the content in pieces, each in memory of its own. Throws if a file ends before its range
 * does.
 */
export async function* readPieces(content: Uint8Array | FileRange): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < content.byteLength; at += PIECE_BYTES) {
    const length = Math.min(PIECE_BYTES, content.byteLength - at)
    yield 'file' in content
      ? await readRange(content.file.path, readerOf(content.file), {
          position: content.position + at,
          length,
        })
      : content.subarray(at, at + length)
  }
}

/** Fills `bytes` from a position of a file, or a part of them. Resolves to how many. */
type Read = (bytes: Uint8Array, position: number) => Promise<number>

function readerOf(file: File): Read {
  return (bytes, position) =>
    new Promise((resolve, reject) => {
      file.readCold(bytes, 0, bytes.length, position, (error, count) =>
        error === undefined ? resolve(count) : reject(error),
      )
    })
}

/** Throws if the file ends before the range does. */
export async function readRange(
  path: string,
  read: Read,
  { position, length }: ByteRange,
  spare?: Uint8Array,
): Promise<Uint8Array> {
  const bytes = memoryFor(length, spare)
  for (let at = 0; at < length;) {
    const count = await read(bytes.subarray(at), position + at)
    if (count === 0)
      throw new Error(`${path} ends at byte ${position + at}, before byte ${position + length}`)
    at += count
  }
  return bytes
}

export function memoryFor(length: number, spare: Uint8Array | undefined): Uint8Array {
  return spare !== undefined && spare.length >= length
    ? spare.subarray(0, length)
    : Buffer.allocUnsafeSlow(length)
}

export function storeError(
  action: string,
  url: string,
  cause: unknown,
  isTransient: boolean,
): ObjectStoreError {
  // The name of an error of S3 is its code, such as NoSuchBucket.
  const reason = String(cause).replace(/^(Disk)?Error: /, '')
  const error = new ObjectStoreError(`Cannot ${action} ${url}: ${reason}`, { cause })
  return Object.assign(error, { isTransient })
}
