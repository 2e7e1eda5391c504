import type { Selection, TableReader } from '../capture/database.ts'
import { probeStatement, quotedTable, selectStatement } from '../capture/sql.ts'
import { idOf } from '../table.ts'
import type { Row, Table, TableName } from '../table.ts'
import { dialect, retryIfOvertaken } from './connection.ts'
import type { Connection } from './connection.ts'
import type { ColumnDefinition } from './ddl/column.ts'
import { Definitions } from './ddl/definitions.ts'
import type { TableDefinition } from './ddl/table-editor.ts'
import { typeNamed } from './ddl/type-names.ts'
import { BASELINE } from './history.ts'
import type { Statement } from './history.ts'
import { captureFilter, isUserDatabase } from './settings.ts'
import type { BinlogConfig } from './settings.ts'
import { buildTable } from './types.ts'

/**
 * The catalog shows BOOLEAN as TINYINT, and MariaDB's JSON as LONGTEXT. A snapshot by signal must
 * keep the types that the stream has.
 */
function withDeclaredTypes(
  table: TableDefinition,
  declared: readonly ColumnDefinition[],
): TableDefinition {
  const aliases: Readonly<Record<string, string>> = { TINYINT: 'boolean', LONGTEXT: 'json' }
  const columns = table.columns.map(
    (column) =>
      declared.find(
        ({ name, kind }) => name === column.name && kind === aliases[column.typeName],
      ) ?? column,
  )
  return { ...table, columns }
}

/** The tables and rows that one connection sees. */
export class Catalog implements TableReader {
  readonly #connection: Connection
  readonly #config: BinlogConfig
  readonly #streamed: Definitions | undefined

  /** `streamed` are the tables as the statements in the log describe them. */
  constructor(connection: Connection, config: BinlogConfig, streamed?: Definitions) {
    this.#streamed = streamed
    this.#connection = connection
    this.#config = config
  }

  async tables(id?: string): Promise<Table[]> {
    const isCaptured = captureFilter(this.#config)
    const definitions = new Definitions(false)
    const tables = []
    for (const table of await this.#names('BASE TABLE', 'SYSTEM VERSIONED')) {
      const isSkipped = !isCaptured(table) || (id !== undefined && id !== idOf(table))
      if (isSkipped) continue
      definitions.apply(await this.#createStatement(table), table.namespace)
      tables.push(
        buildTable(
          withDeclaredTypes(definitions.get(table), this.#streamed?.columnsOf(table) ?? []),
          this.#config,
        ),
      )
    }
    return tables
  }

  async *rows(selection: Selection): AsyncIterable<Row[]> {
    await this.#connection.query(probeStatement(dialect, selection)).catch(retryIfOvertaken)
    const kinds = selection.table.columns.map(({ sqlType }) => typeNamed(sqlType.name).kind)
    const encodings = kinds.map((kind) =>
      /binary|bit|vector|point|geometry/.test(kind) ? 'hex' : 'utf8',
    )
    yield* this.#connection.rows(selectStatement(dialect, selection), encodings)
  }

  /**
   * Statements that create all tables. Those that are not captured are included, because a rename
   * or a new configuration can capture them.
   */
  async baseline(): Promise<Statement[]> {
    const [[charset, collation] = []] = await this.#connection.query(
      'SELECT @@character_set_server, @@collation_server',
    )
    const statements = [
      { databaseName: '', ddl: `${BASELINE}${charset}, collation_server=${collation}` },
    ]
    const tables = await this.#names('BASE TABLE', 'SYSTEM VERSIONED')
    for (const table of tables)
      statements.push({
        databaseName: table.namespace,
        ddl: `DROP TABLE IF EXISTS ${quotedTable(dialect, table)}`,
      })
    const sql =
      'SELECT schema_name, default_character_set_name, default_collation_name FROM information_schema.schemata ORDER BY 1'
    for (const [databaseName = '', ...defaults] of await this.#connection.query(sql)) {
      if (!isUserDatabase(databaseName)) continue
      const name = dialect.quote(databaseName)
      for (const ddl of [
        `DROP DATABASE IF EXISTS ${name}`,
        `CREATE DATABASE ${name} CHARSET ${defaults.join(' COLLATE ')}`,
        `USE ${name}`,
      ])
        statements.push({ databaseName, ddl })
      for (const table of tables)
        if (table.namespace === databaseName)
          statements.push({ databaseName, ddl: await this.#createStatement(table) })
    }
    for (const sequence of await this.#names('SEQUENCE'))
      statements.push({
        databaseName: sequence.namespace,
        ddl: `CREATE SEQUENCE ${quotedTable(dialect, sequence)}`,
      })
    return statements
  }

  async #names(...types: string[]): Promise<TableName[]> {
    const sql = `SELECT table_schema, table_name FROM information_schema.tables WHERE table_type IN ('${types.join("', '")}') ORDER BY 1, 2`
    return (await this.#connection.query(sql)).flatMap(([namespace = '', name = '']) =>
      isUserDatabase(namespace) ? [{ namespace, name }] : [],
    )
  }

  async #createStatement(table: TableName): Promise<string> {
    const sql = `SHOW CREATE TABLE ${quotedTable(dialect, table)}`
    const [[, statement = ''] = []] = await this.#connection.query(sql).catch(retryIfOvertaken)
    return statement
  }
}
