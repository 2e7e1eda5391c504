import { join } from 'node:path'
import type * as Iceberg from '@samsa/iceberg'
import { chunksOf, present } from '@samsa/stdx'
import type { Serving } from '../calls.ts'

const PARALLEL_DOWNLOADS = 4

/**
 * A query sees one snapshot of each table. DuckDB has no extension for S3 here, so remote files are
 * downloaded to `folder`.
 */
export function icebergSource(
  catalog: Iceberg.Catalog | undefined,
  folder: string,
  read: { files: number },
): Serving<'icebergSchema' | 'icebergFiles'> {
  const tables = new Map<string, Iceberg.Table>()
  /** By location. */
  const paths = new Map<string, Promise<string>>()
  return {
    async icebergSchema(name) {
      const table = await catalog?.load(name)
      if (table === undefined) return undefined
      tables.set(name, table)
      return (await import('@samsa/iceberg')).currentSchema(table.metadata)
    },
    async icebergFiles(name, condition, maxRows) {
      const table = present(tables.get(name), 'the table was loaded')
      const { matchingFiles } = await import('./file-pruning.ts')
      const files = await matchingFiles(table, condition, maxRows)
      const locations = files.map(({ file }) => file.file_path)
      const deletes = new Set(
        files.flatMap((live) => live.deletes.map(({ file }) => file.file_path)),
      )
      const resolvePath = (location: string): Promise<string> => {
        const path =
          paths.get(location) ??
          table.storage.localPath(location, join(folder, `${++read.files}.parquet`))
        paths.set(location, path)
        return path
      }
      const found: string[] = []
      for (const some of chunksOf([...locations, ...deletes], PARALLEL_DOWNLOADS))
        found.push(...(await Promise.all(some.map(resolvePath))))
      return { deletePaths: found.splice(locations.length), paths: found, locations }
    },
  }
}
