// The topics: in each format, one for each way in which its schema comes about.
import { avro, jsonSchema, protobuf } from '@samsa/serde'
import type { SchemaDefinition } from '@samsa/serde'
import { Type } from 'typebox'
import { asJson, asNative, asStored, canonical, epochMicros, member } from './spellings.ts'
import { FIELDS } from './table.ts'
import type { Field } from './table.ts'

export const FORMATS = ['avro', 'protobuf', 'jsonschema', 'json', 'connect'] as const
export type Format = (typeof FORMATS)[number]
export const PARTS = ['key', 'value'] as const
export type Part = (typeof PARTS)[number]
/** The schema is that of the table, or that which a validator, SQL or change capture derives. */
type Origin = 'table' | 'zod' | 'valibot' | 'sql' | 'capture'

/** One value of the table, for one writer. */
export interface Row {
  readonly id: number
  readonly writer: string
  readonly field: Field
  readonly text: string
}

type Spell = (field: Field, text: string) => unknown

/** A table needs different names for the fields of keys and values. */
export function nameIn(part: Part, name: string): string {
  return part === 'key' ? `key_${name}` : name
}

/** What a row has in a field of this part. Undefined for null. */
function textIn(row: Row, part: Part, field: Field): string | undefined {
  if (field.name === nameIn(part, row.field.name)) return row.text
  return part === 'key' ? field.values[0] : undefined
}

export function createTopics(): Topic[] {
  return [
    ...FORMATS.map((format) => new Topic(format, 'table')),
    new Topic('jsonschema', 'zod'),
    new Topic('jsonschema', 'valibot'),
    new Topic('json', 'zod'),
    ...FORMATS.filter((format) => format !== 'connect').map((format) => new Topic(format, 'sql')),
    ...FORMATS.map((format) => new Topic(format, 'capture')),
  ]
}

export class Topic {
  readonly format: Format
  readonly origin: Origin
  /** Also the name of its streams and tables. */
  readonly name: string
  readonly hasRegistry: boolean
  readonly validator: 'zod' | 'valibot' | undefined
  /** By offset. */
  readonly written: Row[] = []
  #lastId = 0

  constructor(format: Format, origin: Origin) {
    this.format = format
    this.origin = origin
    this.name = `${format}_${origin}`
    this.hasRegistry = format !== 'json' && format !== 'connect'
    this.validator = origin === 'zod' || origin === 'valibot' ? origin : undefined
  }

  /** Streaming SQL allows no map in a key. */
  has(part: Part, field: Field): boolean {
    if (part === 'key' && field.kind === 'map') return false
    return field.avro !== undefined || this.format === 'connect' || this.origin === 'capture'
  }

  /** With their names in this part. */
  fields(part: Part): Field[] {
    return FIELDS.filter((field) => this.has(part, field)).map((field) => ({
      ...field,
      name: nameIn(part, field.name),
    }))
  }

  /** The fields of a row that are not null. */
  members(row: Row, part: Part, spell: Spell): object {
    const [, ...fields] = this.fields(part)
    const entries = fields.flatMap((field) => {
      const text = textIn(row, part, field)
      return text === undefined ? [] : [[field.name, spell(field, text)]]
    })
    return { [nameIn(part, 'id')]: row.id, ...Object.fromEntries(entries) }
  }

  newRows(writer: string): Row[] {
    const isBinary = this.format === 'avro' || this.format === 'protobuf'
    return this.fields('value').flatMap((field) => {
      const misfits = isBinary && this.origin !== 'capture' ? (field.misfits ?? []) : []
      return [...field.values, ...misfits].map((text) => ({
        id: ++this.#lastId,
        writer,
        field,
        text,
      }))
    })
  }

  /** The schema with the table's types, in a format of the registry. */
  schema(part: Part): SchemaDefinition {
    const fields = this.fields(part)
    if (this.format === 'avro') {
      const optional = fields.map((field) => ({
        name: field.name,
        type: ['null', field.avro],
        default: null,
      }))
      return avro({ type: 'record', name: part, fields: optional })
    }
    if (this.format === 'protobuf') return protobuf(protoFile(fields))
    const optional = fields.map((field) => [
      field.name,
      Type.Optional(field.jsonSchema ?? Type.Never()),
    ])
    return jsonSchema(Type.Object(Object.fromEntries(optional)))
  }

  /** A key or value as a person types it. */
  json(row: Row, part: Part): string {
    return JSON.stringify(this.#record(row, part, (field, text) => this.typed(field, text)))
  }

  /** The value of a field as a person types it. */
  typed(field: Field, text: string): unknown {
    if (this.format === 'connect') return asStored(field, text)
    if (this.validator === undefined) return asJson(field, text)
    // The schemas of validators have strings for bigints and decimals, and times for Dates.
    if (field.kind === 'decimal' || (this.hasRegistry && field.kind === 'long')) return text
    if (this.hasRegistry && field.kind === 'list') return text.match(/-?\d+/g) ?? []
    return field.kind === 'date' ? `${text}T00:00:00Z` : asJson(field, text)
  }

  /** A key or value as a program has it. */
  object(row: Row, part: Part): object {
    return this.#record(row, part, (field, text) => this.native(field, text))
  }

  /** The value of a field in a program. Undefined if its type there cannot hold it. */
  native(field: Field, text: string): unknown {
    const { kind } = field
    if (this.format === 'avro') return kind === 'micros' ? epochMicros(text) : asNative(field, text)
    if (this.format === 'protobuf') {
      const native = asNative(field, text)
      return native === undefined ? undefined : (googleType(field, text) ?? native)
    }
    if (kind === 'bytes') return asJson(field, text)
    if (this.validator) return kind === 'time' ? text : asNative(field, text)
    if (!['decimal', 'date', 'time', 'millis', 'micros'].includes(kind))
      return asNative(field, text)
    if (this.format === 'connect')
      return kind === 'micros' ? epochMicros(text) : asStored(field, text)
    if (kind !== 'decimal') return text
    return canonical(field, Number(text)) === text ? Number(text) : undefined
  }

  #record(row: Row, part: Part, spell: Spell): object {
    const payload = this.members(row, part, spell)
    if (this.format !== 'connect') return payload
    const optional = this.fields(part).map(({ name, connect }) => ({
      field: name,
      optional: true,
      ...connect,
    }))
    return { schema: { type: 'struct', fields: optional }, payload }
  }
}

/** The fields of a key or value, without the envelopes of Connect and of a change event. */
export function unwrap(data: unknown): unknown {
  const payload = member(data, 'payload') ?? data
  return member(payload, 'after') ?? payload
}

/** Programs have google.type.Date and TimeOfDay as messages. */
export function googleType({ kind }: Field, text: string): object | undefined {
  const [first, second, third, ms = 0] = text.split(/\D/).map(Number)
  if (kind === 'date') return { year: first, month: second, day: third }
  return kind === 'time'
    ? { hours: first, minutes: second, seconds: third, nanos: ms * 1e6 }
    : undefined
}

function protoFile(fields: readonly Field[]): string {
  const lines = fields.map(
    (field, at) => `${field.protobuf} ${field.name} = ${at + 1} ${field.protobufOptions ?? ''};`,
  )
  return `syntax = "proto3";
    import "confluent/meta.proto";
    import "confluent/type/decimal.proto";
    import "google/protobuf/timestamp.proto";
    import "google/type/date.proto";
    import "google/type/timeofday.proto";
    message Row { ${lines.join('\n')} }`
}
