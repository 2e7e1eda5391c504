import {
  checkedStruct,
  ConfigException,
  DAY_MS,
  Decimal,
  isNumberType,
  isTemporal,
  logicalNames,
  numberToDate,
  scaleOf,
  Schema,
  Struct,
} from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { plainJson } from '@samsa/schema'
import type { AvroType, AvroUnion } from '@samsa/schema'
import type { Prng } from '@samsa/stdx'
import { matchingText } from './matching-text.ts'

/** `max` is exclusive. */
interface Range {
  readonly min?: number
  readonly max?: number
}

/** The attribute `arg.properties`, as Confluent's generator names it. */
export interface Hints {
  readonly options?: readonly unknown[]
  readonly range?: Range
  readonly iteration?: {
    readonly start?: number
    readonly step?: number
    readonly restart?: number
  }
  readonly length?: number | Range
  readonly regex?: string
  readonly prefix?: string
  readonly suffix?: string
  readonly odds?: number
  readonly keys?: Hints
}

/** `index` numbers the records of all tasks. */
type Generate<T = Value> = (draw: {
  readonly random: Prng
  readonly index: number
  readonly nowMs: number
}) => T

export interface Generator {
  readonly schema: Schema
  readonly generate: Generate
}

type Single = Exclude<AvroType, AvroUnion>

const hintNames = [
  'options',
  'range',
  'iteration',
  'length',
  'regex',
  'prefix',
  'suffix',
  'odds',
  'keys',
]
const primitives = {
  null: 'string',
  boolean: 'boolean',
  int: 'int32',
  long: 'int64',
  float: 'float32',
  double: 'float64',
  string: 'string',
  enum: 'string',
  bytes: 'bytes',
  fixed: 'bytes',
} as const
const temporals = new Map<unknown, Schema>([
  ['date', Schema.date()],
  ['time-millis', Schema.time()],
  ['timestamp-millis', Schema.timestamp()],
])
const UUID = '[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}'

const attribute = ({ properties }: Single, name: string): unknown =>
  plainJson(properties.get(name) ?? null)

function invalid(reason: string): never {
  throw new ConfigException(`Cannot generate ${reason}`)
}

/** Throws ConfigException. */
export function buildGenerator(type: AvroType, parents: readonly AvroType[] = []): Generator {
  if (parents.includes(type)) invalid('a type that contains itself')
  const inner = (part: AvroType): Generator => buildGenerator(part, [...parents, type])
  if (type.kind === 'union') {
    const [branch, other] = type.branches.filter(({ kind }) => kind !== 'null')
    if (branch === undefined || other !== undefined) invalid('a union other than one type and null')
    const { schema, generate } = inner(branch)
    const optional = type.branches.length > 1
    return {
      schema: { ...schema, optional },
      generate: (draw) => (optional && draw.random.chance(0.5) ? null : generate(draw)),
    }
  }
  const hints: Hints = attribute(type, 'arg.properties') ?? {}
  return withOptions(singleGenerator(type, hints, inner), hints)
}

function withOptions(generator: Generator, hints: Hints): Generator {
  const unknown = Object.keys(hints).find((name) => !hintNames.includes(name))
  if (unknown !== undefined)
    invalid(`values by ${unknown}: arg.properties can have ${hintNames.join(', ')}`)
  const { schema } = generator
  if (hints.options === undefined) return generator
  if (!Array.isArray(hints.options) || hints.options.length === 0)
    invalid('options that are not a list of values')
  const values = hints.options.map((option: Value) =>
    checkedStruct(Schema.struct({ options: schema }), [convertValue(schema, option)]).get(
      'options',
    ),
  )
  return { schema, generate: ({ random }) => random.pick(values) ?? null }
}

/** Converts an option or a drawn number. */
function convertValue(schema: Schema, json: Value): Value {
  if (json === null) return null
  if (isTemporal(schema)) return numberToDate(schema, Number(json))
  if (schema.name === logicalNames.decimal)
    return Decimal.parse(String(json)).withScale(scaleOf(schema))
  if (schema.type === 'array' && Array.isArray(json))
    return json.map((item: Value) => convertValue(schema.items, item))
  if (schema.type !== 'struct') return schema.type === 'bytes' ? Buffer.from(String(json)) : json
  return checkedStruct(
    schema,
    schema.fields.map((field) =>
      convertValue(field.schema, (json as Record<string, Value>)[field.name] ?? null),
    ),
  )
}

function singleGenerator(
  type: Single,
  hints: Hints,
  inner: (part: AvroType) => Generator,
): Generator {
  if (type.kind === 'record') {
    const fields = type.fields.map((field) => ({ name: field.name, ...inner(field.type) }))
    const schema = Schema.struct(
      fields.map((field) => [field.name, field.schema] as const),
      { name: type.name },
    )
    return {
      schema,
      generate: (draw) =>
        new Struct(
          schema,
          fields.map(({ generate }) => generate(draw)),
        ),
    }
  }
  if (type.kind === 'array') {
    const items = inner(type.items)
    return { schema: Schema.array(items.schema), generate: several(hints, items.generate) }
  }
  if (type.kind === 'map') {
    const [keys, values] = [
      withOptions(
        { schema: Schema.string(), generate: randomStrings(hints.keys ?? {}) },
        hints.keys ?? {},
      ),
      inner(type.values),
    ]
    const entries = several(hints, (draw) => [keys.generate(draw), values.generate(draw)] as const)
    return {
      schema: Schema.map(keys.schema, values.schema),
      generate: (draw) => new Map(entries(draw)),
    }
  }
  const logicalType = attribute(type, 'logicalType')
  const schema =
    logicalType === 'decimal'
      ? Schema.decimal(Number(attribute(type, 'scale')))
      : (temporals.get(logicalType) ??
        Schema[primitives[type.kind]]({ optional: type.kind === 'null' }))
  return {
    schema,
    generate: primitiveGenerator(
      type,
      schema,
      logicalType === 'uuid' ? { regex: UUID, ...hints } : hints,
    ),
  }
}

function primitiveGenerator(type: Single, schema: Schema, hints: Hints): Generate {
  if (type.kind === 'null') return () => null
  if (type.kind === 'enum') return ({ random }) => random.pick(type.symbols) ?? null
  if (type.kind === 'boolean') return ({ random }) => random.chance(hints.odds ?? 0.5)
  if (type.kind === 'string') return randomStrings(hints)
  if (isNumberType(schema.type) || schema.name === logicalNames.decimal) {
    const number = hints.iteration
      ? series(hints.iteration)
      : hints.range || !isTemporal(schema)
        ? within(hints.range ?? {}, schema.type.startsWith('int'))
        : now(schema)
    return (draw) => convertValue(schema, number(draw))
  }
  const bytes = several(type.kind === 'fixed' ? { length: type.size } : hints, ({ random }) =>
    random.below(256),
  )
  return (draw) => Buffer.from(bytes(draw))
}

function now({ name }: Schema): Generate<number> {
  return ({ nowMs }) =>
    name === logicalNames.date
      ? Math.floor(nowMs / DAY_MS)
      : name === logicalNames.time
        ? nowMs % DAY_MS
        : nowMs
}

function within({ min = 0, max = min + 1000 }: Range, whole: boolean): Generate<number> {
  const isBadRange = ![min, max].every(whole ? Number.isSafeInteger : Number.isFinite) || min >= max
  if (isBadRange) invalid(`numbers from ${min} to below ${max}`)
  return ({ random }) =>
    min + (whole ? Math.floor(random.float() * (max - min)) : random.float() * (max - min))
}

function series({
  start = 0,
  restart,
  step = (restart ?? Infinity) < start ? -1 : 1,
}: NonNullable<Hints['iteration']>): Generate<number> {
  if (![start, step, restart ?? 0].every(Number.isFinite) || restart === start)
    invalid(`an iteration from ${start} by ${step} to ${restart}`)
  return ({ index }) => start + ((index * step) % ((restart ?? Infinity) - start))
}

function several<T>({ length = { min: 8, max: 16 } }: Hints, generate: Generate<T>): Generate<T[]> {
  const count = within(typeof length === 'number' ? { min: length, max: length + 1 } : length, true)
  return (draw) => Array.from({ length: count(draw) }, () => generate(draw))
}

function randomStrings(hints: Hints): Generate<string> {
  const { regex, iteration, prefix = '', suffix = '' } = hints
  const matching = matchingText(regex ?? '[a-z]')
  const parts = several(regex === undefined ? hints : { length: 1 }, ({ random }) =>
    matching(random),
  )
  const number = iteration && series(iteration)
  return (draw) => `${prefix}${number?.(draw) ?? parts(draw).join('')}${suffix}`
}
