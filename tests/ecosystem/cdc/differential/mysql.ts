// The column types of MySQL 9 and MariaDB.
import { AWKWARD_STRINGS, split } from './dialect.ts'
import type { ColumnType, Dialect } from './dialect.ts'
import type { Dice } from './dice.ts'

const plain = (sql: string, values: string, more: Partial<ColumnType> = {}): ColumnType => ({
  sql,
  values: split(values),
  ...more,
})
const common = { isKey: true, isDefault: true }
const castTo = (type: string) => (column: string) => `CAST(${column} AS ${type})`
const hex = (column: string): string => `HEX(${column})`

function integers(sql: string, bits: number): ColumnType[] {
  const limit = 2n ** BigInt(bits - 1)
  const wider = bits < 64 ? 'bigint' : 'decimal(30, 0)'
  const signed = plain(sql, `7 | 0 | -1 | ${-limit} | ${limit - 1n}`, {
    random: (dice) => `${dice.integer(bits)}`,
    wider,
    ...common,
  })
  const large = [`${limit}`, `${2n * limit - 1n}`]
  const unsigned: ColumnType = {
    sql: `${sql} unsigned`,
    values: ['7', '0', ...(bits < 64 ? large : [])],
    random: (dice) => `${dice.integer(Math.min(bits, 63), 'unsigned')}`,
    extremes: bits < 64 ? [] : large,
    ...common,
  }
  return [signed, unsigned]
}

const numbers = [
  ...Object.entries({ tinyint: 8, smallint: 16, mediumint: 24, int: 32, bigint: 64 }).flatMap(
    ([sql, bits]) => integers(sql, bits),
  ),
  plain('boolean', '1 | 0', { extremes: ['2'], isDefault: true }),
  // The server prints only six digits of a FLOAT.
  plain('float', '1.1 | 0 | 16777216 | 3.40282e38 | 1e-45', {
    random: (dice) => `${dice.float(32)}`,
    print: castTo('double'),
    isDefault: true,
  }),
  plain('double', '0.1 | 0 | 1.7976931348623157e308 | 5e-324', {
    random: (dice) => `${dice.float(64)}`,
    isDefault: true,
  }),
  plain('decimal(12, 3)', '19.9 | 0 | -0.001 | 999999999.999', {
    random: (dice) => dice.decimal(9, 3),
    wider: 'decimal(20, 3)',
    ...common,
  }),
  plain('decimal(65, 30)', '1 | -1e-30', { random: (dice) => dice.decimal(35, 30) }),
  plain('decimal(20, 0)', '1 | -128 | 99999999999999999999', { isKey: true }),
  ...[1, 11, 64].map((length) =>
    plain(`bit(${length})`, `1 | 0 | ${'1'.repeat(length)}`, {
      random: (dice) => dice.digits(length, 2),
      literal: (value) => `b'${value}'`,
      print: castTo('unsigned'),
      ...common,
    }),
  ),
]

function string(sql: string, more: Partial<ColumnType> = {}): ColumnType {
  return { sql, values: [...AWKWARD_STRINGS, 'a\0b'], random: (dice) => dice.text(20), ...more }
}

function binary(sql: string, more: Partial<ColumnType> = {}): ColumnType {
  return plain(sql, '6162 | 00ff |  | 5c2700 | 20', {
    random: (dice) => dice.hex(dice.below(9)),
    literal: (value) => `x'${value}'`,
    print: hex,
    ...more,
  })
}

const largeText = (dice: Dice): string => dice.hex(40_000)

const strings = [
  string('char(20)', common),
  string('char(200)'),
  string('varchar(20)', { wider: 'varchar(300)', ...common }),
  string('varchar(300)'),
  string('tinytext'),
  string('text', { wider: 'longtext' }),
  string('mediumtext', { large: largeText }),
  string('longtext', { large: largeText }),
  ...Object.entries({ latin1: 'é€ÿ', utf16: '😀é', cp1251: 'Жук', sjis: '日本', gbk: '汉字' }).map(
    ([charset, text]) => plain(`varchar(20) CHARACTER SET ${charset}`, `${text} | abc | `),
  ),
  binary('binary(8)', common),
  binary('varbinary(8)', common),
  binary('tinyblob'),
  binary('blob'),
  binary('mediumblob', { large: largeText }),
  binary('longblob', { large: largeText }),
  plain("enum('ok', 'a,b', 'it''s', '2', '')", "ok | a,b | it's | 2 | ", common),
  plain("set('x', 'y', 'ž')", 'x,ž |  | y', common),
  plain('json', '{"b": 1, "a": 1.0, "": []} | null | "" | 18446744073709551615 | [1e300, -0.5]', {
    random: (dice) => JSON.stringify({ [dice.text(5)]: [dice.text(9), dice.below(1e12)] }),
    large: (dice) => JSON.stringify([largeText(dice)]),
    isParsedJson: true,
  }),
]

const DATES =
  '2024-02-29 12:34:56.789 | 1970-01-01 | 1969-12-31 23:59:59.4 | 1582-10-10 | 0001-01-01'
const instants = { print: castTo('datetime(6)'), ...common }

const times = [
  plain('date', '2024-02-29 | 1970-01-01 | 1582-10-10 | 0001-01-01 | 9999-12-31', {
    random: (dice) => dice.timestamp(1000, 9999).slice(0, 10),
    extremes: split('0000-00-00 | 2024-00-15'),
    ...common,
  }),
  ...[0, 3, 6].flatMap((digits) => [
    plain(`datetime(${digits})`, DATES, {
      random: (dice) => dice.timestamp(1000, 9999),
      extremes: digits === 0 ? ['0000-00-00 00:00:00'] : [],
      ...instants,
    }),
    plain(`timestamp(${digits})`, '2024-02-29 12:34:56.789 | 1970-01-01 00:00:01 | 2038-01-19', {
      random: (dice) => dice.timestamp(1971, 2038),
      extremes: digits === 0 ? ['0000-00-00 00:00:00'] : [],
      ...instants,
    }),
    plain(`time(${digits})`, '12:34:56.789 | 00:00:00 | -00:00:01.25 | 838:59:59 | -838:59:59', {
      random: (dice) => dice.time(),
      print: castTo('time(6)'),
      ...common,
    }),
  ]),
  plain('year', '2024 | 1901 | 2155 | 0000', { print: castTo('unsigned'), ...common }),
]

const POLYGON = '((0 0,1 1,2 0,0 0))'

const shapes = [
  ...Object.entries({
    geometry: `POINT(1 2) | POLYGON${POLYGON} | 4326;LINESTRING(10 20,30 40)`,
    point: 'POINT(1.5 -2) | POINT(0 0) | 4326;POINT(50 14)',
    linestring: 'LINESTRING(0 0,1.5 2)',
    polygon: `POLYGON${POLYGON}`,
    multipoint: 'MULTIPOINT(0 0,1 2)',
    multilinestring: 'MULTILINESTRING((0 0,1 2))',
    multipolygon: `MULTIPOLYGON(${POLYGON})`,
    geometrycollection: 'GEOMETRYCOLLECTION(POINT(1 2)) | GEOMETRYCOLLECTION EMPTY',
  }).map(([sql, values]) =>
    plain(sql, values, {
      literal(value) {
        const [text, srid = '0'] = value.split(';').reverse()
        return `ST_GeomFromText('${text}', ${srid})`
      },
      print: hex,
    }),
  ),
  plain('vector(3)', '[1,2.5,-0.1] | [0,0,0] | [1]', {
    literal: (value) => `STRING_TO_VECTOR('${value}')`,
    print: hex,
  }),
]

export const mysql: Dialect = {
  name: 'mysql',
  product: 'mysql',
  serverSettings: {
    sync_binlog: '0',
    innodb_flush_log_at_trx_commit: '2',
    innodb_doublewrite: 'OFF',
    performance_schema: 'OFF',
    // It allows dates with zeros.
    sql_mode: 'STRICT_TRANS_TABLES',
  },
  preamble: 'DO 0',
  types: [...numbers, ...strings, ...times, ...shapes],
  literal: ({ literal }, value) =>
    literal?.(value) ?? `'${value.replace(/['\\]/g, '$&$&').replaceAll('\0', '\\0')}'`,
  print: ({ print }, column) => `CAST(${print?.(column) ?? column} AS char)`,
  columnsOf: (table) => `SELECT column_name, column_type FROM information_schema.columns
    WHERE table_schema = DATABASE() AND table_name = '${table}'`,
  retype: (column, sql) => `MODIFY ${column} ${sql}`,
  conversions: {
    int: { to: 'varchar(20)', mayStop: ['jdbc', 'iceberg'] },
    smallint: { to: 'double', mayStop: ['iceberg'] },
    'decimal(12, 3)': { to: 'bigint', mayStop: ['jdbc', 'iceberg'] },
    date: { to: 'datetime(6)', mayStop: ['jdbc', 'iceberg'] },
    'datetime(6)': { to: 'datetime(0)', mayStop: [] },
    tinytext: { to: 'blob', mayStop: ['jdbc', 'iceberg'] },
  },
  dropKey: () => 'DROP PRIMARY KEY',
  lastingStatements: [
    'CREATE TEMPORARY TABLE lasting (id int) ENGINE = MyISAM',
    'INSERT INTO lasting VALUES (1)',
    'DROP TEMPORARY TABLE lasting',
  ],
}

export const mariadb: Dialect = {
  ...mysql,
  name: 'mariadb',
  product: 'mariadb',
  types: [
    ...mysql.types.filter(({ sql }) => !sql.startsWith('vector')),
    plain(
      'uuid',
      '123e4567-e89b-12d3-a456-426614174000 | 00000000-0000-0000-0000-000000000000',
      common,
    ),
  ],
}
