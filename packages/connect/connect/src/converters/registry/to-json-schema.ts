// Connect schemas as JSON Schema, with the keywords of Confluent's JsonSchemaConverter.
import { asBuffer } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { reviveNumbers } from '@samsa/values'
import { logicalNames } from '../../data/schema.ts'
import type { Schema } from '../../data/schema.ts'
import { floatText } from '../../text/float-text.ts'
import { toJsonText } from '../json/writer.ts'
import { documentText, exactNumber, hasTextKeys, jsonDefaultOf, plainWriter } from './mapping.ts'
import type { Outgoing, Plain, ToPlain } from './mapping.ts'

export interface JsonSchemaOptions {
  readonly numericDecimals: boolean
  /** Whether objects allow properties that they do not list. */
  readonly open: boolean
}

export function jsonSchemaMapping(
  root: Schema | null,
  { numericDecimals, open }: JsonSchemaOptions,
  useDefaults: boolean,
): Outgoing {
  if (root === null)
    return { text: '{}', toPlain: (value) => parseExactly(toJsonText(null, value), exactNumber) }
  const isNumeric = (schema: Schema): boolean =>
    numericDecimals && schema.name === logicalNames.decimal
  const adapt = (schema: Schema, usual: ToPlain): ToPlain => {
    if (isNumeric(schema)) return (value) => exactNumber(value as Decimal)
    if (schema.type === 'float32')
      return (value) => toJsonFloat(Number(floatText('float32', value as number)))
    if (schema.type === 'float64') return (value) => toJsonFloat(value as number)
    return schema.type === 'bytes'
      ? (value) => asBuffer(usual(value) as Uint8Array).toString('base64')
      : usual
  }
  const writerOf = (schema: Schema): ToPlain => plainWriter(schema, { useDefaults, adapt })

  function buildShape(schema: Schema): Plain {
    switch (schema.type) {
      case 'struct': {
        const properties = Object.fromEntries(
          schema.fields.map((field) => [field.name, buildDocument(field.schema, field.index)]),
        )
        return { type: 'object', properties, additionalProperties: open ? undefined : false }
      }
      case 'array':
        return { type: 'array', items: buildDocument(schema.items) }
      case 'map':
        if (hasTextKeys(schema))
          return {
            type: 'object',
            'connect.type': 'map',
            additionalProperties: buildDocument(schema.values),
          }
        return {
          type: 'array',
          'connect.type': 'map',
          items: {
            type: 'object',
            properties: {
              key: buildDocument(schema.keys, 0),
              value: buildDocument(schema.values, 1),
            },
          },
        }
      case 'string':
      case 'boolean':
        return { type: schema.type }
      case 'bytes':
        return { type: isNumeric(schema) ? 'number' : 'string', 'connect.type': 'bytes' }
      default:
        return {
          type: schema.type.startsWith('int') ? 'integer' : 'number',
          'connect.type': schema.type,
        }
    }
  }

  function buildDocument(schema: Schema, index?: number): Plain {
    const { name, doc, version, parameters } = schema
    const defaultValue = jsonDefaultOf(schema)
    const document = {
      ...buildShape(schema),
      title: name,
      description: doc,
      default: defaultValue === null ? undefined : writerOf(schema)(defaultValue),
      'connect.version': version,
      'connect.parameters': parameters,
    }
    return {
      ...(schema.optional ? { oneOf: [{ type: 'null' }, document] } : document),
      'connect.index': index,
    }
  }

  return { text: documentText(buildDocument(root)), toPlain: writerOf(root) }
}

/** `JSON.stringify` would write NaN and the infinities as null, and drop the sign of zero. */
function toJsonFloat(number: number): unknown {
  if (Object.is(number, -0)) return exactNumber('-0.0')
  return Number.isFinite(number) ? number : String(number)
}

/** `JSON.parse`, except that a number whose text a double would change is passed to `keep`. */
export function parseExactly(text: string, keep = (number: Decimal): unknown => number): unknown {
  return reviveNumbers(text, (source, value) =>
    value !== 0 && String(value) !== source ? keep(Decimal.parse(source)) : value,
  )
}
