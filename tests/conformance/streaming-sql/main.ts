// Runs some of ksqlDB's cases or of the tutorials, and prints each difference:
//
//   KSQLDB_SOURCE=checkout node tests/conformance/streaming-sql/main.ts [FILE…] [--name PART]
//   KSQLDB_SOURCE=checkout node tests/conformance/streaming-sql/main.ts --scripts
//   KAFKA_TUTORIALS=checkout node tests/conformance/streaming-sql/main.ts --tutorials [FILE…]
//
// FILE is the name of a file without `.json`, and may have `*`. `--only results` or `--only
// refusals` selects those, `--sql` also prints the statements, and `--count` only counts by file.
import { matchesGlob } from 'node:path'
import { parseArgs } from 'node:util'
import { readCases, readTutorials, shippedFunctions } from './cases.ts'
import { describeCount, describeFailure, runCases, selectCases } from './results.ts'
import { runScripts } from './scripts.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    name: { type: 'string', default: '' },
    only: { type: 'string' },
    sql: { type: 'boolean', default: false },
    count: { type: 'boolean', default: false },
    scripts: { type: 'boolean', default: false },
    tutorials: { type: 'boolean', default: false },
  },
})
const variable = values.tutorials ? 'KAFKA_TUTORIALS' : 'KSQLDB_SOURCE'
const checkout = process.env[variable]
if (checkout === undefined) throw new Error(`Set ${variable} to the folder of the checkout`)

const isWanted = (file: string): boolean =>
  positionals.length === 0 || positionals.some((pattern) => matchesGlob(file, pattern))
const cases = values.tutorials
  ? readTutorials(checkout).filter(({ file }) => isWanted(file))
  : selectCases(readCases(checkout, isWanted), shippedFunctions(checkout))
const results = values.scripts
  ? await runScripts(checkout)
  : await runCases(
      cases.filter(({ name, runs }) => {
        const kind = runs[0]?.expectedException === undefined ? 'results' : 'refusals'
        return name.includes(values.name) && kind === (values.only ?? kind)
      }),
    )

const failed = results.filter(({ failure }) => failure !== undefined)
if (values.count)
  for (const [file, ofFile] of Map.groupBy(failed, (result) => result.file)) {
    const refusals = ofFile.filter(({ isRefusal }) => isRefusal).length
    console.log(`${file}: ${ofFile.length - refusals} with results and ${refusals} refusals fail`)
  }
else
  for (const result of failed) {
    console.log(`${describeFailure(result)}\n  ${result.failure?.kind}: ${result.failure?.detail}`)
    if (values.sql) console.log(result.runs[0]?.statements.join('\n').replaceAll(/^/gm, '  > '))
  }
const [refusals, others] = [true, false].map((wanted) =>
  results.filter(({ isRefusal }) => isRefusal === wanted),
)
console.log(
  `${describeCount(others!, 'cases with results')}; ${describeCount(refusals!, 'refusals')}`,
)
process.exitCode = failed.length === 0 ? 0 : 1
