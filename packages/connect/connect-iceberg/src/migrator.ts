import { valueAt } from '@samsa/connect'
import type { Schema, SinkRecord, SinkTaskContext } from '@samsa/connect'
import { listFiles } from '@samsa/iceberg'
import type { Catalog, DataFile, Field, Table } from '@samsa/iceberg'
import { hasIds, namesIn } from './changes.ts'
import type { Change } from './changes.ts'
import type { Inexact } from './inexact.ts'
import { planMigration, sourceProperty } from './migration.ts'
import type { Migration } from './migration.ts'
import { readDeleted } from './position-deletes.ts'
import type { Positions } from './positions.ts'
import type { IcebergConfig } from './settings.ts'
import { readRows } from './stored-file.ts'
import { schemaUpdates } from './table-schema.ts'

interface Dependencies {
  readonly catalog: Catalog
  readonly config: IcebergConfig
  readonly positions: Positions
  readonly partitionCount: SinkTaskContext['partitionCount']
  readonly inexact: Inexact
}

/** The schemas of a topic that need no migration. A key without a schema is given by its names. */
interface Checked {
  readonly key: Schema | string | undefined
  readonly rows: WeakSet<object>
}

const WITHOUT_SCHEMA = {}

/** Decides whether a table can follow a migration or a truncation of its source, and migrates it. */
export class Migrator {
  readonly #with: Dependencies
  readonly #checked = new Map<string, Checked>()

  constructor(dependencies: Dependencies) {
    this.#with = dependencies
  }

  /** For a new schema of the table. */
  forget(): void {
    this.#checked.clear()
  }

  /** Undefined if the table is ready for the record. Each of its schemas is only examined once. */
  plan(table: Table, record: SinkRecord, change: Change): Migration | undefined {
    const shape = change.row ?? change.deleted
    const canMigrate = change.isCaptured || (record.key !== null && hasIds(this.#with.config))
    if (shape === undefined || !canMigrate) return undefined
    const key = record.keySchema ?? namesIn(record.key)?.join()
    const row = shape.valueSchema ?? WITHOUT_SCHEMA
    let checked = this.#checked.get(record.originalTopic)
    if (checked === undefined || checked.key !== key)
      this.#checked.set(record.originalTopic, (checked = { key, rows: new WeakSet() }))
    if (checked.rows.has(row)) return undefined
    const migration = planMigration(table, record, change, this.#with.config)
    if (migration === undefined) checked.rows.add(row)
    return migration
  }

  /** Whether the record precedes a change that another partition has brought. That is inexact. */
  isLate({ obstacle, keyChange, previous }: Migration, record: SinkRecord): boolean {
    const problem = keyChange ?? obstacle?.[0]
    const isLate = (record.timestamp ?? Infinity) <= (previous?.sinceMs ?? -Infinity)
    if (problem === undefined || !isLate) return false
    this.#with.inexact(
      `${problem}, in a record that is older than those of other partitions`,
      'the table is not changed back',
    )
    return true
  }

  /** Whether the truncation in `record` can empty the table. Otherwise that is inexact. */
  async canTruncate(table: Table | undefined, record: SinkRecord): Promise<boolean> {
    const name = String(valueAt(record.value, 'source.table'))
    // A router can have merged the events of several tables.
    const isOwnTopic = record.originalTopic.endsWith(name.replaceAll(/[^\w.-]/g, '_'))
    const reason = isOwnTopic
      ? await this.#findDisorder(table, record)
      : `${record.originalTopic} can have the rows of other tables too`
    if (reason === undefined) return true
    this.#with.inexact(
      `The source table ${name} was truncated, but ${reason}, so it is unknown which rows to delete`,
      'the truncation is skipped',
    )
    return false
  }

  /**
   * One attempt, on a table that has all earlier records of this task. Returns undefined if another
   * writer was faster, and `unidentified` if the rows of the table must be deleted first.
   */
  async migrate(
    table: Table,
    migration: Migration,
    record: SinkRecord,
  ): Promise<Table | 'unidentified' | undefined> {
    const { catalog, inexact, partitionCount } = this.#with
    const { obstacle, keyChange, ids, previous } = migration
    const { data } = ids === undefined ? { data: [] } : await listFiles(table)
    const unsure = data.filter(({ file }) => !ids?.every((field) => hasNoNulls(file, field)))
    for (const live of unsure) {
      const deleted = await readDeleted(table, live)
      let position = 0
      for await (const rows of readRows(table, live.file, ids!))
        for (const row of rows) {
          if (deleted.has(position++) || !row.includes(null)) continue
          inexact(
            `${keyChange ?? obstacle?.[0]}, and its rows lack ${ids![row.indexOf(null)]!.name}`,
            'the table is emptied, because its rows cannot be identified',
          )
          return 'unidentified'
        }
    }
    if (obstacle !== undefined) inexact(...obstacle)
    const disorder = keyChange && (await this.#findDisorder(table, record))
    if (disorder)
      inexact(
        `${keyChange}. Since ${disorder}, old records of a row can arrive after new ones`,
        'the table follows the new key, and late records with the old one are skipped',
      )
    let { source } = migration
    if (previous === undefined || (keyChange ?? obstacle) !== undefined) {
      const isOrdered = (await partitionCount(record.originalTopic)) === 1
      source = { ...source, sinceMs: isOrdered ? undefined : record.timestamp }
    }
    // Readers reject a required column that a file lacks, even if its rows are all deleted. Without
    // identifier fields, the key gives the id.
    const identifier = unsure.length === 0 ? ids : []
    const property = { [sourceProperty(record.originalTopic)]: JSON.stringify(source) }
    return await catalog.commit(table, [
      ...schemaUpdates(table, migration.schema, identifier),
      { action: 'set-properties', updates: property },
    ])
  }

  /** Why the records for the table have no order among each other; undefined if they have one. */
  async #findDisorder(table: Table | undefined, record: SinkRecord): Promise<string | undefined> {
    if ((await this.#with.partitionCount(record.originalTopic)) > 1)
      return `${record.originalTopic} has several partitions`
    return this.#with.positions.isShared(table, record)
      ? 'other topics or connectors also write to the table'
      : undefined
  }
}

function hasNoNulls({ null_value_counts: counts }: DataFile, { id }: Field): boolean {
  return counts?.find(({ key }) => key === id)?.value === 0n
}
