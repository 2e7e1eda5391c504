import assert from 'node:assert/strict'
import { test } from 'node:test'
import { murmur2 } from '@samsa/stdx'
import { partitionForKey } from './key-partitions.ts'

test("murmur2 equals the values of Kafka's own unit tests", () => {
  const vectors: [string, number][] = [
    ['21', -973932308],
    ['foobar', -790332482],
    ['a-little-bit-long-string', -985981536],
    ['a-little-bit-longer-string', -1486304829],
    ['lkjh234lh9fiuh90y23oiuhsafujhadof229phr9h19h89h8', -58897971],
    ['abc', 479470107],
  ]
  for (const [text, hash] of vectors) assert.equal(murmur2(Buffer.from(text)), hash, text)
})

test('a negative hash results in a valid partition', () => {
  assert.equal(partitionForKey(Buffer.from('21'), 10), (-973932308 & 0x7fffffff) % 10)
})
