import { sourceConnector } from '@samsa/connect'
import type { SourceConnector } from '@samsa/connect'
import { parseRepair } from '../capture/repair.ts'
import { otherBinlogKeys } from '../other-keys.ts'
import { signalTopics } from '../settings.ts'
import { validateCapture } from '../validation.ts'
import { parseGtids, parsePosition } from './position.ts'
import { binlogSettings, historyTopic } from './settings.ts'
import type { Flavor } from './settings.ts'

function binlogConnector(flavor: Flavor, name: string): SourceConnector<typeof binlogSettings> {
  return sourceConnector({
    className: `io.debezium.connector.${flavor}.${name}`,
    settings: binlogSettings,
    otherKeys: otherBinlogKeys,
    task: async (config, context) =>
      (await import('./task.ts')).startTask({ ...config, flavor }, context),
    needsOwnThread: (config) => config['snapshot.mode'] === 'always',
    validate: (config, context) =>
      validateCapture(config, async () =>
        (await import('./task.ts')).checkServer({ ...config, flavor }, context),
      ),
    stateTopics: (config) => [
      ...(config['schema.history.internal.kafka.bootstrap.servers'] === ''
        ? [historyTopic(config)]
        : []),
      ...signalTopics(config),
    ],
    tables: async (properties) =>
      (await import('../capture/source-tables.ts')).describeTables(properties, {
        scheme: flavor,
        database: '',
        sslMode: properties['database.ssl.mode'],
        settings: binlogSettings,
      }),
    failover: async (config, context) =>
      (await import('./outlook.ts')).failoverOutlook({ ...config, flavor }, context),
    exactlyOnce: (config) => flavor === 'mariadb' || config['snapshot.locking.mode'] !== 'none',
    alterOffsets(_config, offsets) {
      for (const { offset } of offsets) if (offset) parseGtids(parsePosition(offset))
      for (const { offset } of offsets) if (offset) parseRepair(offset)
    },
  })
}

/** Captures the changes of a MariaDB server from its binlog. */
export const mariadbConnector = binlogConnector('mariadb', 'MariaDbConnector')

/** Captures the changes of a MySQL server from its binlog. */
export const mysqlConnector = binlogConnector('mysql', 'MySqlConnector')
