// The inventory of a binlog connector is its include and exclude lists. The log has all DDL.
import type { UnloggedChange } from '../capture/database.ts'
import { filterOf } from '../patterns.ts'
import { idOf } from '../table.ts'
import type { Table } from '../table.ts'
import { captureFilter } from './settings.ts'
import type { BinlogConfig } from './settings.ts'

const KEYS = (['database', 'table', 'column'] as const).flatMap(
  (level) => [`${level}.include.list`, `${level}.exclude.list`] as const,
)

export const encodeLists = (config: BinlogConfig): string =>
  JSON.stringify(KEYS.map((key) => config[key]))

/** The captured `tables` of which the earlier lists omitted all rows, or a column. */
export function compareLists(
  known: string,
  config: BinlogConfig,
  tables: readonly Table[],
): UnloggedChange[] {
  const lists: string[] = JSON.parse(known)
  const earlier = { ...config, ...Object.fromEntries(KEYS.map((key, at) => [key, lists[at]])) }
  const wasCaptured = captureFilter(earlier)
  const wasIncluded = filterOf(earlier['column.include.list'], earlier['column.exclude.list'])
  const isIncluded = filterOf(config['column.include.list'], config['column.exclude.list'])
  return tables.flatMap((table): UnloggedChange[] => {
    const id = idOf(table)
    if (!wasCaptured(table)) return [{ kind: 'joined', id, cause: `${id} has joined the capture` }]
    const added = table.columns.find(
      ({ name }) => isIncluded(`${id}.${name}`) && !wasIncluded(`${id}.${name}`),
    )
    const cause = `The column ${added?.name} of ${id} has joined the capture`
    return added ? [{ kind: 'altered', id, cause }] : []
  })
}
