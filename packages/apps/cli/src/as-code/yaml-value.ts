import { messageOf } from '@samsa/stdx'
import { isAlias, isMap, isNode, isScalar, isSeq, LineCounter, parseDocument } from 'yaml'
import type { Document } from 'yaml'
import { CommandError } from '@samsa/terminal'

interface File {
  readonly path: string
  readonly document: Document
  readonly lines: LineCounter
  readonly errors: string[]
}

/** An error that already names its file and line. */
class Invalid extends Error {}

/**
 * A node of a YAML file that knows its line. All scalars are strings, so `0.50` and numbers of 64
 * bits stay as they are written. A message never quotes a value, because that may be a secret.
 */
export class YamlValue {
  /** The key under which it stands. */
  readonly name: string
  readonly #file: File
  readonly #node: unknown
  readonly #offset: number

  private constructor(file: File, name: string, node: unknown, offset: number) {
    this.name = name
    this.#file = file
    this.#node = isAlias(node) ? node.resolve(file.document) : node
    this.#offset = offset
    if (isAlias(node) && this.#node === undefined)
      this.fail(`the anchor ${node.source} is not defined above`)
  }

  /**
   * Throws a CommandError with a line for each error of the syntax, or for each error that `read`
   * has met.
   */
  static read<T>(path: string, text: string, read: (root: YamlValue) => T): T {
    const lines = new LineCounter()
    const document = parseDocument(text, {
      schema: 'failsafe',
      lineCounter: lines,
      prettyErrors: false,
      uniqueKeys: false,
    })
    const messages = [...document.errors, ...document.warnings].map(({ pos, code, message }) => {
      const reason =
        code === 'MULTIPLE_DOCS'
          ? 'the file must have only one document'
          : message.replace(/: ".*/s, '')
      return `${path}:${lines.linePos(pos[0]).line}: ${reason}`
    })
    const file = { path, document, lines, errors: messages }
    const [result] =
      messages.length > 0 ? [] : new YamlValue(file, 'the file', document.contents, 0).attempt(read)
    if (result === undefined || file.errors.length > 0)
      throw new CommandError([...new Set(file.errors)].join('\n'))
    return result
  }

  /** `samsa.yaml:12` */
  get source(): string {
    return `${this.#file.path}:${this.#file.lines.linePos(this.#offset).line}`
  }

  get isMap(): boolean {
    return isMap(this.#node)
  }

  get isList(): boolean {
    return isSeq(this.#node)
  }

  get isNull(): boolean {
    return this.#isPlain('null') || this.#isPlain('~')
  }

  fail(message: string): never {
    throw new Invalid(`${this.source}: ${message}`)
  }

  /**
   * Returns one result, or notes the error and returns none, so that one run reports the errors of
   * all resources.
   */
  attempt<T>(read: (value: YamlValue) => T): T[] {
    try {
      return [read(this)]
    } catch (error) {
      this.#file.errors.push(
        error instanceof Invalid ? error.message : `${this.source}: ${messageOf(error)}`,
      )
      return []
    }
  }

  text(): string {
    if (this.#isEmpty() || this.isNull) this.fail(`${this.name} has no value`)
    return isScalar(this.#node)
      ? String(this.#node.value)
      : this.fail(`${this.name} must be a single value`)
  }

  number(): number {
    const value = /^\d/.test(this.text()) ? Number(this.text()) : NaN
    return value > 0 && Number.isFinite(value)
      ? value
      : this.fail(`${this.name} must be a number above 0`)
  }

  integer(): number {
    return /^[1-9]\d{0,8}$/.test(this.text())
      ? Number(this.text())
      : this.fail(`${this.name} must be a whole number above 0`)
  }

  /** In any case. */
  oneOf<const T extends string>(choices: readonly T[]): T {
    const plain = (text: string): string => text.replaceAll('_', '').toLowerCase()
    return (
      choices.find((choice) => plain(choice) === plain(this.text())) ??
      this.fail(`${this.name} must be one of ${choices.join(', ')}`)
    )
  }

  /** The items of a list. Any other value counts as a list of itself. */
  items(): YamlValue[] {
    if (!isSeq(this.#node)) return this.#isEmpty() ? [] : [this]
    return this.#node.items.map(
      (item) => new YamlValue(this.#file, this.name, item, this.#offsetOf(item)),
    )
  }

  /** Like `items`, but a blank is an error. A template leaves one for a variable that is not set. */
  givenItems(): YamlValue[] {
    return this.#isEmpty() ? this.fail(`${this.name} has no value`) : this.items()
  }

  /** The values of a map, with those that it merges by `<<`. */
  entries(depth = 0): YamlValue[] {
    if (this.#isEmpty()) return []
    if (!isMap(this.#node)) this.fail(`${this.name} must have names with values`)
    if (depth > 20) this.fail('a map merges itself')
    const own = this.#node.items.map(({ key, value }) => {
      const name = isScalar(key)
        ? String(key.value)
        : this.fail(`the keys of ${this.name} must be names`)
      return new YamlValue(this.#file, name, value, this.#offsetOf(key))
    })
    // The parser's own check reports the line before a key that follows an empty value.
    for (const [name, [first, second]] of Map.groupBy(own, (entry) => entry.name))
      second?.fail(`${name} is already at ${first?.source}`)
    const merged = own
      .filter(({ name }) => name === '<<')
      .flatMap((entry) => entry.items().reverse())
    const all = [
      ...merged.flatMap((source) => source.entries(depth + 1)),
      ...own.filter(({ name }) => name !== '<<'),
    ]
    return [...new Map(all.map((entry) => [entry.name, entry])).values()]
  }

  /**
   * The values of a map that may only have these keys, and keys that begin with `x-`, which hold
   * anchors.
   */
  fields<const Key extends string>(keys: readonly Key[]): Partial<Record<Key, YamlValue>> {
    const fields: Partial<Record<Key, YamlValue>> = {}
    for (const entry of this.entries().filter(({ name }) => !name.startsWith('x-')))
      fields[
        keys.find((key) => key === entry.name) ??
          entry.fail(`unknown key ${entry.name}; ${this.name} can have ${keys.join(', ')}`)
      ] = entry
    return fields
  }

  #isEmpty(): boolean {
    return this.#node === null || this.#isPlain('')
  }

  #isPlain(text: string): boolean {
    return isScalar(this.#node) && this.#node.type === 'PLAIN' && this.#node.source === text
  }

  #offsetOf(node: unknown): number {
    return (isNode(node) ? node.range?.[0] : undefined) ?? this.#offset
  }
}
