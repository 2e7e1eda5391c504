import { ConfigException, defineTransform, logicalNames, setting, Struct } from '@samsa/connect'
import type { ConfigOf, Field, Transform, Value } from '@samsa/connect'
import { ownValue } from '@samsa/stdx'
import {
  dayAndTime,
  isoDate,
  isoOffset,
  isoTime,
  readIsoTimestamp,
  timeZone,
  toEpochMs,
  toInstant,
} from '@samsa/values/time'
import type { TimeZone } from '@samsa/values/time'
import { parsedBy } from '../settings.ts'
import { blockOf, envelopeOf, mapFields, unitsPerMs } from './envelope.ts'

const settings = {
  'converted.timezone': setting.string({
    valid: parsedBy('a time zone', timeZone),
    doc: 'A name such as `Europe/Paris`, or an offset such as `+05:30`.',
  }),
  'include.list': setting.list({
    default: [],
    doc: 'What to convert, as `source:TABLE`, `topic:TOPIC` or either name alone, each with an optional `:FIELD`. Empty means all rows.',
  }),
  'exclude.list': setting.list({ default: [], doc: 'What not to convert, in the same form.' }),
}

/** The units in a millisecond, by the name of a field in `source`. */
const sourceUnits = { ts_ms: 1n, ts_us: 1000n, ts_ns: 1_000_000n }

/** Later times stand for infinity, and stay as they are. */
const isFinite = (ms: number): boolean => Math.abs(ms) < 8e15

/** `text` is a timestamp in ISO 8601. */
function inZone(text: string, offsetAt: (ms: number) => number): string {
  const time = readIsoTimestamp(text)
  const ms = time === undefined ? NaN : toEpochMs(time)
  if (!isFinite(ms)) return text
  const offsetMs = offsetAt(ms)
  const [day, timeMs] = dayAndTime(ms + offsetMs)
  const nanos = timeMs * 1e6 + ((time?.nanos ?? 0) % 1e6)
  return `${isoDate(day)}T${isoTime(nanos)}${offsetMs === 0 ? 'Z' : isoOffset(offsetMs)}`
}

function converterFor(
  zone: TimeZone,
  nowMs: () => number,
): (value: Value, field: Field, block: string) => Value {
  const { offsetAt } = zone
  const offsetOfLocal = (ms: number): number => (isFinite(ms) ? ms - toInstant(ms, zone) : 0)
  return (value, { name, schema }, block) => {
    if (value instanceof Date)
      return schema.name === logicalNames.timestamp
        ? new Date(value.getTime() - offsetOfLocal(value.getTime()))
        : value
    if (typeof value === 'string' && schema.name === 'io.debezium.time.ZonedTimestamp')
      return inZone(value, offsetAt)
    if (typeof value === 'string' && schema.name === 'io.debezium.time.ZonedTime')
      return inZone(`1970-01-01T${value}`, () => offsetAt(nowMs())).replace(/.*T/, '')
    const units = block === 'source' ? ownValue(sourceUnits, name) : unitsPerMs(schema)
    const isNumber = typeof value === 'number' || typeof value === 'bigint'
    if (units === undefined || !isNumber) return value
    const isInfinity = Math.abs(Number(value)) > 9.223e18
    if (isInfinity) return value
    const ms = Number(BigInt(value) / units)
    return BigInt(value) + BigInt(block === 'source' ? offsetAt(ms) : -offsetOfLocal(ms)) * units
  }
}

/**
 * The fields that the rules name, under `topic:NAME`, `source:NAME` or `NAME`. A rule without a
 * kind has that of the rule before it.
 */
function fieldsByTarget(rules: readonly string[]): Map<string, string[]> {
  const targets = new Map<string, string[]>()
  let kind = ''
  for (const rule of rules) {
    const [, given, name, field] = /^(source:|topic:)?([^:]+)(?::([^:]+))?$/.exec(rule) ?? []
    if (name === undefined)
      throw new ConfigException(
        `The rule "${rule}" does not have the form source:TABLE:FIELD or topic:TOPIC:FIELD`,
      )
    kind = given ?? kind
    targets.set(kind + name, (targets.get(kind + name) ?? []).concat(field ?? []))
  }
  return targets
}

function create(config: ConfigOf<typeof settings>, nowMs: () => number): Transform {
  const includes = config['include.list'].length > 0
  if (includes && config['exclude.list'].length > 0)
    throw new ConfigException('Set either include.list or exclude.list')
  const targets = fieldsByTarget(config[includes ? 'include.list' : 'exclude.list'])
  const convert = converterFor(timeZone(config['converted.timezone']), nowMs)
  return (record) => {
    const envelope = envelopeOf(record)
    const table = envelope && blockOf(envelope, 'source')?.get('table')
    if (!envelope || typeof table !== 'string') return record
    const listed = [`topic:${record.topic}`, `source:${table}`, record.topic, table]
      .map((key) => targets.get(key))
      .find(Boolean)
    const isChosen = (block: string, name: string): boolean => {
      const isNamed = listed?.includes(`${block}.${name}`) === true
      if (block === 'source') return includes && isNamed
      return includes === (isNamed || listed?.length === 0 || listed?.includes(name) === true)
    }
    const converted = (block: Value, { name }: Field): Value =>
      block instanceof Struct
        ? mapFields(block, (value, field) =>
            isChosen(name, field.name) ? convert(value, field, name) : value,
          )
        : block
    return { ...record, value: mapFields(envelope, converted) }
  }
}

/**
 * Shows timestamps that have a time zone in another one. Those without one are read as local times
 * of that zone, and become UTC.
 */
export const timezoneConverter = defineTransform({
  className: 'io.debezium.transforms.TimezoneConverter',
  settings,
  create: (config, { world }) => create(config, () => world.clock.nowMs()),
})
