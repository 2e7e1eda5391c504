import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings, Schema, Struct, valueAt } from '@samsa/connect'
import type { TransformPlugin, Value } from '@samsa/connect'

import { recordAt } from '../test/lake.ts'
import { copyValue, debeziumTransform, dmsTransform, kafkaMetadataTransform } from './transforms.ts'

/** The values at `paths` after the transform, or `dropped`. */
async function apply(
  plugin: TransformPlugin,
  value: Value,
  paths: string,
  properties = {},
): Promise<string> {
  // These transforms do not use their context.
  const transform = plugin.create(parseSettings(plugin.settings, properties), undefined as never)
  const record = await transform({ ...recordAt(7, value), timestamp: 9 })
  if (record === null) return 'dropped'
  return paths
    .split(' ')
    .map((path) => String(valueAt(record.value, path)))
    .join(' ')
}

const ROW = Schema.struct({ n: Schema.int32() })
const rowForms = [(n: number) => ({ n }), (n: number) => new Struct(ROW, [n])]

test("Debezium's event becomes its row, with its operation and table", async () => {
  const source = { db: 'd', schema: 's', table: 't' }
  for (const row of rowForms)
    for (const [op, expected] of Object.entries({ c: '2 I', r: '2 I', u: '2 U', d: '1 D' })) {
      const event = { op, source, ts_ms: 0, before: row(1), after: row(2) }
      assert.equal(
        await apply(debeziumTransform, event, 'n _cdc.op _cdc.target'),
        `${expected} s.t`,
      )
    }
  await assert.rejects(apply(debeziumTransform, { op: 't', source }, ''), /has no row/)
})

test('of the records of DMS only those for control are dropped, and no tombstone', async () => {
  for (const [operation, op] of Object.entries({ load: 'I', update: 'U', delete: 'D' }))
    assert.equal(await apply(dmsTransform, { data: {}, metadata: { operation } }, '_cdc.op'), op)
  assert.equal(await apply(dmsTransform, { metadata: { 'record-type': 'control' } }, ''), 'dropped')
  await assert.rejects(apply(dmsTransform, { metadata: {} }, ''), /with data and metadata/)
  for (const plugin of [debeziumTransform, dmsTransform, kafkaMetadataTransform])
    assert.equal(await apply(plugin, null, 'n'), 'null')
})

test('added fields stand beside those of the row', async () => {
  for (const row of rowForms) {
    const paths = 'n k_topic k_partition k_offset k_timestamp'
    assert.equal(
      await apply(kafkaMetadataTransform, row(1), paths, { field_name: 'k' }),
      '1 orders 0 7 9',
    )
    assert.equal(
      await apply(copyValue, row(1), 'n m', { 'source.field': 'n', 'target.field': 'm' }),
      '1 1',
    )
  }
})
