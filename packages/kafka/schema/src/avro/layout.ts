import type { Schema } from '../schema.ts'
import { avroLogicalType } from './logical-types.ts'
import type { AvroType } from './types.ts'

/**
 * Whether two Avro schemas, with their references, give the same meaning to every payload.
 * Documentation, defaults and aliases do not count.
 */
export function hasSameLayout(one: Schema, other: Schema): boolean {
  if (one.type !== 'AVRO' || other.type !== 'AVRO') return false
  return describeLayout(one.root) === describeLayout(other.root)
}

function describeLayout(root: AvroType): string {
  const seen = new Set<string>()
  const describe = (type: AvroType): unknown => {
    if (type.kind === 'union') return type.branches.map(describe)
    if (type.kind === 'array') return { items: describe(type.items) }
    if (type.kind === 'map') return { values: describe(type.values) }
    if (!('name' in type)) return { kind: type.kind, logical: avroLogicalType(type) }
    const { name } = type
    if (seen.has(name)) return name
    seen.add(name)
    if (type.kind === 'enum') return { name, symbols: type.symbols }
    if (type.kind === 'fixed') return { name, size: type.size, logical: avroLogicalType(type) }
    return { name, fields: type.fields.map((field) => [field.name, describe(field.type)]) }
  }
  return JSON.stringify(describe(root))
}
