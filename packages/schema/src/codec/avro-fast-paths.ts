// Source text that writes the most common values of a record's fields. V8 inlines only the first few calls of a function, and a call costs more than most
// values. A fast path never fails: it leaves all other values to the field's general function.
import type { AvroType } from '../avro/types.ts'
import { conversionOf } from './avro-logical.ts'
import { literal } from './generated-code.ts'

/** Lengths, indexes and integers below this take one byte. */
const SMALL = 64
const MAX_COMPARED_SYMBOLS = 16
/** No fast path writes more. */
const MAX_BYTES = SMALL + 1

/** The other branch of a union with null. */
function optionalOf(type: AvroType): { readonly branch: AvroType; readonly index: number } | undefined {
  if (type.kind !== 'union' || type.branches.length !== 2) return undefined
  const index = 1 - type.branches.findIndex(({ kind }) => kind === 'null')
  const branch = type.branches[index]
  return branch && { branch, index }
}

/** A statement that writes the variable `member` to `writer`, if necessary with the statement `general`. */
export function fastWrite(type: AvroType, general: string): string {
  const attempt = writeAttempt(type, 'writer.at = at; break fast')
  if (attempt === undefined) return general
  return `fast: {
    let { bytes, at } = writer
    if (at + ${MAX_BYTES} <= writer.capacity) { ${attempt} }
    ${general}
  }`
}

function writeAttempt(type: AvroType, done: string): string | undefined {
  const oneByte = (condition: string, byte: string | number): string => `if (${condition}) { bytes[at++] = ${byte}; ${done} }`
  if (conversionOf(type) !== undefined) return undefined
  switch (type.kind) {
    case 'boolean':
      return oneByte("typeof member === 'boolean'", 'member ? 1 : 0')
    case 'int':
      return oneByte(`typeof member === 'number' && (member & ${SMALL - 1}) === member`, 'member << 1')
    case 'enum':
      return type.symbols
        .slice(0, MAX_COMPARED_SYMBOLS)
        .map((symbol, index) => oneByte(`member === ${literal(symbol)}`, index << 1))
        .join('\n')
    case 'double':
      return `if (typeof member === 'number') { writer.view.setFloat64(at, member, true); at += 8; ${done} }`
    case 'string':
      return `if (typeof member === 'string' && member.length < ${SMALL}) {
        const { length } = member
        let bits = 0
        bytes[at++] = length << 1
        for (let index = 0; index < length; index++) bits |= bytes[at++] = member.charCodeAt(index)
        if (bits < 0x80) { ${done} }
      }`
  }
  const optional = optionalOf(type)
  if (optional === undefined) return undefined
  return `${oneByte('member === null', (1 - optional.index) << 1)}
    bytes[at++] = ${optional.index << 1}
    ${writeAttempt(optional.branch, done) ?? ''}`
}
