// The schemas for columns. They are those that ksqlDB registers, so that its readers go on working
// and a key keeps its schema id. The names of ksqlDB and Kafka Connect in them are part of that.
import type { SchemaType } from '@samsa/schema'
import { avroSchemaText, jsonSchemaText, protobufSchemaText } from '@samsa/schema/types'
import { logicalNames, PRECISION } from '@samsa/values/types'
import type { DataType, ScalarType, StructType } from '@samsa/values/types'
import type { SqlType } from '../../types/sql-type.ts'
import { avroFieldName } from '../features.ts'
import type { Format } from '../format.ts'

export const AVRO_NAMESPACE = 'io.confluent.ksql.avro_schemas'

export function schemaTypeOf({ name }: Format): SchemaType {
  if (name === 'AVRO') return 'AVRO'
  return name === 'JSON_SR' ? 'JSON' : 'PROTOBUF'
}

/** The text of the schema for values of a type, which is a STRUCT unless it is unwrapped. */
export function ownSchema(format: Format, type: SqlType): string {
  const { schemaFullName, nullableRepresentation, isUnwrapped } = format
  if (format.name === 'AVRO') {
    const named = toDataType(type, schemaFullName ?? `${AVRO_NAMESPACE}.KsqlDataSourceSchema`)
    return avroSchemaText(named, { namesEntries: true })
  }
  if (format.name === 'JSON_SR') {
    const firstKeywords = ['connect.index', 'type', 'title', 'connect.version']
    const root = { ...toDataType(type), optional: isUnwrapped }
    return jsonSchemaText(root, {
      numericDecimals: true,
      open: true,
      hasObjectMaps: true,
      firstKeywords,
    })
  }
  const isUnnamed = schemaFullName === '' || schemaFullName?.startsWith('ConnectDefault') === true
  const message = { ...toDataType(type), name: isUnnamed ? undefined : schemaFullName }
  return protobufSchemaText(message as StructType, {
    nullables: NULLABLES[nullableRepresentation ?? 'NONE'],
    omitsNullsFields: true,
    relativeNames: true,
  })
}

const NULLABLES = { NONE: 'zero', OPTIONAL: 'label', WRAPPER: 'wrapper' } as const

const SCALARS: Partial<Record<SqlType['kind'], Omit<ScalarType, 'optional'>>> = {
  BOOLEAN: { type: 'boolean' },
  INTEGER: { type: 'int32' },
  BIGINT: { type: 'int64' },
  DOUBLE: { type: 'float64' },
  BYTES: { type: 'bytes' },
  DATE: { type: 'int32', name: logicalNames.date, version: 1 },
  TIME: { type: 'int32', name: logicalNames.time, version: 1 },
  TIMESTAMP: { type: 'int64', name: logicalNames.timestamp, version: 1 },
}

/** `name` is only for Avro: the full name for a record at this place. */
export function toDataType(type: SqlType, name?: string): DataType {
  const optional = true
  const inner = (part: SqlType, suffix: string) => toDataType(part, name && `${name}_${suffix}`)
  switch (type.kind) {
    case 'DECIMAL': {
      const parameters = { scale: `${type.scale}`, [PRECISION]: `${type.precision}` }
      return { type: 'bytes', optional, name: logicalNames.decimal, version: 1, parameters }
    }
    case 'ARRAY':
      return { type: 'array', optional, items: toDataType(type.item, name) }
    case 'MAP': {
      const keys = inner(type.key, 'MapKey')
      return { type: 'map', optional, name, keys, values: inner(type.value, 'MapValue') }
    }
    case 'STRUCT': {
      const fields = type.fields.map((field) => {
        const own = name === undefined ? field.name : avroFieldName(field.name)
        return { name: own, schema: inner(field.type, own) }
      })
      return { type: 'struct', optional, name, fields }
    }
    default:
      return { type: 'string', optional, ...SCALARS[type.kind] }
  }
}
