import { ConnectError, RetriableError } from '@samsa/connect'
import type { TableFilter } from '../capture/table-filter.ts'
import type { CaptureContext, Selection, TableReader, UnloggedChange } from '../capture/database.ts'
import { probeStatement, quotedTable, selectStatement } from '../capture/sql.ts'
import { resolveKeyColumns } from '../events/table-format.ts'
import { filterOf } from '../patterns.ts'
import { idOf, indexesOf } from '../table.ts'
import type { Column, Row, Table, TableName } from '../table.ts'
import { dialect, retryIfOvertaken } from './connection.ts'
import type { Connection } from './connection.ts'
import { parseDefault } from './defaults.ts'
import { compute, findFormula, typedCell, unnested } from './generated.ts'
import type { Attribute, Formula } from './generated.ts'
import { decodeInventory, findRewrittenKeys } from './inventory.ts'
import type { Inventory } from './inventory.ts'
import { capturedTables, isStreamed, listTables, readRowFilter, uniqueIndexes } from './listing.ts'
import type { ListedTable } from './listing.ts'
import type { Relation } from './pgoutput.ts'
import { parseCopyLine } from './text.ts'
import { resolveMapping, decodeSize } from './types.ts'
import type { SqlType, TypeConfig } from './types.ts'

/** A table as the log reports it. */
export interface LoggedTable extends Table {
  readonly oid: number
  readonly attributes: readonly Attribute[]
  /** The positions of the generated columns that the log lacks, in ascending order. */
  readonly unlogged: readonly number[]
  /** For those of them that can be computed. */
  readonly formulas: readonly Formula[]
  /** The positions of the columns by which a row is found, or none. */
  readonly lookup: readonly number[]
}

interface TypeRow {
  readonly name: string
  readonly base: number
  readonly modifier: number
  readonly element: number
  readonly delimiter: string
  readonly labels: string[] | null
}

/**
 * Column lists exist from version 15 on. `pg_get_expr` waits for a lock on a table that it is given,
 * and only needs one for an expression with columns.
 */
const ATTRIBUTES = `SELECT attname AS name, attnum AS number, atttypid AS type, atttypmod AS modifier,
    format_type(atttypid, atttypmod) AS declaration,
    nullif(attcollation, 0)::regcollation::text AS collation,
    attnotnull OR typnotnull AS required, attgenerated <> '' AS "isGenerated",
    CASE WHEN typtype <> 'd' OR attgenerated <> '' THEN pg_get_expr(adbin,
      CASE WHEN attgenerated <> '' THEN adrelid ELSE 0 END) END AS expression,
    coalesce((SELECT nullif(to_jsonb(r) -> 'prattrs', 'null') @> to_jsonb(attnum)
      FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid
      WHERE prrelid = attrelid AND pubname = $2), true) AS "isListed"
  FROM pg_attribute JOIN pg_type t ON t.oid = atttypid
    LEFT JOIN pg_attrdef ON adrelid = attrelid AND adnum = attnum
  WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum`

/**
 * The log has all rows, whatever the policies. A query only has them for sure if a permissive
 * policy of the user is `true`, and no restrictive one is anything else.
 */
const ACCESS = `SELECT c.oid::regclass::text AS name, relkind = 'p' AS "isPartitioned", current_user AS user,
    row_security_active(c.oid) AND NOT coalesce((
      SELECT bool_or(polpermissive AND is_true) AND bool_and(polpermissive OR is_true)
      FROM pg_policy, LATERAL (SELECT pg_get_expr(polqual, polrelid) = 'true') q (is_true)
      WHERE polrelid = c.oid AND polcmd IN ('r', '*') AND polqual IS NOT NULL AND EXISTS (
        SELECT FROM unnest(polroles) role
        WHERE CASE WHEN role = 0 THEN true ELSE pg_has_role(role, 'USAGE') END)), false)
      AS "hidesRows"
  FROM pg_class c WHERE c.oid = $1`

interface Access {
  readonly name: string
  readonly isPartitioned: boolean
  readonly user: string
  readonly hidesRows: boolean
}

const ROOTS = `SELECT nspname || '.' || relname AS id FROM pg_partition_ancestors($1::oid)
  JOIN pg_class c ON c.oid = relid JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid <> $1`

/** A partition without a replica identity has no old rows, since it rejects updates and deletes. */
const NOT_IN_OLD_ROWS = `WITH RECURSIVE tree (oid) AS (SELECT inhrelid FROM pg_inherits WHERE inhparent = $1
    UNION SELECT inhrelid FROM pg_inherits JOIN tree ON inhparent = oid)
  SELECT DISTINCT attname AS name FROM tree JOIN pg_class c USING (oid)
    JOIN pg_index ON indrelid = c.oid AND (indisreplident OR indisprimary AND relreplident = 'd')
    JOIN pg_attribute ON attrelid = c.oid AND attnum > 0 AND attnum <> ALL (indkey[:indnkeyatts - 1])
  WHERE relispartition AND relkind = 'r'`

const KEYS = uniqueIndexes('$1')

interface UniqueIndex {
  readonly columns: string[]
  readonly isDeferrable: boolean
}

const TYPE = `SELECT typname AS name, typbasetype AS base, typtypmod AS modifier, typdelim AS delimiter,
  CASE WHEN typinput = 'array_in'::regproc THEN typelem ELSE 0 END AS element,
  (SELECT array_agg(enumlabel::text ORDER BY enumsortorder) FROM pg_enum WHERE enumtypid = t.oid) AS labels FROM pg_type t WHERE oid = $1`

/** Smaller OIDs belong to built-in objects, which never change. */
const FIRST_USER_OID = 16_384

const serials: Readonly<Record<string, string>> = {
  int2: 'smallserial',
  int4: 'serial',
  int8: 'bigserial',
}

/** The log reports the rows of tables that inherit from this one under their own names. */
const ownRows = (name: string, isPartitioned: boolean): string =>
  isPartitioned ? name : `ONLY ${name}`

function isSameColumn(then: Attribute, now: Attribute): boolean {
  const hasSameType = then.type === now.type && then.modifier === now.modifier
  return (
    hasSameType && (then.number === undefined ? then.name === now.name : then.number === now.number)
  )
}

/** The name that a column had in the log. Its place tells, unless one before it is missing there. */
function loggedName(name: string, { columns }: Relation, current: readonly Attribute[]): string {
  if (columns.some((column) => column.name === name)) return name
  const upTo = current.slice(0, current.findIndex((column) => column.name === name) + 1)
  const isInPlace = upTo.every(
    ({ number, isGenerated, isListed }, index) => number === index + 1 && !isGenerated && isListed,
  )
  return (isInPlace ? columns[upTo.length - 1]?.name : undefined) ?? name
}

/** The tables and rows that one connection sees. */
export class Catalog implements TableReader {
  readonly isCaptured: TableFilter
  readonly #connection: Connection
  readonly #config: TypeConfig
  readonly #context: CaptureContext
  readonly #builtInTypes = new Map<number, TypeRow>()
  #inventory: { readonly encoded: string; readonly decoded: Inventory } | undefined

  constructor(connection: Connection, config: TypeConfig, context: CaptureContext) {
    this.isCaptured = capturedTables(config)
    this.#connection = connection
    this.#config = config
    this.#context = context
  }

  /** A snapshot has the tables and columns that the stream has. */
  async tables(id?: string): Promise<Table[]> {
    const tables = []
    for (const listed of await listTables(this.#connection, this.#config, id)) {
      const isOnlyRead = listed.isCaptured && this.#config['snapshot.mode'] === 'initial_only'
      if (!isStreamed(listed) && !isOnlyRead) continue
      const attributes = (await this.#attributes(listed.oid)).filter(({ isListed }) => isListed)
      const table = await this.#table(listed, attributes, await this.#key(listed.oid))
      tables.push({ ...table, listed })
    }
    return tables
  }

  /** The table of the selection is one of `tables`. */
  async *rows(selection: Selection): AsyncIterable<Row[]> {
    const { listed } = selection.table as Table & { listed: ListedTable }
    await this.#connection.query(probeStatement(dialect, selection)).catch(retryIfOvertaken)
    await this.#access(listed)
    const conditions = [await readRowFilter(this.#connection, listed), selection.filter].filter(
      Boolean,
    )
    const select = selectStatement(
      dialect,
      { ...selection, filter: conditions.map((condition) => `(${condition})`).join(' AND ') },
      ownRows(quotedTable(dialect, listed), listed.isPartitioned),
    )
    const [{ clock }, batchSize] = [this.#context.world, this.#config['max.batch.size']]
    yield* this.#connection
      .copyOut(`COPY (${select}) TO STDOUT`, clock, batchSize, parseCopyLine)
      .batches()
  }

  /**
   * The log has the columns at the time of transaction `xid`. Only the current catalog has
   * defaults, NOT NULL, generated columns and the order of the key.
   */
  async describeTable(relation: Relation, xid: number): Promise<LoggedTable> {
    await this.#untilVisible([xid])
    const { oid } = relation
    const current = await this.#attributes(oid)
    const attributes: Attribute[] = relation.columns.map((column) => ({
      ...current.find(({ name }) => name === column.name),
      ...column,
    }))
    const indexes = await this.#connection.query<UniqueIndex>(KEYS, oid)
    const stored = (indexes[0]?.columns ?? []).map((name) => loggedName(name, relation, current))
    const generated = this.#insertGenerated({ ...relation, key: stored }, attributes, current)
    const identity = relation.columns.filter((column) => column.inIdentity).map(({ name }) => name)
    const logged = stored.filter((name) => !generated.some((column) => column.name === name))
    const isPrimaryKey = relation.identity === 'd' && identity.length > 0
    const hasChanged = isPrimaryKey && identity.toSorted().join() !== logged.toSorted().join()
    const table = await this.#table(relation, attributes, hasChanged ? identity : stored)

    const unlogged = generated.map((column) => attributes.indexOf(column))
    // A placeholder would mean that the value has not changed.
    const columns = table.columns.map((column, index) =>
      column.type && unlogged.includes(index)
        ? { ...column, type: { ...column.type, unavailable: undefined } }
        : column,
    )
    const formulas = []
    for (const column of generated)
      formulas.push(
        await findFormula(this.#connection, { oid, id: idOf(table) }, attributes, column),
      )
    const isUnique = relation.identity !== 'f' && identity.length > 0
    const recordKey = resolveKeyColumns(table, this.#config)
    const covering = indexes.filter((one) => one.columns.every((name) => recordKey.includes(name)))
    return {
      ...table,
      hasDeferrableKey: covering.length > 0 && covering.every(({ isDeferrable }) => isDeferrable),
      columns,
      oid,
      attributes,
      unlogged,
      formulas: formulas.filter((formula) => formula !== undefined),
      lookup: indexesOf(table, isUnique ? identity : table.key),
    }
  }

  /**
   * The log announces the replica identity of a partitioned table, but its old rows only have that
   * of their partition. Returns the relation with the identity that all its old rows have.
   */
  async withIdentityOfPartitions(relation: Relation): Promise<Relation> {
    const rows = await this.#connection.query<{ name: string }>(NOT_IN_OLD_ROWS, relation.oid)
    const isAbsent = ({ name, inIdentity }: Relation['columns'][number]): boolean =>
      inIdentity && rows.some((row) => row.name === name)
    if (!relation.columns.some(isAbsent)) return relation
    const columns = relation.columns.map((column) =>
      isAbsent(column) ? { ...column, inIdentity: false } : column,
    )
    return { ...relation, identity: 'i', columns }
  }

  /** Sets the generated columns that can be computed. */
  async compute({ formulas }: LoggedTable, rows: readonly Row[number][][]): Promise<void> {
    for (const formula of formulas) await compute(this.#connection, formula, rows)
  }

  /**
   * As `ChangeLog.reselect`, for rows of the transactions `xids`. A column that has been dropped or
   * altered since then has no value.
   */
  async reselect(
    table: LoggedTable,
    rows: readonly Row[],
    columns: readonly number[],
    xids: readonly number[],
    otherKey?: readonly number[],
  ): Promise<(Row | undefined)[]> {
    const { oid, attributes } = table
    const lookup = otherKey ?? table.lookup
    if (lookup.length === 0)
      throw new ConnectError(
        `The log omits ${columns.map((index) => attributes[index]?.name).join(', ')} of ` +
          `${idOf(table)}, which has no key to select a row by. Add a primary key, or set ` +
          'column.exclude.list.',
      )
    if (!(await this.#untilVisible(xids)))
      throw new RetriableError('a commit is in the log, but other sessions do not see it yet')
    const current = await this.#attributes(oid)
    const now = attributes.map((then) => current.find((column) => isSameColumn(then, column)))
    const access = await this.#access(table)
    const key = lookup.flatMap((index) => now[index] ?? [])
    if (!access || key.length < lookup.length) return rows.map(() => [])
    const cell = (column: Attribute): string => `stored.${dialect.quote(column.name)}`
    const outputs = now.map((column, index) =>
      column && columns.includes(index) ? cell(column) : 'NULL',
    )
    const matches = key.map(
      (column, at) => `${cell(column)} = ${typedCell(column, `given.c${at}`)}`,
    )
    const [listed] = otherKey ? await listTables(this.#connection, this.#config, idOf(table)) : []
    const rowFilter = listed && (await readRowFilter(this.#connection, listed))
    if (rowFilter !== undefined) matches.push(`(${rowFilter})`)
    const found = await this.#connection.rows(
      `SELECT given.place, ${outputs.join(', ')} FROM ${unnested(key.length)}
      JOIN ${ownRows(access.name, access.isPartitioned)} stored ON ${matches.join(' AND ')}`,
      ...lookup.map((index) => rows.map((row) => row[index] ?? null)),
    )
    const byPlace = new Map(found.map(([place, ...row]) => [Number(place) - 1, row]))
    return rows.map((_, place) =>
      byPlace.get(place)?.map((text, index) => (now[index] ? text : undefined)),
    )
  }

  /** As `ChangeLog.findRewrittenKeys`. */
  findRewrittenKeys(table: Table, inventory: string): Promise<UnloggedChange | undefined> {
    if (this.#inventory?.encoded !== inventory)
      this.#inventory = { encoded: inventory, decoded: decodeInventory(inventory) }
    return findRewrittenKeys(this.#connection, this.#inventory.decoded, idOf(table))
  }

  /** Inserts the captured generated columns that the log lacks at their places, and returns them. */
  #insertGenerated(
    table: Omit<Table, 'columns'>,
    logged: Attribute[],
    current: readonly Attribute[],
  ): Attribute[] {
    const config = this.#config
    const isIncluded = filterOf(config['column.include.list'], config['column.exclude.list'])
    const inserted = []
    let at = 0
    for (const column of current) {
      const index = logged.findIndex(({ name }) => name === column.name)
      const isWanted =
        table.key.includes(column.name) || isIncluded(`${idOf(table)}.${column.name}`)
      if (index >= 0) at = Math.max(at, index + 1)
      else if (column.isGenerated && isWanted && column.isListed) {
        logged.splice(at++, 0, column)
        inserted.push(column)
      }
    }
    return inserted
  }

  /** A commit reaches the log shortly before other sessions see it. False after two seconds. */
  async #untilVisible(xids: readonly number[]): Promise<boolean> {
    const sql = 'SELECT FROM pg_locks WHERE transactionid = ANY ($1::xid[])'
    for (let attempt = 0; attempt < 100; attempt++) {
      if ((await this.#connection.query(sql, xids)).length === 0) return true
      await this.#context.sleep(20)
    }
    return false
  }

  /** Undefined if the table is gone. Throws a ConnectError if queries may not see all its rows. */
  async #access(table: TableName & { readonly oid: number }): Promise<Access | undefined> {
    const [access] = await this.#connection.query<Access>(ACCESS, table.oid)
    if (!access?.hidesRows) return access
    const user = dialect.quote(access.user)
    throw new ConnectError(
      `Row-level security can hide rows of ${idOf(table)} from queries, while the log has them ` +
        `all. Run ALTER ROLE ${user} BYPASSRLS, or CREATE POLICY capture ON ${access.name} FOR ` +
        `SELECT TO ${user} USING (true). A row filter of the publication limits both.`,
    )
  }

  #attributes(oid: number): Promise<Attribute[]> {
    return this.#connection.query<Attribute>(ATTRIBUTES, oid, this.#config['publication.name'])
  }

  async #key(oid: number): Promise<string[]> {
    return (await this.#connection.query<UniqueIndex>(KEYS, oid))[0]?.columns ?? []
  }

  async #table(
    table: TableName & { readonly oid: number },
    attributes: readonly Attribute[],
    key: readonly string[],
  ): Promise<Table> {
    const columns: Column[] = []
    for (const { name, type: oid, modifier, required, isGenerated, ...rest } of attributes) {
      const expression = isGenerated ? undefined : rest.expression
      const sqlType = await this.#type(oid, modifier)
      const type = resolveMapping(sqlType, this.#config)
      const defaultValue = type && expression ? parseDefault(expression, sqlType, type) : undefined
      const typeName = (expression?.startsWith('nextval(') && serials[sqlType.name]) || sqlType.name
      columns.push({
        name,
        type,
        optional: !required,
        defaultValue,
        sqlType: { name: typeName.toUpperCase(), ...decodeSize(sqlType) },
      })
    }
    const roots = (await this.#connection.query<{ id: string }>(ROOTS, table.oid)).map(
      ({ id }) => id,
    )
    return { namespace: table.namespace, name: table.name, columns, key, roots }
  }

  /** A type that was dropped after the change is read as text. */
  async #type(oid: number, modifier: number): Promise<SqlType> {
    const row = this.#builtInTypes.get(oid) ?? (await this.#connection.query<TypeRow>(TYPE, oid))[0]
    if (!row) return { name: 'text', modifier: -1 }
    if (oid < FIRST_USER_OID) this.#builtInTypes.set(oid, row)
    if (row.base !== 0) return await this.#type(row.base, row.modifier)
    const element = row.element === 0 ? undefined : await this.#type(row.element, modifier)
    return {
      name: row.name,
      modifier,
      labels: row.labels ?? undefined,
      element,
      delimiter: row.delimiter,
    }
  }
}
