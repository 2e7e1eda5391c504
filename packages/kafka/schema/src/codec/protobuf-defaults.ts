// The `[default = …]` of a field in proto2 and editions.
import { constantAt, parseInteger } from '../protobuf/options.ts'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField } from '../protobuf/types.ts'
import { isUtf8 } from './value-checks.ts'

/**
 * The value of an absent field, if it declares one. The members of a oneof have none, since only
 * one of them may be set.
 */
export function declaredDefault({ type, options = [], cardinality, oneof }: ProtoField): unknown {
  const constant = constantAt(options, 'default')
  const mayHaveOne = cardinality === 'optional' && oneof === undefined
  if (!mayHaveOne || constant === undefined) return undefined
  if (typeof type !== 'string')
    return isMessage(type) ? undefined : type.values.find(({ name }) => name === constant)?.name
  if (type === 'bool') return constant === 'true'
  if (type === 'bytes') return Buffer.from(constant, 'latin1')
  if (type === 'string') return joinEscapedBytes(constant)
  const integer = parseInteger(constant)
  if (type.endsWith('64')) return integer
  const number = Number(integer ?? constant.replace('inf', 'Infinity'))
  return type === 'float' ? Math.fround(number) : number
}

/** protoc prints `é` as `\303\251`, of which the parser has made two characters. */
function joinEscapedBytes(text: string): string {
  const bytes = Buffer.from(text, 'latin1')
  return bytes.toString('latin1') === text && isUtf8(bytes) ? bytes.toString() : text
}
