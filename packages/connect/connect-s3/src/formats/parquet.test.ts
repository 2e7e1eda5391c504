import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { DuckDBInstance } from '@duckdb/node-api'
import { Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { parquetFormat } from './parquet.ts'

const named = (name: string) => ({ name: `io.debezium.${name}` })
const numeric = Schema.struct(
  { scale: Schema.int32(), value: Schema.bytes() },
  named('data.VariableScaleDecimal'),
)
const zoned = Schema.string(named('time.ZonedTimestamp'))
const micros = Schema.int64(named('time.MicroTime'))

function write(mapping: 'exact' | 'confluent', field: Schema, value: Value): Uint8Array {
  const schema = Schema.struct({ field })
  const file = parquetFormat('none', mapping)(schema)
  file.prepare(schema, new Struct(schema, [value]))()
  return file.finish()
}

test('DuckDB reads logical types, or with the mapping of Confluent what stores them', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-parquet-'))
  const database = await (await DuckDBInstance.create()).connect()
  t.after(() => database.closeSync())
  await database.run("SET TimeZone = 'UTC'")
  const rows: [Schema, Value, exact: string, confluent: string][] = [
    [numeric, new Struct(numeric, [2, Buffer.of(99)]), '0.99', "{'scale': 2, 'value': c}"],
    [Schema.int32(named('time.Date')), -1, '1969-12-31', '-1'],
    [Schema.int32(named('time.Date')), 2_146_033_979, 'infinity', '2146033979'],
    [micros, 1n, '00:00:00.000001', '1'],
    [Schema.int64(named('time.Timestamp')), 1, '1970-01-01 00:00:00.001', '1'],
    [
      Schema.int64(named('time.Timestamp')),
      -9_223_372_036_832_400_000n,
      '-infinity',
      '-9223372036832400000',
    ],
    [
      Schema.int64({ logical: { kind: 'timestamp', unit: 'nanos' } }),
      1n,
      '1970-01-01 00:00:00.000000001',
      '1',
    ],
    [zoned, '9999-01-01T01:00+01:00', '9999-01-01 00:00:00+00', '9999-01-01T01:00+01:00'],
    [Schema.date(), new Date(-86_400_000), '1969-12-31', '1969-12-31'],
  ]
  for (const [index, [schema, value, exact, confluent]] of rows.entries())
    for (const mapping of ['exact', 'confluent'] as const) {
      const path = `${folder.path}/${mapping}${index}.parquet`
      writeFileSync(path, write(mapping, schema, value))
      const result = await database.runAndReadAll(`SELECT field::text FROM '${path}'`)
      assert.deepEqual(result.getRows(), [[{ exact, confluent }[mapping]]])
    }
})

test('a time that its column would change is an error with a way out', () => {
  const error = /value of field .*parquet\.type\.mapping=confluent/
  for (const text of ['2026-01-01T00:00:00.0000001Z', '+300000-01-01T00:00Z', 'soon'])
    assert.throws(() => write('exact', zoned, text), error)
  for (const count of [-1n, 86_400_000_001n])
    assert.throws(() => write('exact', micros, count), error)
})
