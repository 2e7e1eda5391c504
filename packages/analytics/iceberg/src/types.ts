// The types of a table, as its metadata spells them (Iceberg specification, appendix C).

/** A primitive is its name, such as `long` or `decimal(9,2)`. */
export type Type = string | StructType | ListType | MapType

export interface Field {
  readonly id: number
  readonly name: string
  readonly required: boolean
  readonly type: Type
}

export interface StructType {
  readonly type: 'struct'
  readonly fields: readonly Field[]
}

export interface ListType {
  readonly type: 'list'
  readonly 'element-id': number
  readonly 'element-required': boolean
  readonly element: Type
}

export interface MapType {
  readonly type: 'map'
  readonly 'key-id': number
  readonly key: Type
  readonly 'value-id': number
  readonly 'value-required': boolean
  readonly value: Type
}

export interface TableSchema extends StructType {
  readonly 'schema-id': number
  /** The required columns that identify a row. */
  readonly 'identifier-field-ids'?: readonly number[]
}

/**
 * The value of a primitive. `int`, `float`, `double` and `date` (days) are numbers. `long`, times
 * and timestamps (microseconds) and decimals (unscaled) are bigints. `binary`, `fixed` and `uuid`
 * are bytes.
 */
export type Literal = boolean | number | bigint | string | Uint8Array

export function decimalOf(
  type: string,
): { readonly precision: number; readonly scale: number } | undefined {
  const match = /^decimal\((\d+), *(\d+)\)$/.exec(type)
  return match === null ? undefined : { precision: Number(match[1]), scale: Number(match[2]) }
}

/** The size of a `fixed`, a `uuid` or a decimal in a file; undefined for other types. */
export function fixedBytesOf(type: string): number | undefined {
  const decimal = decimalOf(type)
  if (decimal !== undefined) return Math.ceil((decimal.precision * Math.log2(10) + 1) / 8)
  if (type === 'uuid') return 16
  return type.startsWith('fixed[') ? Number(type.slice(6, -1)) : undefined
}

/** The fields of a struct, the element of a list, or the key and value of a map. */
export function childrenOf(type: Type): readonly Field[] {
  if (typeof type === 'string') return []
  if (type.type === 'struct') return type.fields
  if (type.type === 'list')
    return [
      {
        id: type['element-id'],
        name: 'element',
        required: type['element-required'],
        type: type.element,
      },
    ]
  return [
    { id: type['key-id'], name: 'key', required: true, type: type.key },
    { id: type['value-id'], name: 'value', required: type['value-required'], type: type.value },
  ]
}

export function highestId(type: Type): number {
  return childrenOf(type).reduce(
    (highest, child) => Math.max(highest, child.id, highestId(child.type)),
    0,
  )
}

/**
 * A primitive field that is not inside a list or a map. Only these have bounds, and can partition a
 * table.
 */
export interface Column {
  readonly id: number
  readonly path: readonly string[]
  readonly type: string
}

export function flattenColumns(struct: StructType, parent: readonly string[] = []): Column[] {
  return struct.fields.flatMap(({ id, name, type }) => {
    const path = [...parent, name]
    if (typeof type === 'string') return [{ id, path, type }]
    return type.type === 'struct' ? flattenColumns(type, path) : []
  })
}
