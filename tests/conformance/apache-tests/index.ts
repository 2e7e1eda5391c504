// Apache Kafka's own integration tests, from the test jars of its release, with a node of Samsa for
// each broker and controller that they would start.
import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { apacheTestClassPath, cacheDir } from '../../harness/artifacts.ts'
import { run } from '../../harness/children.ts'
import { kafkaVersion } from '../../harness/release.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { expectedFailure, NOT_RUN } from './beyond.ts'
import { testGroups } from './classes.ts'
import { readReport } from './report.ts'
import type { TestResult } from './report.ts'
import { compileTests, unpublished } from './unpublished.ts'

/** Runs classes in one JVM and gives the result of every test. */
const runClasses = async (
  context: SuiteContext,
  name: string,
  classes: readonly string[],
  iterations: readonly string[],
): Promise<TestResult[]> => {
  const { glue, jars } = await apacheTestClassPath()
  const folder = join(cacheDir, 'apache-tests', name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const iterated = iterations.flatMap((iteration) => /:(.*)#/.exec(iteration)?.[1] ?? [])
  const missing = unpublished([...new Set([...classes, ...iterated])], jars)
  if (missing.length > 0) {
    const checkout = process.env['KAFKA_SOURCE']
    if (checkout === undefined) {
      context.log.skip(
        `set KAFKA_SOURCE to a checkout of Apache Kafka ${kafkaVersion()}, whose jars lack some tests`,
      )
      return []
    }
    await compileTests(missing, { checkout, jars, folder })
  }
  const { code, stdout, stderr } = await run(
    'java',
    [
      '-Xmx1g',
      '-XX:+EnableDynamicAgentLoading',
      '-XX:TieredStopAtLevel=1',
      '-XX:+UseSerialGC',
      // For MiniKdc.
      '--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED',
      `-Dsamsa.node=${process.execPath}`,
      `-Dsamsa.host=${join(import.meta.dirname, 'node-host.ts')}`,
      '-Dlog4j2.level=OFF',
      '-cp',
      // Without the glue the tests start Apache Kafka's brokers in their own process.
      [...(context.target === 'samsa' ? [glue] : []), folder, `${jars}/*`].join(':'),
      'org.junit.platform.console.ConsoleLauncher',
      'execute',
      '--disable-banner',
      '--include-engine=junit-jupiter',
      '--details=none',
      `--reports-dir=${folder}`,
      ...classes.map((javaClass) => `--select-class=${javaClass}`),
      `--include-methodname=.*(${process.env['APACHE_METHODS'] ?? ''}).*`,
      `--exclude-methodname=.*${NOT_RUN}`,
      ...iterations.map((iteration) => `--select-iteration=${iteration}`),
    ],
    // Some tests write into their working directory.
    { cwd: folder, timeoutMs: 3_600_000 },
  )
  const files = readdirSync(folder, { encoding: 'utf8' }).filter((file) => file.endsWith('.xml'))
  const results = files.flatMap((file) => readReport(readFileSync(join(folder, file), 'utf8')))
  const hasRun = (code === 0 || code === 1) && results.length > 0
  context.log.check(
    `${name}: JUnit runs the tests`,
    hasRun,
    () => `${code} ${(stderr + stdout).slice(-2000)}`,
  )
  return results
}

const checkResults = ({ log, target }: SuiteContext, results: readonly TestResult[]): void => {
  for (const className of new Set(results.map((result) => result.className))) {
    const own = results.filter((result) => result.className === className)
    const failed = own.filter((result) => result.outcome === 'failed')
    const faults =
      target === 'samsa' ? failed.filter(({ test }) => expectedFailure(test) === undefined) : failed
    log.check(className, faults.length === 0, () =>
      faults.map(({ test, message }) => `${test}: ${message}`).join('\n'),
    )
    const count = (outcome: TestResult['outcome']): number =>
      own.filter((result) => result.outcome === outcome).length
    const expected = new Set(
      failed
        .filter((failure) => !faults.includes(failure))
        .map(({ test }) => expectedFailure(test)),
    )
    const because = expected.size > 0 ? ` (${[...expected].join(', ')})` : ''
    log.note(
      `${className}: ${count('passed')} passed, ${failed.length} failed${because}, ${count('skipped')} skipped`,
    )
    const skipped = own
      .filter((result) => result.outcome === 'skipped')
      .map(({ test, message }) => `${test} is skipped: ${message}`)
    for (const line of new Set(skipped)) log.note(line)
    const listed = new Set(
      own
        .map(({ test }) => test)
        .filter((test) => target === 'samsa' && expectedFailure(test) !== undefined),
    )
    for (const test of listed.difference(new Set(failed.map((failure) => failure.test))))
      log.note(`${test} is in beyond.ts, but has not failed`)
  }
}

const simpleName = (javaClass: string): string => javaClass.split('.').at(-1) ?? ''

export const apacheTests: Suite = {
  name: 'apache-tests',
  title:
    'Apache Kafka’s own integration tests (a short selection; all of them nightly or with APACHE_TESTS=all, some with APACHE_TESTS=Class,group and APACHE_METHODS=regex)',
  ownNode: true,
  async run(context) {
    const asked = process.env['APACHE_TESTS']
    const names = asked === undefined || asked === 'all' ? undefined : new Set(asked.split(','))
    const known = testGroups.flatMap(({ name, classes }) => [name, ...classes.map(simpleName)])
    const unknown = [...(names?.difference(new Set(known)) ?? [])]
    if (unknown.length > 0)
      throw new Error(`classes.ts has no class or group ${unknown.join(', ')}`)
    for (const { name, classes, iterations = [], short } of testGroups) {
      const isTaken = context.nightly || asked !== undefined || short === true
      const isWhole = names === undefined || names.has(name)
      const taken = classes.filter((javaClass) => isWhole || names.has(simpleName(javaClass)))
      if (!isTaken || taken.length === 0) continue
      checkResults(context, await runClasses(context, name, taken, isWhole ? iterations : []))
    }
  },
}
