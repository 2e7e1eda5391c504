import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DuckDBInstance } from '@duckdb/node-api'
import type { ColumnType } from '../values/column-type.ts'
import { toDuckType } from './duck-types.ts'
import { CHUNK_ROWS, scanFunction } from './scan-function.ts'
import type { Chunk } from './scan-function.ts'
import { createCells } from './vectors.ts'

/** Passes the cells through a sort, which keeps them until all chunks have been overwritten. */
async function sorted(type: ColumnType, all: readonly unknown[]): Promise<unknown[]> {
  const columns = [createCells('long', CHUNK_ROWS), createCells(type, CHUNK_ROWS)] as const
  function* scan(): Generator<Chunk, void> {
    for (let first = 0; first < all.length; first += CHUNK_ROWS) {
      const cells = all.slice(first, first + CHUNK_ROWS)
      for (const [row, cell] of cells.entries()) {
        columns[0].set(row, first + row)
        // The row of a declined record is set twice.
        columns[1].set(row, all.at(-1))
        columns[1].set(row, cell)
      }
      yield { rows: cells.length, columns }
    }
  }
  const scanColumns = () => [
    { name: 'number', type: toDuckType('long') },
    { name: 'cell', type: toDuckType(type) },
  ]
  const database = await DuckDBInstance.create(':memory:')
  const connection = await database.connect()
  try {
    const tables = new Map([['cells', { scan, scanColumns }]])
    connection.registerTableFunction(scanFunction(tables, () => {}))
    const result = await connection.runAndReadAll("from samsa_scan('cells') order by -number desc")
    return result.getRowsJS().map(([, cell]) => cell)
  } finally {
    connection.closeSync()
    database.closeSync()
  }
}

/** Each chunk starts with NULL, in the slot through which its long strings are handed over. */
const texts = Array.from({ length: 2 * CHUNK_ROWS + 100 }, (_, n) =>
  n % 8 === 0 ? null : `${n}${(n % 3 === 0 ? 'é' : 'x').repeat(n % 70)}`,
)

test('strings outlive the chunk that has brought them', async () => {
  assert.deepEqual(await sorted('string', texts), texts)
})

test('so do bytes that are not UTF-8', async () => {
  const blobs = texts.map((text) => text && Buffer.from(text, 'latin1'))
  assert.deepEqual(await sorted('bytes', blobs), blobs)
})

test('and lists with more items than a chunk has rows', async () => {
  const lists = [null, texts, [], texts.slice(1, 50)]
  assert.deepEqual(await sorted({ kind: 'list', items: 'string' }, lists), lists)
})

test('a VARCHAR that is not UTF-8 ends the query, before any pointer is written', async () => {
  await assert.rejects(sorted('string', [Buffer.alloc(20, 0xff)]), /has taken the strings|UTF-8/)
})
