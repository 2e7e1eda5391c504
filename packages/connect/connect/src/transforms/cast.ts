import { ConfigException, invalidValue, parseJavaDouble } from '@samsa/config/value'
import { Decimal } from '@samsa/values/decimal'
import { setting } from '../api/settings.ts'
import { classOf } from '../data/checks.ts'
import { dateToNumber } from '../data/dates.ts'
import { DataError, LossError } from '../data/errors.ts'
import { integerBits, narrow, narrowExactly, narrowInRange } from '../data/numbers.ts'
import { perSchema, Schema } from '../data/schema.ts'
import type { NumberType, SchemaOptions } from '../data/schema.ts'
import { sized, typeOf, unsized } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import { literalText } from '../text/display.ts'
import { compileCaseWarning } from './name-case.ts'
import {
  compileNestingCheck,
  planCopy,
  identityOf,
  keyAndValue,
  nullSettings,
  readField,
  requireMap,
  requireStruct,
  requireStructSchema,
  reshape,
  splitPair,
  withEntries,
} from './plugin.ts'
import type { FieldPlan, PartTransform } from './plugin.ts'

const PURPOSE = 'cast types'
const targets = [
  'int8',
  'int16',
  'int32',
  'int64',
  'float32',
  'float64',
  'boolean',
  'string',
] as const
const TARGET_NAMES = targets.join(', ').toUpperCase()
type Target = (typeof targets)[number]

const settings = {
  spec: setting.list({
    doc: `Pairs such as \`price:float64\`, or one type for the whole key or value. The types are ${targets.join(', ')}.`,
    importance: 'HIGH',
    valid: {
      text: 'field:type,… or one type',
      check: (_name, { text }) => void parseSpec(text ? text.split(',') : []),
    },
  }),
  ...nullSettings,
  'rounding.enabled': setting.boolean({
    default: false,
    doc: 'Whether a cast to an integer cuts a fraction, and one to a float rounds. Otherwise such a value is an error.',
  }),
}

/** Converts a number to the type of a cast. */
type Narrow = typeof narrowInRange

export const cast = keyAndValue('Cast', settings, (config, { log }) => {
  const spec = parseSpec(config.spec)
  const toType = config['rounding.enabled'] ? narrowInRange : narrowExactly
  const change =
    typeof spec === 'string'
      ? wholeCast(spec, toType)
      : fieldCasts(spec, config['replace.null.with.default'], toType)
  const warnOfCase = compileCaseWarning('Cast', typeof spec === 'string' ? [] : spec.keys(), log)
  return (schema, value, record) => {
    warnOfCase(value)
    return value === null ? { schema, value } : change(schema, value, record)
  }
})

function parseSpec(entries: readonly string[]): Target | Map<string, Target> {
  if (entries.length === 0) throw new ConfigException('Must specify at least one field to cast.')
  const byField = new Map<string, Target>()
  for (const entry of entries) {
    const [first = '', second, extra] = splitPair(entry).map((part) => part.trim())
    if (extra !== undefined)
      throw invalidValue('spec', `[${entries.join(', ')}]`, `Invalid cast: ${entry}`)
    const target = parseTarget(second ?? first)
    if (second !== undefined) byField.set(first, target)
    else if (entries.length === 1) return target
    else
      throw new ConfigException(
        'Cast transformations that specify a type to cast the entire value to may only specify a single cast in their spec',
      )
  }
  return byField
}

function parseTarget(name: string): Target {
  const target = targets.find((candidate) => candidate === name.toLowerCase())
  if (target !== undefined) return target
  if (!/^(bytes|array|map|struct)$/i.test(name)) {
    const cause = `java.lang.IllegalArgumentException: No enum constant org.apache.kafka.connect.data.Schema.Type.${name.toUpperCase()}`
    throw new ConfigException(
      `Invalid value ${cause} for configuration Invalid type found in casting spec: ${name}`,
    )
  }
  throw new ConfigException(
    `Cast transformation does not support casting to ${name.toUpperCase()}; supported types are [${TARGET_NAMES}]`,
  )
}

function wholeCast(target: Target, toType: Narrow): PartTransform {
  const schemaAfter = perSchema((schema) => castSchema(schema, target, toType, identityOf(schema)))
  return (schema, value) => ({
    schema: schema && schemaAfter(schema),
    value: castValue(schema, value, target, toType),
  })
}

function fieldCasts(
  byField: ReadonlyMap<string, Target>,
  useDefaults: boolean,
  toType: Narrow,
): PartTransform {
  const planOf = perSchema((schema) => {
    const fields = requireStructSchema(schema).fields.map((field): FieldPlan => {
      const target = byField.get(field.name)
      if (target === undefined) return planCopy(field, useDefaults)
      return {
        name: field.name,
        schema: castSchema(field.schema, target, toType),
        read: (struct) =>
          castValue(field.schema, readField(struct, field, useDefaults), target, toType),
      }
    })
    return reshape(fields, { ...identityOf(schema), optional: schema.optional })
  })
  const checkNesting = compileNestingCheck(byField.keys())
  return (schema, value) => {
    checkNesting(value)
    if (schema !== null) return planOf(schema)(requireStruct(value, PURPOSE))
    return withEntries(requireMap(value, PURPOSE), byField.keys(), (entry, name) =>
      castValue(null, entry, byField.get(name)!, toType),
    )
  }
}

function castSchema(
  schema: Schema,
  target: Target,
  toType: Narrow,
  identity?: SchemaOptions,
): Schema {
  return Schema[target]({
    ...identity,
    optional: schema.optional,
    defaultValue: castValue(schema, schema.defaultValue ?? null, target, toType),
  })
}

function castValue(schema: Schema | null, value: Value, target: Target, toType: Narrow): Value {
  if (value === null) return null
  const type = schema?.type ?? (value instanceof Decimal ? 'bytes' : typeOf(value))
  if (type === undefined)
    throw new DataError(
      `Cast transformation was passed a value of type class ${classOf(value)} which is not supported by Connect's data API`,
    )
  if (['array', 'map', 'struct'].includes(type))
    throw new DataError(
      `Cast transformation does not support casting from ${type.toUpperCase()}; supported types are [${TARGET_NAMES}, BYTES]`,
    )
  if (target === 'string') return literalText(value, schema)
  if (target === 'boolean') return toBoolean(schema, value)
  const number = toType(
    target,
    typeof value === 'string' ? parseNumber(value, target) : numeric(schema, value),
  )
  return schema === null ? sized(target, number) : number
}

function toBoolean(schema: Schema | null, value: Value): boolean {
  if (typeof value === 'string') {
    if (/^(true|false)$/i.test(value)) return value.toLowerCase() === 'true'
    throw new LossError(
      `The string "${value}" is neither true nor false: cast digits to int8 first`,
    )
  }
  const number = Math.abs(Number(narrow('float64', numeric(schema, value))))
  if (number === 0 || number >= 1) return number !== 0
  throw new LossError(`The number ${number} is neither true nor false: cast it to an integer first`)
}

/** Integers become bigints, because `narrow` treats a number as floating-point. */
function numeric(schema: Schema | null, value: Value): number | bigint | Decimal {
  const plain = unsized(value)
  if (plain instanceof Decimal) return plain
  if (plain instanceof Date && schema !== null) return BigInt(dateToNumber(schema, plain))
  const type = typeOf(sized(schema?.type, value))
  if (typeof plain === 'number' && type?.startsWith('float') === true) return plain
  if (typeof plain === 'object')
    throw new DataError(`Unexpected type in Cast transformation: class ${classOf(value)}`)
  return BigInt(plain)
}

function parseNumber(text: string, type: NumberType): number | bigint | Decimal {
  if (type === 'float32' || type === 'float64') {
    const double = parseJavaDouble(text.trim())
    const exact = Decimal.tryParse(text.trim())
    // A decimal has no negative zero.
    if (double !== undefined) return exact === undefined || exact.unscaled === 0n ? double : exact
  } else if (/^[+-]?\d{1,100}$/.test(text)) {
    const integer = BigInt(text)
    if (BigInt.asIntN(integerBits[type], integer) === integer) return integer
  }
  throw new DataError(`Value (${text}) was out of range for requested data type`)
}
