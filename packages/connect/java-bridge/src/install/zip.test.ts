import assert from 'node:assert/strict'
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { crc32, deflateRawSync } from 'node:zlib'
import { unzip } from './zip.ts'

interface Entry {
  readonly name: string
  readonly text?: string
  readonly mode?: number
  readonly crc?: number
  readonly byteLength?: number
}

function buildZip(entries: readonly Entry[]): Buffer {
  let [files, directory] = [Buffer.alloc(0), Buffer.alloc(0)]
  for (const { name, text = 'text', mode = 0o100644, crc, byteLength } of entries) {
    const packed = deflateRawSync(text)
    const record = Buffer.alloc(46)
    record.writeUInt32LE(0x02014b50)
    record.writeUInt16LE(8, 10)
    record.writeUInt32LE(crc ?? crc32(text), 16)
    record.writeUInt32LE(packed.length, 20)
    record.writeUInt32LE(byteLength ?? text.length, 24)
    record.writeUInt16LE(name.length, 28)
    record.writeUInt16LE(mode, 40)
    record.writeUInt32LE(files.length, 42)
    directory = Buffer.concat([directory, record, Buffer.from(name)])
    files = Buffer.concat([files, Buffer.from('PK\x03\x04'), Buffer.alloc(26), packed])
  }
  const end = Buffer.alloc(22)
  end.writeUInt32LE(0x06054b50)
  end.writeUInt16LE(entries.length, 10)
  end.writeUInt32LE(files.length, 16)
  return Buffer.concat([files, directory, end])
}

test('a zip is unpacked below its folder, or not at all', async () => {
  using scratch = mkdtempDisposableSync(join(tmpdir(), 'samsa-zip-'))
  const unpack = (zip: Buffer, folder: string): Promise<void> => {
    writeFileSync(join(scratch.path, 'a.zip'), zip)
    return unzip(join(scratch.path, 'a.zip'), join(scratch.path, folder))
  }
  const good = { name: 'lib/a.jar', text: 'jar'.repeat(100) }
  await unpack(buildZip([{ name: 'lib/' }, good, { name: 'a..b', text: '' }]), 'good')
  assert.equal(readFileSync(join(scratch.path, 'good/lib/a.jar'), 'utf8'), good.text)

  const unsafe: [Entry, RegExp][] = [
    ...['../b', 'a/../../b', '..\\b', '/b', 'C:b'].map((name): [Entry, RegExp] => [
      { name },
      /(invalid relative|absolute) path/,
    ]),
    [{ name: 'link', mode: 0o120777 }, /symbolic link/],
    [{ name: 'huge', byteLength: 2 ** 32 - 2 }, /larger than/],
    [{ name: 'lib/a:b' }, /no plain file/],
  ]
  for (const [entry, reason] of unsafe)
    await assert.rejects(unpack(buildZip([good, entry]), 'unsafe'), reason)
  assert.ok(!existsSync(join(scratch.path, 'unsafe')))

  await assert.rejects(unpack(buildZip([{ ...good, crc: 1 }]), 'crc'), /a.jar is damaged/)
  await assert.rejects(unpack(buildZip([{ ...good, byteLength: 9 }]), 'size'), /too many bytes/)
  await assert.rejects(unpack(buildZip([good, good]), 'twice'), /already exists/)
  await assert.rejects(unpack(buildZip([good]).subarray(0, -30), 'cut'), /truncated/)
})
