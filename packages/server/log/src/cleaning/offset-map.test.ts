import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { BYTES_PER_SLOT, KEYS_TOGETHER, OffsetMap, offsetMapSlots } from './offset-map.ts'

function emptyMap(slots: number): OffsetMap {
  return new OffsetMap({
    table: new SharedArrayBuffer(slots * BYTES_PER_SLOT),
    slots,
    entries: 0,
    latestOffset: -1,
    marks: undefined,
  })
}

function find(map: OffsetMap, bytes: Uint8Array, at: number, length: number): number | undefined {
  map.ask(bytes, at, length)
  return map.results()[0]
}

test('it behaves like a Map: when nearly full, with offsets beyond 32 bits, and after its state was cloned', async () => {
  const operation = fc.record({ key: fc.nat(30), offset: fc.nat(2 ** 53 - 2) })
  await fc.assert(
    fc.property(
      fc.array(operation, { maxLength: 200 }),
      fc.constantFrom(37, 41, 1009),
      (operations, slots) => {
        const table = new SharedArrayBuffer(slots * BYTES_PER_SLOT)
        let map = new OffsetMap({ table, slots, entries: 0, latestOffset: -1, marks: undefined })
        const model = new Map<string, number>()
        for (const { key, offset } of operations) {
          const bytes = Buffer.from(`key ${key}`)
          assert.equal(find(map, bytes, 0, bytes.length), model.get(`${key}`) ?? -1)
          map.put(bytes, 0, bytes.length, offset)
          map.settle()
          model.set(`${key}`, offset)
          map = new OffsetMap({
            table,
            slots,
            entries: map.entries,
            latestOffset: map.latestOffset,
            marks: undefined,
          })
        }
        for (const [key, offset] of model) {
          const bytes = Buffer.from(`..key ${key}`)
          assert.equal(find(map, bytes, 2, bytes.length - 2), offset)
        }
        assert.equal(map.entries, model.size)
        assert.equal(map.latestOffset, operations.at(-1)?.offset ?? -1)
      },
    ),
  )
})

test('a key that occurs several times in one put has its last offset', () => {
  const map = emptyMap(2003)
  const offsets = Array.from({ length: 1500 }, (_, offset) => offset)
  for (const offset of offsets)
    map.put(Buffer.from(`${offset % 700}`), 0, `${offset % 700}`.length, offset)
  map.settle()
  assert.equal(map.entries, 700)
  assert.equal(map.latestOffset, 1499)
  for (let from = 0; from < 700; from += KEYS_TOGETHER) {
    const keys = Array.from(
      { length: Math.min(KEYS_TOGETHER, 700 - from) },
      (_, index) => from + index,
    )
    for (const key of keys) map.ask(Buffer.from(`${key}`), 0, `${key}`.length)
    const results = map.results()
    for (const [index, key] of keys.entries())
      assert.equal(results[index], key < 100 ? 1400 + key : 700 + key)
  }
})

test('the marks of the last offset of each key agree with the look-up', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20), { maxLength: 600 }), fc.nat(1000), (keys, firstOffset) => {
      const slots = 1009
      const marks = { bits: new SharedArrayBuffer(Math.ceil((keys.length + 1) / 8)), firstOffset }
      const map = new OffsetMap({
        table: new SharedArrayBuffer(slots * BYTES_PER_SLOT),
        slots,
        entries: 0,
        latestOffset: -1,
        marks,
      })
      for (const [index, key] of keys.entries())
        map.put(Buffer.from(`${key}`), 0, `${key}`.length, firstOffset + index)
      map.settle()
      for (const [index, key] of keys.entries()) {
        assert.ok(map.knows(firstOffset + index))
        assert.equal(map.isLatest(firstOffset + index), keys.lastIndexOf(key) === index)
      }
      assert.ok(!map.knows(firstOffset - 1) && !map.knows(firstOffset + keys.length))
      const half = keys.length >>> 1
      const isSuperseded = keys
        .slice(0, half)
        .every((key, index) => keys.lastIndexOf(key) !== index)
      assert.equal(map.isSuperseded(firstOffset, firstOffset + half - 1), isSuperseded)
    }),
  )
})

test('clearing forgets every key', () => {
  const map = emptyMap(101)
  const key = Buffer.from('k')
  map.put(key, 0, 1, 7)
  map.settle()
  map.clear()
  assert.equal(find(map, key, 0, 1), -1)
  assert.deepEqual([map.entries, map.latestOffset], [0, -1])
})

test('the number of slots is limited by the memory and by the possible number of keys', () => {
  assert.equal(offsetMapSlots(24 * 1000, 1e9, 0.9), 997)
  assert.ok(offsetMapSlots(128 * 1024 * 1024, 100, 0.9) < 400)
  for (const keys of [0, 1, 10, 12345]) {
    const slots = offsetMapSlots(128 * 1024 * 1024, keys, 0.9)
    assert.ok(Math.floor(slots * 0.9) >= keys, `${slots} slots for ${keys} keys`)
  }
})

test('the number of slots is the largest prime that fits', () => {
  assert.deepEqual(
    [3, 4, 9, 25, 49, 121].map((fitting) => offsetMapSlots(fitting * BYTES_PER_SLOT, 1e9, 0.9)),
    [3, 3, 7, 23, 47, 113],
  )
})

test('a search ends, whichever slot is the only empty one', () => {
  for (let first = 0; first < 20; first++) {
    const map = emptyMap(5)
    const keys = Array.from({ length: 5 }, (_, at) => Uint8Array.of(first + at))
    for (const [offset, key] of keys.slice(0, 4).entries()) map.put(key, 0, 1, offset)
    map.settle()
    assert.deepEqual(
      keys.map((key) => find(map, key, 0, 1)),
      [0, 1, 2, 3, -1],
    )
  }
})
