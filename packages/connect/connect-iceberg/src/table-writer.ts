import { DataError, rejectRecord } from '@samsa/connect'
import type { SinkRecord, SinkTaskContext } from '@samsa/connect'
import {
  commitFiles,
  currentSchema,
  requireWritable,
  UnavailableError,
  unlessOutdated,
} from '@samsa/iceberg'
import type { Catalog, Table } from '@samsa/iceberg'
import { present } from '@samsa/stdx'
import { ChangedKeys } from './changed-keys.ts'
import { hasIds, toChange } from './changes.ts'
import type { Change } from './changes.ts'
import { FileSet } from './file-set.ts'
import { backoffMs, deleteFiles, Maintenance, MAX_ATTEMPTS } from './maintenance.ts'
import { originOf, Positions } from './positions.ts'
import { findIdFields, RowIds } from './row-ids.ts'
import { resolveConfig } from './settings.ts'
import type { IcebergConfig } from './settings.ts'
import { Draft } from './table-schema.ts'

export type Context = Pick<
  SinkTaskContext,
  'connectorName' | 'properties' | 'sleep' | 'reportError' | 'skip' | 'warning'
>

/**
 * The table is not as the waiting rows assume: it has other offsets, or it was dropped. The writer
 * cannot be used any more.
 */
export class StaleRowsError extends Error {
  override readonly name = 'StaleRowsError'
}

const TOMBSTONE: Change = { skipped: 'They are tombstones, and the sink only appends' }
const NO_TABLE: Change = { skipped: 'Their route field names a table that does not exist' }

/**
 * Collects the rows of one task for one table, and commits them together with their offsets. After
 * an UnavailableError, a call can be repeated.
 */
export class TableWriter {
  readonly positions: Positions
  readonly changed = new ChangedKeys()
  /** Undefined while the table does not exist. */
  files: FileSet | undefined
  readonly #name: string
  readonly #catalog: Catalog
  readonly #config: IcebergConfig
  readonly #context: Context
  readonly #maintenance: Maintenance
  #table: Table | undefined
  /** Undefined until an upsert or a delete needs it. */
  #ids: RowIds | undefined
  /** A commit has failed in a way that leaves its outcome open. */
  #isUncertain = false
  #hasWarned = false

  constructor(name: string, catalog: Catalog, context: Context) {
    this.positions = new Positions(context.connectorName)
    this.#name = name
    this.#catalog = catalog
    this.#config = resolveConfig(context.properties, name)
    this.#context = context
    this.#maintenance = new Maintenance(catalog, this.#config, context)
  }

  /**
   * Makes the table ready for the records that it lacks. Returns the function that adds them, which
   * does not wait for anything.
   */
  async prepare(records: readonly SinkRecord[]): Promise<() => void> {
    const unknown = new Set(records.map(originOf).filter((origin) => !this.positions.has(origin)))
    if (unknown.size > 0) {
      const table = await this.#load()
      if (table !== undefined) await this.#catalog.recover?.(table)
      this.positions.open(unknown, table)
    }
    const fresh = records.filter((record) => this.positions.isNew(record))
    const changes = fresh.map((record) => this.#toChange(record))
    this.#checkOperations(changes)
    const rows = changes.flatMap((change) => ('row' in change ? change.row : []))
    for (let attempt = 0; ; attempt++) {
      const draft = new Draft(this.#table, rows, this.#config)
      if (!draft.isChanged) return () => this.#add(fresh, changes, draft.rejected)
      if (attempt > 0 && this.#skipsMissingTable())
        return () =>
          this.#add(
            fresh,
            fresh.map(() => NO_TABLE),
            draft.rejected,
          )
      // The version in memory can be days old, so the first attempt only loads the table.
      const changed =
        attempt === 0
          ? undefined
          : await draft.commit(this.#catalog, this.#name, this.#context.properties)
      if (changed !== undefined) this.#use(changed)
      if (changed === undefined || attempt >= MAX_ATTEMPTS) await this.#reloadAfter(attempt)
    }
  }

  async commit(): Promise<void> {
    const { files } = this
    if (files === undefined) return
    files.finish()
    await this.upload()
    // A delete that finds no row still needs its snapshot, whose offsets fence a replaced task.
    if (files.uploaded.length === 0 && this.changed.size === 0) return
    await this.#load()
    for (let attempt = 0; ; attempt++) {
      const base = present(this.#table, 'files belong to a table')
      const marks = this.positions.marksAfter(base)
      if (marks === undefined)
        throw new StaleRowsError(`The offsets in the table ${this.#name} have changed`)
      const committed = await this.#commitAfter(base, files, marks)
      if (committed !== undefined) {
        this.#maintenance.noteCommit(files.uploaded.length)
        files.uploaded.length = 0
        this.changed.clear()
        this.positions.committed()
        return this.#use(committed)
      }
      await this.#reloadAfter(attempt)
    }
  }

  /** Merges files and expires snapshots, if that is due. Failures become warnings. */
  async maintain(): Promise<void> {
    if (this.#table !== undefined) this.#use(await this.#maintenance.run(this.#table))
  }

  async upload(): Promise<void> {
    try {
      await this.files?.upload()
    } catch (error) {
      // Temporary credentials may have expired. They come with the table.
      if (error instanceof UnavailableError) await this.#load()
      throw error
    }
  }

  /** Deletes the uploaded files, unless a snapshot may have them. */
  async discard(): Promise<void> {
    if (!this.#isUncertain && this.#table !== undefined)
      await deleteFiles(this.#table, this.files?.uploaded ?? [])
  }

  /** One attempt. The rows to delete are found again for each version of the table. */
  async #commitAfter(
    base: Table,
    { uploaded }: FileSet,
    marks: Record<string, string>,
  ): Promise<Table | undefined> {
    const catalog = this.#catalog
    const deletes =
      this.#ids === undefined
        ? { files: [], removed: [] }
        : await unlessOutdated(
            catalog,
            base,
            this.changed.writeDeletes(base, this.#ids.fields, uploaded, catalog.world),
          )
    if (deletes === undefined) return undefined
    const wasUncertain = this.#isUncertain
    this.#isUncertain = true
    const files = [...uploaded, ...deletes.files]
    const committed = await commitFiles(catalog, base, { files, removed: deletes.removed, marks })
    this.#isUncertain = committed === undefined && wasUncertain
    if (committed === undefined) await deleteFiles(base, deletes.files)
    return committed
  }

  #skipsMissingTable(): boolean {
    const { 'iceberg.tables.dynamic-enabled': isDynamic } = this.#config
    const canCreate = this.#config['iceberg.tables.auto-create-enabled']
    return this.#table === undefined && isDynamic && !canCreate
  }

  /** With a wrong name in the setting, deleted rows would stay and nothing would fail. */
  #checkOperations(changes: readonly (Change | DataError)[]): void {
    const lacksOperation = (change: Change | DataError) => 'row' in change && change.lacksOperation
    if (this.#hasWarned || !changes.some(lacksOperation)) return
    this.#hasWarned = true
    const field = this.#config['iceberg.tables.cdc-field']
    this.#context.warning(
      `Operations of ${this.#name}`,
      `Records for ${this.#name} have no field ${field}, and are upserted. Check iceberg.tables.cdc-field.`,
    )
  }

  #toChange(record: SinkRecord): Change | DataError {
    if (!hasIds(this.#config)) return record.value === null ? TOMBSTONE : { row: record }
    try {
      return toChange(record, this.#config)
    } catch (error) {
      if (error instanceof DataError) return error
      throw error
    }
  }

  #add(
    records: readonly SinkRecord[],
    changes: readonly (Change | DataError)[],
    rejected: ReadonlyMap<SinkRecord | undefined, DataError>,
  ): void {
    for (const [at, record] of records.entries()) {
      try {
        const change = changes[at]!
        if (change instanceof DataError) throw change
        const reason = rejected.get(change.row)
        if (reason !== undefined) throw reason
        if (change.skipped !== undefined) this.#context.skip(record, change.skipped)
        else if (hasIds(this.#config)) this.#apply(change, record)
        else (this.files ?? withoutColumns()).add(record)
      } catch (error) {
        rejectRecord(this.#context, record, error)
      }
      this.positions.pass(record)
    }
  }

  /** Throws a DataError, and then changes nothing. */
  #apply({ row, deleted }: Change, { key }: SinkRecord): void {
    const table = this.#table
    // Without a table there is nothing to delete.
    if (table === undefined) return row && withoutColumns()
    const ids = (this.#ids ??= new RowIds(
      findIdFields(currentSchema(table.metadata), this.#config, key),
      this.#config,
    ))
    if (row === undefined) return this.changed.set(ids.ofDeleted(deleted!), null)
    const id = ids.ofRow(row)
    const place = present(this.files, 'a table has files').add(row)
    const formerId = deleted && ids.ofFormerRow(deleted)
    if (formerId !== undefined) this.changed.set(formerId, null)
    this.changed.set(id, place)
  }

  async #load(): Promise<Table | undefined> {
    const table = await this.#catalog.load(this.#name)
    if (
      this.#table !== undefined &&
      table?.metadata['table-uuid'] !== this.#table.metadata['table-uuid']
    )
      throw new StaleRowsError(`The table ${this.#name} was dropped`)
    if (table !== undefined) this.#use(table)
    return table
  }

  #use(table: Table): void {
    requireWritable(table)
    if (table.metadata['current-schema-id'] !== this.#table?.metadata['current-schema-id'])
      this.#ids = this.#ids?.inSchema(currentSchema(table.metadata))
    this.#table = table
    this.files ??= new FileSet(table, this.#config, this.#catalog.world)
    this.files.use(table)
  }

  async #reloadAfter(attempt: number): Promise<void> {
    if (attempt >= MAX_ATTEMPTS)
      throw new UnavailableError(
        `Other writers have changed the table ${this.#name} during ${attempt} attempts to commit`,
      )
    await this.#context.sleep(backoffMs(this.#catalog, attempt))
    await this.#load()
  }
}

function withoutColumns(): never {
  throw new DataError(
    'The value has no field that could become a column. The transform HoistField makes a field of a single value.',
  )
}
