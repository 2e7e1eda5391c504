import { basename, dirname } from 'node:path'

import { testGroups } from '../../tests/conformance/apache-tests/classes.ts'
import { EXCUSED_AT_NIGHT, whyNotOnThree } from '../../tests/exclusions.ts'
import { suites } from '../../tests/suites.ts'
import { CORES, sampledPackages } from '../mutate/packages.ts'
import { packageFolder, packageFolders } from '../workspace.ts'

export interface Job {
  readonly name: string
  /** The workflow runs each shard on a machine of its own, for at most six hours. */
  readonly shard: string
  /** For Node. */
  readonly args: readonly string[]
  readonly variables: Readonly<Record<string, string>>
  /** How often it must pass in a row. A stop loses only the last run. */
  readonly runs: number
}

/** Each night has its own seeds. A failing one is printed with the command that runs it again. */
const seed = Math.floor(Date.now() / 1000)
/** It takes two hours, so it has a shard of its own. */
const SOAK = 'cluster-soak'
/** It takes many hours, so each of its groups is a job. */
const APACHE_TESTS = 'apache-tests'
/** Each run of these suites has new seeds. */
const RUNS: Readonly<Record<string, number>> = { chaos: 8, 'random-jobs': 5 }
/** Other clients' own tests. These suites run a test on Apache Kafka only if it fails on Samsa. */
const OTHERS_TESTS = /^(librdkafka|sarama|franz-go|kafka-go)-tests/
const suiteNames = suites
  .map(({ name }) => name)
  .filter((name) => name !== SOAK && name !== APACHE_TESTS)
const QUORUM_TEST = 'packages/server/raft/src/raft-cluster.slow.test.ts'
/** These reach the code of worker threads, which a tarball has in bundles of their own. */
const WITH_WORKERS = [
  'compaction-coordinators',
  'compaction-large',
  'self-healing',
  'tiered',
  'platform',
  'real-input',
  'guide-backup',
  'guide-gateway',
  'guide-streaming-sql',
  'tools-records',
]
const FAIRNESS_TEST = 'packages/server/broker/test/load/one-client.slow.test.ts'
const DELIVERY_TESTS = 'tests/e2e/delivery/stress/*.test.ts'

export const jobs: readonly Job[] = [
  // Together they take hours, and a stop loses the job that runs.
  ...Array.from(new Set(packageFolders.values().map(dirname)), (group) => ({
    ...job(`invariants:${basename(group)}`, `scripts/mutate.ts --rules ${group}`),
    shard: 'invariants',
  })),
  ...Object.entries(CORES).flatMap(([core, parts]) => allMutants(core, parts)),
  // The limit holds for the sum of a job's packages, since 20 faults are few.
  ...Array.from(
    Map.groupBy(sampledPackages, (_folder, index) => index % 4),
    ([shard, folders]) =>
      job(
        `mutants-${shard + 1}`,
        `scripts/mutate.ts --sample 20 --seed ${seed} --limit 0.5 ${folders.join(' ')}`,
      ),
  ),
  job('mutants-of-ci', 'scripts/mutate.ts --smoke --strict'),
  ...simulation('simulator', '', 4, 0),
  ...simulation('cluster-simulator', 'cluster ', 4, 4),
  ...simulation('windows-simulator', '--windows ', 1, 8),
  job('properties', `scripts/test.ts --all --seed=${seed}`),
  job('kept-seeds', '--test scripts/sim/kept-seeds.slow.test.ts', 'KEPT_SEEDS=all'),
  job('quorum', `--test ${QUORUM_TEST}`, 'RAFT_SEEDS=1000'),
  job('fairness', `--test ${FAIRNESS_TEST}`, 'LOAD_PARTITIONS=20000'),
  job('delivery', `--test --test-skip-pattern=close: ${DELIVERY_TESTS}`, 'DELIVERY_FORM=full'),
  job('leaks', `--test --test-name-pattern=close: ${DELIVERY_TESTS}`, 'DELIVERY_FORM=full'),
  job('outages', '--test tests/e2e/outages/outages.slow.test.ts', 'DELIVERY_FORM=full'),
  job('known-bugs', 'scripts/sim-bugs.ts'),
  job(
    'sql-queries',
    '--test packages/analytics/streaming-sql/test/random-queries/random-queries.nightly.test.ts',
  ),
  job('confluent-client', '--test bench/src/clients/confluent.nightly.test.ts'),
  job('platform-backup', '--test tests/e2e/platform-backup.nightly.test.ts'),
  job('packages', 'scripts/pack-check.ts'),
  job('release', 'scripts/release-check.ts'),
  job('soak', `tests/main.ts --target samsa ${SOAK}`, 'SOAK_SECONDS=7200', 'TESTED_PROJECT='),
  suitesJob('installed:light', '--installed --light'),
  suitesJob('installed:workers', `--installed --target samsa ${WITH_WORKERS.join(' ')}`),
  // What docs/internals/verification.md lists as unexplained.
  repeated('chaos-smoke', '--light chaos-smoke'),
  repeated('librdkafka', '--target samsa librdkafka-tests-classic', 'CLIENT_TESTS=0033,0107'),
  repeated('librdkafka-secured', '--target samsa librdkafka-tests-secured', 'CLIENT_TESTS=0142'),
  repeated('static-member', '--target kafka client-groups', 'CLIENT_SCENES=static,static-modern'),
  // Only on Samsa, since no code of ours takes part on Apache Kafka.
  ...shards(
    'suites-apache-tests',
    2,
    testGroups.map(({ name }) => name),
    (group) => ({
      ...suite(`apache-tests:${group}`, '--target samsa', APACHE_TESTS),
      variables: { APACHE_TESTS: group },
    }),
  ),
  ...shards('suites', 16, suiteNames, (name) => ({
    ...suite(`suite:${name}`, `--nightly${OTHERS_TESTS.test(name) ? ' --target samsa' : ''}`, name),
    runs: RUNS[name] ?? 1,
  })),
  ...shards(
    'suites-three-nodes',
    4,
    suiteNames.filter((name) => whyNotOnThree(name) === undefined),
    (name) => suite(`three-nodes:${name}`, '--nodes 3', name),
  ),
]

/** Runs Node with these arguments, and with variables such as `NAME=value`. */
function job(name: string, args: string, ...variables: string[]): Job {
  const entries = variables.map((variable) => variable.split('='))
  return {
    name,
    shard: name,
    args: args.split(' '),
    variables: Object.fromEntries(entries),
    runs: 1,
  }
}

/** In parts, so that a stop loses little. The limit holds for each part. */
function allMutants(core: string, parts: number): Job[] {
  return Array.from({ length: parts }, (_part, index) => {
    const args = `scripts/mutate.ts ${packageFolder(core)} --part ${index + 1}/${parts} --limit 0.1`
    return { ...job(`mutants-${core}:${index + 1}`, args), shard: `mutants-${core}` }
  })
}

/** Parts of 15 minutes, so that a stop loses little. Each has its own range of seeds. */
function simulation(name: string, flags: string, parts: number, firstRange: number): Job[] {
  return Array.from({ length: parts }, (_part, index) => {
    const seeds = `--seed ${seed + (firstRange + index) * 5000} --seeds 5000`
    const args = `scripts/sim.ts ${flags}${seeds} --seconds 900 --jobs 2`
    return { ...job(`${name}:${index + 1}`, args), shard: name }
  })
}

function repeated(name: string, args: string, ...variables: string[]): Job {
  return { ...suitesJob(`repeated:${name}`, args, ...variables), runs: 50 }
}

/** The workflow installs Java, Go and Python for a shard with this prefix. */
function suitesJob(name: string, args: string, ...variables: string[]): Job {
  return { ...job(name, `tests/main.ts ${args}`, ...variables), shard: `suites-${name}` }
}

function suite(jobName: string, mode: string, name: string): Job {
  const excuse = EXCUSED_AT_NIGHT.includes(name) ? ` --excuse ${name}` : ''
  return job(jobName, `tests/main.ts ${mode} ${name}${excuse}`)
}

/** One job for each item, dealt out to `count` shards. */
function shards(
  name: string,
  count: number,
  items: readonly string[],
  jobOf: (item: string) => Job,
): Job[] {
  return items.map((item, index) => ({ ...jobOf(item), shard: `${name}-${(index % count) + 1}` }))
}
