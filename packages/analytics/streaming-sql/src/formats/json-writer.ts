// Writes values of a type as JSON, straight into bytes.
import { javaDouble } from '@samsa/values/decimal'
import { fail } from '@samsa/values/errors'
import { jsonLabel, JsonOutput } from '@samsa/values/json'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Long, Row, Value } from '../types/value.ts'
import { scalarPrinter } from './scalars.ts'

type WriteJson = (out: JsonOutput, value: Value) => void

export interface JsonWriteOptions {
  /** Replaces the printer of a type. Its text is written as a string. */
  readonly textPrinter?: (type: SqlType) => ((value: Value) => string) | undefined
  /** Fields that are NULL are left out. */
  readonly omitsNull?: boolean
  /** Comes before each value. */
  readonly prefix?: Buffer
}

const output = new JsonOutput()

/** The function returns new bytes, which it takes from `memory` if that is given. */
export function jsonWriter(
  type: SqlType,
  options: JsonWriteOptions = {},
): (value: Value, memory?: { take(length: number): Buffer }) => Buffer {
  const write = nullableWriter(type, options)
  const { prefix } = options
  return (value, memory) => {
    output.clear()
    if (prefix !== undefined) output.encoded(prefix)
    write(output, value)
    return output.copy(memory)
  }
}

function nullableWriter(type: SqlType, options: JsonWriteOptions): WriteJson {
  const write = presentWriter(type, options)
  return (out, value) => (value === null ? out.ascii('null') : write(out, value))
}

/** For values that are not NULL. */
function presentWriter(type: SqlType, options: JsonWriteOptions): WriteJson {
  const print =
    options.textPrinter?.(type) ?? (type.kind === 'BYTES' ? scalarPrinter(type) : undefined)
  if (print !== undefined) return (out, value) => out.string(print(value))
  switch (type.kind) {
    case 'STRING':
      return (out, value) => out.string(value as string)
    case 'DOUBLE':
      return writeDouble as WriteJson
    case 'ARRAY':
      return arrayWriter(nullableWriter(type.item, options))
    case 'MAP':
      return mapWriter(
        options.textPrinter?.(type.key) ?? scalarPrinter(type.key),
        nullableWriter(type.value, options),
      )
    case 'STRUCT':
      return structWriter(type.fields, options)
    case 'BOOLEAN':
    case 'DECIMAL': {
      const printToken = scalarPrinter(type)
      return (out, value) => out.ascii(printToken(value))
    }
    default:
      return (out, value) => out.integer(value as Long)
  }
}

/** JSON has no NaN and no infinities, so they are strings. */
function writeDouble(out: JsonOutput, value: number): void {
  const hundredths = Math.round(value * 100)
  // Prices and the like, whose shortest spelling needs no search.
  const isAmount = hundredths > 0 && hundredths < 1e9 && hundredths / 100 === value
  if (isAmount) {
    const fraction = hundredths % 100
    out.integer((hundredths - fraction) / 100)
    out.ascii(fraction > 0 && fraction < 10 ? '.0' : '.')
    out.integer(fraction % 10 === 0 ? fraction / 10 : fraction)
  } else if (Number.isFinite(value)) out.ascii(javaDouble(value))
  else out.string(String(value))
}

function arrayWriter(writeItem: WriteJson): WriteJson {
  return (out, value) => {
    const items = value as Row
    out.ascii('[')
    for (let index = 0; index < items.length; index++) {
      if (index > 0) out.ascii(',')
      writeItem(out, items[index] ?? null)
    }
    out.ascii(']')
  }
}

function mapWriter(printKey: (key: Value) => string, writeValue: WriteJson): WriteJson {
  return (out, value) => {
    let count = 0
    out.ascii('{')
    for (const [key, item] of value as ReadonlyMap<Value, Value>) {
      if (count++ > 0) out.ascii(',')
      out.string(key === null ? fail('JSON cannot have NULL as a key') : printKey(key))
      out.ascii(':')
      writeValue(out, item)
    }
    out.ascii('}')
  }
}

function structWriter(fields: readonly Field[], options: JsonWriteOptions): WriteJson {
  const writes = fields.map(({ type }) => presentWriter(type, options))
  const leads = fields.map(({ name }) => jsonLabel(`,${JSON.stringify(name)}:`))
  const firstLeads = fields.map(({ name }) => jsonLabel(`${JSON.stringify(name)}:`))
  const { omitsNull = false } = options
  return (out, value) => {
    let nextLeads = firstLeads
    out.ascii('{')
    for (let index = 0; index < writes.length; index++) {
      const field = (value as Row)[index] ?? null
      if (field === null && omitsNull) continue
      out.label(nextLeads[index]!)
      nextLeads = leads
      if (field === null) out.ascii('null')
      else writes[index]!(out, field)
    }
    out.ascii('}')
  }
}
