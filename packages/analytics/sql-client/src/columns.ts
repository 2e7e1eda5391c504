import { nearestName } from '@samsa/stdx'
import { fromJsonValue, fromTypeScript, isSameType } from '@samsa/streaming-sql/values'
import { printJsonValue, readType, toTypeScript } from '@samsa/streaming-sql/values'
import type { SqlType, TypeScriptInput, TypeScriptValue } from '@samsa/streaming-sql/values'
import { SqlColumnsError } from './errors.ts'

/** SQL types by the names of their columns, such as `{ ID: 'BIGINT', TAGS: 'ARRAY<STRING>' }`. */
export type Columns = Readonly<Record<string, string>>

/** A row of a result. Any column can be NULL. */
export type RowOf<Of extends Columns> = {
  -readonly [Name in keyof Of]: string extends Of[Name] ? unknown : TypeScriptValue<Of[Name]> | null
}

/** A row to insert. A column that is left out is NULL. */
export type InputOf<Of extends Columns> = {
  readonly [Name in keyof Of]?: string extends Of[Name] ? unknown : TypeScriptInput<Of[Name]> | null
}

/** Throws unless each expected column is there with its type. Further columns are allowed. */
export function checkColumns(subject: string, expected: Columns, found: Columns): void {
  const problems = Object.entries(expected).flatMap(([name, type]) => {
    const actual = Object.hasOwn(found, name) ? found[name] : undefined
    if (actual !== undefined)
      return isSameType(readType(type), readType(actual)) ? [] : `${name} is ${actual}, not ${type}`
    const nearest = nearestName(name.toUpperCase(), Object.keys(found))
    return `there is no column ${name}${nearest === undefined ? '' : `, but ${nearest}`}`
  })
  if (problems.length > 0)
    throw new SqlColumnsError(`${subject} has other columns than expected: ${problems.join('; ')}`)
}

/** Returns the function that makes an object from the cells of a result. */
export function rowReader(
  names: readonly string[],
  types: readonly string[],
): (cells: readonly unknown[]) => unknown {
  const readers = types.map(readType).map((type) => {
    const [read, convert] = [fromJsonValue(type), toTypeScript(type)]
    return (cell: unknown) => convert(read(cell))
  })
  return (cells) => Object.fromEntries(names.map((name, at) => [name, readers[at]?.(cells[at])]))
}

/** Returns the function that makes a line of JSON from a row. It throws a TypeError. */
export function rowWriter(columns: Columns): (row: unknown) => string {
  const fields = Object.entries(columns).map(([name, type]) => ({ name, type: readType(type) }))
  const type: SqlType = { kind: 'STRUCT', fields }
  const [convert, print] = [fromTypeScript(type, 'The row'), printJsonValue(type)]
  return (row) => print(convert(row ?? undefined))
}
