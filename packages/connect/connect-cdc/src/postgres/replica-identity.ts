import { quotedTable } from '../capture/sql.ts'
import { idOf } from '../table.ts'
import { dialect } from './connection.ts'
import type { Connection } from './connection.ts'
import { listTables, rootsOf } from './listing.ts'
import type { ListedTable } from './listing.ts'
import { identityRules } from './settings.ts'
import type { PostgresConfig } from './settings.ts'

const USES_INDEX = `SELECT FROM pg_index JOIN pg_class i ON i.oid = indexrelid
  WHERE indrelid = $1 AND indisreplident AND i.relname = $2`

/**
 * Applies `replica.identity.autoset.values`. ALTER TABLE blocks all queries of a table, so it only
 * runs for a change. It does not reach partitions, so they take the rule of their table, unless
 * that names an index.
 */
export async function setReplicaIdentities(
  connection: Connection,
  config: PostgresConfig,
  isChosen: (table: ListedTable) => boolean = () => true,
): Promise<void> {
  const rules = identityRules(config['replica.identity.autoset.values'])
  const ruleOf = (table: ListedTable) =>
    table.isCaptured ? rules.find(({ pattern }) => pattern.test(idOf(table))) : undefined
  for (const table of rules.length > 0 ? await listTables(connection, config) : []) {
    const inherited = table.isLogged && table.isOwned ? rootsOf(table).map(ruleOf) : []
    const rule = ruleOf(table) ?? inherited.find((one) => one && !one.index)
    if (!rule || !isChosen(table)) continue
    const isSet = rule.index
      ? (await connection.query(USES_INDEX, table.oid, rule.index)).length > 0
      : rule.identity.toLowerCase().startsWith(table.identity)
    if (isSet) continue
    const identity = rule.index ? `USING INDEX ${dialect.quote(rule.index)}` : rule.identity
    await connection.query(
      `ALTER TABLE ${quotedTable(dialect, table)} REPLICA IDENTITY ${identity}`,
    )
  }
}
