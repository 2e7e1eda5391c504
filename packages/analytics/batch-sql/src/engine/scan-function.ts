import { DuckDBTableFunction, VARCHAR } from '@duckdb/node-api'
import type { DuckDBDataChunk, DuckDBType } from '@duckdb/node-api'
import duckdb from '@duckdb/node-bindings'
import { messageOf } from '@samsa/stdx'
import type { Cells } from './vectors.ts'

export const SCAN_FUNCTION = 'samsa_scan'
export const CHUNK_ROWS = duckdb.vector_size()

/** Up to CHUNK_ROWS rows. They are moved to DuckDB before the next chunk is requested. */
export interface Chunk {
  readonly rows: number
  readonly columns: readonly Cells[]
}

const END: Chunk = { rows: 0, columns: [] }

export interface Scannable {
  /** DuckDB reads the first column for `count(*)`, so it should be cheap. */
  scanColumns(): readonly { readonly name: string; readonly type: DuckDBType }[]
  /** No chunk is empty. */
  scan(names: readonly string[]): Iterator<Chunk, void>
}

/** DuckDB passes only the text of an error on, with additions. `onError` gets the error itself. */
export function scanFunction(
  tables: ReadonlyMap<string, Scannable>,
  onError: (error: unknown) => void,
): DuckDBTableFunction {
  return DuckDBTableFunction.create({
    name: SCAN_FUNCTION,
    parameterTypes: [VARCHAR],
    supportsProjectionPushdown: true,
    bindFunction(info) {
      const table = tables.get(String(info.getParameter(0)))
      if (table === undefined) return info.setError(`${SCAN_FUNCTION} is not for queries`)
      for (const { name, type } of table.scanColumns()) info.addResultColumn(name, type)
      info.setBindData(table)
    },
    initFunction(info) {
      const table = info.bindData as Scannable
      const columns = table.scanColumns()
      info.setMaxThreads(1)
      info.setInitData(
        table.scan(info.getColumnIndexes().map((index) => columns[index]?.name ?? '')),
      )
    },
    mainFunction(info, output) {
      try {
        write((info.initData as Iterator<Chunk, void>).next().value ?? END, output)
      } catch (error) {
        onError(error)
        info.setError(messageOf(error))
      }
    },
  })
}

function write({ rows, columns }: Chunk, output: DuckDBDataChunk): void {
  output.rowCount = rows
  for (const [index, cells] of columns.entries())
    cells.moveTo(duckdb.data_chunk_get_vector(output.chunk, index), rows)
}
