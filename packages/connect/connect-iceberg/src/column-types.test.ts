import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { currentSchema } from '@samsa/iceberg'
import { present } from '@samsa/stdx'
import { Lake, PLACE, recordAt } from '../test/lake.ts'

const named = (name: string) => ({ name: `io.debezium.${name}` })
const numeric = Schema.struct(
  { scale: Schema.int32(), value: Schema.bytes() },
  named('data.VariableScaleDecimal'),
)
const nanos = Schema.int64(named('time.NanoTimestamp'))

const FIELDS: [Schema, Value, type: string, cell: unknown][] = [
  [numeric, new Struct(numeric, [2, Buffer.of(0x9d)]), 'string', '-0.99'],
  [nanos, -1000n, 'timestamp', -1n],
  [Schema.string(named('time.IsoDate')), '1970-01-03Z', 'date', 2],
  [Schema.string(named('time.IsoTime')), '00:00:01Z', 'time', 1_000_000n],
  [Schema.string(named('time.ZonedTime')), '00:00:01+01:00', 'string', '00:00:01+01:00'],
  [
    Schema.int64({ logical: { kind: 'timestamp', unit: 'micros', isZoned: true } }),
    7n,
    'timestamptz',
    7n,
  ],
]
const schema = Schema.struct(FIELDS.map(([field], index) => [`f${index}`, field] as const))
const values = FIELDS.map(([, value]) => value)

async function write(lake: Lake, mapping: string, offset: number, row = values): Promise<void> {
  const more = { 'iceberg.tables.type-mapping': mapping, 'iceberg.tables.metadata-columns': '' }
  const task = lake.task({ more })
  await task.put([recordAt(offset, new Struct(schema, row), schema)])
  await task.close([PLACE])
}

test('logical types get their columns, and a finer time is an error', async () => {
  using lake = new Lake()
  await write(lake, 'exact', 0)
  const { metadata } = present(await lake.catalog.load('kafka.orders'), 'the table exists')
  assert.deepEqual(
    currentSchema(metadata).fields.map(({ type }) => type),
    FIELDS.map((field) => field[2]),
  )
  assert.deepEqual(await lake.rows(), [FIELDS.map((field) => field[3])])
  await write(lake, 'exact', 1, values.with(1, 1n))
  assert.match(lake.rejected.join(), /^1 .*f1 .*Cast/)
})

test('a table with columns for the stored values goes on getting those', async () => {
  using lake = new Lake()
  await write(lake, 'apache', 0)
  await write(lake, 'exact', 1)
  const [first, second] = await lake.rows()
  assert.deepEqual(first?.slice(1), values.slice(1))
  assert.deepEqual(second, first)
})
