import { DAY_MS, Decimal, fromJsonText, isList, toJsonText, unsized } from '@samsa/connect'
import type { Schema, Value } from '@samsa/connect'
import { unlessThrown } from '@samsa/stdx'
import { readBytes } from '@samsa/values/types'
import { namesIn } from './changes.ts'

const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/

/**
 * What Apache Iceberg's sink takes a value for if its column has another type. Undefined if it
 * takes it for nothing. That sink also cuts and rounds numbers, which this one never does.
 */
export function coerce(type: string, given: Value, schema: Schema | null): Value | undefined {
  const value = unsized(given)
  if (typeof value === 'string') return fromText(type, value)
  if (type === 'string') {
    if (value instanceof Decimal) return value.toJavaString()
    const isNested = isList(value) || namesIn(value) !== undefined
    return isNested ? toJsonText(schema, value) : undefined
  }
  // A schema with a name can have another unit.
  if (schema?.name !== undefined || !isInteger(value)) return undefined
  if (type === 'date') return new Date(Number(value) * DAY_MS)
  return type.startsWith('time') ? new Date(Number(value)) : undefined
}

const isInteger = (value: Value): boolean => typeof value === 'bigint' || Number.isInteger(value)

function fromText(type: string, text: string): Value | undefined {
  if (['int', 'long', 'float', 'double'].includes(type))
    return NUMBER.test(text) ? fromJsonText(text) : undefined
  if (type === 'boolean') return /^(true|false)$/i.test(text) ? /^t/i.test(text) : undefined
  if (type === 'time') return `1970-01-01T${text}`
  const isBinary = type === 'binary' || type.startsWith('fixed')
  return isBinary ? unlessThrown(() => readBytes(text)) : undefined
}
