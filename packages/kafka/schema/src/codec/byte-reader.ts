import { sumOf } from '@samsa/stdx'
import { DecodeLimitError } from '@samsa/values'
import { DROP_HINT, fail, failOverLimit } from '@samsa/values/errors'

/** The limit for nested records and messages. */
export const MAX_DEPTH = 500
/**
 * Nulls and empty records take no bytes, so the size of a payload alone does not limit its items.
 */
const FREE_ITEMS = 1 << 20
const ITEMS_PER_BYTE = 8
/**
 * Limits the memory of a decoded value. Fields count too: an empty Protobuf message has all its
 * fields, however many the schema declares.
 */
const FREE_SLOTS = 1 << 23
const SLOTS_PER_BYTE = 2
/** Strings up to this size are cut from a window of text, if they are ASCII. */
const SHORT_STRING_BYTES = 96
const WINDOW_BYTES = 512
/** Payloads up to this size get a padded view. */
const MAX_PADDED_BYTES = 16 * 1024
const PADDING_BYTES = 8

/**
 * Converts between the halves of a 64-bit value and the value, several times faster than bigint
 * arithmetic.
 */
const scratch = new DataView(new ArrayBuffer(8))

const copy = new Uint8Array(MAX_PADDED_BYTES + PADDING_BYTES)
/** What `paddedView` returns for a small payload. */
const viewOfCopy = new DataView(copy.buffer)

export function toDataView(bytes: Buffer): DataView {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
}

/**
 * A view that is valid until the next call. A small payload is copied, which is faster than
 * creating a view, and is followed by zeros.
 */
export function paddedView(bytes: Buffer): DataView {
  const { length } = bytes
  if (length > MAX_PADDED_BYTES) return toDataView(bytes)
  copy.set(bytes)
  viewOfCopy.setFloat64(length, 0)
  return viewOfCopy
}

/**
 * The elements that a record or message counts for. A long name counts for several, because it is
 * copied when the value is printed.
 */
export function slotsOf(fields: readonly { readonly name: string }[]): number {
  return sumOf(fields, ({ name }) => 1 + (name.length >> 6))
}

export type Read = (reader: ByteReader) => unknown

/**
 * Reads the primitives of Avro and Protobuf from `bytes[at, end)`. Malformed input throws an
 * InvalidValueError.
 */
export class ByteReader {
  // `declare` keeps a field from starting as undefined, after which V8 would check its type at each
  // use.
  declare readonly bytes: Buffer
  /** The same bytes at the same positions. */
  declare readonly view: DataView
  at = 0
  end = 0
  depth = 0
  /** Whether malformed UTF-8 is rejected. Otherwise it is replaced with U+FFFD. */
  readonly isStrict: boolean
  /** `maxElements` of the decoder; 0 if it has none. */
  maxElements = 0
  /** Whether the value lacks something of the payload. Set on the reader of the whole payload. */
  hasLoss = false
  /** Avro: whether a skipped field is no loss if it has the writer's default. */
  ignoresDefaults = false
  /** Whether malformed UTF-8 is rejected, since the value is to keep all of its payload. */
  isLossless = false
  /** `strictText` of the decoder. */
  hasStrictText = false
  #items = 0
  #slots = 0
  /** The reader of the whole payload, which counts the items of its parts. */
  readonly #whole: ByteReader
  /** The upper half of the last varint. */
  #high = 0
  #window = ''
  #windowAt = 0
  #windowEnd = 0

  constructor(
    bytes: Buffer,
    at: number,
    isStrict: boolean,
    view = toDataView(bytes),
    parent?: ByteReader,
  ) {
    this.#whole = parent === undefined ? this : parent.#whole
    this.bytes = bytes
    this.view = view
    this.at = at
    this.end = bytes.length
    this.isStrict = isStrict
  }

  noteLoss(): void {
    this.#whole.hasLoss = true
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
    if (whole.#items > FREE_ITEMS || whole.#slots > (whole.maxElements || FREE_SLOTS))
      whole.#checkCounts()
  }

  #checkCounts(): void {
    const { length } = this.bytes
    if (this.#slots > (this.maxElements || Infinity))
      failOverLimit(new DecodeLimitError(this.maxElements, 'elements'))
    if (
      this.#items > Math.max(FREE_ITEMS, ITEMS_PER_BYTE * length) ||
      this.#slots > FREE_SLOTS + SLOTS_PER_BYTE * length
    )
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
    return this.view.getUint8(this.skip(1))
  }

  /** The lower 32 bits of a varint, signed. */
  varint32(): number {
    const { view, end } = this
    let { at } = this
    let low = 0
    let high = 0
    let byte = 0x80
    for (let shift = 0; shift < 35 && byte >= 0x80 && at < end; shift += 7)
      low |= ((byte = view.getUint8(at++)) & 0x7f) << shift
    if (at - this.at === 5) high = (byte & 0x7f) >> 4
    for (let shift = 3; shift < 32 && byte >= 0x80 && at < end; shift += 7)
      high |= ((byte = view.getUint8(at++)) & 0x7f) << shift
    if (byte >= 0x80)
      fail(at - this.at === 10 ? 'a varint has more than 10 bytes' : 'the payload ends early')
    this.at = at
    this.#high = high
    return low
  }

  /** A varint that must not exceed 32 bits. */
  uint32(): number {
    const byte = this.at < this.end ? this.view.getUint8(this.at) : 0x80
    if (byte >= 0x80) return this.#longUint32()
    this.at++
    return byte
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
    return this.joined(this.varint32(), this.#high)
  }

  zigzag64(): bigint {
    const low = this.varint32()
    const sign = -(low & 1)
    return this.joined(((low >>> 1) | (this.#high << 31)) ^ sign, (this.#high >>> 1) ^ sign)
  }

  /** The signed 64-bit value with these halves. */
  joined(low: number, high: number): bigint {
    scratch.setInt32(0, low, true)
    scratch.setInt32(4, high, true)
    return scratch.getBigInt64(0, true)
  }

  /** Like `zigzag64`, but rounded beyond 2^53. */
  zigzagNumber(): number {
    const low = this.varint32()
    const half = (this.#high >>> 0) * 2 ** 31 + (low >>> 1)
    return (low & 1) === 0 ? half : -half - 1
  }

  fixed32(): number {
    return this.view.getInt32(this.skip(4), true)
  }

  fixed64(): bigint {
    return this.view.getBigInt64(this.skip(8), true)
  }

  float(): number {
    return this.view.getFloat32(this.skip(4), true)
  }

  double(): number {
    return this.view.getFloat64(this.skip(8), true)
  }

  /** Returns a copy, because a view would keep the whole fetch response in memory. */
  raw(length: number): Buffer {
    return Buffer.from(this.bytes.subarray(this.skip(length), this.at))
  }

  string(length: number): string {
    const start = this.skip(length)
    return (
      (length > SHORT_STRING_BYTES ? undefined : this.#ascii(start, this.at)) ??
      this.#utf8(start, this.at)
    )
  }

  /** Undefined unless the bytes are ASCII. */
  #ascii(start: number, end: number): string | undefined {
    const { view } = this
    let bits = 0
    if (end - start < 4) for (let at = start; at < end; at++) bits |= view.getUint8(at)
    else {
      bits = view.getInt32(end - 4, true)
      for (let at = start; at < end - 4; at += 4) bits |= view.getInt32(at, true)
    }
    return (bits & 0x80808080) === 0 ? this.latin1(start, end) : undefined
  }

  /**
   * The call into Node costs more than decoding a short string, so one call serves the following
   * strings too.
   */
  latin1(start: number, end: number): string {
    if (start < this.#windowAt || end > this.#windowEnd) this.#moveWindow(start, end)
    return this.#window.substring(start - this.#windowAt, end - this.#windowAt)
  }

  #moveWindow(start: number, end: number): void {
    this.#windowAt = start
    this.#windowEnd = Math.max(end, Math.min(start + WINDOW_BYTES, this.bytes.length))
    this.#window = this.bytes.latin1Slice(start, this.#windowEnd)
  }

  #utf8(start: number, end: number): string {
    const text = this.bytes.toString('utf8', start, end)
    const isStrict = this.isStrict || this.#whole.hasStrictText
    const isChecked = (isStrict || this.#whole.isLossless) && text.includes('\ufffd')
    if (isChecked && Buffer.from(text).compare(this.bytes, start, end) !== 0)
      fail(`the text is not valid UTF-8${isStrict ? '' : `; to replace it, ${DROP_HINT}`}`)
    return text
  }
}
