// The tables of a database, with their hierarchies and their places in the publication.
import { tableFilter } from '../capture/table-filter.ts'
import type { TableFilter } from '../capture/table-filter.ts'
import { filterOf } from '../patterns.ts'
import type { TableName } from '../table.ts'
import type { Connection } from './connection.ts'
import type { PostgresConfig } from './settings.ts'

interface TableRow extends TableName {
  readonly oid: number
  readonly isPartitioned: boolean
  readonly isPartition: boolean
  readonly hasExpressionKey: boolean
  /** False for unlogged and foreign tables, whose changes are not in the WAL. */
  readonly isLogged: boolean
  /** As `Relation.identity`. A partition does not inherit it. */
  readonly identity: string
  /** Without a replica identity, a published table rejects updates and deletes. */
  readonly hasIdentity: boolean
  /** Whether the user may add it to a publication. */
  readonly isOwned: boolean
  /** The OIDs of the publication's entries for the table and for its schema. */
  readonly memberOid: number | null
  readonly schemaOid: number | null
  /** Whether the log reports changes under this table's name. */
  readonly isPublished: boolean
  /** The transaction that has attached it to its parent. */
  readonly attachment: string | null
  readonly parentOids: readonly number[]
}

export interface ListedTable extends TableRow {
  readonly isCaptured: boolean
  /** The table of which it is a partition. */
  root?: ListedTable
  /** Its partitions, or the tables that inherit from it. */
  readonly children: ListedTable[]
}

/** Publications have schemas from version 15 on. */
const SCHEMA_ENTRY = `(SELECT s.oid FROM pg_publication_namespace s
  JOIN pg_publication p ON p.oid = pnpubid WHERE pnnspid = n.oid AND pubname = $1)`

const IN_SCHEMA = `OR t.relkind <> 'f' AND t.relpersistence = 'p' AND EXISTS (
  SELECT FROM pg_publication_namespace WHERE pnpubid = p.oid AND pnnspid = t.relnamespace)`

/**
 * As the view `pg_publication_tables`, which from version 16 on waits for the lock of each table.
 * A publication covers a table and its partitions, and reports either the highest table or the leaves.
 */
const isPublished = (version: number): string => `coalesce((
  SELECT CASE WHEN pubviaroot THEN bool_and(t.oid = c.oid) ELSE c.relkind <> 'p' END
  FROM pg_publication p, pg_class t
  WHERE pubname = $1 AND t.oid = ANY (c.oid || ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid)))
    AND (puballtables AND c.relkind <> 'f' AND c.relpersistence = 'p'
      OR EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = p.oid AND prrelid = t.oid)
      ${version >= 150_000 ? IN_SCHEMA : ''})
  GROUP BY pubviaroot), false)`

const tablesQuery = (
  version: number,
): string => `SELECT c.oid, nspname AS namespace, relname AS name,
    relkind = 'p' AS "isPartitioned", relispartition AS "isPartition",
    relkind <> 'f' AND relpersistence = 'p' AS "isLogged",
    pg_has_role(relowner, 'USAGE') AS "isOwned",
    EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = c.oid AND partexprs IS NOT NULL)
      AS "hasExpressionKey",
    relreplident::text AS identity,
    relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indimmediate
      AND (indisreplident OR indisprimary AND relreplident = 'd')) AS "hasIdentity",
    (SELECT r.oid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid
      WHERE prrelid = c.oid AND pubname = $1) AS "memberOid",
    ${version >= 150_000 ? SCHEMA_ENTRY : 'NULL'} AS "schemaOid",
    ${isPublished(version)} AS "isPublished",
    (SELECT min(xmin::text) FROM pg_inherits WHERE inhrelid = c.oid) AS attachment,
    ARRAY(SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid) AS "parentOids"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE (relkind IN ('r', 'p') OR relkind = 'f' AND relispartition) AND nspname !~ '^pg_'
    AND nspname <> 'information_schema' AND relname <> 'spatial_ref_sys'
    AND ($2::text IS NULL OR nspname || '.' || relname = $2)
  ORDER BY 2, 3`

/** Row filters exist from version 15 on. */
const ROW_FILTER = `SELECT pg_get_expr(prqual, prrelid) AS filter FROM pg_publication_rel
  WHERE oid = $1`

/** It waits for a lock on a table that has one. A schema in the publication overrides it. */
export async function readRowFilter(
  connection: Connection,
  { memberOid, schemaOid }: ListedTable,
): Promise<string | undefined> {
  const mayHaveOne = connection.version >= 150_000 && memberOid !== null && schemaOid === null
  if (!mayHaveOne) return undefined
  const [row] = await connection.query<{ filter: string | null }>(ROW_FILTER, memberOid)
  return row?.filter ?? undefined
}

/** The unique indexes on plain columns. The first is the key: the primary one, if there is one. */
export const uniqueIndexes = (oid: string): string =>
  `SELECT NOT indimmediate AS "isDeferrable", ARRAY(SELECT attname::text FROM unnest(indkey) WITH ORDINALITY k (number, place)
    JOIN pg_attribute ON attrelid = indrelid AND attnum = number WHERE place <= indnkeyatts ORDER BY place) AS columns
  FROM pg_index WHERE indrelid = ${oid} AND indisunique AND indisvalid AND indexprs IS NULL AND indpred IS NULL
  ORDER BY indisprimary DESC, indisreplident DESC, indexrelid::regclass::text`

export const capturedTables = (config: PostgresConfig): TableFilter =>
  tableFilter(config, filterOf(config['schema.include.list'], config['schema.exclude.list']))

/** All tables, or without its hierarchy the one with this id. It waits for no lock on them. */
export async function listTables(
  connection: Connection,
  config: PostgresConfig,
  id?: string,
): Promise<ListedTable[]> {
  const values = [config['publication.name'], id ?? null]
  const isCaptured = capturedTables(config)
  const rows = await connection.query<TableRow>(tablesQuery(connection.version), ...values)
  const tables = rows.map((row): ListedTable => ({
    ...row,
    isCaptured: isCaptured(row),
    children: [],
  }))
  const byOid = new Map(tables.map((table) => [table.oid, table]))
  for (const table of tables)
    for (const parent of table.parentOids.flatMap((oid) => byOid.get(oid) ?? [])) {
      parent.children.push(table)
      if (table.isPartition) table.root = parent
    }
  return tables
}

export const isStreamed = (table: ListedTable): boolean => table.isCaptured && table.isPublished

/** The tables of which it is a partition, the nearest first. */
export const rootsOf = ({ root }: ListedTable): ListedTable[] =>
  root ? [root, ...rootsOf(root)] : []

/** The tables that store its rows: itself, or its partitions. */
export const leavesOf = (table: ListedTable): ListedTable[] =>
  table.isPartitioned ? table.children.flatMap(leavesOf) : [table]
