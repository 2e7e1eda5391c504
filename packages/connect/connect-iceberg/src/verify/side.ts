// The tables of a catalog as the copy of a comparison. A worker's connector may have been written by
// someone with fewer rights than the caller. So its configuration gets neither the caller's
// credentials for S3, nor other local files than those of its own tables.
import { realpath } from 'node:fs/promises'
import { dirname, join, sep } from 'node:path'
import { ConnectError } from '@samsa/connect'
import type {
  Properties,
  QualifiedName,
  RowReader,
  RowSelection,
  Side,
  SideAccess,
  SideColumn,
  SideTable,
} from '@samsa/connect'
import { currentSchema, findMark, isLocal, pathOf } from '@samsa/iceberg'
import type { Catalog, Table } from '@samsa/iceberg'
import { offsetsMark } from '../positions.ts'
import { createCatalog } from '../validation.ts'
import { RowIndex } from './row-index.ts'

const WAY_OUT = 'If you trust its configuration, give the sink as a file'

function refuseOwnCredentials(): never {
  throw new ConnectError(
    `The sink has no access key for S3, and yours is not sent to where it says. ${WAY_OUT}`,
  )
}

export class IcebergSide implements Side {
  readonly product = 'iceberg'
  readonly hasStrictTypes = true
  readonly #catalog: Catalog
  readonly #index = new RowIndex()
  readonly #mark: string
  readonly #isRest: boolean
  readonly #mayReadFiles: boolean

  /** `urlKey` is the setting that `access.url` stands for. */
  constructor(properties: Properties, urlKey: string, { url, user, isOwn, world }: SideAccess) {
    if (user !== null)
      throw new ConnectError('Iceberg has no user. For other credentials, give the sink as a file')
    this.#mark = offsetsMark(properties['name'] ?? '')
    this.#isRest = urlKey.endsWith('.uri')
    this.#mayReadFiles = isOwn || (!this.#isRest && url !== properties[urlKey]?.trim())
    this.#catalog = createCatalog({
      properties: { ...properties, [urlKey]: url },
      world: { ...world, ...(!isOwn && { checkAmbientCredentials: refuseOwnCredentials }) },
      checkPath: (path) => {
        // A REST catalog can claim anything about a table.
        if (this.#isRest && !isOwn) throw new ConnectError(`${path} is a local file. ${WAY_OUT}`)
      },
    })
  }

  /** The sink names its tables. */
  tables(): Promise<SideTable[]> {
    return Promise.resolve([])
  }

  async columns(name: QualifiedName): Promise<SideColumn[]> {
    const table = await this.#load(name)
    const schema = table && currentSchema(table.metadata)
    return (schema?.fields ?? []).map((field) => ({
      name: field.name,
      type: JSON.stringify(field.type),
      reading: { family: 'text' },
      nullable: !field.required,
      keyPosition: (schema?.['identifier-field-ids'] ?? []).indexOf(field.id) + 1,
    }))
  }

  select(selection: RowSelection): RowReader {
    return this.#index.reader(selection, () => this.#load(selection.tables[0]!.name))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#index.close()
    this.#catalog.close()
  }

  async #load(name: QualifiedName): Promise<Table | undefined> {
    const table = await this.#catalog.load(name.join('.'))
    if (!table || this.#mayReadFiles || !isLocal(table.metadataLocation)) return table
    const isEmpty = (table.metadata.snapshots ?? []).length === 0
    if (!isEmpty && findMark(table.metadata, this.#mark) === undefined)
      throw new ConnectError(`This sink has not written the local table ${table.name}. ${WAY_OUT}`)
    const folder = join(await realpath(dirname(dirname(pathOf(table.metadataLocation)))), sep)
    const read: Table['storage']['read'] = async (location, range) => {
      if (isLocal(location) && !(await realpath(pathOf(location))).startsWith(folder))
        throw new ConnectError(`${location} is outside the table ${table.name}. ${WAY_OUT}`)
      return await table.storage.read(location, range)
    }
    return { ...table, storage: Object.assign(Object.create(table.storage), { read }) }
  }
}
