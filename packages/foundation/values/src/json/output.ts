import type { JsonLabel } from './label.ts'

const INITIAL_BYTES = 1024
/** One large record must not enlarge the buffer for good. */
const KEPT_BYTES = 1024 * 1024
/** Up to this length a loop is faster than a call into the runtime. */
const SHORT = 48
/** Up to this length, each view is created once. */
const MAX_KEPT_VIEW = 2048
const MAX_BYTES_PER_CHARACTER = 3
const SPACE = 0x20
const QUOTE = 0x22
const ZERO = 0x30
const BACKSLASH = 0x5c
const LAST_ASCII = 0x7f

/** The two characters of each number below 100, big-endian. */
const DIGIT_PAIRS = Uint16Array.from(
  { length: 100 },
  (_, pair) => ((ZERO + Math.floor(pair / 10)) << 8) | (ZERO + (pair % 10)),
)

// oxlint-disable-next-line no-control-regex
const SPECIAL = /["\\\0-\x1f\ud800-\udfff]/
const EACH_SPECIAL = new RegExp(SPECIAL, 'g')
/** The characters that JSON.stringify may spell differently. */
// oxlint-disable-next-line no-control-regex
const UNUSUAL = /[\v\x0e-\x1f\ud800-\udfff]/

/** Escapes what Jackson escapes when it writes UTF-8, which includes surrogate pairs. */
export function quoteAsJackson(text: string): string {
  if (!SPECIAL.test(text)) return `"${text}"`
  return UNUSUAL.test(text) ? `"${text.replace(EACH_SPECIAL, escaped)}"` : JSON.stringify(text)
}

function escaped(character: string): string {
  const short = '"\\\b\f\n\r\t'.indexOf(character)
  return short >= 0
    ? `\\${'"\\bfnrt'[short]}`
    : `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`
}

/**
 * Collects one JSON document after another as UTF-8, in memory that it reuses. Joining strings and
 * encoding them takes twice as long.
 */
export class JsonOutput {
  #bytes = Buffer.alloc(INITIAL_BYTES)
  /** `#bytes.buffer`, which is slow to read. */
  #memory = this.#bytes.buffer
  #view = new DataView(this.#memory)
  /** The results of `view`, by their length. */
  readonly #views = new Map<number, Buffer>()
  #capacity = INITIAL_BYTES
  #length = 0
  readonly #quote: (text: string) => string

  /**
   * `quote` chooses the escapes. A writer must keep its choice, because the bytes of a key decide
   * its partition.
   */
  constructor(quote: (text: string) => string = JSON.stringify) {
    this.#quote = quote
  }

  /** The bytes of the document so far. */
  get length(): number {
    return this.#length
  }

  /** Starts the next document. */
  clear(): void {
    this.#length = 0
    if (this.#capacity > KEPT_BYTES) this.#resize(INITIAL_BYTES)
  }

  /** The next document overwrites the result. */
  view(): Buffer {
    const length = this.#length
    let view = this.#views.get(length)
    if (view !== undefined) return view
    view = Buffer.from(this.#memory, 0, length)
    if (length <= MAX_KEPT_VIEW) this.#views.set(length, view)
    return view
  }

  /** `take` returns a Buffer of that length. */
  copy(memory?: { take(length: number): Buffer }): Buffer {
    const bytes = this.#bytes
    const length = this.#length
    const copy = memory?.take(length) ?? Buffer.allocUnsafe(length)
    if (length > SHORT) bytes.copy(copy, 0, 0, length)
    else for (let at = 0; at < length; at++) copy[at] = bytes[at]!
    return copy
  }

  toString(): string {
    return this.#bytes.toString('utf8', 0, this.#length)
  }

  /** Adds JSON that is already encoded. */
  encoded(part: Uint8Array): void {
    this.#reserve(part.length)
    this.#bytes.set(part, this.#length)
    this.#length += part.length
  }

  /** Adds a part of JSON that is already encoded. `source` must be valid UTF-8. */
  range(source: DataView, start: number, end: number): void {
    const view = this.#reserve(end - start)
    const shift = this.#length - start
    let at = start
    // Eight bytes of UTF-8 are never a NaN, whose bits a copy could change.
    for (; at + 8 <= end; at += 8) view.setFloat64(at + shift, source.getFloat64(at, true), true)
    for (; at < end; at++) view.setUint8(at + shift, source.getUint8(at))
    this.#length = end + shift
  }

  label({ length, words }: JsonLabel): void {
    const view = this.#reserve(4 * words.length)
    const start = this.#length
    const last = Math.max(length - 4, 0)
    for (let index = 0; index < words.length; index++)
      view.setInt32(start + Math.min(4 * index, last), words[index]!, true)
    this.#length = start + length
  }

  /** Adds punctuation, a keyword or a number. */
  ascii(text: string): void {
    const view = this.#reserve(text.length)
    const start = this.#length
    for (let at = 0; at < text.length; at++) view.setUint8(start + at, text.charCodeAt(at))
    this.#length = start + text.length
  }

  string(text: string): void {
    if (text.length <= SHORT && this.#plainString(text)) return
    const json = this.#quote(text)
    this.#reserve(json.length * MAX_BYTES_PER_CHARACTER)
    this.#length += this.#bytes.utf8Write(json, this.#length)
  }

  /** A number must be a safe integer. */
  integer(value: number | bigint): void {
    if (typeof value === 'bigint') return this.ascii(String(value))
    if (value < 0) this.ascii('-')
    const amount = Math.abs(value)
    // Each half fits into 32 bits.
    const high = Math.floor(amount / 1e8)
    if (high > 0) this.#digits(high | 0, 1)
    this.#digits((amount - high * 1e8) | 0, high > 0 ? 8 : 1)
  }

  #digits(value: number, minCount: number): void {
    let count = 1
    for (let limit = 10; value >= limit || count < minCount; limit *= 10) count++
    const view = this.#reserve(count)
    const start = this.#length
    let rest = value
    for (let at = start + count - 2; at >= start; at -= 2, rest = (rest / 100) | 0)
      view.setUint16(at, DIGIT_PAIRS[rest % 100]!)
    if (count % 2 === 1) view.setUint8(start, ZERO + rest)
    this.#length += count
  }

  /** Adds nothing and returns false unless the text is ASCII without control characters. */
  #plainString(text: string): boolean {
    const { length } = text
    const view = this.#reserve(2 * length + 2)
    const start = this.#length + 1
    let end = start
    for (let at = 0; at < length; at++) {
      const code = text.charCodeAt(at)
      if (code < SPACE || code > LAST_ASCII) return false
      if (code === QUOTE || code === BACKSLASH) view.setUint8(end++, BACKSLASH)
      view.setUint8(end++, code)
    }
    view.setUint8(start - 1, QUOTE)
    view.setUint8(end, QUOTE)
    this.#length = end + 1
    return true
  }

  #reserve(count: number): DataView {
    if (this.#length + count > this.#capacity) this.#resize(2 * this.#length + count)
    return this.#view
  }

  #resize(size: number): void {
    const bytes = Buffer.alloc(size)
    this.#bytes.copy(bytes, 0, 0, this.#length)
    this.#bytes = bytes
    this.#memory = bytes.buffer
    this.#view = new DataView(bytes.buffer)
    this.#views.clear()
    this.#capacity = size
  }
}
