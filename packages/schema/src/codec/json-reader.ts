// Reads JSON without white space whose properties a layout predicts. Each function returns what `JSON.parse` would, or undefined for any other bytes.
// The reader must have a padded view. Its zeros end every token, so no function checks for the end of the payload.
import { viewOfCopy } from './byte-reader.ts'
import type { ByteReader, Read } from './byte-reader.ts'
import { generate, literal, numbered, plainConstructor } from './generated-code.ts'
import { byteOf, SPECIAL_BYTES, wordsOf } from './json-layout.ts'
import type { Layout, Property } from './json-layout.ts'

/** Reads the value at `at`, and leaves the position after it in the reader. `text` has the first bytes of the payload. */
type Get = (reader: ByteReader, at: number, text: string) => unknown

const QUOTE = byteOf('"')
const BACKSLASH = byteOf('\\')
const MINUS = byteOf('-')
const POINT = byteOf('.')
const ZERO = byteOf('0')
const TRUE = Buffer.from('true').readInt32LE()
const NULL = Buffer.from('null').readInt32LE()
const FALS = Buffer.from('fals').readInt32LE()
const E = byteOf('e')
/** Below this the digits and the power of ten are exact doubles, so their quotient is rounded correctly. */
const MAX_EXACT_DIGITS = 15
const MAX_EXACT = 10 ** MAX_EXACT_DIGITS

/** Also returns undefined for a value that fails a check of the layout. */
export function jsonReader(layout: Layout): Read {
  return compile(
    [layout],
    `let { at } = reader; const text = reader.head(); ${memberGet(layout, 0, 'reader.at = at; return member')}`,
    'reader',
  ) as Read
}

/** `get0`, `get1`, … read the arrays and objects of `members`. */
function compile(members: readonly Layout[], body: string, parameters = 'reader, at, text'): Get {
  const gets = members.map((layout) =>
    layout.kind === 'array' ? arrayGet(layout.items) : layout.kind === 'object' ? objectGet(layout.properties) : undefined,
  )
  const scope = { view: viewOfCopy, readScalar, PlainObject: plainConstructor(), ...numbered('get', gets) }
  return generate(scope, `(${parameters}) => { ${body} }`) as Get
}

/** One pass over the names reads properties that are in the schema's order. Another order takes more passes. */
function objectGet(properties: readonly Property[]): Get {
  const attempts = properties.map(({ name, layout }, index) => {
    const key = `"${name}":`
    const comparisons = wordsOf(key).map(({ type, at, value }) => `view.get${type}(at + ${at}, true) === ${value}`)
    return `if (${comparisons.join(' && ')}) {
      at += ${key.length}
      ${memberGet(layout, index, `value[${literal(name)}] = member`)}
      if (view.getUint8(at) !== ${byteOf(',')}) break
      at++
    }`
  })
  const presences = properties.flatMap(({ name, isRequired }) => (isRequired === true ? ` && value[${literal(name)}] !== undefined` : []))
  return compile(
    properties.map(({ layout }) => layout),
    `const value = new PlainObject()
    if (view.getUint8(++at) !== ${byteOf('}')}) for (;;) {
      const start = at
      ${attempts.join('\n')}
      if (at === start) return
    }
    reader.at = at + 1
    if (view.getUint8(at) === ${byteOf('}')}${presences.join('')}) return value`,
  )
}

function arrayGet(items: Layout): Get {
  return compile(
    [items],
    `const items = []
    if (view.getUint8(at + 1) === ${byteOf(']')}) at++
    else do {
      at++
      ${memberGet(items, 0, 'items.push(member)')}
    } while (view.getUint8(at) === ${byteOf(',')})
    reader.at = at + 1
    if (view.getUint8(at) === ${byteOf(']')}) return items`,
  )
}

/** Statements that read the value at `at` as `member`, and then run `use`. Each path has a variable of its own, so that V8 knows its type. */
function memberGet(layout: Layout, index: number, use: string): string {
  const checked = `if (!(${layout.check ?? 'true'})) return; ${use}; break fast`
  const nested = `if (view.getUint8(at) === ${byteOf(layout.kind === 'array' ? '[' : '{')}) {
    const member = get${index}(reader, at, text)
    if (member === undefined) return
    at = reader.at; ${use}; break fast
  }`
  return `fast: {
    { ${layout.kind !== 'scalar' ? nested : layout.likely === undefined ? '' : likelyGets[layout.likely](checked)} }
    reader.at = at
    const member = readScalar(reader)
    if (member === undefined) return
    at = reader.at; ${checked}
  }`
}

/** Sets `end` to the first special byte after the quote at `at`. */
const PLAIN_END = `let end = at + 1, word, special
  while (((word = view.getInt32(end, true)), (special = ${SPECIAL_BYTES})) === 0) end += 4
  end += (31 - Math.clz32(special & -special)) >> 3`

/** The common cases of `readString` and `readNumber`. A call would cost more than they do. */
const likelyGets = {
  string: (use: string) => `if (view.getUint8(at) === ${QUOTE}) {
    ${PLAIN_END}
    if (view.getUint8(end) === ${QUOTE}) {
      const member = end <= text.length ? text.substring(at + 1, end) : reader.latin1(at + 1, end)
      at = end + 1; ${use}
    }
  }`,
  number: (use: string) => `let end = at, member = 0, scale = 1, digit
    for (; (digit = view.getUint8(end) ^ ${ZERO}) < 10; end++) member = member * 10 + digit
    if (end === at + 1 || (end > at && view.getUint8(at) !== ${ZERO})) {
      if (digit === ${POINT ^ ZERO} && (view.getUint8(end + 1) ^ ${ZERO}) < 10) {
        for (; (digit = view.getUint8(++end) ^ ${ZERO}) < 10; scale *= 10) member = member * 10 + digit
        member /= scale
      }
      if (end - at <= ${MAX_EXACT_DIGITS}) { at = end; ${use} }
    }`,
}

const plainEnd = generate({ view: viewOfCopy }, `(at) => { ${PLAIN_END}; return end }`) as (at: number) => number

const readScalar: Read = (reader) => {
  const byte = reader.view.getUint8(reader.at)
  if (byte === QUOTE) return readString(reader)
  return byte <= ZERO + 9 ? readNumber(reader) : readKeyword(reader)
}

const readKeyword: Read = (reader) => {
  const word = reader.view.getInt32(reader.at, true)
  reader.at += 4
  if (word === TRUE) return true
  if (word === NULL) return null
  return word === FALS && reader.view.getUint8(reader.at++) === E ? false : undefined
}

const readString: Read = (reader) => {
  const { view } = reader
  const start = reader.at + 1
  const at = plainEnd(reader.at)
  if (view.getUint8(at) !== QUOTE) return readSpecialString(reader, at)
  reader.at = at + 1
  return reader.latin1(start, at)
}

function readSpecialString(reader: ByteReader, at: number): unknown {
  let hasEscapes = false
  for (let byte; (byte = reader.view.getUint8(at)) !== QUOTE; at += byte === BACKSLASH ? 2 : 1) {
    if (byte < 0x20) return undefined
    hasEscapes ||= byte === BACKSLASH
  }
  const token = reader.string(at + 1 - reader.at)
  try {
    return hasEscapes ? JSON.parse(token) : token.slice(1, -1)
  } catch {
    return undefined
  }
}

/** Stops before an exponent, which the caller then refuses. */
const readNumber: Read = (reader) => {
  const { view, at: start } = reader
  const first = view.getUint8(start) === MINUS ? start + 1 : start
  let at = first
  let digits = 0
  let scale = 1
  let digit = 0
  for (; (digit = view.getUint8(at) ^ ZERO) < 10; at++) digits = digits * 10 + digit
  if (at === first || (at > first + 1 && view.getUint8(first) === ZERO)) return undefined
  if (view.getUint8(at) === POINT) {
    for (; (digit = view.getUint8(++at) ^ ZERO) < 10; scale *= 10) digits = digits * 10 + digit
    if (scale === 1) return undefined
  }
  reader.at = at
  if (digits > MAX_EXACT || scale > MAX_EXACT) return finite(Number(reader.latin1(start, at)))
  if (scale > 1) digits /= scale
  return first === start ? digits : -digits
}

const finite = (value: number): number | undefined => (Number.isFinite(value) ? value : undefined)
