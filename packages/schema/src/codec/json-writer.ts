// Writes plain values whose properties a layout predicts, with the bytes of `JSON.stringify`.
import type { ByteWriter } from './byte-writer.ts'
import { generate, literal, numbered } from './generated-code.ts'
import { byteOf, SPECIAL_BYTES, wordsOf } from './json-layout.ts'
import type { Layout, Property } from './json-layout.ts'
import { putNumber } from './json-numbers.ts'

/** Returns false for any other value, and for one that fails a check of the layout. */
export type TryWrite = (writer: ByteWriter, value: unknown) => boolean

/**
 * Writes a value into the writer's slab at `at`, and returns the position after it, REFUSED or FULL. The slab never changes meanwhile, so V8 can keep
 * the view and the position in registers.
 */
type Put = (writer: ByteWriter, at: number, value: unknown) => number

const REFUSED = -1
const FULL = -2
/** The room for the first attempt. */
const USUAL_BYTES = 1024
/** Node is faster with longer strings. */
const SHORT_LENGTH = 96
/** Room for a short string, a number or a keyword. Other members look for room themselves. */
const MEMBER_BYTES = SHORT_LENGTH + 8

export function jsonWriter(layout: Layout): TryWrite {
  const put = compile([layout], `${room(MEMBER_BYTES)}; const member = value; ${memberPut(layout, 0)}`)
  return (writer, value) => {
    for (let bytes = USUAL_BYTES; ; bytes = 4 * (writer.capacity - writer.at)) {
      writer.reserve(bytes)
      const end = put(writer, writer.at, value)
      if (end >= 0) writer.at = end
      if (end !== FULL) return end >= 0
    }
  }
}

/** `put0`, `put1`, … write the arrays and objects of `members`. */
function compile(members: readonly Layout[], body: string): Put {
  const puts = members.map((layout) =>
    layout.kind === 'array' ? arrayPut(layout.items) : layout.kind === 'object' ? objectPut(layout.properties) : undefined,
  )
  return generate(
    { putNumber, putScalar, putShortString, ...numbered('put', puts) },
    `(writer, at, value) => {
      const { view, capacity } = writer
      at |= 0
      ${body}
      return at
    }`,
  ) as Put
}

function objectPut(properties: readonly Property[]): Put {
  const cases = properties.map(({ name, layout, isRequired }, index) => {
    const key = `,"${name}":`
    return `case ${literal(name)}: {
      ${room(key.length + MEMBER_BYTES)}
      ${textPut(key)}
      const member = value[${literal(name)}]
      ${memberPut(layout, index)}
      ${isRequired === true ? 'missing--' : ''}
      break
    }`
  })
  return compile(
    properties.map(({ layout }) => layout),
    `if (value.constructor !== Object || value.toJSON !== undefined || Array.isArray(value)) return ${REFUSED}
    const start = at
    let missing = ${properties.filter(({ isRequired }) => isRequired).length}
    for (const key in value) {
      if (!Object.prototype.hasOwnProperty.call(value, key)) return ${REFUSED}
      switch (key) {
        ${cases.join('\n')}
        default: return ${REFUSED}
      }
    }
    if (missing > 0) return ${REFUSED}
    ${brackets('{', '}')}`,
  )
}

function arrayPut(items: Layout): Put {
  return compile(
    [items],
    `if (!Array.isArray(value) || value.toJSON !== undefined) return ${REFUSED}
    const start = at
    for (let index = 0; index < value.length; index++) {
      ${room(1 + MEMBER_BYTES)}
      view.setUint8(at++, ${byteOf(',')})
      const member = value[index]
      ${memberPut(items, 0)}
    }
    ${brackets('[', ']')}`,
  )
}

/** Each member has a comma before it, and the first comma becomes the opening bracket. */
function brackets(open: string, close: string): string {
  return `${room(2)}
    view.setUint8(start, ${byteOf(open)})
    if (at === start) at++
    view.setUint8(at++, ${byteOf(close)})`
}

function room(bytes: number): string {
  return `if (at + ${bytes} > capacity) return ${FULL}`
}

function textPut(text: string): string {
  const stores = wordsOf(text).map(({ type, at, value }) => `view.set${type}(at + ${at}, ${value}, true)`)
  return `${stores.join('; ')}; at += ${text.length}`
}

/** Statements that write the variable `member`. With `| 0` V8 keeps the position as an integer. */
function memberPut(layout: Layout, index: number): string {
  return `fast: {
    ${layout.kind === 'scalar' ? '' : `if (typeof member === 'object' && member !== null) { if ((at = put${index}(writer, at, member) | 0) < 0) return at; break fast }`}
    if (!(${layout.check ?? 'true'})) return ${REFUSED}
    if (typeof member === 'string') {
      const end = putShortString(view, at, member) | 0
      if (end >= 0) { at = end; break fast }
    } else if (typeof member === 'number') {
      if (member >= 0 && member < 10 && (member | 0) === member) { view.setUint8(at++, ${byteOf('0')} + member); break fast }
      const end = putNumber(view, at, member) | 0
      if (end >= 0) { at = end; break fast }
    } else if (member === true) { ${textPut('true')}; break fast }
    else if (member === false) { ${textPut('false')}; break fast }
    else if (member === null) { ${textPut('null')}; break fast }
    if ((at = putScalar(writer, at, member)) < 0) return at
  }`
}

/** Short ASCII that needs no escapes. Returns -1 for other text. One function for all strings is faster than a copy for each property. */
const putShortString = generate(
  {},
  `(view, at, text) => {
    const { length } = text
    if (length > ${SHORT_LENGTH}) return -1
    view.setUint8(at++, ${byteOf('"')})
    let bits = 0, special = 0, done = 0
    for (; done + 4 <= length; done += 4) {
      const a = text.charCodeAt(done), b = text.charCodeAt(done + 1), c = text.charCodeAt(done + 2), d = text.charCodeAt(done + 3)
      const word = a | (b << 8) | (c << 16) | (d << 24)
      bits |= a | b | c | d
      special |= ${SPECIAL_BYTES}
      view.setInt32(at + done, word, true)
    }
    // The last word has up to three characters and the closing quote.
    let word = ${byteOf('"')}
    for (let back = length - 1; back >= done; back--) {
      const code = text.charCodeAt(back)
      bits |= code
      word = (word << 8) | code
    }
    special |= ${SPECIAL_BYTES} & ((1 << ((length & 3) << 3)) - 1)
    view.setInt32(at + done, word, true)
    return bits < 0x80 && special === 0 ? at + length + 1 : -1
  }`,
)

/** Any other string or number. */
const putScalar: Put = (writer, at, value) => {
  if (typeof value === 'string') return putString(writer, at, value)
  if (!Number.isFinite(value)) return REFUSED
  const text = String(value)
  writer.putAscii(at, text)
  return at + text.length
}

function putString(writer: ByteWriter, at: number, text: string): number {
  const freeBytes = writer.capacity - at
  if (text.length > freeBytes) return FULL
  // `write` stops before a character that does not fit, and none has more than four bytes.
  const length = writer.bytes.write(JSON.stringify(text), at)
  return length + 4 > freeBytes ? FULL : at + length
}
