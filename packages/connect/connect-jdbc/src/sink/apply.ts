import { DatabaseError } from '../databases/database.ts'
import type { Database, Write } from '../databases/database.ts'
import type { Change } from './changes.ts'
import type { Target } from './tables.ts'

/** Applies the changes of a run. Returns those of `insert.mode=update` that found no row. */
export async function applyChanges(
  database: Database,
  target: Target,
  operation: Write['operation'],
  changes: readonly Change[],
): Promise<Change[]> {
  const { kind, unchanged } = changes[0]!
  const rows = changes.map(target.rowOf)
  rows.forEach(target.check)
  if (unchanged === undefined) {
    const write = { ...target, operation: kind === 'delete' ? kind : operation, rows }
    return (await database.write(write)).map((index) => changes[index]!)
  }
  const { table, keys, values } = target
  const missing = await database.write({
    operation: 'update',
    table,
    keys,
    values: values.filter((_column, index) => !unchanged.includes(keys.length + index)),
    rows: [rows[0]!.filter((_cell, index) => !unchanged.includes(index))],
  })
  if (missing.length === 0) return []
  if (operation === 'update') return [...changes]
  const names = unchanged.map((index) => values[index - keys.length]!.name).join(', ')
  const message = `The record has no value for ${names}, and ${table.join('.')} has no such row`
  throw new DatabaseError('missing', new Error(message))
}
