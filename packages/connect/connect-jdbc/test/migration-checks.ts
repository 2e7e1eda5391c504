// What a sink does when the table or the documents behind change capture change their shape.
import assert from 'node:assert/strict'
import { Decimal, Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import type { Check, Entry } from './rig.ts'

type Fields = Record<string, readonly [Schema, Value]>

const optional = { optional: true }
const int = (value: number) => [Schema.int32(), value] as const
const text = (value: string) => [Schema.string(), value] as const
const TOLERANT = { 'errors.tolerance': 'all' }
const FIXED = { ...TOLERANT, 'schema.evolution': 'none' }

function struct(fields: Fields, name?: string): Struct {
  const entries = Object.entries(fields)
  const schemas = entries.map(([field, [schema]]) => [field, schema] as const)
  return new Struct(
    Schema.struct(schemas, { name }),
    entries.map(([, [, value]]) => value),
  )
}

/** A row as ExtractNewRecordState leaves it. */
function row(key: Fields | number, values: Fields = {}, partition = 0): Entry {
  const keys = typeof key === 'number' ? { id: int(key) } : key
  const value = struct({ ...keys, ...values }, 't.Value')
  return [struct(keys, 't.Key'), value, { originalPartition: partition }]
}

/** A document as ExtractNewDocumentState leaves it. */
function document(id: number, fields: Fields, replaces = '*'): Entry {
  const headers = [{ key: '__samsa.replaces', schema: Schema.string(), value: replaces }]
  return [id, struct(fields), { headers }]
}

export const migrationChecks: Readonly<Record<string, Check>> = {
  async 'a dropped column becomes NULL, also after a restart, and own columns stay'(rig) {
    await rig.sql('CREATE TABLE $t (id INT PRIMARY KEY, a INT, b INT DEFAULT 5, own INT)')
    await (
      await rig.sink(FIXED)
    )([1, 2, 3].map((id) => row(id, { a: int(1), b: int(1) })))
    await rig.sql('UPDATE $t SET own = 7')
    const stored = rig.committed
    await (
      await rig.sink({ ...FIXED, 'absent.field.mode': 'keep' })
    )([row(2, { a: int(2) })])
    await (
      await rig.sink({ ...FIXED, 'field.exclude.list': 'B' })
    )([row(3, { a: int(2) })])
    rig.committed = stored
    const put = await rig.sink(FIXED)
    await put([row(1, { a: int(2) }), row(4, { a: int(2) })])
    assert.deepEqual(await rig.rows(), ['1|2|null|7', '2|2|1|7', '3|2|1|7', '4|2|null|null'])
    await rig.sql('ALTER TABLE $t DROP COLUMN b')
    await put([row(1, { a: int(3) })])
    assert.equal((await rig.rows())[0], '1|3|7')
  },

  async 'a required column can be renamed, or the task stops until the copy has changed'(rig) {
    await (
      await rig.sink()
    )([row(1, { old: text('a') })])
    const renamed = [row(1, { new: text('b') })]
    await assert.rejects((await rig.sink(FIXED))(renamed), /has no column new: add it/)
    if (rig.product === 'sqlite') {
      await assert.rejects((await rig.sink(TOLERANT))(renamed), /column old .* Drop or rename it/)
      await rig.sql('ALTER TABLE $t DROP COLUMN old')
    }
    await (
      await rig.sink(TOLERANT)
    )(renamed)
    assert.deepEqual(await rig.rows(), [rig.product === 'sqlite' ? '1|b' : '1|null|b'])
  },

  async 'a partition that lags behind an added column does not lack it'(rig) {
    await rig.sql('CREATE TABLE $t (id INT PRIMARY KEY, added INT NOT NULL DEFAULT 5)')
    await (
      await rig.sink(FIXED)
    )([row(1), row(2, { added: int(6) }), row(3, {}, 1)])
    assert.deepEqual(await rig.rows(), ['1|5', '2|6', '3|5'])
  },

  async 'columns are widened and lose NOT NULL, and keep their defaults'(rig) {
    const time = rig.product === 'postgresql' ? 'TIMESTAMP(3)' : 'DATETIME(3)'
    const decimal = rig.product === 'sqlite' ? 'TEXT' : 'DECIMAL(4, 1)'
    await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, n INT DEFAULT 5, d ${decimal}, t ${time},
      r VARCHAR(9) ${rig.product === 'sqlite' ? '' : 'NOT NULL'} DEFAULT 'x')`)
    const digits = (precision: number, scale: number) =>
      Schema.decimal(scale, { parameters: { 'connect.decimal.precision': `${precision}` } })
    const narrow = row(1, {
      n: int(1),
      d: [digits(4, 1), Decimal.parse('1.5')],
      t: [Schema.int64({ name: 'io.debezium.time.Timestamp' }), 1n],
      r: text('a'),
    })
    const wide = row(
      { id: [Schema.int64(), 2n ** 40n] },
      {
        n: [Schema.int64(), 2n ** 40n],
        d: [digits(9, 3), Decimal.parse('12345.678')],
        t: [Schema.int64({ name: 'io.debezium.time.MicroTimestamp' }), 1n],
        r: [Schema.string(optional), null],
      },
    )
    if (rig.product !== 'sqlite')
      await assert.rejects((await rig.sink(FIXED))([narrow, wide]), /from int32 to int64.* bigint/)
    await (
      await rig.sink(TOLERANT)
    )([narrow, wide, narrow])
    await rig.sql('INSERT INTO $t (id) VALUES (2)')
    assert.deepEqual((await rig.rows()).slice(1), [
      '2|5|null|null|x',
      '1099511627776|1099511627776|12345.678|1970-01-01 00:00:00.000001|null',
    ])
  },

  async 'a timestamp that gains or loses its zone stops the task'(rig) {
    if (rig.product !== 'postgresql') return
    const local = row(1, { t: [Schema.int64({ name: 'io.debezium.time.MicroTimestamp' }), 1n] })
    const zoned = row(2, {
      t: [Schema.string({ name: 'io.debezium.time.ZonedTimestamp' }), '2024-02-29T12:00:00Z'],
    })
    await assert.rejects((await rig.sink(TOLERANT))([local, zoned]), /Change it to timestamptz/)
    await rig.sql('ALTER TABLE $t ALTER t TYPE timestamptz')
    const put = await rig.sink(TOLERANT)
    await put([zoned])
    await assert.rejects(put([local]), /and the copy has timestamp with time zone/)
  },

  async 'another kind of type stops the task after the earlier records'(rig) {
    const entries = [row(1, { v: int(7) }), row(2, { v: text('007') })]
    const problem = /column v .* from int32 to string.*Change it to/
    await assert.rejects((await rig.sink(TOLERANT))(entries), problem)
    assert.deepEqual([await rig.rows(), rig.committed[0]?.offset], [['1|7'], 1])
    await assert.rejects((await rig.sink(TOLERANT))(entries.slice(1)), problem)
    await rig.sql(
      rig.product === 'sqlite'
        ? 'ALTER TABLE $t RENAME v TO w; ALTER TABLE $t ADD v TEXT; UPDATE $t SET v = w; ALTER TABLE $t DROP w'
        : `ALTER TABLE $t ${rig.product === 'postgresql' ? 'ALTER v TYPE' : 'MODIFY v'} TEXT`,
    )
    await (
      await rig.sink(TOLERANT)
    )([entries[1]!, row(3, { v: int(3) })])
    assert.deepEqual(await rig.rows(), ['1|7', '2|007', '3|3'])
  },

  async 'a longer text, a larger number or a new label is no dead letter'(rig) {
    if (rig.product === 'sqlite') return
    const isPostgresql = rig.product === 'postgresql'
    if (isPostgresql) await rig.sql("CREATE TYPE $t_kind AS ENUM ('a')")
    const kind = isPostgresql ? '$t_kind' : "ENUM ('a')"
    await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, v VARCHAR(3), n SMALLINT, k ${kind})`)
    const fields = { v: text('a'), n: int(1), k: text('a') }
    for (const grown of [{ v: text('longer') }, { n: int(100_000) }, { k: text('b') }]) {
      const entries = [row(1, fields), row(1, { ...fields, ...grown })]
      await assert.rejects((await rig.sink(TOLERANT))(entries), /offset 1: .*Give the column/)
    }
    assert.deepEqual(rig.reported, [])
  },

  async 'a plain record with the name of a change event keeps the columns that it lacks'(rig) {
    const values = [{ a: int(1), b: [Schema.int32(optional), 1] }, { a: int(2) }] as Fields[]
    await (
      await rig.sink()
    )(values.map((fields) => [1, struct(fields, 'mail.Envelope')]))
    assert.deepEqual(await rig.rows(), ['1|2|1'])
  },

  async 'a key that gains, loses or swaps a column, or is dropped, stops the task'(rig) {
    const fields = { id: int(1), a: int(1), b: int(1) }
    const { id, a, b } = fields
    await (
      await rig.sink()
    )([row({ id, a }, fields)])
    const stored = rig.committed
    const other = { ...fields, b: int(2) }
    const keyless: Entry = [null, row(1, other)[1]]
    const entries = [row({ id, a, b }, other), row({ id }, other), row({ id, b }, other), keyless]
    for (const entry of [...entries, [entries[1]![0], null] as const]) {
      rig.committed = stored
      await assert.rejects((await rig.sink(TOLERANT))([entry]), /has the key \(id, a\), but/)
    }
    const byValue = { 'primary.key.mode': 'record_value', 'primary.key.fields': 'id,a' }
    await assert.rejects((await rig.sink(byValue))([entries[0]!]), /in primary.key.fields/)
    assert.deepEqual([await rig.rows(), rig.reported], [['1|1|1'], []])
    await rig.sql(`DROP TABLE $t; CREATE TABLE $t (id INT, a INT, b INT, PRIMARY KEY (b, a, id));
      INSERT INTO $t VALUES (1, 1, 1)`)
    const grown = [row({ id, a, b: other.b })]
    rig.partitionCount = 2
    await assert.rejects((await rig.sink())(grown), /moves rows to other partitions/)
    rig.partitionCount = 1
    await (
      await rig.sink()
    )(grown)
    assert.deepEqual((await rig.rows()).sort(), ['1|1|1', '1|1|2'])
  },

  async 'a document empties the columns that it replaces, and a plain record none'(rig) {
    const number = (value: number) => [Schema.int32(optional), value] as const
    const all = { a: number(1), b_x: number(1), b_y: number(1) }
    await (
      await rig.sink()
    )([1, 2, 3].map((id) => document(id, all)))
    await (
      await rig.sink()
    )([
      document(1, { a: [Schema.int64(optional), 2n ** 40n] }),
      document(2, { b_x: number(2) }, 'b=b_'),
      [3, struct({ a: number(3) })],
    ])
    assert.deepEqual(await rig.rows(), ['1|1099511627776|null|null', '2|1|2|null', '3|3|1|1'])
  },
}
