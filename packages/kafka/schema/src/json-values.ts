// The reverse of `printJson`: strings become bytes, Dates and numbers where the schema expects
// them. The encoder checks the result.
import { isPlainObject, mapValues } from '@samsa/stdx'
import { unwrapOptional } from './avro/types.ts'
import type { AvroType } from './avro/types.ts'
import { createConversion } from './codec/avro-logical.ts'
import { findMessage } from './codec/message-indexes.ts'
import { fail } from './codec/value-error.ts'
import type { ProtoField } from './protobuf/types.ts'
import type { Schema } from './schema.ts'

/** Throws an InvalidValueError. */
export function valueOfJson(schema: Schema, json: unknown, messageName?: string): unknown {
  if (schema.type === 'JSON') return json
  return schema.type === 'AVRO'
    ? avroValue(schema.root, json)
    : protobufValue(findMessage(schema, messageName).message, json)
}

function avroValue(type: AvroType, json: unknown): unknown {
  if (type.kind === 'union') {
    const fitting = type.branches.filter((branch) => fits(branch, json))
    const branch =
      unwrapOptional(type)?.branch ??
      fitting.find(({ kind }) => kind === 'string') ??
      fitting[0] ??
      type.branches.find(({ kind }) => kind === 'record')
    return branch === undefined ? json : avroValue(branch, json)
  }
  const logical = createConversion(type)?.valueType
  if (logical === 'string') return typeof json === 'number' ? String(json) : json
  if (logical === 'bigint' && typeof json === 'string') return fineTime(type, json)
  if (logical !== undefined) {
    const isEpochMs = typeof json === 'number' && type.kind === 'long' && logical === 'Date'
    return typeof json === 'string' || isEpochMs ? new Date(json) : json
  }
  if (type.kind === 'array' && Array.isArray(json))
    return json.map((item) => avroValue(type.items, item))
  if (type.kind === 'map' && isPlainObject(json))
    return mapValues(json, (item) => avroValue(type.values, item))
  if (type.kind !== 'record' || !isPlainObject(json)) return scalar(type.kind, json)
  // The encoder would drop a misspelt field.
  const typeOf = (name: string): AvroType =>
    type.fields.find((field) => field.name === name)?.type ??
    fail(`${type.name} has no field ${name}`)
  return mapValues(json, (item, name) => (name === '$type' ? item : avroValue(typeOf(name), item)))
}

/** A timestamp in micros or nanos keeps the digits below a millisecond, which a Date would drop. */
function fineTime(type: Exclude<AvroType, { kind: 'union' }>, text: string): unknown {
  const [date, name] = [new Date(text), type.properties.get('logicalType')]
  const fine = /\.\d{3}(\d*[1-9])/.exec(text)?.[1]
  if (fine === undefined || Number.isNaN(date.getTime())) return date
  const digits = typeof name === 'string' && name.endsWith('nanos') ? 6 : 3
  if (fine.length > digits) fail(`the time has more than ${digits + 3} digits after the second`)
  return BigInt(date.getTime()) * 10n ** BigInt(digits) + BigInt(fine.padEnd(digits, '0'))
}

function fits(type: AvroType, json: unknown): boolean {
  if (Array.isArray(json)) return type.kind === 'array'
  if (isPlainObject(json)) {
    if ('$type' in json) return 'name' in type && type.name === json['$type']
    return (
      type.kind === 'map' ||
      (type.kind === 'record' &&
        Object.keys(json).every((key) => type.fields.some(({ name }) => name === key)))
    )
  }
  if (typeof json !== 'string') return false
  if (type.kind === 'enum') return type.symbols.includes(json)
  return (
    createConversion(type)?.valueType !== undefined ||
    ['string', 'bytes', 'fixed'].includes(type.kind) ||
    scalar(type.kind, json) !== json
  )
}

function protobufValue(type: ProtoField['type'], json: unknown): unknown {
  if (typeof type === 'string') return scalar(type, json)
  if (type.name === 'google.protobuf.Timestamp' && typeof json === 'string') return new Date(json)
  if (type.kind === 'enum' || !isPlainObject(json)) return json
  return mapValues(json, (given, name) => {
    const field = type.fields.find((candidate) => candidate.name === name)
    if (field === undefined) return given
    const convert = (item: unknown): unknown => protobufValue(field.type, item)
    if (Array.isArray(given)) return given.map(convert)
    return field.cardinality === 'map' && isPlainObject(given)
      ? mapValues(given, convert)
      : convert(given)
  })
}

function scalar(kind: string, json: unknown): unknown {
  if (kind === 'float' || kind === 'double') {
    const isNamed = json === 'NaN' || json === 'Infinity' || json === '-Infinity'
    return typeof json === 'bigint' || isNamed ? Number(json) : json
  }
  const isBinary = kind === 'bytes' || kind === 'fixed'
  return typeof json === 'string' && isBinary ? bytesOf(json) : json
}

function bytesOf(base64: string): Buffer {
  const text = base64.replace(/\s/g, '')
  return /^[\w+/-]*={0,2}$/.test(text)
    ? Buffer.from(text, 'base64')
    : fail('bytes must be given as base64')
}
