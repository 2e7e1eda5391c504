import { allReferences } from '@samsa/schema'
import type { JsonSchema } from '@samsa/schema'
import { ownValue } from '@samsa/stdx'
import { Decimal } from '@samsa/values/decimal'
import { fits, scaleOf } from '../../data/checks.ts'
import { isTemporal, numberToDate } from '../../data/dates.ts'
import { DataError, LossError } from '../../data/errors.ts'
import { narrow, narrowExactly, narrowInRange, parseSpecialFloat } from '../../data/numbers.ts'
import { fieldOf, logicalNames, Schema } from '../../data/schema.ts'
import type { PrimitiveSchema, PrimitiveType, SchemaOptions } from '../../data/schema.ts'
import { Struct } from '../../data/value.ts'
import type { SchemaAndValue, Value } from '../../data/value.ts'
import { fromJsonText, unknownMember } from '../json/reader.ts'
import type { ReadOptions } from '../json/reader.ts'
import {
  exactNumber,
  incomingArray,
  incomingMap,
  incomingStruct,
  readPlain,
  TypeWalk,
  unchanged,
  withOptions,
} from './mapping.ts'
import type { Incoming, Plain } from './mapping.ts'
import { parseExactly } from './to-json-schema.ts'

const UNION = 'io.confluent.connect.json.OneOf'

interface Keywords {
  readonly $ref?: string
  readonly type?: string | readonly string[]
  readonly title?: string
  readonly description?: string
  readonly default?: unknown
  readonly enum?: readonly unknown[]
  readonly const?: unknown
  readonly oneOf?: readonly Keywords[]
  readonly anyOf?: readonly Keywords[]
  readonly allOf?: readonly Keywords[]
  readonly items?: Keywords
  readonly properties?: Readonly<Record<string, Keywords>>
  readonly additionalProperties?: Keywords | boolean
  readonly required?: readonly string[]
  readonly 'connect.type'?: string
  readonly 'connect.index'?: number
  readonly 'connect.version'?: number
  readonly 'connect.parameters'?: Readonly<Record<string, string>>
}

/** By JSON type, what `connect.type` can say. The first is the default. */
const primitives = new Map<unknown, readonly PrimitiveType[]>([
  ['boolean', ['boolean']],
  ['string', ['string', 'bytes']],
  ['integer', ['int64', 'int32', 'int16', 'int8']],
  ['number', ['float64', 'float32', 'bytes']],
])

/** A subschema that can be anything becomes its JSON text. */
const freeForm: Incoming = {
  schema: Schema.string({ optional: true }),
  read: (plain: unknown) =>
    JSON.stringify(plain, function (this: Record<string, unknown>, key, value: unknown) {
      const original = this[key]
      return original instanceof Decimal ? exactNumber(original) : value
    }),
}

/** Compiles the reader of payloads with this schema. Throws DataError if it is recursive. */
export function jsonSchemaReader(
  writer: JsonSchema,
  options: ReadOptions,
): (text: string) => SchemaAndValue {
  const root = parseExactly(writer.text) as Keywords
  const incoming = new JsonTypes(writer, options).of(root, root)
  if (incoming === freeForm) return (text) => ({ schema: null, value: fromJsonText(text) })
  // A double keeps 15 digits, and parsing without a reviver is several times faster.
  return (text) => ({
    schema: incoming.schema,
    value: readPlain(incoming, /[\d.]{16}/.test(text) ? parseExactly(text) : JSON.parse(text)),
  })
}

class JsonTypes {
  readonly #walk = new TypeWalk()
  readonly #documents: ReadonlyMap<string, Keywords>
  readonly #options: ReadOptions

  constructor({ references }: JsonSchema, options: ReadOptions) {
    this.#options = options
    this.#documents = new Map(
      Array.from(allReferences(references), ([name, { text }]) => [
        name,
        parseExactly(text) as Keywords,
      ]),
    )
  }

  /** `document` is where `#` points. In `allOf`, a node only describes some of the members. */
  of(node: Keywords, document: Keywords, isInAllOf = false): Incoming {
    const incoming = this.#walk.enter(node, node.title ?? node.$ref ?? 'without a title', () =>
      this.#shape(node, document, isInAllOf),
    )
    const defaultValue = attempt(incoming, node.default)
    return defaultValue === null ? incoming : withOptions(incoming, { defaultValue })
  }

  #shape(node: Keywords, document: Keywords, isInAllOf: boolean): Incoming {
    const inner = (nested: Keywords = {}): Incoming => this.of(nested, document)
    const complete = (incoming: Incoming): Incoming =>
      isInAllOf || this.#options.dropsUnknown === true ? incoming : withAllMembers(incoming)
    if (node.$ref !== undefined) return this.of(...this.#follow(node.$ref, document), isInAllOf)
    const { allOf, ...own } = node
    if (allOf !== undefined)
      return complete(merged([own, ...allOf].map((nested) => this.of(nested, document, true))))
    const types = typesOf(node)
    const branches =
      types.length > 1
        ? types.map((type) => ({ ...node, type }))
        : node.properties
          ? undefined
          : (node.oneOf ?? node.anyOf)
    if (branches !== undefined) {
      const choices = branches
        .filter(({ type }) => type !== 'null')
        .map((branch) => inner(node.type && !branch.type ? { type: node.type, ...branch } : branch))
      return withOptions(
        choices.length === 1 ? choices[0]! : union(choices),
        choices.length < branches.length ? { optional: true } : {},
      )
    }
    const options: SchemaOptions = {
      name: node.title,
      doc: node.description,
      version: node['connect.version'],
      parameters: node['connect.parameters'],
    }
    const { items, properties, additionalProperties: others, 'connect.type': connectType } = node
    if (types[0] === 'array') {
      const { key, value } = items?.properties ?? {}
      return expecting(
        'array',
        connectType === 'map'
          ? incomingMap(inner(key), inner(value), options)
          : incomingArray(inner(items), options),
      )
    }
    if (types[0] === 'object' && properties !== undefined) {
      const ordered = Object.entries(properties).sort(
        ([, left], [, right]) => (left['connect.index'] ?? 0) - (right['connect.index'] ?? 0),
      )
      const toField = (name: string, field: Keywords): Incoming =>
        field['connect.index'] !== undefined || node.required?.includes(name)
          ? inner(field)
          : withOptions(inner(field), { optional: true })
      const fields = ordered.map(([name, field]) => [name, toField(name, field)] as const)
      return expecting('object', complete(incomingStruct(fields, options)))
    }
    if (types[0] === 'object' && typeof others === 'object')
      return expecting('object', incomingMap(unchanged(Schema.string()), inner(others), options))
    const allowed = primitives.get(types[0])
    if (allowed === undefined) return freeForm
    const schema = Schema[allowed.find((type) => type === connectType) ?? allowed[0]!](options)
    return { schema, read: (plain: Value) => readPrimitive(schema, plain, this.#options) }
  }

  #follow(reference: string, current: Keywords): [node: Keywords, document: Keywords] {
    const [name = '', pointer = ''] = reference.split('#')
    const document = name === '' ? current : this.#documents.get(name)
    const [anchor, ...steps] = decodeURIComponent(pointer).split('/')
    const target = steps.reduce(
      (node: unknown, step) =>
        node && ownValue(node as Plain, step.replaceAll('~1', '/').replaceAll('~0', '~')),
      document,
    )
    if (document === undefined || !target || anchor !== '')
      throw new DataError(
        `The $ref ${reference} is not the name of a reference with a JSON pointer`,
      )
    return [target, document]
  }
}

function jsonTypeOf(plain: unknown): string {
  return plain === null
    ? 'null'
    : Array.isArray(plain)
      ? 'array'
      : plain instanceof Decimal
        ? 'number'
        : typeof plain
}

function typesOf(node: Keywords): string[] {
  if (node.type !== undefined) return [node.type].flat()
  return node.properties
    ? ['object']
    : [...new Set((node.enum ?? (node.const === undefined ? [] : [node.const])).map(jsonTypeOf))]
}

function expecting(type: string, { schema, read }: Incoming): Incoming {
  const required =
    schema.type === 'struct' ? schema.fields.filter((field) => !field.schema.optional) : []
  return {
    schema,
    read(plain) {
      if (jsonTypeOf(plain) !== type)
        throw new DataError(`Expected a JSON ${type}, but found ${jsonTypeOf(plain)}`)
      const value = read(plain)
      const missing = required.find((field) => (value as Struct).get(field) === null)
      if (missing !== undefined)
        throw new DataError(`The required property ${missing.name} is missing`)
      return value
    },
  }
}

/** Rejects an object with a member that its struct lacks, unless that is null. */
function withAllMembers(incoming: Incoming): Incoming {
  const { schema, read } = incoming
  if (schema.type !== 'struct' || schema.name === UNION) return incoming
  return {
    schema,
    read(plain: Plain) {
      const struct = read(plain as never)
      for (const name in plain)
        if (fieldOf(schema, name) === undefined && plain[name] !== null) throw unknownMember(name)
      return struct
    },
  }
}

function readPrimitive(schema: PrimitiveSchema, plain: Value, options: ReadOptions): Value {
  const value =
    typeof plain === 'number' || plain instanceof Decimal
      ? fromNumber(schema, plain, options)
      : fromOther(schema, plain)
  if (value === null || !fits(schema, value))
    throw new DataError(
      `A JSON ${jsonTypeOf(plain)} does not fit the type ${schema.name ?? schema.type}`,
    )
  return value
}

function fromOther(schema: PrimitiveSchema, plain: Value): Value {
  if (typeof plain !== 'string') return plain
  if (schema.type.startsWith('float')) return parseSpecialFloat(plain) ?? plain
  if (schema.type !== 'bytes') return plain
  const bytes = Buffer.from(plain, 'base64')
  return schema.name === logicalNames.decimal ? Decimal.fromBytes(bytes, scaleOf(schema)) : bytes
}

function fromNumber(
  schema: PrimitiveSchema,
  number: number | Decimal,
  { rounds }: ReadOptions,
): Value {
  if (schema.type === 'float32' || schema.type === 'float64')
    return (rounds === true ? narrowInRange : narrowExactly)(schema.type, number)
  if (schema.name === logicalNames.decimal) {
    const exact = Decimal.parse(String(number))
    return exact.withScale(Math.max(exact.scale, scaleOf(schema)))
  }
  if (!Number.isInteger(narrow('float64', number))) return null
  // A double such as 1234567890123456800 is printed as it was written, but has other last digits.
  const whole =
    typeof number === 'number' && Number.isSafeInteger(number)
      ? BigInt(number)
      : Decimal.parse(String(number)).toBigInt()
  return isTemporal(schema)
    ? numberToDate(schema, whole)
    : schema.type === 'int64'
      ? whole
      : Number(whole)
}

/** Returns null for a value of another type. */
function attempt(incoming: Incoming, plain: unknown, losses?: LossError[]): Value {
  try {
    return readPlain(incoming, plain)
  } catch (error) {
    if (error instanceof LossError) losses?.push(error)
    if (error instanceof DataError) return null
    throw error
  }
}

/**
 * The first branch that can read a value gets it; among objects, the one that has most of its
 * properties.
 */
function union(choices: readonly Incoming[]): Incoming {
  const branches = choices.map((choice) =>
    withOptions(choice, { optional: true, defaultValue: undefined }),
  )
  const schema = Schema.struct(
    branches.map((branch, index) => [`${UNION}.field.${index}`, branch.schema] as const),
    { name: UNION },
  )
  const score = (value: Value): number =>
    value instanceof Struct
      ? value.values.filter((candidate) => candidate !== null).length
      : value === null
        ? -1
        : 0
  return {
    schema,
    read(plain: unknown) {
      const losses: LossError[] = []
      const values = branches.map((branch) => attempt(branch, plain, losses))
      const scores = values.map(score)
      const best = scores.indexOf(Math.max(0, ...scores))
      if (best < 0)
        throw losses[0] ?? new DataError(`A JSON ${jsonTypeOf(plain)} fits no branch of its schema`)
      return new Struct(
        schema,
        values.map((value, index) => (index === best ? value : null)),
      )
    },
  }
}

/** `allOf` joins the fields of objects. Otherwise its first subschema with a type decides. */
function merged(subschemas: readonly Incoming[]): Incoming {
  const objects = subschemas.filter(({ schema }) => schema.type === 'struct')
  if (objects.length < 2)
    return objects[0] ?? subschemas.find((subschema) => subschema !== freeForm) ?? freeForm
  const fields = objects.flatMap(({ schema }) => (schema.type === 'struct' ? schema.fields : []))
  const schema = Schema.struct(new Map(fields.map((field) => [field.name, field.schema])))
  const positions = schema.fields.map(({ name }) =>
    fields.findLastIndex((field) => field.name === name),
  )
  return {
    schema,
    read(plain) {
      const values = objects.flatMap(({ read }) => (read(plain) as Struct).values)
      return new Struct(
        schema,
        positions.map((position) => values[position] ?? null),
      )
    },
  }
}
