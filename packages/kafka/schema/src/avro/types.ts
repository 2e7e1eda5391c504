// Avro's types with all names resolved. A recursive record is a cycle of objects.
import type { JsonNode } from '@samsa/values/json'
import { simpleName } from '../names.ts'

export const AVRO_PRIMITIVES = [
  'null',
  'boolean',
  'int',
  'long',
  'float',
  'double',
  'bytes',
  'string',
] as const

interface Annotated {
  /**
   * The attributes that are not part of the type's structure, such as `logicalType` and
   * `connect.name`, in their written order.
   */
  readonly properties: ReadonlyMap<string, JsonNode>
}

interface Named extends Annotated {
  /** The full name. */
  readonly name: string
  /** Full names. */
  readonly aliases: readonly string[]
  readonly doc: string | undefined
}

export interface AvroPrimitive extends Annotated {
  readonly kind: (typeof AVRO_PRIMITIVES)[number]
}

export interface AvroArray extends Annotated {
  readonly kind: 'array'
  readonly items: AvroType
}

export interface AvroMap extends Annotated {
  readonly kind: 'map'
  readonly values: AvroType
}

export interface AvroUnion {
  readonly kind: 'union'
  readonly branches: readonly AvroType[]
}

export interface AvroField extends Annotated {
  readonly name: string
  readonly type: AvroType
  /** The default as written, or undefined. The default of a union may belong to any branch. */
  readonly default: JsonNode | undefined
  readonly aliases: readonly string[]
  readonly doc: string | undefined
  readonly order: 'ascending' | 'descending' | 'ignore'
}

export interface AvroRecord extends Named {
  readonly kind: 'record'
  readonly isError: boolean
  readonly fields: readonly AvroField[]
}

export interface AvroEnum extends Named {
  readonly kind: 'enum'
  readonly symbols: readonly string[]
  readonly default: string | undefined
}

export interface AvroFixed extends Named {
  readonly kind: 'fixed'
  readonly size: number
}

export type AvroNamed = AvroRecord | AvroEnum | AvroFixed
export type AvroType = AvroPrimitive | AvroArray | AvroMap | AvroUnion | AvroNamed

/**
 * Returns the name that identifies a branch in its union: the full name of a named type, otherwise
 * the kind.
 */
export function branchName(type: AvroType): string {
  return 'name' in type ? type.name : type.kind
}

/** The other branch of a union with null. */
export function unwrapOptional(
  type: AvroType,
): { readonly branch: AvroType; readonly index: number } | undefined {
  if (type.kind !== 'union' || type.branches.length !== 2) return undefined
  const index = 1 - type.branches.findIndex(({ kind }) => kind === 'null')
  const branch = type.branches[index]
  return branch && { branch, index }
}

/** Whether the names let a reader's type read a writer's. */
export function matchesName(reader: AvroNamed, writer: AvroNamed): boolean {
  return simpleName(reader.name) === simpleName(writer.name) || reader.aliases.includes(writer.name)
}
