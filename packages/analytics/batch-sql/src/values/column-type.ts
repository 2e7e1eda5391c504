/** `unknown` has only had nulls. `json` holds what has no other type in common. */
export type Scalar =
  | 'unknown'
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | 'string'
  | 'bytes'
  | 'uuid'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'timestamptz'
  | 'timestamp_ns'
  | 'json'

export type ColumnType =
  | Scalar
  | { readonly kind: 'decimal'; readonly precision: number; readonly scale: number }
  | { readonly kind: 'list'; readonly items: ColumnType }
  | { readonly kind: 'map'; readonly values: ColumnType }
  | StructType

export interface StructType {
  readonly kind: 'struct'
  readonly fields: ReadonlyMap<string, ColumnType>
}

export const MAX_PRECISION = 38
/** Deeper values are JSON. */
export const MAX_DEPTH = 12
/** An object with more keys is JSON, because they are probably data and not names. */
const MAX_FIELDS = 1000

const NUMBERS: readonly ColumnType[] = ['int', 'long', 'float', 'double']
/** They can come from strings. */
const TEXTS: readonly ColumnType[] = ['string', 'uuid', 'date', 'timestamptz']

export const isStruct = (type: ColumnType): type is StructType =>
  typeof type === 'object' && type.kind === 'struct'

export function buildStruct(fields: Iterable<readonly [string, ColumnType]>): ColumnType {
  const all = new Map(fields)
  return all.size > MAX_FIELDS ? 'json' : { kind: 'struct', fields: all }
}

/** The narrowest type for the values of both; `left` itself if that is enough. */
export function merged(left: ColumnType, right: ColumnType): ColumnType {
  if (left === right || right === 'unknown') return left
  if (left === 'unknown') return right
  if (NUMBERS.includes(left) && NUMBERS.includes(right))
    return [left, right].every((type) => type === 'int' || type === 'long') ? 'long' : 'double'
  if (TEXTS.includes(left) && TEXTS.includes(right)) return 'string'
  if ([left, right].includes('bytes') && [left, right].includes('string')) return 'bytes'
  if (typeof left === 'string' || typeof right === 'string') return 'json'
  if (left.kind === 'decimal' && right.kind === 'decimal') {
    const scale = Math.max(left.scale, right.scale)
    const precision = Math.min(
      scale + Math.max(left.precision - left.scale, right.precision - right.scale),
      MAX_PRECISION,
    )
    return precision === left.precision && scale === left.scale
      ? left
      : { kind: 'decimal', precision, scale }
  }
  if (left.kind === 'list' && right.kind === 'list') {
    const items = merged(left.items, right.items)
    return items === left.items ? left : { kind: 'list', items }
  }
  if (left.kind === 'map' && right.kind === 'map') {
    const values = merged(left.values, right.values)
    return values === left.values ? left : { kind: 'map', values }
  }
  if (left.kind !== 'struct' || right.kind !== 'struct') return 'json'
  const changed = Array.from(
    right.fields,
    ([name, type]) => [name, merged(left.fields.get(name) ?? 'unknown', type)] as const,
  ).filter(([name, type]) => left.fields.get(name) !== type)
  return changed.length === 0 ? left : buildStruct([...left.fields, ...changed])
}

/**
 * SQL ignores the case of names, so a name that is taken gets a number. Adds the result to `taken`.
 */
export function freeName(name: string, taken: Set<string>): string {
  const stem = name.replaceAll('\0', '').toWellFormed() || '_'
  let free = stem
  for (let number = 1; taken.has(free.toLowerCase()); number++) free = `${stem}_${number}`
  taken.add(free.toLowerCase())
  return free
}
