// The layout of Iceberg's HadoopCatalog: WAREHOUSE/NAMESPACE/TABLE/metadata/vN.metadata.json. A
// commit creates the next of these files.
import { javaUuid } from '@samsa/stdx'
import { printJson } from '@samsa/values'
import { IcebergError, UnavailableError } from '../errors.ts'
import { applyUpdate, firstMetadata, isEnabled, parseJson } from '../metadata.ts'
import type { NewTable, TableMetadata, Update } from '../metadata.ts'
import type { Storage } from '../storage/storage.ts'
import { splitTableName } from './catalog.ts'
import type { Catalog, IcebergWorld, Table } from './catalog.ts'

const VERSION_FILE = /(?:^|\/)v(\d+)\.metadata\.json$/
const MAX_ATTEMPTS = 10

const versionOf = (location: string): number => Number(VERSION_FILE.exec(location)?.[1] ?? 0)

export class FolderCatalog implements Catalog {
  readonly world: IcebergWorld
  readonly #warehouse: string
  readonly #storage: Storage

  constructor(warehouse: string, storage: Storage, world: IcebergWorld) {
    this.world = world
    this.#warehouse = warehouse.replace(/\/+$/, '')
    this.#storage = storage
  }

  async load(name: string): Promise<Table | undefined> {
    const version = await this.#newestVersion(name)
    if (version === 0) return undefined
    const metadataLocation = this.#fileOf(name, version)
    const bytes = await this.#storage.read(metadataLocation)
    if (bytes === undefined)
      throw new UnavailableError(`${metadataLocation} was deleted while it was read`)
    try {
      return {
        name,
        metadata: parseJson(bytes.toString()) as TableMetadata,
        metadataLocation,
        storage: this.#storage,
      }
    } catch (cause) {
      throw new IcebergError(
        `${metadataLocation} is not the metadata of a table: ${String(cause)}`,
        { cause },
      )
    }
  }

  async create(name: string, table: NewTable): Promise<Table> {
    const metadata = firstMetadata(
      table,
      this.#locationOf(name),
      javaUuid(this.world.random),
      this.world.clock.nowMs(),
    )
    if ((await this.#newestVersion(name)) === 0)
      await this.#storage.create(this.#fileOf(name, 1), Buffer.from(printJson(metadata)))
    const created = await this.load(name)
    if (created === undefined)
      throw new UnavailableError(`The table ${name} was deleted while it was created`)
    await this.recover(created)
    return created
  }

  async commit(
    { name, metadata: base, metadataLocation: baseFile }: Table,
    updates: readonly Update[],
  ): Promise<Table | undefined> {
    const log = [
      ...(base['metadata-log'] ?? []),
      { 'metadata-file': baseFile, 'timestamp-ms': base['last-updated-ms'] },
    ]
    const dropped = log.splice(
      0,
      log.length -
        Math.max(Number(base.properties?.['write.metadata.previous-versions-max'] ?? 100), 1),
    )
    const nowMs = Math.max(this.world.clock.nowMs(), base['last-updated-ms'])
    const metadata = updates.reduce(applyUpdate, {
      ...base,
      'last-updated-ms': nowMs,
      'metadata-log': log,
    })
    const metadataLocation = this.#fileOf(name, versionOf(baseFile) + 1)
    if (!(await this.#storage.create(metadataLocation, Buffer.from(printJson(metadata)))))
      return undefined
    // Old versions are deleted, so a writer that was suspended for long can find its name free
    // although the table has moved on, or was dropped.
    const versions = await this.#versions(name)
    if (!versions.includes(versionOf(baseFile))) {
      await this.#storage.delete(metadataLocation)
      throw new UnavailableError(
        `The table ${name} was dropped, or has changed many times, during a commit`,
      )
    }
    const table = { name, metadata, metadataLocation, storage: this.#storage }
    await this.recover(table)
    if (
      isEnabled(base.properties?.['write.metadata.delete-after-commit.enabled'], false) &&
      dropped.length > 0
    ) {
      const newestDropped = versionOf(dropped.at(-1)?.['metadata-file'] ?? '')
      // The check above relies on this order.
      for (const version of versions
        .filter((candidate) => candidate <= newestDropped)
        .sort((a, b) => a - b))
        await this.#storage.delete(this.#fileOf(name, version))
    }
    return table
  }

  /**
   * Some readers trust `version-hint.text` without looking for newer versions. Concurrent writers
   * can set it back, so it is checked.
   */
  async recover({ name, metadataLocation }: Table): Promise<void> {
    for (
      let attempt = 0, version = versionOf(metadataLocation);
      attempt < MAX_ATTEMPTS;
      attempt++
    ) {
      await this.#storage.write(
        `${this.#locationOf(name)}/metadata/version-hint.text`,
        Buffer.from(String(version)),
      )
      const newest = await this.#newestVersion(name)
      if (newest === version) return
      version = newest
    }
  }

  close(): void {
    this.#storage.close()
  }

  async #versions(name: string): Promise<number[]> {
    const files = await this.#storage.list(`${this.#locationOf(name)}/metadata`, 'v')
    // Such a version would be overlooked, and a commit would then split the history.
    if (files.some((file) => file.includes('.gz')))
      throw new IcebergError(`The table ${name} has compressed metadata, which is not supported`)
    return files.map(versionOf).filter((version) => version > 0)
  }

  async #newestVersion(name: string): Promise<number> {
    return (await this.#versions(name)).reduce((a, b) => Math.max(a, b), 0)
  }

  #locationOf(name: string): string {
    return [this.#warehouse, ...splitTableName(name)].join('/')
  }

  #fileOf(name: string, version: number): string {
    return `${this.#locationOf(name)}/metadata/v${version}.metadata.json`
  }
}
