// Source text that writes the most common values of a record's fields. V8 inlines only the first few calls of a function, and a call costs more than most
// values. A fast path never fails: it leaves all other values to the field's general function.
import type { AvroType } from '../avro/types.ts'
import type { ProtoEnum, ProtoField, ProtoScalar } from '../protobuf/types.ts'
import { conversionOf } from './avro-logical.ts'
import { literal } from './generated-code.ts'
import { isMessage, scalarOf, tagOf } from './protobuf-scalars.ts'

/** Lengths, indexes and integers below this take one byte. */
const SMALL = 64
const MAX_COMPARED_SYMBOLS = 16
/** No fast path writes more. */
const MAX_BYTES = SMALL + 1
const DONE = 'writer.at = at; break fast'
const IS_SMALL = `typeof member === 'number' && (member & ${SMALL - 1}) === member`
const DOUBLE = `if (typeof member === 'number') { writer.view.setFloat64(at, member, true); at += 8; ${DONE} }`

/** The other branch of a union with null. */
function optionalOf(type: AvroType): { readonly branch: AvroType; readonly index: number } | undefined {
  if (type.kind !== 'union' || type.branches.length !== 2) return undefined
  const index = 1 - type.branches.findIndex(({ kind }) => kind === 'null')
  const branch = type.branches[index]
  return branch && { branch, index }
}

/** A statement that writes the variable `member` to `writer`, if necessary with the statement `general`. */
export function fastAvroWrite(type: AvroType, general: string): string {
  return orElse(avroAttempt(type), general)
}

/** As `fastAvroWrite`, with the field's tag. Zero values take the general path, which knows when to omit them. */
export function fastProtobufWrite(field: ProtoField, general: string): string {
  const { type, mapKey, cardinality } = field
  if (isMessage(type) || mapKey !== undefined || cardinality === 'repeated') return general
  const [tag, attempt] = [tagOf(field, scalarOf(type).wireType), protobufAttempt(type)]
  return tag < 0x80 ? orElse(attempt && `if (member) { bytes[at++] = ${tag}\n ${attempt} }`, general) : general
}

function orElse(attempt: string | undefined, general: string): string {
  if (attempt === undefined) return general
  return `fast: {
    let { bytes, at } = writer
    if (at + ${MAX_BYTES} <= writer.capacity) { ${attempt} }
    ${general}
  }`
}

function avroAttempt(type: AvroType): string | undefined {
  if (conversionOf(type) !== undefined) return undefined
  switch (type.kind) {
    case 'boolean':
      return oneByte("typeof member === 'boolean'", 'member ? 1 : 0')
    case 'int':
      return oneByte(IS_SMALL, 'member << 1')
    case 'enum':
      return type.symbols
        .slice(0, MAX_COMPARED_SYMBOLS)
        .map((symbol, index) => oneByte(`member === ${literal(symbol)}`, index << 1))
        .join('\n')
    case 'double':
      return DOUBLE
    case 'string':
      return shortString(1)
  }
  const optional = optionalOf(type)
  if (optional === undefined) return undefined
  return `${oneByte('member === null', (1 - optional.index) << 1)}
    bytes[at++] = ${optional.index << 1}
    ${avroAttempt(optional.branch) ?? ''}`
}

function protobufAttempt(type: ProtoScalar | ProtoEnum): string | undefined {
  if (type === 'bool') return oneByte('member === true', 1)
  if (type === 'int32' || type === 'uint32') return oneByte(IS_SMALL, 'member')
  if (type === 'double') return DOUBLE
  if (type === 'string') return shortString(0)
  if (typeof type === 'string') return undefined
  return type.values
    .slice(1, MAX_COMPARED_SYMBOLS)
    .filter(({ number }) => number > 0 && number < SMALL)
    .map(({ name, number }) => oneByte(`member === ${literal(name)}`, number))
    .join('\n')
}

function oneByte(condition: string, byte: string | number): string {
  return `if (${condition}) { bytes[at++] = ${byte}; ${DONE} }`
}

function shortString(lengthShift: 0 | 1): string {
  return `if (typeof member === 'string' && member.length < ${SMALL}) {
    const { length } = member
    let bits = 0
    bytes[at++] = length << ${lengthShift}
    for (let index = 0; index < length; index++) bits |= bytes[at++] = member.charCodeAt(index)
    if (bits < 0x80) { ${DONE} }
  }`
}
