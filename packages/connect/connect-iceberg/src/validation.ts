import { wholeMatch, withPrefix } from '@samsa/connect'
import type { PluginContext, Properties } from '@samsa/connect'
import { IcebergError, splitTableName, openCatalog, parsePartitionTerms } from '@samsa/iceberg'
import type { Catalog } from '@samsa/iceberg'
import { hasIds } from './changes.ts'
import { METADATA_COLUMNS } from './metadata-columns.ts'
import {
  CATALOG_PREFIX,
  hasJavaClass,
  resolveConfig,
  S3A_PREFIX,
  S3A_PROPERTIES,
} from './settings.ts'
import type { IcebergConfig } from './settings.ts'

const TABLE_KEY = /^iceberg\.table\.(.+)\.(id-columns|partition-by|route-regex)$/

export function createCatalog({
  properties,
  world,
  checkPath,
}: Pick<PluginContext, 'properties' | 'checkPath'> & {
  readonly world: Catalog['world']
}): Catalog {
  const ofHadoop = Object.entries(S3A_PROPERTIES).map(([key, own]) => [
    own,
    properties[S3A_PREFIX + key],
  ])
  const given = [...ofHadoop, ...Object.entries(withPrefix(properties, CATALOG_PREFIX))]
    .map(([key, value]) => [key, value?.trim()])
    .filter(([, value]) => value)
  const catalog = Object.fromEntries(given)
  catalog.type &&= catalog.type.toLowerCase()
  // Hadoop also takes an endpoint without a scheme.
  if (/^[^/]+$/.test(catalog['s3.endpoint'] ?? ''))
    catalog['s3.endpoint'] = `https://${catalog['s3.endpoint']}`
  return openCatalog(catalog, { ...world, checkPath })
}

export function findProblems(context: PluginContext): Record<string, string | undefined> {
  const { properties } = context
  const config = resolveConfig(properties)
  const needsWebHdfs =
    config['iceberg.catalog.warehouse']?.startsWith('hdfs:') === true &&
    config['iceberg.catalog.webhdfs.url'] === null
  const unknown = config['iceberg.tables.metadata-columns'].find(
    (name) => !METADATA_COLUMNS.has(name),
  )
  return {
    [config['iceberg.catalog.type'] === 'rest'
      ? 'iceberg.catalog.uri'
      : 'iceberg.catalog.warehouse']: problemOf(() => createCatalog(context)),
    'iceberg.catalog.webhdfs.url': needsWebHdfs
      ? 'HDFS is used through WebHDFS. Set the HTTP address of the name node, such as http://namenode:9870.'
      : undefined,
    'iceberg.tables':
      problemOf(() => config['iceberg.tables'].forEach(splitTableName)) ??
      routingProblem(config, properties),
    ...tableProblems(properties),
    'iceberg.tables.namespace': problemOf(() =>
      splitTableName(`${config['iceberg.tables.namespace']}.topic`),
    ),
    'iceberg.tables.default-partition-by': problemOf(() =>
      parsePartitionTerms(config['iceberg.tables.default-partition-by']),
    ),
    'iceberg.tables.metadata-columns':
      unknown && `${unknown} is not one of ${[...METADATA_COLUMNS.keys()].join(', ')}`,
  }
}

/** The keys that this configuration gives no effect, each with a warning. */
export function findIdleKeys(properties: Properties): Map<string, string> {
  const config = resolveConfig(properties)
  const tables = config['iceberg.tables']
  const usesPatterns = config['iceberg.tables.route-field'] !== null && tables.length > 0
  const reasonOf = (key: string): string | undefined => {
    const [, table, name] = TABLE_KEY.exec(key) ?? []
    const isUnlisted = table !== undefined && tables.length > 0 && !tables.includes(table)
    if (isUnlisted) return `${table} is not one of iceberg.tables`
    if (name === 'route-regex' && !usesPatterns)
      return 'it needs iceberg.tables and iceberg.tables.route-field'
    const namesIds = name === 'id-columns' || key === 'iceberg.tables.default-id-columns'
    return namesIds && !hasIds(config)
      ? 'without iceberg.tables.upsert-mode-enabled, each record is appended'
      : undefined
  }
  const idle = new Map<string, string>()
  for (const [key, value] of Object.entries(properties)) {
    const reason = value.trim() === '' ? undefined : reasonOf(key)
    if (reason !== undefined) idle.set(key, `${key} has no effect: ${reason}`)
  }
  return idle
}

function routingProblem(config: IcebergConfig, properties: Properties): string | undefined {
  const hasTables = config['iceberg.tables'].length > 0
  const hasField = config['iceberg.tables.route-field'] !== null
  if (!config['iceberg.tables.dynamic-enabled'])
    return !hasTables && (hasField || hasJavaClass(properties))
      ? 'Name the tables here, or set iceberg.tables.dynamic-enabled and iceberg.tables.route-field.'
      : undefined
  if (hasTables) return 'With iceberg.tables.dynamic-enabled, the records name the tables.'
  return hasField ? undefined : 'iceberg.tables.dynamic-enabled needs iceberg.tables.route-field.'
}

function tableProblems(properties: Properties): Record<string, string | undefined> {
  const problems: Record<string, string | undefined> = {}
  for (const [key, value] of Object.entries(properties)) {
    if (!key.startsWith('iceberg.table.')) continue
    if (key.endsWith('.partition-by')) problems[key] = problemOf(() => parsePartitionTerms(value))
    if (key.endsWith('.route-regex')) problems[key] = problemOf(() => wholeMatch(value))
  }
  return problems
}

function problemOf(check: () => unknown): string | undefined {
  try {
    check()
    return undefined
  } catch (error) {
    if (error instanceof IcebergError || error instanceof SyntaxError) return error.message
    throw error
  }
}
