import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runCase, parseExactly } from '../../../packages/connect/connect/test/data-cases.ts'
import type { DataCase } from '../../../packages/connect/connect/test/data-cases.ts'
import { explainDifference } from '../../../packages/connect/connect/test/known-differences.ts'
import {
  computeDigest,
  randomCase,
  recordedResults,
} from '../../../packages/connect/connect/test/random-cases.ts'
import { programsDir, kafkaJars } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import type { Suite } from '../../harness/suite.ts'

const CASES = 30_000
const RECORDED = 4000

export const connectData: Suite = {
  name: 'connect-data',
  title:
    "Connect's transforms, predicates and converters handle random cases as Apache Kafka's classes do on Java 25",
  ownNode: true,
  async run({ log }) {
    const cases = Array.from({ length: CASES }, (_, seed) => randomCase(seed))
    const flags = [
      ...CHEAP_JVM,
      '-Xmx512m',
      '-Duser.timezone=UTC',
      '-Duser.language=en',
      '-Duser.country=US',
    ]
    const stdin = cases.map((testCase) => `${JSON.stringify(testCase)}\n`).join('')
    const { stdout } = await mustRun(
      'java',
      [...flags, '-cp', `${await kafkaJars()}/*`, join(programsDir, 'java/DataCases.java')],
      {
        stdin,
        timeoutMs: 600_000,
      },
    )
    const lines = stdout.split('\n').filter((line) => line.startsWith('{'))
    const digests = lines.map((line) => computeDigest(parseExactly(line) as DataCase))
    const counts = new Map<string | undefined, number>()
    for (const [seed, given] of cases.entries()) {
      const ours = await runCase(given)
      const reason =
        computeDigest(ours) === digests[seed] ? 'equal' : explainDifference(given, ours)
      counts.set(reason, (counts.get(reason) ?? 0) + 1)
      log.check(`seed ${seed}`, reason !== undefined, () =>
        [JSON.stringify(given), lines[seed], JSON.stringify(ours)].join('\n'),
      )
    }
    log.note(
      `${CASES} cases, of which Apache Kafka rejects ${digests.filter((digest) => digest === 'error').length}`,
    )
    for (const [reason = 'unexplained', count] of counts) log.note(`${reason}: ${count}`)
    writeFileSync(
      recordedResults,
      digests
        .slice(0, RECORDED)
        .map((digest, seed) => digest + (seed % 20 === 19 ? '\n' : ' '))
        .join(''),
    )
  },
}
