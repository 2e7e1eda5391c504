// Types as JSON Schema, with the keywords of Confluent's JsonSchemaConverter.
import { logicalNames } from '@samsa/values/types'
import type { DataType } from '@samsa/values/types'
import { documentText, entryOf, hasTextKeys } from './writing.ts'
import type { WriteOptions } from './writing.ts'

interface JsonSchemaOptions extends Pick<WriteOptions, 'defaultOf'> {
  /** Decimals are numbers and not base64. */
  readonly numericDecimals: boolean
  /** Whether objects allow properties that they do not list. */
  readonly open: boolean
  /** Each map is an object, whatever its keys, as in ksqlDB. */
  readonly hasObjectMaps?: boolean
  /** The keywords that come first. Their order is part of the text, which decides the schema id. */
  readonly firstKeywords?: readonly string[]
}

export function jsonSchemaText(root: DataType, options: JsonSchemaOptions): string {
  const first = Object.fromEntries(options.firstKeywords?.map((name) => [name, undefined]) ?? [])

  function buildShape(dataType: DataType, open: boolean): object {
    const { type } = dataType
    if (type === 'struct') {
      const properties = dataType.fields.map(({ name, schema }, index) => [
        name,
        build(schema, index),
      ])
      return {
        type: 'object',
        properties: Object.fromEntries(properties),
        additionalProperties: open ? undefined : false,
      }
    }
    if (type === 'array') return { type, items: build(dataType.items) }
    if (type === 'map')
      return options.hasObjectMaps === true || hasTextKeys(dataType)
        ? { type: 'object', 'connect.type': type, additionalProperties: build(dataType.values) }
        : { type: 'array', 'connect.type': type, items: buildShape(entryOf(dataType), true) }
    if (type === 'string' || type === 'boolean') return { type }
    const isNumeric = options.numericDecimals && dataType.name === logicalNames.decimal
    if (type === 'bytes' && !isNumeric) return { type: 'string', 'connect.type': type }
    return { type: type.startsWith('int') ? 'integer' : 'number', 'connect.type': type }
  }

  function build(type: DataType, index?: number): object {
    const document = {
      ...first,
      ...buildShape(type, options.open),
      title: type.name,
      description: type.doc,
      default: options.defaultOf?.(type),
      'connect.version': type.version,
      'connect.parameters': type.parameters,
    }
    const nullable = { ...first, oneOf: [{ type: 'null' }, document] }
    return { ...(type.optional ? nullable : document), 'connect.index': index }
  }

  return documentText(build(root))
}
