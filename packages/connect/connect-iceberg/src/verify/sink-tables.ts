// What `samsa connect verify` needs to know of a sink.
import { ConnectError, valueAt } from '@samsa/connect'
import type { Properties, SinkTables, TableOrigin, Value } from '@samsa/connect'
import { splitTableName } from '@samsa/iceberg'
import { hasIds } from '../changes.ts'
import { createRouter } from '../routing.ts'
import { resolveConfig } from '../settings.ts'
import { targetOf } from '../transforms.ts'
import { IcebergSide } from './side.ts'

/** The fields that are the same in all records of a table, as events and transforms name them. */
function constantFields({ table, database }: TableOrigin, properties: Properties): Value {
  const [namespace = '', name = ''] = table.slice(-2)
  const source = { db: database, schema: namespace, table: name, collection: name }
  const added = Object.entries(source).flatMap(([field, value]) => [
    [`__${field}`, value],
    [`__source_${field}`, value],
  ])
  const [, pattern = ''] =
    Object.entries(properties).find(([key]) => key.endsWith('.cdc.target.pattern')) ?? []
  const cdc = { source: `${namespace}.${name}`, target: targetOf(pattern.trim(), namespace, name) }
  return { ...Object.fromEntries(added), source, _cdc: cdc }
}

export function describeTables(properties: Properties): SinkTables {
  const config = resolveConfig(properties)
  const route = createRouter(config, properties)
  const field = config['iceberg.tables.route-field']
  const isRest =
    config['iceberg.catalog.uri'] !== null && config['iceberg.catalog.type'] !== 'hadoop'
  const urlKey = isRest ? 'iceberg.catalog.uri' : 'iceberg.catalog.warehouse'
  const upserts = 'Set iceberg.tables.upsert-mode-enabled=true'
  return {
    url: config[urlKey] ?? '',
    user: undefined,
    password: undefined,
    delayMs: config['iceberg.control.commit.interval-ms'],
    whyNoUpserts: hasIds(config) ? undefined : `appends each record. ${upserts}`,
    whyNoDeletes: undefined,
    open: async (access) => new IcebergSide(properties, urlKey, access),
    tablesOf(origin) {
      if (origin.hasChangeEvents && !hasIds(config))
        throw new ConnectError(
          `The sink appends change events, so its tables are no copies. ${upserts}`,
        )
      const value = constantFields(origin, properties)
      if (field !== null && valueAt(value, field) === null)
        throw new ConnectError(
          `The sink chooses a table for each row by ${field}. Create a view with the rows of a ` +
            'table, and compare it with --table VIEW=COPY',
        )
      return route({ topic: origin.topic, value }).map(splitTableName)
    },
    writesField: (_topic, name) => !config['iceberg.tables.metadata-columns'].includes(name),
  }
}
