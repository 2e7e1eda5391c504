// Parsing and planning do not yield, and parts of planning compare every column with every other.
// These limits keep one statement from holding up all clients and queries of a server.
import { SqlError } from './sql-error.ts'
import type { Position } from './sql-error.ts'

const LIMITS = {
  tokens: { most: 50_000, owner: 'A statement', what: 'words, values and symbols' },
  columns: { most: 2000, owner: 'A stream, a table, a join or a SELECT', what: 'columns' },
  keys: { most: 64, owner: 'A key', what: 'columns' },
  aggregates: { most: 2000, owner: 'A query', what: 'aggregates' },
}

/** Throws a SqlError if there are too many of something. */
export function checkLimit(kind: keyof typeof LIMITS, count: number, at?: Position): void {
  const { most, owner, what } = LIMITS[kind]
  if (count > most) throw new SqlError(`${owner} can have at most ${most} ${what}.`, { at })
}
