// MySQL's binary JSON as text. The format is described in the server's documentation of
// json_binary.h.
import { floatText } from '@samsa/connect'
import { padded } from '@samsa/values/time'
import { FieldType } from './codes.ts'
import { Cursor } from './cursor.ts'
import { clockText, dateTimeText, decimalReader } from './numbers.ts'

const JsonType = {
  largeArray: 3,
  literal: 4,
  int16: 5,
  uint16: 6,
  int32: 7,
  uint32: 8,
  int64: 9,
  uint64: 10,
  double: 11,
  string: 12,
  opaque: 15,
}

function readLength(input: Cursor): number {
  const byte = input.uint(1)
  return byte < 128 ? byte : byte - 128 + readLength(input) * 128
}

/** A value of an SQL type. */
function readOpaque(outer: Cursor): string {
  const type = outer.uint(1)
  const input = new Cursor(outer.slice(readLength(outer)))
  if (type === FieldType.decimal) return decimalReader(input.uint(1), input.uint(1))(input)
  const temporal: number[] = [
    FieldType.date,
    FieldType.oldTime,
    FieldType.oldDateTime,
    FieldType.oldTimestamp,
  ]
  if (!temporal.includes(type)) return `"base64:type${type}:${input.bytes.toString('base64')}"`
  const signed = BigInt.asIntN(64, input.uint64())
  const amount = signed < 0n ? -signed : signed
  const whole = Number(amount >> 24n)
  const fraction = `.${padded(Number(amount & 0xff_ffffn), 6)}`
  if (type === FieldType.oldTime) return `"${signed < 0n ? '-' : ''}${clockText(whole)}${fraction}"`
  return `"${type === FieldType.date ? dateTimeText(whole).slice(0, 10) : dateTimeText(whole) + fraction}"`
}

/**
 * The types 0 to 3 are small and large objects, then small and large arrays. A value that fits
 * replaces its offset.
 */
function readContainer(input: Cursor, type: number): string {
  const [start, width, isObject] = [input.at, type % 2 === 1 ? 4 : 2, type < 2]
  const length = input.uint(width)
  input.skip(width)
  const follow = (): Cursor => new Cursor(input.bytes, start + input.uint(width))
  const keys = Array.from(
    { length: isObject ? length : 0 },
    () => `${JSON.stringify(follow().text(input.uint(2)))}:`,
  )
  const items = Array.from({ length }, (_, index) => {
    const itemType = input.uint(1)
    const isInline =
      itemType >= JsonType.literal && itemType <= (width === 4 ? JsonType.uint32 : JsonType.uint16)
    return (
      (keys[index] ?? '') +
      readValue(isInline ? new Cursor(input.slice(width)) : follow(), itemType)
    )
  })
  return isObject ? `{${items.join(',')}}` : `[${items.join(',')}]`
}

function readValue(input: Cursor, type: number): string {
  const { bytes, at } = input
  if (type <= JsonType.largeArray) return readContainer(input, type)
  if (type === JsonType.literal) return ['null', 'true', 'false'][input.uint(1)] ?? 'null'
  if (type === JsonType.int16 || type === JsonType.int32)
    return `${bytes.readIntLE(at, type === JsonType.int16 ? 2 : 4)}`
  if (type === JsonType.uint16 || type === JsonType.uint32)
    return `${input.uint(type === JsonType.uint16 ? 2 : 4)}`
  if (type === JsonType.int64) return `${bytes.readBigInt64LE(at)}`
  if (type === JsonType.uint64) return `${input.uint64()}`
  if (type === JsonType.double) return floatText('float64', bytes.readDoubleLE(at))
  if (type === JsonType.string) return JSON.stringify(input.text(readLength(input)))
  if (type === JsonType.opaque) return readOpaque(input)
  throw new RangeError(`the JSON type ${type} is unknown`)
}

/** A required column that was added to existing rows has no bytes. */
export const jsonText = (bytes: Buffer): string =>
  bytes[0] === undefined ? 'null' : readValue(new Cursor(bytes, 1), bytes[0])
