import type { Source } from '../catalog/source.ts'
import { usesRegistry } from '../formats/features.ts'
import { printName } from '../syntax/print.ts'
import { BIGINT, INTEGER } from '../types/sql-type.ts'
import type { Field } from '../types/sql-type.ts'
import type { KeyLayout, Placement } from './plan.ts'

export const ROWTIME: Field = { name: 'ROWTIME', type: BIGINT }
const PSEUDO_COLUMNS: readonly Field[] = [
  ROWTIME,
  { name: 'ROWPARTITION', type: INTEGER },
  { name: 'ROWOFFSET', type: BIGINT },
]
export const WINDOW_BOUNDS: readonly Field[] = [
  { name: 'WINDOWSTART', type: BIGINT },
  { name: 'WINDOWEND', type: BIGINT },
]

export const isWindowBound = (name: string): boolean =>
  WINDOW_BOUNDS.some((bound) => bound.name === name)

/** Whether every source has a column of this name, so that no other column may have it. */
export const isSystemColumn = (name: string): boolean =>
  isWindowBound(name) || PSEUDO_COLUMNS.some((column) => column.name === name)

/** The columns of a source that are in the value of a record. */
export const payloadColumns = (source: Source): Field[] =>
  source.values.filter(({ headers }) => headers === undefined)

/** After PARTITION BY ROWTIME, the key has that name, and hides the pseudo column. */
export const pseudoColumns = ({ keys }: Source): Field[] =>
  PSEUDO_COLUMNS.filter(({ name }) => !keys.some((key) => key.name === name))

/** The columns of a source that are not in the value of a record. */
export function extraColumns(source: Source): Field[] {
  return [
    ...source.keys,
    ...source.values.filter(({ headers }) => headers !== undefined),
    ...pseudoColumns(source),
    ...(source.window === undefined ? [] : WINDOW_BOUNDS),
  ]
}

/** Returns undefined if the bytes of a key also depend on its schema. */
export function sourceLayout(
  { keyFormat: format, keys }: Source,
  placement: Placement,
): KeyLayout | undefined {
  const partitioner = placement === 'unknown' || placement === 'assumed' ? 'default' : placement
  return usesRegistry(format) || format.name === 'DEBEZIUM'
    ? undefined
    : { format, names: keys.map(({ name }) => name), partitioner }
}

/** The name of a column in a plan. It differs from the planner's own names, which start with #. */
export function columnId(qualifier: string | undefined, name: string): string {
  return qualifier === undefined ? printName(name) : `${printName(qualifier)}.${printName(name)}`
}
