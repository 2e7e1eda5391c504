import assert from 'node:assert/strict'
import { test } from 'node:test'
import { buildBatch } from './batch-builder.ts'
import { RecordBatch } from './record-batch.ts'
import { encodeSchemaId, readFraming, readFramingAt } from './schema-id.ts'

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

test('a header applies only to its own part, for a broker as for a consumer', () => {
  const record = { key: encodeSchemaId(1), value: encodeSchemaId(2), timestamp: 0 }
  const rows = [
    { name: 'other', key: 1, value: 2 },
    { name: '__key_schema_id', key: 3, value: 2 },
    { name: '__value_schema_id', key: 1, value: 3 },
    { name: 'apicurio.key.encoding', key: undefined, value: 2 },
    { name: 'apicurio.value.encoding', key: 1, value: undefined },
  ]
  for (const { name, ...ids } of rows) {
    const headers = [{ key: name, value: encodeSchemaId(3) }]
    const cursor = new RecordBatch(buildBatch({}, [{ ...record, headers }])).cursor()
    assert.ok(cursor.next())
    for (const part of ['key', 'value'] as const) {
      const framing = readFramingAt(cursor, part)
      assert.equal(framing?.id, ids[part], `the ${part} with ${name}`)
      assert.deepEqual(readFraming(record[part], part, headers), framing)
    }
  }
})
