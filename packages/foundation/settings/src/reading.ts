import { nearestName } from '@samsa/stdx'
import { ConfigError } from './key.ts'
import type { Definition, Key, ValuesOf } from './key.ts'

/** Creating a client converts each of some hundred names several times. */
const camelNames = new Map<string, string>()
const MAX_CAMEL_NAMES = 1000

/** `linger.ms` to `lingerMs`. */
export function camelName(name: string): string {
  const known = camelNames.get(name)
  if (known !== undefined) return known
  const camel = name.replace(/\.([a-z0-9])/g, (_dot, letter: string) => letter.toUpperCase())
  if (camelNames.size < MAX_CAMEL_NAMES) camelNames.set(name, camel)
  return camel
}

/** Parses a value that was given. Throws a ConfigError that states what is allowed. */
export function readValue<T>(name: string, key: Key<T, never>, value: unknown): T {
  const read = value === null ? undefined : key.read(value as string)
  if (read !== undefined) return read
  const shown = key.isSecret ? '[hidden]' : typeof value === 'string' ? `'${value}'` : String(value)
  throw new ConfigError(
    name,
    `Invalid value ${shown} for configuration ${name}: expected ${key.allowed}`,
  )
}

/**
 * The value of a property, or its default. An empty text is a value if the key allows it. Otherwise
 * it unsets a key without a default, and is invalid for the others. Throws a ConfigError.
 */
export function readProperty<T>(name: string, key: Key<T, never>, given: string | undefined): T {
  const text = given?.trim()
  const isUnset = text === '' && key.initial === undefined && key.read(text) === undefined
  return text === undefined || isUnset ? key.initial : readValue(name, key, text)
}

/**
 * Reads the keys of a table, which have `prefix` before them in `properties`. Without properties it
 * returns the defaults. The caller reports other names. Throws a ConfigError.
 */
export function readKeys<D extends Definition>(
  definition: D,
  properties?: ReadonlyMap<string, string>,
  prefix = '',
): ValuesOf<D> {
  const entries = Object.entries(definition).map(([name, key]) => [
    camelName(name),
    readProperty(prefix + name, key, properties?.get(prefix + name)),
  ])
  return Object.fromEntries(entries)
}

/** The end of a message about an unknown key: `; did you mean a.b?`, or empty. */
export function spellingHint(name: string, known: Iterable<string>, maxEdits?: number): string {
  const nearest = nearestName(name, known, maxEdits)
  return nearest === undefined ? '' : `; did you mean ${nearest}?`
}
