import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readFraming } from './schema-id.ts'

function read(hex: string, expectsSchema = false): unknown {
  const framing = readFraming(Buffer.from(hex, 'hex'), 'value', [], expectsSchema)
  return framing?.id === undefined ? framing?.message.match(/Apicurio|Glue/)?.[0] : framing.id
}

test('bytes that only resemble a framing have none', () => {
  const uuid = 'ab'.repeat(16)
  for (const hex of ['', '0000000000000007', '00'.repeat(9), `0301${uuid}`, `0300${uuid.slice(2)}`])
    assert.equal(read(hex), undefined, hex)
  assert.equal(read(`0305${uuid}`), 'Glue')
  assert.equal(read('00000000000007ffff', true), 'Apicurio')
})

test('the id 0 counts only where a schema is expected', () => {
  assert.deepEqual([read('000000000000080000'), read('000000000000080000', true)], [undefined, 0])
})
