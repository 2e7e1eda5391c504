import { hash } from 'node:crypto'
import { Prng } from '@samsa/stdx'
import { datePattern } from '../src/index.ts'
import type { DataCase } from './data-cases.ts'
import { instants, leaf, payloads, randomShape, strings } from './random-values.ts'

/**
 * The digests of Apache Kafka's results for the first cases. The suite `connect-data` writes
 * it.
 */
export const recordedResults = new URL('apache-results.txt', import.meta.url)

/** For each key, the values to choose from. Null leaves the key out. */
type Choices = Readonly<Record<string, readonly (string | null)[]>>

const flag = [null, 'false']
const types = ['int8', 'int16', 'int32', 'int64', 'float32', 'FLOAT64', 'boolean', 'string']
const paths = ['a', 'a', 'b', 'a.a', 'a.b', 'c.d', '`c.d`', 'a.`c.d`', '`a', 'a.', 'nope']
const syntax = { 'field.syntax.version': [null, 'v2'] }
const formats = [
  'yyyy-MM-dd',
  "yyyy-MM-dd'T'HH:mm:ss.SSSXXX",
  'yyyyMMddHHmmss',
  'EEE, d MMM yyyy HH:mm:ss Z',
  'MMMM d, y G h:mm a z',
  "YYYY-'W'ww-u",
  'YYYY-MM-dd',
  'yyyy.DDD kk',
  "K 'o''clock' a",
  'HH:mm:ss.SSSSSS',
  'yyyy/M W EEEE',
  'yyyy-MM-dd HH:mmX',
]
const patterns = [
  '(.*)',
  '(.*?)',
  'orders',
  '(?i)ORDERS.*',
  '(?<n>.*)-(.*)',
  'o|orders',
  '(\\w+)\\-\\p{Alnum}+',
  '\\Qa.b\\E(.)?',
  '[\\w-.]+',
  '(\\p{Lower}++)(.*+)',
  '\\A(?>a|o)[^.]*\\z',
  'a(',
  '',
]
const literals = [
  ...strings.slice(0, -1),
  'null',
  'false',
  ' ',
  '1.0',
  '0.00',
  '1e400',
  '3.4e39',
  '9223372036854775808',
  '2024-13-01',
  '10:11:12.123Z',
  '10:11',
  '2024-01-01T10:11:12.123Z',
  '2024-01-01T10:11:12Z',
  '"a"',
  '" "',
  '"a, b"',
  '"a\\"b"',
  '"2024-01-01"',
]

const partTransforms: Readonly<Record<string, Choices>> = {
  Cast: {
    spec: [
      ...types,
      ...types.map((type) => `a:${type}`),
      'a:string, b : int32',
      'nope:int8',
      'a:bytes',
      'int8,a:int8',
      'a:b:c',
      '',
    ],
  },
  ExtractField: { field: paths, ...syntax },
  Flatten: { delimiter: [null, '_', ''] },
  HeaderFrom: {
    fields: ['a,b', 'a,a', 'a,nope'],
    headers: ['h,i', 'h,h', 'h,j', 'h'],
    operation: ['move', 'copy'],
  },
  HoistField: { field: ['v', 'a.b', ''] },
  InsertField: {
    'topic.field': [null, 't!', 't?', 'a'],
    'partition.field': [null, 'p'],
    'offset.field': [null, 'o!'],
    'timestamp.field': [null, 'ts', 'ts!'],
    'static.field': [null, 's'],
    'static.value': [null, '1', ''],
  },
  MaskField: {
    fields: ['a', 'a,b', 'a,a', 'nope'],
    replacement: [null, null, '7', '300.5', '***'],
  },
  ReplaceField: {
    include: [null, null, 'a', 'b,nope'],
    exclude: [null, 'b'],
    renames: [null, 'a:x', 'a:b,b:a', 'a:b', 'nope:a', 'a:'],
  },
  SetSchemaMetadata: { 'schema.name': [null, 'M'], 'schema.version': [null, '2'] },
  TimestampConverter: {
    field: [null, 'a'],
    'target.type': ['string', 'unix', 'Date', 'Time', 'Timestamp'],
    format: [null, ...formats.slice(0, 3)],
    'unix.precision': [null, 'seconds', 'microseconds', 'nanoseconds'],
  },
}

const recordPlugins: Readonly<Record<string, Choices>> = {
  ValueToKey: { fields: [...paths, 'b,a'], ...syntax },
  DropHeaders: { headers: ['h', 'H,i', ''] },
  InsertHeader: { header: ['h'], 'value.literal': [...literals, '[1,2]', '[]', '{"a":1}'] },
  RegexRouter: {
    regex: patterns,
    replacement: ['x', '$1', '$0-$0', '$12', '${n}', '\\$1', '$2', '$'],
  },
  TimestampRouter: {
    'topic.format': [null, '${timestamp}${topic}${x}'],
    'timestamp.format': [null, ...formats, 'yy F L zzzz', 'q', "'a"],
  },
  'predicates.HasHeaderKey': { name: ['h', 'H', ''] },
  'predicates.RecordIsTombstone': {},
  'predicates.TopicNameMatches': { pattern: patterns },
}

function configOf(random: Prng, choices: Choices): DataCase['config'] {
  return Object.fromEntries(
    Object.entries(choices)
      .map(([key, values]) => [key, random.pick(values)])
      .filter(([, value]) => value !== null),
  )
}

function partOf(random: Prng, { schema, value } = randomShape(random)) {
  return random.chance(0.6) ? { schema, value: value(true) } : { schema: null, value: value(false) }
}

function transformCase(random: Prng): DataCase {
  const part = random.pick(['$Key', '$Value', '$Value', ''])
  const [name, choices] = random.pick(Object.entries(part === '' ? recordPlugins : partTransforms))!
  const { schema, value } = partOf(random)
  return {
    kind: name.startsWith('predicates') ? 'predicate' : 'transform',
    class: `transforms.${name}${part}`,
    config: configOf(random, { ...choices, 'replace.null.with.default': flag }),
    in: {
      ...(part === '$Key' ? { keySchema: schema, key: value } : { schema, value }),
      ...(random.chance(0.8) && {
        offset: 7,
        timestamp: Number(random.pick(instants)),
        headers: [{ key: 'h', value: 'v' }],
      }),
      topic: random.pick(['orders', 'orders-eu', 'a.b', 'a-b-c']),
    },
  }
}

function castCase(random: Prng): DataCase {
  return {
    kind: 'transform',
    class: 'transforms.Cast$Value',
    config: configOf(random, { spec: types }),
    in: partOf(random, leaf(random)),
  }
}

/** Changes one place of a string, half of the time. */
function damaged(random: Prng, text: string, insertions: readonly string[]): string {
  const at = random.below(text.length + 1)
  return random.chance(0.5)
    ? text
    : text.slice(0, at) + random.pick(insertions)! + text.slice(at + random.below(2))
}

function dateCase(random: Prng): DataCase {
  const format = random.pick(formats)!
  // As Java pads the milliseconds.
  const text = datePattern(format.replace('SSSSSS', '000SSS'))
    .format(random.between(-1e11, 4e12))
    .replace(/Z$|UTC|\+0000/, (zone) => random.pick([zone, '+02:00', '-0330', 'GMT+1:00', 'PST']))
  return {
    kind: 'transform',
    class: 'transforms.TimestampConverter$Value',
    config: { 'target.type': 'unix', format },
    in: { value: damaged(random, text, ['', '9', ' ', 'x']) },
  }
}

function jsonCase(random: Prng): DataCase {
  const config = configOf(random, {
    'schemas.enable': [null, ...flag],
    'replace.null.with.default': flag,
    'decimal.format': [null, 'numeric'],
  })
  const base = { class: 'json.JsonConverter', config }
  if (random.chance(0.4)) return { ...base, kind: 'write', in: partOf(random) }
  const { schema, payload } = randomShape(random)
  if ('schemas.enable' in config)
    return {
      ...base,
      kind: 'read',
      in: damaged(random, random.pick([payload(), ...payloads]), Array.from(' ,"x}].-')),
    }
  const [first, second] = [`"schema":${JSON.stringify(schema)}`, `"payload":${payload()}`]
  if (random.chance(0.05))
    return {
      ...base,
      kind: 'read',
      config: { ...config, 'schema.content': JSON.stringify(schema) },
      in: payload(),
    }
  return {
    ...base,
    kind: 'read',
    in: random.pick([
      `{${first},${second}}`,
      `{ ${second}, ${first} }`,
      damaged(random, `{${first},${second}}`, ['', 'x']),
    ]),
  }
}

function headerCase(random: Prng): DataCase {
  const base = { class: 'storage.SimpleHeaderConverter', config: {} }
  if (random.chance(0.3)) return { ...base, kind: 'header-write', in: partOf(random) }
  const one = (): string => random.pick(literals)!
  const text = random.pick([
    one(),
    `[${one()}, ${one()}]`,
    `{${one()}:${one()}}`,
    `{"a":${one()},"b":[${one()}]}`,
  ])
  // Of a malformed array or map after white space, Apache Kafka keeps only the white space.
  return {
    ...base,
    kind: 'header-read',
    in: damaged(random, text, ['', ...Array.from(' ,:"]')]).replace(/^ +(?=[[{])/, ''),
  }
}

function primitiveCase(random: Prng): DataCase {
  const name = random.pick([
    'Short',
    'Integer',
    'Long',
    'Float',
    'Double',
    'Boolean',
    'ByteArray',
    'String',
    'String',
    'String',
  ])
  const config = configOf(random, {
    'converter.encoding': [
      null,
      null,
      'UTF-16',
      'UTF-16LE',
      'ISO-8859-1',
      'US-ASCII',
      'windows-1250',
    ],
  })
  const base = { class: `${name === 'String' ? 'storage' : 'converters'}.${name}Converter`, config }
  const part = partOf(random, name === 'String' ? undefined : leaf(random))
  // Java prints the address of an array of bytes, and its maps here are ordered differently.
  if (
    random.chance(0.6) &&
    !(name === 'String' && /"bytes"|\["c.d"/.test(JSON.stringify(part.value)))
  )
    return { ...base, kind: 'write', in: part }
  return {
    ...base,
    kind: 'read',
    in: random.pick([
      null,
      ...['', 'AQ==', 'Ag==', '//4=', 'P8AAAA==', 'wAgAAAAAAAU='].map((base64) => ({ base64 })),
    ]),
  }
}

export function randomCase(seed: number): DataCase {
  const random = new Prng(seed)
  return random.pick([
    transformCase,
    transformCase,
    transformCase,
    transformCase,
    castCase,
    dateCase,
    jsonCase,
    jsonCase,
    headerCase,
    primitiveCase,
  ])(random)
}

/** Equal for results that differ only in the order of members, or in the words of an error. */
export function computeDigest(result: Pick<DataCase, 'out' | 'error'>): string {
  const sorted = (_key: string, value: unknown): unknown =>
    value?.constructor === Object
      ? Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)))
      : value
  return 'error' in result ? 'error' : hash('sha1', JSON.stringify(result.out, sorted)).slice(0, 5)
}
