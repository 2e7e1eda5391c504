import { sinkConnector, sourceConnector } from '@samsa/connect'
import type { Side, SideAccess } from '@samsa/connect'
import { otherSinkKeys, otherSourceKeys } from './other-keys.ts'
import { parseSinkOptions, sinkProblems, sinkSettings } from './sink/settings.ts'
import { sourceProblems, sourceSettings } from './source/settings.ts'

/**
 * Writes records, or Debezium's change events, to tables of PostgreSQL, MariaDB, MySQL or SQLite.
 */
export const jdbcSink = sinkConnector({
  className: 'io.debezium.connector.jdbc.JdbcSinkConnector',
  aliases: [
    'io.aiven.connect.jdbc.JdbcSinkConnector',
    'io.confluent.connect.jdbc.JdbcSinkConnector',
  ],
  settings: sinkSettings,
  otherKeys: otherSinkKeys,
  validate: (config, { properties }) => sinkProblems(parseSinkOptions(config, properties)),
  task: async (config, context) =>
    (await import('./sink/task.ts')).startSink(
      parseSinkOptions(config, context.properties),
      context,
    ),
  tables: async (properties) =>
    (await import('./verify/sink-tables.ts')).describeTables(properties),
})

/** Polls tables or a query for new and changed rows. */
export const jdbcSource = sourceConnector({
  className: 'io.aiven.connect.jdbc.JdbcSourceConnector',
  aliases: ['io.confluent.connect.jdbc.JdbcSourceConnector'],
  settings: sourceSettings,
  otherKeys: otherSourceKeys,
  validate: sourceProblems,
  exactlyOnce: ({ mode }) => mode.endsWith('incrementing'),
  start: async (config, context) =>
    (await import('./source/table-watch.ts')).watchTables(config, context),
  task: async (config, context) => (await import('./source/task.ts')).startSource(config, context),
  tables: async (properties) =>
    (await import('./source/source-tables.ts')).describeTables(properties),
  alterOffsets: async (_config, offsets) =>
    (await import('./source/position.ts')).checkOffsets(offsets),
})

/**
 * Opens a read-only session at a JDBC URL, for `samsa connect verify`. Rejects if the database
 * cannot be reached.
 */
export async function openDatabaseSide(access: SideAccess): Promise<Side> {
  return await (await import('./verify/catalog.ts')).Catalog.open(access)
}
