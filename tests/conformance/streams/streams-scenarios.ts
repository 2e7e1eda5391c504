// The same small applications on Java's TopologyTestDriver and on ours.
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generate } from '../../../packages/clients/streams/test/scenarios/generator.ts'
import { run as runScenario } from '../../../packages/clients/streams/test/scenarios/run.ts'
import {
  comparable,
  digestOf,
  RECORDING,
} from '../../../packages/clients/streams/test/scenarios/scenario.ts'
import type { Outcome } from '../../../packages/clients/streams/test/scenarios/scenario.ts'
import { streamsDriverClassPath } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'

const BATCH = 500

export const streamsScenarios: Suite = {
  name: 'streams-scenarios',
  title:
    "Random topologies and inputs: records, changelogs, stores, topics and descriptions equal those of Java's TopologyTestDriver",
  ownNode: true,
  async run({ log, nightly }) {
    const [first = 1, last = first] = (
      process.env['STREAMS_SEEDS'] ?? (nightly ? '1-5500' : '1-400')
    )
      .split('-')
      .map(Number)
    const equal: string[] = []
    const rejected: number[] = []
    let records = 0
    for (let from = first; from <= last; from += BATCH) {
      const seeds = Array.from(
        { length: Math.min(BATCH, last - from + 1) },
        (_, index) => from + index,
      )
      for (const [index, java] of (await javaOutcomes(seeds)).entries()) {
        const seed = from + index
        const ours = runScenario(generate(seed))
        if (digestOf(ours) === digestOf(java)) {
          equal.push(`${seed} ${digestOf(java)}\n`)
          records += java.output.length
        } else if (isJavaDefect(seed, java)) rejected.push(seed)
        else
          log.check(
            `seed ${seed}`,
            false,
            `${firstDifference(java, ours)}\n${JSON.stringify(generate(seed))}`,
          )
      }
    }
    log.check('nearly all scenarios were compared', equal.length >= 0.98 * (last - first + 1))
    log.note(
      `${equal.length} scenarios with ${records} records are equal; Java fails on the valid seeds [${rejected.join(', ')}]`,
    )
    if (process.env['STREAMS_RECORD'] !== undefined) writeFileSync(RECORDING, equal.join(''))
  },
}

async function javaOutcomes(seeds: readonly number[]): Promise<Outcome[]> {
  // Java's driver flushes RocksDB after each record, which takes many times longer on a disk.
  using folder = mkdtempDisposableSync(
    join(existsSync('/dev/shm') ? '/dev/shm' : tmpdir(), 'samsa-scenarios-'),
  )
  const [input, output] = [join(folder.path, 'scenarios'), join(folder.path, 'outcomes')]
  writeFileSync(input, seeds.map((seed) => JSON.stringify(generate(seed))).join('\n'))
  const flags = [
    '-XX:TieredStopAtLevel=1',
    '-XX:+UseSerialGC',
    '-Xmx400m',
    '-cp',
    await streamsDriverClassPath(),
  ]
  await mustRun('java', [...flags, 'Scenarios', input, output, folder.path], {
    timeoutMs: 1_800_000,
  })
  return readFileSync(output, 'utf8')
    .trim()
    .split('\n')
    .map((line): Outcome => JSON.parse(line))
}

/**
 * Valid topologies that Java cannot build: its optimizer loses a node, or it takes a windowed
 * cogroup for a versioned table.
 */
function isJavaDefect(seed: number, { error }: Outcome): boolean {
  const message = error?.message ?? ''
  const hasWindowedCogroup = JSON.stringify(generate(seed)).includes('"tag:R"],["window"')
  return (
    message.startsWith('Found a null keyChangingChild') ||
    (hasWindowedCogroup && message.includes('inherited from upstream'))
  )
}

function firstDifference(java: Outcome, ours: Outcome): string {
  const [expected, found] = [comparable(java), comparable(ours)]
  const at = [...expected, undefined].findIndex((line, index) => line !== found[index])
  return `Java has ${expected[at]}, Samsa has ${found[at]}`
}
