import { isUtf8 } from 'node:buffer'
import { defineHeaderConverter } from '../api/converter.ts'
import { classOf, fits } from '../data/checks.ts'
import { DataError } from '../data/errors.ts'
import { Schema } from '../data/schema.ts'
import type { NumberType } from '../data/schema.ts'
import { sized, typeOf, unsized } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import { literalText } from '../text/display.ts'
import { parseLiteral } from '../text/literal.ts'
import { NOTHING, universalConverter } from './plugin.ts'

const optional = { optional: true }

function numberConverter(
  name: string,
  type: NumberType,
  size: number,
  format: 'Int16' | 'Int32' | 'BigInt64' | 'Float' | 'Double',
) {
  const schema = Schema[type](optional)
  return universalConverter(`converters.${name}Converter`, {}, () => ({
    write(given, value) {
      if (value === null) return null
      const typed = sized(given?.type, value)
      const number = unsized(value)
      if (typeof number === 'object' || typeOf(typed) !== type || !fits(schema, number))
        throw new DataError(
          `Failed to serialize to ${name.toLowerCase()} (was class ${classOf(typed)}): `,
        )
      const bytes = Buffer.allocUnsafe(size)
      if (format === 'BigInt64') bytes.writeBigInt64BE(BigInt(number))
      else bytes[`write${format}BE`](Number(number))
      return bytes
    },
    read(bytes) {
      if (bytes === null || bytes.length === size)
        return { schema, value: bytes && bytes[`read${format}BE`]() }
      throw new DataError(`Failed to deserialize ${name.toLowerCase()}: `, {
        cause: new RangeError(`Expected ${size} bytes, not ${bytes.length}`),
      })
    },
  }))
}

export const numberConverters = [
  numberConverter('Short', 'int16', 2, 'Int16'),
  numberConverter('Integer', 'int32', 4, 'Int32'),
  numberConverter('Long', 'int64', 8, 'BigInt64'),
  numberConverter('Float', 'float32', 4, 'Float'),
  numberConverter('Double', 'float64', 8, 'Double'),
].flat()

function rejection(
  converter: string,
  expected: Schema,
  given: Schema | null,
  value: Value,
): DataError {
  if (given !== null && given.type !== expected.type)
    return new DataError(`Invalid schema type for ${converter}: ${given.type.toUpperCase()}`)
  return new DataError(
    `${converter} is not compatible with objects of type class ${classOf(value)}`,
  )
}

export const booleanConverter = universalConverter('converters.BooleanConverter', {}, () => {
  const schema = Schema.boolean(optional)
  return {
    write(given, value) {
      const isBoolean = value === null || typeof value === 'boolean'
      if ((given ?? schema).type !== 'boolean' || !isBoolean)
        throw rejection('BooleanConverter', schema, given, value)
      return value === null ? null : Uint8Array.of(Number(value))
    },
    read(bytes) {
      if (bytes === null) return { schema, value: null }
      if (bytes.length === 1 && bytes[0]! <= 1) return { schema, value: bytes[0] === 1 }
      throw new DataError('Failed to deserialize boolean: ', {
        cause: new RangeError('A boolean is one byte, 0 or 1'),
      })
    },
  }
})

export const byteArrayConverter = universalConverter('converters.ByteArrayConverter', {}, () => {
  const schema = Schema.bytes(optional)
  return {
    write(given, value) {
      const isBytes = value === null || value instanceof Uint8Array
      if ((given ?? schema).type === 'bytes' && isBytes) return value
      throw rejection('ByteArrayConverter', schema, given, value)
    },
    read: (value) => ({ schema, value }),
  }
})

export const simpleHeaderConverter = defineHeaderConverter({
  className: 'org.apache.kafka.connect.storage.SimpleHeaderConverter',
  settings: {},
  create: () => ({
    write: (schema, value) => (value === null ? null : literalText(value, schema)),
    read(bytes) {
      if (bytes === null) return NOTHING
      if (!isUtf8(bytes)) return { schema: Schema.bytes(), value: bytes }
      const text = bytes.toString()
      // The value null would be written back as a header without a value.
      return text === 'null' ? { schema: Schema.string(), value: text } : parseLiteral(text)
    },
  }),
})
