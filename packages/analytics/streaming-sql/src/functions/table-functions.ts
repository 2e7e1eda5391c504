import type { Row } from '../types/value.ts'
import type { TableFunction } from './definition.ts'

/** Each item doubles the rows. */
const MAX_CUBE_ITEMS = 16

function cube(items: Row): Row[] {
  if (items.length > MAX_CUBE_ITEMS)
    throw new RangeError(`A cube can have at most ${MAX_CUBE_ITEMS} items.`)
  let rows: Row[] = [[]]
  for (const item of items) {
    const choices = item === null ? [null] : [null, item]
    rows = rows.flatMap((row) => choices.map((chosen) => [...row, chosen]))
  }
  return rows
}

export const TABLE_FUNCTIONS: readonly TableFunction[] = [
  {
    kind: 'TABLE',
    name: 'EXPLODE',
    description: 'One row for each item.',
    signatures: { '(items ARRAY<T>?) -> T': (items: Row | null) => items ?? [] },
  },
  {
    kind: 'TABLE',
    name: 'CUBE_EXPLODE',
    description: `One row for each way to replace some of the items with NULL. There can be ${MAX_CUBE_ITEMS} items.`,
    signatures: {
      '(items ARRAY<T>?) -> ARRAY<T>': (items: Row | null) => (items === null ? [] : cube(items)),
    },
  },
]
