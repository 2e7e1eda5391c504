// The schemas for columns. They are those that ksqlDB registers, so that its readers go on working
// and a key keeps its schema id. The names of ksqlDB and Kafka Connect in them are part of that.
import type { SchemaType } from '@samsa/schema'
import type { Field, SqlType } from '../../types/sql-type.ts'
import { avroFieldName } from '../features.ts'
import type { Format } from '../format.ts'

export const AVRO_NAMESPACE = 'io.confluent.ksql.avro_schemas'
const CONNECT = 'org.apache.kafka.connect.data'

export function schemaTypeOf({ name }: Format): SchemaType {
  if (name === 'AVRO') return 'AVRO'
  return name === 'JSON_SR' ? 'JSON' : 'PROTOBUF'
}

/** The text of the schema for values of a type, which is a STRUCT unless it is unwrapped. */
export function ownSchema(format: Format, type: SqlType): string {
  if (format.name === 'AVRO')
    return JSON.stringify(
      avroType(type, format.schemaFullName ?? `${AVRO_NAMESPACE}.KsqlDataSourceSchema`),
    )
  if (format.name === 'JSON_SR')
    return JSON.stringify(format.isUnwrapped ? nullableJson(type) : jsonType(type))
  return new ProtoFile(format).text(type.kind === 'STRUCT' ? type.fields : [])
}

const AVRO_TYPES: Partial<Record<SqlType['kind'], unknown>> = {
  BOOLEAN: 'boolean',
  INTEGER: 'int',
  BIGINT: 'long',
  DOUBLE: 'double',
  BYTES: 'bytes',
  DATE: avroLogical({ type: 'int' }, 'Date', 'date'),
  TIME: avroLogical({ type: 'int' }, 'Time', 'time-millis'),
  TIMESTAMP: avroLogical({ type: 'long' }, 'Timestamp', 'timestamp-millis'),
}

function avroLogical(base: object, name: string, logicalType: string, more = {}): object {
  const connectName = `${CONNECT}.${name}`
  return { ...base, 'connect.version': 1, ...more, 'connect.name': connectName, logicalType }
}

function decimalParameters({ precision, scale }: SqlType & { kind: 'DECIMAL' }): object {
  return {
    'connect.parameters': { scale: `${scale}`, 'connect.decimal.precision': `${precision}` },
  }
}

/** `name` is the full name for a record at this place. */
function avroType(type: SqlType, name: string): unknown {
  const field = (fieldName: string, fieldType: SqlType, suffix = fieldName) => ({
    name: fieldName,
    type: ['null', avroType(fieldType, `${name}_${suffix}`)],
    default: null,
  })
  switch (type.kind) {
    case 'DECIMAL': {
      const base = { type: 'bytes', scale: type.scale, precision: type.precision }
      return avroLogical(base, 'Decimal', 'decimal', decimalParameters(type))
    }
    case 'ARRAY':
      return { type: 'array', items: ['null', avroType(type.item, name)] }
    case 'MAP': {
      const fields = [field('key', type.key, 'MapKey'), field('value', type.value, 'MapValue')]
      const items = { type: 'record', name, fields, 'connect.internal.type': 'MapEntry' }
      return { type: 'array', items, 'connect.name': name }
    }
    case 'STRUCT': {
      const fields = type.fields.map((member) => field(avroFieldName(member.name), member.type))
      return { type: 'record', name, fields, 'connect.name': name }
    }
    default:
      return AVRO_TYPES[type.kind] ?? 'string'
  }
}

const JSON_TYPES: Partial<Record<SqlType['kind'], object>> = {
  BOOLEAN: { type: 'boolean' },
  INTEGER: { type: 'integer', 'connect.type': 'int32' },
  BIGINT: { type: 'integer', 'connect.type': 'int64' },
  DOUBLE: { type: 'number', 'connect.type': 'float64' },
  BYTES: { type: 'string', 'connect.type': 'bytes' },
  DATE: jsonLogical('integer', 'Date', 'int32'),
  TIME: jsonLogical('integer', 'Time', 'int32'),
  TIMESTAMP: jsonLogical('integer', 'Timestamp', 'int64'),
}

function jsonLogical(type: string, name: string, connectType: string): object {
  return { type, title: `${CONNECT}.${name}`, 'connect.version': 1, 'connect.type': connectType }
}

function nullableJson(type: SqlType): object {
  return { oneOf: [{ type: 'null' }, jsonType(type)] }
}

function jsonType(type: SqlType): object {
  switch (type.kind) {
    case 'DECIMAL':
      return { ...jsonLogical('number', 'Decimal', 'bytes'), ...decimalParameters(type) }
    case 'ARRAY':
      return { type: 'array', items: nullableJson(type.item) }
    case 'MAP':
      return {
        type: 'object',
        'connect.type': 'map',
        additionalProperties: nullableJson(type.value),
      }
    case 'STRUCT': {
      const properties = type.fields.map((field, index) => [
        field.name,
        { 'connect.index': index, ...nullableJson(field.type) },
      ])
      return { type: 'object', properties: Object.fromEntries(properties) }
    }
    default:
      return JSON_TYPES[type.kind] ?? { type: 'string' }
  }
}

/** The scalar, and the name of its wrapper without `Value`. */
const PROTO_SCALARS: Partial<Record<SqlType['kind'], readonly [string, string]>> = {
  BOOLEAN: ['bool', 'Bool'],
  INTEGER: ['int32', 'Int32'],
  BIGINT: ['int64', 'Int64'],
  DOUBLE: ['double', 'Double'],
  BYTES: ['bytes', 'Bytes'],
}

/** The message, and its file. */
const PROTO_MESSAGES: Partial<Record<SqlType['kind'], readonly [string, string]>> = {
  DECIMAL: ['confluent.type.Decimal', 'confluent/type/decimal.proto'],
  DATE: ['google.type.Date', 'google/type/date.proto'],
  TIME: ['google.type.TimeOfDay', 'google/type/timeofday.proto'],
  TIMESTAMP: ['google.protobuf.Timestamp', 'google/protobuf/timestamp.proto'],
}

class ProtoFile {
  readonly #format: Format
  readonly #imports = new Set<string>()
  #unnamed = 0

  constructor(format: Format) {
    this.#format = format
  }

  text(fields: readonly Field[]): string {
    const { schemaFullName = '' } = this.#format
    const isUnnamed = schemaFullName === '' || schemaFullName.startsWith('ConnectDefault')
    const path = isUnnamed ? [this.#nextName()] : schemaFullName.split('.')
    const message = this.#message(path.pop()!, fields)
    return [
      'syntax = "proto3";',
      ...(path.length === 0 ? [] : [`package ${path.join('.')};`]),
      ...Array.from(this.#imports, (file) => `import "${file}";`),
      message,
    ].join('\n')
  }

  #nextName(): string {
    return `ConnectDefault${++this.#unnamed}`
  }

  #message(name: string, fields: readonly Field[]): string {
    const nested: string[] = []
    const lines = fields.map(({ name: fieldName, type }, index) => {
      const single = type.kind === 'ARRAY' ? type.item : type
      const isRepeated = type.kind === 'ARRAY' || type.kind === 'MAP'
      const isOptional = this.#format.nullableRepresentation === 'OPTIONAL'
      const label = isRepeated ? 'repeated ' : isOptional ? 'optional ' : ''
      const typeName = this.#typeName(single, nested)
      return `${label}${typeName} ${fieldName} = ${index + 1}${decimalOption(single)};`
    })
    return `message ${name} {\n${[...lines, ...nested].join('\n')}\n}`
  }

  #typeName(type: SqlType, nested: string[]): string {
    if (type.kind === 'STRUCT' || type.kind === 'MAP') {
      const name = `${this.#nextName()}${type.kind === 'MAP' ? 'Entry' : ''}`
      const fields =
        type.kind === 'STRUCT'
          ? type.fields
          : [
              { name: 'key', type: type.key },
              { name: 'value', type: type.value },
            ]
      nested.push(this.#message(name, fields))
      return name
    }
    const [scalar, wrapper] = PROTO_SCALARS[type.kind] ?? ['string', 'String']
    const wrapped = [`google.protobuf.${wrapper}Value`, 'google/protobuf/wrappers.proto'] as const
    const isWrapped = this.#format.nullableRepresentation === 'WRAPPER'
    const imported = PROTO_MESSAGES[type.kind] ?? (isWrapped ? wrapped : undefined)
    if (imported === undefined) return scalar
    this.#imports.add(imported[1])
    if (type.kind === 'DECIMAL') this.#imports.add('confluent/meta.proto')
    return imported[0]
  }
}

function decimalOption(type: SqlType): string {
  if (type.kind !== 'DECIMAL') return ''
  const precision = `{ key: "precision", value: "${type.precision}" }`
  return ` [(confluent.field_meta) = { params: [${precision}, { key: "scale", value: "${type.scale}" }] }]`
}
