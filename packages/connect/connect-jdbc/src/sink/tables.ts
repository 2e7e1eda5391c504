import { ConnectError, DataError } from '@samsa/connect'
import type { PluginContext } from '@samsa/connect'
import { describeChange, isSameKey, renewalAdvice } from '@samsa/values/types'
import type { SchemaChange } from '@samsa/values/types'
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
  /** Throws for a row that the columns would change. */
  readonly check: (row: Row) => void
}

/** The database would convert values to the former type of a column without an error. */
const MAX_COLUMNS_AGE_MS = 2000
/** PostgreSQL cuts longer names, so that two may become one. */
const MAX_NAME_BYTES = 63

interface KnownTable {
  readonly columns: readonly Column[]
  readonly untilMs: number
  /** The kinds of the records' fields that these columns have been read for. */
  readonly shapes: Set<string>
}

/** Finds the columns for a change, and creates what is missing. It never drops a column. */
export class Tables {
  readonly #options: SinkOptions
  readonly #context: Pick<PluginContext, 'log' | 'world'>
  readonly #known = new Map<string, KnownTable>()
  /** By table, the names of the last key that it was found to have. */
  readonly #keys = new Map<string, string>()
  /** The names of the tables, by what PostgreSQL keeps of them. */
  readonly #names = new Map<string, string>()

  constructor(options: SinkOptions, context: Pick<PluginContext, 'log' | 'world'>) {
    this.#options = options
    this.#context = context
  }

  /** Makes the next change read the columns again. */
  forget(table: string): void {
    this.#known.delete(table)
    this.#keys.delete(table)
  }

  /** Returns undefined for a delete from a table that has not been created yet. */
  async resolveTarget(database: Database, change: Change): Promise<Target | undefined> {
    const { kind, table: text, layout, row } = change
    const table = parseTableName(database, this.#options, text)
    const fields = row.map((cell, index) => refined(layout.fields[index]!, cell))
    if (database.foldsNames) this.#checkNames(table, fields)
    const nowMs = this.#context.world.clock.monotonicMs()
    const cached = this.#known.get(text)
    const known = cached !== undefined && nowMs < cached.untilMs ? cached : undefined
    // The copy has probably been altered together with the source.
    const shape = fields.map(({ type }) => `${type.kind} ${type.scale}`).join()
    const isKnown = known?.shapes.has(shape) === true && this.#hasCheckedKey(change)
    let columns = isKnown ? known.columns : []
    const columnOf = (name: string) => this.#find(database, columns, name)
    const firstMissing = () => fields.find(({ name }) => columnOf(name) === undefined)
    const isInDoubt = layout.absent.some((name) => columnOf(name)?.nullable === false)
    if (isInDoubt || firstMissing() !== undefined) columns = await database.columns(table)
    if (columns.length > 0) await this.#checkKey(database, table, change)
    for (let missing = firstMissing(); missing !== undefined; missing = firstMissing()) {
      if (columns.length === 0 && kind === 'delete' && this.#options.createsTables) return undefined
      const isKey = fields.indexOf(missing) < layout.keyCount
      const sql =
        columns.length === 0
          ? await this.#creation(database, table, fields, layout.keyCount)
          : await this.#addition(database, table, change, missing, isKey)
      const count = columns.length
      columns = await this.#alter(database, table, sql, ({ length }) => length > count)
    }
    const { untilMs = nowMs + MAX_COLUMNS_AGE_MS, shapes = new Set<string>() } = known ?? {}
    this.#known.set(text, { columns, untilMs, shapes: shapes.add(shape) })
    const found = fields.map(({ name }) => columnOf(name)!)
    const emptied = (kind === 'write' ? layout.absent : [])
      .flatMap((name) => columnOf(name) ?? [])
      .filter((column) => !column.isGenerated && !found.includes(column))
    for (const column of emptied)
      await this.allowNull(database, text, column, { kind: 'absent', column: column.name })
    const types = fields.map(({ type }) => type)
    const converts = types.map(({ forColumn }, index) => forColumn?.(found[index]!.type))
    const cellsOf: Target['rowOf'] = converts.some(Boolean)
      ? (one) => one.row.map((cell, index) => converts[index]?.(cell) ?? cell)
      : (one) => one.row
    const nulls = emptied.map(() => null)
    return {
      table,
      keys: found.slice(0, layout.keyCount),
      values: [...found.slice(layout.keyCount), ...emptied],
      rowOf: nulls.length === 0 ? cellsOf : (one) => [...cellsOf(one), ...nulls],
      check: compileCheck(found, types, this.#options.rounds),
    }
  }

  /** The column as it is now. Another task or a user may have changed it. */
  async readColumn(database: Database, text: string, name: string): Promise<Column | undefined> {
    this.forget(text)
    const columns = await database.columns(parseTableName(database, this.#options, text))
    return this.#find(database, columns, name)
  }

  /** Gives a column this type, or without one allows NULL. False if the database cannot. */
  async alterColumn(
    database: Database,
    text: string,
    column: Column,
    type?: string,
  ): Promise<boolean> {
    const table = parseTableName(database, this.#options, text)
    const sql = await database.alteration(table, column, type)
    if (sql === undefined) return false
    this.forget(text)
    await this.#alter(database, table, sql, (_columns, hasRun) => hasRun)
    return true
  }

  /** Throws a ConnectError if the column stays NOT NULL. */
  async allowNull(
    database: Database,
    text: string,
    column: Column,
    cause: SchemaChange,
  ): Promise<void> {
    if (column.nullable) return
    if (this.#options.addsColumns && (await this.alterColumn(database, text, column))) return
    const advice = cause.kind === 'absent' ? 'Drop or rename it, or allow' : 'Allow'
    throw new ConnectError(
      `${describeChange(text, cause)}, but it is NOT NULL in the copy. ${advice} NULL in it, ` +
        'and restart the task',
    )
  }

  #find(database: Database, columns: readonly Column[], name: string): Column | undefined {
    const ignoresCase = !(this.#options.exactNames && database.foldsNames)
    return (
      columns.find((column) => column.name === name) ??
      columns.find((column) => ignoresCase && column.name.toLowerCase() === name.toLowerCase())
    )
  }

  #checkNames(table: TableName, fields: readonly SinkField[]): void {
    const name = table.join('.')
    const kept = table
      .map((part) => Buffer.from(part).toString('utf8', 0, MAX_NAME_BYTES))
      .join('.')
    const other = this.#names.get(kept) ?? name
    if (other !== name)
      throw new ConnectError(
        `PostgreSQL cuts both ${other} and ${name} to ${kept}: rename one with RegexRouter`,
      )
    this.#names.set(kept, name)
    const field = fields.find((one) => Buffer.byteLength(one.name) > MAX_NAME_BYTES)
    if (field !== undefined)
      throw new DataError(
        `The name of the field ${field.name} has more than the ${MAX_NAME_BYTES} bytes that PostgreSQL keeps: rename it with ReplaceField`,
      )
  }

  #hasCheckedKey({ table, layout }: Change): boolean {
    return this.#options.operation !== 'upsert' || this.#keys.get(table) === layout.keyNames
  }

  /** With another key, MariaDB and MySQL would replace other rows or add the same one again. */
  async #checkKey(database: Database, table: TableName, change: Change): Promise<void> {
    const { table: text, layout, record } = change
    if (this.#hasCheckedKey(change)) return
    const to = layout.fields.slice(0, layout.keyCount).map(({ name }) => name)
    const fold = (names: readonly string[]): string[] => names.map((name) => name.toLowerCase())
    const keys = await database.uniqueKeys(table)
    const isView = async (): Promise<boolean> =>
      (await database.tables()).some((one) => one.isView && one.name.at(-1) === table.at(-1))
    if (!keys.some((key) => isSameKey(fold(key), fold(to))) && !(await isView()))
      throw new ConnectError(
        `${describeChange(text, { kind: 'rekeyed', from: keys[0] ?? [], to })}. Give the table ` +
          'that primary key (not DEFERRABLE) with the values of the source, and restart the task. ' +
          `Or renew the copy. ${renewalAdvice(text, record.originalTopic)}`,
      )
    this.#keys.set(text, layout.keyNames)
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
    isDone: (columns: readonly Column[], hasRun: boolean) => boolean,
  ): Promise<readonly Column[]> {
    this.#context.log.info('Changing a table', { sql })
    let failure: unknown
    await database.query(sql).catch((error: unknown) => (failure = error))
    if (hasFault(failure, 'transient')) throw failure
    const columns = await database.columns(table)
    if (isDone(columns, failure === undefined)) return columns
    throw new ConnectError(`${sql} failed: ${String(failure ?? 'it had no effect')}`, {
      cause: failure,
    })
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
    { layout }: Change,
    field: SinkField,
    isKey: boolean,
  ): Promise<string> {
    const problem = describeChange(table.join('.'), { kind: 'added', column: field.name })
    // All later records of a captured table have the column too.
    const Failure = layout.isCaptured ? ConnectError : DataError
    if (isKey) throw new Failure(`${problem}, which belongs to the primary key`)
    if (!this.#options.addsColumns)
      throw new Failure(`${problem}: add it, or set schema.evolution=basic`)
    const lacksValues = !field.schema.optional && field.schema.defaultValue === undefined
    if (lacksValues && !layout.isCaptured)
      throw new DataError(
        `${problem}. It cannot be added, because the field is required and has no default`,
      )
    // The source sends the values of the existing rows afterwards.
    const added = lacksValues ? { ...field, schema: { ...field.schema, optional: true } } : field
    return `ALTER TABLE ${tableText(table, database.quote)} ADD COLUMN ${await buildDefinition(database, added, false)}`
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
