import { camelName, ConfigError, readValue } from '@samsa/settings'
import type { Definition, InputOf, ValuesOf } from '@samsa/settings'
import { suggestedName } from './other-names.ts'

export interface ReadConfig<D extends Definition> {
  readonly values: ValuesOf<D>
  /** Kafka's names of the keys that were given. */
  readonly given: ReadonlySet<string>
  /** Warnings about keys that are unknown or have no effect. */
  readonly warnings: readonly string[]
}

/**
 * Parses a configuration. Names are in camelCase or Kafka's; values have their own type or are
 * text. Throws a ConfigError that states what is allowed. An unknown name results in a warning that
 * suggests a known one. A key that is `undefined` counts as absent.
 */
export function readConfig<D extends Definition>(definition: D, given: InputOf<D>): ReadConfig<D> {
  const names = new Map<string, string>()
  for (const name of Object.keys(definition)) names.set(name, name).set(camelName(name), name)
  const raw = new Map<string, unknown>()
  const warnings: string[] = []
  for (const [name, value] of Object.entries(given)) {
    if (value === undefined) continue
    const known = names.get(name)
    if (known !== undefined) {
      if (raw.has(known))
        throw new ConfigError(
          known,
          `The configuration contains ${known} twice: as '${known}' and as '${camelName(known)}'`,
        )
      raw.set(known, value)
    } else {
      const meant = suggestedName(name, names.keys())
      warnings.push(
        `The configuration '${name}' is not known${meant === undefined ? '' : `: did you mean '${meant}'?`}`,
      )
    }
  }
  const values: Record<string, unknown> = {}
  for (const [name, key] of Object.entries(definition)) {
    const value = raw.get(name)
    values[camelName(name)] = value === undefined ? key.initial : readValue(name, key, value)
  }
  for (const name of raw.keys()) {
    const key = definition[name]
    if (key?.noEffect !== undefined)
      warnings.push(`The configuration '${name}' has no effect (${key.noEffect})`)
  }
  return { values: values as ValuesOf<D>, given: new Set(raw.keys()), warnings }
}
