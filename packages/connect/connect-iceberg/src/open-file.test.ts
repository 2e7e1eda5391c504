import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TableSchema } from '@samsa/iceberg'
import { parquetReadObjects } from 'hyparquet'
import { zstdDecompressSync } from 'node:zlib'
import { OpenFile } from './open-file.ts'

test('-0 stays apart from 0 in a column of few values', async () => {
  const list = {
    type: 'list',
    'element-id': 3,
    'element-required': false,
    element: 'float',
  } as const
  const fields = [
    { id: 1, name: 'one', required: false, type: 'double' },
    { id: 2, name: 'many', required: false, type: list },
  ]
  const schema: TableSchema = { type: 'struct', 'schema-id': 0, fields }
  const open = new OpenFile('zeros.parquet', schema, {})
  const rows = Array.from({ length: 20 }, (_, index) => ({
    one: index % 2 ? 0 : -0,
    many: [0, -0],
  }))
  for (const row of rows) open.add(Object.values(row), 1)
  const file = Uint8Array.from(open.finish().bytes).buffer
  const compressors = { ZSTD: (bytes: Uint8Array) => zstdDecompressSync(bytes) }
  assert.deepEqual(await parquetReadObjects({ file, compressors }), rows)
})
