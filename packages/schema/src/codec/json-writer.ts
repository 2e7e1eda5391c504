// Writes plain values whose properties a layout predicts, with the bytes of `JSON.stringify`.
import type { ByteWriter } from './byte-writer.ts'
import { generate, generateWith, literal } from './generated-code.ts'
import type { Bind } from './generated-code.ts'
import { byteOf, ESCAPED_BYTES, TOP_BITS, wordsOf } from './json-layout.ts'
import type { Layout, Property } from './json-layout.ts'
import { putAmount, putInteger } from './json-numbers.ts'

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

const objectPuts = new WeakMap<readonly Property[], Put>()

export function jsonWriter(layout: Layout): TryWrite {
  const put = compile((bind) => memberPut(bind, '', layout, 'value'))
  return (writer, value) => {
    for (let bytes = USUAL_BYTES; ; bytes = 4 * (writer.capacity - writer.at)) {
      writer.reserve(bytes)
      const end = put(writer, writer.at, value)
      if (end >= 0) writer.at = end
      if (end !== FULL) return end >= 0
    }
  }
}

function compile(body: (bind: Bind) => string): Put {
  return generateWith(
    { putAmount, putCharacters, putInteger, putScalar },
    (bind) => `(writer, at, value) => {
      const { view } = writer, capacity = writer.capacity | 0
      at |= 0
      ${body(bind)}
      return at
    }`,
  ) as Put
}

/** Most objects have all properties, in the order of the schema. The code for the others is generated when the first of them comes. */
function objectPut(properties: readonly Property[]): Put {
  let inAnyOrder: Put | undefined
  const otherwise: Put = (writer, at, value) => (inAnyOrder ??= anyOrderPut(properties))(writer, at, value)
  // V8 compares the strings of a literal by their addresses.
  const names = generate({}, `[${properties.map(({ name }) => literal(name)).join()}]`)
  return compile(
    (bind) => `if (value.constructor !== Object || value.toJSON !== undefined || Array.isArray(value)) return ${REFUSED}
    let count = 0
    for (const key in value) {
      if (!Object.prototype.hasOwnProperty.call(value, key)) return ${REFUSED}
      if (key !== ${bind(names)}[count++]) { count = 0; break }
    }
    if (count !== ${properties.length}) return ${bind(otherwise)}(writer, at, value)
    ${properties.map((property, index) => propertyPut(bind, index === 0 ? '{' : ',', property)).join('\n')}
    ${room(1)}
    ${textPut('}')}`,
  )
}

function anyOrderPut(properties: readonly Property[]): Put {
  const caseOf = (bind: Bind, property: Property): string =>
    `case ${literal(property.name)}: ${propertyPut(bind, ',', property)} ${property.isRequired === true ? 'missing--;' : ''} break`
  return compile(
    (bind) => `const start = at
    let missing = ${properties.filter(({ isRequired }) => isRequired).length}
    for (const key in value) {
      switch (key) {
        ${properties.map((property) => caseOf(bind, property)).join('\n')}
        default: return ${REFUSED}
      }
      if (!Object.prototype.hasOwnProperty.call(value, key)) return ${REFUSED}
    }
    if (missing > 0) return ${REFUSED}
    ${brackets('{', '}')}`,
  )
}

function propertyPut(bind: Bind, separator: string, { name, layout }: Property): string {
  return memberPut(bind, `${separator}"${name}":`, layout, `value[${literal(name)}]`)
}

/** Each member has a comma before it, and the first comma becomes the opening bracket. */
function brackets(open: string, close: string): string {
  return `${room(2)}
    view.setUint8(start, ${byteOf(open)})
    if (at === start) at++
    ${textPut(close)}`
}

function room(bytes: number): string {
  return `if (at > capacity - ${bytes}) return ${FULL}`
}

function textPut(text: string): string {
  const stores = wordsOf(text).map(({ type, at, value }) => `view.set${type}(at + ${at}, ${value}, true)`)
  return `${stores.join('; ')}; at += ${text.length}`
}

/** A statement that writes the text `before` and the value of the expression `source`. With `| 0` V8 keeps the position as an integer. */
function memberPut(bind: Bind, before: string, layout: Layout, source: string): string {
  const constant = (value: unknown): string => {
    const text = JSON.stringify(value)
    return `if (member === ${text}) { ${textPut(before + text)}; break }`
  }
  return `do {
    ${room(before.length + MEMBER_BYTES)}
    const member = ${source}
    ${nestedPut(bind, before, layout)}
    ${(layout.symbols ?? []).map(constant).join('\n')}
    if (!(${layout.check ?? 'true'})) return ${REFUSED}
    if (typeof member === 'string') {
      ${textPut(`${before}"`)}
      const end = putCharacters(view, at, member) | 0
      if (end >= 0) { at = end; break }
      at--
    } else if (typeof member === 'number') {
      ${textPut(before)}
      if (member >= 0 && member < 10 && (member | 0) === member) { view.setUint8(at++, ${byteOf('0')} + member); break }
      const end = (Number.isInteger(member) ? putInteger(view, at, member) : putAmount(view, at, member)) | 0
      if (end >= 0) { at = end; break }
    } else {
      ${[true, false, null].map(constant).join('\n')}
      return ${REFUSED}
    }
    if ((at = putScalar(writer, at, member) | 0) < 0) return at
  } while (false);`
}

/** The part of `memberPut` for an array or object. */
function nestedPut(bind: Bind, before: string, layout: Layout): string {
  if (layout.kind === 'scalar') return ''
  if (layout.kind === 'object') {
    const put = objectPuts.get(layout.properties) ?? objectPut(layout.properties)
    objectPuts.set(layout.properties, put)
    return `if (typeof member === 'object' && member !== null) {
      ${textPut(before)}
      if ((at = ${bind(put)}(writer, at, member) | 0) < 0) return at
      break
    }`
  }
  return `if (Array.isArray(member) && member.toJSON === undefined) {
    ${textPut(before)}
    const items = member, start = at
    for (let index = 0; index < items.length; index++) ${memberPut(bind, ',', layout.items, 'items[index]')}
    ${brackets('[', ']')}
    break
  }`
}

/** Short ASCII that needs no escapes, and the closing quote. Returns -1 for other text. One function for all strings is faster than a copy for each property. */
const putCharacters = generate(
  {},
  `(view, at, text) => {
    const { length } = text
    at |= 0
    if (length > ${SHORT_LENGTH}) return -1
    let bits = 0, special = 0, done = 0
    for (const last = length - 3; done < last; done += 4) {
      const a = text.charCodeAt(done), b = text.charCodeAt(done + 1), c = text.charCodeAt(done + 2), d = text.charCodeAt(done + 3)
      const word = a | (b << 8) | (c << 16) | (d << 24)
      bits |= a | b | c | d
      special |= ${ESCAPED_BYTES}
      view.setInt32(at + done, word, true)
    }
    // The last word has up to three characters and the closing quote.
    let word = ${byteOf('"')}
    for (let back = length - 1; back >= done; back--) {
      const code = text.charCodeAt(back)
      bits |= code
      word = (word << 8) | code
    }
    special |= ${ESCAPED_BYTES} & ((1 << ((length & 3) << 3)) - 1)
    view.setInt32(at + done, word, true)
    return bits < 0x80 && (special & ${TOP_BITS}) === 0 ? at + length + 1 : -1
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
