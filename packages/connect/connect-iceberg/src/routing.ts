// Which tables a record goes to.
import { DataError, valueAt, wholeMatch } from '@samsa/connect'
import type { Properties, SinkRecord } from '@samsa/connect'
import { IcebergError, splitTableName } from '@samsa/iceberg'
import type { IcebergConfig } from './settings.ts'

/** Returns the names of the tables, or throws a DataError. */
export type Router = (record: Pick<SinkRecord, 'topic' | 'value'>) => readonly string[]

export function createRouter(config: IcebergConfig, properties: Properties): Router {
  const { 'iceberg.tables': tables, 'iceberg.tables.route-field': field } = config
  if (field === null)
    return tables.length > 0 ? () => tables : byTopic(config['iceberg.tables.namespace'])
  const choose = config['iceberg.tables.dynamic-enabled'] ? named : byPatterns(tables, properties)
  return ({ value }) => {
    const route = valueAt(value, field)
    return route === null ? [] : choose(String(route))
  }
}

function byTopic(namespace: string): Router {
  let last = { topic: '', tables: [''] }
  return ({ topic }) => {
    if (topic !== last.topic)
      last = { topic, tables: [`${namespace}.${topic.replaceAll(/[^\p{L}\p{N}_-]/gu, '_')}`] }
    return last.tables
  }
}

function byPatterns(tables: readonly string[], properties: Properties) {
  const patterns = tables.map((name) => {
    const regex = properties[`iceberg.table.${name}.route-regex`]
    return regex === undefined ? undefined : wholeMatch(regex)
  })
  return (route: string): string[] => tables.filter((_, at) => patterns[at]?.test(route))
}

function named(route: string): string[] {
  try {
    return [splitTableName(route.toLowerCase()).join('.')]
  } catch (cause) {
    if (!(cause instanceof IcebergError)) throw cause
    throw new DataError(`iceberg.tables.route-field: ${cause.message}`, { cause })
  }
}
