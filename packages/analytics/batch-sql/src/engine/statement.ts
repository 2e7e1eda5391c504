import type { DuckDBConnection } from '@duckdb/node-api'
import { messageOf } from '@samsa/stdx'
import { QueryError } from '../query-error.ts'
import { serialized, walkNodes } from './database.ts'

/** What the syntax tree of a query shows. */
export interface Statement {
  /** The parts of each name in a FROM clause. */
  readonly tables: readonly (readonly string[])[]
  /** The names that WITH defines, in lower case. */
  readonly localNames: ReadonlySet<string>
  readonly tableFunctions: readonly string[]
  readonly hasWindow: boolean
  readonly isShowTables: boolean
}

interface Node {
  readonly type?: unknown
  readonly class?: unknown
  readonly catalog_name?: string
  readonly schema_name?: string
  readonly table_name?: string
  readonly function?: { readonly function_name?: string }
  readonly cte_map?: { readonly map?: readonly { readonly key: string }[] }
}

/** Throws unless the text is one SELECT. */
export async function parseStatement(
  connection: DuckDBConnection,
  sql: string,
): Promise<Statement> {
  const tree: { error_type?: string; statements?: Node[] } = JSON.parse(
    await serialized(connection, 'json_serialize_sql($1::varchar)', sql),
  )
  // This throws the same error with the place in the text.
  if (tree.error_type === 'parser')
    await connection
      .extractStatements(sql)
      .catch((error: unknown) =>
        Promise.reject(
          new QueryError(messageOf(error).replace(/^Failed to extract statements: /, '')),
        ),
      )
  if (tree.statements?.length !== 1)
    throw new QueryError(
      'Expected one query that only reads: SELECT, DESCRIBE, SUMMARIZE or SHOW TABLES',
    )
  const nodes = [...walkNodes<Node>(tree)]
  return {
    tables: nodes
      .filter(({ type }) => type === 'BASE_TABLE')
      .map((node) =>
        [node.catalog_name, node.schema_name, node.table_name].flatMap((part) => part || []),
      ),
    localNames: new Set(
      nodes.flatMap((node) => node.cte_map?.map?.map(({ key }) => key.toLowerCase()) ?? []),
    ),
    tableFunctions: nodes
      .filter(({ type }) => type === 'TABLE_FUNCTION')
      .map((node) => node.function?.function_name ?? ''),
    hasWindow: nodes.some((node) => node.class === 'WINDOW'),
    isShowTables: /^\s*show\s+(tables|topics)[\s;]*$/i.test(sql),
  }
}

/** Without a second source or a window function, nearly all the work is done during the scan. */
export function isOnePass({ tables, tableFunctions, hasWindow }: Statement): boolean {
  const hasOneSource = tables.length === 1 && tableFunctions.length === 0
  return hasOneSource && !hasWindow
}
