// The SQL type of a Protobuf message. It is the one that ksqlDB gets through Kafka Connect's types.
import { fieldParameters } from '@samsa/schema'
import type { ProtoField, ProtoMessage, ProtoScalar } from '@samsa/schema'
import { fail } from '@samsa/schema/values'
import type { Decimal } from '@samsa/values/decimal'
import { twosComplement } from '@samsa/values/decimal'
import { DAY_MS } from '@samsa/values/time'
import {
  BIGINT,
  BOOLEAN,
  BYTES,
  DATE,
  DOUBLE,
  INTEGER,
  STRING,
  TIME,
  TIMESTAMP,
} from '../../types/sql-type.ts'
import type { Long, Row } from '../../types/value.ts'
import { decimalFromBytes, toExactLong, wholeNumberCheck } from '../scalars.ts'
import {
  arrayMapping,
  DEFAULT_PRECISION,
  entriesMapping,
  objectMapping,
  readPlain,
  structMapping,
  TypeWalk,
  unchanged,
  writePlain,
} from './mapping.ts'
import type { Mapping, Plain } from './mapping.ts'

const WRAPPER = /^google\.protobuf\.(U?Int(32|64)|Float|Double|Bool|String|Bytes)Value$/
const NANOS_PER_MS = 1_000_000
const checkTimestamp = wholeNumberCheck(TIMESTAMP)
const checkTime = wholeNumberCheck(TIME)

/** SQL's times have milliseconds, so finer digits are cut off, as in ksqlDB. */
const TIME_MESSAGES = new Map<string, Mapping>([
  [
    'google.protobuf.Timestamp',
    {
      type: TIMESTAMP,
      read: ({ seconds, nanos }: { seconds: bigint; nanos: number }) =>
        checkTimestamp(Number(seconds) * 1000 + Math.floor(nanos / NANOS_PER_MS)),
      write(ms: number) {
        const seconds = Math.floor(ms / 1000)
        return { seconds, nanos: (ms - seconds * 1000) * NANOS_PER_MS }
      },
    },
  ],
  [
    'google.type.Date',
    {
      type: DATE,
      read: ({ year, month, day }: Record<'year' | 'month' | 'day', number>) =>
        wholeNumberCheck(DATE)(
          new Date(0).setUTCFullYear(year, (month || 1) - 1, day || 1) / DAY_MS,
        ),
      write(days: number) {
        const date = new Date(days * DAY_MS)
        return {
          year: date.getUTCFullYear(),
          month: date.getUTCMonth() + 1,
          day: date.getUTCDate(),
        }
      },
    },
  ],
  [
    'google.type.TimeOfDay',
    {
      type: TIME,
      read: (time: Record<'hours' | 'minutes' | 'seconds' | 'nanos', number>) =>
        checkTime(
          Date.UTC(1970, 0, 1, time.hours, time.minutes, time.seconds, time.nanos / NANOS_PER_MS),
        ),
      write: (ms: number) => ({
        hours: Math.floor(ms / 3_600_000),
        minutes: Math.floor(ms / 60_000) % 60,
        seconds: Math.floor(ms / 1000) % 60,
        nanos: (ms % 1000) * NANOS_PER_MS,
      }),
    },
  ],
])

/**
 * The mapping is for codecs without `logicalTypes`. Each oneof is a STRUCT of its members; these
 * come first, and have their position after their name.
 */
export function protobufMapping(message: ProtoMessage, walk = new TypeWalk()): Mapping {
  const members = (fields: readonly ProtoField[]) =>
    fields.flatMap((field) => {
      const mapping = fieldMapping(field, walk)
      return mapping === undefined ? [] : [[field.name, mapping] as const]
    })
  const groups = Map.groupBy(message.fields, ({ oneof }) => oneof)
  const others = members(groups.get(undefined) ?? [])
  groups.delete(undefined)
  if (groups.size === 0) return structMapping(others)
  const oneofs = Array.from(
    groups,
    ([name, fields], index) => [`${name}_${index}`, structMapping(members(fields))] as const,
  )
  const rest = structMapping(others)
  return {
    type: structMapping([...oneofs, ...others]).type,
    read(plain: Plain) {
      const choices = oneofs.map(([, oneof]) => readPlain(oneof, plain) as Row)
      const chosen = choices.map((row) => (row.some((value) => value !== null) ? row : null))
      return [...chosen, ...(readPlain(rest, plain) as Row)]
    },
    write: (row: Row) =>
      Object.assign(
        writePlain(rest, row.slice(oneofs.length)) as object,
        ...oneofs.map(([, oneof], index) => writePlain(oneof, row[index])),
      ),
  }
}

function fieldMapping(field: ProtoField, walk: TypeWalk): Mapping | undefined {
  const { type, cardinality } = field
  const isEntry =
    cardinality === 'repeated' &&
    typeof type !== 'string' &&
    type.kind === 'message' &&
    type.name.endsWith('Entry') &&
    type.fields.map(({ name }) => name).join() === 'key,value'
  if (isEntry) {
    const [key, value] =
      walk.enter(type, () => type.fields.map((part) => fieldMapping(part, walk))) ?? []
    return key && value && entriesMapping(key, value)
  }
  const single = singleMapping(field, walk)
  if (single === undefined) return undefined
  if (cardinality === 'map') return objectMapping(single)
  return cardinality === 'repeated' ? arrayMapping(single) : single
}

function singleMapping(field: ProtoField, walk: TypeWalk): Mapping | undefined {
  const { type } = field
  if (typeof type === 'string') return scalarMapping(type)
  if (type.kind === 'enum') return { ...unchanged(STRING), read: String }
  if (type.name === 'confluent.type.Decimal') return decimalMapping(field)
  if (!WRAPPER.test(type.name))
    return TIME_MESSAGES.get(type.name) ?? walk.enter(type, () => protobufMapping(type, walk))
  const inner = scalarMapping(type.fields[0]!.type as ProtoScalar)
  return {
    type: inner.type,
    read: (plain: Plain) => readPlain(inner, plain['value']),
    write: (value: never) => ({ value: inner.write(value) }),
  }
}

function scalarMapping(type: ProtoScalar): Mapping {
  if (type === 'string') return unchanged(STRING)
  if (type === 'bool') return unchanged(BOOLEAN)
  if (type === 'double' || type === 'float') return unchanged(DOUBLE)
  if (type === 'bytes')
    return { ...unchanged(BYTES), read: (bytes: Uint8Array) => Buffer.from(bytes) }
  if (type.endsWith('64')) return { ...unchanged(BIGINT), read: toExactLong }
  if (type !== 'uint32' && type !== 'fixed32') return unchanged(INTEGER)
  return {
    ...unchanged(BIGINT),
    write: (value: Long) =>
      typeof value === 'number' ? value : fail(`the number exceeds ${type}`),
  }
}

function decimalMapping(field: ProtoField): Mapping {
  const parameters = fieldParameters(field)
  const precision = Number(parameters.get('precision') ?? DEFAULT_PRECISION)
  return {
    type: { kind: 'DECIMAL', precision, scale: Number(parameters.get('scale') ?? 0) },
    read: ({ value, scale }: { value: Uint8Array; scale: number }) =>
      decimalFromBytes(value, scale),
    write: (value: Decimal) => ({
      value: twosComplement(value.unscaled),
      precision: value.precision,
      scale: value.scale,
    }),
  }
}
