import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DescribeProducersResponse, encodeMessage } from '@samsa/protocol'
import { packedList } from './packed-list.ts'

const KEYS = ['producerId', 'lastSequence'] as const

function encode(activeProducers: readonly Record<(typeof KEYS)[number], number>[]): Buffer {
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, activeProducers }] }]
  return Buffer.concat(encodeMessage(DescribeProducersResponse, 0, { topics }))
}

for (const length of [0, 7, 8, 1000])
  test(`a list of ${length} items reads and encodes as its array does`, () => {
    const items = Array.from({ length }, (_, at) => ({
      producerId: 2 ** 52 + at,
      lastSequence: at - 1,
    }))
    const list = packedList(KEYS, length, items)
    assert.deepEqual([...list], items)
    assert.deepEqual(list.slice(), items)
    assert.deepEqual(encode(list), encode(items))
  })

test('a long list holds none of its items', () => {
  const items = Array.from({ length: 8 }, (_, producerId) => ({ producerId, lastSequence: 0 }))
  const list = packedList(KEYS, items.length, items)
  assert.notEqual(list[3], list[3])
})

test('an item gets its other fields from the function', () => {
  const items = Array.from({ length: 8 }, (_, id) => ({ id, name: `${id}` }))
  const list = packedList(['id'], items.length, items, (index) => ({ name: `${index}` }))
  assert.deepEqual([...list], items)
})
