import { isMessage } from './types.ts'
import type { ProtoField, ProtoMessage } from './types.ts'

/**
 * Whether two messages, with the types that they use, give the same meaning to every payload.
 * Options, the order of declarations and the spelling of maps do not count.
 */
export function hasSameFields(one: ProtoMessage, other: ProtoMessage): boolean {
  return describeLayout(one) === describeLayout(other)
}

function describeLayout(root: ProtoMessage): string {
  const seen = new Set<string>()

  function describeType(type: ProtoField['type']): unknown {
    if (typeof type === 'string') return type
    if (seen.has(type.name)) return type.name
    seen.add(type.name)
    const members = isMessage(type)
      ? type.fields.map((field) => describeField(field, type))
      : type.values.map(({ name, number }) => `${name}=${number}`).toSorted()
    return [type.name, members]
  }

  function describeField(field: ProtoField, { fields }: ProtoMessage): unknown {
    const { name, number, type, cardinality, mapKey, oneof, delimited } = field
    if (mapKey !== undefined) return [name, number, [mapKey, describeType(type)]]
    if (isMessage(type) && type.isMapEntry)
      return [name, number, type.fields.map((part) => describeType(part.type))]
    const first = oneof === undefined ? field : fields.find((member) => member.oneof === oneof)
    return [name, number, describeType(type), cardinality, delimited, first?.number]
  }

  return JSON.stringify(describeType(root))
}
