// Checks the bytes of a JSON object (RFC 8259) and finds some of its fields, without creating a
// string or an object. The functions take the position of something and return the one after it.
import { KnownLeads } from './known-leads.ts'

/** No byte has this position, so each later step fails too. */
const FAILED = 2 ** 30 - 2 ** 20
const MAX_DEPTH = 32

const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const OPEN_BRACE = 0x7b
const CLOSE_BRACE = 0x7d
const OPEN_BRACKET = 0x5b
const CLOSE_BRACKET = 0x5d
const MINUS = 0x2d
const PLUS = 0x2b
const POINT = 0x2e
const ZERO = 0x30
const LETTER_E = 0x65
const LETTER_U = 0x75
const LOWER_CASE = 0x20
const [TRUE, FALSE, NULL] = [Buffer.from('true'), Buffer.from('false'), Buffer.from('null')]
const SHORT_ESCAPES = new Set(Buffer.from('"\\/bfnrt'))

/**
 * What `find` accepts is valid UTF-8, and `JSON.parse` finds the same fields in it. It declines
 * everything else, and also some rare JSON: an escape in a name of the object, and deep nesting.
 */
export class JsonFields {
  /** By the index of a name: where its value starts, or -1. Of equal names the last one counts. */
  readonly starts: Int32Array
  readonly ends: Int32Array
  /** By the index of a name: 1 if its value has an escape. */
  readonly escapes: Uint8Array
  readonly #names: readonly Buffer[]
  /** By a length in bytes: the indexes of the names that have it. */
  readonly #byLength: number[][] = []
  readonly #leads = new KnownLeads()
  #bytes: Buffer = Buffer.alloc(0)
  #view: DataView = new DataView(this.#bytes.buffer, 0, 0)
  #end = 0
  #hasEscape = false
  /** Of the last checked name, or -1. */
  #index = -1

  constructor(names: readonly string[]) {
    this.starts = new Int32Array(names.length)
    this.ends = new Int32Array(names.length)
    this.escapes = new Uint8Array(names.length)
    this.#names = names.map((name) => Buffer.from(name))
    // Half a surrogate pair can only be written as an escape.
    for (const [index, name] of names.entries())
      if (name.isWellFormed()) (this.#byLength[Buffer.byteLength(name)] ??= []).push(index)
  }

  /** Returns whether `bytes[start, end)` is one object, and was understood. */
  find(bytes: Buffer, start: number, end: number): boolean {
    if (bytes !== this.#bytes) {
      this.#bytes = bytes
      this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
    }
    this.#end = end
    const { starts, ends, escapes } = this
    for (let index = 0; index < starts.length; index++) starts[index] = -1
    const leads = this.#leads
    const view = this.#view
    let at = start
    let member = 0
    do {
      const known = leads.match(member, view, at, end)
      const leadEnd = known > 0 ? at + known : this.#afterLead(at, member)
      const index = known > 0 ? leads.indexes[member]! : this.#index
      const valueAt = afterSpace(bytes, leadEnd)
      this.#hasEscape = false
      const valueEnd = this.#afterValue(valueAt, 0)
      if (index >= 0) {
        starts[index] = valueAt
        ends[index] = valueEnd
        escapes[index] = Number(this.#hasEscape)
      }
      at = afterSpace(bytes, valueEnd)
      member++
    } while (bytes[at] === COMMA)
    if (bytes[at++] !== CLOSE_BRACE) return false
    while (at < end && isSpace(bytes[at]!)) at++
    // The steps may run past the end, but never go back. So this check covers them all.
    return at === end
  }

  /** Checks the brace or the comma, the name and the colon, and sets `#index`. */
  #afterLead(start: number, member: number): number {
    const bytes = this.#bytes
    const at = afterSpace(bytes, start)
    if (member === 0 && bytes[at] !== OPEN_BRACE) return FAILED
    const nameAt = afterSpace(bytes, at + 1)
    this.#hasEscape = false
    const nameEnd = this.#afterString(nameAt)
    const end = afterColon(bytes, nameEnd)
    if (end >= this.#end || this.#hasEscape) return FAILED
    this.#index = this.#indexOf(nameAt + 1, nameEnd - 1)
    this.#leads.learn(member, this.#view, start, end, this.#index)
    return end
  }

  #indexOf(start: number, end: number): number {
    const candidates = this.#byLength[end - start]
    if (candidates === undefined) return -1
    for (let at = 0; at < candidates.length; at++) {
      const index = candidates[at]!
      if (afterWord(this.#bytes, start, this.#names[index]!) === end) return index
    }
    return -1
  }

  #afterValue(at: number, depth: number): number {
    const bytes = this.#bytes
    const first = bytes[at]!
    if (first === QUOTE) return this.#afterString(at)
    if (first === MINUS || isDigit(first)) return afterNumber(bytes, at)
    if (first === OPEN_BRACE) return this.#afterMembers(at, CLOSE_BRACE, depth + 1)
    if (first === OPEN_BRACKET) return this.#afterMembers(at, CLOSE_BRACKET, depth + 1)
    return afterWord(bytes, at, first === TRUE[0] ? TRUE : first === NULL[0] ? NULL : FALSE)
  }

  /** Of an object or an array. */
  #afterMembers(start: number, close: number, depth: number): number {
    const bytes = this.#bytes
    if (depth > MAX_DEPTH) return FAILED
    let at = afterSpace(bytes, start + 1)
    if (bytes[at] === close) return at + 1
    for (; ; at = afterSpace(bytes, at + 1)) {
      if (close === CLOSE_BRACE) at = afterColon(bytes, this.#afterString(at))
      at = afterSpace(bytes, this.#afterValue(at, depth))
      if (bytes[at] !== COMMA) return bytes[at] === close ? at + 1 : FAILED
    }
  }

  #afterString(start: number): number {
    const bytes = this.#bytes
    const view = this.#view
    const end = this.#end
    if (bytes[start] !== QUOTE) return FAILED
    for (let at = start + 1; at < end;) {
      if (at + 4 <= end) {
        const marks = specialBytes(view.getInt32(at, true))
        if (marks === 0) {
          at += 4
          continue
        }
        at += (31 - Math.clz32(marks & -marks)) >> 3
      }
      const byte = bytes[at]!
      if (byte === QUOTE) return at + 1
      if (byte < 0x20) return FAILED
      if (byte === BACKSLASH) at = this.#afterEscape(at)
      else at = byte < 0x80 ? at + 1 : afterCharacter(bytes, at)
    }
    return FAILED
  }

  #afterEscape(at: number): number {
    const bytes = this.#bytes
    this.#hasEscape = true
    if (SHORT_ESCAPES.has(bytes[at + 1]!)) return at + 2
    if (bytes[at + 1] !== LETTER_U) return FAILED
    for (let digit = at + 2; digit < at + 6; digit++) if (!isHexDigit(bytes[digit]!)) return FAILED
    return at + 6
  }
}

/**
 * Looks at four bytes at once. The lowest set bit is in the first byte that is a quote, a backslash,
 * a control character or not ASCII: such a byte has its top bit, or gets it by a borrow.
 */
function specialBytes(word: number): number {
  const quotes = ((word ^ 0x22222222) - 0x01010101) | 0
  const backslashes = ((word ^ 0x5c5c5c5c) - 0x01010101) | 0
  const controls = (word - 0x20202020) | 0
  return (word | quotes | backslashes | controls) & (0x80808080 | 0)
}

const isDigit = (byte: number): boolean => byte >= ZERO && byte <= ZERO + 9
const isHexDigit = (byte: number): boolean =>
  isDigit(byte) || ((byte | LOWER_CASE) >= 0x61 && (byte | LOWER_CASE) <= 0x66)
const isSpace = (byte: number): boolean =>
  byte <= 0x20 && (byte === 0x20 || byte === 0x0a || byte === 0x0d || byte === 0x09)

function afterSpace(bytes: Buffer, start: number): number {
  let at = start
  while (isSpace(bytes[at]!)) at++
  return at
}

function afterColon(bytes: Buffer, start: number): number {
  const at = afterSpace(bytes, start)
  return bytes[at] === COLON ? afterSpace(bytes, at + 1) : FAILED
}

function afterWord(bytes: Buffer, at: number, word: Buffer): number {
  for (let index = 0; index < word.length; index++)
    if (bytes[at + index] !== word[index]) return FAILED
  return at + word.length
}

/** At least one. */
function afterDigits(bytes: Buffer, start: number): number {
  let at = start
  while (isDigit(bytes[at]!)) at++
  return at === start ? FAILED : at
}

function afterNumber(bytes: Buffer, start: number): number {
  let at = bytes[start] === MINUS ? start + 1 : start
  at = bytes[at] === ZERO ? at + 1 : afterDigits(bytes, at)
  if (bytes[at] === POINT) at = afterDigits(bytes, at + 1)
  if ((bytes[at]! | LOWER_CASE) !== LETTER_E) return at
  const hasSign = bytes[at + 1] === MINUS || bytes[at + 1] === PLUS
  return afterDigits(bytes, at + (hasSign ? 2 : 1))
}

/** One of two to four bytes, by table 3-7 of the Unicode standard. */
function afterCharacter(bytes: Buffer, at: number): number {
  const first = bytes[at]!
  if (first < 0xc2 || first > 0xf4) return FAILED
  const end = at + (first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4)
  const lowest = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80
  const highest = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf
  if (!(bytes[at + 1]! >= lowest && bytes[at + 1]! <= highest)) return FAILED
  for (let next = at + 2; next < end; next++) if ((bytes[next]! & 0xc0) !== 0x80) return FAILED
  return end
}

const MAX_EXACT_DIGITS = 15
const POWERS_OF_TEN = Float64Array.from({ length: MAX_EXACT_DIGITS + 1 }, (_, n) =>
  Number(`1e${n}`),
)

/**
 * The value of a field that `find` has accepted, if it is a number of up to 15 digits without an
 * exponent; otherwise NaN. Both sides of the division are exact, so it rounds as `JSON.parse` does.
 */
export function shortNumber(bytes: Buffer, start: number, end: number): number {
  const isNegative = bytes[start] === MINUS
  let value = 0
  let digits = 0
  let decimals = 0
  for (let at = isNegative ? start + 1 : start; at < end; at++) {
    const byte = bytes[at]!
    if (byte === POINT) decimals = end - at - 1
    else if (isDigit(byte) && ++digits <= MAX_EXACT_DIGITS) value = 10 * value + (byte - ZERO)
    else return NaN
  }
  return (isNegative ? -value : value) / POWERS_OF_TEN[decimals]!
}
