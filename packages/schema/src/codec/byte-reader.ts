import { fail } from './value-error.ts'

/** The limit for nested records and messages. */
export const MAX_DEPTH = 500
/** Nulls and empty records take no bytes, so the size of a payload alone does not limit its items. */
const FREE_ITEMS = 1 << 20
const ITEMS_PER_BYTE = 8
/** Limits the memory of a decoded value. Fields count too: an empty Protobuf message has all its fields, however many the schema declares. */
const FREE_SLOTS = 1 << 23
const SLOTS_PER_BYTE = 2
/** Strings up to this size are cut from a window of text, if they are ASCII. */
const SHORT_STRING_BYTES = 96
const WINDOW_BYTES = 256

/** What `toString('latin1')` calls after it has checked its arguments. Node, Deno and Bun have it. */
type SliceableBuffer = Buffer & { latin1Slice(start: number, end: number): string }

/** Converts between the halves of a 64-bit value and the value, several times faster than bigint arithmetic. */
const scratch = new DataView(new ArrayBuffer(8))

export type Read = (reader: ByteReader) => unknown

/** Reads the primitives of Avro and Protobuf from `bytes[at, end)`. Malformed input throws an InvalidValueError. */
export class ByteReader {
  readonly bytes: Buffer
  at: number
  end: number
  depth = 0
  /** Whether malformed UTF-8 is refused. Otherwise it is replaced with U+FFFD. */
  readonly isStrict: boolean
  #items = 0
  #slots = 0
  /** The reader of the whole payload, which counts the items of its parts. */
  readonly #whole: ByteReader
  /** The upper half of the last varint. */
  #high = 0
  #window = ''
  #windowAt = 0

  constructor(bytes: Buffer, at: number, isStrict: boolean, parent?: ByteReader) {
    this.#whole = parent === undefined ? this : parent.#whole
    this.bytes = bytes
    this.at = at
    this.end = bytes.length
    this.isStrict = isStrict
  }

  /** Begins a record or message. The caller decrements `depth` at its end. */
  enter(fieldCount = 0): void {
    if (++this.depth > MAX_DEPTH) fail(`the value is nested more than ${MAX_DEPTH} levels deep`)
    this.countItems(1, fieldCount)
  }

  countItems(count: number, slots = count): void {
    const whole = this.#whole
    whole.#items += count
    whole.#slots += slots
    if (whole.#items > FREE_ITEMS || whole.#slots > FREE_SLOTS) whole.#checkCounts()
  }

  #checkCounts(): void {
    const { length } = this.bytes
    if (this.#items > Math.max(FREE_ITEMS, ITEMS_PER_BYTE * length) || this.#slots > FREE_SLOTS + SLOTS_PER_BYTE * length)
      fail('the payload declares too many items for its size')
  }

  /** Skips bytes and returns where they start. */
  skip(length: number): number {
    const { at } = this
    if (length < 0 || length > this.end - at) this.#failLength(length)
    this.at = at + length
    return at
  }

  #failLength(length: number): never {
    return fail(
      length < 0
        ? `the length ${length} is negative`
        : `the payload ends early: ${length} bytes are needed, ${this.end - this.at} are left`,
    )
  }

  byte(): number {
    return this.bytes[this.skip(1)] as number
  }

  /** The lower 32 bits of a varint, signed. */
  varint32(): number {
    const { bytes, end } = this
    let { at } = this
    if (at < end && (bytes[at] as number) < 0x80) {
      this.#high = 0
      return bytes[this.at++] as number
    }
    let low = 0
    let high = 0
    for (let shift = 0; ; shift += 7) {
      if (at >= end || shift > 63) fail(shift > 63 ? 'a varint has more than 10 bytes' : 'the payload ends early')
      const byte = bytes[at++] as number
      if (shift < 32) low |= (byte & 0x7f) << shift
      if (shift >= 28) high |= shift === 28 ? (byte & 0x7f) >> 4 : (byte & 0x7f) << (shift - 32)
      if (byte < 0x80) break
    }
    this.at = at
    this.#high = high
    return low
  }

  /** A varint that must not exceed 32 bits. */
  uint32(): number {
    if (this.at < this.end && (this.bytes[this.at] as number) < 0x80) return this.bytes[this.at++] as number
    return this.#longUint32()
  }

  #longUint32(): number {
    const low = this.varint32()
    return this.#high === 0 ? low >>> 0 : fail('an integer has more than 32 bits')
  }

  zigzag32(): number {
    const raw = this.uint32()
    return (raw >>> 1) ^ -(raw & 1)
  }

  varint64(): bigint {
    return joined(this.varint32(), this.#high)
  }

  zigzag64(): bigint {
    const low = this.varint32()
    const sign = -(low & 1)
    return joined(((low >>> 1) | (this.#high << 31)) ^ sign, (this.#high >>> 1) ^ sign)
  }

  /** Like `zigzag64`, but rounded beyond 2^53. */
  zigzagNumber(): number {
    const low = this.varint32()
    const half = (this.#high >>> 0) * 2 ** 31 + (low >>> 1)
    return (low & 1) === 0 ? half : -half - 1
  }

  fixed32(): number {
    return int32At(this.bytes, this.skip(4))
  }

  fixed64(): bigint {
    return joined(this.fixed32(), this.fixed32())
  }

  float(): number {
    return this.bytes.readFloatLE(this.skip(4))
  }

  double(): number {
    const at = this.skip(8)
    scratch.setInt32(0, int32At(this.bytes, at), true)
    scratch.setInt32(4, int32At(this.bytes, at + 4), true)
    return scratch.getFloat64(0, true)
  }

  /** Returns a copy, because a view would keep the whole fetch response in memory. */
  raw(length: number): Buffer {
    return Buffer.from(this.bytes.subarray(this.skip(length), this.at))
  }

  string(length: number): string {
    const start = this.skip(length)
    const { bytes, at: end } = this
    if (length > SHORT_STRING_BYTES || !isAscii(bytes, start, end)) return this.#utf8(start, end)
    // The call into Node costs more than decoding a short string, so one call serves the following strings too.
    if (start < this.#windowAt || end > this.#windowAt + this.#window.length) {
      this.#window = (bytes as SliceableBuffer).latin1Slice(start, Math.min(start + WINDOW_BYTES, bytes.length))
      this.#windowAt = start
    }
    return this.#window.substring(start - this.#windowAt, end - this.#windowAt)
  }

  #utf8(start: number, end: number): string {
    const text = this.bytes.toString('utf8', start, end)
    if (this.isStrict && text.includes('\ufffd') && Buffer.from(text).compare(this.bytes, start, end) !== 0)
      fail('the text is not valid UTF-8')
    return text
  }
}

function joined(low: number, high: number): bigint {
  scratch.setInt32(0, low, true)
  scratch.setInt32(4, high, true)
  return scratch.getBigInt64(0, true)
}

function int32At(bytes: Buffer, at: number): number {
  return (bytes[at] as number) | ((bytes[at + 1] as number) << 8) | ((bytes[at + 2] as number) << 16) | ((bytes[at + 3] as number) << 24)
}

function isAscii(bytes: Buffer, start: number, end: number): boolean {
  let bits = 0
  let at = start
  for (; at + 4 <= end; at += 4)
    bits |= (bytes[at] as number) | (bytes[at + 1] as number) | (bytes[at + 2] as number) | (bytes[at + 3] as number)
  for (; at < end; at++) bits |= bytes[at] as number
  return bits < 0x80
}
