import { ConfigException, missingRequired, parseValue, withoutDuplicates } from './value/index.ts'
import type { ParsedValue } from './value/index.ts'
import type { Properties } from './config-entry.ts'
import type { Key, KeyDescription } from './key.ts'

/** A key with its name. */
export interface ConfigKey extends KeyDescription {
  readonly name: string
  readonly defaultText: string | null
  readonly sensitive: boolean
}

/** The keys of one kind of resource (Kafka's ConfigDef). */
export class Definition {
  readonly keys: ReadonlyMap<string, ConfigKey>
  readonly #defaults = new Map<string, ParsedValue>()

  constructor(keys: Readonly<Record<string, Key<unknown>>>) {
    this.keys = new Map(
      Object.entries(keys).map(([name, key]) => [
        name,
        { ...key, name, sensitive: key.type === 'PASSWORD' },
      ]),
    )
    for (const key of this.keys.values()) {
      const parsed =
        key.defaultText === null
          ? { value: null, text: null }
          : parseValue(key.name, key.type, key.defaultText)
      this.#defaults.set(key.name, parsed)
    }
  }

  /**
   * Parses and validates a value. If `raw` is undefined, returns the default. Throws a
   * ConfigException.
   */
  parse(name: string, raw: string | undefined): ParsedValue {
    const key = this.keys.get(name)
    if (key === undefined) throw new ConfigException(`Unknown configuration '${name}'`)
    if (raw === undefined && key.default === undefined) throw missingRequired(name)
    const parsed =
      raw === undefined
        ? (this.#defaults.get(name) ?? { value: null, text: null })
        : withoutDuplicates(parseValue(name, key.type, raw), key.valid)
    key.valid?.check(name, parsed)
    return parsed
  }

  /**
   * Parses the values of all keys. Returns also the error messages, in the order of the keys.
   * Ignores unknown names.
   */
  parseAll(properties: Properties): {
    readonly values: ReadonlyMap<string, ParsedValue>
    readonly problems: readonly string[]
  } {
    const values = new Map<string, ParsedValue>()
    const problems: string[] = []
    for (const name of this.keys.keys()) {
      try {
        values.set(name, this.parse(name, properties.get(name)))
      } catch (error) {
        if (!(error instanceof ConfigException)) throw error
        problems.push(error.message)
      }
    }
    return { values, problems }
  }
}
