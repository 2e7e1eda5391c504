// Rows in stores and repartition topics. Each value is a tag and what the tag announces. State
// outlives upgrades, so tags can be added but never changed.
import { SPARE_BYTES } from '@samsa/schema/values'
import type { ByteWriter } from '@samsa/schema/values'
import type { Serde } from '@samsa/streams'
import { Decimal } from '@samsa/values/decimal'
import { fail } from '@samsa/values/errors'
import type { SqlType } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import { directSerde } from './direct-serde.ts'

const NULL = 0
const FALSE = 1
const TRUE = 2
const INT32 = 3
const FLOAT64 = 4
const INT64 = 5
/** These have a length or a count as their next value. */
const UTF8 = 6
/** For strings with half a surrogate pair, which UTF-8 would change. */
const UTF16 = 7
const BYTES = 8
const ARRAY = 9
const MAP = 10
/** The scale, and the unscaled number as a string. */
const DECIMAL = 11
/** From this tag on, the tag is a number: 0 to 111. */
const SMALL_NUMBER = 16
/** From this tag on, the tag is the length of ASCII: 0 to 127. */
const SHORT_ASCII = 128

/**
 * Returns a serde that needs no registry and changes no value. Equal rows have equal bytes. A row
 * that was written with fewer columns is read with NULL for the others.
 */
export function internalSerde(types: readonly SqlType[]): Serde<Row> {
  const nulls: Value[] = types.map(() => null)
  return directSerde(writeValues, (bytes, start, end) => {
    const row = nulls.slice()
    const input = new Input(bytes, start, end)
    for (let index = 0; index < row.length && input.hasMore; index++) row[index] = input.value()
    return row
  })
}

function writeValues(writer: ByteWriter, values: Row): void {
  for (let index = 0; index < values.length; index++) writeValue(writer, values[index] ?? null)
}

function writeValue(writer: ByteWriter, value: Value): void {
  if (typeof value === 'string') writeString(writer, value)
  else if (typeof value === 'number') writeNumber(writer, value)
  else if (value === null) writer.byte(NULL)
  else if (typeof value === 'boolean') writer.byte(value ? TRUE : FALSE)
  else if (typeof value === 'bigint') {
    writer.byte(INT64)
    writer.fixed64(value)
  } else writeObject(writer, value)
}

function writeNumber(writer: ByteWriter, value: number): void {
  if (!Object.is(value | 0, value)) {
    writer.byte(FLOAT64)
    // There are many NaNs, and this is always the same one.
    writer.double(Number.isNaN(value) ? NaN : value)
  } else if (value >= 0 && value < SHORT_ASCII - SMALL_NUMBER) writer.byte(SMALL_NUMBER + value)
  else {
    writer.byte(INT32)
    writer.fixed32(value)
  }
}

function writeString(writer: ByteWriter, text: string): void {
  const { length } = text
  if (length < SHORT_ASCII) {
    writer.reserve(1 + length + SPARE_BYTES).setUint8(writer.at, SHORT_ASCII + length)
    if (writer.putAscii(writer.at + 1, text)) {
      writer.at += 1 + length
      return
    }
  }
  if (!text.isWellFormed()) return writeBytes(writer, UTF16, Buffer.from(text, 'utf16le'))
  writeHead(writer, UTF8, Buffer.byteLength(text))
  writer.text(text)
}

function writeObject(writer: ByteWriter, value: Value & object): void {
  if (Array.isArray(value)) {
    writeHead(writer, ARRAY, value.length)
    writeValues(writer, value)
  } else if (value instanceof Decimal) {
    writeHead(writer, DECIMAL, value.scale)
    writeString(writer, String(value.unscaled))
  } else if (value instanceof Map) {
    writeHead(writer, MAP, value.size)
    for (const entry of value) writeValues(writer, entry)
  } else writeBytes(writer, BYTES, value as Buffer)
}

function writeHead(writer: ByteWriter, tag: number, size: number): void {
  writer.byte(tag)
  writeNumber(writer, size)
}

function writeBytes(writer: ByteWriter, tag: number, bytes: Buffer): void {
  writeHead(writer, tag, bytes.length)
  writer.raw(bytes)
}

class Input {
  readonly #bytes: Buffer
  readonly #end: number
  #at: number

  constructor(bytes: Buffer, start: number, end: number) {
    this.#bytes = bytes
    this.#at = start
    this.#end = end
  }

  get hasMore(): boolean {
    return this.#at < this.#end
  }

  value(): Value {
    const bytes = this.#bytes
    const tag = bytes[this.#take(1)]!
    if (tag >= SHORT_ASCII) return bytes.latin1Slice(this.#take(tag - SHORT_ASCII), this.#at)
    if (tag >= SMALL_NUMBER) return tag - SMALL_NUMBER
    if (tag === INT32) return bytes.readInt32LE(this.#take(4))
    if (tag === FLOAT64) return bytes.readDoubleLE(this.#take(8))
    return tag === NULL ? null : this.#rareValue(tag)
  }

  #rareValue(tag: number): Value {
    const bytes = this.#bytes
    switch (tag) {
      case FALSE:
      case TRUE:
        return tag === TRUE
      case INT64:
        return bytes.readBigInt64LE(this.#take(8))
      case UTF8:
        return bytes.utf8Slice(this.#take(this.#size()), this.#at)
      case UTF16:
        return bytes.toString('utf16le', this.#take(this.#size()), this.#at)
      case BYTES:
        return Buffer.from(bytes.subarray(this.#take(this.#size()), this.#at))
      case ARRAY: {
        const items: Value[] = []
        for (let left = this.#size(); left > 0; left--) items.push(this.value())
        return items
      }
      case MAP: {
        const entries = new Map<Value, Value>()
        for (let left = this.#size(); left > 0; left--) entries.set(this.value(), this.value())
        return entries
      }
      case DECIMAL: {
        const scale = this.value() as number
        return new Decimal(BigInt(this.value() as string), scale)
      }
      default:
        return fail(`a stored row has the unknown tag ${tag}`)
    }
  }

  #size(): number {
    const size = this.value()
    return typeof size === 'number' && size >= 0 ? size : fail('a stored row has an invalid size')
  }

  /** Consumes some bytes, and returns where they start. */
  #take(count: number): number {
    const start = this.#at
    this.#at += count
    return this.#at <= this.#end ? start : fail('a stored row ends too early')
  }
}
