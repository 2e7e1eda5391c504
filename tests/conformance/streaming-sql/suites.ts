import type { Suite, Transcript } from '../../harness/suite.ts'
import { hasCases, readCases, readTutorials, shippedFunctions } from './cases.ts'
import { groupByCause } from './causes.ts'
import { describeCount, describeFailure, runCases, selectCases } from './results.ts'
import type { Result } from './results.ts'
import { runScripts } from './scripts.ts'

const LEAST_SHARE = 0.95

function report(log: Transcript, what: string, results: readonly Result[]): void {
  const refusals = results.filter(({ isRefusal }) => isRefusal)
  const others = results.filter(({ isRefusal }) => !isRefusal)
  const counts = [describeCount(others, 'cases with results'), describeCount(refusals, 'refusals')]
  log.note(`${what}: ${counts.join('; ')}`)
  const passed = others.filter(({ failure }) => failure === undefined).length
  log.check(`95 % of the ${what} pass`, passed > 0 && passed >= LEAST_SHARE * others.length)
  for (const { reason, results: group, isExplained } of groupByCause(results)) {
    log.note([`${group.length}: ${reason}`, ...group.map(describeFailure)].join('\n    '))
    log.check(reason, isExplained, () => group.map(describeDetail).join('\n'))
  }
}

const describeDetail = (result: Result): string =>
  `${describeFailure(result)}: ${result.failure?.detail}`

export const ksqlCases: Suite = {
  name: 'ksqldb-cases',
  title: "ksqlDB's own cases on our streaming SQL (KSQLDB_SOURCE names a checkout of ksqlDB)",
  ownNode: true,
  async run({ log }) {
    const checkout = process.env['KSQLDB_SOURCE']
    if (checkout === undefined || !hasCases(checkout))
      return log.skip('set KSQLDB_SOURCE to a checkout of https://github.com/confluentinc/ksql')
    const cases = selectCases(readCases(checkout), shippedFunctions(checkout))
    report(log, 'query validation cases', await runCases(cases))
    report(log, 'tests in .sql files', await runScripts(checkout))
  },
}

export const ksqlTutorials: Suite = {
  name: 'ksqldb-tutorials',
  title: "Confluent's tutorials give their expected output (KAFKA_TUTORIALS names their checkout)",
  ownNode: true,
  async run({ log }) {
    const checkout = process.env['KAFKA_TUTORIALS']
    if (checkout === undefined)
      return log.skip(
        'set KAFKA_TUTORIALS to a checkout of https://github.com/confluentinc/kafka-tutorials',
      )
    const results = await runCases(readTutorials(checkout))
    log.note(describeCount(results, 'tutorials'))
    log.check('the checkout has tutorials', results.length > 0)
    for (const result of results)
      log.check(result.file, result.failure === undefined, () => describeDetail(result))
  },
}
