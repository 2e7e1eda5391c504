import { ConnectError, DataError } from '@samsa/connect'
import type { PluginContext } from '@samsa/connect'
import { hasFault } from '../databases/database.ts'
import type { Cell, Column, Database, Row, TableName, Write } from '../databases/database.ts'
import { Shape } from '../databases/shape.ts'
import { tableText } from '../databases/sql.ts'
import type { Change } from './changes.ts'
import { compileCheck } from './exactness.ts'
import { cellOf } from './field-types.ts'
import type { SinkField } from './layout.ts'
import type { SinkOptions } from './settings.ts'

export interface Target extends Pick<Write, 'table' | 'keys' | 'values'> {
  /** The row of a change, as these columns take it. */
  readonly rowOf: (change: Change) => Row
  /** Throws DataError for a row that the columns would change. */
  readonly check: (row: Row) => void
}

/**
 * Finds the columns for a change, and creates what is missing. It never changes or drops a column.
 */
export class Tables {
  readonly #options: SinkOptions
  readonly #log: PluginContext['log']
  readonly #known = new Map<string, readonly Column[]>()

  constructor(options: SinkOptions, log: PluginContext['log']) {
    this.#options = options
    this.#log = log
  }

  /** Makes the next change read the columns again. */
  forget(table: string): void {
    this.#known.delete(table)
  }

  /** Returns undefined for a delete from a table that has not been created yet. */
  async resolveTarget(
    database: Database,
    { kind, table: text, layout, row }: Change,
  ): Promise<Target | undefined> {
    const table = parseTableName(database, this.#options, text)
    const fields = row.map((cell, index) => refined(layout.fields[index]!, cell))
    const ignoresCase = !(this.#options.exactNames && database.foldsNames)
    let columns = this.#known.get(text) ?? []
    const columnOf = ({ name }: SinkField) =>
      columns.find((column) => column.name === name) ??
      columns.find((column) => ignoresCase && column.name.toLowerCase() === name.toLowerCase())
    const firstMissing = () => fields.find((field) => columnOf(field) === undefined)
    if (firstMissing() !== undefined) columns = await database.columns(table)
    for (let missing = firstMissing(); missing !== undefined; missing = firstMissing()) {
      if (columns.length === 0 && kind === 'delete' && this.#options.createsTables) return undefined
      const sql =
        columns.length === 0
          ? await this.#creation(database, table, fields, layout.keyCount)
          : await this.#addition(
              database,
              table,
              missing,
              fields.indexOf(missing) < layout.keyCount,
            )
      columns = await this.#alter(database, table, sql, columns.length)
    }
    this.#known.set(text, columns)
    const found = fields.map((field) => columnOf(field)!)
    const types = fields.map(({ type }) => type)
    const converts = types.map(({ forColumn }, index) => forColumn?.(found[index]!.type))
    return {
      table,
      keys: found.slice(0, layout.keyCount),
      values: found.slice(layout.keyCount),
      rowOf: converts.some(Boolean)
        ? (change) => change.row.map((cell, index) => converts[index]?.(cell) ?? cell)
        : (change) => change.row,
      check: this.#options.rounds ? () => {} : compileCheck(found, types),
    }
  }

  /** The result is not kept, since constraints are often added after the first load. */
  async areIndependent(database: Database, tables: Iterable<string>): Promise<boolean> {
    for (const text of tables)
      if (!(await database.hasIndependentRows(parseTableName(database, this.#options, text))))
        return false
    return true
  }

  /** Unlike TRUNCATE, a DELETE exists in every database and needs no further privilege. */
  async empty(database: Database, text: string): Promise<void> {
    const table = parseTableName(database, this.#options, text)
    if ((await database.columns(table)).length > 0)
      await database.query(`DELETE FROM ${tableText(table, database.quote)}`)
  }

  /**
   * The statement may fail because another task has just run it. Then the table has grown all the
   * same.
   */
  async #alter(
    database: Database,
    table: TableName,
    sql: string,
    columnsBefore: number,
  ): Promise<readonly Column[]> {
    this.#log.info('Changing a table', { sql })
    let failure: unknown = 'it had no effect'
    await database.query(sql).catch((error: unknown) => (failure = error))
    if (hasFault(failure, 'transient')) throw failure
    const columns = await database.columns(table)
    if (columns.length > columnsBefore) return columns
    throw new ConnectError(`${sql} failed: ${String(failure)}`, { cause: failure })
  }

  async #creation(
    database: Database,
    table: TableName,
    fields: readonly SinkField[],
    keyCount: number,
  ): Promise<string> {
    if (!this.#options.createsTables)
      throw new ConnectError(
        `The table ${table.join('.')} does not exist: create it, or set schema.evolution=basic`,
      )
    const definitions: string[] = []
    for (const [index, field] of fields.entries())
      definitions.push(await buildDefinition(database, field, index < keyCount))
    const keys = fields.slice(0, keyCount).map(({ name }) => database.quote(name))
    if (keyCount > 0) definitions.push(`PRIMARY KEY (${keys.join(', ')})`)
    return `CREATE TABLE ${tableText(table, database.quote)} (${definitions.join(', ')})`
  }

  async #addition(
    database: Database,
    table: TableName,
    field: SinkField,
    isKey: boolean,
  ): Promise<string> {
    const problem = `The table ${table.join('.')} has no column ${field.name}`
    if (isKey) throw new DataError(`${problem}, which belongs to the primary key`)
    if (!this.#options.addsColumns)
      throw new DataError(`${problem}: add it, or set schema.evolution=basic`)
    if (!field.schema.optional && field.schema.defaultValue === undefined)
      throw new DataError(
        `${problem}. It cannot be added, because the field is required and has no default`,
      )
    return `ALTER TABLE ${tableText(table, database.quote)} ADD COLUMN ${await buildDefinition(database, field, false)}`
  }
}

export function parseTableName(
  { foldsNames }: Database,
  { exactNames }: SinkOptions,
  text: string,
): TableName {
  return (foldsNames && !exactNames ? text.toLowerCase() : text).split('.')
}

/** PostgreSQL's own shapes share their schema with PostGIS's. Only a value tells them apart. */
function refined(field: SinkField, cell: Cell): SinkField {
  const preferred = cell instanceof Shape && field.type.kind === 'geometry' ? cell.type : undefined
  return preferred === undefined ? field : { ...field, type: { ...field.type, preferred } }
}

async function buildDefinition(
  database: Database,
  { name, schema, type }: SinkField,
  isKey: boolean,
): Promise<string> {
  const { preferred } = type.items?.preferred === undefined ? type : type.items
  const found = preferred === undefined ? undefined : await database.findType(preferred)
  const brackets = type.items?.preferred === undefined ? '' : '[]'
  const typeName = found === undefined ? database.typeName(type, isKey) : found + brackets
  const cell = cellOf(type, schema.defaultValue ?? null)
  const initial = type.forColumn?.(typeName)?.(cell) ?? cell
  const clause = initial === null ? '' : ` DEFAULT ${database.literal(initial, type)}`
  return `${database.quote(name)} ${typeName}${clause} ${isKey || !schema.optional ? 'NOT NULL' : 'NULL'}`
}
