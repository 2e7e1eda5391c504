// Connect schemas as proto3, with the names and options of Confluent's ProtobufConverter. Fields
// are numbered in their order.
import { DataError } from '../../data/errors.ts'
import { Schema } from '../../data/schema.ts'
import type { Field, StructSchema } from '../../data/schema.ts'
import type { Value } from '../../data/value.ts'
import { hasTextKeys, plainWriter, validName } from './mapping.ts'
import type { Outgoing, Plain, ToPlain } from './mapping.ts'
import { describe, formatParams } from './protobuf-meta.ts'
import { logicalMessages, NULLS_OF, scalars, WHOLE_FIELD, wrapperOf } from './protobuf-types.ts'
import type { ProtobufOptions } from './protobuf-types.ts'

/** The field with the nulls of field N has this number plus N. It is above the reserved range. */
const NULLS_NUMBER = 20_000

const nullsName = (field: string): string => `${field}__nulls`

function hasNulls(schema: Schema, { nullables }: ProtobufOptions): boolean {
  if (nullables === 'zero') return false
  return schema.type === 'array'
    ? schema.optional || schema.items.optional
    : schema.type === 'map' && schema.optional
}

/** Moves the nulls of the repeated fields among `fields` into their second fields. */
function withNulls(
  write: ToPlain,
  fields: readonly Pick<Field, 'name' | 'schema'>[],
  options: ProtobufOptions,
): ToPlain {
  const repeated = fields
    .filter(({ schema }) => hasNulls(schema, options))
    .map(({ name, schema }) => ({
      name: validName(name, options.scrub),
      zero: schema.type === 'array' ? zeroOf(schema.items, options) : undefined,
    }))
  if (repeated.length === 0) return write
  return (value) => {
    const plain = write(value) as Record<string, unknown>
    for (const { name, zero } of repeated) {
      const items = plain[name] as unknown[] | null
      if (items === null) plain[nullsName(name)] = [WHOLE_FIELD]
      else if (items.includes(null)) {
        plain[nullsName(name)] = [...items.keys()].filter((index) => items[index] === null)
        plain[name] = items.map((item) => item ?? zero)
      }
    }
    return plain
  }
}

function zeroOf(item: Schema, { nullables }: ProtobufOptions): unknown {
  if (item.type === 'struct' || logicalOf(item) || nullables === 'wrapper') return {}
  if (item.type === 'string') return ''
  return item.type === 'bytes' ? new Uint8Array() : item.type === 'boolean' ? false : 0
}

const logicalOf = ({ name }: Schema) => logicalMessages.find(({ schema }) => schema.name === name)

export function protobufMapping(
  root: Schema | null,
  options: ProtobufOptions,
  useDefaults: boolean,
): Outgoing {
  const isRepeated = root?.type === 'array' || root?.type === 'map'
  if (root === null || isRepeated || logicalOf(root))
    throw new DataError(
      `Protobuf needs a struct or a primitive with a schema, not ${root?.name ?? root?.type ?? 'a value without one'}`,
    )
  const adapt = (schema: Schema, usual: ToPlain): ToPlain => {
    const logical = logicalOf(schema)
    if (logical !== undefined) return logical.write as ToPlain
    if (schema.type === 'struct') return withNulls(usual, schema.fields, options)
    if (schema.type === 'map') {
      const writeEntry = withNulls(
        (entry) => entry,
        [{ name: 'value', schema: schema.values }],
        options,
      )
      const toEntries = hasTextKeys(schema)
        ? (map: Value) =>
            Object.entries(usual(map) as Plain).map(([key, value]) => ({ key, value }))
        : usual
      return (map) => (toEntries(map) as Value[]).map(writeEntry)
    }
    const wrapped =
      schema.type in scalars &&
      (schema === root || (schema.optional && options.nullables === 'wrapper'))
    return wrapped ? (value) => ({ value }) : usual
  }
  const message =
    root.type === 'struct'
      ? root
      : Schema.struct(
          { value: Schema[root.type]() },
          { name: `google.protobuf.${wrapperOf(root.type)}` },
        )
  return {
    text: new ProtoFile(options).text(message),
    toPlain: plainWriter(root, { useDefaults, scrub: options.scrub, adapt }),
  }
}

/** The bodies of the messages that are nested in one message, by name. */
type Nested = Map<string, string>

class ProtoFile {
  readonly #options: ProtobufOptions
  readonly #imports = new Set<string>()
  #unnamed = 0

  constructor(options: ProtobufOptions) {
    this.#options = options
  }

  text(root: StructSchema): string {
    const message = `message ${this.#nameOf(root)} ${this.#body(root)}`
    const namespace = root.name
      ?.split('.')
      .slice(0, -1)
      .map((part) => validName(part, this.#options.scrub))
      .join('.')
    return [
      'syntax = "proto3";',
      namespace ? `package ${namespace};` : '',
      ...Array.from(this.#imports, (file) => `import "${file}";`),
      message,
    ].join('\n')
  }

  #nameOf({ name }: Schema): string {
    return validName(
      name?.split('.').at(-1) ?? `ConnectDefault${++this.#unnamed}`,
      this.#options.scrub,
    )
  }

  #body({ fields }: StructSchema): string {
    // A nested message must not have the name of a field.
    const nested: Nested = new Map(fields.map(({ name }) => [name, '']))
    const lines = fields.map((field) => this.#field(field, nested))
    for (const [name, body] of nested) if (body !== '') lines.push(`message ${name} ${body}`)
    return `{\n${lines.join('\n')}\n}`
  }

  #field({ name, index, schema }: Field, nested: Nested): string {
    const { nullables, scrub } = this.#options
    const single =
      schema.type === 'array'
        ? schema.items
        : schema.type === 'map'
          ? Schema.struct(
              { key: schema.keys, value: schema.values },
              { name: `${this.#nameOf(schema)}Entry` },
            )
          : schema
    const label =
      single !== schema ? 'repeated ' : schema.optional && nullables === 'label' ? 'optional ' : ''
    const own = validName(name, scrub)
    const params = [
      ...(schema.type === 'map' ? [] : describe(single, 'connect.')),
      ...(single === schema ? [] : describe(schema, 'connect.repeated.')),
    ]
    const line = `${label}${this.#type(single, name, nested)} ${own} = ${index + 1}${this.#meta(params)};`
    if (!hasNulls(schema, this.#options)) return line
    return `${line}\nrepeated sint32 ${nullsName(own)} = ${NULLS_NUMBER + index + 1}${this.#meta([[NULLS_OF, own]])};`
  }

  #type(schema: Schema, field: string, nested: Nested): string {
    if (schema.type === 'array' || schema.type === 'map')
      throw new DataError(`Protobuf has no array of ${schema.type}s (in field ${field})`)
    if (schema.type === 'struct') {
      let name = this.#nameOf(schema)
      const body = this.#body(schema)
      while ((nested.get(name) ?? body) !== body) name += 'Message'
      nested.set(name, body)
      return name
    }
    const wrapper = {
      file: 'google/protobuf/wrappers.proto',
      message: `google.protobuf.${wrapperOf(schema.type)}`,
    }
    const imported =
      logicalOf(schema) ??
      (schema.optional && this.#options.nullables === 'wrapper' ? wrapper : undefined)
    if (imported === undefined) return scalars[schema.type]
    this.#imports.add(imported.file)
    return `.${imported.message}`
  }

  #meta(params: readonly (readonly [string, string])[]): string {
    if (params.length === 0) return ''
    this.#imports.add('confluent/meta.proto')
    return formatParams(params)
  }
}
