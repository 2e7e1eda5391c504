import assert from 'node:assert/strict'
import { Decimal, Schema, Struct, toJsonText } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { Prng } from '@samsa/stdx'
import type { Check, Entry } from './rig.ts'

const optional = { optional: true }
const itemSchema = Schema.struct(
  { name: Schema.string(optional), qty: Schema.int32(optional) },
  optional,
)
const sourceSchema = Schema.struct({ table: Schema.string() })
const logSchema = Schema.struct({ lsn: Schema.int64() })
const eventSchema = Schema.struct({
  before: itemSchema,
  after: itemSchema,
  source: sourceSchema,
  op: Schema.string(),
})

export const item = (name: string | null, qty: number | null = null): Struct =>
  new Struct(itemSchema, [name, qty])

function row(fields: Record<string, [Schema, Value]>): Struct {
  const entries = Object.entries(fields)
  return new Struct(
    Schema.struct(entries.map(([name, [schema]]) => [name, schema] as const)),
    entries.map(([, [, value]]) => value),
  )
}

const loggedSchema = Schema.struct({
  before: itemSchema,
  after: itemSchema,
  source: logSchema,
  op: Schema.string(),
})
export const IMPATIENT = { 'constraint.wait.ms': '0' }

/** An update or delete from PostgreSQL's log. */
export function logged(topic: string, lsn: number, id: number, after: Value): Entry {
  const source = new Struct(logSchema, [BigInt(lsn)])
  const value = new Struct(loggedSchema, [null, after, source, after === null ? 'd' : 'u'])
  return [id, value, { topic, originalTopic: topic }]
}

/** What a sink must do on every database. */
export const sinkChecks: Readonly<Record<string, Check>> = {
  async 'fields of a primary key without a mode cause a warning'(rig) {
    const config = { 'insert.mode': 'insert', 'delete.enabled': 'false', 'pk.fields': 'id' }
    await rig.sink(config)
    assert.equal(rig.warnings.size, 0)
    await rig.sink({ ...config, 'primary.key.mode': 'none' })
    assert.match([...rig.warnings.values()].join(), /no effect.*primary.key.mode/)
  },

  async 'the database does not guess a time from the digits of another type'(rig) {
    // SQLite stores them as they are.
    if (rig.product === 'sqlite') return
    const timestamp = rig.product === 'postgresql' ? 'TIMESTAMP' : 'DATETIME'
    await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, d DATE, t TIME, at ${timestamp})`)
    const clock = new Date('1970-01-01T10:11:12Z')
    for (const rounds of ['false', 'true'])
      for (const [name, schema, value] of [
        ['d', Schema.int32(), 20_101],
        ['t', Schema.int32(), 120_000],
        ['at', Schema.int64(), 1_712_011_200n],
        ['d', Schema.time(), clock],
        ['at', Schema.time(), clock],
      ] as const) {
        const put = await rig.sink({ 'rounding.enabled': rounds })
        await assert.rejects(
          put([[1, row({ [name]: [schema, value] })]]),
          new RegExp(`column ${name} .* would misread`),
        )
      }
    const put = await rig.sink()
    await put([[1, row({ d: [Schema.int32(), 20_240_131], t: [Schema.time(), clock] })]])
    assert.deepEqual(await rig.rows(), ['1|2024-01-31|10:11:12|null'])
  },

  async 'the bytes of a decimal without its scale are not taken for a number'(rig) {
    if (rig.product === 'sqlite') return
    await rig.sql('CREATE TABLE $t (id INT PRIMARY KEY, price DECIMAL(9, 2), rate FLOAT)')
    // 125.94, and also the text 12.
    const unscaled = Buffer.of(0x31, 0x32)
    for (const name of ['price', 'rate']) {
      const put = await rig.sink()
      await assert.rejects(put([[1, row({ [name]: [Schema.bytes(), unscaled] })]]), /misread bytes/)
    }
    assert.deepEqual(await rig.rows(), [])
  },

  async 'a logical type of Avro gets its column, and fills an older one as it is stored'(rig) {
    const micros = Schema.int64({ logical: { kind: 'timestamp', unit: 'micros' } })
    const optionalMicros = { ...micros, optional: true }
    const id = Schema.bytes({ optional: true, logical: { kind: 'uuid' } })
    await rig.sql('CREATE TABLE $t (id int PRIMARY KEY, earlier bigint)')
    const put = await rig.sink()
    await put([
      [
        1,
        row({
          earlier: [micros, -1n],
          added: [optionalMicros, -1n],
          token: [id, Buffer.alloc(16, 0xab)],
        }),
      ],
    ])
    assert.deepEqual(await rig.rows(), [
      '1|-1|1969-12-31 23:59:59.999999|abababab-abab-abab-abab-abababababab',
    ])
    const day = Schema.string({ optional: true, logical: { kind: 'date', unit: 'days' } })
    await assert.rejects(put([[2, row({ born: [day, '2026-02-30'] })]]), /born is invalid/)
  },

  async 'each type comes back unchanged through the source, also as a default'(rig) {
    const fields: Record<string, [Schema, Value]> = {
      small: [Schema.int16(), -300],
      big: [Schema.int64(), 9_007_199_254_740_993n],
      ratio: [Schema.float32(), Math.fround(0.1)],
      weight: [Schema.float64(), 1e300],
      text: [Schema.string(), `é😀 '"\\ ? $1 {a,b}\n`],
      word: [Schema.string(), 'NULL'],
      bytes: [Schema.bytes(), Buffer.of(0, 39, 92, 255)],
      price: [Schema.decimal(8), Decimal.parse('-12345678901234567890.00000001')],
      tiny: [Schema.decimal(8), Decimal.parse('0.00000001')],
      day: [Schema.date(), new Date('1500-02-28')],
      time: [Schema.time(), new Date(45_296_789)],
      at: [Schema.timestamp(), new Date(-1500)],
    }
    const withDefaults = Object.entries(fields).map(([name, [schema, value]]) => [
      name,
      [{ ...schema, defaultValue: value }, value],
    ])
    await (
      await rig.sink()
    )([[1, row(Object.fromEntries(withDefaults))]])
    await rig.sql('INSERT INTO $t (id) VALUES (2)')
    const read = await (await rig.source({ mode: 'bulk' }))()
    const textOf = (struct: Value): string => toJsonText((struct as Struct).schema, struct)
    assert.deepEqual(
      read.map(({ value }) => textOf(value)),
      [1, 2].map((id) => textOf(row({ id: [Schema.int32(), id], ...fields }))),
    )
  },

  async 'a batch has the result of its changes in order'(rig) {
    const [random, expected] = [new Prng(1), new Map<number, string>()]
    for (const mode of ['upsert', 'update', 'insert', 'upsert']) {
      const put = await rig.sink({ 'insert.mode': mode, 'batch.size': '40' })
      const entries = Array.from({ length: 100 }, (_, qty): Entry => {
        const id = random.between(10, 40)
        const deletes = random.chance(0.2) || (mode === 'insert' && expected.has(id))
        if (deletes) expected.delete(id)
        else if (mode !== 'update' || expected.has(id)) expected.set(id, `${id}|${mode}|${qty}`)
        return [id, deletes ? null : item(mode, qty)]
      })
      await put(entries)
      assert.deepEqual(await rig.rows(), [...expected.values()].sort())
    }
  },

  async 'a unique value can move between rows within a batch'(rig) {
    await rig.sql(
      "CREATE TABLE $t (id INT PRIMARY KEY, name VARCHAR(9) UNIQUE, qty INT); INSERT INTO $t VALUES (1, 'x', 0)",
    )
    await (
      await rig.sink()
    )([
      [1, item('y')],
      [2, item('x')],
      [1, item('z')],
    ])
    assert.deepEqual(await rig.rows(), ['1|z|null', '2|x|null'])
  },

  async 'a delete cascades as it did in the source, and an upsert overwrites no other row'(rig) {
    await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, name VARCHAR(9) UNIQUE, qty INT, FOREIGN KEY (qty) REFERENCES $t (id) ON DELETE CASCADE);
      INSERT INTO $t VALUES (1, 'a', NULL), (2, 'b', NULL), (3, 'c', 1), (4, 'd', 3)`)
    const put = await rig.sink()
    // So many runs would be condensed in a table without constraints.
    const noise = Array.from({ length: 20 }, (_, n): Entry => [9, n % 2 ? null : item('n')])
    // In another order this would lose row 4, and violate no constraint.
    await put([...noise, [3, item('c', 2)], [1, null]])
    await put([...noise, [5, item('a', 4)], [2, item('b')]])
    const expected = ['2|b|null', '3|c|2', '4|d|3', '5|a|4']
    assert.deepEqual(await rig.rows(), expected)
    const impatient = await rig.sink(IMPATIENT)
    await assert.rejects(impatient([[6, item('b', 5)]]), /offset 0: .*drop the index/)
    assert.deepEqual(await rig.rows(), expected)
  },

  async 'tables with foreign keys follow the order of the source, or wait for each other'(rig) {
    const [parent, child] = [`${rig.table}p`, rig.table]
    await rig.sql(`CREATE TABLE $tp (id INT PRIMARY KEY, name TEXT, qty INT);
      CREATE TABLE $t (id INT PRIMARY KEY, name TEXT, qty INT, FOREIGN KEY (qty) REFERENCES $tp (id) ON DELETE CASCADE)`)
    const put = await rig.sink()
    await put([logged(child, 3, 1, item('a', 1))])
    assert.match(rig.warnings.get('constraint') ?? '', /waits/)
    await put([logged(parent, 1, 1, item('p')), logged(parent, 2, 2, item('q'))])
    assert.deepEqual([await rig.rows(), rig.warnings.get('constraint')], [['1|a|1'], undefined])
    await put([
      logged(parent, 5, 1, null),
      logged(child, 4, 1, item('__debezium_unavailable_value', 2)),
    ])
    assert.deepEqual(await rig.rows(), ['1|a|2'])
    const orphan = [logged(child, 6, 2, item('b', 7))]
    await assert.rejects((await rig.sink(IMPATIENT))(orphan), /replica.mode/)
    await (
      await rig.sink({ 'replica.mode': 'true' })
    )(orphan)
    assert.deepEqual(await rig.rows(), ['1|a|2', '2|b|7'])
  },

  async 'the database computes generated columns, and records without effect are reported'(rig) {
    await rig.sql(
      'CREATE TABLE $t (id INT PRIMARY KEY, qty INT GENERATED ALWAYS AS (length(name)) STORED, name VARCHAR(9))',
    )
    await (
      await rig.sink()
    )([
      [1, item('a', 1)],
      [2, item('a', 1)],
      [1, item('ab', 2)],
    ])
    const put = await rig.sink({ 'insert.mode': 'update', 'delete.enabled': 'false' })
    await put([
      [2, item('abc', 3)],
      [3, item('a', 1)],
      [1, null],
    ])
    assert.deepEqual(
      [await rig.rows(), rig.skipped.sort()],
      [
        ['1|2|ab', '2|3|abc'],
        [1, 2],
      ],
    )
  },

  async 'a column without a time zone rejects a time with an offset'(rig) {
    if (rig.product !== 'postgresql') return
    for (const [type, time] of [
      ['TIMESTAMP', '2024-06-15T10:00:00'],
      ['TIME', '10:00:00.5'],
    ]) {
      await rig.sql(
        `DROP TABLE IF EXISTS $t; CREATE TABLE $t (id INT PRIMARY KEY, name ${type}, qty INT)`,
      )
      const put = await rig.sink()
      for (const utc of ['', 'Z', '+00:00']) await put([[1, item(`${time}${utc}`)]])
      await assert.rejects(put([[1, item(`${time}-03:30`)]]), /column name .* drop the offset/)
    }
  },

  async 'a column that would round a value rejects it'(rig) {
    const micros = Schema.int64({ name: 'io.debezium.time.MicroTimestamp' })
    const timestamp = rig.product === 'postgresql' ? 'TIMESTAMP' : 'DATETIME'
    const cases: [type: string, Schema, exact: Value, rounded: Value][] = [
      ['DOUBLE PRECISION', Schema.int64(), 2n ** 60n, 2n ** 53n + 1n],
      [
        'DECIMAL(30, 2)',
        Schema.decimal(20),
        Decimal.parse('1.50000'),
        Decimal.parse('1.00000000000000000001'),
      ],
      ['DECIMAL(9, 2)', Schema.float64(), 19.99, 19.999],
      ['FLOAT(24)', Schema.float64(), 0.1, 0.123_456_789],
      ['FLOAT(24)', Schema.float64(), 1_048_576.2, 16_777_217],
      [`${timestamp}(3)`, micros, 1000n, 1001n],
      ['DATE', micros, 86_400_000_000n, 1n],
    ]
    // SQLite stores the others exactly.
    for (const [type, schema, exact, rounded] of rig.product === 'sqlite'
      ? cases.slice(0, 2)
      : cases) {
      await rig.sql(`CREATE TABLE $t (id INT PRIMARY KEY, amount ${type})`)
      const entries = [exact, rounded].map((value, id): Entry => [
        id,
        row({ amount: [schema, value] }),
      ])
      await assert.rejects((await rig.sink())(entries), /offset 1: The column amount .*would round/)
      await (
        await rig.sink({ 'rounding.enabled': 'true' })
      )(entries)
      await rig.sql('DROP TABLE $t')
    }
  },

  async 'close and compound keys stay apart'(rig) {
    const key = (big: bigint, text: string): Struct =>
      row({ big: [Schema.int64(), big], text: [Schema.string(), text] })
    const put = await rig.sink()
    await put(
      [key(2n ** 60n, 'a'), key(2n ** 60n + 1n, 'a'), key(2n ** 60n, 'A')].map((rowKey) => [
        rowKey,
        rowKey,
      ]),
    )
    await put([[key(2n ** 60n, 'a'), null]])
    assert.deepEqual(await rig.rows(), ['1152921504606846976|A', '1152921504606846977|a'])
  },

  async 'the key can come from a primitive, the value, a header or the position'(rig) {
    const parts = {
      key: 'k',
      keySchema: Schema.string(),
      headers: [{ key: 'h', schema: Schema.int8(), value: 5 }],
    }
    for (const [mode, fields, expected] of [
      ['record_key', 'code', 'k|a|1'],
      ['record_value', 'qty', '1|a'],
      ['record_header', '', '5|a|1'],
      ['kafka', '', `${rig.table}|0|0|a|1`],
    ] as const) {
      const put = await rig.sink({ 'pk.mode': mode, 'pk.fields': fields })
      for (const name of ['old', 'a']) await put([[null, item(name, 1)]], parts)
      assert.deepEqual(await rig.rows(), [expected])
      await rig.sql('DROP TABLE $t')
    }
  },

  async 'change events write, delete and truncate, and keep a value that they do not carry'(rig) {
    const event = (op: string, after: Value = null) =>
      Struct.of(eventSchema, { op, after, source: new Struct(sourceSchema, [rig.table]) })
    const put = await rig.sink({
      'truncate.enabled': 'true',
      'collection.name.format': '${source.table}',
    })
    const partial = event('u', item('__debezium_unavailable_value', 9))
    await put(
      [
        [7, event('d')],
        [null, event('t')],
        [1, event('r', item('a'))],
        [null, event('t')],
      ],
      { topic: 'other' },
    )
    await put([
      [2, event('c', item('large'))],
      [3, event('c', item('c'))],
      [2, partial],
      [3, event('d')],
      [3, null],
      [4, partial],
    ])
    assert.deepEqual(await rig.rows(), ['2|large|9'])
    assert.match(rig.warnings.get('constraint') ?? '', /offset 5 waits .* no value for name/)
    await put([[4, event('r', item('whole', 9))]])
    assert.deepEqual(await rig.rows(), ['2|large|9', '4|whole|9'])
    await assert.rejects((await rig.sink(IMPATIENT))([[5, partial]]), /no such row.*new snapshot/)
  },

  async 'tasks create and extend a table side by side, but add no required column'(rig) {
    const puts = [await rig.sink(), await rig.sink({ 'field.exclude.list': 'other:name' })]
    await Promise.all(puts.map((put, id) => put([[id, item('a')]])))
    await Promise.all(
      puts.map((put, id) =>
        put([[id + 1, row({ Order: [Schema.int32({ defaultValue: 7 }), 8] })]]),
      ),
    )
    assert.deepEqual(await rig.rows(), ['0|a|null|7', '1|a|null|8', '2|null|null|8'])
    await assert.rejects(
      puts[0]!([[3, row({ must: [Schema.int32(), 1] })]]),
      /no column must.*required and has no default/,
    )
  },

  async 'names need quote.identifiers for special characters'(rig) {
    const odd = row({ 'a "b` c': [Schema.int32(), 1], hidden: [itemSchema, null] })
    await assert.rejects((await rig.sink())([[1, odd]]), /not a plain SQL name/)
    await assert.rejects(
      (await rig.sink({ 'quote.identifiers': 'true' }))([[1, odd]]),
      /hidden is a struct/,
    )
    await (
      await rig.sink({
        'connector.class': 'io.aiven.connect.jdbc.JdbcSinkConnector',
        'field.exclude.list': `${rig.table}:hidden`,
      })
    )([[1, odd]])
    assert.deepEqual(await rig.rows(), ['1|1'])
  },

  async 'a rejected record is named, or reported while the others are written'(rig) {
    const tolerant = { 'errors.tolerance': 'all', 'schema.evolution': 'none' }
    await assert.rejects((await rig.sink(tolerant))([[1, item('a')]]), /does not exist/)
    await rig.sql(
      'CREATE TABLE $t (id INT PRIMARY KEY, name VARCHAR(3) NOT NULL CHECK (length(name) <= 3), qty INT)',
    )
    const entries: Entry[] = [
      [1, item('a')],
      [2, item('too long')],
      [3, item('c')],
      [4, item(null)],
      [5, item('e')],
    ]
    await assert.rejects((await rig.sink())(entries), /-0 at offset 1: /)
    await assert.rejects(
      (await rig.sink({ 'insert.mode': 'insert' }))([
        [1, item('a')],
        [2, null],
        [1, item('b')],
      ]),
      /-0 at offset 2: /,
    )
    assert.deepEqual(await rig.rows(), [])
    await (
      await rig.sink(tolerant)
    )([...entries, [6, 'no struct'], [null, item('a')]])
    assert.deepEqual(
      [await rig.rows(), rig.reported.sort()],
      [
        ['1|a|null', '3|c|null', '5|e|null'],
        [1, 3, 5, 6],
      ],
    )
  },

  async 'a column that is altered together with the records keeps their values'(rig) {
    if (rig.product !== 'postgresql') return
    const zip = (schema: Schema, value: number | string) =>
      new Struct(Schema.struct({ zip: schema }), [value])
    await rig.sql('CREATE TABLE $t (id INT PRIMARY KEY, zip INT)')
    const put = await rig.sink()
    for (const id of [1, 2]) await put([[id, zip(Schema.int32(), 1)]])
    await rig.sql('ALTER TABLE $t ALTER zip TYPE text')
    await put([[2, zip(Schema.string(), '01234')]])
    assert.deepEqual(await rig.rows(), ['1|1', '2|01234'])
    const long = new Struct(Schema.struct({ ['n'.repeat(64)]: Schema.int32() }), [1])
    await assert.rejects(put([[3, long]]), /more than the 63 bytes/)
  },

  async 'keys that only the database takes for equal keep their order'(rig) {
    const type = { postgresql: 'UUID', sqlite: 'TEXT COLLATE NOCASE' }[rig.product] ?? 'CHAR(36)'
    await rig.sql(`CREATE TABLE $t (id ${type} PRIMARY KEY, name VARCHAR(9), qty INT)`)
    const key = (id: string) => new Struct(Schema.struct({ id: Schema.string() }), [id])
    const entries = Array.from({ length: 10 }, (_, index): Entry[] => {
      const id = `aaaaaaaa-0000-0000-0000-00000000000${index}`
      return [
        [key(id), item('a')],
        [key(id.toUpperCase()), null],
      ]
    })
    await (
      await rig.sink()
    )(entries.flat())
    assert.deepEqual(await rig.rows(), [])
  },
}
