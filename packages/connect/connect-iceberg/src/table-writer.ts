import { DataError, rejectRecord } from '@samsa/connect'
import type { SinkRecord, SinkTaskContext } from '@samsa/connect'
import { append, expireSnapshots, requireWritable, UnavailableError } from '@samsa/iceberg'
import type { Catalog, Table } from '@samsa/iceberg'
import { present } from '@samsa/stdx'
import { FileSet } from './file-set.ts'
import { originOf, Positions } from './positions.ts'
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

const MAX_ATTEMPTS = 10
const BACKOFF_MS = 50
const COMMITS_PER_EXPIRY = 10

/**
 * Collects the rows of one task for one table, and commits them together with their offsets. After
 * an UnavailableError, a call can be repeated.
 */
export class TableWriter {
  readonly positions: Positions
  /** Undefined while the table does not exist. */
  files: FileSet | undefined
  readonly #name: string
  readonly #catalog: Catalog
  readonly #config: IcebergConfig
  readonly #context: Context
  #table: Table | undefined
  #commits = 0
  /** A commit has failed in a way that leaves its outcome open. */
  #isUncertain = false

  constructor(name: string, catalog: Catalog, config: IcebergConfig, context: Context) {
    this.positions = new Positions(context.connectorName)
    this.#name = name
    this.#catalog = catalog
    this.#config = config
    this.#context = context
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
    for (let attempt = 0; ; attempt++) {
      const draft = new Draft(this.#table, fresh, this.#config)
      if (!draft.isChanged) return () => this.#add(fresh, draft.rejected)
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
    if (files.uploaded.length === 0) return
    await this.#load()
    for (let attempt = 0; ; attempt++) {
      const base = present(this.#table, 'files belong to a table')
      const marks = this.positions.marksAfter(base)
      if (marks === undefined)
        throw new StaleRowsError(`The offsets in the table ${this.#name} have changed`)
      const wasUncertain = this.#isUncertain
      this.#isUncertain = true
      const committed = await append(this.#catalog, base, { files: files.uploaded, marks })
      this.#isUncertain = committed === undefined && wasUncertain
      if (committed !== undefined) {
        files.uploaded.length = 0
        this.positions.committed()
        this.#use(committed)
        return await this.#expire(committed)
      }
      await this.#reloadAfter(attempt)
    }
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
    if (this.#isUncertain) return
    for (const { file } of this.files?.uploaded ?? [])
      await this.#table?.storage.delete(file.file_path).catch(() => {})
  }

  #add(records: readonly SinkRecord[], rejected: ReadonlyMap<SinkRecord, DataError>): void {
    for (const record of records) {
      try {
        const reason = rejected.get(record)
        if (reason !== undefined) throw reason
        if (record.value === null)
          this.#context.skip(record, 'They are tombstones, and the sink only appends')
        else (this.files ?? withoutColumns()).add(record)
      } catch (error) {
        rejectRecord(this.#context, record, error)
      }
      this.positions.pass(record)
    }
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
    this.#table = table
    this.files ??= new FileSet(
      table,
      this.#config['iceberg.tables.metadata-columns'],
      this.#catalog.world,
    )
    this.files.use(table)
  }

  async #reloadAfter(attempt: number): Promise<void> {
    if (attempt >= MAX_ATTEMPTS)
      throw new UnavailableError(
        `Other writers have changed the table ${this.#name} during ${attempt} attempts to commit`,
      )
    await this.#context.sleep(this.#catalog.world.random.below(BACKOFF_MS * (attempt + 1)))
    await this.#load()
  }

  /** The export continues if this fails. */
  async #expire(table: Table): Promise<void> {
    if (!this.#config['iceberg.tables.expire-snapshots-enabled']) return
    const isDue = this.#commits++ % COMMITS_PER_EXPIRY === 0
    if (!isDue) return
    const subject = `expiry of ${this.#name}`
    try {
      this.#use(await expireSnapshots(this.#catalog, table))
      this.#context.warning(subject, undefined)
    } catch (error) {
      this.#context.warning(
        subject,
        `Old snapshots of ${this.#name} were not removed: ${String(error)}`,
      )
    }
  }
}

function withoutColumns(): never {
  throw new DataError(
    'The value has no field that could become a column. The transform HoistField makes a field of a single value.',
  )
}
