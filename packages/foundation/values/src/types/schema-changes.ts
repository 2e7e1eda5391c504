// The one model of schema changes that all sinks obey (ADR 0088). A sink follows a change exactly,
// or stops before it writes the first record that has it.
import type { DataField, DataType, DecimalType, LogicalType, TimeType } from './data-type.ts'
import { logicalTypeOf } from './logical-names.ts'
import { UNIT_NANOS } from './stored-times.ts'

/** The columns of a table, or the fields of a record. Types must not contain themselves. */
export interface RowShape {
  readonly columns: readonly DataField[]
  /** The columns that identify a row, in any order. Undefined if the key does not matter. */
  readonly key?: readonly string[] | undefined
}

/**
 * `fits`: the column holds every value of the field. `widened`: it would with the field's type,
 * which holds all that the column has. `retyped`: neither.
 */
export type TypeFit = 'fits' | 'widened' | 'retyped'

export type SchemaChange =
  | {
      /** `absent`: the record lacks the column. `relaxed`: only the record allows null in it. */
      readonly kind: 'added' | 'absent' | 'relaxed'
      readonly column: string
    }
  | {
      readonly kind: 'widened' | 'retyped'
      readonly column: string
      readonly from: DataType
      readonly to: DataType
    }
  | { readonly kind: 'rekeyed'; readonly from: readonly string[]; readonly to: readonly string[] }

/**
 * What a record has changed against a table; a changed key comes first. A renamed column is one
 * that is absent and one that is added.
 */
export function compareShapes(table: RowShape, record: RowShape): SchemaChange[] {
  const changes: SchemaChange[] = []
  if (table.key && record.key && !isSameKey(table.key, record.key))
    changes.push({ kind: 'rekeyed', from: table.key, to: record.key })
  const unmatched = new Map(table.columns.map(({ name, schema }) => [name, schema]))
  for (const { name: column, schema: to } of record.columns) {
    const from = unmatched.get(column)
    unmatched.delete(column)
    if (from === undefined) {
      changes.push({ kind: 'added', column })
      continue
    }
    const kind = compareTypes(from, to)
    if (kind !== 'fits') changes.push({ kind, column, from, to })
    if (to.optional && !from.optional) changes.push({ kind: 'relaxed', column })
  }
  for (const column of unmatched.keys()) changes.push({ kind: 'absent', column })
  return changes
}

export function isSameKey(left: readonly string[], right: readonly string[]): boolean {
  return left.length === right.length && left.every((name) => right.includes(name))
}

/** Compares what the values mean, not how they are stored. It ignores whether they can be null. */
export function compareTypes(column: DataType, field: DataType): TypeFit {
  return holds(column, field) ? 'fits' : holds(field, column) ? 'widened' : 'retyped'
}

/** The bits of the magnitude that each type holds exactly. */
const BITS: Readonly<Record<string, number>> = {
  int8: 7,
  int16: 15,
  int32: 31,
  uint32: 32,
  int64: 63,
  uint64: 64,
  float32: 24,
  float64: 53,
}

function holds(column: DataType, field: DataType): boolean {
  const [outer, inner] = [logicalTypeOf(column), logicalTypeOf(field)]
  if (outer?.kind === 'decimal') return holdsDigits(outer, inner ?? digitsOf(field))
  if (outer !== undefined && 'unit' in outer) return holdsTime(outer, inner)
  if (outer !== undefined) return outer.kind === inner?.kind
  if (inner !== undefined) return column.type === 'string' && !('unit' in inner) && isText(field)
  if (column.type === 'array') return field.type === 'array' && holds(column.items, field.items)
  if (column.type === 'map')
    return (
      field.type === 'map' && holds(column.keys, field.keys) && holds(column.values, field.values)
    )
  if ('fields' in column && 'fields' in field)
    return field.fields.every(({ name, schema }) =>
      column.fields.some((own) => own.name === name && holds(own.schema, schema)),
    )
  return column.type === field.type || holdsNumber(column.type, field.type)
}

const isText = (type: DataType): boolean =>
  type.type === 'string' || logicalTypeOf(type)?.kind === 'uuid'

function holdsNumber(column: string, field: string): boolean {
  const losesFraction = field.startsWith('float') && !column.startsWith('float')
  const losesSign = column.startsWith('uint') && !field.startsWith('uint')
  return !losesFraction && !losesSign && (BITS[column] ?? 0) >= (BITS[field] ?? Infinity)
}

function digitsOf({ type }: DataType): DecimalType | undefined {
  if (!type.includes('int')) return undefined
  return { kind: 'decimal', precision: Math.ceil(BITS[type]! * Math.log10(2)), scale: 0 }
}

function holdsDigits(column: DecimalType, field: LogicalType | undefined): boolean {
  if (field?.kind !== 'decimal') return false
  if (column.scale === undefined || field.scale === undefined) return column.scale === undefined
  const [room, needed] = [column.precision ?? Infinity, field.precision ?? Infinity]
  return column.scale >= field.scale && room - column.scale >= needed - field.scale
}

function holdsTime(column: TimeType, field: LogicalType | undefined): boolean {
  if (field === undefined || !('unit' in field) || field.kind !== column.kind) return false
  const hasSameZone = (column.isZoned ?? false) === (field.isZoned ?? false)
  return hasSameZone && UNIT_NANOS[column.unit] <= UNIT_NANOS[field.unit]
}

/** A type for messages, such as `int32`, `decimal(10, 2)` or `timestamp in micros`. */
export function describeType(type: DataType): string {
  const logical = logicalTypeOf(type)
  if (logical === undefined)
    return type.type === 'array' ? `array of ${describeType(type.items)}` : type.type
  if (logical.kind === 'decimal' && logical.scale !== undefined)
    return `decimal(${logical.precision ?? 'any'}, ${logical.scale})`
  if (!('unit' in logical) || logical.kind === 'date') return logical.kind
  return `${logical.isZoned === true ? 'zoned ' : ''}${logical.kind} in ${logical.unit}`
}

/** Says what has changed, as a sentence without its full stop. */
export function describeChange(table: string, change: SchemaChange): string {
  switch (change.kind) {
    case 'rekeyed':
      return `The table ${table} has ${keyText(change.from)}, but the record has ${keyText(change.to)}`
    case 'added':
      return `The table ${table} has no column ${change.column}`
    case 'absent':
      return `Records no longer have the column ${change.column} of ${table}`
    case 'relaxed':
      return `The column ${change.column} of ${table} can now be null`
    default:
      return `The column ${change.column} of ${table} has changed from ${describeType(change.from)} to ${describeType(change.to)}`
  }
}

const keyText = (key: readonly string[]): string =>
  key.length === 0 ? 'no key' : `the key (${key.join(', ')})`

/** The way out of any change that a sink cannot follow. It works with any number of partitions. */
export function renewalAdvice(table: string, topic: string): string {
  return (
    `To renew the copy: stop this connector, drop ${table} (or empty it and change it as the ` +
    `source was changed), move the connector's offsets of ${topic} to the end, resume it, and ` +
    'take a new snapshot of the source table'
  )
}
