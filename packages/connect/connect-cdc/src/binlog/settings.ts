import { setting, valid } from '@samsa/connect'
import type { ConfigOf } from '@samsa/connect'
import { shadowFilter, tableFilter } from '../capture/table-filter.ts'
import type { TableFilter } from '../capture/table-filter.ts'
import { filterOf } from '../patterns.ts'
import type { NameFilter } from '../patterns.ts'
import { captureSettings, patterns, timeModes } from '../settings.ts'
import type { TableName } from '../table.ts'

export const binlogSettings = {
  ...captureSettings,
  'database.port': setting.int({
    default: 3306,
    valid: valid.between(1, 65_535),
    doc: 'The port of the server.',
  }),
  'database.server.id': setting.long({
    importance: 'HIGH',
    valid: valid.between(1, 2 ** 32 - 1),
    doc: 'The id of the connector as a replica. It must differ from those of all servers and other connectors.',
  }),
  'database.ssl.mode': setting.choice(
    [
      'disabled',
      'preferred',
      'required',
      'verify_ca',
      'verify_identity',
      'disable',
      'trust',
      'verify-ca',
      'verify-full',
    ],
    {
      default: 'preferred',
      doc: 'Whether to use TLS, and what to verify, in the words of MySQL or MariaDB.',
    },
  ),
  'database.include.list': patterns(
    'The databases to capture. Empty means all.',
    'database.whitelist',
  ),
  'database.exclude.list': patterns('The databases not to capture.', 'database.blacklist'),
  'schema.history.internal.kafka.topic': setting.string({
    aliases: ['database.history.kafka.topic'],
    default: '',
    doc: 'The topic with the DDL statements. Empty means `schema-history.` and the topic prefix.',
  }),
  'schema.history.internal.kafka.bootstrap.servers': setting.string({
    aliases: ['database.history.kafka.bootstrap.servers'],
    default: '',
    doc: "The cluster of that topic, with credentials in `schema.history.internal.producer.*` and `.consumer.*`. Empty means the worker's.",
  }),
  'include.schema.changes': setting.boolean({
    default: true,
    doc: 'Whether schema changes go to the topic whose name is the prefix.',
  }),
  'schema.history.internal.store.only.captured.tables.ddl': setting.boolean({
    aliases: [
      'database.history.store.only.captured.tables.ddl',
      'database.history.store.only.monitored.tables.ddl',
    ],
    default: false,
    doc: 'Whether that topic omits the tables that are not captured. The history keeps them, so that you can capture them later.',
  }),
  'include.schema.comments': setting.boolean({
    default: false,
    doc: 'Whether the comments of columns appear in schemas.',
  }),
  'include.query': setting.boolean({
    default: false,
    doc: 'Whether events have their SQL statement, if the server logs it.',
  }),
  'snapshot.locking.mode': setting.choice(['minimal', 'extended', 'none'], {
    default: 'minimal',
    doc: 'Whether writes wait while a snapshot reads the schemas, or also the rows. With `none`, schemas must not change at that time, and MySQL may repeat changes.',
  }),
  'bigint.unsigned.handling.mode': setting.choice(['long', 'precise'], {
    default: 'long',
    doc: 'BIGINT UNSIGNED as int64, which ends before 2^63, or as a decimal.',
  }),
  'time.precision.mode': setting.choice(timeModes, {
    default: 'adaptive_time_microseconds',
    doc: captureSettings['time.precision.mode'].doc,
  }),
}

export type Flavor = 'mariadb' | 'mysql'

/**
 * `flavor` is the name of the connector in its events. Both connectors read both kinds of server.
 */
export type BinlogConfig = ConfigOf<typeof binlogSettings> & { readonly flavor: Flavor }

export const isUserDatabase = (name: string): boolean =>
  !['mysql', 'information_schema', 'performance_schema', 'sys'].includes(name)

export function databaseFilter(config: BinlogConfig): NameFilter {
  const isListed = filterOf(config['database.include.list'], config['database.exclude.list'])
  return (name) => isUserDatabase(name) && isListed(name)
}

/** The tables in the lists, without those that an online schema change works with. */
export function captureFilter(config: BinlogConfig): TableFilter {
  const [isListed, isShadow] = [tableFilter(config, databaseFilter(config)), shadowFilter(config)]
  return (table) => isListed(table) && !isShadow(table)
}

/** Whether a DDL statement about this table, or about no table, becomes a schema change event. */
export function publishesDdl(config: BinlogConfig, table: TableName | undefined): boolean {
  if (table === undefined || !config['schema.history.internal.store.only.captured.tables.ddl'])
    return true
  return captureFilter(config)(table)
}

export function historyTopic(
  config: Pick<
    ConfigOf<typeof binlogSettings>,
    'schema.history.internal.kafka.topic' | 'topic.prefix'
  >,
): string {
  return config['schema.history.internal.kafka.topic'] || `schema-history.${config['topic.prefix']}`
}
