import { ConfigException } from '@samsa/config/value'
import { dayAndTime } from '@samsa/values/time'
import { timeTypeOf } from '@samsa/values/types'
import { setting } from '../api/settings.ts'
import type { ConfigOf } from '../api/settings.ts'
import { valid } from '../api/valid.ts'
import { classOf, fits, misfit } from '../data/checks.ts'
import { dateAt, epochMs, isTemporal } from '../data/dates.ts'
import { DataError, LossError } from '../data/errors.ts'
import { narrowInRange } from '../data/numbers.ts'
import { perSchema, Schema } from '../data/schema.ts'
import { sized, Struct, typeOf } from '../data/value.ts'
import type { Value } from '../data/value.ts'
import { datePattern } from '../text/date-pattern.ts'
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
  withEntries,
} from './plugin.ts'
import type { FieldPlan } from './plugin.ts'

const PURPOSE = 'converting timestamp formats'
const targets = ['string', 'unix', 'Date', 'Time', 'Timestamp'] as const
const precisions = ['nanoseconds', 'microseconds', 'milliseconds', 'seconds'] as const
const targetSchemas = {
  string: Schema.string,
  unix: Schema.int64,
  Date: Schema.date,
  Time: Schema.time,
  Timestamp: Schema.timestamp,
}
const unitsPerSecond = {
  seconds: 1n,
  milliseconds: 1000n,
  microseconds: 1_000_000n,
  nanoseconds: 1_000_000_000n,
}

const settings = {
  field: setting.string({
    default: '',
    doc: 'The field to convert. Without it the whole key or value is converted.',
    importance: 'HIGH',
  }),
  'target.type': setting.choice(targets, {
    doc: 'The type of the result.',
    importance: 'HIGH',
    valid: valid.oneOf(...targets),
    recommended: [],
  }),
  format: setting.string({
    default: '',
    doc: "The pattern of Java's SimpleDateFormat with which strings are read and written, in UTC.",
  }),
  'unix.precision': setting.choice(precisions, {
    default: 'milliseconds',
    doc: 'The unit in which integers are read and written.',
    importance: 'LOW',
    valid: valid.oneOf(...precisions),
    recommended: [],
  }),
  ...nullSettings,
  'rounding.enabled': setting.boolean({
    default: false,
    doc: 'Whether the digits below a millisecond are dropped. Otherwise such a value is an error.',
  }),
}

export const timestampConverter = keyAndValue(
  'TimestampConverter',
  settings,
  (config, { world, log }) => {
    const { field: name, 'replace.null.with.default': useDefaults } = config
    const convert = createConversion(config, world.clock.nowMs())
    const schemaAfter = perSchema(({ optional }) =>
      targetSchemas[config['target.type']]({ optional }),
    )
    const convertTyped = (schema: Schema, value: Value): Value => {
      if (!isTemporal(schema) && schema.type !== 'string' && schema.type !== 'int64')
        throw new DataError(
          `Schema ${schema.name ?? schema.type.toUpperCase()} does not correspond to a known timestamp type format`,
        )
      const time = schema.type === 'int64' && !isTemporal(schema) ? timeTypeOf(schema) : undefined
      const unit = time?.unit.replace(/s$/, 'seconds') ?? config['unix.precision']
      if (unit !== config['unix.precision'])
        throw new LossError(
          `The type ${schema.name ?? time?.kind} has another unit: set unix.precision=${unit}`,
        )
      if (value !== null && !fits(schema, value)) throw misfit(schema, value)
      return convert(sized(schema.type, value))
    }
    const planOf = perSchema((schema) => {
      const fields = requireStructSchema(schema).fields.map((field): FieldPlan => {
        if (field.name !== name) return planCopy(field, useDefaults)
        return {
          name,
          schema: schemaAfter(field.schema),
          read: (struct) => convertTyped(field.schema, readField(struct, field, useDefaults)),
        }
      })
      const defaultValue =
        schema.defaultValue instanceof Struct
          ? reshape(fields)(schema.defaultValue).value
          : undefined
      return reshape(fields, { ...identityOf(schema), optional: schema.optional, defaultValue })
    })
    const checkNesting = compileNestingCheck([name])
    const warnOfCase = compileCaseWarning('TimestampConverter', [name], log)
    return (schema, value) => {
      checkNesting(value)
      warnOfCase(value)
      if (schema === null)
        return name === '' || value === null
          ? { schema, value: convert(value) }
          : withEntries(requireMap(value, PURPOSE), [name], convert)
      if (name === '') return { schema: schemaAfter(schema), value: convertTyped(schema, value) }
      const struct = value === null ? null : requireStruct(value, PURPOSE)
      return planOf(schema)(struct)
    }
  },
)

function createConversion(
  config: ConfigOf<typeof settings>,
  nowMs: number,
): (value: Value) => Value {
  const { format, 'target.type': target } = config
  if (target === 'string' && format === '')
    throw new ConfigException(
      'TimestampConverter requires format option to be specified when using string timestamps',
    )
  const pattern = datePattern(format)
  const perSecond = unitsPerSecond[config['unix.precision']]

  function fromUnits(units: bigint): bigint {
    if (!config['rounding.enabled'] && (units * 1000n) % perSecond !== 0n)
      throw new LossError(
        `The time ${units} has digits below a millisecond: keep the integer, or set rounding.enabled=true`,
      )
    return BigInt(narrowInRange('int64', (units * 1000n) / perSecond))
  }

  function toMilliseconds(value: Value): bigint {
    if (value instanceof Date) return BigInt(epochMs(value))
    const isInt64 =
      typeof value === 'bigint' || (typeof value === 'number' && typeOf(value) === 'int64')
    if (isInt64) return fromUnits(BigInt(value))
    if (typeof value !== 'string')
      throw new DataError(
        `TimestampConverter does not support class ${classOf(value)} objects as timestamps`,
      )
    const ms = pattern.parse(value, nowMs, { isStrict: true, rounds: config['rounding.enabled'] })
    if (ms === undefined)
      throw new DataError(
        `Could not parse timestamp: value (${value}) does not match pattern (${format})`,
      )
    return BigInt.asIntN(64, BigInt(ms))
  }

  const write: (ms: bigint) => Value = {
    string: (ms: bigint) => pattern.format(ms),
    unix: (ms: bigint) => narrowInRange('int64', (ms * perSecond) / 1000n),
    Date: (ms: bigint) => dateAt(ms - BigInt(dayAndTime(ms)[1])),
    Time: (ms: bigint) => dateAt(dayAndTime(ms)[1]),
    Timestamp: dateAt,
  }[target]
  return (value) => (value === null ? null : write(toMilliseconds(value)))
}
