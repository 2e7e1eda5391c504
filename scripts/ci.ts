// npm run ci: everything a change must pass, with the time each step took. The tests come last, so
// that the runner's summary is the last thing printed.
import { run } from './command.ts'
import { runSteps } from './steps.ts'
import type { Step } from './steps.ts'

/** Each suite installs its server if that is missing, and fails if it cannot. */
const REAL_SERVERS = [
  'cdc-postgresql-short',
  'cdc-mongodb-migrations',
  'connect-outages-short',
  'jdbc-postgresql',
  'values',
  'copy-random-mysql',
  'random-jobs-short',
  'console-ldap',
  'console-first-visit',
  'runtimes',
]

/** The short forms of these run with other people's software. */
const PEERS = [
  'java-records',
  'librdkafka',
  'mixed-quorum',
  'connect-iceberg',
  'sql-clients',
  'incident-killed-broker',
]

const node = process.execPath

/** These only compute, and have no deadlines. */
const checks: Step[] = [
  ['format', 'npm', ['run', '--silent', 'format:check']],
  ['lint', 'npx', ['oxlint', '--quiet']],
  ['unused code', 'npx', ['knip']],
  ['tidy', node, ['scripts/tidy.ts']],
  ['types', 'npm', ['run', '--silent', 'typecheck']],
  ['docstrings', node, ['scripts/api-reference/main.ts', '--check', '--write']],
  ['documentation', 'npx', ['vitepress', 'build', 'docs']],
  ['dashboards', node, ['scripts/dashboards.ts', '--check']],
  ['reference of the command line', node, ['scripts/cli-reference.ts', '--check']],
  ['reference of Connect', node, ['scripts/connect-reference.ts', '--check']],
  ['reference of streaming SQL', node, ['scripts/sql-reference.ts', '--check']],
  // The tests simulate links, and run a kept seed of the other.
  ['simulator', node, ['scripts/sim.ts', '--seed=2', '--except=link', '--except=query-changes']],
]

/** The suites wait for much of their time, so two lists run side by side. More could miss deadlines. */
const withClients: Step[] = [
  ['interop', node, ['tests/main.ts', '--light']],
  ['peers', node, ['tests/main.ts', '--recorded', ...PEERS]],
  ['benchmarks', node, ['scripts/bench-smoke.ts']],
  ['system tests', node, ['scripts/test-system.ts']],
]
const withServers: Step[] = [
  ['real servers', node, ['tests/main.ts', '--target', 'samsa', ...REAL_SERVERS]],
  ['packages', node, ['scripts/pack-check.ts', '--short']],
  ['mutants', node, ['scripts/mutate.ts', '--smoke', '--sample', '10']],
]

const withLowPriority = ([name, program, args]: Step): Step => [
  name,
  'nice',
  ['-n', '19', program, ...args],
]

const first = await runSteps([['dependencies', 'npm', ['run', '--silent', 'deps:check']]])
const lists = [checks.map(withLowPriority), withClients, withServers]
const results = [first, ...(await Promise.all(lists.map((steps) => runSteps(steps))))].flat()
console.log(
  `\n== ${results.map(({ name, seconds }) => `${name} ${seconds.toFixed(0)} s`).join(', ')}`,
)
console.log('\n== tests')
const tests = await run('npm', ['test', '--silent', '--', '--all'])
// Thousands of lines of tests have followed their output.
const failed = results.filter(({ failure }) => failure !== undefined)
for (const { name, failure } of failed)
  console.log(`\n== FAILED: ${name}, which ended with\n${failure}`)
process.exitCode = tests === 0 && failed.length === 0 ? 0 : 1
