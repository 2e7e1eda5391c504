// A read-only connection, and what its database says about its tables.
import type { RowReader, RowSelection, Side, SideColumn, SideTable } from '@samsa/connect'
import { parseAddress } from '../databases/address.ts'
import type { ConnectionSettings } from '../databases/address.ts'
import type { Database, TableName } from '../databases/database.ts'
import { openDatabase } from '../databases/session.ts'
import { singleQuoted, tableText } from '../databases/sql.ts'
import { readingOf } from './families.ts'
import { stringLiteral } from './literals.ts'
import type { Product } from './literals.ts'
import { TableReader } from './table-reader.ts'

const SESSIONS: Readonly<Record<Product, string>> = {
  postgresql: 'SET default_transaction_read_only = on; SET IntervalStyle = postgres; SET jit = off',
  mysql: 'SET SESSION TRANSACTION READ ONLY',
  sqlite: 'SELECT 1',
}

const PARTITIONED = `SELECT nspname, relname FROM pg_class
  JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'p'`

function columnsQuery(product: Product, table: TableName): string {
  const [name, schema] = table.toReversed().map((part) => stringLiteral(product, part))
  if (product === 'sqlite')
    return `SELECT name, type, NOT "notnull", pk FROM pragma_table_xinfo(${name}) WHERE hidden <> 1`
  if (product === 'mysql') {
    const isOwn = `table_schema = ${schema ?? 'DATABASE()'} AND table_name = ${name}`
    return `SELECT column_name, column_type, is_nullable = 'YES', COALESCE(seq_in_index, 0)
      FROM information_schema.columns LEFT JOIN (SELECT column_name, seq_in_index
        FROM information_schema.statistics WHERE ${isOwn} AND index_name = 'PRIMARY') k
      USING (column_name) WHERE ${isOwn} ORDER BY ordinal_position`
  }
  return `SELECT attname, CASE WHEN typtype = 'd' THEN format_type(typbasetype, typtypmod)
      ELSE format_type(atttypid, atttypmod) END, (NOT attnotnull)::int,
      coalesce((SELECT place FROM pg_constraint, unnest(conkey) WITH ORDINALITY k (number, place)
        WHERE conrelid = attrelid AND contype = 'p' AND number = attnum), 0)
    FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    WHERE attrelid = to_regclass(${singleQuoted(tableText(table))})
      AND attnum > 0 AND NOT attisdropped ORDER BY attnum`
}

export class Catalog implements Side {
  readonly product: Product
  readonly hasStrictTypes: boolean
  readonly database: string | undefined
  readonly #connection: Database

  private constructor(address: ReturnType<typeof parseAddress>, connection: Database) {
    this.product = address.product
    this.hasStrictTypes = address.product !== 'sqlite'
    this.database = address.product === 'postgresql' ? address.target.database : undefined
    this.#connection = connection
  }

  static async open(settings: ConnectionSettings): Promise<Catalog> {
    const address = parseAddress(settings)
    const connection = await openDatabase(address, true)
    await connection.query(SESSIONS[address.product])
    return new Catalog(address, connection)
  }

  /** A table that the publication lacks is listed too, because its rows are missing. */
  async tables(publication?: string): Promise<SideTable[]> {
    const all = await this.#ownTables()
    const published = publication ? await this.#publishedTables(publication) : []
    const names = new Set(published.map(({ name }) => String(name)))
    const isCovered = ({ name, isPartitioned }: SideTable): boolean =>
      published.length > 0 && (isPartitioned === true || names.has(String(name)))
    return [...published, ...all.filter((table) => !isCovered(table))]
  }

  select(selection: RowSelection): RowReader {
    return new TableReader(this.product, this.#connection, selection)
  }

  /** Tables and views, without partitions. */
  async #ownTables(): Promise<SideTable[]> {
    const tables = await this.#connection.tables()
    if (this.product !== 'postgresql') return tables
    const partitioned = (await this.#connection.query(PARTITIONED)).map(String)
    return tables.map((table) => ({
      ...table,
      isPartitioned: partitioned.includes(String(table.name)),
    }))
  }

  /** The tables under whose names a publication of PostgreSQL reports changes. */
  async #publishedTables(publication: string): Promise<SideTable[]> {
    const partitioned = (await this.#connection.query(PARTITIONED)).map(String)
    // Filters and column lists exist from version 15 on.
    const rows = await this.#connection.query(`SELECT schemaname, tablename, to_jsonb(t)::text,
        EXISTS (SELECT FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid
          WHERE p.pubname = t.pubname AND to_jsonb(r) ->> 'prattrs' IS NOT NULL
            AND prrelid = format('%I.%I', schemaname, tablename)::regclass)
      FROM pg_publication_tables t WHERE pubname = ${singleQuoted(publication)}`)
    return rows.map(([schema, table, json, hasColumnList]) => {
      const name = [String(schema), String(table)]
      const options: { rowfilter?: string | null; attnames?: string[] } = JSON.parse(String(json))
      return {
        name,
        isView: false,
        isPartitioned: partitioned.includes(String(name)),
        filter: options.rowfilter ?? undefined,
        columns: hasColumnList === 't' ? options.attnames : undefined,
      }
    })
  }

  /** Empty if the table does not exist. */
  async columns(table: TableName): Promise<SideColumn[]> {
    const rows = await this.#connection.query(columnsQuery(this.product, table))
    return rows.map(([name, declared, nullable, keyPosition]) => {
      // PostgreSQL quotes the names that have capitals. A domain has its base type.
      const type = this.product === 'postgresql' ? String(declared) : String(declared).toLowerCase()
      return {
        name: String(name),
        type,
        reading: readingOf(this.product, type),
        nullable: Number(nullable) === 1,
        keyPosition: Number(keyPosition),
      }
    })
  }

  /** Whether PostgreSQL's row-level security applies to the user. */
  async mayHideRows(table: TableName): Promise<boolean> {
    if (this.product !== 'postgresql') return false
    const sql = `SELECT row_security_active(${singleQuoted(tableText(table))})`
    return (await this.#connection.query(sql))[0]?.[0] === 't'
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#connection.close()
  }
}
