// What an aggregate has to know before its first row.
import { SqlError } from '../../sql-error.ts'
import type { Value } from '../../types/value.ts'
import type { CallSite } from '../definition.ts'

/** Returns the argument at an index, which counts from the end if it is negative. */
export function fixedArgument({ constants }: CallSite, index: number, name: string): Value {
  const value = constants.at(index) ?? null
  if (value !== null) return value
  throw new SqlError(`The argument ${name} has to be a constant, and not NULL.`)
}

export function fixedCount(site: CallSite, index: number, name: string): number {
  const count = fixedArgument(site, index, name) as number
  if (count >= 1) return count
  throw new SqlError(`The argument ${name} has to be at least 1, but is ${count}.`)
}

/** A property that is absent or negative sets no limit. */
export function limitProperty({ properties }: CallSite, name: string): number {
  const text = properties?.[name] ?? '-1'
  if (!/^-?\d+$/.test(text)) throw new SqlError(`${name} has to be an integer, but is '${text}'.`)
  return Number(text) < 0 ? Infinity : Number(text)
}
