import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { DuckDBInstance } from '@duckdb/node-api'
import { Cluster } from '@samsa/client'
import { commitFiles, Content, dataFiles, openCatalog } from '@samsa/iceberg'
import { createNodeWorld } from '@samsa/node-runtime'
import { present } from '@samsa/stdx'
import { startKafka } from '@samsa/testing'
import { runQuery } from '../index.ts'

test('deleted rows are left out, also under a limit, and equality deletes are rejected', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-deletes-'))
  const world = createNodeWorld()
  const catalog = openCatalog({ warehouse: folder.path }, world)
  // DuckDB has a hidden column of this name.
  const fields = [{ id: 1, name: 'file_row_number', required: false, type: 'long' }]
  const spec = { 'spec-id': 0, fields: [] }
  const schema = { type: 'struct', 'schema-id': 0, fields } as const
  let table = await catalog.create('lake.t', { schema, spec, properties: {} })
  const database = await DuckDBInstance.create()
  const connection = await database.connect()
  const add = async (name: string, content: number, rows: string): Promise<void> => {
    const path = join(folder.path, name)
    const ids = content === Content.DATA ? ', field_ids {range: 1}' : ''
    await connection.run(`copy (${rows}) to '${path}' (format parquet${ids})`)
    const sizes = { record_count: 3n, file_size_in_bytes: 1n }
    const file = { content, file_path: path, file_format: 'PARQUET', partition: {}, ...sizes }
    table = present(
      await commitFiles(catalog, table, { files: [{ file, spec }], marks: {} }),
      'no conflict',
    )
  }
  const [a, b] = [join(folder.path, 'a'), join(folder.path, 'b')]
  await add('a', Content.DATA, 'from range(10, 13)')
  await add('b', Content.DATA, 'from range(20, 23)')
  await add(
    'd',
    Content.POSITION_DELETES,
    `from (values ('${a}', 0), ('${a}', 2), ('${b}', 1)) t(file_path, pos)`,
  )
  connection.closeSync()
  database.closeSync()

  await using kafka = await startKafka()
  await using running = new AsyncDisposableStack()
  const cluster = running.adopt(
    new Cluster({ world, bootstrapServers: kafka.bootstrapServers }),
    (opened) => opened.close(),
  )
  const sources = { cluster, catalog, registry: () => Promise.reject(new Error('not needed')) }
  const events = await Array.fromAsync(
    runQuery('from lake.t limit 3', sources, { cells: 'text' }, new AbortController().signal),
  )
  const rows = events.flatMap((event) => (event.kind === 'rows' ? event.rows.flat() : []))
  assert.deepEqual(rows.map(String).sort(), ['11', '20', '22'])

  const { file } = (await dataFiles(table))[0]!
  const files = [{ file: { ...file, content: Content.EQUALITY_DELETES }, spec }]
  table = present(await commitFiles(catalog, table, { files, marks: {} }), 'no conflict')
  await assert.rejects(dataFiles(table), /has equality deletes/)
})
