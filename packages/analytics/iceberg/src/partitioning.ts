// Partition specs and their transforms (Iceberg specification, "Partitioning" and appendix B).
import { IcebergError } from './errors.ts'
import { literalBytes, prefixOf } from './literals.ts'
import { flattenColumns } from './types.ts'
import type { Column, Literal, StructType } from './types.ts'

export interface PartitionField {
  readonly 'source-id': number
  readonly 'field-id': number
  readonly name: string
  /** Such as `identity`, `day` or `bucket[16]`. */
  readonly transform: string
}

export interface PartitionSpec {
  readonly 'spec-id': number
  readonly fields: readonly PartitionField[]
}

/** A field of a spec with its column. */
export interface BoundField extends PartitionField {
  readonly source: Column
  /** The type of the results. */
  readonly type: string
  readonly apply: (value: Literal) => Literal | null
}

export const FIRST_PARTITION_ID = 1000
const HOUR_MICROS = 3_600_000_000n
const DAY_MS = 86_400_000
const TERM =
  /^(?:(year|month|day|hour)s?\(\s*([^(),]+?)\s*\)|(bucket|truncate)\(\s*([^(),]+?)\s*,\s*([1-9]\d{0,8})\s*\)|([^(),]+))$/

/** Parses a list such as `day(_timestamp), bucket(id, 16), country`. Throws an IcebergError. */
export function parsePartitionTerms(
  text: string,
): { readonly column: string; readonly transform: string }[] {
  return (text.trim() === '' ? [] : text.split(/,(?![^(]*\))/)).map((term) => {
    const [, unit, timeColumn, sized, sizedColumn, size, plain] = TERM.exec(term.trim()) ?? []
    const column = timeColumn ?? sizedColumn ?? plain
    if (column === undefined)
      throw new IcebergError(
        `'${term.trim()}' is not a column, year(…), month(…), day(…), hour(…), bucket(…, N) or truncate(…, N)`,
      )
    return { column, transform: unit ?? (sized === undefined ? 'identity' : `${sized}[${size}]`) }
  })
}

/**
 * The first spec of a table. Throws an IcebergError if a column is missing or has the wrong type.
 */
export function parsePartitionSpec(
  text: string,
  schema: StructType,
  { ignoresCase = false } = {},
): PartitionSpec {
  const columns = flattenColumns(schema)
  const fold = (name: string): string => (ignoresCase ? name.toLowerCase() : name)
  const fields = parsePartitionTerms(text).map(({ column, transform }, index) => {
    const source = columns.find(({ path }) => fold(path.join('.')) === fold(column))
    if (source === undefined)
      throw new IcebergError(
        `Cannot partition by ${column}: the columns are ${columns.map(({ path }) => path.join('.')).join(', ')}`,
      )
    const suffix = transform === 'identity' ? '' : `_${transform.replace(/(ate)?\[.*/, '')}`
    return {
      'source-id': source.id,
      'field-id': FIRST_PARTITION_ID + index,
      name: source.path.join('.') + suffix,
      transform,
    }
  })
  const repeated = fields.find(
    ({ name }, index) => fields.findIndex((other) => other.name === name) !== index,
  )
  if (repeated !== undefined) throw new IcebergError(`Cannot partition by ${repeated.name} twice`)
  const spec = { 'spec-id': 0, fields }
  bindSpec(spec, schema)
  return spec
}

/** Throws an IcebergError for a transform that does not fit its column. */
export function bindSpec(spec: PartitionSpec, schema: StructType): BoundField[] {
  const columns = flattenColumns(schema)
  return spec.fields.map((field) => {
    const source = columns.find(({ id }) => id === field['source-id'])
    const transform = source && bindTransform(field.transform, source.type)
    if (source === undefined || transform === undefined)
      throw new IcebergError(
        `Cannot partition by ${field.name}: ${field.transform} does not apply to ${source?.type ?? 'a removed column'}`,
      )
    return { ...field, source, ...transform }
  })
}

function bindTransform(
  transform: string,
  type: string,
): Pick<BoundField, 'type' | 'apply'> | undefined {
  const [name, argument] = transform.split(/[[\]]/)
  const size = Number(argument)
  if (name === 'identity') return { type, apply: (value) => value }
  if (name === 'void') return { type, apply: () => null }
  if (name === 'bucket' && !['boolean', 'float', 'double'].includes(type))
    return { type: 'int', apply: (value) => (bucketHash(type, value) & 0x7fff_ffff) % size }
  if (name === 'truncate' && /^(int|long|decimal|string|binary)/.test(type))
    return { type, apply: (value) => truncated(value, size) }
  const isTimestamp = type === 'timestamp' || type === 'timestamptz'
  if (name === 'hour' && isTimestamp) return { type: 'int', apply: hoursOf }
  if (!isTimestamp && type !== 'date') return undefined
  const daysOf = isTimestamp ? (value: Literal) => Math.floor(hoursOf(value) / 24) : Number
  if (name === 'day') return { type: 'date', apply: daysOf }
  const toMonths = (value: Literal): number => {
    const date = new Date(daysOf(value) * DAY_MS)
    return (date.getUTCFullYear() - 1970) * 12 + date.getUTCMonth()
  }
  if (name === 'month') return { type: 'int', apply: toMonths }
  return name === 'year'
    ? { type: 'int', apply: (value) => Math.floor(toMonths(value) / 12) }
    : undefined
}

function hoursOf(value: Literal): number {
  const micros = value as bigint
  return Number(micros / HOUR_MICROS) - (micros % HOUR_MICROS < 0n ? 1 : 0)
}

function truncated(value: Literal, width: number): Literal {
  if (typeof value === 'string') return prefixOf(value, width)
  if (value instanceof Uint8Array) return value.subarray(0, width)
  const rest = ((BigInt(value) % BigInt(width)) + BigInt(width)) % BigInt(width)
  return typeof value === 'bigint' ? value - rest : Number(value) - Number(rest)
}

/** An `int` has the hash of the same `long`, so that a column can be widened. */
export function bucketHash(type: string, value: Literal): number {
  return murmur3(literalBytes(type === 'int' || type === 'date' ? 'long' : type, value))
}

/** MurmurHash3, x86, 32 bits, seed 0. */
function murmur3(bytes: Buffer): number {
  const rotated = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits))
  const mixed = (block: number): number =>
    Math.imul(rotated(Math.imul(block, 0xcc9e_2d51), 15), 0x1b87_3593)
  const tail = bytes.length & ~3
  let hash = 0
  for (let at = 0; at < tail; at += 4)
    hash = (Math.imul(rotated(hash ^ mixed(bytes.readInt32LE(at)), 13), 5) + 0xe654_6b64) | 0
  if (tail < bytes.length) hash ^= mixed(bytes.readUIntLE(tail, bytes.length - tail))
  hash ^= bytes.length
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35)
  return hash ^ (hash >>> 16)
}
