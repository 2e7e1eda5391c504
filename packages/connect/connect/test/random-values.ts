// Random schemas and values in the notation of data-cases.ts, drawn from the edges of each type.
import type { Prng } from '@samsa/stdx'

export interface Shape {
  readonly schema: Readonly<Record<string, unknown>>
  /** A value of the schema. Without the schema a struct is a map. */
  readonly value: (withSchema: boolean) => unknown
  /** The JSON text of a payload, which is sometimes of the wrong type. */
  readonly payload: () => string
}

const words = (text: string): string[] => text.split(' ')
const logical = (type: string, name: string) => ({
  type,
  name: `org.apache.kafka.connect.data.${name}`,
  version: 1,
})

export const instants = words(
  '0 5 -1500 86400000 1700000000123 1704060000000 1709210096789 1735603200000 253402300799999 -12219292800001 -30000000000000',
)
export const strings = [
  '',
  ' 42',
  ...words(
    '42 -128 +7 300 4.2 1e3 1d .5 NaN -Infinity true TRUE yes 3000000000 2024-02-29 é"\\/\n\u001f😀',
  ),
]
export const payloads = words(
  'null true 0 -0 -0.0 007 42 300 -1 1.0 1.50 -3.9 1e2 1e30 86400001 2147483647 3000000000 9007199254740993 18446744073709551617 "" "42" "text" "AQL/" "BOI=" "BOI" "\\u00e9\\n" [] [1,2] [null] [[1,"v"]] [[1]] {} {"a":1} {"b":"x","a":2,"z":[]}',
)

/** A schema, the tag of its values, some values, and a default. */
const leaves: readonly (readonly [
  Readonly<Record<string, unknown>>,
  string,
  readonly unknown[],
  unknown,
])[] = [
  [{ type: 'int8' }, 'int8', [-128, 0, 7], 1],
  [{ type: 'int16' }, 'int16', [300, -1], 2],
  [{ type: 'int32' }, 'int32', [2_147_483_647, -1, 16_777_217, 70_000], 3],
  [
    { type: 'int64' },
    'int64',
    words('0 -1500 3000000000 1700000000123 9007199254740993 9223372036854775807'),
    4,
  ],
  [{ type: 'float' }, 'float32', words('1.5 0.1 -0.0 3.0 1e-4 3.4028235e38 1e10 NaN'), 1.5],
  [
    { type: 'double' },
    'float64',
    words('-3.9 0.1 0.002 3.0 1e7 1e20 1e300 123456789.125 NaN -Infinity'),
    2.5,
  ],
  [{ type: 'boolean' }, '', [true, false], true],
  [{ type: 'string' }, '', strings, '5'],
  [{ type: 'bytes' }, 'bytes', ['', 'AQL/'], 'AQ=='],
  [
    { ...logical('bytes', 'Decimal'), parameters: { scale: '2' } },
    'decimal',
    words('12.50 -1.28 0.00 0.01 12345678901234567890.12 1.2E+3 1E-9'),
    'BOI=',
  ],
  [logical('int32', 'Date'), 'date', words('0 1709164800000 -86400000 5'), 19_782],
  [logical('int32', 'Time'), 'date', words('0 3723004 86400000 -1'), 1000],
  [logical('int64', 'Timestamp'), 'date', instants, 1_700_000_000_123],
]

export function randomShape(random: Prng, depth = 0): Shape {
  const kind = random.chance([0.7, 0.25, 0.1][depth] ?? 0)
    ? random.pick([struct, struct, struct, struct, array, map])
    : leaf
  const { schema, value, payload } = kind(random, depth + 1)
  const optional = random.chance(0.4)
  return {
    schema: { ...schema, optional },
    value: (withSchema) => (optional && random.chance(0.3) ? null : value(withSchema)),
    payload: () => (random.chance(0.25) ? random.pick(payloads)! : payload()),
  }
}

export function leaf(random: Prng): Shape {
  const [schema, tag, values, initial] = random.pick(leaves)!
  return {
    schema: random.chance(0.25) ? { ...schema, default: initial } : schema,
    value: () => (tag === '' ? random.pick(values) : { [tag]: random.pick(values) }),
    payload: () => JSON.stringify(initial),
  }
}

function struct(random: Prng, depth: number): Shape {
  const fields = ['a', 'b', 'c.d']
    .slice(0, random.between(1, 3))
    .map((name) => ({ name, ...randomShape(random, depth) }))
  return {
    schema: {
      type: 'struct',
      fields: fields.map(({ name, schema }) => ({ ...schema, field: name })),
      ...(random.chance(0.3) && { name: 'N', version: 3, doc: 'about', parameters: { p: 'q' } }),
    },
    value(withSchema) {
      const pairs = fields.map(({ name, value }) => [name, value(withSchema)])
      return withSchema ? { struct: Object.fromEntries(pairs) } : { map: pairs }
    },
    payload: () =>
      `{${random
        .shuffle(fields.filter(() => random.chance(0.9)))
        .map(({ name, payload }) => `"${name}":${payload()}`)
        .join(random.pick([',', ' , ']))}}`,
  }
}

function array(random: Prng, depth: number): Shape {
  const { schema, value, payload } = randomShape(random, depth)
  return {
    schema: { type: 'array', items: schema },
    value: (withSchema) => ({ array: [value(withSchema), value(withSchema)] }),
    payload: () => `[${payload()}]`,
  }
}

function map(random: Prng, depth: number): Shape {
  const { schema, value, payload } = randomShape(random, depth)
  const byText = random.chance(0.6)
  return {
    schema: { type: 'map', keys: { type: byText ? 'string' : 'int32' }, values: schema },
    value: (withSchema) => ({
      map: [[byText || !withSchema ? 'a' : { int32: 1 }, value(withSchema)]],
    }),
    payload: () => (byText ? `{"a":${payload()}}` : `[[1,${payload()}]]`),
  }
}
