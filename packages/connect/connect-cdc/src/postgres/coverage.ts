import type { CaptureContext, Inspection, UnloggedChange } from '../capture/database.ts'
import { dialect } from './connection.ts'
import type { Connection } from './connection.ts'
import {
  compareInventories,
  decodeInventory,
  encodeInventory,
  readCatalogState,
} from './inventory.ts'
import type { LeafChange } from './inventory.ts'
import { leavesOf, listTables, rootsOf } from './listing.ts'
import type { ListedTable } from './listing.ts'
import {
  applyPartitionRoot,
  checkPublication,
  readPublication,
  tableList,
  unpublished,
} from './publication.ts'
import type { Publication } from './publication.ts'
import type { PostgresConfig } from './settings.ts'

const PARTITION = `SELECT pg_relation_size($1::oid) > 0 AS "hasRows",
  pg_get_partition_constraintdef($1::oid) AS bounds`

interface Partition {
  readonly hasRows: boolean
  readonly bounds: string | null
}

/** In a publication, a table without a replica identity would reject its application's updates. */
const isSafeToAdd = (table: ListedTable): boolean =>
  table.isOwned && leavesOf(table).every((leaf) => leaf.isLogged && leaf.hasIdentity)

/**
 * Keeps a filtered publication at the captured tables, and follows which rows any publication
 * covers. Its methods throw a ConnectError for a publication that hides a captured table.
 */
export class Coverage {
  readonly #connection: Connection
  readonly #config: PostgresConfig
  readonly #context: CaptureContext
  /** The versions of the publication in which the task itself has changed an option. */
  readonly #replaced: Set<string>

  constructor(
    connection: Connection,
    config: PostgresConfig,
    context: CaptureContext,
    replaced: Set<string>,
  ) {
    this.#replaced = replaced
    this.#connection = connection
    this.#config = config
    this.#context = context
  }

  /** Applies the settings to an existing publication, and checks it. */
  async open(): Promise<void> {
    let publication = await readPublication(this.#connection, this.#config)
    if (publication && (await applyPartitionRoot(this.#connection, this.#config, publication))) {
      this.#replaced.add(publication.version)
      publication = await readPublication(this.#connection, this.#config)
    }
    if (!publication) return
    let tables = await listTables(this.#connection, this.#config)
    const obsolete = tables.filter(({ memberOid, isCaptured }) => memberOid !== null && !isCaptured)
    if (this.#isManaged(publication)) tables = await this.#alter('DROP', obsolete, tables)
    const joining = this.#joining(publication, tables)
    checkPublication(this.#config, this.#context, publication, tables, joining)
  }

  /** Adds all captured tables to a filtered publication. */
  async publishAll(): Promise<void> {
    const publication = await readPublication(this.#connection, this.#config)
    if (!publication || !this.#isManaged(publication)) return
    const tables = await listTables(this.#connection, this.#config)
    const added = unpublished(tables).filter(({ isLogged }) => isLogged)
    await this.#alter('ADD', added, tables)
  }

  /**
   * As `Database.inspect`. A table only joins a filtered publication once there is an inventory
   * without it, so a crash cannot hide that it needs a snapshot.
   */
  async inspect(known: string | undefined): Promise<Inspection> {
    const [connection, config] = [this.#connection, this.#config]
    const publication = await readPublication(connection, config)
    if (!publication) return { inventory: known, changes: [] }
    let tables = await listTables(connection, config)
    const joining = this.#joining(publication, tables)
    checkPublication(config, this.#context, publication, tables, joining)
    if (known !== undefined) tables = await this.#alter('ADD', joining, tables)
    const before = known === undefined ? undefined : decodeInventory(known)
    const state = await readCatalogState(connection, config, publication.version, tables, before)
    const inventory = encodeInventory(state.inventory)
    if (before === undefined || known === inventory) return { inventory, changes: [] }
    if (before.publication !== publication.version && !this.#replaced.has(before.publication))
      this.#context.warning(
        'publication options',
        `The options of the publication ${config['publication.name']} have changed. If it has ` +
          'omitted operations for a while, send a signal for a snapshot.',
      )
    const changes = []
    for (const change of compareInventories(before, state))
      changes.push(...(await this.#withFilter(change, tables)))
    return { inventory, changes }
  }

  /** Limits a change to the rows of its partition. Returns none if that is empty. */
  async #withFilter(
    { partitionOid, ...change }: LeafChange,
    tables: readonly ListedTable[],
  ): Promise<UnloggedChange[]> {
    const leaf = tables.find(({ oid }) => oid === partitionOid)
    if (!leaf) return [change]
    const [found] = await this.#connection.query<Partition>(PARTITION, leaf.oid)
    if (!found?.hasRows) return []
    // The bounds spare the scan of the other partitions, but an expression could run any code.
    const isPlain = !rootsOf(leaf).some(({ hasExpressionKey }) => hasExpressionKey)
    const bounds = isPlain ? found.bounds : null
    return [{ ...change, filter: bounds ?? `tableoid = ${leaf.oid}` }]
  }

  #isManaged({ hasAllTables }: Publication): boolean {
    return this.#config['publication.autocreate.mode'] === 'filtered' && !hasAllTables
  }

  #joining(publication: Publication, tables: readonly ListedTable[]): ListedTable[] {
    const mayAdd = this.#isManaged(publication) && publication.isOwned
    return mayAdd ? unpublished(tables).filter(isSafeToAdd) : []
  }

  /** Returns `all` as they are afterwards. */
  async #alter(
    verb: 'ADD' | 'DROP',
    changed: readonly ListedTable[],
    all: ListedTable[],
  ): Promise<ListedTable[]> {
    if (changed.length === 0) return all
    const name = this.#config['publication.name']
    const action = `${verb} TABLE ${tableList(changed)}`
    await this.#connection.query(`ALTER PUBLICATION ${dialect.quote(name)} ${action}`)
    this.#context.log.info('Changed the publication', { publication: name, action })
    return await listTables(this.#connection, this.#config)
  }
}
