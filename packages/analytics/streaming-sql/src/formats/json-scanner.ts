// The tokens of JSON (RFC 8259), read from bytes. `JSON.parse` would round numbers, and build an
// object and strings that most queries do not need.
import { isUtf8 } from 'node:buffer'
import { fail } from '@samsa/schema/values'

export const QUOTE = 0x22
export const OPEN_BRACE = 0x7b
export const CLOSE_BRACE = 0x7d
export const OPEN_BRACKET = 0x5b
export const CLOSE_BRACKET = 0x5d
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const MINUS = 0x2d
const PLUS = 0x2b
const POINT = 0x2e
const ZERO = 0x30
const NINE = 0x39
const LETTER_E = 0x65
const LOWER_CASE = 0x20
const END = -1
const [TRUE, FALSE, NULL] = [Buffer.from('true'), Buffer.from('false'), Buffer.from('null')]

const MAX_DEPTH = 500
const MAX_EXACT_DIGITS = 15
const POWERS_OF_TEN = Float64Array.from({ length: MAX_EXACT_DIGITS + 1 }, (_, n) =>
  Number(`1e${n}`),
)
/** The strings of a record up to this size are slices of one string, which saves calls into Node. */
const MAX_SLICED_BYTES = 512

export const startsNumber = (byte: number): boolean =>
  (byte >= ZERO && byte <= NINE) || byte === MINUS

/** A position in a JSON text. Each method throws an InvalidValueError if the text is malformed. */
export class JsonScanner {
  readonly bytes: Buffer
  at: number
  readonly #start: number
  readonly #end: number
  /** All bytes as Latin-1, once a string is needed. */
  #text: string | undefined = undefined

  constructor(bytes: Buffer, start: number, end: number) {
    this.bytes = bytes
    this.at = this.#start = start
    this.#end = end
  }

  /** Skips white space, and returns the next byte without consuming it. */
  peek(): number {
    const { bytes } = this
    for (let at = this.at; at < this.#end; this.at = ++at) {
      const byte = bytes[at]!
      if (byte > 0x20 || !isSpace(byte)) return byte
    }
    return END
  }

  /** Consumes an opening brace or bracket, and returns whether a member follows it. */
  open(close: number): boolean {
    this.at++
    if (this.peek() !== close) return true
    this.at++
    return false
  }

  /** Consumes the comma or the end after a member, and returns whether another follows. */
  next(close: number): boolean {
    const byte = this.peek()
    if (byte !== COMMA && byte !== close) this.fail(`',' or '${String.fromCharCode(close)}'`)
    this.at++
    return byte === COMMA
  }

  colon(): void {
    if (this.peek() !== COLON) this.fail("':'")
    this.at++
  }

  finish(): void {
    if (this.peek() !== END) this.fail('the end')
  }

  /** Consumes these bytes if they come next. */
  accept(word: Uint8Array): boolean {
    const { bytes, at } = this
    const { length } = word
    if (at + length > this.#end) return false
    for (let index = 0; index < length; index++) if (bytes[at + index] !== word[index]) return false
    this.at = at + length
    return true
  }

  acceptNull(): boolean {
    return this.accept(NULL)
  }

  /** Returns undefined if something else comes next. */
  boolean(): boolean | undefined {
    return this.accept(TRUE) || (this.accept(FALSE) ? false : undefined)
  }

  string(): string {
    if (this.peek() !== QUOTE) this.fail('a string')
    const start = this.at
    return this.#skipPlainString() ? this.#ascii(start + 1, this.at - 1) : this.#unusualString()
  }

  /** Consumes a string of ASCII without escapes. For any other it stays, and returns false. */
  #skipPlainString(): boolean {
    const { bytes } = this
    const end = this.#end
    for (let at = this.at + 1; at < end; at++) {
      const byte = bytes[at]!
      if (byte === QUOTE) {
        this.at = at + 1
        return true
      }
      // One comparison finds control characters and those beyond ASCII.
      if ((byte - 0x20) >>> 0 >= 0x60 || byte === BACKSLASH) break
    }
    return false
  }

  #unusualString(): string {
    const { bytes, at: start } = this
    let end = start + 1
    while (end < this.#end && bytes[end] !== QUOTE) end += bytes[end] === BACKSLASH ? 2 : 1
    if (end++ >= this.#end) this.fail('a string that ends')
    const quoted = bytes.utf8Slice(start, end)
    if (quoted.includes('\ufffd') && !isUtf8(bytes.subarray(start, end))) this.fail('UTF-8')
    try {
      const text = JSON.parse(quoted) as string
      this.at = end
      return text
    } catch {
      return this.fail('a string with valid escapes and without control characters')
    }
  }

  #ascii(start: number, end: number): string {
    const offset = this.#start
    if (this.#end - offset > MAX_SLICED_BYTES) return this.bytes.latin1Slice(start, end)
    this.#text ??= this.bytes.latin1Slice(offset, this.#end)
    return this.#text.slice(start - offset, end - offset)
  }

  /**
   * Consumes a number of up to 15 digits without an exponent. Both sides of its division are exact,
   * so it rounds as `Number` does. For anything else it stays, and returns NaN.
   */
  shortNumber(): number {
    const { bytes } = this
    const end = this.#end
    const isNegative = bytes[this.at] === MINUS
    const first = isNegative ? this.at + 1 : this.at
    let value = 0
    let point = -1
    let at = first
    for (; at < end; at++) {
      const byte = bytes[at]!
      if (byte >= ZERO && byte <= NINE) value = 10 * value + (byte - ZERO)
      else if (byte === POINT && point < 0) point = at
      else if ((byte | LOWER_CASE) === LETTER_E) return NaN
      else break
    }
    const wholeDigits = (point < 0 ? at : point) - first
    const isWholeValid = wholeDigits === 1 || (wholeDigits > 1 && bytes[first] !== ZERO)
    const isShort = at - first <= MAX_EXACT_DIGITS && point !== at - 1
    if (!isWholeValid || !isShort) return NaN
    this.at = at
    if (point >= 0) value /= POWERS_OF_TEN[at - point - 1]!
    return isNegative ? -value : value
  }

  /** Consumes any number, and returns it as it is written. */
  numberText(): string {
    const start = this.at
    this.#skipNumber()
    return this.#ascii(start, this.at)
  }

  #skipNumber(): void {
    this.#acceptByte(MINUS)
    if (!this.#acceptByte(ZERO)) this.#skipDigits()
    if (this.#acceptByte(POINT)) this.#skipDigits()
    if (!this.#acceptByte(LETTER_E) && !this.#acceptByte(LETTER_E - LOWER_CASE)) return
    if (!this.#acceptByte(MINUS)) this.#acceptByte(PLUS)
    this.#skipDigits()
  }

  #acceptByte(byte: number): boolean {
    const isNext = this.at < this.#end && this.bytes[this.at] === byte
    if (isNext) this.at++
    return isNext
  }

  #skipDigits(): void {
    const { bytes } = this
    let { at } = this
    while (at < this.#end && (bytes[at]! - ZERO) >>> 0 <= 9) at++
    if (at === this.at) this.fail('a digit')
    this.at = at
  }

  /** Checks and consumes any value. */
  skip(depth = 0): void {
    const byte = this.peek()
    if (byte === QUOTE) {
      if (!this.#skipPlainString()) this.#unusualString()
    } else if (startsNumber(byte)) this.#skipNumber()
    else if (byte === OPEN_BRACE) this.#skipMembers(CLOSE_BRACE, depth)
    else if (byte === OPEN_BRACKET) this.#skipMembers(CLOSE_BRACKET, depth)
    else if (!this.acceptNull() && this.boolean() === undefined) this.fail('a value')
  }

  #skipMembers(close: number, depth: number): void {
    if (depth >= MAX_DEPTH) this.fail(`at most ${MAX_DEPTH} levels of nesting`)
    for (let more = this.open(close); more; more = this.next(close)) {
      if (close === CLOSE_BRACE) {
        if (this.peek() !== QUOTE) this.fail('a string')
        this.skip()
        this.colon()
      }
      this.skip(depth + 1)
    }
  }

  /** Consumes any value, and returns its text without white space between the tokens. */
  compactText(): string {
    const start = this.at
    this.skip()
    return this.bytes
      .utf8Slice(start, this.at)
      .replaceAll(/("[^"\\]*(?:\\.[^"\\]*)*")|[ \t\r\n]+/g, '$1')
  }

  fail(expected: string): never {
    return fail(`invalid JSON at byte ${this.at - this.#start}: expected ${expected}`)
  }
}

function isSpace(byte: number): boolean {
  return byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09
}
