// Source text that reads the most common values of a record's fields: the counterpart of
// fast-writes.ts. A fast path never fails. It leaves all other bytes to the field's general
// function, which also reports the errors.
import { unwrapOptional } from '../avro/types.ts'
import type { AvroType } from '../avro/types.ts'
import { isMessage } from '../protobuf/types.ts'
import type { ProtoField } from '../protobuf/types.ts'
import { createConversion } from './avro-logical.ts'
import { comparedSymbols } from './fast-writes.ts'
import { literal } from './generated-code.ts'

/** The byte is a whole zigzag varint that is not negative. */
const IS_SMALL_ZIGZAG = '(byte & 0x81) === 0'
const DOUBLE = `if (at + 8 <= end) ${found('view.getFloat64(at, true)', 8)}`

/**
 * The variables of a function with fast paths. It must store `at` in the reader before it returns.
 */
export const FAST_READ_VARIABLES = 'const { view, end } = reader; let { at } = reader, member'

/**
 * A statement that reads the variable `member` from `reader`, if necessary with the expression
 * `general`.
 */
export function fastAvroRead(from: AvroType | undefined, to: AvroType, general: string): string {
  return orElse(from && avroAttempt(from, to), general)
}

/** As `fastAvroRead`, after the field's tag. */
export function fastProtobufRead(field: ProtoField, general: string): string {
  return orElse(protobufAttempt(field), general)
}

function orElse(attempt: string | undefined, general: string): string {
  return `fast: {
    const start = at
    ${attempt ?? ''}
    reader.at = start
    member = ${general}
    at = reader.at
  }`
}

function avroAttempt(from: AvroType, to: AvroType): string | undefined {
  if (from.kind !== to.kind || createConversion(to) !== undefined) return undefined
  if (from.kind === 'boolean') return withByte(`if (byte < 2) ${found('byte === 1')}`)
  if (from.kind === 'int') return withByte(`if (${IS_SMALL_ZIGZAG}) ${found('byte >> 1')}`)
  if (from.kind === 'double') return DOUBLE
  if (from.kind === 'string') return shortString(IS_SMALL_ZIGZAG, 'byte >> 1')
  if (from.kind === 'enum' && to.kind === 'enum' && from.name === to.name)
    return symbolAmong(comparedSymbols(from).filter(({ name }) => to.symbols.includes(name)))
  const [written, wanted] = [unwrapOptional(from), unwrapOptional(to)]
  if (written === undefined || wanted === undefined) return undefined
  return withByte(`if (byte === ${(1 - written.index) << 1}) ${found('null')}
    if (byte === ${written.index << 1}) { ${avroAttempt(written.branch, wanted.branch) ?? ''} }`)
}

function protobufAttempt({ type, mapKey, cardinality }: ProtoField): string | undefined {
  if (isMessage(type) || mapKey !== undefined || cardinality === 'repeated') return undefined
  if (type === 'bool') return withByte(`if (byte < 2) ${found('byte === 1')}`)
  if (type === 'int32' || type === 'uint32') return withByte(`if (byte < 0x80) ${found('byte')}`)
  if (type === 'int64') return shortVarint64()
  if (type === 'double') return DOUBLE
  if (type === 'string') return shortString('byte < 0x80', 'byte')
  return typeof type === 'string' ? undefined : symbolAmong(comparedSymbols(type))
}

function withByte(statements: string): string {
  return `if (at < end) { const byte = view.getUint8(at++); ${statements} }`
}

function found(value: string, size: string | number = 0): string {
  return `{ member = ${value}; at += ${size}; break fast }`
}

function symbolAmong(
  symbols: readonly { readonly name: string; readonly number: number }[],
): string {
  return withByte(
    symbols.map(({ name, number }) => `if (byte === ${number}) ${found(literal(name))}`).join('\n'),
  )
}

/** Up to eight bytes, in two parts of 28 bits. */
function shortVarint64(): string {
  const part = (name: string): string =>
    `for (let shift = 0; shift < 28 && byte >= 0x80 && at < end; shift += 7) ${name} |= ((byte = view.getUint8(at++)) & 0x7f) << shift`
  return `let low = 0, high = 0, byte = 0x80
    ${part('low')}
    ${part('high')}
    if (byte < 0x80) ${found('reader.joined(low | (high << 28), high >> 4)')}`
}

/**
 * The last word of a string with less than four bytes begins before it. If that word is not ASCII,
 * the general path takes the string.
 */
function shortString(isShort: string, length: string): string {
  return withByte(`const stop = at + (${length})
    if (${isShort} && stop <= end && stop >= 4) {
      let bits = view.getInt32(stop - 4, true)
      for (let next = at; next < stop - 4; next += 4) bits |= view.getInt32(next, true)
      if ((bits & 0x80808080) === 0) { member = reader.latin1(at, stop); at = stop; break fast }
    }`)
}
