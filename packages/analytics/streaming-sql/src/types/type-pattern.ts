// The types in signatures of functions, and those that the HTTP API prints. Clients read them too,
// so this does not use the parser of statements.
import type { SimpleKind, SqlType } from './sql-type.ts'

/** A type in which parts may be left open. */
export type TypePattern =
  | { readonly kind: SimpleKind }
  | { readonly kind: 'DECIMAL'; readonly precision: number; readonly scale: number }
  | { readonly kind: 'ANY' | 'ANY DECIMAL' | 'UNIT' }
  | { readonly kind: 'VARIABLE'; readonly name: string }
  | { readonly kind: 'ARRAY'; readonly item: TypePattern }
  | { readonly kind: 'MAP'; readonly key: TypePattern; readonly value: TypePattern }
  | { readonly kind: 'STRUCT'; readonly fields: readonly { name: string; type: TypePattern }[] }

const TOKEN = /`(?:[^`]|``)*`|\w+|\.\.\.|->|=>|\S/g
const ALIASES = new Map([
  ['INT', 'INTEGER'],
  ['VARCHAR', 'STRING'],
])
const PLAIN_KINDS = 'BOOLEAN INTEGER BIGINT DOUBLE STRING BYTES DATE TIME TIMESTAMP ANY UNIT'

/** Reads types from a text, and throws a SyntaxError where it finds something else. */
export class TypeReader {
  readonly #text: string
  readonly #tokens: string[]

  constructor(text: string) {
    this.#text = text
    this.#tokens = [...(text.match(TOKEN) ?? [])].reverse()
  }

  /** Skips the next token if it is this one. */
  accept(token: string): boolean {
    return this.#tokens.at(-1) === token && this.#tokens.pop() === token
  }

  expect(token: string): void {
    if (!this.accept(token)) this.#fail(`'${token}'`)
  }

  expectEnd(): void {
    if (this.#tokens.length > 0) this.#fail('the end')
  }

  /** Reads items between commas, and the token that closes them. */
  list<Item>(read: () => Item, close: string): Item[] {
    const items: Item[] = []
    while (!this.accept(close)) {
      if (items.length > 0) this.expect(',')
      items.push(read())
    }
    return items
  }

  /** A name without back quotes is returned in upper case. */
  name(): string {
    const token = this.#take(/^(?:[a-z_]|`.)/is, 'a name')
    return token.startsWith('`') ? token.slice(1, -1).replaceAll('``', '`') : token.toUpperCase()
  }

  type(): TypePattern {
    const word = this.#tokens.at(-1)?.toUpperCase() ?? ''
    const kind = ALIASES.get(word) ?? word
    const isVariable = /^[A-Z]$/.test(kind)
    if (!isVariable && !`${PLAIN_KINDS} DECIMAL ARRAY MAP STRUCT`.split(' ').includes(kind))
      this.#fail('a type')
    this.#tokens.pop()
    if (isVariable) return { kind: 'VARIABLE', name: kind }
    if (kind === 'DECIMAL') return this.#decimal()
    if (PLAIN_KINDS.split(' ').includes(kind)) return { kind } as TypePattern
    this.expect('<')
    if (kind === 'STRUCT')
      return { kind, fields: this.list(() => ({ name: this.name(), type: this.type() }), '>') }
    const first = this.type()
    if (kind === 'MAP') this.expect(',')
    const type: TypePattern =
      kind === 'MAP' ? { kind, key: first, value: this.type() } : { kind: 'ARRAY', item: first }
    this.expect('>')
    return type
  }

  #decimal(): TypePattern {
    if (!this.accept('(')) return { kind: 'ANY DECIMAL' }
    const precision = Number(this.#take(/^[1-9]\d*$/, 'a precision'))
    this.expect(',')
    const scale = Number(this.#take(/^\d+$/, 'a scale'))
    this.expect(')')
    return { kind: 'DECIMAL', precision, scale }
  }

  #take(form: RegExp, expected: string): string {
    if (!form.test(this.#tokens.at(-1) ?? '')) this.#fail(expected)
    return this.#tokens.pop()!
  }

  #fail(expected: string): never {
    const found = this.#tokens.length === 0 ? 'the end' : `'${this.#tokens.at(-1)}'`
    throw new SyntaxError(`Expected ${expected} instead of ${found} in "${this.#text}".`)
  }
}

/** Returns the type in which `fill` has replaced each open part. */
export function instantiate(pattern: TypePattern, fill: (open: TypePattern) => SqlType): SqlType {
  switch (pattern.kind) {
    case 'ANY':
    case 'ANY DECIMAL':
    case 'UNIT':
    case 'VARIABLE':
      return fill(pattern)
    case 'ARRAY':
      return { kind: 'ARRAY', item: instantiate(pattern.item, fill) }
    case 'MAP': {
      const [key, value] = [instantiate(pattern.key, fill), instantiate(pattern.value, fill)]
      return { kind: 'MAP', key, value }
    }
    case 'STRUCT': {
      const fields = pattern.fields.map(({ name, type }) => ({
        name,
        type: instantiate(type, fill),
      }))
      return { kind: 'STRUCT', fields }
    }
    default:
      return pattern as SqlType
  }
}

/** Reads a type such as `ARRAY<DECIMAL(4, 2)>`. Throws a SyntaxError for any other text. */
export function readType(text: string): SqlType {
  const reader = new TypeReader(text)
  const pattern = reader.type()
  reader.expectEnd()
  return instantiate(pattern, () => {
    throw new SyntaxError(`"${text}" is not a complete type.`)
  })
}
