import { compileDecoder, plainJson } from '@samsa/schema'
import type { AvroField, AvroRecord, AvroSchema, AvroType, AvroUnion } from '@samsa/schema'
import { MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { Decimal } from '@samsa/values/decimal'
import { scaleOf } from '../../data/checks.ts'
import { isTemporal, numberToDate } from '../../data/dates.ts'
import { logicalNames, Schema } from '../../data/schema.ts'
import type { SchemaOptions } from '../../data/schema.ts'
import { sized } from '../../data/value.ts'
import type { SchemaAndValue, Value } from '../../data/value.ts'
import {
  incomingArray,
  incomingMap,
  incomingStruct,
  PRECISION,
  readPlain,
  TypeWalk,
  unchanged,
  withOptions,
} from './mapping.ts'
import type { Incoming, Plain } from './mapping.ts'
import { avroNames } from './to-avro.ts'

const RAW = { logicalTypes: false, maxElements: MAX_PROCESSED_ELEMENTS }

type Single = Exclude<AvroType, AvroUnion>

const primitives = {
  null: 'string',
  boolean: 'boolean',
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  bytes: 'bytes',
  fixed: 'bytes',
  string: 'string',
  enum: 'string',
} as const
const logicalSchemas = new Map([
  ['int date', Schema.date()],
  ['int time-millis', Schema.time()],
  ['long timestamp-millis', Schema.timestamp()],
])

const writerTypes = new WeakMap<Schema, AvroType>()

/** The type from which `avroReader` has made this schema. */
export function avroTypeOf(schema: Schema): AvroType | undefined {
  return writerTypes.get(schema)
}

/** Compiles the reader of payloads with this schema. Throws DataError if it is recursive. */
export function avroReader(writer: AvroSchema): (bytes: Buffer, start: number) => SchemaAndValue {
  if (writer.name === avroNames.anything) {
    const decode = compileDecoder(writer, RAW)
    return (bytes, start) => ({
      schema: null,
      value: fromAnything(decode(bytes, start) as Anything),
    })
  }
  const incoming = convertType(writer.root, new TypeWalk())
  writerTypes.set(incoming.schema, writer.root)
  const decode = compileDecoder({ ...writer, root: withNamedBranches(writer.root, []) }, RAW)
  return (bytes, start) => ({
    schema: incoming.schema,
    value: readPlain(incoming, decode(bytes, start)),
  })
}

function choicesOf({ branches }: AvroUnion): AvroType[] {
  return branches.filter(({ kind }) => kind !== 'null')
}

/** The field of a branch has the simple name of its type, unless two branches share that. */
function fieldNameOf(branch: AvroType, union: AvroUnion): string {
  const simple = (type: AvroType): string =>
    'name' in type ? type.name.slice(type.name.lastIndexOf('.') + 1) : type.kind
  const shared = union.branches.some(
    (other) => other !== branch && simple(other) === simple(branch),
  )
  return shared && 'name' in branch ? branch.name.replaceAll('.', '_') : simple(branch)
}

/**
 * A decoded value does not show whether it was an int or a double. A record of one field has the
 * same bytes as that field, and shows it.
 */
function withNamedBranches(type: AvroType, wrappers: AvroRecord[]): AvroType {
  const inner = (nested: AvroType): AvroType => withNamedBranches(nested, wrappers)
  if (type.kind === 'array') return { ...type, items: inner(type.items) }
  if (type.kind === 'map') return { ...type, values: inner(type.values) }
  if (type.kind === 'record')
    return { ...type, fields: type.fields.map((field) => ({ ...field, type: inner(field.type) })) }
  if (type.kind !== 'union') return type
  const wrap = (branch: AvroType): AvroType => {
    if (branch.kind === 'null' || choicesOf(type).length === 1) return inner(branch)
    const bare = { aliases: [], doc: undefined, properties: new Map() }
    const field: AvroField = {
      ...bare,
      name: fieldNameOf(branch, type),
      type: inner(branch),
      default: undefined,
      order: 'ignore',
    }
    wrappers.push({
      ...bare,
      kind: 'record',
      name: `branch ${wrappers.length}`,
      isError: false,
      fields: [field],
    })
    return wrappers.at(-1)!
  }
  return { kind: 'union', branches: type.branches.map(wrap) }
}

function convertType(type: AvroType, walk: TypeWalk): Incoming {
  if (type.kind !== 'union')
    return walk.enter(type, 'name' in type ? type.name : type.kind, () => convertSingle(type, walk))
  const choices = choicesOf(type)
  const optional = choices.length < type.branches.length
  if (choices.length === 1) return withOptions(convertType(choices[0]!, walk), { optional })
  const fields = choices.map(
    (branch) =>
      [
        fieldNameOf(branch, type),
        withOptions(convertType(branch, walk), { optional: true }),
      ] as const,
  )
  return incomingStruct(fields, { name: avroNames.union, optional })
}

interface Attributes extends Partial<
  Record<'logicalType' | `connect.${'name' | 'doc' | 'type' | 'internal.type'}`, string>
> {
  readonly scale?: number
  readonly precision?: number
  readonly 'connect.version'?: number
  readonly 'connect.parameters'?: Record<string, string>
}

function attribute<K extends keyof Attributes>({ properties }: Single, name: K): Attributes[K] {
  return (plainJson(properties.get(name) ?? null) ?? undefined) as Attributes[K]
}

function convertSingle(type: Single, walk: TypeWalk): Incoming {
  const options: SchemaOptions = {
    optional: type.kind === 'null',
    name:
      attribute(type, 'connect.name') ??
      ('name' in type && !type.name.startsWith(avroNames.unnamed) ? type.name : undefined),
    version: attribute(type, 'connect.version'),
    doc: attribute(type, 'connect.doc'),
    parameters: attribute(type, 'connect.parameters'),
  }
  if (type.kind === 'record')
    return incomingStruct(
      type.fields.map((field) => [field.name, convertField(field, walk)]),
      options,
    )
  if (type.kind === 'map')
    return incomingMap(unchanged(Schema.string()), convertType(type.values, walk), options)
  if (type.kind === 'array') {
    const { items } = type
    const isEntry =
      items.kind === 'record' &&
      (items.name.startsWith(avroNames.mapEntry) ||
        attribute(items, 'connect.internal.type') === 'MapEntry')
    const [key, value] = isEntry ? items.fields.map((field) => convertField(field, walk)) : []
    return key && value
      ? incomingMap(key, value, options)
      : incomingArray(convertType(items, walk), options)
  }
  const schema = convertPrimitive(type, options)
  if (schema.name === logicalNames.decimal)
    return { schema, read: (bytes: Uint8Array) => Decimal.fromBytes(bytes, scaleOf(schema)) }
  return isTemporal(schema)
    ? { schema, read: (stored: number | bigint) => numberToDate(schema, stored) }
    : unchanged(schema)
}

function convertPrimitive(
  type: Single & { kind: keyof typeof primitives },
  options: SchemaOptions,
): Schema {
  const [logicalType, narrower] = [attribute(type, 'logicalType'), attribute(type, 'connect.type')]
  const { doc, parameters } = options
  if (logicalType === 'decimal' && primitives[type.kind] === 'bytes')
    return Schema.decimal(attribute(type, 'scale') ?? 0, {
      doc,
      parameters: parameters ?? { [PRECISION]: String(attribute(type, 'precision') ?? 64) },
    })
  const logical = logicalSchemas.get(`${type.kind} ${logicalType}`)
  if (logical !== undefined) return { ...logical, doc, parameters }
  return Schema[narrower === 'int8' || narrower === 'int16' ? narrower : primitives[type.kind]](
    options,
  )
}

/** The default of a primitive field is kept, because a sink needs it to add a required column. */
function convertField({ type, default: given }: AvroField, walk: TypeWalk): Incoming {
  const incoming = convertType(type, walk)
  const kind = incoming.schema.type
  const isComposite = given instanceof Map || Array.isArray(given) || kind === 'struct'
  if (given === undefined || given === null || isComposite) return incoming
  const text = typeof given === 'object' ? given.text : given
  const plain =
    kind === 'bytes'
      ? Buffer.from(String(text), 'latin1')
      : kind === 'int64'
        ? BigInt(text)
        : kind === 'string' || kind === 'boolean'
          ? text
          : Number(text)
  // Many schemas give a decimal the default "", which is no number.
  return text === '' && incoming.schema.name === logicalNames.decimal
    ? incoming
    : withOptions(incoming, { defaultValue: readPlain(incoming, plain) })
}

interface Anything extends Plain {
  readonly array: readonly Anything[] | null
  readonly map: readonly Record<'key' | 'value', Anything>[] | null
}

function fromAnything(plain: Anything): Value {
  if (plain.array) return plain.array.map(fromAnything)
  if (plain.map)
    return new Map(plain.map.map(({ key, value }) => [fromAnything(key), fromAnything(value)]))
  const [kind, value] = Object.entries(plain).find(([, branchValue]) => branchValue !== null) ?? [
    'null',
    null,
  ]
  return sized(primitives[kind as keyof typeof primitives], value as Value)
}
