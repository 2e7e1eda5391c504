// Writes values of a type as JSON, straight into bytes.
import { fail, SPARE_BYTES } from '@samsa/schema/values'
import type { ByteWriter } from '@samsa/schema/values'
import type { Field, SqlType } from '../types/sql-type.ts'
import { printDouble } from '../types/text.ts'
import type { Row, Value } from '../types/value.ts'
import { CLOSE_BRACE, CLOSE_BRACKET, OPEN_BRACE, OPEN_BRACKET, QUOTE } from './json-scanner.ts'
import { scalarPrinter } from './scalars.ts'

type WriteJson = (writer: ByteWriter, value: Value) => void

export interface JsonWriteOptions {
  /** Replaces the printer of a type. Its text is written as a string. */
  readonly textPrinter?: (type: SqlType) => ((value: Value) => string) | undefined
  /** Fields that are NULL are left out. */
  readonly omitsNull?: boolean
}

const COMMA = 0x2c
const COLON = 0x3a
const BACKSLASH = 0x5c
const POINT = 0x2e
const ZERO = 0x30
const NULL = Buffer.from('null')
/** Up to this length a loop copies a string faster than a call into Node. */
const SHORT_LENGTH = 64

export function jsonWriter(type: SqlType, options: JsonWriteOptions = {}): WriteJson {
  const write = presentWriter(type, options)
  return (writer, value) => (value === null ? writer.raw(NULL) : write(writer, value))
}

/** For values that are not NULL. */
function presentWriter(type: SqlType, options: JsonWriteOptions): WriteJson {
  const print =
    options.textPrinter?.(type) ?? (type.kind === 'BYTES' ? scalarPrinter(type) : undefined)
  if (print !== undefined) return (writer, value) => writeString(writer, print(value))
  switch (type.kind) {
    case 'STRING':
      return writeString as WriteJson
    case 'DOUBLE':
      return writeDouble as WriteJson
    case 'ARRAY':
      return arrayWriter(jsonWriter(type.item, options))
    case 'MAP':
      return mapWriter(
        options.textPrinter?.(type.key) ?? scalarPrinter(type.key),
        jsonWriter(type.value, options),
      )
    case 'STRUCT':
      return structWriter(type.fields, options)
    case 'BOOLEAN':
    case 'DECIMAL': {
      const printToken = scalarPrinter(type)
      return (writer, value) => writeAscii(writer, printToken(value))
    }
    default:
      return writeWholeNumber as WriteJson
  }
}

function writeAscii(writer: ByteWriter, text: string): void {
  writer.reserve(text.length + SPARE_BYTES)
  writer.putAscii(writer.at, text)
  writer.at += text.length
}

function writeString(writer: ByteWriter, text: string): void {
  const { length } = text
  if (length > SHORT_LENGTH) return writer.text(JSON.stringify(text))
  writer.reserve(length + 2)
  const { bytes, at } = writer
  for (let index = 0; index < length; index++) {
    const code = text.charCodeAt(index)
    const isPlain = (code - 0x20) >>> 0 < 0x60 && code !== QUOTE && code !== BACKSLASH
    if (!isPlain) return writer.text(JSON.stringify(text))
    bytes[at + 1 + index] = code
  }
  bytes[at] = bytes[at + 1 + length] = QUOTE
  writer.at = at + length + 2
}

/** JSON has no NaN and no infinities, so they are strings. */
function writeDouble(writer: ByteWriter, value: number): void {
  const hundredths = Math.round(value * 100)
  // Prices and the like, whose shortest spelling needs no search.
  const isAmount = hundredths > 0 && hundredths < 1e9 && hundredths / 100 === value
  if (isAmount) {
    const fraction = hundredths % 100
    writeWholeNumber(writer, (hundredths - fraction) / 100)
    writer.byte(POINT)
    writer.byte(ZERO + Math.floor(fraction / 10))
    if (fraction % 10 !== 0) writer.byte(ZERO + (fraction % 10))
  } else if (Number.isFinite(value)) writeAscii(writer, printDouble(value))
  else writeString(writer, String(value))
}

function writeWholeNumber(writer: ByteWriter, value: number | bigint): void {
  if (typeof value !== 'number' || value >>> 0 !== value) return writeAscii(writer, String(value))
  let digits = 1
  for (let power = 10; power <= value; power *= 10) digits++
  writer.reserve(digits)
  const { bytes, at } = writer
  for (let index = digits - 1, rest = value; index >= 0; index--, rest = (rest / 10) >>> 0)
    bytes[at + index] = ZERO + (rest % 10)
  writer.at = at + digits
}

function arrayWriter(writeItem: WriteJson): WriteJson {
  return (writer, value) => {
    const items = value as Row
    writer.byte(OPEN_BRACKET)
    for (let index = 0; index < items.length; index++) {
      if (index > 0) writer.byte(COMMA)
      writeItem(writer, items[index] ?? null)
    }
    writer.byte(CLOSE_BRACKET)
  }
}

function mapWriter(printKey: (key: Value) => string, writeValue: WriteJson): WriteJson {
  return (writer, value) => {
    let count = 0
    writer.byte(OPEN_BRACE)
    for (const [key, item] of value as ReadonlyMap<Value, Value>) {
      if (count++ > 0) writer.byte(COMMA)
      writeString(writer, key === null ? fail('JSON cannot have NULL as a key') : printKey(key))
      writer.byte(COLON)
      writeValue(writer, item)
    }
    writer.byte(CLOSE_BRACE)
  }
}

function structWriter(fields: readonly Field[], options: JsonWriteOptions): WriteJson {
  const writes = fields.map(({ type }) => presentWriter(type, options))
  const leads = fields.map(({ name }) => Buffer.from(`,${JSON.stringify(name)}:`))
  const firstLeads = leads.map((lead) => lead.subarray(1))
  const { omitsNull = false } = options
  return (writer, value) => {
    let nextLeads = firstLeads
    writer.byte(OPEN_BRACE)
    for (let index = 0; index < writes.length; index++) {
      const field = (value as Row)[index] ?? null
      if (field === null && omitsNull) continue
      writer.raw(nextLeads[index]!)
      nextLeads = leads
      if (field === null) writer.raw(NULL)
      else writes[index]!(writer, field)
    }
    writer.byte(CLOSE_BRACE)
  }
}
