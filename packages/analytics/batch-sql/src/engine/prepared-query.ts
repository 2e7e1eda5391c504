import type { DuckDBConnection, DuckDBInstance } from '@duckdb/node-api'
import type { QueryOptions, ResultColumn } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { freeName } from '../values/column-type.ts'
import { Widened } from './chunk-builder.ts'
import { lockSettings, openDatabase, quotedText } from './database.ts'
import { host } from './host.ts'
import { explainQuery } from './plan.ts'
import type { Plan } from './plan.ts'
import { Printer } from './printer.ts'
import { scanFunction } from './scan-function.ts'
import type { Scannable } from './scan-function.ts'
import { isOnePass, parseStatement } from './statement.ts'
import { Tables } from './tables.ts'

/**
 * The only table functions of a confined query. Others read files, change settings or run text that
 * was not checked.
 */
const HARMLESS_FUNCTIONS = [
  'range',
  'generate_series',
  'unnest',
  'repeat',
  'json_each',
  'json_tree',
]
const MAX_WIDENINGS = 10
/** How many records a filter is assumed to read for each row of its LIMIT. */
const READ_AHEAD_FACTOR = 10

/** A query with its tables. On `connection`, each of them is a view. */
export class Query {
  readonly database: DuckDBInstance
  readonly connection: DuckDBConnection
  readonly sql: string
  readonly tables = new Tables()
  readonly printer: Printer
  /** Those of the last plan. */
  columns: readonly ResultColumn[] = []
  /** Its result is cut after a few rows, so reading ahead would be in vain. */
  readonly #isConfined: boolean
  #scanError: unknown

  private constructor(
    database: DuckDBInstance,
    connection: DuckDBConnection,
    sql: string,
    options: QueryOptions,
  ) {
    this.database = database
    this.connection = connection
    this.sql = sql
    this.#isConfined = options.confinement !== undefined
    this.printer = new Printer(connection, options)
  }

  static async open(sql: string, options: QueryOptions, folder: string): Promise<Query> {
    const database = await openDatabase(options, folder)
    const connection = await database.connect()
    const statement = await parseStatement(connection, sql)
    const rejected = statement.tableFunctions.find(
      (name) => !HARMLESS_FUNCTIONS.includes(name.toLowerCase()),
    )
    if (options.confinement !== undefined && rejected !== undefined)
      throw new QueryError(
        `The table function ${rejected} is not available here, only ${HARMLESS_FUNCTIONS.join(', ')}`,
      )
    const text = statement.isShowTables
      ? `select unnest([${host('topics').map(quotedText).join(', ')}]::varchar[]) as topic`
      : sql
    const query = new Query(database, connection, text, options)
    const { topics, icebergs } = query.tables
    await query.tables.add(connection, statement, options, /\b_value\b/i.test(sql))
    // A topic is scanned by one thread, and DuckDB's calling thread would spin while it waits.
    const scansTopicOnce = topics.size === 1 && options.followIntervalMs === undefined
    await lockSettings(connection, scansTopicOnce && isOnePass(statement))
    const scannables = new Map<string, Scannable>()
    for (const table of topics.values()) scannables.set(table.topic, table)
    for (const table of icebergs.values()) scannables.set(table.key, table)
    connection.registerTableFunction(
      scanFunction(scannables, (error) => (query.#scanError ??= error)),
    )
    return query
  }

  /** Checks and plans the query, and leaves the Iceberg tables with the files that it needs. */
  async plan(): Promise<Plan> {
    const { connection, sql, tables } = this
    const plan = await this.#explain()
    for (const [view, table] of tables.topics)
      await connection.run(`create or replace temp view ${view} as ${table.select()}`)
    for (const [view, table] of tables.icebergs)
      await connection.run(`create or replace view ${view} as ${table.selectNothing()}`)
    const prepared = await connection
      .prepare(sql)
      .catch((error: unknown) => Promise.reject(tables.explained(error)))
    if (prepared.parameterCount > 0) throw new QueryError('A query cannot have parameters')
    const taken = new Set<string>()
    this.columns = Array.from({ length: prepared.columnCount }, (_, index) => {
      const type = prepared.columnType(index)
      return { name: freeName(prepared.columnName(index), taken), type: type.alias ?? String(type) }
    })
    prepared.destroySync()
    for (const [view, table] of tables.icebergs) {
      const need = plan.needOf(table.key)
      if (need !== undefined)
        await connection.run(
          `create or replace view ${view} as ${table.selectFiles(need.condition, plan.isUnfiltered ? plan.limit : Infinity)}`,
        )
    }
    return plan
  }

  /** Runs the query on the windows of its topics, and prints the rows. */
  async print(): Promise<void> {
    const { connection, printer } = this
    await this.widening(async () => {
      // In one transaction, now() is the same for the plan and for the rows.
      await connection.run('begin')
      try {
        const plan = await this.plan()
        for (const table of this.tables.topics.values())
          table.narrow(plan.needOf(table.topic)?.condition ?? { any: [] })
        await printer.print(connection, printer.encoded(this.sql), this.columns, (isLast) => {
          if (!isLast && !this.#isConfined) this.#confirmLateColumns(plan)
          this.#allowWidening(false)
        })
      } finally {
        await connection.run('rollback')
      }
    })
  }

  /** Repeats `work` while it ends because a column had to be widened. */
  async widening(work: () => Promise<void>): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      this.#scanError = undefined
      this.#allowWidening(attempt < MAX_WIDENINGS)
      try {
        return await work()
      } catch (error) {
        if (!((this.#scanError as unknown) instanceof Widened)) throw this.#scanError ?? error
      }
    }
  }

  /** Returns the number of records that were read. */
  finish(): number {
    for (const table of this.tables.topics.values()) table.finish()
    return this.tables.topics.values().reduce((sum, table) => sum + table.recordsRead, 0)
  }

  /** Leaves the views with their stand-ins. */
  async #explain(): Promise<Plan> {
    const { connection, sql, tables } = this
    for (const [view, table] of tables.topics)
      await connection.run(`create or replace temp view ${view} as ${table.selectStandIn()}`)
    for (const [view, table] of tables.icebergs)
      await connection.run(`create or replace view ${view} as ${table.selectStandIn()}`)
    return await explainQuery(connection, sql)
  }

  #confirmLateColumns({ isUnfiltered, limit }: Plan): void {
    if (this.#scanError instanceof Widened) throw this.#scanError
    try {
      for (const table of this.tables.topics.values())
        table.confirmLateColumns(isUnfiltered ? limit : READ_AHEAD_FACTOR * limit)
    } catch (error) {
      this.#scanError ??= error
      throw error
    }
  }

  #allowWidening(isAllowed: boolean): void {
    for (const table of this.tables.topics.values()) table.mayWiden = isAllowed
  }
}
