// node scripts/sql-reference.ts [--check]: writes docs/reference/sql-functions.md from the
// definitions of the functions.
import { readFileSync, writeFileSync } from 'node:fs'

import { BUILT_IN_FUNCTIONS } from '../packages/analytics/streaming-sql/src/functions/built-in.ts'
import type { SqlFunction } from '../packages/analytics/streaming-sql/src/functions/definition.ts'
import { scalarFamilies } from '../packages/analytics/streaming-sql/src/functions/scalar/scalar-functions.ts'
import { createNodeWorld } from '../packages/foundation/node-runtime/src/index.ts'
import { root } from './command.ts'

const PATH = 'docs/reference/sql-functions.md'

const INTRODUCTION = `# The functions of streaming SQL

\`node scripts/sql-reference.ts\` writes this page. \`DESCRIBE FUNCTION name;\` shows the same.

- A single letter stands for any type, and \`...\` for any number of arguments. \`UNIT\` is one of
  MILLISECONDS, SECONDS, MINUTES, HOURS and DAYS, without quotes.
- If an argument of a scalar function is NULL, so is the result, unless its type has a \`?\`.
- If a function cannot handle the values of a row, its result is NULL, and the query counts the
  error. A constant pattern, path or zone that is wrong rejects the statement; in ksqlDB each row
  gets NULL.
- A function makes at most 1,000,000 items, or 16,777,216 characters or bytes.`

const REMARKS: Readonly<Record<string, string>> = {
  Numbers: `As in ksqlDB, rounding a DECIMAL adds no digit to its type. So 9.9 as a DECIMAL(2, 1) rounds to a
value that its column cannot hold: cast it to a wider type first.`,
  'Regular expressions': `Patterns have Java's syntax, without \`&&\`, nested classes, \`\\h\`, \`\\R\` and the flag \`x\`. They run in
linear time. Those with lookaround, back references, possessive quantifiers or classes such as
\`\\p{Digit}\` cannot: they cost about 0.2 ms more for each value, and fail after 250 ms.`,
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
const text = `${[INTRODUCTION, ...sections].join('\n\n')}\n`

if (!process.argv.includes('--check')) writeFileSync(root + PATH, text)
else if (readFileSync(root + PATH, 'utf8') !== text) {
  console.error(`${PATH} is not what the sources say: run node scripts/sql-reference.ts`)
  process.exitCode = 1
}
