import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { ancestry, openCatalog } from '@samsa/iceberg'
import type { Catalog, Type } from '@samsa/iceberg'
import { present, Prng } from '@samsa/stdx'
import { Lake, PLACE, recordAt, world } from '../test/lake.ts'
import { withIds } from './evolution.ts'
import { OpenFile } from './open-file.ts'
import { readRows } from './stored-file.ts'

const bytes = (length: number, fill: number): Uint8Array => new Uint8Array(length).fill(fill)
const SAMPLES: Readonly<Record<string, readonly unknown[]>> = {
  boolean: [true, false],
  int: [0, -(2 ** 31), 2 ** 31 - 1],
  long: [0n, -(2n ** 63n), 2n ** 63n - 1n],
  float: [0.5, NaN, 0],
  double: [0.1, NaN, 0, Infinity],
  date: [-1, 19_000],
  time: [86_399_999_999n],
  timestamp: [-1n, 1_700_000_000_123_456n],
  timestamptz: [-1n, 1_700_000_000_123_456n],
  string: ['', '\uFEFFa', '__proto__', '7', 'Řehoř 😀'],
  binary: [bytes(0, 0), bytes(3, 255)],
  uuid: [bytes(16, 1), bytes(16, 254)],
  'decimal(9, 2)': [-150n, 999_999_999n],
  'decimal(18, 2)': [10n ** 18n - 1n, -1n],
  'decimal(38, 9)': [10n ** 38n - 1n, -(10n ** 37n) - 1n],
}

test('a file is read back exactly, with any types and nesting', async () => {
  for (let seed = 1; seed <= Number(process.env['SEEDS'] ?? 40); seed++) {
    const random = new Prng(seed)
    const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!
    const some = <T>(least: number, make: (at: number) => T): T[] =>
      Array.from({ length: least + random.below(3) }, (_, at) => make(at))
    const isRequired = (): boolean => random.below(3) === 0
    const fieldsAt = (depth: number) =>
      some(1, (at) => ({ id: 0, name: `f${at}`, required: isRequired(), type: typeAt(depth + 1) }))
    const typeAt = (depth: number): Type => {
      const kind = depth > 3 ? 3 : random.below(5)
      if (kind > 2) return pick(Object.keys(SAMPLES))
      if (kind === 0) return { type: 'struct', fields: fieldsAt(depth) }
      const [inner, required] = [typeAt(depth + 1), isRequired()]
      return kind === 1
        ? { type: 'list', 'element-id': 0, 'element-required': required, element: inner }
        : {
            type: 'map',
            'key-id': 0,
            key: typeAt(9),
            'value-id': 0,
            'value-required': required,
            value: inner,
          }
    }
    const cell = (type: Type, required: boolean): unknown => {
      if (!required && random.below(4) === 0) return null
      if (typeof type === 'string') return pick(SAMPLES[type]!)
      if (type.type === 'struct')
        return Object.fromEntries(
          type.fields.map((field) => [field.name, cell(field.type, field.required)]),
        )
      return some(0, () =>
        type.type === 'list'
          ? cell(type.element, type['element-required'])
          : { key: cell(type.key, true), value: cell(type.value, type['value-required']) },
      )
    }
    const schema = withIds({ type: 'struct', 'schema-id': 0, fields: fieldsAt(0) } as const, 0)
    const rows = some(20, () => schema.fields.map((field) => cell(field.type, field.required)))
    const open = new OpenFile('memory', schema, {})
    for (const [at, row] of rows.entries()) {
      open.add(row, 1)
      if (at === 15) open.encode()
    }
    const { bytes: content, file } = open.finish()
    const read = async (_: string, { start = 0, end = 0 } = {}) =>
      Buffer.from(content.subarray(start, end))
    const groups = await Array.fromAsync(readRows({ storage: { read } }, file, schema.fields))
    assert.deepEqual(groups.flat(), rows, `seed ${seed}`)
  }
})

test('small files are merged in order, and expiry deletes them', async () => {
  using lake = new Lake()
  const task = lake.task({
    more: {
      'iceberg.tables.metadata-columns': '',
      'iceberg.tables.expire-snapshots-enabled': 'true',
      'iceberg.tables.auto-create-props.history.expire.max-snapshot-age-ms': '0',
    },
  })
  for (let id = 0; id < 25; id++)
    await task.put([recordAt(id, id < 5 ? { id } : { id, note: 'new' })])
  await task.close([PLACE])
  const { files } = await lake.table()
  assert.deepEqual(
    await lake.rows(),
    Array.from({ length: 25 }, (_, id) => [BigInt(id), id < 5 ? null : 'new']),
  )
  assert.ok(files.length <= 6, `${files.length} files`)
  assert.ok(readdirSync(join(lake.folder.path, 'kafka/orders/data')).length < 25)
  assert.deepEqual(lake.warnings, [])
})

test('a row that another task deletes during a merge stays deleted', async () => {
  using lake = new Lake()
  const more = {
    'iceberg.tables.upsert-mode-enabled': 'true',
    'iceberg.tables.default-id-columns': 'id',
    'iceberg.tables.metadata-columns': '',
    'iceberg.tables.merge-min-files': '2',
  }
  let hasInterfered = false
  const catalog: Catalog = Object.assign(openCatalog({ warehouse: lake.folder.path }, world), {
    async commit(...args: Parameters<Catalog['commit']>) {
      const [update] = args[1]
      const operation = update?.action === 'add-snapshot' && update.snapshot.summary?.['operation']
      if (operation === 'replace' && !hasInterfered) {
        hasInterfered = true
        const other = lake.task({ more })
        await other.put([{ ...recordAt(0, null), key: 6, originalPartition: 1 }])
        await other.close([])
      }
      return await lake.catalog.commit(...args)
    },
  })
  const task = lake.task({ catalog, more })
  let offset = 0
  for (const ids of [[1, 2, 3, 4], [5, 6, 7, 2], [8, 9, 10, 11], []])
    await task.put(ids.map((id) => recordAt(offset++, { id })))
  const { metadata } = present(await lake.catalog.load('kafka.orders'), 'it exists')
  assert.deepEqual(
    ancestry(metadata).map(({ summary }) => summary?.['operation']),
    ['replace', 'delete', 'append', 'overwrite', 'append'],
  )
  assert.equal((await lake.rows()).join(' '), '1 3 4 5 7 2 8 9 10 11')
})
