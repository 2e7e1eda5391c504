// Prints the cells of a table as a database would. This code shares nothing with the conversions of
// the sink, whose faults it has to find.
import { Decimal } from '@samsa/connect'
import type { Reading, SideCell } from '@samsa/connect'
import { childrenOf, decimalOf } from '@samsa/iceberg'
import type { Type } from '@samsa/iceberg'
import { asBuffer, uuidText } from '@samsa/stdx'
import { clockText, fromDay, padded } from '@samsa/values/time'
import { geometryText, shapeText } from './shapes.ts'

const DAY_MICROS = 86_400_000_000n
/** Debezium's numbers for infinity are beyond these, and no database has such a date. */
const [FIRST_DAY, LAST_DAY] = [-100_000_000n, 2_146_000_000n]
const INFINITE_MICROS = 2n ** 63n - 1n

type Print = (cell: never) => SideCell

/** Also for a duration. */
function timeText(micros: bigint): string {
  const size = micros < 0n ? -micros : micros
  const fraction = padded(Number(size % 1_000_000n), 6)
  return `${micros < 0n ? '-' : ''}${clockText(Number(size / 1_000_000n))}.${fraction}`
}

function timestampText(micros: bigint): string {
  const time = ((micros % DAY_MICROS) + DAY_MICROS) % DAY_MICROS
  const day = (micros - time) / DAY_MICROS
  if (day < FIRST_DAY) return '-infinity'
  if (day > LAST_DAY || micros === INFINITE_MICROS) return 'infinity'
  const { year, month, date } = fromDay(Number(day))
  const digits = [padded(year > 0 ? year : 1 - year, 4), padded(month, 2), padded(date, 2)]
  return `${digits.join('-')} ${timeText(time)}${year > 0 ? '' : ' BC'}`
}

/** Change capture sends bits with the least significant byte first. */
const bitsText = (bytes: Uint8Array): string =>
  BigInt(`0x0${Buffer.from(bytes).reverse().toString('hex')}`).toString(2)

/** A time in a column of integers has the unit that change capture gives it by default. */
function integerPrinter(type: string, { family, digits = 6 }: Reading): Print {
  const isInt = type === 'int'
  if (family === 'timestamp') {
    const unit = isInt ? DAY_MICROS : digits <= 3 ? 1000n : 1n
    return (count: number | bigint) => timestampText(BigInt(count) * unit)
  }
  if (family !== 'time' && family !== 'interval') return String
  return (count: number | bigint) => timeText(BigInt(count) * (isInt ? 1000n : 1n))
}

function primitivePrinter(type: string, reading: Reading): Print {
  const scale = decimalOf(type)?.scale
  if (scale !== undefined) return (unscaled: bigint) => new Decimal(unscaled, scale).toPlainString()
  if (type === 'int' || type === 'long') return integerPrinter(type, reading)
  if (type === 'date') return (days: number) => timestampText(BigInt(days) * DAY_MICROS)
  if (type === 'time') return timeText
  if (type === 'timestamp' || type === 'timestamptz') return timestampText
  if (type === 'uuid') return (bytes: Uint8Array) => uuidText(asBuffer(bytes).toString('hex'))
  if (type !== 'binary' && !type.startsWith('fixed')) return String
  return reading.family === 'bits' ? bitsText : (bytes: Uint8Array) => bytes
}

/** A nested value as JSON. `reading` is that of its leaves. */
function jsonPrinter(type: Type, reading: Reading): (cell: unknown) => string {
  const print = presentJsonPrinter(type, reading)
  return (cell) => (cell === null ? 'null' : print(cell as never))
}

function presentJsonPrinter(type: Type, reading: Reading): (cell: never) => string {
  if (typeof type === 'string' || (type.type === 'struct' && isSpatial(reading))) {
    const print = cellPrinter(type, reading)
    const isPlain =
      typeof type === 'string' && /^(boolean|int|long|float|double|decimal)/.test(type)
    return (cell) => {
      const value = print(cell)
      if (value instanceof Uint8Array) return `"\\\\x${asBuffer(value).toString('hex')}"`
      const isJson = isPlain
        ? /^(-?\d[\d.e+-]*|true|false)$/.test(String(value))
        : reading.family === 'json'
      return isJson ? String(value) : JSON.stringify(value)
    }
  }
  const children = childrenOf(type).map(({ name, type: inner }) => ({
    name,
    print: jsonPrinter(inner, reading),
  }))
  const [first, second] = children.map(({ print }) => print)
  if (type.type === 'list') return (items: unknown[]) => `[${items.map(first!).join()}]`
  if (type.type === 'map')
    return (entries: { key: unknown; value: unknown }[]) =>
      `{${entries.map(({ key, value }) => `${JSON.stringify(String(key))}:${second!(value)}`).join()}}`
  return (struct: Record<string, unknown>) =>
    `{${children.map(({ name, print }) => `${JSON.stringify(name)}:${print(struct[name])}`).join()}}`
}

const isSpatial = ({ family }: Reading): boolean => family === 'geometry' || family === 'shape'

function nestedPrinter(type: Exclude<Type, string>, reading: Reading): Print {
  if (type.type === 'struct' && isSpatial(reading))
    return reading.family === 'geometry' ? geometryText : shapeText
  const { items = 'text', digits } = reading
  // The items of an array of hstore can be maps, whose values are text.
  const hasMaps = type.type === 'list' && typeof type.element !== 'string' && items === 'json'
  return jsonPrinter(type, {
    family: hasMaps ? 'text' : items,
    ...(digits !== undefined && { digits }),
  })
}

/** Takes the cells of `readRows`. `reading` is that of the source's column. */
export function cellPrinter(type: Type, reading: Reading): (cell: unknown) => SideCell {
  const print =
    typeof type === 'string' ? primitivePrinter(type, reading) : nestedPrinter(type, reading)
  return (cell) => (cell === null ? null : print(cell as never))
}
