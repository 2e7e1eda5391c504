// Changes of captured tables that a server keeps out of its binlog.
import { isSameKey } from '@samsa/values/types'
import type { CaptureContext, UnloggedChange } from '../capture/database.ts'
import { keyRewrite } from '../capture/keys.ts'
import { reportOmission } from '../capture/omissions.ts'
import { resolveKeyColumns } from '../events/table-format.ts'
import { SHADOW_NAME, shadowFilter, tableFilter } from '../capture/table-filter.ts'
import { filterOf } from '../patterns.ts'
import { idOf } from '../table.ts'
import type { Connection } from './connection.ts'
import type { Effect } from './ddl/definitions.ts'
import { resolveKey } from './ddl/table-editor.ts'
import type { TableDefinition } from './ddl/table-editor.ts'
import { captureFilter, databaseFilter } from './settings.ts'
import type { BinlogConfig } from './settings.ts'

/** What a DDL statement has done to the rows of the table `id`. */
export function unloggedChanges(
  effect: Effect,
  id: string,
  config: BinlogConfig,
): UnloggedChange[] {
  const isIncluded = filterOf(config['column.include.list'], config['column.exclude.list'])
  const column = [
    ...(effect.alteredColumns ?? []),
    ...(effect.droppedColumns ?? []),
    ...newDefaults(effect),
  ].find((name) => isIncluded(`${id}.${name}`))
  const changes = keyChanges(effect, id, config)
  if (effect.removesRows)
    changes.push(
      effect.type === 'DROP'
        ? { kind: 'excluded', id, cause: `${id} was dropped` }
        : { kind: 'removed', id, cause: `${id} or a partition of it was removed or replaced` },
    )
  // They may have had events: an online schema change ends with the rename of a full copy.
  if (effect.addsRows) changes.push({ kind: 'altered', id, cause: `Rows were moved into ${id}` })
  if (column !== undefined)
    changes.push({ kind: 'altered', id, cause: `ALTER TABLE has changed ${column} of ${id}` })
  return changes
}

/** A sink that has not added such a column yet would fill the old rows with its default. */
function newDefaults({ previous, definition }: Effect): string[] {
  return (previous?.bare ?? []).filter((name) =>
    definition?.columns.some((column) => column.name === name && column.constant !== undefined),
  )
}

function keyChanges(effect: Effect, id: string, config: BinlogConfig): UnloggedChange[] {
  const { previous, definition, alteredColumns = [] } = effect
  if (!previous || !definition) return []
  const keyOf = (table: TableDefinition): readonly string[] =>
    resolveKeyColumns({ ...table, key: resolveKey(table) }, config)
  const [from, to] = [keyOf(previous), keyOf(definition)]
  const column = from.find((name) => alteredColumns.includes(name))
  if (column !== undefined) return [keyRewrite(id, column)]
  // The copy of a table that had no key would get each row of a snapshot twice.
  return from.length === 0 || isSameKey(from, to)
    ? []
    : [{ kind: 'altered', id, cause: `${id} has another key` }]
}

const CASCADES = `SELECT DISTINCT constraint_schema, table_name
  FROM information_schema.referential_constraints
  WHERE delete_rule IN ('CASCADE', 'SET NULL') OR update_rule IN ('CASCADE', 'SET NULL')
  ORDER BY 1, 2`

/** InnoDB runs cascades below the binlog. From MySQL 9.6 on, the server can run and log them. */
async function unloggedCascades(connection: Connection, config: BinlogConfig): Promise<string[]> {
  const [[, isNative] = []] = await connection.query(
    "SHOW GLOBAL VARIABLES LIKE 'innodb_native_foreign_keys'",
  )
  if (isNative === 'OFF') return []
  return (await connection.query(CASCADES))
    .map(([namespace = '', name = '']) => ({ namespace, name }))
    .filter(captureFilter(config))
    .map(idOf)
}

/** The captured databases that `binlog_do_db` and `binlog_ignore_db` exclude. */
async function unloggedDatabases(connection: Connection, config: BinlogConfig): Promise<string[]> {
  const [[, , only = '', ignored = ''] = []] = await connection
    .query('SHOW BINARY LOG STATUS')
    .catch(() => connection.query('SHOW MASTER STATUS'))
  if (only === '' && ignored === '') return []
  const isLogged = (name: string): boolean =>
    only === '' ? !ignored.split(',').includes(name) : only.split(',').includes(name)
  const isCaptured = captureFilter(config)
  const tables = await connection.query(
    'SELECT table_schema, table_name FROM information_schema.tables',
  )
  const names = tables.flatMap(([namespace = '', name = '']) =>
    isCaptured({ namespace, name }) && !isLogged(namespace) ? [namespace] : [],
  )
  return [...new Set(names)]
}

/** The tables that are omitted for their names, though they are the shadow of no table. */
async function falseShadows(connection: Connection, config: BinlogConfig): Promise<string[]> {
  const [isListed, isShadow] = [tableFilter(config, databaseFilter(config)), shadowFilter(config)]
  const rows = await connection.query(
    "SELECT table_schema, table_name FROM information_schema.tables WHERE table_type = 'BASE TABLE'",
  )
  const tables = rows.map(([namespace = '', name = '']) => ({ namespace, name }))
  const ids = new Set(
    tables.map(({ namespace, name }) => `${namespace}.${name.replace(/^_+/, '')}`),
  )
  return tables
    .filter((table) => isShadow(table) && isListed(table))
    .filter(({ namespace, name }) => !ids.has(`${namespace}.${SHADOW_NAME.exec(name)?.[1]}`))
    .map(idOf)
}

export async function warnOfUnloggedChanges(
  connection: Connection,
  config: BinlogConfig,
  context: CaptureContext,
): Promise<void> {
  const tables = (await unloggedCascades(connection, config)).join(', ')
  reportOmission(
    context,
    { cause: 'cascade' },
    tables === ''
      ? undefined
      : `The binlog lacks the changes that the foreign keys of ${tables} cascade. Give copies ` +
          'the same foreign keys, or use MySQL 9.6 or later.',
  )
  const shadows = (await falseShadows(connection, config)).join(', ')
  reportOmission(
    context,
    { cause: 'shadow' },
    shadows === ''
      ? undefined
      : `The capture omits ${shadows}, because online schema changes use such names. Name them ` +
          'in table.include.list or table.exclude.list.',
  )
  const databases = (await unloggedDatabases(connection, config)).join(', ')
  reportOmission(
    context,
    { cause: 'unpublished' },
    databases === ''
      ? undefined
      : `Snapshots read ${databases}, but binlog_do_db or binlog_ignore_db keeps their changes ` +
          'out of the binlog. Change these options, or set database.exclude.list.',
  )
}
