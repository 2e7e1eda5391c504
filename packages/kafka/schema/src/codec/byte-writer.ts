import { fail } from '@samsa/values/errors'
import { MAX_DEPTH } from './byte-reader.ts'

const SLAB_BYTES = 32 * 1024
/** From this length on, a call into Node copies a string faster than a loop. */
const NATIVE_LENGTH = 28
/** The size of the largest character, with which `putAscii` notices a string that is not ASCII. */
export const SPARE_BYTES = 4
/**
 * Below this the length of a string fits one byte in both formats, and a loop copies bytes faster
 * than Node.
 */
const SHORT_LENGTH = 64

/** The global is a getter, which would be called for each payload. */
const { Buffer } = globalThis
const scratch = new DataView(new ArrayBuffer(8))

/**
 * The class that Node's `subarray` uses. It saves a call into C++ with which `Buffer.from` examines
 * its argument.
 */
const Species = Reflect.get(Buffer, Symbol.species) as new (
  slab: ArrayBuffer,
  start: number,
  length: number,
) => Buffer
const bufferOver = (slab: ArrayBuffer, start: number, length: number): Buffer =>
  Object.is(Species, Buffer) ? Buffer.from(slab, start, length) : new Species(slab, start, length)

export type Write = (writer: ByteWriter, value: unknown) => void

/** `take` returns a Buffer of that length. */
export interface Memory {
  take(length: number): Buffer
}

/**
 * Writes the primitives of Avro and Protobuf. Payloads follow each other in a slab, so a finished
 * one is neither allocated nor copied.
 */
export class ByteWriter {
  depth = 0
  isInUse = false
  /** Avro: the value passes through, so what the reader's schema has hidden is written again. */
  isRestoring = false
  /** The slab, its size, and the position in it. They are public for generated code. */
  bytes = Buffer.alloc(0)
  view = new DataView(this.bytes.buffer)
  capacity = 0
  at = 0
  /** Never read; see `#grow`. */
  ballast: unknown
  #slab = this.bytes.buffer
  /** The start of the current payload. */
  #start = 0

  /** The size of the current payload. A smaller value discards its end. */
  get length(): number {
    return this.at - this.#start
  }

  set length(length: number) {
    this.at = this.#start + length
  }

  /** A view of what was written since the payload had this length. */
  since(length: number): Buffer {
    return this.bytes.subarray(this.#start + length, this.at)
  }

  /** Returns the current payload and begins the next. */
  finish(): Buffer {
    const payload = bufferOver(this.#slab, this.#start, this.at - this.#start)
    this.#start = this.at
    return payload
  }

  /** Returns a copy of the current payload in memory of the caller. */
  copyInto(memory: Memory): Buffer {
    const { bytes, at } = this
    const start = this.#start
    const copy = memory.take(at - start)
    if (at - start >= SHORT_LENGTH) bytes.copy(copy, 0, start, at)
    else for (let index = start; index < at; index++) copy[index - start] = bytes[index] as number
    return copy
  }

  /** Begins a record or message. The caller decrements `depth` at its end. */
  enter(): void {
    if (++this.depth > MAX_DEPTH)
      fail(`the value contains itself or is nested more than ${MAX_DEPTH} levels deep`)
  }

  byte(value: number): void {
    this.reserve(1).setUint8(this.at++, value)
  }

  uint32(value: number): void {
    const view = this.reserve(5)
    let at = this.at
    for (; value >>> 7 !== 0; value >>>= 7) view.setUint8(at++, value | 0x80)
    view.setUint8(at, value)
    this.at = at + 1
  }

  zigzag32(value: number): void {
    this.uint32((value << 1) ^ (value >> 31))
  }

  varint64(value: bigint | number): void {
    split(value)
    this.at = putVarint(
      this.reserve(10),
      this.at,
      scratch.getInt32(0, true),
      scratch.getInt32(4, true),
    )
  }

  zigzag64(value: bigint | number): void {
    split(value)
    const low = scratch.getInt32(0, true)
    const high = scratch.getInt32(4, true)
    this.at = putVarint(
      this.reserve(10),
      this.at,
      (low << 1) ^ (high >> 31),
      ((high << 1) | (low >>> 31)) ^ (high >> 31),
    )
  }

  fixed32(value: number): void {
    this.reserve(4).setInt32(this.at, value, true)
    this.at += 4
  }

  fixed64(value: bigint | number): void {
    split(value)
    this.fixed32(scratch.getInt32(0, true))
    this.fixed32(scratch.getInt32(4, true))
  }

  float(value: number): void {
    this.reserve(4).setFloat32(this.at, value, true)
    this.at += 4
  }

  double(value: number): void {
    this.reserve(8).setFloat64(this.at, value, true)
    this.at += 8
  }

  raw(value: Uint8Array): void {
    const { length } = value
    this.reserve(length)
    const { bytes, at } = this
    if (length >= SHORT_LENGTH) bytes.set(value, at)
    else for (let index = 0; index < length; index++) bytes[at + index] = value[index] as number
    this.at = at + length
  }

  /** UTF-8 without a length. */
  text(value: string): void {
    this.reserve(value.length < SLAB_BYTES / 16 ? value.length * 3 : Buffer.byteLength(value))
    this.at += this.bytes.write(value, this.at)
  }

  /** UTF-8 after its length. Avro shifts the length by 1 (zigzag), Protobuf by 0. */
  string(value: string, lengthShift: 0 | 1): void {
    const { length } = value
    if (length < SHORT_LENGTH) {
      this.reserve(1 + length + SPARE_BYTES).setUint8(this.at, length << lengthShift)
      if (this.putAscii(this.at + 1, value)) {
        this.at += length + 1
        return
      }
    }
    if (!value.isWellFormed()) fail('the string has half of a surrogate pair, which UTF-8 lacks')
    this.uint32(Buffer.byteLength(value) << lengthShift)
    this.text(value)
  }

  /**
   * Copies a string, and returns whether it is ASCII. Needs room for its length and SPARE_BYTES.
   * The position stays.
   */
  putAscii(at: number, text: string): boolean {
    const { view } = this
    const { length } = text
    if (length >= NATIVE_LENGTH)
      return this.bytes.utf8Write(text, at, length + SPARE_BYTES) === length
    let bits = 0
    let done = 0
    // V8 compiles this loop and the two steps after it to fewer instructions than `for` loops.
    if (length > 3) {
      do {
        const first = text.charCodeAt(done)
        const second = text.charCodeAt(done + 1)
        const third = text.charCodeAt(done + 2)
        const fourth = text.charCodeAt(done + 3)
        bits |= first | second | third | fourth
        view.setInt32((at + done) | 0, first | (second << 8) | (third << 16) | (fourth << 24), true)
        done = (done + 4) | 0
      } while (done + 3 < length)
    }
    let rest = 0
    if ((length & 1) !== 0) bits |= rest = text.charCodeAt(length - 1)
    if ((length & 2) !== 0) {
      const first = text.charCodeAt(done)
      const second = text.charCodeAt(done + 1)
      bits |= first | second
      rest = first | (second << 8) | (rest << 16)
    }
    view.setInt32((at + done) | 0, rest, true)
    return bits < 0x80
  }

  /**
   * Begins a Protobuf field whose value follows its size, and returns the mark for `endField`.
   * Reserves one byte for the size.
   */
  beginField(tag: number): number {
    if (tag >>> 7 === 0) this.reserve(2).setUint8(this.at++, tag)
    else this.#longTag(tag)
    return ++this.at - this.#start
  }

  #longTag(tag: number): void {
    this.uint32(tag)
    this.reserve(1)
  }

  /** Writes the size, and moves the value if one byte is too little. */
  endField(mark: number): void {
    const size = this.length - mark
    if (size < 0x80) this.view.setUint8(this.at - size - 1, size)
    else this.#insertSize(mark, size)
  }

  #insertSize(mark: number, size: number): void {
    const extra = Math.floor((31 - Math.clz32(size)) / 7)
    // With these 5 bytes `uint32` does not change the slab while the position is in front of the
    // value.
    this.reserve(5)
    this.bytes.copyWithin(this.#start + mark + extra, this.#start + mark, this.at)
    this.length = mark - 1
    this.uint32(size)
    this.at += size
  }

  /** Makes room, which may move the current payload to a new slab. */
  reserve(size: number): DataView {
    if (this.at + size > this.capacity) this.#grow(size)
    return this.view
  }

  #grow(size: number): void {
    const bytes = Buffer.allocUnsafeSlow(SLAB_BYTES + 2 * this.length + size)
    this.at = this.bytes.copy(bytes, 0, this.#start, this.at)
    this.#start = 0
    this.bytes = bytes
    this.#slab = bytes.buffer
    this.view = new DataView(bytes.buffer)
    this.capacity = bytes.length
    // Slabs are outside V8's heap, and a young collection frees them. Without this weight on the
    // heap it would come so late that 64 MiB of them start a full collection, which took a third of
    // the CPU of a program that only serializes.
    // oxlint-disable-next-line unicorn/no-new-array -- `Array.from` would visit each element
    this.ballast = new Array(SLAB_BYTES / 8)
  }
}

/** Needs room for 10 bytes, and returns the position after the varint. */
function putVarint(view: DataView, at: number, low: number, high: number): number {
  // Timestamps and other large numbers begin with four full groups of seven bits.
  if ((high | (low >>> 28)) !== 0) {
    const groups =
      (low & 0xff) |
      ((low << 1) & 0xff_00) |
      ((low << 2) & 0xff_00_00) |
      ((low << 3) & 0xff_00_00_00)
    view.setInt32(at, groups | 0x80_80_80_80, true)
    at += 4
    low = (low >>> 28) | (high << 4)
    high >>>= 28
  }
  for (; (high | (low >>> 7)) !== 0; high >>>= 7) {
    view.setUint8(at++, low | 0x80)
    low = (low >>> 7) | (high << 25)
  }
  view.setUint8(at, low)
  return at + 1
}

/** As `putVarint`. The value must fit 64 bits. */
export function putBigint(view: DataView, at: number, value: bigint): number {
  scratch.setBigInt64(0, value, true)
  return putVarint(view, at, scratch.getInt32(0, true), scratch.getInt32(4, true))
}

/** Stores the 64 bits of a value in `scratch`. */
function split(value: bigint | number): void {
  if (typeof value === 'bigint') return scratch.setBigInt64(0, value, true)
  scratch.setInt32(0, value, true)
  scratch.setInt32(4, Math.floor(value / 2 ** 32), true)
}

const shared = new ByteWriter()

/**
 * Returns what `write` writes. A getter of the value may encode another value meanwhile, which then
 * gets its own writer. With `memory` the result is a copy in that, and leaves no garbage.
 */
export function written<T>(
  write: (writer: ByteWriter, value: T) => void,
  value: T,
  prefix?: Uint8Array,
  memory?: Memory,
): Buffer {
  const writer = shared.isInUse ? new ByteWriter() : shared
  writer.isInUse = true
  try {
    if (prefix !== undefined) writer.raw(prefix)
    write(writer, value)
    return memory === undefined ? writer.finish() : writer.copyInto(memory)
  } finally {
    writer.isInUse = false
    writer.length = writer.depth = 0
  }
}
