// Converts records to the rows of a table. A primitive becomes a Literal, a struct an object, and a
// map an array of `{ key, value }`.
import {
  asMap,
  DataError,
  Decimal,
  epochMs,
  fieldOf,
  floatHolds,
  isList,
  Struct,
  toPlain,
  typeOf,
  unsized,
} from '@samsa/connect'
import type { Schema, SinkRecord, Value } from '@samsa/connect'
import { childrenOf, decimalOf, fixedBytesOf } from '@samsa/iceberg'
import type { Field, Literal, StructType } from '@samsa/iceberg'
import { sumOf, unlessThrown } from '@samsa/stdx'
import { readIsoTimestamp, toEpochMicros } from '@samsa/values/time'
import { infinitySign, textReader, timeTypeOf, UNIT_NANOS } from '@samsa/values/types'
import { namesIn } from './changes.ts'
import { coerce } from './coercion.ts'
import { METADATA_COLUMNS } from './metadata-columns.ts'
import { isStorable } from './parquet-schema.ts'
import type { IcebergConfig } from './settings.ts'

/**
 * The memory of a cell beside its content, including what the Parquet writer needs while it
 * encodes.
 */
const CELL_BYTES = 48
const DAY_MICROS = 86_400_000_000n
/** As in DuckDB, infinity is the largest number. */
const INFINITE_MICROS = 2n ** 63n - 1n
const INFINITE_DAYS = 2 ** 31 - 1
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i
/** Without an offset, which a column of the type `time` could not keep. */
const TIME_OF_DAY = /^\d\d:\d\d[\d:.]*$/
const WAY_OUT = ': change the column, or convert the field with the transform Cast'
const TIME_WAY_OUT =
  '. Iceberg has microseconds, and times below 24:00: use the transform Cast and a column of its type'

type Convert = (value: Value, schema: Schema | null) => unknown
/** Returns undefined for a value that does not fit. */
type ConvertPrimitive = (value: Value, schema: Schema | null) => Literal | undefined

/** What `RowMaker.bytes` would be for a row, or a cell, that was read from a file. */
export function memoryOfRow(cell: unknown): number {
  if (typeof cell === 'string' || cell instanceof Uint8Array) return CELL_BYTES + cell.length
  if (typeof cell !== 'object' || cell === null) return CELL_BYTES
  return sumOf(Object.values(cell), memoryOfRow) + CELL_BYTES
}

export class RowMaker {
  /** The memory of the last row. */
  bytes = 0
  readonly #columns: readonly ((record: SinkRecord, source: Source) => unknown)[]
  readonly #names: readonly string[]
  readonly #coerces: boolean
  readonly #ignoresCase: boolean
  readonly #evolves: boolean

  constructor(schema: Pick<StructType, 'fields'>, config: IcebergConfig) {
    const metadataColumns = config['iceberg.tables.metadata-columns']
    this.#coerces = config['iceberg.tables.type-mapping'] === 'apache'
    this.#ignoresCase = config['iceberg.tables.schema-case-insensitive']
    this.#evolves = config['iceberg.tables.evolve-schema-enabled']
    this.#names = schema.fields.map(({ name }) => name)
    this.#columns = schema.fields.map((field) => {
      const convert = this.#converter(field, field.name)
      const metadata = metadataColumns.includes(field.name)
        ? METADATA_COLUMNS.get(field.name)
        : undefined
      return (record, source) =>
        metadata === undefined
          ? this.#member(source, field.name, convert)
          : convert(metadata.of(record), null)
    })
  }

  /** One cell for each column, undefined for the `omitted` fields. Throws a DataError. */
  toRow(record: SinkRecord, omitted?: readonly string[]): unknown[] {
    const source = sourceOf(record.value)
    if (source === undefined)
      throw new DataError(
        'The value is not a struct or an object. The transform HoistField makes it one.',
      )
    this.bytes = 0
    if (omitted === undefined) return this.#columns.map((column) => column(record, source))
    return this.#columns.map((column, at) => {
      const name = this.#names[at]!
      const isOmitted = omitted.includes(this.#ignoresCase ? spelling(source, name) : name)
      return isOmitted ? undefined : column(record, source)
    })
  }

  #member(source: Source, column: string, convert: Convert): unknown {
    const name = this.#ignoresCase ? spelling(source, column) : column
    if (!(source instanceof Struct)) return convert(source.get(name) ?? null, null)
    const field = fieldOf(source.schema, name)
    return field === undefined
      ? convert(null, null)
      : convert(source.get(field, !field.schema.optional), field.schema)
  }

  /** A schema does not show the keys of a map, and Iceberg adds no field to their type. */
  #checkMembers(source: Source, columns: readonly Field[], path: string): void {
    const taken = columns.map(({ name }) => (this.#ignoresCase ? spelling(source, name) : name))
    const lost = namesIn(source)?.find((name) => !taken.includes(name) && source.get(name) !== null)
    if (lost !== undefined)
      throw new DataError(`The struct ${path} has no field for ${lost}, and cannot get one`)
  }

  #converter(field: Field, path: string, isInKey = false): Convert {
    const convert = this.#unchecked(field, path, isInKey)
    const typeName = typeof field.type === 'string' ? field.type : field.type.type
    return (value, schema) => {
      this.bytes +=
        CELL_BYTES + (typeof value === 'string' || value instanceof Uint8Array ? value.length : 0)
      const cell = value === null ? null : convert(value, schema)
      if (cell === null && field.required)
        throw new DataError(`The column ${path} is required, and the record has no value for it`)
      if (cell !== undefined) return cell
      const wayOut = schema !== null && timeTypeOf(schema) !== undefined ? TIME_WAY_OUT : WAY_OUT
      throw new DataError(
        `The value of ${path} (${schema?.name ?? typeOf(value) ?? 'a date or decimal'}) does not fit the column's type ${typeName}${wayOut}`,
      )
    }
  }

  #unchecked({ type }: Field, path: string, isInKey: boolean): Convert {
    if (typeof type === 'string') {
      const convert = primitiveConverter(type)
      if (!this.#coerces) return convert
      return (value, schema) => {
        const cell = convert(value, schema)
        const coerced = cell === undefined ? coerce(type, value, schema) : undefined
        return coerced === undefined ? cell : convert(coerced, null)
      }
    }
    if (!isStorable(type))
      return () => {
        throw new DataError(
          `The column ${path} can only be null, because Parquet cannot hold a struct without fields. Give the struct a field, or drop the column`,
        )
      }
    const children = childrenOf(type).map((child) => ({
      name: child.name,
      convert: this.#converter(
        child,
        `${path}.${child.name}`,
        isInKey || (type.type === 'map' && child.name === 'key'),
      ),
    }))
    const [first, second] = children.map(({ convert }) => convert)
    if (type.type === 'list')
      return (value, schema) =>
        isList(value)
          ? value.map((item) => first?.(item, schema?.type === 'array' ? schema.items : null))
          : undefined
    if (type.type === 'map')
      return (value, schema) => {
        const [keys, values] = schema?.type === 'map' ? [schema.keys, schema.values] : [null, null]
        const entries = asMap(value)
        return (
          entries &&
          Array.from(entries, ([key, item]) => ({
            key: first?.(key, keys),
            value: second?.(item, values),
          }))
        )
      }
    return (value, schema) => {
      const source = sourceOf(value)
      if (source === undefined) return undefined
      if (this.#evolves && (isInKey || schema?.type === 'map'))
        this.#checkMembers(source, type.fields, path)
      return Object.fromEntries(
        children.map(({ name, convert }) => [name, this.#member(source, name, convert)]),
      )
    }
  }
}

type Source = Struct | ReadonlyMap<Value, Value>

function sourceOf(value: Value): Source | undefined {
  return value instanceof Struct ? value : asMap(value)
}

/** The name of the field that differs from `column` at most in case. */
function spelling(source: Source, column: string): string {
  if (source instanceof Struct ? fieldOf(source.schema, column) : source.has(column)) return column
  return namesIn(source)?.find((name) => name.toLowerCase() === column.toLowerCase()) ?? column
}

function toInteger(given: Value, bits: number): bigint | undefined {
  const value = unsized(given)
  const integer = typeof value === 'number' && Number.isSafeInteger(value) ? BigInt(value) : value
  return typeof integer === 'bigint' && BigInt.asIntN(bits, integer) === integer
    ? integer
    : undefined
}

function toNumber(given: Value): number | undefined {
  const value = unsized(given)
  if (value instanceof Decimal) return floatHolds('float64', value) ? value.toNumber() : undefined
  if (typeof value !== 'bigint') return typeof value === 'number' ? value : undefined
  return Number.isFinite(Number(value)) && BigInt(Number(value)) === value
    ? Number(value)
    : undefined
}

/** A number is only a time if its schema names the unit. */
function toMicros(value: Value, schema: Schema | null): bigint | undefined {
  if (value instanceof Date)
    return Number.isNaN(value.getTime()) ? undefined : toInteger(BigInt(epochMs(value)) * 1000n, 64)
  const logical = schema === null ? undefined : timeTypeOf(schema)
  const infinity = logical === undefined ? 0 : infinitySign(logical, value)
  if (infinity !== 0) return BigInt(infinity) * INFINITE_MICROS
  if (typeof value === 'string') {
    const time = readIsoTimestamp(logical?.kind === 'time' ? `1970-01-01T${value}` : value)
    const isExact = time !== undefined && (time.nanos ?? 0) % 1000 === 0
    return isExact ? toInteger(toEpochMicros(time), 64) : undefined
  }
  const count = toInteger(value, 64)
  if (logical === undefined || count === undefined) return undefined
  if (logical.unit === 'micros') return count
  const nanos = count * UNIT_NANOS[logical.unit]
  return nanos % 1000n === 0n ? toInteger(nanos / 1000n, 64) : undefined
}

/** Also for a decimal or a UUID that is stored as a struct or as bytes. */
function toText(given: Value, schema: Schema | null): string | undefined {
  const value = unsized(given)
  if (typeof value !== 'object') return String(value)
  if (schema === null || value instanceof Date) return undefined
  return unlessThrown(() => textReader(schema)?.(toPlain(value)))
}

const CONVERTERS: Readonly<Record<string, ConvertPrimitive>> = {
  boolean: (value) => (typeof value === 'boolean' ? value : undefined),
  int(value) {
    if (typeof value === 'number' && (value | 0) === value) return value | 0
    const integer = toInteger(value, 32)
    return integer === undefined ? undefined : Number(integer)
  },
  long: (value) => toInteger(value, 64),
  float(value, schema) {
    const number = toNumber(value)
    if (number === undefined || Math.fround(number) === number) return number
    const isHeld = schema?.type === 'float32' || floatHolds('float32', number)
    const isInteger = (schema?.type ?? typeOf(value))?.startsWith('int') === true
    const fitsFloat = Number.isNaN(number) || (isHeld && !isInteger)
    return fitsFloat ? Math.fround(number) : undefined
  },
  double: toNumber,
  string: (value, schema) => toText(value, schema)?.toWellFormed(),
  // A copy, because a view would keep the whole batch in memory.
  binary: (value) => (value instanceof Uint8Array ? new Uint8Array(value) : undefined),
  uuid: (value) =>
    typeof value === 'string' && UUID.test(value)
      ? Buffer.from(value.replaceAll('-', ''), 'hex')
      : undefined,
  date(value, schema) {
    const micros = toMicros(value, schema)
    if (micros === INFINITE_MICROS || micros === -INFINITE_MICROS)
      return micros > 0n ? INFINITE_DAYS : -INFINITE_DAYS
    // A date reaches further than a timestamp.
    const isDays = schema?.type === 'int32' && timeTypeOf(schema)?.unit === 'days'
    if (isDays && typeof value === 'number') return value
    return micros !== undefined && micros % DAY_MICROS === 0n
      ? Number(micros / DAY_MICROS)
      : undefined
  },
  time(value, schema) {
    const isText = typeof value === 'string' && TIME_OF_DAY.test(value)
    const micros = isText ? toMicros(`1970-01-01T${value}`, null) : toMicros(value, schema)
    return micros !== undefined && micros >= 0n && micros < DAY_MICROS ? micros : undefined
  },
  timestamp: toMicros,
  timestamptz: toMicros,
}

function primitiveConverter(type: string): ConvertPrimitive {
  const decimal = decimalOf(type)
  if (decimal === undefined)
    return (
      CONVERTERS[type] ??
      ((value) =>
        value instanceof Uint8Array && value.length === fixedBytesOf(type)
          ? new Uint8Array(value)
          : undefined)
    )
  return (value, schema) => {
    const number = value instanceof Decimal ? value : Decimal.tryParse(toText(value, schema) ?? '')
    return number?.tryFit(decimal)?.unscaled
  }
}
