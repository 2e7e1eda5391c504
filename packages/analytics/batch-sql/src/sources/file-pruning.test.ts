import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { commitFiles, lowerBound, openCatalog, upperBound } from '@samsa/iceberg'
import type { DataFile, Literal } from '@samsa/iceberg'
import { createNodeWorld } from '@samsa/node-runtime'
import { present } from '@samsa/stdx'
import type { Comparison, Condition } from '../calls.ts'
import { matchingFiles } from './file-pruning.ts'

/** A table whose column `x` follows another one. Resolves to the names of the files that match. */
async function buildTable(type: string, files: Record<string, Partial<DataFile>>) {
  const folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-pruning-'))
  const catalog = openCatalog({ warehouse: folder.path }, createNodeWorld())
  const fields = ['other', 'x'].map((name, at) => ({ id: at + 1, name, required: false, type }))
  const schema = { type: 'struct', 'schema-id': 0, fields } as const
  const spec = { 'spec-id': 0, fields: [] }
  const common = { content: 0, file_format: 'PARQUET', partition: {}, file_size_in_bytes: 1n }
  const added = Object.entries(files).map(([name, statistics]) => ({
    file: { ...common, file_path: name, record_count: 10n, ...statistics },
    spec,
  }))
  const empty = await catalog.create('lake.t', { schema, spec, properties: {} })
  const table = present(
    await commitFiles(catalog, empty, { files: added, marks: {} }),
    'no conflict',
  )
  const matching = async (condition: Condition, maxRows = Infinity): Promise<string> =>
    (await matchingFiles(table, condition, maxRows)).map(({ file }) => file.file_path).join(' ')
  return { ...folder, matching }
}

function between(type: string, lower: Literal, upper: Literal): Partial<DataFile> {
  const ofOther = { key: 1, value: Buffer.alloc(8) }
  const above = present(upperBound(type, upper), 'the value has a bound')
  return {
    lower_bounds: [ofOther, { key: 2, value: lowerBound(type, lower) }],
    upper_bounds: [ofOther, { key: 2, value: above }],
  }
}

const x = (operator: Comparison['operator'], value: Literal) => ({ column: 'x', operator, value })

test('a file is read exactly if a value between its bounds meets the comparison', async () => {
  using table = await buildTable('long', { file: between('long', 10n, 12n) })
  for (const value of [9n, 10n, 11n, 12n, 13n]) {
    const rows = [10n, 11n, 12n]
    for (const [operator, isNeeded] of [
      ['<', rows.some((row) => row < value)],
      ['<=', rows.some((row) => row <= value)],
      ['=', rows.includes(value)],
      ['>=', rows.some((row) => row >= value)],
      ['>', rows.some((row) => row > value)],
    ] as const) {
      const found = await table.matching(x(operator, value))
      assert.equal(found, isNeeded ? 'file' : '', `x ${operator} ${value}`)
    }
  }
})

test('conditions combine, and a limit counts only the files that match', async () => {
  const files = { a: between('int', 0, 9), b: between('int', 10, 19), c: between('int', 20, 29) }
  using table = await buildTable('int', files)
  assert.equal(await table.matching({ all: [x('>', 9), x('<', 20)] }), 'b')
  assert.equal(await table.matching({ any: [x('=', 9), x('=', 20)] }), 'a c')
  assert.equal(await table.matching({ all: [] }), 'a b c')
  assert.equal(await table.matching({ ...x('=', 99), column: 'unknown' }), 'a b c')
  assert.equal(await table.matching(x('>', 9), 10), 'b')
  assert.equal(await table.matching(x('>', 9), 11), 'b c')
})

test('a file without bounds, or with a NaN beyond them, is always read', async () => {
  for (const type of ['double', 'float']) {
    const withNaNs = (value: bigint) => ({
      ...between(type, 1, 2),
      nan_value_counts: [{ key: 2, value }],
    })
    using table = await buildTable(type, {
      numbers: withNaNs(0n),
      nan: withNaNs(1n),
      uncounted: between(type, 1, 2),
      unbounded: { nan_value_counts: [{ key: 2, value: 0n }] },
    })
    for (const condition of [x('>', 5), x('=', 5), x('<', 0)])
      assert.equal(await table.matching(condition), 'nan uncounted unbounded')
  }
})

test('a string that is longer than its bounds is found', async () => {
  const long = 'a string of more than sixteen characters'
  using table = await buildTable('string', {
    long: between('string', long, long),
    short: between('string', 'b', 'c'),
  })
  assert.equal(await table.matching(x('=', long)), 'long')
})
