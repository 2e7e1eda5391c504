import { checkColumns, rowReader, rowWriter } from './columns.ts'
import type { Columns, InputOf, RowOf } from './columns.ts'
import { SqlConnection } from './connection.ts'
import type { Hint, SqlClientConfig, StatementResult } from './connection.ts'
import { SqlInsertError, SqlServerError } from './errors.ts'
import { columnTypes } from './results.ts'
import type { Sql, SqlSource } from './template.ts'
import { tokenize } from './tokens.ts'

/** The options of `execute`. */
export interface StatementOptions {
  /** As with SET, such as `{ 'auto.offset.reset': 'earliest' }`. */
  readonly properties?: Readonly<Record<string, string>>
  /** Ends the request. The call then rejects with the reason of the signal. */
  readonly signal?: AbortSignal
}

/** The options of `query` and `changes`. */
export interface QueryOptions<Of extends Columns> extends StatementOptions {
  /** Gives the rows their type. The query fails before its first row if the result differs. */
  readonly columns?: Of
  /** Is told why the result has no rows so far. */
  readonly onHint?: (hint: Hint) => void
}

/** A new or changed row, or one that was deleted from a table. That has only its key. */
export interface RowChange<Row> {
  readonly row: Row
  readonly isDeleted: boolean
}

/** Far below what a server buffers. */
const BATCH_CHARACTERS = 256 * 1024

/**
 * A client of streaming SQL. It keeps no connection and does not have to be closed. It never
 * repeats a request: a call rejects with a SqlServerError if the server rejects it, and with a
 * SqlUnavailableError without a complete response.
 *
 * @example
 * ```ts
 * const client = new SqlClient({ url: 'http://127.0.0.1:8088' })
 * const columns = { CUSTOMER: 'STRING', ORDERS: 'BIGINT' } as const
 * for await (const row of client.query(sql`SELECT * FROM totals WHERE orders > ${2}`, { columns }))
 *   console.log(row.CUSTOMER, row.ORDERS)
 * ```
 */
export class SqlClient {
  readonly #connection: SqlConnection
  /** Those whose columns have been compared with the catalog. */
  readonly #checked = new WeakSet<SqlSource>()

  /** Throws a TypeError for an invalid URL. */
  constructor(config: SqlClientConfig) {
    this.#connection = new SqlConnection(config)
  }

  /** Runs statements that are no queries, in their order, and resolves to the result of each. */
  async execute(
    statements: Sql | string,
    options: StatementOptions = {},
  ): Promise<StatementResult[]> {
    return await this.#connection.execute(terminated(statements), options)
  }

  /**
   * Yields the rows of a pull query, or those of a push query as they come. The query starts when
   * the first row is asked for, waits while none is, and ends when the loop is left. It leaves out
   * the deletions of a table.
   */
  async *query<const Of extends Columns = Columns>(
    query: Sql | string,
    options: QueryOptions<Of> = {},
  ): AsyncGenerator<RowOf<Of>, void> {
    for await (const { row, isDeleted } of this.changes(query, options)) if (!isDeleted) yield row
  }

  /** Like {@link SqlClient.query}, but also yields the deletions that a push query of a table has. */
  async *changes<const Of extends Columns = Columns>(
    query: Sql | string,
    options: QueryOptions<Of> = {},
  ): AsyncGenerator<RowChange<RowOf<Of>>, void> {
    const { columns = {}, onHint, signal } = options
    const properties = { 'samsa.hints': String(onHint !== undefined), ...options.properties }
    let read: ((cells: readonly unknown[]) => unknown) | undefined
    for await (const event of this.#connection.query(terminated(query), { properties, signal })) {
      if (event.kind === 'hint') onHint?.(event.hint)
      else if (event.kind === 'columns') {
        const found = event.names.map((name, at) => [name, event.types[at]])
        checkColumns('The result', columns, Object.fromEntries(found))
        read = rowReader(event.names, event.types)
      } else
        for (const { cells, isDeleted } of event.rows) {
          signal?.throwIfAborted()
          // The check of the columns is what makes this type true.
          yield { row: read?.(cells) as RowOf<Of>, isDeleted }
        }
    }
  }

  /**
   * Writes rows to a stream or a table, in their order, and resolves when the brokers have all of
   * them. Rejects with a SqlColumnsError if the catalog has other columns than `target`, and with a
   * SqlInsertError at the first row that is invalid. No value is rounded.
   */
  async insert<Of extends Columns>(
    target: SqlSource<Of>,
    rows: Iterable<NoInfer<InputOf<Of>>>,
    options: Pick<StatementOptions, 'signal'> = {},
  ): Promise<void> {
    await this.#check(target, options)
    const write = rowWriter(target.columns)
    const batch: string[] = []
    let [sent, characters] = [0, 0]
    const send = async (): Promise<void> => {
      if (batch.length === 0) return
      const rejected = await this.#connection.insert(target.toString(), batch, options.signal)
      if (rejected) throw new SqlInsertError(sent + rejected.index, new SqlServerError(rejected))
      sent += batch.splice(0).length
      characters = 0
    }
    for (const row of rows) {
      try {
        batch.push(write(row))
      } catch (error) {
        await send()
        throw error instanceof Error ? new SqlInsertError(sent, error) : error
      }
      characters += batch.at(-1)?.length ?? 0
      if (characters >= BATCH_CHARACTERS) await send()
    }
    await send()
  }

  async #check(source: SqlSource, options: StatementOptions): Promise<void> {
    if (this.#checked.has(source)) return
    const [described] = await this.execute(`DESCRIBE ${source.toString()}`, options)
    checkColumns(source.name, source.columns, columnTypes(described?.['sourceDescription']))
    this.#checked.add(source)
  }
}

function terminated(statements: Sql | string): string {
  const text = statements.toString()
  const last = tokenize(text).at(-1)
  return last === undefined || last.text === ';'
    ? text
    : `${text.slice(0, last.offset)}${last.text};`
}
