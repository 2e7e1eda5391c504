// Unpacks zip files (PKWARE's APPNOTE 6.3), without ZIP64 and encryption.
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { crc32, inflateRawSync } from 'node:zlib'
import { formatBytes, messageOf } from '@samsa/stdx'
import { ConnectError } from '../../data/errors.ts'

const MAX_UNPACKED_BYTES = 4 * 1024 ** 3
const END_OF_DIRECTORY = Buffer.from('PK\x05\x06', 'latin1')
const DIRECTORY_ENTRY = 0x02014b50
const [STORED, DEFLATED] = [0, 8]
const [FILE_TYPE, SYMBOLIC_LINK] = [0o170000, 0o120000]

interface Entry {
  readonly name: string
  readonly method: number
  readonly crc: number
  readonly byteLength: number
  readonly packed: Buffer
}

/**
 * Writes only plain files, only below `folder`, and replaces none. Rejects before the first write
 * if a name leads elsewhere, or if the content would be larger than 4 GiB.
 */
export async function unzip(path: string, folder: string): Promise<void> {
  try {
    for (const entry of readEntries(await readFile(path))) {
      const target = join(folder, entry.name)
      await mkdir(dirname(target), { recursive: true })
      await writeFile(target, unpack(entry), { flag: 'wx' })
    }
  } catch (error) {
    const reason = error instanceof RangeError ? 'it is damaged' : messageOf(error)
    throw new ConnectError(`Cannot unpack ${path}: ${reason}`)
  }
}

function readEntries(zip: Buffer): Entry[] {
  const end = zip.lastIndexOf(END_OF_DIRECTORY)
  if (end < 0) throw new Error('it is not a zip file, or is incomplete')
  const count = zip.readUInt16LE(end + 10)
  let at = zip.readUInt32LE(end + 16)
  if (count === 0xffff || at === 0xffffffff)
    throw new Error('it is a ZIP64 file. Unpack it, and install the folder')
  const entries: Entry[] = []
  let totalBytes = 0
  for (let index = 0; index < count; index++) {
    if (zip.readUInt32LE(at) !== DIRECTORY_ENTRY) throw new Error('it is damaged')
    const nameEnd = at + 46 + zip.readUInt16LE(at + 28)
    const name = zip.toString('utf8', at + 46, nameEnd).replaceAll('\\', '/')
    if (/^\/|:|\0|(^|\/)\.\.(\/|$)/.test(name))
      throw new Error(`${JSON.stringify(name)} would be outside of its folder`)
    if ((zip.readUInt16LE(at + 40) & FILE_TYPE) === SYMBOLIC_LINK)
      throw new Error(`${name} is a symbolic link`)
    if (zip.readUInt16LE(at + 8) & 1) throw new Error(`${name} is encrypted`)
    const byteLength = zip.readUInt32LE(at + 24)
    if ((totalBytes += byteLength) > MAX_UNPACKED_BYTES)
      throw new Error(`its content is larger than ${formatBytes(MAX_UNPACKED_BYTES)}`)
    const header = zip.readUInt32LE(at + 42)
    const start = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28)
    const packed = zip.subarray(start, start + zip.readUInt32LE(at + 20))
    const [method, crc] = [zip.readUInt16LE(at + 10), zip.readUInt32LE(at + 16)]
    if (!name.endsWith('/')) entries.push({ name, method, crc, byteLength, packed })
    at = nameEnd + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32)
  }
  return entries
}

function unpack({ name, method, crc, byteLength, packed }: Entry): Buffer {
  if (method !== STORED && method !== DEFLATED)
    throw new Error(`${name} has the compression method ${method}`)
  const bytes =
    method === STORED ? packed : inflateRawSync(packed, { maxOutputLength: byteLength || 1 })
  if (bytes.length !== byteLength || crc32(bytes) !== crc) throw new Error(`${name} is damaged`)
  return bytes
}
