import assert from 'node:assert/strict'
import { test } from 'node:test'
import { gunzipSync, gzipSync, zstdCompressSync, zstdDecompressSync } from 'node:zlib'
import { decompress } from './codec.ts'
import { DecompressionBuffer } from './decompression-buffer.ts'
import { offerSystemCodecs } from './system-codecs.ts'
import { zlibChunks } from './zlib-chunks.ts'
import { reusedDecompressor } from './zlib-engine.ts'

const text = Buffer.from(Array.from({ length: 60 }, (_, index) => index * 7919).join(',"id":'))

for (const [codec, pack, unpack] of [
  ['gzip', gzipSync, gunzipSync],
  ['zstd', zstdCompressSync, zstdDecompressSync],
] as const) {
  const packed = pack(text)

  test(`${codec}: a reused engine accepts no more than a new one, and forgets each input`, () => {
    const reused = reusedDecompressor(codec)
    assert.ok(reused)
    const target = Buffer.alloc(4 * text.length)
    const check = (source: Buffer, room = target.length): number => {
      const length = reused(source, target.subarray(0, room))
      if (length >= 0) assert.deepEqual(target.subarray(0, length), unpack(source))
      assert.deepEqual(target.subarray(0, reused(packed, target.fill(0))), text)
      return length
    }
    for (let at = 1; at < packed.length; at++) {
      assert.equal(check(packed.subarray(0, at)), -1)
      check(Buffer.from(packed.with(at, packed[at]! ^ (1 << (at % 8)))))
    }
    for (const room of [1, text.length - 1, text.length]) assert.equal(check(packed, room), -1)
    assert.equal(check(Buffer.concat([packed, Buffer.from('more')])), -1)
  })

  test(`${codec}: a runtime without Node's private engine reads the same chunks`, () => {
    const read = (source: Buffer) => [...zlibChunks(codec, source, 100, () => undefined)]
    const chunks = read(Buffer.concat([packed, packed]))
    assert.ok(chunks.every(({ length }) => length <= 100))
    assert.deepEqual(Buffer.concat(chunks), Buffer.concat([text, text]))
    assert.throws(() => read(packed.subarray(0, -9)), { fault: 'truncated' })
  })

  test(`${codec}: without a system library, much data is written into reused memory`, (context) => {
    offerSystemCodecs(() => undefined)
    context.after(() => offerSystemCodecs(undefined))
    const options = { maxBytes: 2 ** 20, into: new DecompressionBuffer() }
    const much = Buffer.alloc(600_000, text)
    const output = decompress(codec, pack(much), options)
    assert.ok(output.equals(much) && output.buffer === options.into.bytes.buffer)
    const twice = decompress(codec, Buffer.concat([packed, packed]), options)
    assert.deepEqual(twice, Buffer.concat([text, text]))
    assert.throws(() => decompress(codec, packed.subarray(0, -9), options), { fault: 'truncated' })
  })
}
