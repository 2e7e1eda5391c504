import { IcebergError } from '../errors.ts'
import type { Properties } from '../metadata.ts'
import { isHdfs, isLocal } from '../storage/storage.ts'
import { Storages } from '../storage/storages.ts'
import type { Catalog, IcebergWorld } from './catalog.ts'
import { FolderCatalog } from './folder-catalog.ts'
import { RestCatalog } from './rest-catalog.ts'

/**
 * Takes the catalog properties of Iceberg: `type` (`hadoop` or `rest`; by default `rest` if there
 * is a `uri`), `warehouse`, `uri`, `token`, `credential`, `s3.*`, and our `webhdfs.*`. Local files are
 * used only below `localRoot`, which by default is a local `warehouse`. Nothing is requested yet.
 * Throws an IcebergError.
 */
export function openCatalog(
  properties: Properties,
  world: IcebergWorld,
  localRoot?: string,
): Catalog {
  const { warehouse = '', uri, type = uri === undefined ? 'hadoop' : 'rest' } = properties
  const root = localRoot ?? (isLocal(warehouse) ? warehouse : undefined)
  if (type === 'rest') {
    if (!/^https?:\/\//.test(uri ?? '') || !URL.canParse(uri ?? ''))
      throw new IcebergError('A REST catalog needs a uri with http:// or https://')
    return new RestCatalog(properties, root, world)
  }
  if (type !== 'hadoop')
    throw new IcebergError(`The catalog type ${type} is not supported: use hadoop or rest`)
  const isRemote = isHdfs(warehouse) || /^s3[an]?:\/\/[^/]/.test(warehouse)
  if (!isLocal(warehouse) && !isRemote)
    throw new IcebergError(
      `The warehouse must be an absolute path, s3://BUCKET/PREFIX or hdfs://NAMENODE/PATH, not '${warehouse}'`,
    )
  return new FolderCatalog(warehouse, new Storages(properties, root, world), world)
}
