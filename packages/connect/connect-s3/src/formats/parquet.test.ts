import assert from 'node:assert/strict'
import { mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { DuckDBInstance } from '@duckdb/node-api'
import { Decimal, Schema, Struct } from '@samsa/connect'
import type { SinkRecord, Value } from '@samsa/connect'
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
  // The precision of the source's column does not change the unit.
  const units = await database.runAndReadAll(
    `SELECT logical_type FROM parquet_schema('${folder.path}/exact4.parquet') WHERE name = 'field'`,
  )
  assert.match(String(units.getRows()), /MICROS=MicroSeconds/)
})

test('a time that its column would change is an error with a way out', () => {
  const error = /value of field .*parquet\.type\.mapping=confluent/
  for (const text of ['2026-01-01T00:00:00.0000001Z', '+300000-01-01T00:00Z', 'soon'])
    assert.throws(() => write('exact', zoned, text), error)
  for (const count of [-1n, 86_400_000_001n])
    assert.throws(() => write('exact', micros, count), error)
})

const OMITTED = '__debezium_unavailable_value'

test('DuckDB reads a placeholder as null, and finds its field in a list', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-parquet-'))
  const database = await (await DuckDBInstance.create()).connect()
  t.after(() => database.closeSync())
  const columns = { text: Schema.string(), blob: Schema.bytes({ optional: true }) }
  const row = Schema.struct(columns, { name: 't.Value', optional: true })
  const event = Schema.struct(
    { before: row, after: row, op: Schema.string() },
    { name: 't.Envelope' },
  )
  const plain = Schema.struct(columns)
  const rows = [
    [OMITTED, null],
    ['a', Buffer.from(OMITTED)],
    ['b', null],
  ]
  const events = (op: string) =>
    rows.map((values) => new Struct(event, [null, new Struct(row, values), op]))
  async function read(values: Struct[], select: string): Promise<unknown[]> {
    const { schema } = values[0]!
    const file = parquetFormat('none', 'exact')(schema)
    for (const value of values)
      file.prepare(schema, value, { value, headers: [] } as Partial<SinkRecord> as SinkRecord)()
    writeFileSync(`${folder.path}/rows.parquet`, file.finish())
    const query = `SELECT concat_ws(' ', ${select}) FROM '${folder.path}/rows.parquet'`
    return (await database.runAndReadAll(query)).getRows().flat()
  }
  const nested = 'after.text, after.blob, __unavailable_fields::text'
  assert.deepEqual(await read(events('u'), nested), ['[text]', 'a [blob]', 'b'])
  assert.deepEqual(await read(events('c'), nested), [OMITTED, `a ${OMITTED}`, 'b'])
  const unwrapped = rows.toReversed().map((values) => new Struct(plain, values))
  const flat = nested.replaceAll('after.', '')
  assert.deepEqual(await read(unwrapped, flat), ['b', 'a [blob]', '[text]'])
  await assert.rejects(read(unwrapped.slice(0, 1), flat), /__unavailable_fields.* not found/)
})

test('-0 stays apart from 0 in a column of few values', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-parquet-'))
  const database = await (await DuckDBInstance.create()).connect()
  t.after(() => database.closeSync())
  const zeros = Array.from({ length: 20 }, (_, index) => (index % 2 === 0 ? 0 : -0))
  const path = `${folder.path}/zeros.parquet`
  writeFileSync(path, write('exact', Schema.array(Schema.float64()), zeros))
  const result = await database.runAndReadAll(`SELECT unnest(field) FROM '${path}'`)
  assert.deepEqual(result.getRows().flat(), zeros)
})

test('a decimal has all its bytes, also if it is 0', async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-parquet-'))
  const database = await (await DuckDBInstance.create()).connect()
  t.after(() => database.closeSync())
  const largest = `${'9'.repeat(36)}.99`
  const numbers = ['0.00', largest, `-${largest}`]
  const path = `${folder.path}/decimals.parquet`
  const decimals = numbers.map((text) => Decimal.parse(text))
  writeFileSync(path, write('exact', Schema.array(Schema.decimal(2)), decimals))
  const read = async (query: string) => (await database.runAndReadAll(query)).getRows().flat()
  assert.deepEqual(await read(`SELECT unnest(field)::text FROM '${path}'`), numbers)
  // DuckDB takes a decimal without bytes for 0, but Arrow rejects its file.
  assert.deepEqual(
    await read(`SELECT type, type_length FROM parquet_schema('${path}') WHERE name = 'element'`),
    ['FIXED_LEN_BYTE_ARRAY', '16'],
  )
})
