import { ConnectError, wholeMatch } from '@samsa/connect'
import { parseAddress } from '../databases/address.ts'
import type { TableName } from '../databases/database.ts'
import { parseColumnMapping, parseSessionOptions } from './settings.ts'
import type { SourceConfig } from './settings.ts'

type TableFilter = (table: TableName) => boolean

/** Those that the configuration names. Throws a ConnectError if two would share a topic. */
export function selectTables(
  config: SourceConfig,
  all: readonly { name: TableName; isView: boolean }[],
): TableName[] {
  const tables = all
    .filter(({ isView }) => config['table.types'].includes(isView ? 'VIEW' : 'TABLE'))
    .map(({ name }) => name)
    .filter(schemaFilter(config))
    .filter(nameFilter(config))
    .filter(patternFilter(config))
  for (const same of Map.groupBy(tables, (name) => name.at(-1)).values())
    if (same.length > 1)
      throw new ConnectError(
        `The tables ${same.map((name) => name.join('.')).join(' and ')} would share a topic: choose one with table.whitelist or schema.pattern`,
      )
  return tables.sort()
}

/** What JDBC calls a catalog is a schema in MySQL, and the connection's database in PostgreSQL. */
function schemaFilter(config: SourceConfig): TableFilter {
  const isPostgres = config['connection.url'].startsWith('jdbc:postgresql:')
  const catalogs = isPostgres ? null : config['catalog.pattern']
  const patterns = [config['schema.pattern'] || '%', catalogs || '%'].map(compileLike)
  return (table) => patterns.every((pattern) => pattern.test(table.at(-2) ?? ''))
}

function nameFilter(config: SourceConfig): TableFilter {
  const { 'table.whitelist': included, 'table.blacklist': excluded } = config
  return (table) => isSelected(included, excluded, namedBy(config, table))
}

/** Returns whether an entry of `table.whitelist` or `table.blacklist` names the table. */
export function namedBy(config: SourceConfig, table: TableName): (entry: string) => boolean {
  const names = [table.at(-1), ...qualifiedNames(config, table)]
  return (entry) => names.includes(entry.replace(/["`]/g, ''))
}

function patternFilter(config: SourceConfig): TableFilter {
  const included = config['table.include.list'].map(wholeMatch)
  const excluded = config['table.exclude.list'].map(wholeMatch)
  return (table) => isSelected(included, excluded, matcherFor(config, table))
}

/** An empty list includes everything. */
function isSelected<T>(
  included: readonly T[],
  excluded: readonly T[],
  matches: (entry: T) => boolean,
): boolean {
  return (included.length === 0 || included.some(matches)) && !excluded.some(matches)
}

/** Confluent's names start with PostgreSQL's database or not, depending on the JDBC driver. */
function qualifiedNames(config: SourceConfig, table: TableName): string[] {
  const address = parseAddress(parseSessionOptions(config))
  const name = table.join('.')
  return address.product === 'postgresql' ? [name, `${address.target.database}.${name}`] : [name]
}

function matcherFor(config: SourceConfig, table: TableName): (pattern: RegExp) => boolean {
  const names = qualifiedNames(config, table)
  return (pattern) => names.some((candidate) => pattern.test(candidate))
}

/**
 * The configuration with the columns that the mappings give this table. Throws ConnectError unless
 * exactly one entry of each mapping that the mode uses matches it.
 */
export function withMappedColumns(config: SourceConfig, table: TableName): SourceConfig {
  const matches = matcherFor(config, table)
  const columnsIn = (
    key: 'timestamp.columns.mapping' | 'incrementing.column.mapping',
    mode: string,
  ) => {
    if (config[key].length === 0 || !config.mode.includes(mode)) return undefined
    const found = config[key].map(parseColumnMapping).filter(({ pattern }) => matches(pattern))
    if (found.length !== 1)
      throw new ConnectError(
        `${key}: ${found.length} entries match the table ${table.join('.')}, but exactly one must`,
      )
    return found[0]?.columns
  }
  return {
    ...config,
    'timestamp.column.name':
      columnsIn('timestamp.columns.mapping', 'timestamp') ?? config['timestamp.column.name'],
    'incrementing.column.name':
      columnsIn('incrementing.column.mapping', 'incrementing')?.join('|') ??
      config['incrementing.column.name'],
  }
}

/** A pattern of SQL's LIKE, in which a backslash makes the next character literal. */
function compileLike(pattern: string): RegExp {
  const source = pattern.replace(/\\?(.)/gsu, (part, character: string) => {
    if (part === '%') return '.*'
    return part === '_' ? '.' : `\\u{${character.codePointAt(0)?.toString(16)}}`
  })
  return new RegExp(`^${source}$`, 'su')
}
