// JSON, and near misses of it, on which a hand-written parser could differ from JSON.parse.
import * as fc from 'fast-check'

const words = (text: string): fc.Arbitrary<string> => fc.constantFrom(...text.split(' '))

export const integers = fc.oneof(
  fc.integer().map(String),
  fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n).map(String),
  words('0 -0 1.0 -0.0 1e3 1E+2 999999999999999 9007199254740991 9007199254740993'),
)
export const numbers = fc.oneof(
  integers,
  fc.double({ noNaN: true, noDefaultInfinity: true }).map(String),
  fc.tuple(fc.integer(), fc.nat()).map((parts) => parts.join('.')),
  words('1e400 -1e-400 0.1 0.000000000000001 0.30000000000000004 18446744073709551616 2.50'),
)
export const strings = fc.oneof(
  fc.string({ maxLength: 70, size: 'max' }).map((text) => JSON.stringify(text)),
  fc.string({ unit: 'binary' }).map((text) => JSON.stringify(text)),
  words(String.raw`"" "twelve_bytes" "thirteen_byte" "a\nb" "\u0000" "\ud800" "\/\u00E9" "�" "7"`),
)
export const times = words('"2026-01-31T12:00:00Z" "1969-12-31t23:59:59.9999999+01:00"')
const notJson = fc.oneof(
  words(String.raw`NaN Infinity -inf 01 1. .5 +1 1e - 0x1 True nul 'a' [1,] {"a":1,} {a:1} [1}`),
  words(String.raw`"\x" "\u12g4" /**/1 [,] {"a"} {"a":} "a""b"`),
  fc.constantFrom('"a\nb"', '"\t"', '\u00a01', '\f1', ''),
)
const names = words(String.raw`"n" "N" "x" "s" "é" "" "__proto__" "\u006e" "constructor" "nn"`)
const space = fc.constantFrom('', '', '', '', ' ', '\n', '\r\n\t')

const member = (name: fc.Arbitrary<string>, value: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.tuple(space, name, space, fc.constant(':'), space, value, space).map((all) => all.join(''))
const enclosed = (item: fc.Arbitrary<string>, [open, close]: string): fc.Arbitrary<string> =>
  fc.array(item, { maxLength: 5 }).map((items) => `${open}${items.join(',')}${close}`)

const scalars = fc.oneof(numbers, strings, times, words('true false null'))
const nested = (inner: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof(inner, inner, enclosed(inner, '[]'), enclosed(member(names, inner), '{}'))
const values = nested(nested(scalars))

/** Objects with few names, so that some are repeated. */
export const objects = enclosed(member(names, values), '{}').map((text) => Buffer.from(text))

const BAD_BYTES = 'c080 c2 e08080 eda080 f0808080 f4908080 f5808080 ff 80 00 1f 22 5c 2c 7d efbbbf'
/** Most of these are not JSON objects. */
export const damagedObjects = fc.oneof(
  enclosed(member(names, nested(fc.oneof(scalars, notJson))), '{}').map((text) =>
    Buffer.from(text),
  ),
  fc
    .tuple(objects, fc.nat(), fc.nat(1), fc.oneof(words(BAD_BYTES), fc.constant('')))
    .map(([bytes, place, removed, hex]) => {
      const at = place % (bytes.length + 1)
      const parts = [bytes.subarray(0, at), Buffer.from(hex, 'hex'), bytes.subarray(at + removed)]
      return Buffer.concat(parts)
    }),
  values.map((text) => Buffer.from(text)),
)
