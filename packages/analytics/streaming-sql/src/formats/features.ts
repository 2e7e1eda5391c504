// What each format can hold. Statements are checked with this, so that a serde never meets columns
// that it cannot write.
import { nearestName } from '@samsa/stdx'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { partsOf, printField, printType } from '../types/sql-type.ts'
import type { Field, SqlType } from '../types/sql-type.ts'
import type { Format, FormatName, RecordPart } from './format.ts'

interface Features {
  /** How a single column can be written: as the field of a record, by itself, or either way. */
  readonly single: 'wrapped' | 'unwrapped' | 'either' | 'none'
  readonly properties: readonly (keyof FormatProperties)[]
}

const FEATURES: Readonly<Record<FormatName, Features>> = {
  JSON: { single: 'either', properties: [] },
  JSON_SR: { single: 'either', properties: ['schemaId', 'schemaFullName'] },
  AVRO: { single: 'either', properties: ['schemaId', 'schemaFullName'] },
  PROTOBUF: {
    single: 'wrapped',
    properties: ['schemaId', 'schemaFullName', 'nullableRepresentation'],
  },
  PROTOBUF_NOSR: { single: 'wrapped', properties: ['nullableRepresentation'] },
  DELIMITED: { single: 'unwrapped', properties: ['delimiter'] },
  KAFKA: { single: 'unwrapped', properties: [] },
  DEBEZIUM: { single: 'wrapped', properties: [] },
  NONE: { single: 'none', properties: [] },
}

export const FORMAT_NAMES = Object.keys(FEATURES)

/** The properties of WITH for the key or for the value, as they were written. */
export interface FormatProperties {
  readonly delimiter?: string | undefined
  readonly schemaId?: number | undefined
  readonly schemaFullName?: string | undefined
  readonly nullableRepresentation?: string | undefined
}

const PROPERTY_NAMES: Readonly<Record<keyof FormatProperties, string>> = {
  delimiter: 'DELIMITER',
  schemaId: 'SCHEMA_ID',
  schemaFullName: 'SCHEMA_FULL_NAME',
  nullableRepresentation: 'PROTOBUF_NULLABLE_REPRESENTATION',
}

const KAFKA_KINDS = ['INTEGER', 'BIGINT', 'DOUBLE', 'STRING', 'BYTES']
const CONTAINER_KINDS = ['ARRAY', 'MAP', 'STRUCT']
const NAMED_DELIMITERS = new Map([
  ['TAB', '\t'],
  ['SPACE', ' '],
])
const IDENTIFIER = /^[A-Za-z_]\w*$/

/** Whether the schemas of a format are in the registry. */
export function usesRegistry({ name }: Pick<Format, 'name'>): boolean {
  return name === 'AVRO' || name === 'JSON_SR' || name === 'PROTOBUF'
}

/**
 * Returns the format with this name, in any case, and these properties. It is wrapped until
 * `withWrapping` knows the columns. Throws a SqlError for a property that the format lacks.
 */
export function resolveFormat(
  written: string,
  properties: FormatProperties,
  part: RecordPart,
  at?: Position,
): Format {
  const name = parseFormatName(written, at)
  for (const key of Object.keys(PROPERTY_NAMES) as (keyof FormatProperties)[])
    if (properties[key] !== undefined && !FEATURES[name].properties.includes(key))
      throw new SqlError(
        `${part.toUpperCase()}_${PROPERTY_NAMES[key]} does not apply to the format ${name}.`,
        { at, suggestion: 'Remove it, or choose another format.' },
      )
  const { delimiter, schemaId, schemaFullName, nullableRepresentation } = properties
  if (schemaFullName?.trim() === '')
    throw new SqlError(`${part.toUpperCase()}_SCHEMA_FULL_NAME is empty.`, { at })
  return {
    name,
    isUnwrapped: false,
    ...(delimiter !== undefined && { delimiter: parseDelimiter(delimiter, at) }),
    ...(schemaId !== undefined && { schemaId }),
    ...(schemaFullName !== undefined && { schemaFullName }),
    ...(nullableRepresentation !== undefined && {
      nullableRepresentation: parseRepresentation(nullableRepresentation, at),
    }),
  }
}

function parseFormatName(written: string, at?: Position): FormatName {
  const name = written.toUpperCase()
  if (Object.hasOwn(FEATURES, name)) return name as FormatName
  const nearest = nearestName(name, FORMAT_NAMES)
  throw new SqlError(`There is no format ${written}.`, {
    at,
    suggestion: nearest
      ? `Did you mean ${nearest}?`
      : `The formats are ${FORMAT_NAMES.join(', ')}.`,
  })
}

function parseDelimiter(written: string, at?: Position): string {
  const named = NAMED_DELIMITERS.get(written)
  if (named !== undefined) return named
  if (/^[^\s"]$/.test(written)) return written
  throw new SqlError(`'${written}' cannot be a delimiter.`, {
    at,
    suggestion: "Use one character other than a double quote or white space, 'TAB' or 'SPACE'.",
  })
}

function parseRepresentation(written: string, at?: Position): 'OPTIONAL' | 'WRAPPER' {
  const name = written.toUpperCase()
  if (name === 'OPTIONAL' || name === 'WRAPPER') return name
  throw new SqlError(`'${written}' is no way to represent NULL in Protobuf.`, {
    at,
    suggestion: "Use 'OPTIONAL' or 'WRAPPER'.",
  })
}

export interface Wrapping {
  /** WRAP_SINGLE_VALUE. It is an error if the format or the columns do not allow it. */
  readonly explicit?: boolean | undefined
  /** `ksql.persistence.wrap.single.values`. It only applies where it can. */
  readonly byDefault?: boolean | undefined
  readonly at?: Position | undefined
}

/**
 * Decides whether a single column is written by itself. A key is, wherever its format allows that.
 * A value is wrapped unless `wrapping` says otherwise.
 */
export function withWrapping(
  format: Format,
  columnCount: number,
  part: RecordPart,
  { explicit, byDefault = true, at }: Wrapping = {},
): Format {
  const { single } = FEATURES[format.name]
  if (explicit !== undefined) {
    if (single !== 'either' && single !== (explicit ? 'wrapped' : 'unwrapped'))
      throw new SqlError(
        `The format ${format.name} does not allow WRAP_SINGLE_VALUE=${explicit}.`,
        {
          at,
          suggestion: 'Remove the property.',
        },
      )
    if (columnCount !== 1)
      throw new SqlError(
        `WRAP_SINGLE_VALUE needs a value with one column, but this has ${columnCount}.`,
        { at, suggestion: 'Remove the property.' },
      )
  }
  const wantsWrapping = part === 'value' && (explicit ?? byDefault)
  const isUnwrapped = single === 'either' ? !wantsWrapping : single === 'unwrapped'
  return { ...format, isUnwrapped: isUnwrapped && columnCount === 1 }
}

/** Throws a SqlError if the format cannot hold these columns, which exclude those from headers. */
export function checkFormat(
  format: Format,
  columns: readonly Field[],
  part: RecordPart,
  at?: Position,
): void {
  const { name } = format
  const property = `${part.toUpperCase()}_FORMAT`
  const reject = (problem: string, suggestion = `Set ${property} to another format.`): never => {
    throw new SqlError(problem, { at, suggestion })
  }
  const all = columns.map(printField).join(', ')
  if (name === 'NONE' && columns.length > 0)
    reject(`The format NONE holds no columns, but the ${part} has ${all}.`)
  if (name === 'KAFKA' && columns.length > 1)
    reject(`The format KAFKA holds one column, but the ${part} has ${all}.`)
  for (const column of columns)
    for (const type of withNestedTypes(column.type)) {
      if (part === 'key' && type.kind === 'MAP')
        reject(
          `The key column ${printField(column)} has a map. Equal maps can have different bytes.`,
          'Use a STRUCT or an ARRAY.',
        )
      if (!holdsType(name, type))
        reject(`The format ${name} cannot hold the ${printType(type)} of ${column.name}.`)
    }
  if (format.schemaId === undefined) checkNames(format, columns, at)
}

function holdsType(name: FormatName, type: SqlType): boolean {
  if (name === 'KAFKA') return KAFKA_KINDS.includes(type.kind)
  if (name === 'DELIMITED') return !CONTAINER_KINDS.includes(type.kind)
  if (type.kind === 'MAP') return type.key.kind === 'STRING'
  const isNestedList = type.kind === 'ARRAY' && ['ARRAY', 'MAP'].includes(type.item.kind)
  return !isNestedList || !name.startsWith('PROTOBUF')
}

/** A field of Avro has the name of its column, with underscores for points. */
export function avroFieldName(name: string): string {
  return name.replaceAll('.', '_')
}

/** Avro and Protobuf allow the same names. */
function checkNames(format: Format, columns: readonly Field[], at?: Position): void {
  const isAvro = format.name === 'AVRO'
  if (!isAvro && !format.name.startsWith('PROTOBUF')) return
  const nested = columns
    .flatMap(({ type }) => withNestedTypes(type))
    .flatMap((type) => (type.kind === 'STRUCT' ? type.fields : []))
  const names = [...(format.isUnwrapped ? [] : columns), ...nested].map(({ name }) =>
    isAvro ? avroFieldName(name) : name,
  )
  const invalid = [...names, ...(format.schemaFullName?.split('.') ?? [])].find(
    (name) => !IDENTIFIER.test(name),
  )
  if (invalid !== undefined)
    throw new SqlError(`The format ${format.name} does not allow the name \`${invalid}\`.`, {
      at,
      suggestion: 'Use letters, digits and underscores, and no digit at the start.',
    })
}

function withNestedTypes(type: SqlType): SqlType[] {
  return [type, ...partsOf(type).flatMap(withNestedTypes)]
}
