import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { Prng } from '@samsa/stdx'
import { encodeLz4Block, encodeSnappyBlock } from './block-encoders.ts'
import { lz4Module, snappyModule } from './native.ts'

const snappy = snappyModule() ?? assert.fail('snappy is not installed')
const lz4 = lz4Module() ?? assert.fail('lz4-napi is not installed')
const target = Buffer.alloc(80_000)

/** Random bytes, and repetitions of any length and distance. */
function randomInput(random: Prng, size: number): Buffer {
  const input = Buffer.alloc(size)
  for (let at = 0; at < size;) {
    const end = Math.min(size, at + 1 + random.below(2 ** random.below(11)))
    const distance = random.below(2) * Math.min(at, random.below(2 ** random.below(17)))
    for (; at < end; at++) input[at] = distance ? (input[at - distance] ?? 0) : random.below(256)
  }
  return input
}

test('the native codecs decode our blocks', () => {
  const random = new Prng(1)
  for (let round = 1; round <= 300; round++) {
    const input = randomInput(random, round % 6 === 0 ? 65_536 : round)
    const block = target.subarray(0, encodeSnappyBlock(input, target))
    assert.deepEqual(snappy.uncompressSync(block), input)
    target.writeUInt32LE(input.length)
    const length = encodeLz4Block(input, target.subarray(4))
    assert.deepEqual(lz4.uncompressSync(target.subarray(0, 4 + length)), input)
    assert.equal(encodeLz4Block(input, target.subarray(0, random.below(length))), 0)
  }
})

test("our blocks are about as small as the native codecs'", () => {
  const text = readFileSync(new URL('lz4.ts', import.meta.url))
  assert.ok(encodeSnappyBlock(text, target) < 1.1 * snappy.compressSync(text).length)
  assert.ok(encodeLz4Block(text, target) < 1.1 * lz4.compressSync(text).length)
})
