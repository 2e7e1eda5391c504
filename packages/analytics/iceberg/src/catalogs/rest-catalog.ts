// Iceberg's REST catalog API, version 1.
import { present } from '@samsa/stdx'
import { UnavailableError } from '../errors.ts'
import { ancestry } from '../metadata.ts'
import type { NewTable, Properties, TableMetadata, Update } from '../metadata.ts'
import { Storages } from '../storage/storages.ts'
import { splitTableName } from './catalog.ts'
import type { Catalog, IcebergWorld, Table } from './catalog.ts'
import { RestClient } from './rest-client.ts'

interface Loaded {
  readonly metadata: TableMetadata
  readonly 'metadata-location': string
  readonly config?: Properties
  readonly 'storage-credentials'?: readonly {
    readonly prefix: string
    readonly config: Properties
  }[]
}

const NOT_FOUND = 404
const CONFLICT = 409

export class RestCatalog implements Catalog {
  readonly world: IcebergWorld
  readonly #client: RestClient
  readonly #given: Properties
  readonly #localRoot: string | undefined
  /** By table, because each can have its own credentials. */
  readonly #storages = new Map<string, Storages>()
  /** With the defaults and overrides of the server. */
  #properties: Properties | undefined

  constructor(properties: Properties, localRoot: string | undefined, world: IcebergWorld) {
    this.world = world
    this.#client = new RestClient(properties, world)
    this.#given = properties
    this.#localRoot = localRoot
  }

  async load(name: string): Promise<Table | undefined> {
    const loaded = await this.#client.request<Loaded>(
      (await this.#resolveUrls(name)).table,
      NOT_FOUND,
    )
    return loaded && this.#toTable(name, loaded)
  }

  async create(name: string, { schema, spec, properties }: NewTable): Promise<Table> {
    const { namespaces, tables } = await this.#resolveUrls(name)
    const parts = splitTableName(name)
    // A writer may lack the permission to create a namespace that exists.
    for (let levels = 1; levels < parts.length; levels++) {
      const namespace = parts.slice(0, levels)
      if (
        (await this.#client.request(`${namespaces}/${this.#encoded(namespace)}`, NOT_FOUND)) ===
        undefined
      )
        await this.#client.request(namespaces, CONFLICT, { namespace, properties: {} })
    }
    const created = await this.#client.request<Loaded>(tables, CONFLICT, {
      name: parts.at(-1),
      schema,
      'partition-spec': spec,
      properties,
    })
    const table = created === undefined ? await this.load(name) : this.#toTable(name, created)
    if (table === undefined)
      throw new UnavailableError(`The table ${name} was deleted while it was created`)
    return table
  }

  async commit(base: Table, updates: readonly Update[]): Promise<Table | undefined> {
    const { metadata } = base
    const requirements = [
      { type: 'assert-table-uuid', uuid: metadata['table-uuid'] },
      {
        type: 'assert-ref-snapshot-id',
        ref: 'main',
        'snapshot-id': ancestry(metadata)[0]?.['snapshot-id'] ?? null,
      },
      { type: 'assert-current-schema-id', 'current-schema-id': metadata['current-schema-id'] },
      {
        type: 'assert-last-assigned-field-id',
        'last-assigned-field-id': metadata['last-column-id'],
      },
    ]
    const loaded = await this.#client.request<Loaded>(
      (await this.#resolveUrls(base.name)).table,
      CONFLICT,
      { requirements, updates },
    )
    return (
      loaded && {
        ...base,
        metadata: loaded.metadata,
        metadataLocation: loaded['metadata-location'],
      }
    )
  }

  close(): void {
    for (const storage of this.#storages.values()) storage.close()
  }

  #toTable(name: string, loaded: Loaded): Table {
    const { metadata } = loaded
    const vended = loaded['storage-credentials']
      ?.filter(({ prefix }) => metadata.location.startsWith(prefix))
      .sort((a, b) => b.prefix.length - a.prefix.length)[0]
    const properties = { ...this.#properties, ...loaded.config, ...vended?.config }
    const storage =
      this.#storages.get(name) ?? new Storages(properties, this.#localRoot, this.world)
    this.#storages.set(name, storage)
    storage.configure(properties)
    return { name, metadata, metadataLocation: loaded['metadata-location'], storage }
  }

  async #resolveUrls(name: string): Promise<Record<'namespaces' | 'tables' | 'table', string>> {
    const { uri = '', warehouse } = this.#given
    const root = `${uri.replace(/\/+$/, '')}/v1`
    if (this.#properties === undefined) {
      const query = warehouse === undefined ? '' : `?warehouse=${encodeURIComponent(warehouse)}`
      const config = await this.#client.request<Record<'defaults' | 'overrides', Properties>>(
        `${root}/config${query}`,
        undefined,
      )
      this.#properties = { ...config?.defaults, ...this.#given, ...config?.overrides }
    }
    const parts = splitTableName(name)
    const namespaces = [root, this.#properties['prefix'], 'namespaces'].filter(Boolean).join('/')
    const tables = `${namespaces}/${this.#encoded(parts.slice(0, -1))}/tables`
    return {
      namespaces,
      tables,
      table: `${tables}/${encodeURIComponent(present(parts.at(-1), 'a name has parts'))}`,
    }
  }

  #encoded(namespace: readonly string[]): string {
    return namespace
      .map(encodeURIComponent)
      .join(this.#properties?.['namespace-separator'] ?? '%1F')
  }
}
