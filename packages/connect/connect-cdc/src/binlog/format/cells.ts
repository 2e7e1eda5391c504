// The values in row events. Each becomes the text that a query would return, and bytes become
// hexadecimal.
import { inflateRawSync, inflateSync } from 'node:zlib'
import { integerText, uuidText } from '@samsa/stdx'
import { isUnsigned } from '../ddl/column.ts'
import type { ColumnDefinition } from '../ddl/column.ts'
import { decoderFor } from './charsets.ts'
import { FieldType } from './codes.ts'
import { Cursor } from './cursor.ts'
import { jsonText } from './json.ts'
import { decimalReader, readDate, readDateTime, readTime, readTimestamp } from './numbers.ts'

export type CellReader = (input: Cursor) => string
type ContentReader = (input: Cursor, length: number) => string

/** Throws a RangeError for an unknown character set. */
function textReader(charset = 'utf8'): ContentReader {
  if (charset.startsWith('utf8')) return (input, length) => input.text(length)
  if (charset === 'utf32')
    return (input, length) =>
      Array.from({ length: length / 4 }, () => String.fromCodePoint(input.bigEndian(4))).join('')
  const decode = decoderFor(charset)
  return (input, length) => decode(input.slice(length))
}

/** A value after its length. The log omits the zero bytes at the end of a value of `fixedBytes`. */
function sizedReader(
  { kind, charset }: ColumnDefinition,
  lengthBytes: number,
  fixedBytes = 0,
): CellReader {
  if (kind === 'text' || kind === 'json') {
    const read = textReader(charset)
    return (input) => read(input, input.uint(lengthBytes))
  }
  const hex: CellReader = (input) =>
    input.text(input.uint(lengthBytes), 'hex').padEnd(fixedBytes * 2, '0')
  return kind === 'uuid' ? (input) => uuidText(hex(input)) : hex
}

/**
 * MariaDB's COMPRESSED columns. The first byte is 0 for a plain value. Otherwise it has a flag for
 * raw deflate, and the size of a length.
 */
function compressedReader({ kind, charset }: ColumnDefinition, lengthBytes: number): CellReader {
  const read = textReader(kind === 'binary' ? undefined : charset)
  return (input) => {
    const stored = input.slice(input.uint(lengthBytes))
    const header = stored[0] ?? 0
    const content = stored.subarray(1 + (header & 7))
    const bytes =
      header === 0 ? content : header & 8 ? inflateRawSync(content) : inflateSync(content)
    return kind === 'binary' ? bytes.toString('hex') : read(new Cursor(bytes), bytes.length)
  }
}

/**
 * CHAR, BINARY, ENUM and SET share a type. Two bits of the real type hold the high bits of the
 * length.
 */
function fixedReader(column: ColumnDefinition, realType: number, length: number): CellReader {
  const { labels = [] } = column
  if (realType === FieldType.enum) return (input) => labels[input.uint(length) - 1] ?? ''
  if (realType === FieldType.set) {
    return (input) => {
      const start = input.skip(length)
      return labels.filter((_, index) => hasBit(input.bytes, start, index)).join(',')
    }
  }
  const maxBytes = ((~realType & 0x30) << 4) + length
  return sizedReader(column, maxBytes > 255 ? 2 : 1, maxBytes)
}

export const hasBit = (bytes: Buffer, start: number, index: number): boolean =>
  ((bytes[start + (index >> 3)] ?? 0) & (1 << (index & 7))) !== 0

function integerReader(column: ColumnDefinition, length: number): CellReader {
  if (length === 8)
    return isUnsigned(column)
      ? (input) => `${input.uint64()}`
      : (input) => `${input.bytes.readBigInt64LE(input.skip(8))}`
  if (isUnsigned(column)) return (input) => integerText(input.uint(length))
  return (input) => integerText(input.bytes.readIntLE(input.skip(length), length))
}

function floatReader(column: ColumnDefinition, length: number): CellReader {
  return (input) => {
    const value =
      length === 4
        ? input.bytes.readFloatLE(input.skip(4))
        : input.bytes.readDoubleLE(input.skip(8))
    return column.scale === undefined ? `${value}` : value.toFixed(column.scale)
  }
}

function withParameter(read: ContentReader, parameter: number): CellReader {
  return (input) => read(input, parameter)
}

/**
 * Takes the parameters of the type from the `metadata` of a table map. Throws a RangeError for a
 * type that it cannot read.
 */
export function cellReader(type: number, metadata: Cursor, column: ColumnDefinition): CellReader {
  switch (type) {
    case FieldType.tiny:
      return integerReader(column, 1)
    case FieldType.short:
      return integerReader(column, 2)
    case FieldType.int24:
      return integerReader(column, 3)
    case FieldType.long:
      return integerReader(column, 4)
    case FieldType.longLong:
      return integerReader(column, 8)
    case FieldType.float:
    case FieldType.double:
      return floatReader(column, metadata.uint(1))
    case FieldType.decimal: {
      const precision = metadata.uint(1)
      const scale = metadata.uint(1)
      return decimalReader(precision, scale)
    }
    case FieldType.year:
      return (input) => `${1900 + input.uint(1)}`.replace('1900', '0000')
    case FieldType.date:
      return readDate
    case FieldType.time:
      return withParameter(readTime, metadata.uint(1))
    case FieldType.dateTime:
      return withParameter(readDateTime, metadata.uint(1))
    case FieldType.timestamp:
      return withParameter(readTimestamp, metadata.uint(1))
    case FieldType.bit: {
      const extraBits = metadata.uint(1)
      const wholeBytes = metadata.uint(1)
      const length = extraBits > 0 ? wholeBytes + 1 : wholeBytes
      return (input) => input.text(length, 'hex')
    }
    case FieldType.string: {
      const realType = metadata.uint(1)
      const length = metadata.uint(1)
      return fixedReader(column, realType, length)
    }
    case FieldType.varchar:
      return sizedReader(column, metadata.uint(2) > 255 ? 2 : 1)
    case FieldType.blob:
    case FieldType.geometry:
    case FieldType.vector:
      return sizedReader(column, metadata.uint(1))
    case FieldType.compressedVarchar:
      return compressedReader(column, metadata.uint(2) > 255 ? 2 : 1)
    case FieldType.compressedBlob:
      return compressedReader(column, metadata.uint(1))
    case FieldType.json: {
      const lengthBytes = metadata.uint(1)
      return (input) => jsonText(input.slice(input.uint(lengthBytes)))
    }
    default:
      throw new RangeError(
        `the column ${column.name} has the unsupported type ${type}, such as a time of MySQL 5.5`,
      )
  }
}
