// Connect schemas as Avro, with the names and attributes of Confluent's AvroConverter.
import { classOf, scaleOf } from '../../data/checks.ts'
import { DataError } from '../../data/errors.ts'
import { logicalNames } from '../../data/schema.ts'
import type { Schema, StructSchema } from '../../data/schema.ts'
import { asMap, isList, typeOf, unsized } from '../../data/value.ts'
import type { Value } from '../../data/value.ts'
import {
  documentText,
  hasTextKeys,
  jsonDefaultOf,
  plainWriter,
  PRECISION,
  validName,
} from './mapping.ts'
import type { Outgoing, Plain, ToPlain } from './mapping.ts'

const NAMESPACE = 'io.confluent.connect.avro'
export const avroNames = {
  /** A struct with an optional field for each branch. */
  union: `${NAMESPACE}.Union`,
  /** A value without a schema. */
  anything: `${NAMESPACE}.Anything`,
  mapEntry: `${NAMESPACE}.MapEntry`,
  unnamed: `${NAMESPACE}.ConnectDefault`,
}

export interface AvroOptions {
  /** Whether the schema gets `connect.*` attributes. Default: true. */
  readonly metadata?: boolean
  /** Whether invalid names are changed instead of rejected. */
  readonly scrub?: boolean
  /** Whether a default replaces null in an optional field. Default: false. */
  readonly useDefaults?: boolean
}

/** Avro's type for each of Connect's primitive ones. */
export const avroPrimitives = {
  int8: 'int',
  int16: 'int',
  int32: 'int',
  int64: 'long',
  float32: 'float',
  float64: 'double',
  boolean: 'boolean',
  string: 'string',
  bytes: 'bytes',
}
const logicalTypes = new Map<string | undefined, string>([
  [logicalNames.date, 'date'],
  [logicalNames.time, 'time-millis'],
  [logicalNames.timestamp, 'timestamp-millis'],
])

/**
 * The Avro schema of a Connect schema, and its values for
 * `compileEncoder(…, { logicalTypes: false })`. Throws DataError.
 */
export function avroMapping(schema: Schema | null, options: AvroOptions = {}): Outgoing {
  if (schema === null) return { text: anythingText(), toPlain: toAnything }
  // A null key or value is no Avro at all, so the top level needs no union.
  return {
    text: documentText(new AvroTypes(options).of({ ...schema, optional: false })),
    toPlain: createWriter(schema, options),
  }
}

function isUnion(schema: Schema): schema is StructSchema & { name: string } {
  return schema.type === 'struct' && schema.name === avroNames.union
}

function createWriter(root: Schema, { useDefaults = false, scrub = false }: AvroOptions): ToPlain {
  const adapt = (schema: Schema, usual: ToPlain): ToPlain => {
    if (!isUnion(schema)) return usual
    return (value) => {
      const branches = Object.values(usual(value) as Plain)
      const chosen = schema.fields.find(({ index }) => branches[index] !== null)
      const plain = chosen === undefined ? null : branches[chosen.index]
      return chosen?.schema.type === 'struct'
        ? { ...(plain as Plain), $type: chosen.schema.name }
        : plain
    }
  }
  return plainWriter(root, { useDefaults, scrub, adapt })
}

class AvroTypes {
  readonly #options: AvroOptions
  /** The fields of each record that is defined. Avro defines a name once and then refers to it. */
  readonly #records = new Map<string, string>()

  constructor(options: AvroOptions) {
    this.#options = options
  }

  of(schema: Schema): unknown {
    const branches = isUnion(schema)
      ? schema.fields.map((field) => this.#required(field.schema))
      : [this.#required(schema)]
    if (!schema.optional) return isUnion(schema) ? branches : branches[0]
    // The default of a union belongs to its first branch.
    return this.#defaultOf(schema) === undefined ? ['null', ...branches] : [...branches, 'null']
  }

  #required(schema: Schema): unknown {
    const shape = this.#shape(schema)
    if (typeof shape === 'string') return shape
    const { type, name, version, doc, parameters } = schema
    const metadata = {
      'connect.doc': doc,
      'connect.version': version,
      'connect.parameters': parameters,
      'connect.default': this.#defaultOf(schema),
      'connect.name': name,
      'connect.type': type === 'int8' || type === 'int16' ? type : undefined,
    }
    const logicalType = name === logicalNames.decimal ? 'decimal' : logicalTypes.get(name)
    const attributes = { ...shape, ...(this.#options.metadata !== false && metadata), logicalType }
    return Object.values(attributes).filter((value) => value !== undefined).length === 1
      ? shape['type']
      : attributes
  }

  #shape(schema: Schema): Plain | string {
    switch (schema.type) {
      case 'array':
        return { type: 'array', items: this.of(schema.items) }
      case 'map':
        if (hasTextKeys(schema)) return { type: 'map', values: this.of(schema.values) }
        return {
          type: 'array',
          items: this.#record(avroNames.mapEntry, [
            { name: 'key', schema: schema.keys },
            { name: 'value', schema: schema.values },
          ]),
        }
      case 'struct':
        return this.#record(schema.name ?? avroNames.unnamed, schema.fields, schema.parameters)
      default:
        if (schema.name !== logicalNames.decimal) return { type: avroPrimitives[schema.type] }
        return {
          type: 'bytes',
          scale: scaleOf(schema),
          precision: Number(schema.parameters?.[PRECISION] ?? 64),
        }
    }
  }

  /** Records with the same name but other fields or parameters are numbered from 2. */
  #record(
    wanted: string,
    fields: readonly { name: string; schema: Schema }[],
    parameters?: Schema['parameters'],
  ): Plain | string {
    const { scrub } = this.#options
    const base = wanted
      .split('.')
      .map((part) => validName(part, scrub))
      .join('.')
    const identity = documentText({ fields, parameters })
    let fullName = base
    for (let number = 2; this.#records.has(fullName); fullName = `${base}${number++}`)
      if (this.#records.get(fullName) === identity) return fullName
    this.#records.set(fullName, identity)
    const dot = fullName.lastIndexOf('.')
    return {
      type: 'record',
      name: fullName.slice(dot + 1),
      namespace: fullName.slice(0, Math.max(dot, 0)),
      fields: fields.map(({ name, schema }) => ({
        name: validName(name, scrub),
        type: this.of(schema),
        default: this.#defaultOf(schema) ?? (schema.optional ? null : undefined),
      })),
    }
  }

  #defaultOf(schema: Schema): unknown {
    const defaultValue = jsonDefaultOf(schema)
    return defaultValue === null ? undefined : createWriter(schema, this.#options)(defaultValue)
  }
}

function anythingText(): string {
  const entry = {
    type: 'record',
    name: avroNames.mapEntry,
    fields: ['key', 'value'].map((name) => ({ name, type: avroNames.anything })),
  }
  const types = [
    ...['boolean', 'bytes', 'double', 'float', 'int', 'long', 'string'].map((name) => [name, name]),
    ['array', { type: 'array', items: avroNames.anything }],
    ['map', { type: 'array', items: entry }],
  ]
  return JSON.stringify({
    type: 'record',
    name: avroNames.anything,
    fields: types.map(([name, type]) => ({ name, type: ['null', type], default: null })),
  })
}

function toAnything(value: Value): Plain {
  if (value === null) return {}
  if (isList(value)) return { array: value.map(toAnything) }
  const map = asMap(value)
  if (map !== undefined)
    return {
      map: Array.from(map, ([key, item]) => ({ key: toAnything(key), value: toAnything(item) })),
    }
  const type = typeOf(value)
  const isComposite = type === 'struct' || type === 'array' || type === 'map'
  if (type === undefined || isComposite)
    throw new DataError(`A value of class ${classOf(value)} needs a schema`)
  return { [avroPrimitives[type]]: unsized(value) }
}
