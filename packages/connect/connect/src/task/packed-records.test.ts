import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { RecordPacker, RecordUnpacker } from './packed-records.ts'

const data = fc.option(fc.oneof(fc.string(), fc.string({ unit: 'binary' }), fc.uint8Array()))
const record = fc.record({
  topic: fc.constantFrom('a', 'b'),
  partition: fc.nat(),
  offset: fc.maxSafeNat(),
  timestamp: fc.maxSafeNat(),
  key: data,
  value: data,
  headers: fc.array(fc.record({ key: fc.string(), value: data }), { maxLength: 2 }),
})
const bytesOf = (given: string | Uint8Array | null): Buffer | null =>
  given === null ? null : Buffer.from(given)

test('records arrive unchanged, also when the packer is used again', async () => {
  const packer = new RecordPacker()
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      for (const input of records) packer.add(input, input.timestamp, input.offset)
      const unpacker = new RecordUnpacker(structuredClone(packer.take()))
      for (const input of records) {
        const headers = input.headers.map(({ key, value }) => ({ key, value: bytesOf(value) }))
        assert.deepEqual(unpacker.next(), {
          ...input,
          key: bytesOf(input.key),
          value: bytesOf(input.value),
          headers,
        })
      }
    }),
  )
})
