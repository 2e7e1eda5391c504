import { writeFileSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import type { SQLInputValue, StatementColumnMetadata, StatementSync } from 'node:sqlite'
import { ConnectError, Decimal } from '@samsa/connect'
import { DatabaseError } from './database.ts'
import type {
  BasicKind,
  Capacity,
  Cell,
  Database,
  Kind,
  ResultColumn,
  Row,
  SqlType,
  TableName,
  Write,
} from './database.ts'
import { Shape } from './shape.ts'
import {
  columnList,
  inserted,
  updated,
  doubleQuoted,
  hexOf,
  toJson,
  onConflict,
  selectReferring,
  singleQuoted,
  tableText,
  toCascades,
  toKeys,
} from './sql.ts'

/** Waiting for a lock blocks the thread, so it is short. The session repeats the work. */
const BUSY_TIMEOUT_MS = 200

const typeNames: Partial<Record<Kind, string>> = {
  int8: 'INTEGER',
  int16: 'INTEGER',
  int32: 'INTEGER',
  int64: 'INTEGER',
  float32: 'REAL',
  float64: 'REAL',
  boolean: 'BOOLEAN',
  bytes: 'BLOB',
  date: 'DATE',
  time: 'TIME',
  timestamp: 'TIMESTAMP',
  instant: 'TIMESTAMP',
}

/** By the declared type. The first match counts. */
const kinds: readonly (readonly [RegExp, BasicKind])[] = [
  [/BOOL/i, 'boolean'],
  [/INT(EGER|\d|\b)/i, 'int64'],
  [/REAL|FLOA|DOUB/i, 'float64'],
  [/DEC|NUM/i, 'decimal'],
  [/BLOB/i, 'bytes'],
  [/DATETIME|TIMESTAMP/i, 'timestamp'],
  [/DATE/i, 'date'],
  [/TIME/i, 'time'],
]

/** SQLite would create a file that all users can read. */
function createPrivately(file: string): void {
  try {
    writeFileSync(file, '', { flag: 'wx', mode: 0o600 })
  } catch {
    // The file exists, or SQLite reports why it cannot.
  }
}

export function openSqlite(file: string, readOnly: boolean): Database {
  if (!readOnly && !/^(:memory:$|file:|$)/.test(file)) createPrivately(file)
  const database = guarded(
    () =>
      new DatabaseSync(file, {
        readOnly,
        timeout: BUSY_TIMEOUT_MS,
        readBigInts: true,
        returnArrays: true,
      }),
  )
  const rowsOf = (statement: StatementSync) =>
    statement.iterate() as Iterable<unknown> as IteratorObject<Row>
  const query = async (sql: string): Promise<Row[]> =>
    guarded(() => [...rowsOf(database.prepare(sql))])
  return {
    foldsNames: false,
    writesAsSet: false,
    now: 'CURRENT_TIMESTAMP',
    isReadOnly: async () => readOnly,
    replicaMode: 'PRAGMA foreign_keys = OFF',
    quote: doubleQuoted,
    literal: (cell) =>
      cell instanceof Uint8Array ? `x'${hexOf(cell)}'` : singleQuoted(String(toParameter(cell))),
    typeName,
    // SQLite has no type for timestamps. JDBC stores milliseconds, and other programs text in
    // several forms.
    timestamp: (value) =>
      `datetime(iif(typeof(${value}) = 'integer', datetime(${value} / 1000.0, 'unixepoch', 'subsec'), ${value}), 'subsec')`,
    query,
    async *pages(sql, pageRows) {
      checkQuery(sql)
      const statement = guarded(() => database.prepare(sql))
      let rows: Row[] = []
      // Only a statement that has run knows of columns that another connection has added.
      const page = () => ({ columns: statement.columns().map(resultColumn), rows })
      try {
        for (const row of rowsOf(statement)) {
          if (rows.push(row) < pageRows) continue
          yield page()
          rows = []
        }
      } catch (error) {
        rethrow(error)
      }
      yield page()
    },
    async write(write) {
      return guarded(() => {
        const statement = database.prepare(buildStatement(write))
        const isInsert = write.operation === 'insert' || write.operation === 'upsert'
        const hasGenerated = [...write.keys, ...write.values].some(({ isGenerated }) => isGenerated)
        const missing: number[] = []
        for (const [index, row] of write.rows.entries()) {
          let cells = isInsert && hasGenerated ? inserted(write, row) : row
          if (write.operation === 'update')
            cells = [...updated(write, row), ...row.slice(0, write.keys.length)]
          const { changes } = statement.run(...cells.map(toParameter))
          if (write.operation === 'update' && Number(changes) === 0) missing.push(index)
        }
        return missing
      })
    },
    findType: async () => undefined,
    // Its statements need no round trip, so another order would gain nothing.
    hasIndependentRows: async () => false,
    cascades: async (table) => toCascades(await query(buildCascades(table.at(-1)!))),
    async isReferenced({ table, keys, rows }, cascade) {
      const isNamed = keys.map(({ name }) => `target.${doubleQuoted(name)} = ?`).join(' AND ')
      return guarded(() => {
        const statement = database.prepare(selectReferring(table, cascade, isNamed))
        return rows.some((row) => statement.get(...row.map(toParameter)) !== undefined)
      })
    },
    async columns(table) {
      const rows = await query(
        `SELECT name, upper(type), "notnull", pk, hidden FROM pragma_table_xinfo(${table.toReversed().map(singleQuoted).join(', ')})`,
      )
      return rows.map(([name, type, required, keyPosition, hidden]) => {
        const isRowId =
          type === 'INTEGER' && keyPosition === 1n && !rows.some((row) => row[3] === 2n)
        return {
          name: String(name),
          type: String(type),
          nullable: required === 0n && !isRowId,
          autoIncrement: isRowId,
          isGenerated: hidden === 2n || hidden === 3n,
          capacity: parseCapacity(String(type)),
        }
      })
    },
    uniqueKeys: async (table) => toKeys(await query(buildUniqueKeys(table))),
    alteration: async () => undefined,
    async tables() {
      const rows = await query(
        "SELECT name, type FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*'",
      )
      return rows.map(([name, type]) => ({ name: [String(name)], isView: type === 'view' }))
    },
    close: async () => database[Symbol.dispose](),
  }
}

/**
 * ATTACH, VACUUM INTO and some pragmas reach other files, even from a read-only connection. Only
 * the first statement of a string runs.
 */
function checkQuery(sql: string): void {
  const withoutComments = sql.replace(/^(\s|--[^\n]*|\/\*[^]*?\*\/)*/, '')
  if (!/^(SELECT|WITH|VALUES)\b/i.test(withoutComments))
    throw new ConnectError('A query for SQLite must begin with SELECT, WITH or VALUES')
}

/** A foreign key without referenced columns refers to the primary key. */
function buildCascades(table: string): string {
  return `SELECT f.id, 'main', t.name, t.name = f."table" COLLATE NOCASE, f."from",
      coalesce(f."to", (SELECT name FROM pragma_table_info(f."table") WHERE pk = f.seq + 1))
    FROM sqlite_schema t, pragma_foreign_key_list(t.name) f
    WHERE t.type = 'table' AND f."table" = ${singleQuoted(table)} COLLATE NOCASE
      AND f.on_delete IN ('CASCADE', 'SET NULL', 'SET DEFAULT')`
}

/** An INTEGER PRIMARY KEY has no index. */
function buildUniqueKeys(table: TableName): string {
  const name = table.toReversed().map(singleQuoted).join(', ')
  return `SELECT '', name FROM pragma_table_info(${name}) WHERE pk > 0
    UNION ALL SELECT i.name, c.name FROM pragma_index_list(${name}) i, pragma_index_info(i.name) c
    WHERE i."unique" AND NOT i.partial`
}

function guarded<T>(work: () => T): T {
  try {
    return work()
  } catch (error) {
    return rethrow(error)
  }
}

/** BUSY and LOCKED pass. TOOBIG, CONSTRAINT and MISMATCH are caused by a row. */
function rethrow(error: unknown): never {
  if (!(error instanceof Error && 'errcode' in error)) throw error
  if (error.message.startsWith('FOREIGN KEY')) throw new DatabaseError('reference', error)
  if (error.message.startsWith('UNIQUE')) throw new DatabaseError('unique', error)
  const code = Number(error.errcode) & 0xff
  throw new DatabaseError(
    code === 5 || code === 6 ? 'transient' : code >= 18 && code <= 20 ? 'row' : 'other',
    error,
  )
}

/** The word TEXT in a type keeps SQLite from rounding a decimal to a double. */
function typeName({ kind, precision = 38, scale }: SqlType): string {
  return kind === 'decimal' && scale !== undefined
    ? `DECIMAL TEXT(${precision}, ${scale})`
    : (typeNames[kind] ?? 'TEXT')
}

function resultColumn({ name, type }: StatementColumnMetadata): ResultColumn {
  const kind = kinds.find(([pattern]) => pattern.test(type ?? ''))?.[1] ?? 'string'
  const [precision, scale = 0] = type?.match(/-?\d+/g)?.map(Number) ?? []
  return kind === 'decimal' && precision !== undefined
    ? { name, kind, precision, scale }
    : { name, kind }
}

/** By SQLite's rules for the affinity of a declared type. */
function parseCapacity(type: string): Capacity | undefined {
  if (type.includes('INT')) return { kind: 'numeric' }
  if (/CHAR|CLOB|TEXT|BLOB|^(ANY)?$/.test(type)) return undefined
  return { kind: /REAL|FLOA|DOUB/.test(type) ? 'float64' : 'numeric' }
}

/** The driver binds every number as REAL, and a text column would get 1 as "1.0". */
function toParameter(cell: Cell): SQLInputValue {
  const isInteger =
    typeof cell === 'boolean' || (typeof cell === 'number' && Number.isSafeInteger(cell))
  if (isInteger) return BigInt(cell)
  // SQLite would store NULL.
  if (Number.isNaN(cell) || cell instanceof Shape) return String(cell)
  if (cell === null || typeof cell !== 'object' || cell instanceof Uint8Array) return cell
  return cell instanceof Decimal ? cell.toPlainString() : toJson(cell)
}

function buildStatement(write: Write): string {
  const columns = [...write.keys, ...write.values]
  const table = tableText(write.table)
  const pairs = columns.map(({ name }) => `${doubleQuoted(name)} = ?`)
  const sameKey = pairs.slice(0, write.keys.length).join(' AND ')
  if (write.operation === 'delete') return `DELETE FROM ${table} WHERE ${sameKey}`
  if (write.operation === 'update')
    return `UPDATE ${table} SET ${updated(write, pairs).join(', ')} WHERE ${sameKey}`
  const named = inserted(write, columns)
  return `INSERT INTO ${table} (${columnList(named)}) VALUES (${named.map(() => '?').join(', ')})${onConflict(write)}`
}
