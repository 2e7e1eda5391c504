import { DataError, dateAt, DAY_MS, Decimal, floatHolds, Schema, Struct } from '@samsa/connect'
import type { StructSchema, Value } from '@samsa/connect'
import { timeZone, UTC } from '@samsa/values/time'
import type { TimeZone } from '@samsa/values/time'
import type { BasicKind, Cell, ResultColumn, Row } from '../databases/database.ts'
import { INFINITY, MINUS_INFINITY, parseTimestamp, existingInstant } from '../times.ts'
import { fineTime } from './granularity.ts'
import type { SourceConfig } from './settings.ts'

export interface SourceColumn extends ResultColumn {
  readonly optional: boolean
}

export interface RowReader {
  readonly schema: StructSchema
  /** Throws DataError with the name of the column. */
  readonly read: (row: Row) => Struct
}

type Parser = (cell: NonNullable<Cell>) => Value

const AS_TEXT = 'A query or a view can cast the column to text'
const MICROSECONDS = /\.\d{3}0*[1-9]/

export function rowReader(
  name: string | undefined,
  given: readonly SourceColumn[],
  config: SourceConfig,
): RowReader {
  const subject = name ?? 'the query'
  const columns = given.map((column) => ({
    ...column,
    kind: chooseKind(column, config['numeric.mapping']),
  }))
  const fine = columns.map((column) => fineTime(column, config))
  const fields = columns.map(
    (column, at) => [column.name, fine[at]?.schema ?? schemaOf(column)] as const,
  )
  const schema = Schema.struct(fields, { name })
  const nulls = columns.map((): Value => null)
  const zone = timeZone(config['db.timezone'])
  const parsers = columns.map((column, at): Parser => {
    const parse = fine[at]?.parse ?? createParser(column, zone)
    if (column.kind === 'float64' && given[at]?.kind === 'decimal') return exactDouble
    const isConnectTime = fine[at] === undefined && /time|instant/.test(column.kind)
    return isConnectTime && config['time.precision.mode'] !== 'truncate'
      ? inMilliseconds(parse)
      : parse
  })
  return {
    schema,
    read(row) {
      const values = nulls.slice()
      let index = 0
      try {
        for (; index < values.length; index++) {
          const cell = row[index] ?? null
          if (cell !== null) values[index] = parsers[index]!(cell)
        }
      } catch (cause) {
        const which = `in the row with ${columns[0]?.name}=${String(row[0]).slice(0, 40)}`
        throw new DataError(
          `Cannot read the column ${columns[index]?.name} of ${subject} ${which}: ${(cause as Error).message}. ${AS_TEXT}.`,
          { cause },
        )
      }
      return new Struct(schema, values)
    },
  }
}

/** A decimal without a fixed scale becomes text, because a Connect decimal would round it. */
function chooseKind(
  { kind, precision = Infinity, scale }: ResultColumn,
  mapping: SourceConfig['numeric.mapping'],
): BasicKind {
  if (kind !== 'decimal') return kind
  if (scale === undefined) return 'string'
  if (mapping === 'none' || precision > 18 || scale < 0) return kind
  if (scale > 0) return mapping === 'best_fit' ? 'float64' : kind
  return precision > 9 ? 'int64' : precision > 4 ? 'int32' : precision > 2 ? 'int16' : 'int8'
}

/** A double has 15 digits for sure, and `best_fit` uses it for up to 18. */
function exactDouble(cell: Cell): number {
  const [text, number] = [textOf(cell), Number(cell)]
  if (text.length <= 15 && !Number.isNaN(number)) return number
  if (text === 'NaN' || floatHolds('float64', Decimal.parse(text))) return number
  throw new DataError(`${text} needs numeric.mapping=none, because a double would change it`)
}

/** Connect's times have milliseconds. */
function inMilliseconds(parse: Parser): Parser {
  return (cell) => {
    if (typeof cell !== 'string' || !MICROSECONDS.test(cell)) return parse(cell)
    throw new DataError(
      `${cell} has digits below a millisecond: set time.precision.mode to isostring or truncate`,
    )
  }
}

function schemaOf({ kind, scale = 0, optional }: SourceColumn): Schema {
  return kind === 'decimal'
    ? Schema.decimal(scale, { optional })
    : Schema[kind === 'instant' ? 'timestamp' : kind]({ optional })
}

function createParser({ kind, scale = 0 }: SourceColumn, zone: TimeZone): Parser {
  switch (kind) {
    case 'string':
      return (cell) =>
        typeof cell !== 'object'
          ? textOf(cell)
          : cell instanceof Uint8Array
            ? Buffer.from(cell).toString('base64')
            : JSON.stringify(cell)
    case 'bytes':
      return (cell) => (cell instanceof Uint8Array ? cell : Buffer.from(String(cell)))
    case 'boolean':
      return toBoolean
    case 'int64':
      return integerOf
    case 'decimal':
      return (cell) => toDecimal(textOf(cell), scale)
    case 'time':
      return (cell) =>
        dateAt(typeof cell === 'bigint' ? cell : parseTimestamp(`1970-01-01 ${String(cell)}`))
    case 'date':
    case 'timestamp':
    case 'instant':
      return dateParser(kind, kind === 'timestamp' ? zone : UTC)
    default:
      return (cell) => {
        const number = toNumber(cell)
        if (Number.isNaN(number) && cell !== 'NaN')
          throw new DataError(`"${String(cell)}" is not a number`)
        return number
      }
  }
}

/** PostgreSQL has `t` and `f`, and MySQL one bit. A column of SQLite can hold anything. */
function toBoolean(cell: Cell): boolean {
  if (cell === 't' || cell === 'f') return cell === 't'
  const text = String(cell instanceof Uint8Array ? cell[0] : cell)
  if (/^(1|true|0|false)$/i.test(text)) return /^(1|true)$/i.test(text)
  throw new DataError(`${text} is neither true nor false`)
}

/** SQLite does not apply the scale of a column. */
function toDecimal(text: string, scale: number): Decimal {
  const exact = Decimal.parse(text)
  const scaled = exact.withScale(scale)
  if (exact.scale <= scale || scaled.equals(exact)) return scaled
  throw new DataError(`${text} has more digits than the scale ${scale}`)
}

/** A number where that is exact, since it is cheaper than a bigint. */
export function integerOf(cell: Cell): number | bigint {
  const number = toNumber(cell)
  return Number.isSafeInteger(number) ? number : BigInt(String(cell))
}

/** Equals `Number(cell)`, which calls into the runtime for a string. Up to 15 digits are exact. */
function toNumber(cell: Cell): number {
  if (typeof cell !== 'string' || cell.length > 15) return Number(cell)
  let number = 0
  for (let at = 0; at < cell.length; at++) {
    const digit = cell.charCodeAt(at) - 0x30
    if (digit < 0 || digit > 9) return Number(cell)
    number = number * 10 + digit
  }
  return number
}

const textOf = (cell: Cell): string => (typeof cell === 'string' ? cell : String(cell))

function dateParser(kind: BasicKind, zone: TimeZone): Parser {
  return (cell) => {
    if (typeof cell === 'bigint') return dateAt(cell)
    const text = textOf(cell)
    if (text === 'infinity') return dateAt(kind === 'date' ? (2 ** 31 - 1) * DAY_MS : INFINITY)
    if (text === '-infinity') return dateAt(kind === 'date' ? -(2 ** 31) * DAY_MS : MINUS_INFINITY)
    return dateAt(existingInstant(zone, parseTimestamp(text)))
  }
}
