import { SetupError } from './setup-error.ts'

/**
 * The settings of a service. It remembers which keys have been read, so that none is ignored
 * unnoticed. An invalid value throws a SetupError.
 */
export class ServiceSettings {
  readonly #properties: ReadonlyMap<string, string>
  readonly #prefix: string
  readonly #unread: Set<string>

  /** `prefix` is what the user has written before these keys, such as `gateway.` in a node. */
  constructor(properties: Iterable<readonly [string, string]> = [], prefix = '') {
    this.#properties = new Map(properties)
    this.#prefix = prefix
    this.#unread = new Set(this.#properties.keys())
  }

  /** The keys that have had no effect so far. */
  get unread(): string[] {
    return [...this.#unread]
  }

  /** Reads the unread keys that `isWanted` selects; by default all of them. */
  rest(isWanted: (key: string) => boolean = () => true): Map<string, string> {
    return new Map(this.unread.filter(isWanted).map((key) => [key, this.text(key) ?? '']))
  }

  /** Marks a key as read, because it has had its effect elsewhere. */
  skip(key: string): void {
    this.#unread.delete(key)
  }

  /** The key as the user writes it, for messages. */
  fullKey(key: string): string {
    return this.#prefix + key
  }

  /** Reads all keys that match, also those that have been read before. */
  matching(pattern: RegExp): Map<string, string> {
    return new Map(
      [...this.#properties.keys()]
        .filter((key) => pattern.test(key))
        .map((key) => [key, this.text(key) ?? '']),
    )
  }

  text(key: string): string | undefined {
    this.#unread.delete(key)
    return this.#properties.get(key)
  }

  flag(key: string): boolean | undefined {
    const value = this.oneOf(key, ['true', 'false'])
    return value && value === 'true'
  }

  oneOf<const Name extends string>(key: string, names: readonly Name[]): Name | undefined {
    return this.#parsed(key, `one of ${names.join(', ')}`, (text) =>
      names.find((name) => name.toLowerCase() === text.toLowerCase()),
    )
  }

  positive(key: string): number | undefined {
    return this.#parsed(key, 'a positive whole number', (text) =>
      /^[1-9]\d{0,8}$/.test(text) ? Number(text) : undefined,
    )
  }

  #parsed<T>(key: string, expected: string, parse: (text: string) => T | undefined): T | undefined {
    const text = this.text(key)
    const value = text === undefined ? undefined : parse(text)
    if (text !== undefined && value === undefined)
      throw new SetupError(
        `Invalid value ${text} for configuration ${this.fullKey(key)}: expected ${expected}`,
      )
    return value
  }
}
