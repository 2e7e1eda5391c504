import { Decimal } from '@samsa/values/decimal'
import { DataError } from '../../data/errors.ts'
import { toDoubleOrDecimal } from '../../data/numbers.ts'
import { sized } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'

// Jackson's limits.
const MAX_DEPTH = 1000
const MAX_NUMBER_LENGTH = 1000

const QUOTE = 0x22
const COMMA = 0x2c
const MINUS = 0x2d
const COLON = 0x3a
const BACKSLASH = 0x5c
export const ARRAY_END = 0x5d
export const OBJECT_END = 0x7d

const NUMBER = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y

export type JsonKind = 'STRING' | 'NUMBER' | 'OBJECT' | 'ARRAY' | 'BOOLEAN' | 'NULL'

export function malformed(reason: string): DataError {
  return new DataError(
    'Converting byte[] to Kafka Connect data failed due to serialization error: ',
    { cause: new SyntaxError(reason) },
  )
}

/**
 * A position in JSON text. `JSON.parse` would round 64-bit integers and decimals, lose the
 * difference between 1 and 1.0, and build objects that are copied at once. Ask for the `kind` of a
 * value before you read it. Methods throw DataError.
 */
export class JsonCursor {
  readonly text: string
  at = 0

  constructor(text: string) {
    this.text = text
  }

  /** Skips white space, and returns the code of the next character; -1 at the end. */
  peek(): number {
    for (const { text } = this; this.at < text.length; this.at++) {
      const code = text.charCodeAt(this.at)
      if (code > 0x20) return code
      const isWhitespace = code === 0x20 || code === 0x0a || code === 0x0d || code === 0x09
      if (!isWhitespace) return code
    }
    return -1
  }

  kind(): JsonKind {
    const code = this.peek()
    if (code === QUOTE) return 'STRING'
    const startsNumber = (code >= 0x30 && code <= 0x39) || code === MINUS
    if (startsNumber) return 'NUMBER'
    if (code === 0x7b) return 'OBJECT'
    if (code === 0x5b) return 'ARRAY'
    if (this.#startsWith('null')) return 'NULL'
    return this.#startsWith('true') || this.#startsWith('false') ? 'BOOLEAN' : this.fail('a value')
  }

  /** Moves past `expected` if the text continues with it. */
  accept(expected: string): boolean {
    if (!this.#startsWith(expected)) return false
    this.at += expected.length
    return true
  }

  /** Moves into an array or object, and returns whether it has an item. */
  open(end: number): boolean {
    this.at++
    if (this.peek() !== end) return true
    this.at++
    return false
  }

  /** Returns whether another item follows. */
  more(end: number): boolean {
    const code = this.peek()
    if (code !== COMMA && code !== end) this.fail(`',' or '${String.fromCharCode(end)}'`)
    this.at++
    return code === COMMA
  }

  /** Reads the name of a member with its colon. */
  name(): string {
    const name = this.peek() === QUOTE ? this.string() : this.fail('a name')
    if (this.peek() !== COLON) this.fail("':'")
    this.at++
    return name
  }

  string(): string {
    const { text, at: start } = this
    let escaped = false
    for (let at = start + 1; at < text.length; at++) {
      const code = text.charCodeAt(at)
      if (code === QUOTE) {
        this.at = at + 1
        return escaped ? this.#unescape(text.slice(start, at + 1)) : text.slice(start + 1, at)
      }
      if (code < 0x20) break
      if (code === BACKSLASH) {
        escaped = true
        at++
      }
    }
    return this.fail('a complete string without control characters')
  }

  /**
   * Returns an integer of up to 15 digits as a number, a longer one as a bigint, and the text of
   * any other number.
   */
  number(): number | bigint | string {
    const { text, at: start } = this
    const first = text.charCodeAt(start) === MINUS ? start + 1 : start
    let at = first
    let value = 0
    let code = 0
    for (; at < text.length; at++) {
      code = text.charCodeAt(at)
      if (code < 0x30 || code > 0x39) break
      value = value * 10 + (code - 0x30)
    }
    const isShortInteger =
      at > first && at - first <= 15 && code !== 0x2e && code !== 0x45 && code !== 0x65
    if (isShortInteger) {
      this.at = at
      return first === start ? value : 0 - value
    }
    NUMBER.lastIndex = start
    if (!NUMBER.test(text) || NUMBER.lastIndex - start > MAX_NUMBER_LENGTH)
      this.fail(`a number of at most ${MAX_NUMBER_LENGTH} digits`)
    this.at = NUMBER.lastIndex
    return this.at === at ? BigInt(text.slice(start, at)) : text.slice(start, this.at)
  }

  /**
   * Reads a value without a schema: integers are int64, other numbers float64, and objects are
   * Maps. A number that those types would change is a Decimal.
   */
  any(depth = 1): Value {
    const kind = this.kind()
    if (kind === 'STRING') return this.string()
    if (kind === 'NUMBER') {
      const number = this.number()
      if (typeof number === 'number') return BigInt(number)
      if (typeof number === 'bigint')
        return number === BigInt.asIntN(64, number) ? number : new Decimal(number, 0)
      return sized('float64', toDoubleOrDecimal(number))
    }
    if (this.accept('null')) return null
    if (kind === 'BOOLEAN') return this.accept('true') || !this.accept('false')
    if (depth > MAX_DEPTH) this.fail(`at most ${MAX_DEPTH} levels of nesting`)
    if (kind === 'ARRAY') {
      const items: Value[] = []
      for (let more = this.open(ARRAY_END); more; more = this.more(ARRAY_END))
        items.push(this.any(depth + 1))
      return items
    }
    const members = new Map<Value, Value>()
    for (let more = this.open(OBJECT_END); more; more = this.more(OBJECT_END))
      members.set(this.name(), this.any(depth + 1))
    return members
  }

  /** Checks a value and returns its text. */
  skip(): string {
    this.peek()
    const start = this.at
    this.any()
    return this.text.slice(start, this.at)
  }

  /** The text of each member of an object. Another value has no members. */
  members(): Map<string, string> {
    const members = new Map<string, string>()
    if (this.kind() !== 'OBJECT') this.skip()
    else
      for (let more = this.open(OBJECT_END); more; more = this.more(OBJECT_END))
        members.set(this.name(), this.skip())
    return members
  }

  fail(expected: string): never {
    throw malformed(`Invalid JSON at position ${this.at}: expected ${expected}`)
  }

  #startsWith(expected: string): boolean {
    const { text, at } = this
    if (at + expected.length > text.length) return false
    for (let index = 0; index < expected.length; index++)
      if (text.charCodeAt(at + index) !== expected.charCodeAt(index)) return false
    return true
  }

  #unescape(quoted: string): string {
    try {
      return JSON.parse(quoted)
    } catch {
      return this.fail('a string with valid escapes')
    }
  }
}
