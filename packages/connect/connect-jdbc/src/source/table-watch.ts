import { isDeepStrictEqual } from 'node:util'
import { ConnectError } from '@samsa/connect'
import type { ConnectorContext, RunningConnector } from '@samsa/connect'
import { hasFault } from '../databases/database.ts'
import type { TableName } from '../databases/database.ts'
import { Session } from '../databases/session.ts'
import { parseSessionOptions, TASK_TABLES } from './settings.ts'
import type { SourceConfig } from './settings.ts'
import { namedBy, selectTables } from './tables.ts'

/** Divides the tables among the tasks, and again when tables are created or dropped. */
export async function watchTables(
  config: SourceConfig,
  context: ConnectorContext,
): Promise<RunningConnector> {
  if (config.query !== '') return { taskConfigs: () => [{}] }
  let tables = await listTables(config, context)

  const matchers = tables.map((table) => namedBy(config, table))
  const unmatched = config['table.whitelist'].filter(
    (entry) => !matchers.some((matches) => matches(entry)),
  )
  if (unmatched.length > 0)
    context.log.warn('table.whitelist has names of no table of the table.types', { unmatched })

  async function watch(): Promise<void> {
    for (;;) {
      await context.sleep(config['table.poll.interval.ms'])
      if (context.signal.aborted) return
      const before = tables
      try {
        tables = await listTables(config, context)
      } catch (error) {
        // A second table with the same name may go away again.
        if (!hasFault(error, 'transient') && !(error instanceof ConnectError)) throw error
        context.log.warn('Cannot look for new tables', { reason: error.message })
      }
      if (!isDeepStrictEqual(before, tables)) context.requestTaskReconfiguration()
    }
  }
  watch().catch(context.raiseError)

  return {
    taskConfigs(maxTasks) {
      // Without tables, one task runs to show a warning.
      if (tables.length === 0) return [{ [TASK_TABLES]: '[]' }]
      const groups = Map.groupBy(tables, (_table, index) => index % maxTasks).values()
      return Array.from(groups, (group) => ({ [TASK_TABLES]: JSON.stringify(group) }))
    },
  }
}

async function listTables(config: SourceConfig, context: ConnectorContext): Promise<TableName[]> {
  await using session = new Session({ ...parseSessionOptions(config), retries: 0 }, context)
  return selectTables(config, await session.run((database) => database.tables()))
}
