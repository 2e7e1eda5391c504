// The TypeScript types of the values of the Protobuf codec.
import { declaredDefault } from '../codec/protobuf-defaults.ts'
import { wellKnownConversions } from '../codec/protobuf-scalars.ts'
import type { ProtoEnum, ProtoField, ProtoMessage, ProtoScalar } from '../protobuf/types.ts'
import { arrayOf, int64, printObject, stringLiteral, printUnion } from './declarations.ts'
import type { Declarations, Property, Side } from './declarations.ts'

export function protobufType(
  type: ProtoField['type'],
  side: Side,
  declarations: Declarations,
): string {
  if (typeof type === 'string') return scalarType(type, side)
  const converted = wellKnownConversions.get(type.name)
  if (converted !== undefined) return converted.valueType
  const body = (direction: Side): string =>
    type.kind === 'enum' ? enumType(type) : messageType(type, direction, declarations)
  return declarations.use(
    { identity: printStructure(type), name: type.name, hasInput: type.kind === 'message', body },
    side,
  )
}

function scalarType(scalar: ProtoScalar, side: Side): string {
  if (scalar === 'string') return scalar
  if (scalar === 'bool') return 'boolean'
  if (scalar === 'bytes') return 'Uint8Array'
  return scalar.endsWith('64') ? int64(side) : 'number'
}

/** An open enum keeps a number that it has no name for. */
function enumType({ values, closed }: ProtoEnum): string {
  return printUnion([
    ...values.map(({ name }) => stringLiteral(name)),
    ...(closed ? [] : ['number']),
  ])
}

function messageType({ fields }: ProtoMessage, side: Side, declarations: Declarations): string {
  const property = (field: ProtoField): Property => {
    const { name, type, cardinality, oneof } = field
    const mayBeAbsent = cardinality === 'optional' && declaredDefault(field) === undefined
    const value = protobufType(type, side, declarations)
    const optional =
      oneof === undefined && (side === 'input' ? cardinality !== 'required' : mayBeAbsent)
    if (cardinality === 'map') return { name, optional, type: printObject([], value) }
    return { name, optional, type: cardinality === 'repeated' ? arrayOf(value, side) : value }
  }
  const parts = [...Map.groupBy(fields, ({ oneof }) => oneof)].map(([oneof, members]) =>
    oneof === undefined
      ? printObject(members.map(property))
      : declarations.oneOf(members.map(property)),
  )
  return parts.join(' & ') || printObject([])
}

/** Two topics share a type only if they use the same version of it. */
function printStructure(type: ProtoEnum | ProtoMessage): string {
  const seen = new Set([type])
  return JSON.stringify(type, (key, value: ProtoField['type']) => {
    if (key === 'messages') return undefined
    if (key !== 'type' || typeof value === 'string') return value
    if (seen.has(value)) return value.name
    seen.add(value)
    return value
  })
}
