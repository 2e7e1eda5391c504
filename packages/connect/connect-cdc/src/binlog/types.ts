// The mapping of the types of MariaDB and MySQL to Connect's, as Debezium documents it. In a row,
// bytes are hexadecimal text.
import { Schema, Struct } from '@samsa/connect'
import type { Value } from '@samsa/connect'
import type { Column, ColumnType, Table } from '../table.ts'
import { parseDays } from '../types/time-text.ts'
import { EMPTY_GEOMETRY, geometrySchema, buildPoint, pointSchema } from '../types/geometry.ts'
import {
  binaryType,
  bitsSchema,
  columnType,
  decimalType,
  float32,
  float64,
  int16,
  int32,
  int64,
  int8,
  lossy,
  named,
  parseInteger,
  textType,
} from '../types/scalars.ts'
import { dateType, timestampType, timeType, zonedTimestampType } from '../types/temporal.ts'
import { isUnsigned } from './ddl/column.ts'
import type { ColumnDefinition } from './ddl/column.ts'
import { resolveKey } from './ddl/table-editor.ts'
import type { TableDefinition } from './ddl/table-editor.ts'
import type { TypeKind } from './ddl/type-names.ts'
import type { BinlogConfig } from './settings.ts'

const bytesOf = (text: string): Buffer => Buffer.from(text, 'hex')

/** The server compares a number with a string as floating point. */
const numeric = (type: ColumnType): ColumnType => ({
  ...type,
  literal: (text) => text.replaceAll(/[^\d.-]/g, ''),
})

/** A month or a day can be zero, and with ALLOW_INVALID_DATES each month has 31 days. */
function dateLoss(text: string): string | undefined {
  if (text.includes('-00')) return `the zero date ${text.slice(0, 10)}`
  const day = parseInteger(text.slice(8, 10))
  const isValid = day <= 28 || new Date(parseDays(text) * 86_400_000).getUTCDate() === day
  return isValid ? undefined : `the invalid date ${text.slice(0, 10)}`
}

const withZeroDates = (type: ColumnType): ColumnType =>
  lossy({ ...type, parse: (text) => (text.includes('-00') ? null : type.parse(text)) }, dateLoss)

const unsignedInt64 = lossy(int64, (text) =>
  text.length > 18 && BigInt(text) >= 2n ** 63n
    ? 'at least 2^63, which needs bigint.unsigned.handling.mode=precise'
    : undefined,
)

const boolean = lossy(
  columnType(Schema.boolean(), (text) => text !== '0'),
  (text) => (text === '0' || text === '1' ? undefined : 'a BOOLEAN other than 0 and 1'),
)

/** A shape is its reference system in four bytes, followed by WKB. */
function parseGeometry(text: string): Struct {
  const bytes = bytesOf(text)
  return new Struct(geometrySchema, [bytes.subarray(4), bytes.readInt32LE() || null, null])
}

function parsePoint(text: string): Struct {
  const bytes = bytesOf(text)
  return buildPoint([bytes.readDoubleLE(9), bytes.readDoubleLE(17)], bytes.readInt32LE() || null)
}

const labelled = (name: string, labels: readonly string[]): ColumnType =>
  textType(
    named(name, {
      parameters: { allowed: labels.map((label) => label.replaceAll(',', '\\,')).join(',') },
    }),
  )

const mappings: Readonly<
  Record<TypeKind, (column: ColumnDefinition, config: BinlogConfig) => ColumnType | undefined>
> = {
  boolean: () => boolean,
  tinyint: (column) => numeric(isUnsigned(column) ? int16 : int8),
  smallint: (column) => numeric(isUnsigned(column) ? int32 : int16),
  mediumint: () => numeric(int32),
  int: (column) => numeric(isUnsigned(column) ? int64 : int32),
  bigint(column, config) {
    if (!isUnsigned(column)) return numeric(int64)
    const isPrecise = config['bigint.unsigned.handling.mode'] === 'precise'
    return numeric(isPrecise ? { ...int64, ...decimalType('precise', 0, 20) } : unsignedInt64)
  },
  float: ({ length = 0, scale }) => (scale === undefined && length <= 24 ? float32 : float64),
  double: () => float64,
  decimal: ({ length, scale }, config) =>
    numeric(decimalType(config['decimal.handling.mode'], scale, length)),
  bit: ({ length = 1 }) => ({
    ...(length === 1
      ? columnType(Schema.boolean(), (text) => text === '01')
      : columnType(bitsSchema(length), (text) => bytesOf(text).reverse())),
    literal: (text) => `${BigInt(`0x${text}`)}`,
  }),
  year: () => columnType(Schema.int32(named('time.Year')), Number),
  date: (_column, config) => withZeroDates(dateType(config['time.precision.mode'])),
  // The 838 hours of a TIME do not fit into milliseconds of 32 bits.
  time: (_column, config) => timeType(config['time.precision.mode'], 6),
  datetime: ({ length = 0 }, config) =>
    withZeroDates(timestampType(config['time.precision.mode'], length)),
  timestamp: ({ length = 0 }) => withZeroDates(zonedTimestampType(length)),
  text: () => textType(),
  binary: (_column, config) => ({
    ...binaryType(config, bytesOf),
    literal: (text) => `x'${bytesOf(text).toString('hex')}'`,
  }),
  enum: ({ labels = [] }) => ({
    ...labelled('data.Enum', labels),
    literal: (text) => `${labels.indexOf(text) + 1}`,
  }),
  set: ({ labels = [] }) => ({
    ...labelled('data.EnumSet', labels),
    literal: (text) =>
      `${text.split(',').reduce((bits, label) => bits | (1n << BigInt(labels.indexOf(label))), 0n)}`,
  }),
  json: () => textType(named('data.Json')),
  uuid: () => textType(named('data.Uuid')),
  vector: () =>
    columnType(Schema.array(Schema.float32(), named('data.FloatVector')), (text) => [
      ...new Float32Array(Uint8Array.from(bytesOf(text)).buffer),
    ]),
  point: () => columnType(pointSchema, parsePoint, '00'.repeat(25)),
  geometry: () => columnType(geometrySchema, parseGeometry, `00000000${EMPTY_GEOMETRY}`),
  unknown: () => undefined,
}

/** The default as the text of a row, if it is written in the usual form of its type. */
function defaultText({ kind, constant, length = 1 }: ColumnDefinition): string | undefined {
  if (constant === undefined || /text|enum|set|json|uuid/.test(kind)) return constant
  if (kind === 'binary') return Buffer.from(constant).toString('hex')
  const text = constant.replace(/^true$/i, '1').replace(/^false$/i, '0')
  if (kind === 'bit')
    return /^[01]+$/.test(text)
      ? BigInt(`0b${text}`)
          .toString(16)
          .padStart(Math.ceil(length / 8) * 2, '0')
      : undefined
  if (/date|timestamp/.test(kind))
    return text === '0' ? '0000-00-00' : /^\d{4}-\d\d-\d\d( \d\d:\d\d.*)?$/.exec(text)?.[0]
  if (kind === 'time') return /^-?\d+:\d\d.*/.exec(text)?.[0]
  if (/int|year|boolean/.test(kind)) return /^-?\d+$/.exec(text)?.[0]
  return /float|double|decimal/.test(kind)
    ? /^-?\d*\.?\d+(e[+-]?\d+)?$/i.exec(text)?.[0]
    : undefined
}

function parseDefault(column: ColumnDefinition, type: ColumnType): Value | undefined {
  // Debezium has no default for CURRENT_TIMESTAMP with a fraction.
  if (column.kind === 'timestamp' && column.length && column.constant === '1970-01-01 00:00:00')
    return undefined
  const text = defaultText(column)
  return text === undefined
    ? undefined
    : (type.parse(text) ?? (column.optional ? undefined : type.zero))
}

export function buildTable(definition: TableDefinition, config: BinlogConfig): Table {
  const columns = definition.columns.map((column): Column => {
    const { name, optional, typeName, length, scale, comment } = column
    const type = mappings[column.kind](column, config)
    const doc = config['include.schema.comments'] ? comment : undefined
    return {
      name,
      type,
      optional,
      defaultValue: type && parseDefault(column, type),
      doc,
      sqlType: { name: typeName, length, scale },
    }
  })
  return {
    namespace: definition.namespace,
    name: definition.name,
    columns,
    key: resolveKey(definition),
  }
}
