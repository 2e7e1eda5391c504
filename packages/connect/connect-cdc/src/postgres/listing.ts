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
  /** Without a replica identity, a published table rejects updates and deletes. */
  readonly hasIdentity: boolean
  /** Whether the user may add it to a publication. */
  readonly isOwned: boolean
  /** The OIDs of the publication's entries for the table and for its schema. */
  readonly memberOid: number | null
  readonly schemaOid: number | null
  /** The transaction that has attached it to its parent. */
  readonly attachment: string | null
  readonly parentOids: readonly number[]
}

interface PublishedRow {
  readonly oid: number
  readonly rowFilter: string | null
}

export interface ListedTable extends TableRow {
  readonly isCaptured: boolean
  /** Whether the log reports changes under this table's name. */
  readonly isPublished: boolean
  readonly rowFilter: string | undefined
  /** The table of which it is a partition. */
  root?: ListedTable
  /** Its partitions, or the tables that inherit from it. */
  readonly children: ListedTable[]
}

/** Publications have schemas from version 15 on. */
const SCHEMA_ENTRY = `(SELECT s.oid FROM pg_publication_namespace s
  JOIN pg_publication p ON p.oid = pnpubid WHERE pnnspid = n.oid AND pubname = $1)`

const tablesQuery = (
  version: number,
): string => `SELECT c.oid, nspname AS namespace, relname AS name,
    relkind = 'p' AS "isPartitioned", relispartition AS "isPartition",
    relkind <> 'f' AND relpersistence = 'p' AS "isLogged",
    pg_has_role(relowner, 'USAGE') AS "isOwned",
    EXISTS (SELECT FROM pg_partitioned_table WHERE partrelid = c.oid AND partexprs IS NOT NULL)
      AS "hasExpressionKey",
    relreplident = 'f' OR EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indimmediate
      AND (indisreplident OR indisprimary AND relreplident = 'd')) AS "hasIdentity",
    (SELECT r.oid FROM pg_publication_rel r JOIN pg_publication p ON p.oid = prpubid
      WHERE prrelid = c.oid AND pubname = $1) AS "memberOid",
    ${version >= 150_000 ? SCHEMA_ENTRY : 'NULL'} AS "schemaOid",
    (SELECT min(xmin::text) FROM pg_inherits WHERE inhrelid = c.oid) AS attachment,
    ARRAY(SELECT inhparent FROM pg_inherits WHERE inhrelid = c.oid) AS "parentOids"
  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE (relkind IN ('r', 'p') OR relkind = 'f' AND relispartition) AND nspname !~ '^pg_'
    AND nspname <> 'information_schema' AND relname <> 'spatial_ref_sys'
    AND ($2::text IS NULL OR nspname || '.' || relname = $2)
  ORDER BY 2, 3`

/** Row filters exist from version 15 on. */
const PUBLISHED = `SELECT c.oid, to_jsonb(p) ->> 'rowfilter' AS "rowFilter"
  FROM pg_publication_tables p JOIN pg_namespace n ON nspname = schemaname
    JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
  WHERE pubname = $1 AND ($2::text IS NULL OR nspname || '.' || relname = $2)`

export const capturedTables = (config: PostgresConfig): TableFilter =>
  tableFilter(config, filterOf(config['schema.include.list'], config['schema.exclude.list']))

/** All tables, or without its hierarchy the one with this id. */
export async function listTables(
  connection: Connection,
  config: PostgresConfig,
  id?: string,
): Promise<ListedTable[]> {
  const values = [config['publication.name'], id ?? null]
  const isCaptured = capturedTables(config)
  // In this order, a table that is created between the queries does not look unpublished.
  const rows = await connection.query<TableRow>(tablesQuery(connection.version), ...values)
  const published = await connection.query<PublishedRow>(PUBLISHED, ...values)
  const filters = new Map(published.map(({ oid, rowFilter }) => [oid, rowFilter]))
  const tables = rows.map((row): ListedTable => ({
    ...row,
    isCaptured: isCaptured(row),
    isPublished: filters.has(row.oid),
    rowFilter: filters.get(row.oid) ?? undefined,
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
