import assert from 'node:assert/strict'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { Decimal, fromJsonText, RetriableError, Schema, Struct } from '@samsa/connect'
import type { SinkRecord, Value } from '@samsa/connect'
import { ancestry, openCatalog, UnavailableError } from '@samsa/iceberg'
import type { Catalog, Field, Type } from '@samsa/iceberg'
import { present, Prng } from '@samsa/stdx'
import { Lake, PLACE, recordAt, world } from '../test/lake.ts'

test('each record is in the table once, with crashes, replaced tasks that continue, and commits of unknown outcome', async () => {
  const END = 60
  for (let seed = 1; seed <= 3; seed++) {
    using lake = new Lake()
    const random = new Prng(seed)
    let isFaulty = true
    const failSometimes = (): void => {
      if (isFaulty && random.below(6) === 0) throw new UnavailableError('timeout')
    }
    const catalog: Catalog = Object.assign(openCatalog({ warehouse: lake.folder.path }, world), {
      async commit(...args: Parameters<Catalog['commit']>) {
        failSometimes()
        const table = await lake.catalog.commit(...args)
        failSometimes()
        return table
      },
    })
    let groupOffset = 0
    const start = () => {
      let [position, sought] = [groupOffset, -1]
      const task = lake.task({ catalog, seek: (offset) => void (sought = offset) })
      return async (): Promise<void> => {
        const count = Math.min(random.below(7), END - position)
        sought = -1
        try {
          await task.put(Array.from({ length: count }, (_, at) => recordAt(position + at)))
          position = sought < 0 ? position + count : sought
        } catch (error) {
          if (!(error instanceof RetriableError)) throw error
        }
        if (!isFaulty || random.below(3) === 0)
          groupOffset = task.preCommit([{ ...PLACE, offset: position }])[0]?.offset ?? NaN
      }
    }
    const steps = [start(), start()]
    for (let round = 0; round < 40; round++) {
      if (random.below(8) === 0) steps[random.below(2)] = start()
      await steps[random.below(2)]?.()
    }
    isFaulty = false
    for (const step = start(); groupOffset < END;) await step()
    const ids = (await lake.rows()).map(([id]) => Number(id)).sort((a, b) => a - b)
    assert.deepEqual(ids, [...Array(END).keys()], `seed ${seed}`)
  }
})

test('a replaced task deletes its files, and reads its records again', async () => {
  using lake = new Lake()
  const seeks: number[] = []
  const [old, current] = [lake.task({ seek: (offset) => void seeks.push(offset) }), lake.task()]
  await old.put([recordAt(0), recordAt(1)])
  await current.put([recordAt(0)])
  await current.close([PLACE])
  await old.put([recordAt(2)])
  assert.deepEqual(
    [seeks, readdirSync(join(lake.folder.path, 'kafka/orders/data')).length],
    [[0], 1],
  )
})

test('the offsets of one topic or connector do not hide the records of another', async () => {
  using lake = new Lake()
  const origins = [
    { connectorName: 'export', originalTopic: 'orders' },
    { connectorName: 'export', originalTopic: 'old-orders' },
    { connectorName: 'other', originalTopic: 'orders' },
  ]
  for (const [id, { connectorName, originalTopic }] of [...origins, ...origins].entries()) {
    const task = lake.task({ connectorName, more: { 'iceberg.tables.metadata-columns': '' } })
    await task.put([{ ...recordAt(0, { id }), originalTopic }])
    await task.close([{ topic: originalTopic, partition: 0 }])
  }
  assert.equal((await lake.rows()).join(' '), '0 1 2')
})

test('a topic that was created again is not taken for a repetition', async () => {
  using lake = new Lake()
  const task = lake.task()
  await task.put([recordAt(0), recordAt(1)])
  await task.close([PLACE])
  await assert.rejects(
    task.put([{ ...recordAt(0), timestamp: 1000 }]),
    /If the topic was created again/,
  )
})

test('the schema grows with the records, and what does not fit is rejected', async () => {
  using lake = new Lake()
  const task = lake.task({ more: { 'iceberg.tables.metadata-columns': '_offset' } })
  const json = (offset: number, text: string) => recordAt(offset, fromJsonText(text))
  await task.put([
    json(0, '{"id":1,"price":20,"note":null}'),
    json(1, '{"id":2,"price":19.5}'),
    recordAt(2, null),
  ])
  await task.put([
    json(3, '{"id":1.5}'),
    json(4, '{"ID":1}'),
    json(5, '7'),
    json(6, '{"note":"a","lines":[{"n":1}]}'),
  ])
  const amount = (offset: number, precision: number, text: string) => {
    const schema = Schema.struct({
      amount: Schema.decimal(2, { parameters: { 'connect.decimal.precision': String(precision) } }),
    })
    return recordAt(offset, Struct.of(schema, { amount: Decimal.parse(text) }), schema)
  }
  await task.put([amount(7, 4, '-1.50'), amount(8, 4, '100.00'), amount(9, 4, '0.001')])
  await task.put([amount(10, 20, '100.00')])
  await task.close([PLACE])
  const { columns, ranges } = await lake.table()
  assert.deepEqual(columns, [
    '1 id long',
    '2 price double',
    '3 _offset long',
    '4 note string',
    '5 lines list',
    '8 amount decimal(20, 2)',
  ])
  assert.deepEqual(ranges('price')[0], [19.5, 20, 2n])
  assert.deepEqual(ranges('amount').slice(2), [
    [-150n, -150n, 1n],
    [10_000n, 10_000n, 1n],
  ])
  assert.match(
    lake.rejected.join('\n'),
    /^3 .*id .* long: .*Cast\n4 .*field ID from the column id\n5 .*HoistField.*\n8 .*decimal\(4, 2\): .*\n9 .*decimal\(4, 2\): .*$/,
  )
})

test('a full buffer writes files early, and they join the next snapshot', async () => {
  using lake = new Lake()
  const more = {
    'iceberg.buffer.max.bytes': '1',
    'iceberg.control.commit.interval-ms': '60000',
    'iceberg.tables.default-partition-by': 'truncate(id, 2)',
  }
  const task = lake.task({ more })
  await task.put([recordAt(0), recordAt(1), recordAt(2)])
  await task.put([recordAt(3)])
  assert.deepEqual(
    [(await lake.table()).files, task.preCommit([{ ...PLACE, offset: 4 }])],
    [[], [{ ...PLACE, offset: 0 }]],
  )
  await task.close([PLACE])
  assert.deepEqual(
    (await lake.table()).files.map((file) => [file.partition['id_trunc'], file.record_count]),
    [
      [0n, 2n],
      [2n, 1n],
      [2n, 1n],
    ],
  )
})

const inPartition = (partition: number, record: SinkRecord): SinkRecord => ({
  ...record,
  partition,
  originalPartition: partition,
})

test('a task that was idle during many commits of another can still add a column', async () => {
  using lake = new Lake()
  const more = { 'iceberg.tables.auto-create-props.write.metadata.previous-versions-max': '1' }
  const [idle, busy] = [lake.task({ more }), lake.task({ more })]
  await idle.put([recordAt(0)])
  await idle.put([])
  for (let offset = 0; offset < 5; offset++) await busy.put([inPartition(1, recordAt(offset))])
  await idle.put([recordAt(1, { id: 1, note: 'new' })])
  assert.match((await lake.table()).columns.join(), /note string/)
})

test('a new column does not bring a dropped table back', async () => {
  using lake = new Lake()
  const seeks: number[] = []
  const task = lake.task({ seek: (offset) => void seeks.push(offset) })
  await task.put([recordAt(0)])
  await task.put([])
  rmSync(join(lake.folder.path, 'kafka'), { recursive: true })
  await task.put([recordAt(1, { id: 1, note: 'new' })])
  assert.deepEqual([seeks, await lake.catalog.load('kafka.orders')], [[1], undefined])
})

test('a commit that a proxy has sent twice keeps its files', async () => {
  using lake = new Lake()
  const catalog: Catalog = Object.assign(openCatalog({ warehouse: lake.folder.path }, world), {
    commit: (...args: Parameters<Catalog['commit']>) =>
      lake.catalog.commit(...args).then(() => lake.catalog.commit(...args)),
  })
  const task = lake.task({ catalog })
  await task.put([recordAt(0)])
  await task.close([PLACE])
  const { files } = await lake.table()
  assert.deepEqual(
    files.map((file) => existsSync(file.file_path)),
    [true],
  )
})

test('a rollback under a running task fails it, so that the lost records can be exported again', async () => {
  using lake = new Lake()
  const task = lake.task()
  for (const offset of [0, 1, 2]) await task.put([recordAt(offset)])
  const table = present(await lake.catalog.load('kafka.orders'), 'the table exists')
  const id = present(ancestry(table.metadata)[1], 'it has two snapshots')['snapshot-id']
  await lake.catalog.commit(table, [
    { action: 'set-snapshot-ref', 'ref-name': 'main', type: 'branch', 'snapshot-id': id },
  ])
  await assert.rejects(task.put([]), /had orders-0 up to offset 2, and now only up to 1/)
  await task.close([PLACE])

  const afterReset = lake.task()
  await afterReset.put([recordAt(0), recordAt(1), recordAt(2)])
  await afterReset.close([PLACE])
  assert.deepEqual((await lake.table()).ranges('id'), [
    [0n, 0n, 1n],
    [1n, 2n, 2n],
  ])
})

test('the column of a partition can grow while its rows wait', async () => {
  using lake = new Lake()
  const task = lake.task({
    more: {
      'iceberg.tables.default-partition-by': 'id',
      'iceberg.control.commit.interval-ms': '60000',
    },
  })
  const [narrow, wide] = [
    Schema.struct({ id: Schema.int32() }),
    Schema.struct({ id: Schema.int64() }),
  ]
  await task.put([recordAt(0, Struct.of(narrow, { id: 1 }), narrow)])
  await task.put([recordAt(1, Struct.of(wide, { id: 2n ** 40n }), wide)])
  await task.close([PLACE])
  assert.deepEqual(
    (await lake.table()).files.map((file) => file.partition['id']),
    [1n, 2n ** 40n],
  )
})

test('an integer is not rounded to fit a column of doubles', async () => {
  using lake = new Lake()
  await lake
    .task()
    .put([
      recordAt(0, fromJsonText('{"n":0.5}')),
      recordAt(1, fromJsonText('{"n":9007199254740993}')),
    ])
  assert.match(lake.rejected.join(), /^1 .*does not fit the column's type double/)
})

test('an integer is not rounded to fit a column of floats, and a day that does not exist is not moved', async () => {
  using lake = new Lake()
  const schema = Schema.struct({ n: Schema.float32(), at: Schema.timestamp() })
  const task = lake.task()
  await task.put([recordAt(0, Struct.of(schema, { n: 0.5, at: new Date(0) }), schema)])
  const strings = ['{"n":16777216,"at":"2024-02-29"}', '{"n":16777217}', '{"at":"2026-02-29"}']
  await task.put(strings.map((text, at) => recordAt(at + 1, fromJsonText(text))))
  assert.match(lake.rejected.join('\n'), /^2 .*type float: .*\n3 .*type timestamptz: .*$/)
})

test('a table is created and changed only if that is allowed, and no field hides behind metadata', async () => {
  using lake = new Lake()
  const put = (setting: string, ...records: SinkRecord[]) =>
    lake
      .task({
        more: {
          'iceberg.tables.metadata-columns': '_offset',
          [`iceberg.tables.${setting}`]: 'false',
        },
      })
      .put(records)
  await assert.rejects(put('auto-create-enabled', recordAt(0)), /kafka.orders does not exist/)
  await put('schema-case-insensitive', recordAt(0), recordAt(1, { id: 1, _OFFSET: 1 }))
  await put('evolve-schema-enabled', recordAt(2, { id: 2, more: 1 }))
  assert.equal((await lake.table()).columns.length, 2)
  assert.match(lake.rejected.join(), /^1 .*_OFFSET has the name of/)
})

test('a new column does not get the id, and so the values, of a dropped one', async () => {
  using lake = new Lake()
  const more = { 'iceberg.tables.metadata-columns': '' }
  const write = async (record: SinkRecord): Promise<void> => {
    const task = lake.task({ more })
    await task.put([record])
    await task.close([PLACE])
  }
  await write(recordAt(0, { id: 0, old: 'a' }))
  const table = present(await lake.catalog.load('kafka.orders'), 'the table exists')
  const fields = table.metadata.schemas[0]!.fields.slice(0, 1)
  await lake.catalog.commit(table, [
    {
      action: 'add-schema',
      schema: { type: 'struct', 'schema-id': 5, fields },
      'last-column-id': 2,
    },
    { action: 'set-current-schema', 'schema-id': -1 },
  ])
  await write(recordAt(1, { id: 1, added: 'b' }))
  assert.equal((await lake.rows()).join(' '), '0, 1,b')
})

/** Another engine gives the table these columns, beside its first. */
async function alter(lake: Lake, id: number, added: Field): Promise<void> {
  const table = present(await lake.catalog.load('kafka.orders'), 'the table exists')
  const fields = [table.metadata.schemas[0]!.fields[0]!, added]
  await lake.catalog.commit(table, [
    {
      action: 'add-schema',
      schema: { type: 'struct', 'schema-id': id, fields },
      'last-column-id': id,
    },
    { action: 'set-current-schema', 'schema-id': -1 },
  ])
}

test('without evolution, a column that another engine adds gets its values', async () => {
  for (const hasWaitingRows of [false, true]) {
    using lake = new Lake()
    const more = {
      'iceberg.tables.metadata-columns': '',
      'iceberg.tables.evolve-schema-enabled': 'false',
    }
    const seeks: number[] = []
    const task = lake.task({ more, seek: (offset) => void seeks.push(offset) })
    const records = [0, 1].map((id) => recordAt(id, id === 0 ? { id } : { id, note: 'new' }))
    await task.put(records.slice(0, 1))
    if (!hasWaitingRows) await task.put([])
    await alter(lake, 5, { id: 2, name: 'note', type: 'string', required: false })
    await task.put(records.slice(1))
    await task.put([])
    assert.deepEqual(seeks, hasWaitingRows ? [0] : [])
    await task.put(records)
    await task.close([PLACE])
    assert.equal((await lake.rows()).join(' '), '0, 1,new')
  }
})

test('waiting rows are read again if a nested field has been replaced', async () => {
  using lake = new Lake()
  const seeks: number[] = []
  const more = { 'iceberg.tables.metadata-columns': '' }
  const task = lake.task({ more, seek: (offset) => void seeks.push(offset) })
  await task.put([recordAt(0, { id: 0, address: { city: 'a' } })])
  const fields = [{ id: 4, name: 'city', type: 'string', required: false } as const]
  await alter(lake, 5, {
    id: 2,
    name: 'address',
    type: { type: 'struct', fields },
    required: false,
  })
  await task.put([])
  assert.deepEqual(seeks, [0])
})

const ANY_CASE = {
  'iceberg.tables.metadata-columns': '',
  'iceberg.tables.schema-case-insensitive': 'true',
}

/** Another engine creates the table with this column. */
async function create(lake: Lake, field: Field): Promise<void> {
  await lake.catalog.create('kafka.orders', {
    schema: { type: 'struct', 'schema-id': 0, fields: [field] },
    spec: { 'spec-id': 0, fields: [] },
    properties: {},
  })
}

test('without a schema, the structs in a column that is a map also get new fields', async () => {
  using lake = new Lake()
  const fields = [{ id: 4, name: 'a', required: false, type: 'long' }]
  const ids = { 'key-id': 2, 'value-id': 3, 'value-required': false }
  const type = { type: 'map', key: 'string', value: { type: 'struct', fields }, ...ids } as const
  await create(lake, { id: 1, name: 'm', required: false, type })
  const task = lake.task({ more: ANY_CASE })
  await task.put([recordAt(0, { m: { x: { A: 1 }, y: { a: 2, b: 'new' } } })])
  await task.close([PLACE])
  const entries = [
    { key: 'x', value: { a: 1n, b: null } },
    { key: 'y', value: { a: 2n, b: 'new' } },
  ]
  assert.deepEqual(await lake.rows(), [[entries]])
})

test('a required column becomes optional for a field whose name differs in case', async () => {
  using lake = new Lake()
  await create(lake, { id: 1, name: 'note', required: true, type: 'string' })
  const schema = Schema.struct({ NOTE: Schema.string({ optional: true }) })
  const task = lake.task({ more: { ...ANY_CASE, 'iceberg.tables.schema-force-optional': 'false' } })
  await task.put([recordAt(0, new Struct(schema, [null]), schema)])
  await task.close([PLACE])
  assert.deepEqual([lake.rejected, await lake.rows()], [[], [[null]]])
})

test('a record is rejected if a part of it can get no column', async (t) => {
  const fields = [{ id: 4, name: 'a', required: false, type: 'long' }]
  const struct = { type: 'struct', fields } as const
  const ids = { 'key-id': 2, 'value-id': 3, 'value-required': false }
  const byStruct = { type: 'map', key: struct, value: 'long', ...ids } as const
  const mapOf = (keys: Schema, ...entries: Value[]): SinkRecord => {
    const schema = Schema.struct({ m: Schema.map(keys, Schema.int64()) })
    return recordAt(0, new Struct(schema, [new Map(entries.map((key) => [key, 1n]))]), schema)
  }
  const wide = Schema.struct({ a: Schema.int64(), b: Schema.int64() })
  for (const [type, record, reason] of [
    [struct, recordAt(0, { m: { a: 1, A: 2 } }), /fields a and A have the same column/],
    [struct, mapOf(Schema.string(), 'A', 'b'), /struct m has no field for b/],
    [byStruct, mapOf(wide, new Struct(wide, [1n, 2n])), /struct m.key has no field for b/],
  ] as const)
    await t.test(reason.source, async () => {
      using lake = new Lake()
      await create(lake, { id: 1, name: 'm', required: false, type })
      const task = lake.task({ more: ANY_CASE })
      await task.put([record])
      await task.close([PLACE])
      assert.match(lake.rejected.join(), reason)
    })
})

test('the items of a list without a schema may spell one field differently', async () => {
  using lake = new Lake()
  const fields = [{ id: 3, name: 'a', required: false, type: 'long' }]
  const element = { type: 'struct', fields } as const
  const type = { type: 'list', 'element-id': 2, 'element-required': false, element } as const
  await create(lake, { id: 1, name: 'items', required: false, type })
  const task = lake.task({ more: ANY_CASE })
  await task.put([
    recordAt(0, { items: [{ a: 1 }, { A: 2 }] }),
    recordAt(1, { items: [{ a: 3 }, { a: 4, A: 5 }] }),
  ])
  await task.close([PLACE])
  assert.deepEqual(await lake.rows(), [[[{ a: 1n }, { a: 2n }]]])
  assert.match(lake.rejected.join(), /fields a and A have the same column/)
})

test('a struct without fields stays out of the files, and only takes null', async () => {
  using lake = new Lake()
  const empty: Type = { type: 'struct', fields: [] }
  const column = (id: number, name: string, type: Type) => ({ id, name, required: false, type })
  const fields = [
    column(1, 'empty', empty),
    column(2, 'list', { type: 'list', 'element-id': 4, 'element-required': false, element: empty }),
    column(3, 'some', {
      type: 'struct',
      fields: [column(5, 'empty', empty), column(6, 'n', 'long')],
    }),
  ]
  await lake.catalog.create('kafka.orders', {
    schema: { type: 'struct', 'schema-id': 0, fields },
    spec: { 'spec-id': 0, fields: [] },
    properties: {},
  })
  const task = lake.task({ more: { 'iceberg.tables.metadata-columns': '' } })
  const values = [{ some: { n: 1 } }, { empty: {} }, { list: [{}] }, { some: { empty: {} } }]
  await task.put(values.map((value, offset) => recordAt(offset, value)))
  await task.put([])
  assert.deepEqual(await lake.rows(), [[null, null, { empty: null, n: 1n }]])
  assert.deepEqual(
    lake.rejected.map((text) => /column (\S+) can only be null/.exec(text)?.[1]),
    ['empty', 'list', 'some.empty'],
  )
})

test('if case is ignored, it also is in the columns to partition by', async () => {
  using lake = new Lake()
  const more = { 'iceberg.tables.default-partition-by': 'LAND, truncate(buyer.name, 1)' }
  const records = [recordAt(0, { land: 'de', Buyer: { Name: 'Ada' } })]
  await assert.rejects(lake.task({ more }).put(records), /Cannot partition by LAND/)
  const task = lake.task({ more: { ...more, 'iceberg.tables.schema-case-insensitive': 'true' } })
  await task.put(records)
  await task.put([])
  assert.deepEqual(Object.values((await lake.table()).files[0]?.partition ?? {}), ['de', 'A'])
})
