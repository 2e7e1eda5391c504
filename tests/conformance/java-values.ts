import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  FIXED_CASES,
  randomCase,
  RECORDED_RESULTS,
  runCase,
} from '../../packages/foundation/values/test/java-cases.ts'
import { programsDir } from '../harness/artifacts.ts'
import { mustRun } from '../harness/children.ts'
import { CHEAP_JVM } from '../harness/nodes.ts'
import { condaPackage } from '../harness/servers/server.ts'
import type { Suite } from '../harness/suite.ts'

const CASES = 50_000
const RECORDED = 2000

export const javaValues: Suite = {
  name: 'java-values',
  title: 'decimals, zones, date patterns and regular expressions give the results of Java 21',
  ownNode: true,
  async run({ log }) {
    const cases = [...FIXED_CASES, ...Array.from({ length: CASES }, (_, seed) => randomCase(seed))]
    const { stdout } = await mustRun(
      join(await condaPackage('openjdk', '21.0.10'), 'lib/jvm/bin/java'),
      [...CHEAP_JVM, join(programsDir, 'java/JavaValues.java')],
      {
        stdin: cases.map((args) => `${args.map(encodeURIComponent).join(' ')}\n`).join(''),
        timeoutMs: 600_000,
      },
    )
    const results = stdout.split('\n').map(decodeURIComponent)
    const lines: string[] = []
    for (const [index, args] of cases.entries()) {
      const ours = runCase(args)
      if (ours === 'unsupported') continue
      const line = JSON.stringify([...args, results[index]])
      log.check(`case ${index}`, ours === results[index], () => `${line} ${JSON.stringify(ours)}`)
      lines.push(`${line}\n`)
    }
    const refused = cases.length - lines.length
    log.note(`${lines.length} cases compared, ${refused} refused as not supported`)
    log.check('at most 2 % are refused', refused < cases.length / 50)
    writeFileSync(RECORDED_RESULTS, lines.slice(0, RECORDED).join(''))
  },
}
