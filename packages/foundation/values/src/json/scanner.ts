// The tokens of JSON (RFC 8259), read from UTF-8. `JSON.parse` would round numbers, move names such
// as "2" to the front, and build objects that a reader with a schema does not need.
import type { JsonLabel } from './label.ts'

const QUOTE = 0x22
const BACKSLASH = 0x5c
export const OPEN_BRACE = 0x7b
export const CLOSE_BRACE = 0x7d
const OPEN_BRACKET = 0x5b
export const CLOSE_BRACKET = 0x5d
const ZERO = 0x30
const COMMA = 0x2c
const COLON = 0x3a
const MINUS = 0x2d
const PLUS = 0x2b
const POINT = 0x2e
const SLASH = 0x2f
const STAR = 0x2a
const LETTER_E = 0x65
const LETTER_U = 0x75
const LOWER_CASE = 0x20
const END = -1
// The first four bytes of each literal.
const NULL = 0x6e756c6c
const TRUE = 0x74727565
const FALS = 0x66616c73
const SHORT_ESCAPES = new Set(Buffer.from('\\/bfnrt'))

const MAX_DEPTH = 500
/** A double holds any number with this many digits. */
const MAX_EXACT_DIGITS = 15
const POWERS_OF_TEN = Float64Array.from({ length: MAX_EXACT_DIGITS + 1 }, (_, n) =>
  Number(`1e${n}`),
)
/** Strings are slices of one string of this size, which saves calls into the runtime. */
const WINDOW_BYTES = 512

export type JsonKind = 'STRING' | 'NUMBER' | 'OBJECT' | 'ARRAY' | 'BOOLEAN' | 'NULL'

/** `N` stands for a number. */
export type JsonTree<N> = null | boolean | string | N | JsonTree<N>[] | Map<string, JsonTree<N>>

/** How a reader differs from RFC 8259, and its limits. */
export interface JsonDialect {
  /** Both kinds of Java's comments count as white space, as in Avro's schemas. */
  readonly comments?: boolean
  /** `007` is a number, as for Connect's JsonConverter. */
  readonly leadingZeros?: boolean
  /** Of the arrays and objects in a value that is skipped or read whole. Default: 500. */
  readonly maxDepth?: number
  /** Of a number's whole part, and of its fraction; at least 15. Default: no limit. */
  readonly maxDigits?: number
  /** Default: `maxDigits`. */
  readonly maxExponentDigits?: number
  /** Returns the error to throw instead. */
  readonly toError?: (error: JsonSyntaxError) => Error
}

/** Its message quotes nothing of the text, which its reader may not be allowed to see. */
class JsonSyntaxError extends SyntaxError {
  readonly expected: string
  /** In bytes from the start of the text. */
  readonly offset: number

  constructor(expected: string, offset: number) {
    super(`invalid JSON at byte ${offset}: expected ${expected}`)
    this.expected = expected
    this.offset = offset
  }
}

/** The records of a batch are in one Buffer, and a view is costly to create. */
let viewed: Buffer | undefined
let lastView: DataView

function viewOf(bytes: Buffer): DataView {
  if (bytes === viewed) return lastView
  viewed = bytes
  lastView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return lastView
}

/**
 * A position in the JSON of `bytes[start, end)`. Call `peek` or `kind` before you read a value.
 * Each method throws the error of the dialect if the text is malformed.
 */
export class JsonScanner {
  // `declare` keeps a field from starting as undefined, after which V8 would check its type at each
  // use.
  declare bytes: Buffer
  declare private view: DataView
  at = 0
  /** Of the last string that was consumed. */
  hasEscape = false
  #isAscii = true
  readonly #dialect: JsonDialect
  #start = 0
  #end = 0
  /** The bytes from `#windowAt` on, as Latin-1. */
  #window = ''
  #windowAt = 0

  constructor(bytes: Buffer, dialect: JsonDialect, start = 0, end = bytes.length) {
    this.#dialect = dialect
    this.reset(bytes, start, end)
  }

  /** Begins another text. */
  reset(bytes: Buffer, start: number, end: number): void {
    if (bytes !== this.bytes) {
      this.bytes = bytes
      this.view = viewOf(bytes)
    }
    this.at = this.#start = start | 0
    this.#end = end | 0
    this.#window = ''
  }

  static of(text: string, dialect: JsonDialect = {}): JsonScanner {
    // UTF-8 lacks half a surrogate pair, so it becomes an escape.
    const escape = (part: string): string =>
      part.length > 1 ? part : JSON.stringify(part).slice(1, -1)
    const wellFormed = text.isWellFormed() ? text : text.replace(/\\.|\p{Cs}/gu, escape)
    return new JsonScanner(Buffer.from(wellFormed), dialect)
  }

  /** Skips white space, and returns the next byte without consuming it; -1 at the end. */
  peek(): number {
    const byte = this.#byteAt(this.at)
    return byte > 0x20 && byte !== SLASH ? byte : this.#peekAfterSpace()
  }

  #byteAt(at: number): number {
    return at < this.#end ? this.bytes[at]! : END
  }

  #peekAfterSpace(): number {
    for (;;) {
      const byte = this.#byteAt(this.at)
      if (byte === 0x20 || byte === 0x09 || isLineBreak(byte)) this.at++
      else if (byte === SLASH && this.#dialect.comments === true) this.#skipComment()
      else return byte
    }
  }

  #skipComment(): void {
    if (this.#acceptWord('//')) {
      while (this.at < this.#end && !isLineBreak(this.#byteAt(this.at))) this.at++
      return
    }
    if (this.#byteAt(this.at + 1) !== STAR) this.fail('a comment')
    for (this.at += 2; !this.#acceptWord('*/'); this.at++)
      if (this.at >= this.#end) this.fail('the end of the comment')
  }

  /** Of the next value, which is not consumed. */
  kind(): JsonKind {
    const byte = this.peek()
    if (byte === QUOTE) return 'STRING'
    if (startsNumber(byte)) return 'NUMBER'
    if (byte === OPEN_BRACE) return 'OBJECT'
    return byte === OPEN_BRACKET ? 'ARRAY' : this.#literalKind()
  }

  #literalKind(): JsonKind {
    const { at } = this
    const value = this.literal()
    this.at = at
    return value === null ? 'NULL' : 'BOOLEAN'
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

  /** Consumes the name of a member with its colon. */
  name(): string {
    if (this.peek() !== QUOTE) this.fail('a name')
    const name = this.string()
    this.#colon()
    return name
  }

  #colon(): void {
    if (this.peek() !== COLON) this.fail("':'")
    this.at++
  }

  /** Checks that only white space is left. */
  finish(): void {
    if (this.peek() !== END) this.fail('the end of the text')
  }

  /** Consumes a label if it comes next. One of less than four bytes is never found. */
  accept({ length, words }: JsonLabel): boolean {
    const { view } = this
    const last = this.at + length - 4
    if (length < 4 || last + 4 > this.#end) return false
    let word = 0
    for (let { at } = this; at < last; at += 4)
      if (view.getInt32(at, true) !== words[word++]) return false
    if (view.getInt32(last, true) !== words[word]) return false
    this.at = last + 4
    return true
  }

  #acceptWord(word: string): boolean {
    for (let index = 0; index < word.length; index++)
      if (this.#byteAt(this.at + index) !== word.charCodeAt(index)) return false
    this.at += word.length
    return true
  }

  /** Consumes null, true or false. */
  literal(): boolean | null {
    const word = this.at + 4 <= this.#end ? this.view.getInt32(this.at) : 0
    const isFalse = word === FALS && this.#byteAt(this.at + 4) === LETTER_E
    if (!isFalse && word !== NULL && word !== TRUE) this.fail('a value')
    this.at += isFalse ? 5 : 4
    return word === NULL ? null : word === TRUE
  }

  string(): string {
    const start = this.at
    this.skipString()
    if (this.hasEscape) return JSON.parse(this.bytes.utf8Slice(start, this.at)) as string
    return this.#isAscii
      ? this.#ascii(start + 1, this.at - 1)
      : this.bytes.utf8Slice(start + 1, this.at - 1)
  }

  /** Checks and consumes a string. */
  skipString(): void {
    this.hasEscape = false
    this.#isAscii = true
    const at = afterPlainBytes(this.view, this.at + 1, this.#end)
    this.at = this.#byteAt(at) === QUOTE ? at + 1 : this.#afterString(at)
  }

  #afterString(start: number): number {
    let at = start
    while (this.#byteAt(at) !== QUOTE)
      at = afterPlainBytes(this.view, this.#afterCharacter(at), this.#end)
    return at + 1
  }

  /** UTF-8 is checked by table 3-7 of the Unicode standard. */
  #afterCharacter(at: number): number {
    const first = this.#byteAt(at)
    if (first < 0x20) this.fail('a complete string without control characters')
    if (first < 0x80) return first === BACKSLASH ? this.#afterEscape(at) : at + 1
    this.#isAscii = false
    const end = at + (first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4)
    const second = this.#byteAt(at + 1)
    const lowest = first === 0xe0 ? 0xa0 : first === 0xf0 ? 0x90 : 0x80
    const highest = first === 0xed ? 0x9f : first === 0xf4 ? 0x8f : 0xbf
    let isValid = first >= 0xc2 && first <= 0xf4 && second >= lowest && second <= highest
    for (let next = at + 2; next < end; next++) isValid &&= (this.#byteAt(next) & 0xc0) === 0x80
    return isValid ? end : this.fail('UTF-8')
  }

  #afterEscape(at: number): number {
    this.hasEscape = true
    const letter = this.#byteAt(at + 1)
    if (letter === QUOTE || SHORT_ESCAPES.has(letter)) return at + 2
    let isValid = letter === LETTER_U
    for (let digit = at + 2; digit < at + 6; digit++) isValid &&= isHexDigit(this.#byteAt(digit))
    return isValid ? at + 6 : this.fail('a string with valid escapes')
  }

  #ascii(start: number, end: number): string {
    if (start < this.#windowAt || end > this.#windowAt + this.#window.length) {
      const windowEnd = Math.max(end, Math.min(start + WINDOW_BYTES, this.#end))
      this.#window = this.bytes.latin1Slice(start, windowEnd)
      this.#windowAt = start
    }
    return this.#window.slice(start - this.#windowAt, end - this.#windowAt)
  }

  /**
   * Consumes a number of up to 15 characters without an exponent. Both sides of its division are
   * exact, so it rounds as `Number` does. For anything else it stays, and returns NaN.
   */
  shortNumber(allowsFraction = true): number {
    const { bytes } = this
    const end = this.#end
    const isNegative = this.#byteAt(this.at) === MINUS
    const first = isNegative ? this.at + 1 : this.at
    let value = 0
    let point = -1
    let at = first
    for (; at < end; at++) {
      const byte = bytes[at]!
      if (isDigit(byte)) value = 10 * value + (byte - ZERO)
      else if (byte === POINT && point < 0) point = at
      else if ((byte | LOWER_CASE) === LETTER_E) return NaN
      else break
    }
    const wholeDigits = (point < 0 ? at : point) - first
    if (wholeDigits === 0 || at - first > MAX_EXACT_DIGITS) return NaN
    if (wholeDigits > 1 && this.#isLoneZero(first)) return NaN
    if (point >= 0) {
      if (!allowsFraction || point === at - 1) return NaN
      value /= POWERS_OF_TEN[at - point - 1]!
    }
    this.at = at
    return isNegative ? -value : value
  }

  /** Whether a number begins with a zero that no digit may follow. */
  #isLoneZero(at: number): boolean {
    return this.#byteAt(at) === ZERO && this.#dialect.leadingZeros !== true
  }

  /** Consumes any number, and returns it as it is written. */
  numberText(): string {
    const start = this.at
    this.#skipNumber()
    return this.#ascii(start, this.at)
  }

  #skipNumber(): void {
    const { maxDigits } = this.#dialect
    let at = this.#byteAt(this.at) === MINUS ? this.at + 1 : this.at
    at = this.#isLoneZero(at) ? at + 1 : this.#afterDigits(at, maxDigits)
    this.at = this.#byteAt(at) === COMMA ? at : this.#afterFraction(at, maxDigits)
  }

  /** And after the exponent. Both may be missing. */
  #afterFraction(start: number, maxDigits: number | undefined): number {
    let at = start
    if (this.#byteAt(at) === POINT) at = this.#afterDigits(at + 1, maxDigits)
    if ((this.#byteAt(at) | LOWER_CASE) === LETTER_E) {
      const sign = this.#byteAt(at + 1)
      const first = sign === MINUS || sign === PLUS ? at + 2 : at + 1
      at = this.#afterDigits(first, this.#dialect.maxExponentDigits ?? maxDigits)
    }
    return at
  }

  #afterDigits(start: number, limit: number | undefined): number {
    const { bytes } = this
    const end = this.#end
    let at = start
    while (at < end && isDigit(bytes[at]!)) at++
    if (at === start) this.fail('a complete number')
    if (limit !== undefined && at - start > limit) this.fail(`at most ${limit} digits`)
    return at
  }

  /** Checks and consumes any value. */
  skip(depth = 0): void {
    const byte = this.peek()
    if (byte === QUOTE) this.skipString()
    else if (startsNumber(byte)) this.#skipNumber()
    else if (byte === OPEN_BRACE) this.#skipMembers(CLOSE_BRACE, depth)
    else if (byte === OPEN_BRACKET) this.#skipMembers(CLOSE_BRACKET, depth)
    else this.literal()
  }

  #skipMembers(close: number, depth: number): void {
    this.#checkDepth(depth)
    for (let more = this.open(close); more; more = this.next(close)) {
      if (close === CLOSE_BRACE) {
        if (this.peek() !== QUOTE) this.fail('a name')
        this.skipString()
        this.#colon()
      }
      this.skip(depth + 1)
    }
  }

  #checkDepth(depth: number): void {
    const { maxDepth = MAX_DEPTH } = this.#dialect
    if (depth >= maxDepth) this.fail(`at most ${maxDepth} levels of nesting`)
  }

  /** Consumes any value. Of members with equal names the last one counts. */
  tree<N>(readNumber: (json: JsonScanner) => N, depth = 0): JsonTree<N> {
    const byte = this.peek()
    if (byte === QUOTE) return this.string()
    if (startsNumber(byte)) return readNumber(this)
    if (byte !== OPEN_BRACE && byte !== OPEN_BRACKET) return this.literal()
    this.#checkDepth(depth)
    if (byte === OPEN_BRACKET) {
      const items: JsonTree<N>[] = []
      for (let more = this.open(CLOSE_BRACKET); more; more = this.next(CLOSE_BRACKET))
        items.push(this.tree(readNumber, depth + 1))
      return items
    }
    const members = new Map<string, JsonTree<N>>()
    for (let more = this.open(CLOSE_BRACE); more; more = this.next(CLOSE_BRACE))
      members.set(this.name(), this.tree(readNumber, depth + 1))
    return members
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
    const error = new JsonSyntaxError(expected, this.at - this.#start)
    throw this.#dialect.toError?.(error) ?? error
  }
}

const startsNumber = (byte: number): boolean => isDigit(byte) || byte === MINUS
const isDigit = (byte: number): boolean => (byte - ZERO) >>> 0 <= 9
const isHexDigit = (byte: number): boolean =>
  isDigit(byte) || ((byte | LOWER_CASE) >= 0x61 && (byte | LOWER_CASE) <= 0x66)
const isLineBreak = (byte: number): boolean => byte === 0x0a || byte === 0x0d

/** The position of the next special byte, or `end`. */
function afterPlainBytes(view: DataView, start: number, end: number): number {
  let at = start
  for (; at + 4 <= end; at += 4) {
    const marks = specialBytes(view.getInt32(at, true))
    if (marks !== 0) return at + ((31 - Math.clz32(marks & -marks)) >> 3)
  }
  while (at < end && (specialBytes(view.getUint8(at)) & 0x80) === 0) at++
  return at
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
