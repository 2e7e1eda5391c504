// The cells in which a value does not arrive. A cell that is listed here must have this outcome,
// and all others must give the value. The first entry that covers a cell counts.

export type Exception = {
  readonly why: string
  readonly topics?: RegExp
  readonly writers?: readonly string[]
  /** Without it, the entry is about the writers. */
  readonly readers?: readonly string[]
  /** For `field text`. With it, an error must name the field. */
  readonly values?: RegExp
} & ({ readonly error: RegExp } | { readonly becomes: RegExp })

const PROGRAMS = ['serde', 'zod', 'valibot', 'streams', 'testing']
const NOT_FINITE = /^ratio (NaN|-Infinity)$/
const MICROSECONDS = /^placed .*\.\d{6}Z$/
const IN_MILLISECONDS = /^(1969-12-31T23:59:59\.999|9999-12-31T23:59:59)Z$/
const LONG_DECIMAL = /^wide -1234/
const AS_DOUBLE = /^-12345678901234567000$/

export const EXCEPTIONS: readonly Exception[] = [
  {
    why: 'An integer is never cut',
    values: /^(small (2147483648|1\.5)|big 9223372036854775808)$/,
    error: /32-bit|64.bit|INTEGER|whole number/,
  },
  {
    why: 'A decimal is never rounded',
    values: /^price (0\.105|10000000)$/,
    error: /at most \d digits|DECIMAL\(9, 2\)/,
  },
  { why: 'February has no 30th', values: /2026-02-30/, error: /ISO 8601/ },
  {
    why: "Zod's numbers are finite",
    writers: ['zod'],
    values: NOT_FINITE,
    error: /expected number/,
  },
  {
    why: 'The same for its readers',
    readers: ['zod'],
    values: NOT_FINITE,
    error: /expected number/,
  },
  {
    why: 'And for Streams with such a serde',
    topics: /^json_zod/,
    readers: ['streams'],
    values: NOT_FINITE,
    error: /expected number/,
  },
  {
    why: 'NaN is no number for Valibot',
    writers: ['valibot'],
    values: /NaN/,
    error: /Expected number/,
  },
  {
    why: 'The same for its readers',
    readers: ['valibot'],
    values: /NaN/,
    error: /Expected number/,
  },
  {
    why: 'A number of JSON Schema is finite',
    topics: /^jsonschema_(table|zod|valibot)/,
    values: NOT_FINITE,
    error: /number|anyOf|JSON cannot represent/,
  },
  {
    why: 'JSON.stringify would write null',
    topics: /^(json|connect)_table/,
    writers: ['serde', 'testing'],
    values: NOT_FINITE,
    error: /convert it first/,
  },
  {
    why: 'A table or a file of Parquet needs a schema',
    topics: /^json_/,
    readers: ['jdbc', 'parquet'],
    error: /schema\.content/,
  },
  {
    why: "PostgreSQL's text has no NUL",
    readers: ['jdbc'],
    values: /^note a.b$/,
    error: /U\+0000.*as bytes/,
  },
  {
    why: 'Connect does not round a number to a double',
    topics: /^jsonschema_table/,
    readers: ['jdbc', 'parquet', 'iceberg'],
    values: LONG_DECIMAL,
    error: /rounding\.enabled/,
  },
  {
    why: "Connect's Timestamp has milliseconds",
    topics: /^protobuf_table/,
    readers: ['jdbc', 'parquet', 'iceberg'],
    values: MICROSECONDS,
    error: /time\.precision\.mode/,
  },

  {
    why: 'SQL and Connect write these as strings, which their schemas forbid',
    topics: /^jsonschema_(sql|capture)/,
    readers: ['serde', 'streams'],
    values: NOT_FINITE,
    error: /must (match|be number)/,
  },
  {
    why: 'The test broker gives all records of a topic, or the first error',
    topics: /^jsonschema_(sql|capture)/,
    readers: ['testing'],
    error: /key_ratio: must (match|be number)/i,
  },

  {
    why: 'Without a schema, the first numbers make a column a double',
    topics: /^json_/,
    readers: ['iceberg'],
    values: NOT_FINITE,
    error: /double.*Cast/,
  },
  {
    why: 'The same for a long number',
    topics: /^json_(table|sql)/,
    readers: ['iceberg'],
    values: LONG_DECIMAL,
    error: /double.*Cast/,
  },

  {
    why: 'A TIMESTAMP has milliseconds, and a key is never rounded',
    readers: ['sql'],
    values: MICROSECONDS,
    error: /declare a STRING/,
  },
  {
    why: "The same for the column of Protobuf's Timestamp",
    topics: /^protobuf_table/,
    readers: ['inferred'],
    values: MICROSECONDS,
    error: /declare a STRING/,
  },
  {
    why: "And for the DOUBLE of JSON Schema's number",
    topics: /^jsonschema_table/,
    readers: ['inferred'],
    values: LONG_DECIMAL,
    error: /declare a DECIMAL/,
  },

  // Here a reader's type shows fewer digits. A program writes them again, and DuckDB's query warns.
  {
    why: "The Date for Protobuf's Timestamp has milliseconds",
    topics: /^protobuf_table/,
    readers: PROGRAMS,
    values: MICROSECONDS,
    becomes: IN_MILLISECONDS,
  },
  {
    why: "So does a validator's Date",
    topics: /^jsonschema_(zod|valibot)/,
    readers: ['zod', 'valibot', 'streams', 'testing'],
    values: MICROSECONDS,
    becomes: IN_MILLISECONDS,
  },
  {
    why: 'The same without a registry',
    topics: /^json_zod/,
    readers: ['zod', 'streams'],
    values: MICROSECONDS,
    becomes: IN_MILLISECONDS,
  },
  {
    why: 'A program gets a number of JSON as a double',
    topics: /^json(schema)?_(table|sql)/,
    readers: PROGRAMS,
    values: LONG_DECIMAL,
    becomes: AS_DOUBLE,
  },
  {
    why: 'So does DuckDB in plain JSON, where only the key is text',
    topics: /^json_(table|sql)/,
    readers: ['duckdb'],
    values: LONG_DECIMAL,
    becomes: /^-12345678901234567(000|890\.123456789012345678)$/,
  },
  {
    why: 'And with a schema, unless that declares a decimal',
    topics: /^jsonschema_table/,
    readers: ['duckdb'],
    values: LONG_DECIMAL,
    becomes: AS_DOUBLE,
  },
]
