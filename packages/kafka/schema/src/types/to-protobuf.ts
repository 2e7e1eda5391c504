// Types as proto3, with the names and options of Confluent's ProtobufConverter. Fields are numbered
// in their order.
import { fail } from '@samsa/values/errors'
import { logicalNames, PRECISION } from '@samsa/values/types'
import type { DataField, DataType, StructType } from '@samsa/values/types'
import { entryOf } from './writing.ts'
import type { WriteOptions } from './writing.ts'

interface ProtobufOptions extends WriteOptions {
  /** How a scalar is null: not at all, by the label `optional`, or by a wrapper message. */
  readonly nullables: 'zero' | 'label' | 'wrapper'
  /** Lists get no second field for their nulls, as in ksqlDB. */
  readonly omitsNullsFields?: boolean
  /** Imported messages have no dot before their name, as in ksqlDB. */
  readonly relativeNames?: boolean
}

/**
 * A repeated field cannot be null or hold null. So one that may has a second field, with this
 * parameter, that lists the positions of its null items, or `WHOLE_FIELD`.
 */
export const NULLS_OF = 'connect.nulls.of'
/** The field with the nulls of field N has this number plus N. It is above the reserved range. */
const NULLS_NUMBER = 20_000

export const nullsName = (field: string): string => `${field}__nulls`

export function hasNulls(type: DataType, options: ProtobufOptions): boolean {
  if (options.nullables === 'zero' || options.omitsNullsFields === true) return false
  return type.type === 'array'
    ? type.optional || type.items.optional
    : type.type === 'map' && type.optional
}

/** A repeated field describes its items under the first prefix, and itself under the second. */
export type Prefix = 'connect.' | 'connect.repeated.'

const RENAMED_SCALARS: Readonly<Record<string, string>> = {
  int8: 'int32',
  int16: 'int32',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
}
const scalarName = ({ type }: DataType): string => RENAMED_SCALARS[type] ?? type

export function wrapperName(type: DataType): string {
  return `google.protobuf.${scalarName(type).replace(/^./, (first) => first.toUpperCase())}Value`
}

/** By Connect's name. The file of a message is its name in lower case. */
export const messageOfLogical: ReadonlyMap<string | undefined, string> = new Map([
  [logicalNames.decimal, 'confluent.type.Decimal'],
  [logicalNames.date, 'google.type.Date'],
  [logicalNames.time, 'google.type.TimeOfDay'],
  [logicalNames.timestamp, 'google.protobuf.Timestamp'],
])

/** The bodies of the messages that are nested in one message, by name. */
type Nested = Map<string, string>

/** `defaultOf` returns the text of JSON. Throws InvalidValueError for a list of lists. */
export function protobufSchemaText(root: StructType, options: ProtobufOptions): string {
  const { validName = String, nullables } = options
  const imports = new Set<string>()
  let unnamed = 0

  const messageName = ({ name }: DataType): string =>
    validName(name?.split('.').at(-1) ?? `ConnectDefault${++unnamed}`)

  function printBody({ fields }: StructType): string {
    // A nested message must not have the name of a field.
    const nested: Nested = new Map(fields.map(({ name }) => [name, '']))
    const lines = fields.map((field, index) => printField(field, index + 1, nested))
    for (const [name, body] of nested) if (body !== '') lines.push(`message ${name} ${body}`)
    return `{\n${lines.join('\n')}\n}`
  }

  function printField({ name, schema }: DataField, number: number, nested: Nested): string {
    const entry = schema.type === 'map' ? entryOf(schema, `${messageName(schema)}Entry`) : undefined
    const single = schema.type === 'array' ? schema.items : (entry ?? schema)
    if (single.type === 'array' || single.type === 'map')
      fail(`Protobuf has no array of ${single.type}s (in field ${name})`)
    const isOptional = schema.optional && nullables === 'label'
    const label = single !== schema ? 'repeated ' : isOptional ? 'optional ' : ''
    const own = validName(name)
    const params = {
      ...(entry === undefined && paramsOf(single, 'connect.', options)),
      ...(single !== schema && paramsOf(schema, 'connect.repeated.', options)),
    }
    const line = `${label}${printType(single, nested)} ${own} = ${number}${printMeta(params)};`
    if (!hasNulls(schema, options)) return line
    const meta = printMeta({ [NULLS_OF]: own })
    return `${line}\nrepeated sint32 ${nullsName(own)} = ${NULLS_NUMBER + number}${meta};`
  }

  function printType(type: DataType, nested: Nested): string {
    if (type.type === 'struct') {
      let name = messageName(type)
      const body = printBody(type)
      while ((nested.get(name) ?? body) !== body) name += 'Message'
      nested.set(name, body)
      return name
    }
    const logical = messageOfLogical.get(type.name)
    const isWrapped = type.optional && nullables === 'wrapper'
    if (logical === undefined && !isWrapped) return scalarName(type)
    imports.add(logical?.toLowerCase().replaceAll('.', '/') ?? 'google/protobuf/wrappers')
    return `${options.relativeNames === true ? '' : '.'}${logical ?? wrapperName(type)}`
  }

  function printMeta(params: object): string {
    const entries = Object.entries(params)
      .filter(([, value]) => value !== undefined)
      .map(([key, value]) => `{ key: ${JSON.stringify(key)}, value: ${JSON.stringify(value)} }`)
    if (entries.length === 0) return ''
    imports.add('confluent/meta')
    return ` [(confluent.field_meta) = { params: [${entries.join(', ')}] }]`
  }

  const message = `message ${messageName(root)} ${printBody(root)}`
  const path = root.name?.split('.').slice(0, -1) ?? []
  return [
    'syntax = "proto3";',
    ...(path.length === 0 ? [] : [`package ${path.map((part) => validName(part)).join('.')};`]),
    ...Array.from(imports, (file) => `import "${file}.proto";`),
    message,
  ].join('\n')
}

/**
 * The annotations of a type. Confluent's converter writes only `connect.type`, `precision` and
 * `scale`, so a sink cannot tell a MicroTimestamp from any other int64.
 */
function paramsOf(dataType: DataType, prefix: Prefix, { defaultOf }: WriteOptions): object {
  const { type, name, version, parameters = {} } = dataType
  const { scale, [PRECISION]: precision, ...others } = parameters
  const isDecimal = name === logicalNames.decimal
  const isImplied = messageOfLogical.has(name)
  const own = Object.entries(isDecimal ? others : parameters)
  return {
    ...(isDecimal && { precision, scale }),
    ...((type === 'int8' || type === 'int16') && { 'connect.type': type }),
    ...(!isImplied && { [`${prefix}name`]: name, [`${prefix}version`]: version?.toString() }),
    [`${prefix}default`]: defaultOf?.(dataType),
    ...Object.fromEntries(own.map(([key, value]) => [`${prefix}parameters.${key}`, value])),
  }
}
