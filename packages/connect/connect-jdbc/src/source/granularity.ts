// Times with more than milliseconds: the forms of Confluent's `timestamp.granularity`, and Debezium's
// ISO strings.
import { DataError, Schema } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import { timeZone, toLocal, UTC } from '@samsa/values/time'
import type { Cell } from '../databases/database.ts'
import { nanosOf, parseTimestamp, existingInstant } from '../times.ts'
import type { SourceColumn } from './row-reader.ts'
import type { SourceConfig } from './settings.ts'

interface FineTime {
  readonly schema: Schema
  readonly parse: (cell: NonNullable<Cell>) => Value
}

const isoNames: Partial<Record<SourceColumn['kind'], string>> = {
  time: 'io.debezium.time.IsoTime',
  timestamp: 'io.debezium.time.IsoTimestamp',
  instant: 'io.debezium.time.ZonedTimestamp',
}

/** The field of a column with times. Undefined for other columns, and for Connect's own forms. */
export function fineTime(column: SourceColumn, config: SourceConfig): FineTime | undefined {
  const isTimestamp = column.kind === 'timestamp' || column.kind === 'instant'
  if (isTimestamp && config['timestamp.granularity'] !== 'connect_logical')
    return granularTimestamp(column, config)
  return config['time.precision.mode'] === 'isostring' ? isoString(column, config) : undefined
}

function isoString({ kind, optional }: SourceColumn, config: SourceConfig): FineTime | undefined {
  const name = isoNames[kind]
  if (name === undefined) return undefined
  const zone = kind === 'timestamp' ? timeZone(config['db.timezone']) : UTC
  return {
    schema: Schema.string({ name, optional }),
    parse(cell) {
      // SQLite can have milliseconds since 1970.
      if (typeof cell === 'bigint')
        return new Date(Number(cell)).toISOString().slice(kind === 'time' ? 11 : 0)
      const text = String(cell)
      if (kind === 'time') return `${text}Z`
      if (text.endsWith('infinity')) return text
      const seconds = new Date(existingInstant(zone, parseTimestamp(text)))
        .toISOString()
        .slice(0, -5)
      return `${seconds}${/\.\d*[1-9]/.exec(text)?.[0] ?? ''}Z`
    },
  }
}

function granularTimestamp({ kind, optional }: SourceColumn, config: SourceConfig): FineTime {
  const form = config['timestamp.granularity']
  const zone = timeZone(config['db.timezone'])
  const columnZone = kind === 'timestamp' ? zone : UTC
  const digits = form.startsWith('nanos') ? 9 : 6
  const isLong = form.endsWith('long')
  return {
    schema: isLong ? Schema.int64({ optional }) : Schema.string({ optional }),
    parse(cell) {
      // SQLite can have milliseconds since 1970.
      const isNumber = typeof cell === 'bigint'
      const text = isNumber ? new Date(Number(cell)).toISOString() : String(cell)
      const ms = existingInstant(isNumber ? UTC : columnZone, parseTimestamp(text))
      const fraction = String(nanosOf(text)).padStart(9, '0').slice(0, digits)
      if (form.includes('iso'))
        return new Date(toLocal(ms, zone)).toISOString().slice(0, -4) + fraction
      const units = BigInt(Math.floor(ms / 1000)) * 10n ** BigInt(digits) + BigInt(fraction)
      if (isLong && BigInt.asIntN(64, units) !== units)
        throw new DataError(
          `${text} does not fit into 64 bits: use timestamp.granularity=micros_long`,
        )
      return isLong ? units : String(units)
    },
  }
}
