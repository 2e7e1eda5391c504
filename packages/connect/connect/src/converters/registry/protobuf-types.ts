// The well-known messages that stand for Connect's logical types and for optional primitives.
import { Decimal } from '@samsa/values/decimal'
import { DAY_MS } from '@samsa/values/time'
import { dateAt, dateToNumber, epochMs } from '../../data/dates.ts'
import { LossError } from '../../data/errors.ts'
import { Schema } from '../../data/schema.ts'
import type { PrimitiveType } from '../../data/schema.ts'
import type { Value } from '../../data/value.ts'

export interface ProtobufOptions {
  /**
   * How null is kept in a primitive field: not at all, by the label `optional`, or by a wrapper
   * message.
   */
  readonly nullables: 'zero' | 'label' | 'wrapper'
  /** Whether a field that is not marked in that way is read as required. */
  readonly readsRequired: boolean
  readonly unsignedMode: 'long' | 'precise'
  readonly timeMode: 'connect' | 'truncate' | 'isostring'
  readonly scrub: boolean
}

/**
 * A repeated field cannot be null or hold null. So one that may has a second field, with this
 * parameter, that lists the positions of its null items, or `WHOLE_FIELD`.
 */
export const NULLS_OF = 'connect.nulls.of'
export const WHOLE_FIELD = -1

export const scalars: Readonly<Record<PrimitiveType, string>> = {
  int8: 'int32',
  int16: 'int32',
  int32: 'int32',
  int64: 'int64',
  float32: 'float',
  float64: 'double',
  boolean: 'bool',
  string: 'string',
  bytes: 'bytes',
}

export function wrapperOf(type: PrimitiveType): string {
  return `${scalars[type].replace(/^./, (first) => first.toUpperCase())}Value`
}

export function isWrapper(message: string): boolean {
  return /^google\.protobuf\.(U?Int(32|64)|Float|Double|Bool|String|Bytes)Value$/.test(message)
}

interface LogicalMessage {
  readonly message: string
  readonly file: string
  readonly schema: Schema
  readonly write: (value: never) => unknown
  readonly read: (plain: never) => Value
  /** For a message with `nanos`, the string that has all of them. */
  readonly iso?: { readonly schema: Schema; readonly start: number; readonly end: number }
}

/** How a logical message is read. Throws LossError for digits that the mode would drop. */
export function readLogical(
  { schema, read, iso }: LogicalMessage,
  mode: ProtobufOptions['timeMode'],
): Pick<LogicalMessage, 'schema' | 'read'> {
  if (iso === undefined || mode === 'truncate') return { schema, read }
  if (mode === 'isostring')
    return {
      schema: iso.schema,
      read(plain: { nanos: number }) {
        const seconds = (read(plain as never) as Date).toISOString().slice(iso.start, iso.end)
        return `${seconds}${`.${String(plain.nanos).padStart(9, '0')}`.replace(/\.?0+$/, '')}Z`
      },
    }
  return {
    schema,
    read(plain: { nanos: number }) {
      if (plain.nanos % 1e6 === 0) return read(plain as never)
      throw new LossError(
        "The time has digits below a millisecond: set the converter's time.precision.mode to isostring or truncate",
      )
    },
  }
}

function toDateMessage(date: Date): unknown {
  if (Number(dateToNumber(Schema.date(), date)) * DAY_MS !== date.getTime())
    throw new LossError('The date is beyond the year 275760: cast it to a string or an integer')
  return { year: date.getUTCFullYear(), month: date.getUTCMonth() + 1, day: date.getUTCDate() }
}

export const logicalMessages: readonly LogicalMessage[] = [
  {
    message: 'confluent.type.Decimal',
    file: 'confluent/type/decimal.proto',
    schema: Schema.decimal(0),
    write: (value: Decimal) => ({
      value: value.toBytes(),
      precision: String(value.unscaled).replace('-', '').length,
      scale: value.scale,
    }),
    read: ({ value, scale }: { value: Uint8Array; scale: number }) =>
      value.length === 0 ? new Decimal(0n, scale) : Decimal.fromBytes(value, scale),
  },
  {
    message: 'google.type.Date',
    file: 'google/type/date.proto',
    schema: Schema.date(),
    write: toDateMessage,
    read: ({ year, month, day }: Record<'year' | 'month' | 'day', number>) =>
      dateAt(new Date(0).setUTCFullYear(year, (month || 1) - 1, day || 1)),
  },
  {
    message: 'google.type.TimeOfDay',
    file: 'google/type/timeofday.proto',
    schema: Schema.time(),
    iso: { schema: Schema.string({ name: 'io.debezium.time.IsoTime' }), start: 11, end: -5 },
    write: (time: Date) => ({
      hours: Math.floor(time.getTime() / 3_600_000),
      minutes: time.getUTCMinutes(),
      seconds: time.getUTCSeconds(),
      nanos: time.getUTCMilliseconds() * 1e6,
    }),
    read: ({
      hours,
      minutes,
      seconds,
      nanos,
    }: Record<'hours' | 'minutes' | 'seconds' | 'nanos', number>) =>
      dateAt(Date.UTC(1970, 0, 1, hours, minutes, seconds, nanos / 1e6)),
  },
  {
    message: 'google.protobuf.Timestamp',
    file: 'google/protobuf/timestamp.proto',
    schema: Schema.timestamp(),
    iso: { schema: Schema.string({ name: 'io.debezium.time.ZonedTimestamp' }), start: 0, end: -5 },
    write(date: Date) {
      const ms = BigInt(epochMs(date))
      const fraction = ((ms % 1000n) + 1000n) % 1000n
      return { seconds: (ms - fraction) / 1000n, nanos: Number(fraction) * 1e6 }
    },
    read: ({ seconds, nanos }: { seconds: bigint; nanos: number }) =>
      dateAt(seconds * 1000n + BigInt(Math.floor(nanos / 1e6))),
  },
]
