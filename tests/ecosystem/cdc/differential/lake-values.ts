// Gives a value one spelling, whether a database prints it or DuckDB does.
import type { LakeValue } from '../../../harness/lake-reader.ts'
import type { ColumnType } from './dialect.ts'

type Spell = (text: string) => string

interface Spelling {
  readonly server: Spell
  readonly lake: Spell
}

const both = (spell: Spell): Spelling => ({ server: spell, lake: spell })
const same: Spell = (text) => text
const withoutZeros: Spell = (text) => text.replace(/(\.\d*?)0+(?!\d)/, '$1').replace(/\.(?!\d)/, '')
const truth: Spell = (text) => ({ true: '1', t: '1', false: '0', f: '0' })[text] ?? text
const float = (round: (value: number) => number): Spelling =>
  both((text) => (Object.is(round(Number(text)), -0) ? '-0' : `${round(Number(text))}`))
const bytesOf = (text: string): Buffer =>
  Buffer.from(
    text.replaceAll(/\\x(..)/g, (_, hex: string) => String.fromCharCode(parseInt(hex, 16))),
    'latin1',
  )
const hex: Spelling = {
  server: (text) => text.replace('\\x', '').toLowerCase(),
  lake: (text) => bytesOf(text).toString('hex'),
}
/** MySQL prints its `timestamp` without the offset. */
const time = both((text) => withoutZeros(text.replace(/ \(BC\)(.*)/, '$1 BC').replace('+00', '')))

/** Without white space. Integers keep all their digits. */
const parsedJson = both((text) =>
  text.replaceAll(/"(?:[^"\\]|\\.)*"|(\d+[.eE][\d.eE+-]*)|( )/gs, (token, fraction, space) =>
    space ? '' : fraction ? Number(token).toExponential() : token,
  ),
)

/** Types that are missing here, such as shapes, are nested structs or otherwise encoded. */
const SPELLINGS: readonly (readonly [RegExp, Spelling])[] = [
  [/^(boolean|bit\(1\))$/, both(truth)],
  [/^((tiny|small|medium|big)?int( unsigned)?|integer|oid|year)$/, both(same)],
  [/^(real|float)$/, float(Math.fround)],
  [/^(float8|double)$/, float(Number)],
  [/^(numeric|decimal)\(([12]?\d|30), \d\)$/, both(withoutZeros)],
  [/^money$/, both((text) => withoutZeros(text.replaceAll(/[$,]/g, '')))],
  [/^char\(\d+\)$/, both((text) => text.replace(/ +$/, ''))],
  [/^(\w*text|varchar\(\d+\)( CHAR.*)?|numeric|name|label|mood|(enum|set)\(.*)$/, both(same)],
  [/^(uuid|jsonb?|xml|ltree|cidr|macaddr8?|(int\d|num|date|ts)range)$/, both(same)],
  [/^(bytea|\w*blob|(var)?binary\(\d+\))$/, hex],
  [/^(date|(time|timestamp|datetime)(\(\d\))?|timestamptz)$/, time],
]

const itemOf = (sql: string): string => sql.replace(/\[\]$/, '')
const spellingOf = ({ sql, isParsedJson }: ColumnType): Spelling | undefined =>
  isParsedJson ? parsedJson : SPELLINGS.find(([pattern]) => pattern.test(itemOf(sql)))?.[1]

/** The times of Iceberg and Parquet are those of a day. Another one stops the sink. */
const BEYOND_A_DAY = /24:00|838:59|^-00:/

/** The types that can be compared in a lake, with the values that it can hold. */
export function lakeTypes(types: readonly ColumnType[]): ColumnType[] {
  return types.filter(spellingOf).map((type) => ({
    ...type,
    values: type.values.filter((text) => !type.sql.startsWith('time') || !BEYOND_A_DAY.test(text)),
  }))
}

/** Spells the server's text. Only PostgreSQL has arrays. */
export function spellServerValue(type: ColumnType, text: string): string {
  const { server } = spellingOf(type)!
  if (type.sql === itemOf(type.sql)) return server(text)
  const items = Array.from(text.matchAll(/"((?:[^"\\]|\\.)*)"|[^{},]+/gs), ([word, quoted]) =>
    word === 'NULL' ? null : server(quoted?.replaceAll(/\\(.)/gs, '$1') ?? word),
  )
  return JSON.stringify(items)
}

export function spellLakeValue(type: ColumnType, value: LakeValue): string | null {
  if (value === null) return null
  if (typeof value !== 'object') return spellingOf(type)!.lake(String(value))
  const items = Array.isArray(value) ? value.map((item) => spellLakeValue(type, item)) : value
  return JSON.stringify(items)
}
