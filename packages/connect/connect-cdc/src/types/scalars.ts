// Mappings of numbers, text and bytes. The schema names are Debezium's.
import { Decimal, Schema, Struct } from '@samsa/connect'
import type { SchemaOptions } from '@samsa/connect'
import { PRECISION } from '@samsa/values/types'
import type { CaptureConfig } from '../settings.ts'
import type { ColumnType } from '../table.ts'

/** The options of a logical type, such as `data.Json`. */
export const named = (name: string, more?: SchemaOptions): SchemaOptions => ({
  name: `io.debezium.${name}`,
  version: 1,
  ...more,
})

/** A type whose zero is the value of `zeroText`. */
export const columnType = (
  schema: Schema,
  parse: ColumnType['parse'],
  zeroText = '0',
): ColumnType => ({
  schema,
  parse,
  zero: parse(zeroText),
})

/** Adds the check for the values that a type would change. */
export const lossy = (type: ColumnType, loss: NonNullable<ColumnType['loss']>): ColumnType => {
  const other = type.loss
  return { ...type, loss: other ? (text) => loss(text) ?? other(text) : loss }
}

/** `Number`, but several times faster for the digits of a text that was just decoded. */
export function parseInteger(text: string): number {
  if (text.length > 15) return Number(text)
  let value = 0
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - 48
    if (digit < 0 || digit > 9) return Number(text)
    value = value * 10 + digit
  }
  return value
}

const compare = (left: string, right: string): number => Number(BigInt(left) - BigInt(right))

export const int8: ColumnType = { ...columnType(Schema.int8(), parseInteger), compare }
export const int16: ColumnType = { ...int8, schema: Schema.int16() }
export const int32: ColumnType = { ...int8, schema: Schema.int32() }
export const int64: ColumnType = {
  ...columnType(Schema.int64(), (text) =>
    text.length < 16 ? parseInteger(text) : BigInt.asIntN(64, BigInt(text)),
  ),
  compare,
}
export const float32 = columnType(Schema.float32(), (text) => Math.fround(Number(text)))
export const float64 = columnType(Schema.float64(), Number)

export const textType = (options?: SchemaOptions): ColumnType =>
  columnType(Schema.string(options), (text) => text, '')

export function binaryType(config: CaptureConfig, bytesOf: (text: string) => Buffer): ColumnType {
  const mode = config['binary.handling.mode']
  if (mode === 'bytes') return columnType(Schema.bytes(), bytesOf, '')
  if (mode !== 'base64-url-safe')
    return columnType(Schema.string(), (text) => bytesOf(text).toString(mode), '')
  // Node's base64url has no padding, and Java's has.
  return columnType(
    Schema.string(),
    (text) => bytesOf(text).toString('base64').replaceAll('+', '-').replaceAll('/', '_'),
    '',
  )
}

/** The value has its least significant byte first. */
export const bitsSchema = (length: number): Schema =>
  Schema.bytes(named('data.Bits', { parameters: { length: `${length}` } }))

const specialDecimals = new Map([
  ['NaN', 'NAN'],
  ['Infinity', 'POSITIVE_INFINITY'],
  ['-Infinity', 'NEGATIVE_INFINITY'],
])

const variableDecimal = Schema.struct(
  { scale: Schema.int32(), value: Schema.bytes() },
  named('data.VariableScaleDecimal', { doc: 'Variable scaled decimal' }),
)

function parseVariableDecimal(text: string): Struct | null {
  const decimal = Decimal.tryParse(text)
  return decimal ? new Struct(variableDecimal, [decimal.scale, decimal.toBytes()]) : null
}

/** NaN and the infinities end with a letter. */
const decimalLoss = (text: string): string | undefined =>
  text.charCodeAt(text.length - 1) > 57
    ? `${text}, which a decimal cannot hold without decimal.handling.mode=string`
    : undefined

/** Without a scale, each value has its own. */
export function decimalType(
  mode: CaptureConfig['decimal.handling.mode'],
  scale?: number,
  precision?: number,
): ColumnType {
  if (mode === 'double') return float64
  if (mode === 'string') {
    const scaled = (text: string): string =>
      scale === undefined ? text : Decimal.parse(text).withScale(scale).toPlainString()
    return columnType(Schema.string(), (text) => specialDecimals.get(text) ?? scaled(text))
  }
  if (scale === undefined)
    return { ...columnType(variableDecimal, parseVariableDecimal), loss: decimalLoss }
  const parameters = precision === undefined ? {} : { [PRECISION]: `${precision}` }
  const parse = (text: string): Decimal | null => Decimal.tryParse(text)?.withScale(scale) ?? null
  return { ...columnType(Schema.decimal(scale, { parameters }), parse), loss: decimalLoss }
}
