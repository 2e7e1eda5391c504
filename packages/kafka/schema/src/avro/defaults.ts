import { JsonNumber } from '@samsa/values/json'
import type { JsonNode } from '@samsa/values/json'
import { PairMap } from '../incompatibility.ts'
import type { AvroType } from './types.ts'

/**
 * Decides as Java's Avro 1.12 does: any branch of a union may match, and any string passes for an
 * enum or a fixed.
 */
export function isValidDefault(type: AvroType, value: JsonNode | undefined): boolean {
  return matches(type, value, new PairMap())
}

function matches(
  type: AvroType,
  value: JsonNode | undefined,
  known: PairMap<object, boolean>,
): boolean {
  switch (type.kind) {
    case 'null':
      return value === null
    case 'boolean':
      return typeof value === 'boolean'
    case 'int':
      return fitsBits(value, 32)
    case 'long':
      return fitsBits(value, 64)
    case 'float':
    case 'double':
      return value instanceof JsonNumber
    case 'array':
      return Array.isArray(value) && value.every((item) => matches(type.items, item, known))
    case 'map':
      return (
        value instanceof Map && value.values().every((item) => matches(type.values, item, known))
      )
    case 'union':
      return type.branches.some((branch) => matches(branch, value, known))
    case 'record': {
      if (!(value instanceof Map)) return false
      const earlier = known.get(type, value)
      if (earlier !== undefined) return earlier
      // A default that contains itself has no end.
      known.set(type, value, false)
      const valid = type.fields.every((field) =>
        matches(field.type, value.has(field.name) ? value.get(field.name) : field.default, known),
      )
      known.set(type, value, valid)
      return valid
    }
    default:
      return typeof value === 'string'
  }
}

export function fitsBits(value: JsonNode | undefined, bits: number): value is JsonNumber {
  return (
    value instanceof JsonNumber &&
    value.isInteger &&
    BigInt.asIntN(bits, BigInt(value.text)) === BigInt(value.text)
  )
}
