import type { Logger } from '@samsa/ports'
import { ConfigError, readKeys, spellingHint } from '@samsa/settings'
import type { Definition, ValuesOf } from '@samsa/settings'

/**
 * The properties of a service, from which it and its host read their tables of keys. The last
 * reader reports the keys that are left, so that none is ignored unnoticed.
 */
export class ServiceSettings {
  /** By their full keys. */
  readonly #properties: Map<string, string>
  readonly #prefix: string
  readonly #given: readonly string[]
  readonly #known = new Set<string>()

  /** `prefix` is what the user has written before these keys, such as `gateway.` in a node. */
  constructor(properties: Iterable<readonly [string, string]> = [], prefix = '') {
    const given = new Map(properties)
    this.#properties = new Map(Array.from(given, ([key, text]) => [prefix + key, text]))
    this.#prefix = prefix
    this.#given = [...given.keys()]
  }

  /** The keys that have had no effect so far. */
  get unread(): string[] {
    return this.#given.filter((key) => !this.#known.has(this.fullKey(key)))
  }

  /** The key as the user writes it, for messages. */
  fullKey(key: string): string {
    return this.#prefix + key
  }

  /** A host's default, in place of that of the table. */
  setDefault(key: string, text: string | undefined): void {
    if (text !== undefined && !this.#given.includes(key))
      this.#properties.set(this.fullKey(key), text)
  }

  /** Reads the keys of a table, with `prefix` before each. Throws a ConfigError. */
  read<D extends Definition>(definition: D, prefix = ''): ValuesOf<D> {
    this.take(Object.keys(definition), prefix)
    return readKeys(definition, this.#properties, this.fullKey(prefix))
  }

  /** The texts of those of these keys that are set, for another component that checks them. */
  take(keys: readonly string[], prefix = ''): Map<string, string> {
    const texts = new Map<string, string>()
    for (const key of keys) {
      const text = this.#properties.get(this.fullKey(prefix + key))
      if (text !== undefined) texts.set(key, text)
      this.#known.add(this.fullKey(prefix + key))
    }
    return texts
  }

  /** The same for the unread keys that `isWanted` selects. */
  rest(isWanted: (key: string) => boolean): Map<string, string> {
    return this.take(this.unread.filter(isWanted))
  }

  /** The names in a family of keys: `a` for `mask.a.topics` and the prefix `mask.`. */
  namesAfter(prefix: string): string[] {
    const rests = this.#given
      .filter((key) => key.startsWith(prefix))
      .map((key) => key.slice(prefix.length))
    return [...new Set(rests.flatMap((rest) => /^[^.]+(?=\.)/.exec(rest) ?? []))]
  }

  /** Logs each unread key, with the nearest known name. */
  warnOfUnread(logger: Pick<Logger, 'warn'>): void {
    for (const key of this.unread.map((name) => this.fullKey(name)))
      logger.warn(`The configuration ${key} has no effect${spellingHint(key, this.#known)}`)
  }

  /** Throws a ConfigError for the first unread key, with the nearest known name. */
  rejectUnread(): void {
    const [key] = this.unread.map((name) => this.fullKey(name))
    if (key !== undefined)
      throw new ConfigError(key, `Unknown configuration ${key}${spellingHint(key, this.#known)}`)
  }
}
