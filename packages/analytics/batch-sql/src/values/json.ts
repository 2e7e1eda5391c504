import { isPlainObject } from '@samsa/stdx'
import { readIsoTimestamp, toEpochMicros } from '@samsa/values/time'
import { isStruct, MAX_DEPTH, merged, buildStruct } from './column-type.ts'
import type { ColumnType } from './column-type.ts'

/** The microseconds of a time with a zone (RFC 3339). */
export function microsOfText(text: string): bigint | undefined {
  const time = readIsoTimestamp(text)
  if (time?.nanos === undefined || time.offsetMs === undefined) return undefined
  const micros = toEpochMicros(time)
  return BigInt.asIntN(64, micros) === micros ? micros : undefined
}

/** Whether all fields of a parsed value have exactly these types. Unlike inferring, it builds nothing. */
export function hasType(value: unknown, type: ColumnType | undefined): boolean {
  if (typeof value !== 'object') return inferredType(value) === type
  if (type === undefined || !isStruct(type) || !isPlainObject(value)) return false
  for (const name in value) if (!hasType(value[name], type.fields.get(name))) return false
  return true
}

/** The type of a value without a schema. */
export function inferredType(value: unknown, depth = 0): ColumnType {
  if (value === null || value === undefined) return 'unknown'
  if (typeof value === 'boolean') return 'boolean'
  if (typeof value === 'string') return microsOfText(value) === undefined ? 'string' : 'timestamptz'
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'long' : 'double'
  if (typeof value === 'bigint') return BigInt.asIntN(64, value) === value ? 'long' : 'double'
  if (value instanceof Uint8Array) return 'bytes'
  if (value instanceof Date) return 'timestamptz'
  if (depth >= MAX_DEPTH) return 'json'
  const inner = (item: unknown): ColumnType => inferredType(item, depth + 1)
  if (Array.isArray(value))
    return {
      kind: 'list',
      items: value.reduce<ColumnType>((items, item) => merged(items, inner(item)), 'unknown'),
    }
  return buildStruct(Object.entries(value).map(([name, item]) => [name, inner(item)]))
}
