import { sinkConnector } from '@samsa/connect'
import { otherIcebergKeys } from './other-keys.ts'
import { APACHE_CLASS, settings, TABULAR_CLASS } from './settings.ts'

export { copyValue, debeziumTransform, dmsTransform, kafkaMetadataTransform } from './transforms.ts'

/**
 * Appends, upserts or deletes each record exactly once in an Apache Iceberg table. It reads the
 * configurations of Apache Iceberg's and Tabular's sinks.
 */
export const icebergSink = sinkConnector({
  className: 'samsa.connect.iceberg.IcebergSinkConnector',
  aliases: [APACHE_CLASS, TABULAR_CLASS],
  settings,
  otherKeys: otherIcebergKeys,
  readsCommitted: true,
  validate: async (_config, context) => (await import('./validation.ts')).findProblems(context),
  // A table skips the records that it has, so it is safe to read a topic again.
  alterOffsets() {},
  tables: async (properties) =>
    (await import('./verify/sink-tables.ts')).describeTables(properties),
  async task(_config, context) {
    const [{ IcebergSinkTask }, { createCatalog, findIdleKeys }] = await Promise.all([
      import('./task.ts'),
      import('./validation.ts'),
    ])
    for (const [key, message] of findIdleKeys(context.properties)) context.warning(key, message)
    return new IcebergSinkTask(context, createCatalog(context))
  },
})
