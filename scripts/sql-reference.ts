// node scripts/sql-reference.ts [--check]: writes the reference of streaming SQL's functions and
// settings from their definitions.
import { readFileSync, writeFileSync } from 'node:fs'

import { SETTINGS } from '../packages/analytics/streaming-sql/src/catalog/settings.ts'
import { BUILT_IN_FUNCTIONS } from '../packages/analytics/streaming-sql/src/functions/built-in.ts'
import type { SqlFunction } from '../packages/analytics/streaming-sql/src/functions/definition.ts'
import { scalarFamilies } from '../packages/analytics/streaming-sql/src/functions/scalar/scalar-functions.ts'
import { createNodeWorld } from '../packages/foundation/node-runtime/src/index.ts'
import { root } from './command.ts'

const INTRODUCTION = `# The functions of streaming SQL

\`node scripts/sql-reference.ts\` writes this page. \`DESCRIBE FUNCTION name;\` shows the same.

- A single letter stands for any type, and \`...\` for any number of arguments. \`UNIT\` is one of
  MILLISECONDS, SECONDS, MINUTES, HOURS and DAYS, without quotes.
- If an argument of a scalar function is NULL, so is the result, unless its type has a \`?\`.
- If a function cannot handle the values of a row, its result is NULL, and the query counts the
  error. A constant pattern, path or zone that is wrong rejects the statement; in ksqlDB each row
  gets NULL.
- A function makes at most 1,000,000 items, or 16,777,216 characters or bytes.`

const SETTINGS_INTRODUCTION = `# The settings of streaming SQL

\`node scripts/sql-reference.ts\` writes this page. \`SHOW PROPERTIES;\` shows the current values.

\`SET 'name' = 'value';\` changes a setting for the session, and \`ALTER SYSTEM\` for all sessions that
do not set it. A persistent query keeps the settings with which it was created. Any other name or
value is an error, also if ksqlDB has it.

Those that are marked as of Streams are passed to [Streams](streams-config.md), and may have
\`ksql.streams.\` before their name. \`cache.max.bytes.buffering\` is read as
\`statestore.cache.max.bytes\`.`

const REMARKS: Readonly<Record<string, string>> = {
  Numbers: `As in ksqlDB, rounding a DECIMAL adds no digit to its type. So 9.9 as a DECIMAL(2, 1) rounds to a
value that its column cannot hold: cast it to a wider type first.`,
  'Regular expressions': `Patterns have [Java's syntax](regular-expressions.md), and run in linear time. Those with lookaround,
back references, possessive quantifiers, nested classes or properties such as \`\\p{IsLetter}\`
cannot: they cost about 0.2 ms more for each value, and fail their query after \`max.step.cpu.ms\`. That also holds for \`$\` on
a value that ends with a line break, and for the anchors of \`(?m)\` on one with \`\\r\`.`,
  'Dates and times': `Patterns are those of Java's DateTimeFormatter, such as \`'yyyy-MM-dd''T''HH:mm:ssXXX'\`, with English
names and weeks that start on Sunday. The letters \`B\`, \`g\`, \`p\` and \`v\` are not supported. Fields that
a pattern lacks are read as those of 1970-01-01 00:00, and two digits of a year as 2000 to 2099.

A zone is a name such as \`'Europe/Paris'\` or an offset such as \`'+02:00'\`. Without one it is UTC,
whatever the zone of the server. \`z\` knows the common abbreviations, and otherwise writes the offset.
It reads CST as Chicago's time and IST as India's.`,
  'The current time and random values':
    'A record that is processed again, for example after a failure, gets other values.',
  'Arrays and maps': 'A map keeps the order in which its entries were read or made.',
}

function section(title: string, functions: readonly SqlFunction[]): string {
  const rows = functions
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))
    .map(({ name, description, signatures }) => {
      const calls = Object.keys(signatures).map((signature) => `\`${name}${signature}\``)
      const meaning = description.replaceAll(/[|<*$]/g, '\\$&')
      return `| ${calls.join('<br>')} | ${meaning} |`
    })
  const table = ['| function | result |', '|---|---|', ...rows].join('\n')
  return [`## ${title}`, REMARKS[title], table].filter(Boolean).join('\n\n')
}

const byKind = Object.groupBy(BUILT_IN_FUNCTIONS.values(), ({ kind }) => kind)
const families = {
  Aggregates: byKind.AGGREGATE ?? [],
  'Table functions': byKind.TABLE ?? [],
  ...scalarFamilies(createNodeWorld()),
}
const sections = Object.entries(families).map(([title, functions]) => section(title, functions))
const settings = [...SETTINGS].map(([name, setting]) => {
  const initial = String(setting.initial ?? '') ? `\`${setting.initial}\`` : ''
  const meaning = `${setting.documentation}${setting.isOfStreams ? ' Of Streams.' : ''}`
  return `| \`${name}\` | ${setting.allowed} | ${initial} | ${meaning} |`
})
const table = ['| setting | values | default | meaning |', '|---|---|---|---|', ...settings]
const pages = {
  'docs/reference/sql-functions.md': [INTRODUCTION, ...sections],
  'docs/reference/sql-settings.md': [SETTINGS_INTRODUCTION, table.join('\n')],
}

for (const [path, parts] of Object.entries(pages)) {
  const text = `${parts.join('\n\n')}\n`
  if (!process.argv.includes('--check')) writeFileSync(root + path, text)
  else if (readFileSync(root + path, 'utf8') !== text) {
    console.error(`${path} is not what the sources say: run node scripts/sql-reference.ts`)
    process.exitCode = 1
  }
}
