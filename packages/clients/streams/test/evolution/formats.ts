// Each format as other people's libraries write and read it. Nothing here uses Samsa's codecs.
import avsc from 'avsc'
import protobufjs from 'protobufjs'

import { Branch } from './model.ts'
import type { Field, FormatName, RecordType, Type } from './model.ts'

export interface Format {
  readonly type: 'AVRO' | 'PROTOBUF' | 'JSON'
  print(record: RecordType): string
  /** The bytes after the schema id. */
  encode(record: RecordType, value: unknown): Buffer
  /**
   * `text` is the schema that the id names. Protobuf is read with `original`, the schema of the
   * input, because its unknown fields have no names in `text`.
   */
  decode(text: string, payload: Buffer, original: RecordType): unknown
}

type Wrap = (type: Type, value: unknown, field: Field | undefined) => unknown

/** Converts a value of the model. `leaf` gets scalars and enums, and `branch` a converted branch. */
function convert(type: Type, value: unknown, leaf: Wrap, branch: Wrap, field?: Field): unknown {
  const inner = (innerType: Type, item: unknown, itsField = field) =>
    convert(innerType, item, leaf, branch, itsField)
  const entries = value as Record<string, unknown>
  if (type.kind === 'record')
    return Object.fromEntries(
      type.fields.map((own) => [own.name, inner(own.type, entries[own.name], own)]),
    )
  if (type.kind === 'array') return (value as unknown[]).map((item) => inner(type.item, item))
  if (type.kind === 'map')
    return Object.fromEntries(
      Object.entries(entries).map(([key, item]) => [key, inner(type.item, item)]),
    )
  if (type.kind !== 'union') return leaf(type, value, field)
  const chosen = value as Branch
  const branchType = type.branches[chosen.index] as Type
  return branch(branchType, new Branch(chosen.index, inner(branchType, chosen.value)), field)
}

const nameOf = (type: Type): string => ('name' in type ? type.name : type.kind)

function avroType(type: Type): unknown {
  switch (type.kind) {
    case 'enum':
      return { type: 'enum', name: type.name, symbols: type.symbols }
    case 'array':
      return { type: 'array', items: avroType(type.item) }
    case 'map':
      return { type: 'map', values: avroType(type.item) }
    case 'union':
      return type.branches.map(avroType)
    case 'record': {
      const fields = type.fields.map((field) => ({
        name: field.name,
        type: avroType(field.type),
        default: field.default,
      }))
      return { type: 'record', name: type.name, doc: type.doc, fields }
    }
    default:
      return type.kind
  }
}

const exactLong = avsc.types.LongType.__with({
  fromBuffer: (bytes: Buffer) => bytes.readBigInt64LE(),
  toBuffer: (value: bigint) => Buffer.from(BigInt64Array.of(value).buffer),
  fromJSON: BigInt,
  toJSON: Number,
  isValid: (value: unknown) => typeof value === 'bigint',
  compare: (one: bigint, other: bigint) => Number(one - other),
})

function cached<T>(parse: (text: string) => T): (text: string) => T {
  const known = new Map<string, T>()
  return (text) => known.get(text) ?? (known.set(text, parse(text)).get(text) as T)
}

const parseAvro = cached((text) =>
  avsc.Type.forSchema(JSON.parse(text), { wrapUnions: true, registry: { long: exactLong } }),
)

const avro: Format = {
  type: 'AVRO',
  print: (record) => JSON.stringify(avroType(record)),
  encode: (record, value) =>
    parseAvro(avro.print(record)).toBuffer(
      convert(
        record,
        value,
        (_, leaf) => leaf,
        (type, chosen) => ({ [nameOf(type)]: (chosen as Branch).value }),
      ),
    ),
  decode: (text, payload) => parseAvro(text).fromBuffer(payload),
}

const PROTOBUF_NAMES: Readonly<Record<string, string>> = {
  boolean: 'bool',
  int: 'int32',
  long: 'int64',
}

/** Types are declared in the message that uses them. */
function protobufDeclaration(type: Type): string {
  if (type.kind === 'enum')
    return `enum ${type.name} { ${type.symbols.map((symbol, at) => `${symbol} = ${at};`).join(' ')} }`
  if ('item' in type) return protobufDeclaration(type.item)
  if (type.kind === 'union') return type.branches.map(protobufDeclaration).join(' ')
  if (type.kind !== 'record') return ''
  const parts = type.fields.flatMap((field) => [
    protobufDeclaration(field.type),
    protobufField(field),
  ])
  return `message ${type.name} { ${parts.join(' ')} }`
}

function protobufField({ name, number, type }: Field): string {
  const print = (single: Type): string => PROTOBUF_NAMES[single.kind] ?? nameOf(single)
  if (type.kind === 'array') return `repeated ${print(type.item)} ${name} = ${number};`
  if (type.kind === 'map') return `map<string, ${print(type.item)}> ${name} = ${number};`
  if (type.kind !== 'union') return `${print(type)} ${name} = ${number};`
  const members = type.branches.map(
    (branch, at) => `${print(branch)} ${name}x${at} = ${number + at};`,
  )
  return `oneof ${name} { ${members.join(' ')} }`
}

const parseProtobuf = cached(
  (text) => protobufjs.parse(text, { keepCase: true }).root.nestedArray[0] as protobufjs.Type,
)

/** The members of a `oneof` are fields of its message. */
function liftBranches(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(liftBranches)
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, item]) =>
      item instanceof Branch
        ? [`${name}x${item.index}`, liftBranches(item.value)]
        : [name, liftBranches(item)],
    ),
  )
}

const protobuf: Format = {
  type: 'PROTOBUF',
  // A comment would not give the schema another id.
  print: (record) =>
    `syntax = "proto3"; option java_package = "v${record.doc?.slice(8) ?? ''}"; ${protobufDeclaration(record)}`,
  encode(record, value) {
    const type = parseProtobuf(protobuf.print(record))
    const leaf: Wrap = (_, item) => (typeof item === 'bigint' ? String(item) : item)
    const object = liftBranches(convert(record, value, leaf, (_, chosen) => chosen)) as object
    return Buffer.concat([Buffer.of(0), type.encode(type.fromObject(object)).finish()])
  },
  decode(_text, payload, original) {
    const type = parseProtobuf(protobuf.print(original))
    return type.toObject(type.decode(payload.subarray(1)), { longs: String, defaults: true })
  },
}

function jsonType(type: Type): object {
  switch (type.kind) {
    case 'enum':
      return { type: 'string', enum: type.symbols }
    case 'array':
      return { type: 'array', items: jsonType(type.item) }
    case 'map':
      return { type: 'object', additionalProperties: jsonType(type.item) }
    case 'union':
      return { anyOf: type.branches.map(jsonType) }
    case 'record':
      return {
        type: 'object',
        title: type.name,
        description: type.doc,
        properties: Object.fromEntries(
          type.fields.map((field) => [
            field.name,
            { ...jsonType(field.type), default: field.default },
          ]),
        ),
        additionalProperties: false,
      }
    default:
      return { type: JSON_NAMES[type.kind] }
  }
}

const JSON_NAMES = {
  string: 'string',
  bytes: 'string',
  boolean: 'boolean',
  int: 'integer',
  long: 'integer',
  float: 'number',
  double: 'number',
}

const json: Format = {
  type: 'JSON',
  print: (record) => JSON.stringify(jsonType(record)),
  encode(record, value) {
    const leaf: Wrap = (_, item) => {
      if (Buffer.isBuffer(item)) return item.toString('base64')
      return typeof item === 'bigint' ? JSON.rawJSON(String(item)) : item
    }
    return Buffer.from(
      JSON.stringify(convert(record, value, leaf, (_, chosen) => (chosen as Branch).value)),
    )
  },
  decode: (_text, payload) =>
    JSON.parse(payload.toString(), (_key, value, { source = '' }) =>
      /^-?\d+$/.test(source) ? BigInt(source) : value,
    ),
}

export const FORMATS: Readonly<Record<FormatName, Format>> = { avro, protobuf, json }
