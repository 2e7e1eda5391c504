// The column types of PostgreSQL 18, with those of hstore, citext, ltree, pgvector and PostGIS.
import { AWKWARD_STRINGS, split } from './dialect.ts'
import type { ColumnType, Dialect } from './dialect.ts'
import type { Dice } from './dice.ts'

const quoted = (text: string): string => `"${text.replace(/["\\]/g, '\\$&')}"`
const plain = (sql: string, values: string, more: Partial<ColumnType> = {}): ColumnType => ({
  sql,
  values: split(values),
  ...more,
})
const common = { isKey: true, isDefault: true }
const largeText = (dice: Dice): string => dice.hex(3000)
const floats = (length: number) => (dice: Dice) =>
  `[${dice.list(length, () => dice.float(32)).join()}]`
const points = (dice: Dice, length: number, separator: string): string[] =>
  dice.list(length, () => `${dice.decimal(2, 9)}${separator}${dice.decimal(1, 9)}`)

function integer(sql: string, bits: number, wider: string): ColumnType {
  const limit = 2n ** BigInt(bits - 1)
  const random = (dice: Dice): string => `${dice.integer(bits)}`
  return plain(sql, `7 | 0 | -1 | ${-limit} | ${limit - 1n}`, { ...common, random, wider })
}

function string(sql: string, more: Partial<ColumnType> = {}): ColumnType {
  return { sql, values: AWKWARD_STRINGS, random: (dice) => dice.text(20), ...common, ...more }
}

const numbers = [
  plain('boolean', 'true | false', common),
  integer('smallint', 16, 'integer'),
  integer('integer', 32, 'bigint'),
  integer('bigint', 64, 'numeric(30, 0)'),
  plain('oid', '1 | 0 | 4294967295'),
  plain('real', '1.1 | 0 | -0 | NaN | Infinity | -Infinity | 3.4028235e38 | 1e-45', {
    random: (dice) => `${dice.float(32)}`,
    isDefault: true,
  }),
  plain('float8', '0.1 | 0 | -0 | NaN | Infinity | -Infinity | 1.7976931348623157e308 | 5e-324', {
    random: (dice) => `${dice.float(64)}`,
    isDefault: true,
  }),
  plain('numeric', '1.50 | 0 | 0.000 | -1e-40 | 1e60', {
    random: (dice) => dice.decimal(40, dice.below(30)),
    large: (dice) => dice.digits(12_000),
    extremes: split('NaN | Infinity | -Infinity'),
    ...common,
  }),
  plain('numeric(12, 3)', '19.9 | 0 | -0.001 | 999999999.999', {
    random: (dice) => dice.decimal(9, 3),
    extremes: ['NaN'],
    wider: 'numeric(20, 3)',
    ...common,
  }),
  plain('numeric(50, 0)', `1 | -128 | 128 | ${'9'.repeat(50)}`, { isKey: true }),
  plain('numeric(5, -2)', '1200 | 0 | -9999900'),
  plain('money', '12.34 | 0 | -92233720368547758.08 | 92233720368547758.07'),
]

const strings = [
  string('text', { large: largeText, extremes: ['__debezium_unavailable_value'] }),
  string('varchar(20)', { wider: 'text' }),
  string('char(20)'),
  string('citext', { large: largeText }),
  string('name'),
  string('label'),
  plain('"char"', 'a | Z'),
  plain('mood', "ok | a,b | it's | ", common),
  plain('bytea', '\\x00ff | \\x | \\x5c27', {
    random: (dice) => `\\x${dice.hex(dice.below(30))}`,
    large: (dice) => `\\x${dice.hex(4000)}`,
    ...common,
  }),
  plain('bit(1)', '1 | 0', { print: (column) => `${column}::int::text` }),
  plain('bit(11)', '00000000101 | 00000000000 | 10000000000', {
    random: (dice) => dice.digits(11, 2),
    ...common,
  }),
  plain('varbit', '101 | 1', { extremes: split('0010 | 0 | ') }),
  plain('uuid', '123e4567-e89b-12d3-a456-426614174000 | 00000000-0000-0000-0000-000000000000', {
    random: (dice) => dice.hex(16),
    ...common,
  }),
  ...['json', 'jsonb'].map((sql) =>
    plain(sql, '{"b": 1,  "a": 1.0, "b": 2} | null | "" | [] | 12345678901234567890.10', {
      random: (dice) => JSON.stringify({ [dice.text(5)]: [dice.text(9), dice.float(32)] }),
      large: (dice) => JSON.stringify([largeText(dice)]),
    }),
  ),
  plain('xml', '<a b="1">&amp;</a> | text | ', { large: (dice) => `<a>${largeText(dice)}</a>` }),
  plain('hstore', 'a=>1, b=>NULL |  | "NULL"=>"NULL"', {
    random: (dice) => `${quoted(dice.text(5))}=>${quoted(dice.text(9))}`,
    large: (dice) => `a=>${largeText(dice)}`,
  }),
  plain('ltree', 'a.b.c | '),
  plain('tsvector', "a:1A 'b c':2,3 | ", {
    large: (dice) => dice.list(400, () => dice.hex(8)).join(' '),
  }),
  plain('inet', '10.0.0.1 | 10.0.0.1/8 | ::ffff:1.2.3.4', { isKey: true }),
  plain('cidr', '10.0.0.0/8 | 2001:db8::/32'),
  plain('macaddr', '08:00:2b:01:02:03'),
  plain('macaddr8', '08:00:2b:01:02:03:04:05'),
]

const INSTANTS =
  '2024-02-29 12:34:56.789 | 1970-01-01 | 1969-12-31 23:59:59.999999 | 1582-10-10 | 0001-01-01 | ' +
  '0044-03-15 12:00 BC | 12345-01-01 | infinity | -infinity'
const anyInstant = (dice: Dice): string => dice.timestamp(1000, 9999)

const times = [
  plain('date', INSTANTS, { random: anyInstant, extremes: ['5874897-12-31'], ...common }),
  ...['timestamp', 'timestamp(3)', 'timestamptz'].map((sql) =>
    plain(sql, INSTANTS, { random: anyInstant, extremes: ['294276-12-31 23:59:59'], ...common }),
  ),
  ...['time', 'time(3)'].map((sql) =>
    plain(sql, '12:34:56.789 | 00:00 | 24:00', { random: (dice) => dice.time(), ...common }),
  ),
  plain('timetz', '12:34:56.789012+00 | 00:00+00', { extremes: split('01:00+05:30 | 24:00+00') }),
  plain('interval', '01:02:03.000004 | 0 | -00:00:00.5 | 100:00:00', {
    extremes: split('1 day | 1 mon | -1 year 2 mons -3 days 04:05:06.7 | infinity'),
  }),
  plain('int4range', '[1,5) | empty | (,)'),
  plain('int8range', '[1,9007199254740993]'),
  plain('numrange', '(1.10,2.0]'),
  plain('daterange', '[2024-01-01,infinity)'),
  plain('tsrange', '[2024-01-01 01:02:03.4,)'),
  plain('tstzrange', '[2024-01-01 01:02:03+05,)'),
]

const shapes = [
  plain('point', '(1.5,-2) | (0,0) | (1e300,1e-300)', { extremes: ['(NaN,Infinity)'] }),
  plain('line', '{1,-1,0.5}'),
  plain('lseg', '[(0,0),(1.5,2)]'),
  plain('box', '(2,3),(0,-1.5)'),
  plain('path', '[(0,0),(1,1),(2,0)] | ((0,0),(1,1),(2,0))', {
    large: (dice) => `[(${points(dice, 400, ',').join('),(')})]`,
  }),
  plain('polygon', '((0,0),(1,1),(2,0))', { extremes: ['((0,0),(1,1),(2,0),(0,0))'] }),
  plain('circle', '<(1,2),3.5>'),
  ...['geometry', 'geography'].map((sql) =>
    plain(sql, 'POINT(1 2) | SRID=4326;POLYGON((0 0,1 1,2 0,0 0)) | POINT Z(1 2 3) | POINT EMPTY', {
      large: (dice) => `LINESTRING(${points(dice, 400, ' ').join()})`,
    }),
  ),
  plain('vector(3)', '[1,2.5,-0.1] | [0,0,0]', { random: floats(3) }),
  plain('vector', '[1]', { large: floats(1536) }),
  plain('halfvec(3)', '[1,0.1,65504]'),
  plain('sparsevec', '{1:0.5,7:2}/9 | {}/3', { extremes: ['{70000:1}/100000'] }),
]

/** Debezium has no mapping for these. */
const unmapped = Object.entries({
  pair: '(1,"a b")',
  int4multirange: '{[1,3),[7,9)}',
  tsquery: 'a & !b',
  jsonpath: '$.a[*]',
  pg_lsn: '16/B374D848',
  'interval[]': '{01:00:00}',
  'money[]': '{1.50}',
  'bit(3)[]': '{101}',
  'point[]': '{"(1,2)"}',
  'xml[]': '{<a/>}',
}).map(([sql, value]): ColumnType => ({ sql, values: [], extremes: [value] }))

const scalars = [...numbers, ...strings, ...times, ...shapes]
const HAS_ARRAY =
  /^(boolean|\w*int|integer|real|float8|numeric|numeric\(12.*|text|varchar.*|char.*|mood|bytea|uuid|jsonb?|inet|date|time|timestamp(tz)?|int4range)$/

function arrayOf({ sql, values, random }: ColumnType): ColumnType {
  const array = (items: readonly string[]): string => `{${items.map(quoted).join()}}`
  const withNull = `{NULL,${quoted(values[0]!)}}`
  const some = (dice: Dice, length: number): string =>
    array(dice.list(length, () => random?.(dice) ?? dice.pick(values)))
  return {
    sql: `${sql}[]`,
    values: [array(values), '{}', ...(sql === 'mood' ? [] : [withNull])],
    random: (dice) => some(dice, dice.below(4)),
    ...(random && { large: (dice) => some(dice, 1200) }),
    extremes: { integer: ['{{1,2},{3,4}}', '[0:1]={1,2}'], mood: [withNull] }[sql] ?? [],
  }
}

export const postgresql: Dialect = {
  name: 'postgresql',
  product: 'postgresql-18',
  serverSettings: { fsync: 'off', jit: 'off', max_prepared_transactions: '2' },
  preamble: `
    ${['hstore', 'citext', 'ltree', 'vector', 'postgis'].map((name) => `CREATE EXTENSION ${name}`).join(';')};
    CREATE TYPE mood AS ENUM ('ok', 'a,b', 'it''s', '');
    CREATE TYPE pair AS (a int, b text);
    CREATE DOMAIN label AS varchar(30)`,
  types: [
    ...scalars,
    ...scalars.filter(({ sql }) => HAS_ARRAY.test(sql)).map(arrayOf),
    ...unmapped,
  ],
  literal: (_type, value) => `'${value.replaceAll("'", "''")}'`,
  print({ sql, print }, column, copyType) {
    if (print) return print(column)
    if (copyType === undefined) return `${column}::text`
    if (sql === 'hstore' && copyType.startsWith('json'))
      return `(SELECT coalesce(hstore(array_agg(key), array_agg(value)), '')::text
        FROM json_each_text(${column}::json) HAVING ${column} IS NOT NULL)`
    return `${column}::text::${sql}::text`
  },
  columnsOf: (table) => `SELECT attname, format_type(atttypid, atttypmod) FROM pg_attribute
    WHERE attrelid = to_regclass('${table}') AND attnum > 0 AND NOT attisdropped`,
  retype: (column, sql, using) =>
    using === undefined
      ? `ALTER ${column} TYPE ${sql}`
      : `ALTER ${column} DROP DEFAULT, ALTER ${column} TYPE ${sql} USING ${using}`,
  conversions: {
    integer: { to: 'text', using: "'#' || $", mayStop: ['jdbc', 'iceberg'] },
    bigint: { to: 'smallint', using: '$ % 1000', mayStop: [] },
    boolean: { to: 'integer', using: '$::int', mayStop: ['jdbc', 'iceberg'] },
    'numeric(12, 3)': { to: 'bigint', using: '$', mayStop: ['jdbc', 'iceberg'] },
    'varchar(20)': { to: 'integer', using: 'length($)', mayStop: ['iceberg'] },
    date: { to: 'timestamp', using: '$', mayStop: ['jdbc', 'iceberg'] },
    timestamp: { to: 'timestamptz', using: "$ AT TIME ZONE 'UTC+3'", mayStop: ['jdbc', 'iceberg'] },
  },
  dropKey: (table) => `DROP CONSTRAINT ${table}_pkey`,
  lastingStatements: [],
}
