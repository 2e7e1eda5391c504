// npm run nightly [-- JOB… | --list]: the checks that take hours. Small faults in the packages, new
// seeds for the simulator, and all suites at full length. The nightly workflow runs each job on a
// machine of its own, for at most six hours.
import { basename } from 'node:path'
import { parseArgs } from 'node:util'

import { EXCUSED_AT_NIGHT } from '../tests/exclusions.ts'
import { suites } from '../tests/suites.ts'
import { cores, sampledPackages } from './mutate/packages.ts'
import { runSteps } from './steps.ts'
import type { Step } from './steps.ts'

/** Each night has its own seeds. A failing one is printed with the command that runs it again. */
const seed = Math.floor(Date.now() / 1000)
const suiteNames = suites.map(({ name }) => name)
const excuses = EXCUSED_AT_NIGHT.map((name) => `--excuse ${name}`).join(' ')
const QUORUM_TEST = 'packages/server/raft/src/raft-cluster.test.ts'
const FAIRNESS_TEST = 'packages/server/broker/test/load/one-client.slow.test.ts'
const DELIVERY_TESTS = 'tests/e2e/delivery/stress/*.test.ts'

const jobs: readonly Step[] = [
  job('invariants', 'scripts/mutate.ts --rules'),
  ...cores.map((core) => job(`mutants-${basename(core)}`, `scripts/mutate.ts ${core} --limit 0.1`)),
  ...shards(
    'mutants',
    4,
    sampledPackages,
    `scripts/mutate.ts --sample 20 --seed ${seed} --limit 0.5`,
  ),
  job('mutants-of-ci', 'scripts/mutate.ts --smoke --strict'),
  job('simulator', `scripts/sim.ts --seed ${seed} --seeds 20000 --seconds 7200 --jobs 2`),
  job(
    'cluster-simulator',
    `scripts/sim.ts cluster --seed ${seed + 20_000} --seeds 10000 --seconds 14400 --jobs 2`,
  ),
  job(
    'windows-simulator',
    `scripts/sim.ts --windows --seed ${seed} --seeds 2000 --seconds 3600 --jobs 2`,
  ),
  job('quorum', `--test ${QUORUM_TEST}`, 'RAFT_SEEDS=1000'),
  job('fairness', `--test ${FAIRNESS_TEST}`, 'LOAD_PARTITIONS=20000'),
  job('delivery', `--test --test-skip-pattern=close: ${DELIVERY_TESTS}`, 'DELIVERY_FORM=full'),
  job('leaks', `--test --test-name-pattern=close: ${DELIVERY_TESTS}`, 'DELIVERY_FORM=full'),
  job('known-bugs', 'scripts/sim-bugs.ts'),
  job(
    'sql-queries',
    '--test packages/analytics/streaming-sql/test/random-queries/random-queries.nightly.test.ts',
  ),
  job('confluent-client', '--test bench/src/clients/confluent.nightly.test.ts'),
  job('platform-backup', '--test tests/e2e/platform-backup.nightly.test.ts'),
  job('packages', 'scripts/pack-check.ts'),
  job('release', 'scripts/release-check.ts'),
  ...shards('suites', 16, suiteNames, `tests/main.ts --nightly ${excuses}`),
  ...shards('suites-three-nodes', 4, suiteNames, `tests/main.ts --nodes 3 ${excuses}`),
]

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { list: { type: 'boolean', default: false } },
})
const names = jobs.map(([name]) => name)
const unknown = positionals.filter((name) => !names.includes(name))
if (unknown.length > 0) {
  console.error(`no such job: ${unknown.join(', ')}; --list shows them`)
  process.exitCode = 2
} else if (values.list) {
  console.log(JSON.stringify(names))
} else {
  const chosen = jobs.filter(([name]) => positionals.length === 0 || positionals.includes(name))
  if ((await runSteps(chosen)).length > 0) process.exitCode = 1
}

/** Runs Node with these arguments, and with variables such as `NAME=value`. */
function job(name: string, args: string, ...variables: string[]): Step {
  return [name, 'env', [...variables, process.execPath, ...args.split(' ')]]
}

/** Deals the items out to `count` jobs. Each job gets its items as further arguments. */
function shards(name: string, count: number, items: readonly string[], args: string): Step[] {
  return [...Map.groupBy(items, (_item, index) => index % count)].map(([shard, share]) =>
    job(`${name}-${shard + 1}`, [args, ...share].join(' ')),
  )
}
