// What statements need from the registry: the columns of a schema, and the schema of columns.
import { InvalidSchemaError, InvalidValueError, protoMessages } from '@samsa/schema'
import type { Schema } from '@samsa/schema'
import { parseStored, unlessMissing } from '@samsa/serde'
import type { SchemaInfo, SchemaRegistryClient } from '@samsa/serde'
import { SqlError } from '../sql-error.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import { usesRegistry, withWrapping } from './features.ts'
import type { Format, RecordPart } from './format.ts'
import { schemaSqlType } from './registry/column-types.ts'
import { AVRO_NAMESPACE, ownSchema, schemaTypeOf } from './registry/own-schema.ts'
import { subjectName } from './registry/registry-serde.ts'

export interface InferredColumns {
  readonly columns: Field[]
  /** With the wrapping of a key, and with the name of the schema if its id was given. */
  readonly format: Format
  readonly schemaId: number
}

const FORMAT_NAMES = { AVRO: 'AVRO', JSON: 'JSON_SR', PROTOBUF: 'PROTOBUF' }

/**
 * Returns the columns of the schema with `format.schemaId`, whose names keep their case. Without an
 * id it is the topic's latest schema, and the names are in upper case. A key is the one column
 * ROWKEY, except in Protobuf; an unwrapped value is ROWVAL. Throws a SqlError.
 */
export async function inferColumns(
  registry: SchemaRegistryClient,
  topic: string,
  part: RecordPart,
  given: Format,
): Promise<InferredColumns> {
  const { schema, schemaId } = await fetchSchema(registry, subjectName(topic, part), part, given)
  const wrapped = part === 'key' ? withWrapping(given, 1, part) : given
  const hasId = given.schemaId !== undefined
  const schemaFullName = given.schemaFullName ?? (hasId ? schema.name : undefined)
  const format = { ...wrapped, ...(schemaFullName !== undefined && { schemaFullName }) }
  const type = columnType(readType(schema, given.schemaFullName, part), hasId)
  if (format.isUnwrapped)
    return { columns: [{ name: part === 'key' ? 'ROWKEY' : 'ROWVAL', type }], format, schemaId }
  if (type.kind !== 'STRUCT')
    throw new SqlError(`The schema of the value is a ${type.kind}, not a record with fields.`, {
      suggestion: 'Set WRAP_SINGLE_VALUE=false.',
    })
  if (type.fields.length === 0)
    throw new SqlError(`The schema of the ${part} has no field that can be a column.`)
  return { columns: [...type.fields], format, schemaId }
}

async function fetchSchema(
  registry: SchemaRegistryClient,
  subject: string,
  part: RecordPart,
  format: Format,
): Promise<{ schema: Schema; schemaId: number }> {
  const { schemaId } = format
  const stored = await unlessMissing(
    schemaId === undefined ? registry.version(subject) : registry.schemaById(schemaId),
  )
  if (stored === undefined)
    throw schemaId === undefined
      ? new SqlError(`The registry has no schema for the subject ${subject}.`, {
          suggestion: `Register one, or list the columns of the ${part}.`,
        })
      : new SqlError(`The registry has no schema with the id ${schemaId}.`)
  const actual = FORMAT_NAMES[stored.schemaType ?? 'AVRO']
  if (actual !== format.name)
    throw new SqlError(`The schema of the ${part} is for ${actual}, not for ${format.name}.`, {
      suggestion: `Set ${part.toUpperCase()}_FORMAT='${actual}'.`,
    })
  const schema = await parseStored(registry, { subject, ...stored })
  return { schema, schemaId: schemaId ?? stored.id! }
}

function readType(schema: Schema, message: string | undefined, part: RecordPart): SqlType {
  const names = schema.type === 'PROTOBUF' ? protoMessages(schema).map(({ name }) => name) : []
  if (names.length > 1 && message === undefined)
    throw new SqlError(`The schema of the ${part} has several messages: ${names.join(', ')}.`, {
      suggestion: `Choose one with ${part.toUpperCase()}_SCHEMA_FULL_NAME.`,
    })
  try {
    return schemaSqlType(schema, message)
  } catch (cause) {
    if (!(cause instanceof InvalidSchemaError || cause instanceof InvalidValueError)) throw cause
    const reason = cause instanceof InvalidValueError ? cause.reason : cause.message
    throw new SqlError(`The schema of the ${part} cannot be used: ${reason}.`, { cause })
  }
}

export function columnType(type: SqlType, keepsCase: boolean): SqlType {
  if (type.kind === 'ARRAY') return { kind: 'ARRAY', item: columnType(type.item, keepsCase) }
  if (type.kind === 'MAP') return { ...type, value: columnType(type.value, keepsCase) }
  if (type.kind !== 'STRUCT') return type
  const fields = type.fields.map((field) => ({
    name: keepsCase ? field.name : field.name.toUpperCase(),
    type: columnType(field.type, keepsCase),
  }))
  const names = new Set<string>()
  const repeated = fields.find(({ name }) => names.size === names.add(name).size)
  if (repeated !== undefined)
    throw new SqlError(`Two fields of the schema are ${repeated.name} in upper case.`, {
      suggestion: 'List the columns with back quotes, or name the schema by its id.',
    })
  return { kind: 'STRUCT', fields }
}

/** The type of a key or a value: that of its column if it is unwrapped, or else a STRUCT. */
export function recordType({ isUnwrapped }: Format, columns: readonly Field[]): SqlType {
  return isUnwrapped ? columns[0]!.type : { kind: 'STRUCT', fields: columns }
}

/** Undefined if the format needs no registry or names a schema by its id, or without columns. */
export function schemaToRegister(
  format: Format,
  columns: readonly Field[],
  part: RecordPart,
  topic: string,
): { subject: string; schema: SchemaInfo } | undefined {
  const needsSchema = usesRegistry(format) && format.schemaId === undefined
  if (!needsSchema || columns.length === 0) return undefined
  const schema = ownSchema(format, recordType(format, columns))
  return { subject: subjectName(topic, part), schema: { schemaType: schemaTypeOf(format), schema } }
}

/** An Avro key is named after its source, so that two sources have different key schemas. */
export function defaultSchemaName(
  sourceName: string,
  part: RecordPart,
  { name }: Format,
): string | undefined {
  if (name !== 'AVRO' || part !== 'key') return undefined
  const words = sourceName.toLowerCase().split(/[^a-z\d]+/)
  const camelCase = words.map((word) => word.charAt(0).toUpperCase() + word.slice(1)).join('')
  return `${AVRO_NAMESPACE}.${camelCase.replace(/^\d/, '_$&')}Key`
}
