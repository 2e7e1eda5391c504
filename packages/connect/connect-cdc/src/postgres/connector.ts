import { sourceConnector } from '@samsa/connect'
import { parseRepair } from '../capture/repair.ts'
import { otherPostgresKeys } from '../other-keys.ts'
import { signalTopics } from '../settings.ts'
import { validateCapture } from '../validation.ts'
import { parsePosition } from './lsn.ts'
import { postgresSettings, slotId } from './settings.ts'

/** Captures the changes of a PostgreSQL database (13 or later) through logical replication. */
export const postgresConnector = sourceConnector({
  className: 'io.debezium.connector.postgresql.PostgresConnector',
  settings: postgresSettings,
  otherKeys: otherPostgresKeys,
  task: async (config, context) => (await import('./task.ts')).startTask(config, context),
  needsOwnThread: (config) => config['slot.drop.on.stop'] || config['snapshot.mode'] === 'always',
  stateTopics: (config) => signalTopics(config),
  validate: (config, context) =>
    validateCapture(config, async () => (await import('./task.ts')).checkServer(config, context)),
  deleted: async (config, context) =>
    (await import('./slot.ts')).releaseSlot(config, context, config['slot.drop.on.delete']),
  slots: {
    keys: [
      'topic.prefix',
      'slot.name',
      'database.hostname',
      'database.port',
      'database.dbname',
      'database.user',
      'database.password',
      'database.sslmode',
      'database.sslrootcert',
      'database.sslcert',
      'database.sslkey',
      'database.sslpassword',
    ],
    passwordKey: 'database.password',
    id: (config) => slotId(config, config['slot.name']),
    list: async (config, context) => (await import('./slot.ts')).listSlots(config, context),
    drop: async (config, context) => (await import('./slot.ts')).dropSlot(config, context),
  },
  failover: async (config, context) =>
    (await import('./standbys.ts')).examineFailover(config, context),
  tables: async (properties) => ({
    ...(await import('../capture/source-tables.ts')).describeTables(properties, {
      scheme: 'postgresql',
      database: properties['database.dbname'] ?? '',
      sslMode: properties['database.sslmode'],
      settings: postgresSettings,
    }),
    publication:
      properties['publication.name'] ?? String(postgresSettings['publication.name'].default),
  }),
  exactlyOnce: () => true,
  alterOffsets(_config, offsets) {
    for (const { offset } of offsets) if (offset) parsePosition(offset)
    for (const { offset } of offsets) if (offset) parseRepair(offset)
  },
})
