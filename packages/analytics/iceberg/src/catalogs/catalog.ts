import type { Clock, Disk, Random, Web } from '@samsa/ports'
import { IcebergError } from '../errors.ts'
import type { NewTable, TableMetadata, Update } from '../metadata.ts'
import type { Storage } from '../storage/storage.ts'

export interface IcebergWorld {
  readonly clock: Clock
  readonly random: Random
  readonly disk: Disk
  readonly web?: Web
  /** Runs before each use of a local file, and throws if that is not allowed. */
  readonly checkPath?: (path: string) => void
  /** Runs before S3 is used with the credentials of this process, and throws to prevent that. */
  readonly checkAmbientCredentials?: () => void
}

/** One version of a table. */
export interface Table {
  /** The namespace and the name, joined by dots. */
  readonly name: string
  readonly metadata: TableMetadata
  readonly metadataLocation: string
  readonly storage: Storage
}

/** The methods throw an IcebergError or an UnavailableError. */
export interface Catalog {
  readonly world: IcebergWorld
  /** The newest version; undefined if the table does not exist. */
  load(name: string): Promise<Table | undefined>
  /** Creates the table and its namespace. If the table exists, it is returned. */
  create(name: string, table: NewTable): Promise<Table>
  /**
   * Applies all updates or none. Returns undefined if the table has changed since `base`. After an
   * error, the outcome is not known.
   */
  commit(base: Table, updates: readonly Update[]): Promise<Table | undefined>
  /** Finishes a commit whose writer was killed, so that all readers see it. */
  recover?(table: Table): Promise<void>
  close(): void
}

/**
 * The levels of the namespace, then the table. They become folders and parts of URLs, so the
 * characters are limited.
 */
export function splitTableName(name: string): string[] {
  if (!/^[\p{L}\p{N}_-]+(\.[\p{L}\p{N}_-]+)+$/u.test(name))
    throw new IcebergError(
      `'${name}' is not a table name such as lake.orders, with letters, digits, _ and -`,
    )
  return name.split('.')
}
