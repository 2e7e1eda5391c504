import type { StepContext } from '../api/converter.ts'
import { setting } from '../api/settings.ts'
import type { ConfigOf, Settings } from '../api/settings.ts'
import { defineTransform } from '../api/transform.ts'
import type { TransformPlugin } from '../api/transform.ts'
import { checkedStruct, classOf } from '../data/checks.ts'
import { DataError, inField, LossError } from '../data/errors.ts'
import type { ConnectRecord, Header } from '../data/record.ts'
import { fieldOf, Schema } from '../data/schema.ts'
import type { Field, SchemaOptions, StructSchema } from '../data/schema.ts'
import { asMap, isList, Struct } from '../data/value.ts'
import type { SchemaAndValue, Value } from '../data/value.ts'

export const PACKAGE = 'org.apache.kafka.connect.transforms'

export const nullSettings = {
  'replace.null.with.default': setting.boolean({
    default: false,
    doc: 'Whether null in an optional field becomes its default.',
  }),
}

/** Changes the key or the value of a record, and possibly its headers. */
export type PartTransform = (
  schema: Schema | null,
  value: Value,
  record: ConnectRecord,
) => SchemaAndValue & { readonly headers?: readonly Header[] }

/** The plugins `NAME$Key` and `NAME$Value`. */
export function keyAndValue<S extends Settings>(
  name: string,
  settings: S,
  create: (config: ConfigOf<S>, context: StepContext) => PartTransform,
): TransformPlugin[] {
  return [
    defineTransform({
      className: `${PACKAGE}.${name}$Key`,
      settings,
      create(config, context) {
        const change = create(config, context)
        return (record) => {
          const {
            schema,
            value,
            headers = record.headers,
          } = change(record.keySchema ?? null, record.key ?? null, record)
          return { ...record, keySchema: schema, key: value, headers }
        }
      },
    }),
    defineTransform({
      className: `${PACKAGE}.${name}$Value`,
      settings,
      create(config, context) {
        const change = create(config, context)
        return (record) => {
          const {
            schema,
            value,
            headers = record.headers,
          } = change(record.valueSchema ?? null, record.value, record)
          return { ...record, valueSchema: schema, value, headers }
        }
      },
    }),
  ]
}

export function requireMap(value: Value, purpose: string): ReadonlyMap<Value, Value> {
  const map = asMap(value)
  if (map === undefined)
    throw new DataError(
      `Only Map objects supported in absence of schema for [${purpose}], found: ${classOf(value)}`,
    )
  return map
}

export function requireStruct(value: Value, purpose: string): Struct {
  if (value instanceof Struct) return value
  throw new DataError(`Only Struct objects supported for [${purpose}], found: ${classOf(value)}`)
}

export function requireStructSchema(schema: Schema): StructSchema {
  if (schema.type !== 'struct') throw new DataError('Cannot list fields on non-struct type')
  return schema
}

/**
 * What a transformed schema inherits. As in Apache Kafka, that is neither `optional` nor the
 * default.
 */
export function identityOf({ name, version, doc, parameters }: Schema): SchemaOptions {
  return { name, version, doc, parameters }
}

/** A field of a transformed struct, and where its value comes from. */
export interface FieldPlan {
  readonly name: string
  readonly schema: Schema
  readonly read: (struct: Struct) => Value
}

/** A required field without a value has its default, whatever `replace.null.with.default` says. */
export function readField(struct: Struct, field: string | Field, useDefaults: boolean): Value {
  return struct.get(field, useDefaults || undefined)
}

export function planCopy(field: Field, useDefaults: boolean): FieldPlan {
  return {
    name: field.name,
    schema: field.schema,
    read: (struct) => readField(struct, field, useDefaults),
  }
}

export function schemaOf(
  fields: readonly Pick<Field, 'name' | 'schema'>[],
  options?: SchemaOptions,
): StructSchema {
  const pairs = fields.map(({ name, schema }) => [name, schema] as const)
  return Schema.struct(pairs, options)
}

/** Compiles a change of structs. A transform does that once for each schema that it meets. */
export function reshape(
  fields: readonly FieldPlan[],
  options?: SchemaOptions,
): (struct: Struct | null) => { schema: StructSchema; value: Struct | null } {
  const schema = schemaOf(fields, options)
  const valuesOf = (struct: Struct): Value[] =>
    fields.map(({ name, read }) => {
      try {
        return read(struct)
      } catch (error) {
        throw error instanceof LossError ? inField(error, name) : error
      }
    })
  return (struct) => ({ schema, value: struct && checkedStruct(schema, valuesOf(struct)) })
}

/** Replaces entries of a map. A missing entry counts as null and is added. */
export function withEntries(
  map: ReadonlyMap<Value, Value>,
  names: Iterable<string>,
  change: (value: Value, name: string) => Value,
): SchemaAndValue {
  const copy = new Map(map)
  for (const name of names) {
    try {
      copy.set(name, change(map.get(name) ?? null, name))
    } catch (error) {
      throw error instanceof LossError ? inField(error, name) : error
    }
  }
  return { schema: null, value: copy }
}

/**
 * For transforms that only reach top-level fields. Returns a function that throws DataError if one
 * of the names is the path of a nested field, which the transform would miss.
 */
export function compileNestingCheck(names: Iterable<string>): (value: Value) => void {
  const paths = Array.from(names).filter((name) => name.includes('.'))
  return (value) => {
    for (const path of paths) {
      if (findMember(value, path) !== undefined) continue
      if (hasPath(value, path))
        throw new LossError(
          `The field ${path} is nested, and this transform only reaches top-level fields: put Flatten before it, or ExtractNewRecordState for change events. Of an array, only the whole can be named`,
        )
    }
  }
}

/** A path also leads into the items of an array, and past names that have dots. */
function hasPath(parent: Value, path: string): boolean {
  if (isList(parent)) return parent.some((item) => hasPath(item, path))
  if (findMember(parent, path) !== undefined) return true
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const member = findMember(parent, path.slice(0, dot))
    if (member !== undefined && hasPath(member, path.slice(dot + 1))) return true
  }
  return false
}

function findMember(parent: Value, name: string): Value | undefined {
  if (parent instanceof Struct) return fieldOf(parent.schema, name) && parent.get(name)
  return asMap(parent)?.get(name)
}

/** Splits `from:to`. Like Java's `split`, it drops empty parts at the end. */
export function splitPair(text: string): string[] {
  return text.replace(/:+$/, '').split(':')
}
