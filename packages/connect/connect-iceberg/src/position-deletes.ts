// Rows are deleted by their positions, which all engines can read (ADR 0055). The sink keeps one
// delete file for each data file, and replaces it when more rows are deleted.
import { Content, POSITION_DELETES } from '@samsa/iceberg'
import type { Catalog, LiveDataFile, NewFile, Table } from '@samsa/iceberg'
import { newLocation, OpenFile } from './open-file.ts'
import { readRows } from './stored-file.ts'

const ROW_BYTES = 100

/** The positions of the rows that the table has deleted in a data file. */
export async function readDeleted(table: Table, live: LiveDataFile): Promise<Set<number>> {
  const deleted = new Set<number>()
  for (const { file } of live.deletes)
    for await (const rows of readRows(table, file, POSITION_DELETES.fields))
      for (const [path, position] of rows)
        if (path === live.file.file_path) deleted.add(Number(position))
  return deleted
}

/** Uploads the file that deletes these rows of `target`. */
export async function writeDeleted(
  table: Table,
  { file: target, spec }: NewFile,
  positions: Iterable<number>,
  world: Catalog['world'],
): Promise<NewFile> {
  const open = new OpenFile(
    newLocation(table, world, '-deletes'),
    POSITION_DELETES,
    target.partition,
  )
  for (const position of Float64Array.from(positions).sort())
    open.add([target.file_path, BigInt(position)], ROW_BYTES)
  const { bytes, file } = open.finish()
  await table.storage.write(file.file_path, bytes)
  // With the whole path as both bounds, readers open the file only for its target.
  const bounds = [{ key: POSITION_DELETES.fields[0]!.id, value: Buffer.from(target.file_path) }]
  return {
    file: {
      ...file,
      content: Content.POSITION_DELETES,
      lower_bounds: bounds,
      upper_bounds: bounds,
    },
    spec,
  }
}
