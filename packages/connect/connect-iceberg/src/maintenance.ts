import type { SinkTaskContext } from '@samsa/connect'
import { commitFiles, expireSnapshots, findMark, unlessOutdated } from '@samsa/iceberg'
import type { Catalog, NewFile, Table } from '@samsa/iceberg'
import { FileMerge } from './file-merge.ts'
import { offsetsMark } from './positions.ts'
import type { IcebergConfig } from './settings.ts'

export const MAX_ATTEMPTS = 10
const BACKOFF_MS = 50
const COMMITS_PER_EXPIRY = 10

export const backoffMs = ({ world }: Catalog, attempt: number): number =>
  world.random.below(BACKOFF_MS * (attempt + 1))

/** For files that no snapshot has. One that stays does no harm. */
export async function deleteFiles({ storage }: Table, files: readonly NewFile[]): Promise<void> {
  for (const { file } of files) await storage.delete(file.file_path).catch(() => {})
}

type Context = Pick<SinkTaskContext, 'connectorName' | 'sleep' | 'warning'>

/** The work on one table between commits, which keeps its files and its metadata few. */
export class Maintenance {
  readonly #catalog: Catalog
  readonly #config: IcebergConfig
  readonly #context: Context
  /** They begin full, so that a task that is often restarted also does the work. */
  #filesSinceMerge = Infinity
  #commitsSinceExpiry = Infinity
  #hasCommitted = false

  constructor(catalog: Catalog, config: IcebergConfig, context: Context) {
    this.#catalog = catalog
    this.#config = config
    this.#context = context
  }

  noteCommit(fileCount: number): void {
    this.#filesSinceMerge += Math.max(fileCount, 1)
    this.#commitsSinceExpiry++
    this.#hasCommitted = true
  }

  /** Does what is due, and returns the newest version that it has seen. */
  async run(table: Table): Promise<Table> {
    if (!this.#hasCommitted) return table
    this.#hasCommitted = false
    const config = this.#config
    const isMergeDue = this.#filesSinceMerge >= config['iceberg.tables.merge-min-files']
    if (isMergeDue && config['iceberg.tables.merge-files-enabled'])
      table = await this.#tolerate(table, 'Small files', 'merged', this.#merge(table))
    const isExpiryDue = this.#commitsSinceExpiry >= COMMITS_PER_EXPIRY
    if (isExpiryDue && config['iceberg.tables.expire-snapshots-enabled']) {
      this.#commitsSinceExpiry = 0
      table = await this.#tolerate(table, 'Old snapshots', 'removed', this.#expire(table))
    }
    return table
  }

  /** The export continues if the work fails. */
  async #tolerate(table: Table, what: string, verb: string, work: Promise<Table>): Promise<Table> {
    const subject = `${what} of ${table.name}`
    try {
      const result = await work
      this.#context.warning(subject, undefined)
      return result
    } catch (error) {
      this.#context.warning(subject, `${subject} were not ${verb}: ${String(error)}`)
      return table
    }
  }

  /** Another task can be removing the same snapshots, and then their files are missing. */
  async #expire(table: Table): Promise<Table> {
    const expiry = expireSnapshots(this.#catalog, table)
    return (await unlessOutdated(this.#catalog, table, expiry)) ?? table
  }

  async #merge(table: Table): Promise<Table> {
    this.#filesSinceMerge = 0
    const merge = new FileMerge(this.#catalog.world)
    const rewriting = merge.rewrite(table, {
      minFiles: this.#config['iceberg.tables.merge-min-files'],
      maxBytes: this.#config['iceberg.buffer.max.bytes'],
    })
    const isRewritten = await unlessOutdated(this.#catalog, table, rewriting).catch(
      async (error: unknown) => {
        await deleteFiles(table, merge.uploaded)
        throw error
      },
    )
    if (isRewritten === false) return table
    // One merge has a limited size, and another writer can spoil it, so look again soon.
    this.#filesSinceMerge = Infinity
    // After an error the outcome of the commit is not known, so the files stay.
    const committed = isRewritten && (await this.#commit(table, merge))
    if (committed === undefined) await deleteFiles(table, merge.uploaded)
    return committed ?? table
  }

  /** Returns undefined if other writers have replaced one of the files, or are always faster. */
  async #commit({ name, metadata }: Table, merge: FileMerge): Promise<Table | undefined> {
    const catalog = this.#catalog
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const base = await catalog.load(name)
      if (base?.metadata['table-uuid'] !== metadata['table-uuid']) return undefined
      const late = await unlessOutdated(catalog, base, merge.catchUp(base))
      if (late === null) return undefined
      if (late === undefined) continue
      const mark = offsetsMark(this.#context.connectorName)
      const committed = await commitFiles(catalog, base, {
        files: [...merge.uploaded, ...late.files],
        removed: late.removed,
        keepsRows: true,
        // A rollback to this snapshot must find its offsets when its ancestors have expired.
        marks: { [mark]: findMark(base.metadata, mark) ?? '{}' },
      })
      if (committed !== undefined) return committed
      await deleteFiles(base, late.files)
      await this.#context.sleep(backoffMs(catalog, attempt))
    }
    return undefined
  }
}
