import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { SmallMap } from './small-map.ts'

const KEYS = ['', 'a', 'b']
const step = fc.record({
  action: fc.constantFrom('set', 'set', 'set', 'delete', 'delete', 'clear'),
  key: fc.constantFrom(...KEYS),
  value: fc.nat(2),
})

test('a small map equals a map', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 30, size: 'max' }), (steps) => {
      const map = new SmallMap<string, number>()
      const model = new Map<string, number>()
      for (const { action, key, value } of steps) {
        if (action === 'delete') assert.equal(map.delete(key), model.delete(key))
        else for (const changed of [map, model]) changed[action](key, value)
        assert.deepEqual(read(map), read(model))
        assert.deepEqual(read(new SmallMap(model)), read(model))
      }
    }),
  )
})

function read(map: ReadonlyMap<string, number>): unknown {
  const visited: unknown[] = []
  map.forEach((value, key) => visited.push([key, value]))
  const found = KEYS.map((key) => [map.has(key), map.get(key)])
  return [map.size, [...map], [...map.keys()], [...map.values()], visited, found]
}
