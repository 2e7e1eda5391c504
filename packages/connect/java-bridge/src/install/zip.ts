import { createWriteStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { crc32 } from 'node:zlib'
import { formatBytes, messageOf, sumOf } from '@samsa/stdx'
import { openPromise } from 'yauzl'
import type { Entry, ZipFile } from 'yauzl'

const MAX_UNPACKED_BYTES = 4 * 1024 ** 3
const FILE_TYPE = 0o170000
const SYMBOLIC_LINK = 0o120000

/**
 * Writes only plain files, only below `folder`, and replaces none. Rejects before the first write
 * if a name leads elsewhere, or if the content would be larger than 4 GiB.
 */
export async function unzip(path: string, folder: string): Promise<void> {
  let zip: ZipFile | undefined
  try {
    zip = await openPromise(path, { autoClose: false })
    const entries = await Array.fromAsync(zip.eachEntry())
    checkEntries(entries)
    for (const entry of entries) if (!entry.fileName.endsWith('/')) await unpack(zip, entry, folder)
  } catch (error) {
    throw new Error(`Cannot unpack ${path}: ${messageOf(error)}`, { cause: error })
  } finally {
    zip?.close()
  }
}

/** yauzl has rejected absolute paths, and those with `..`. */
function checkEntries(entries: readonly Entry[]): void {
  if (sumOf(entries, (entry) => entry.uncompressedSize) > MAX_UNPACKED_BYTES)
    throw new Error(`its content is larger than ${formatBytes(MAX_UNPACKED_BYTES)}`)
  for (const { fileName, externalFileAttributes } of entries) {
    if (fileName.includes(':')) throw new Error(`${fileName} is no plain file on Windows`)
    if (((externalFileAttributes >>> 16) & FILE_TYPE) === SYMBOLIC_LINK)
      throw new Error(`${fileName} is a symbolic link`)
  }
}

/** yauzl checks the size, but not the checksum. */
async function unpack(zip: ZipFile, entry: Entry, folder: string): Promise<void> {
  const target = join(folder, entry.fileName)
  await mkdir(dirname(target), { recursive: true })
  const content = await zip.openReadStreamPromise(entry)
  let checksum = 0
  content.on('data', (chunk: Buffer) => (checksum = crc32(chunk, checksum)))
  await pipeline(content, createWriteStream(target, { flags: 'wx' }))
  if (checksum !== entry.crc32) throw new Error(`${entry.fileName} is damaged`)
}
