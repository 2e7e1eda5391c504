import assert from 'node:assert/strict'
import { test } from 'node:test'
import { RecordPacker, RecordUnpacker } from './packed-records.ts'

test('headers that consecutive records share are packed once in each batch', () => {
  const shared = [{ key: 'k', value: 'v' }]
  const other = [{ key: 'k', value: 'w' }]
  const all = [shared, shared, other, other, undefined, undefined, shared]
  const packer = new RecordPacker()
  for (let batch = 0; batch < 2; batch++) {
    for (const headers of all)
      packer.add({ topic: 't', partition: 0, key: null, value: null, headers }, 0)
    assert.equal(packer.sizeBytes, 6)
    const unpacker = new RecordUnpacker(packer.take())
    assert.deepEqual(
      all.map(() => unpacker.next().headers[0]?.value?.toString()),
      ['v', 'v', 'w', 'w', undefined, undefined, 'v'],
    )
  }
})
