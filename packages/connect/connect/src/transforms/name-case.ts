// Names are case-sensitive, so a transform misses `EMAIL` if it is configured for `email`. That
// happens after a move to a database that folds names.
import type { Logger } from '@samsa/ports'
import { LossError } from '../data/errors.ts'
import { asMap, Struct } from '../data/value.ts'
import type { Value } from '../data/value.ts'

type Report = (name: string, similar: string) => void

/** For MaskField. Returns a function that throws DataError for a value with such a field. */
export function compileCaseCheck(names: Iterable<string>): (value: Value) => void {
  return compileSearch(names, (name, similar) => {
    throw new LossError(
      `The record has no field ${name}, but the field ${similar}, which this transform would not hide: add that name`,
    )
  })
}

/** Returns a function that logs such a field of a value, once for each of the names. */
export function compileCaseWarning(
  transform: string,
  names: Iterable<string>,
  log: Logger,
): (value: Value) => void {
  const warned = new Set<string>()
  return compileSearch(names, (name, similar) => {
    if (warned.has(name)) return
    warned.add(name)
    log.warn(`${transform} names ${name}, but a record has ${similar}: names are case-sensitive`)
  })
}

function compileSearch(given: Iterable<string>, report: Report): (value: Value) => void {
  const names = new Set(given)
  const search = (present: ReadonlySet<Value> | ReadonlyMap<Value, Value>): void => {
    for (const name of names) {
      if (present.has(name)) continue
      for (const other of present.keys())
        if (differsInCase(name, other) && !names.has(other)) report(name, other)
    }
  }
  const searched = new WeakSet<object>()
  return (value) => {
    if (!(value instanceof Struct)) {
      const map = asMap(value)
      if (map !== undefined) search(map)
    } else if (!searched.has(value.schema)) {
      search(new Set(value.schema.fields.map(({ name }) => name)))
      searched.add(value.schema)
    }
  }
}

function differsInCase(name: string, other: Value): other is string {
  if (typeof other !== 'string' || other.length !== name.length) return false
  return other.toLowerCase() === name.toLowerCase()
}
