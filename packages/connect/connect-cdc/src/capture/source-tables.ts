// What `samsa connect verify` needs to know of a connector.
import { parseSettings } from '@samsa/connect'
import type { Properties, QualifiedName, Settings, SourceTables } from '@samsa/connect'
import { alteredColumns } from '../events/column-rules.ts'
import { sourcePartition } from '../events/event-writer.ts'
import { adjusted, topicName } from '../events/table-format.ts'
import { filterOf } from '../patterns.ts'
import { captureSettings } from '../settings.ts'
import { hasPendingSnapshot, parseProgress } from './progress.ts'
import { findObstacles } from './repair.ts'
import { shadowFilter, tableFilter } from './table-filter.ts'
import type { TableFilter } from './table-filter.ts'

interface Server {
  readonly scheme: 'postgresql' | 'mariadb' | 'mysql'
  readonly database: string
  readonly sslMode: string | undefined
  readonly settings: Settings
}

/** The address is not parsed, because its variables have not been replaced. */
function jdbcUrl(properties: Properties, { scheme, database, sslMode }: Server): string {
  const { 'database.hostname': host = '', 'database.port': port } = properties
  const parameters = Object.entries({
    sslmode: sslMode,
    sslrootcert: properties['database.sslrootcert'],
    sslcert: properties['database.sslcert'],
    sslkey: properties['database.sslkey'],
  }).flatMap(([name, value]) => (value ? `${name}=${encodeURIComponent(value)}` : []))
  const withPort = (entry: string): string => {
    const name = /^[\da-f]*:[\da-f]*:[\w:.%]*$/i.test(entry) ? `[${entry}]` : entry
    return port && !/:\d+$/.test(name) ? `${name}:${port}` : name
  }
  const address = host
    .split(',')
    .map((entry) => withPort(entry.trim()))
    .join()
  return `jdbc:${scheme}://${address}/${encodeURIComponent(database)}?${parameters.join('&')}`
}

export function describeTables(properties: Properties, server: Server): SourceTables {
  const config = parseSettings(captureSettings, properties)
  const namespace = server.scheme === 'postgresql' ? 'schema' : 'database'
  const [included = '', excluded] = ['include', 'exclude'].map((list) => {
    const key = `${namespace}.${list}.list`
    return String(parseSettings({ [key]: server.settings[key]! }, properties)[key])
  })
  const [isListed, isShadow] = [
    tableFilter(config, filterOf(included, excluded)),
    shadowFilter(config),
  ]
  const isCaptured: TableFilter = (table) =>
    isListed(table) && (server.scheme === 'postgresql' || !isShadow(table))
  const isIncluded = filterOf(config['column.include.list'], config['column.exclude.list'])
  const isAltered = alteredColumns(properties)
  const split = ([first = '', name = '']: QualifiedName) => ({ namespace: first, name })
  return {
    url: jdbcUrl(properties, server),
    user: properties['database.user'],
    password: properties['database.password'],
    hasChangeEvents: true,
    repair: {
      partition: sourcePartition(config),
      ...findObstacles(properties),
      isInSnapshot(offset) {
        const { incremental, incrementalPaused } = parseProgress({}, offset)
        const isBackfilling = !incrementalPaused && incremental.some((table) => table.isAutomatic)
        return hasPendingSnapshot(offset) || isBackfilling
      },
    },
    topicOf(table, isView) {
      const hasTopic = !isView && table.join('.') !== config['signal.data.collection']
      return hasTopic && isCaptured(split(table)) ? topicName(config, split(table)) : undefined
    },
    fieldOf(table, column) {
      const id = [...table, column].join('.')
      return isIncluded(id) && !isAltered(id)
        ? adjusted(column, config['field.name.adjustment.mode'])
        : undefined
    },
  }
}
