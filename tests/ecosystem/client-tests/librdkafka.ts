// librdkafka's tests that need brokers, built from the sources in npm packages.
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { cacheDir, kafkaJars } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import { Cluster } from '../../harness/cluster.ts'
import { CHEAP_JVM } from '../../harness/nodes.ts'
import type { Target } from '../../harness/nodes.ts'
import { kafkaVersion } from '../../harness/release.ts'
import type { Suite } from '../../harness/suite.ts'
import { checkResults } from './verdict.ts'
import type { TestResult } from './verdict.ts'

const CONSUMER_SOURCES = 'node-rdkafka@3.6.1'
/** librdkafka 2.16, which has a share consumer. */
export const SHARE_SOURCES = '@confluentinc/kafka-javascript@1.11.1'
const sourcesOf = (protocol: string): string =>
  protocol === 'share' ? SHARE_SOURCES : CONSUMER_SOURCES
const folderOf = (sources: string): string =>
  join(cacheDir, sources.replace(/^@/, '').replaceAll(/[@/]/g, '-'))
export const testsDirOf = (sources: string): string =>
  join(folderOf(sources), 'package/deps/librdkafka/tests')
/** The tests wait most of the time. */
const PARALLEL_TESTS = 5
/**
 * These have races of their own (tests/README.md). If one fails beside the others it runs again
 * alone, as it would for the comparison with Apache Kafka.
 */
const FRAGILE = ['0115', '0118', '0119']
const FRAGILE_REPEATS = 2
/**
 * The tests of each kind of cluster. 0045 has parts for both. librdkafka-secured.ts has those for
 * TLS and SASL.
 */
const SCENARIOS = { default: /^(?!0097|0107|0111|0135|0142)/, noautocreate: /0045|0107|0111/ }

const settings = {
  'num.partitions': '4',
  'default.replication.factor': '3',
  'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'allow.everyone.if.no.acl.found': 'true',
  'group.min.session.timeout.ms': '1000',
  'group.share.min.record.lock.duration.ms': '1000',
}

export async function build(sources: string): Promise<void> {
  const folder = folderOf(sources)
  if (existsSync(join(testsDirOf(sources), 'test-runner'))) return
  mkdirSync(folder, { recursive: true })
  // The minimum age in .npmrc keeps the lock file complete on all platforms. These pinned sources
  // are not in it.
  const script = `
    [ -d /usr/include/rapidjson -a -f /usr/include/zstd.h ] || { apt-get update -qq; apt-get install -y -qq rapidjson-dev libzstd-dev; }
    tar xzf "$(npm pack --silent ${sources})"
    cd package/deps/librdkafka
    ./configure --disable-gssapi --disable-curl --disable-optimization --disable-debug-symbols
    make libs
    javac -proc:none -cp '${await kafkaJars()}/*' tests/java/TransactionProducerCli.java
    make -C tests build`
  await mustRun('sh', ['-ec', script], { cwd: folder, timeoutMs: 1_800_000 })
}

/** The numbers of the tests that use a cluster. Numbers from 8000 are manual tests. */
function testNumbers(protocol: string): string[] {
  const entries = [
    ...readFileSync(join(testsDirOf(sourcesOf(protocol)), 'test.c'), 'utf8').matchAll(
      /^\s+_TEST\((0\d{3})\w*,([^,)]+)/gm,
    ),
  ]
  return [
    ...new Set(
      entries.flatMap(([, number = '', flags = '']) => {
        const lacksShareGroups = protocol === 'share' && number < '0170'
        return /LOCAL|MANUAL/.test(flags) || lacksShareGroups ? [] : [number]
      }),
    ),
  ]
}

/** Makes a folder look like a release of Apache Kafka, as far as the tests use one. */
async function writeRelease(dir: string): Promise<void> {
  symlinkSync(await kafkaJars(), join(dir, 'libs'))
  mkdirSync(join(dir, 'bin'))
  const scripts = {
    'run-class': '',
    topics: 'org.apache.kafka.tools.TopicCommand',
    acls: 'org.apache.kafka.tools.AclCommand',
  }
  for (const [name, main] of Object.entries(scripts)) {
    const script = `#!/bin/sh\nexec java ${CHEAP_JVM.join(' ')} -cp "$CLASSPATH:${dir}/libs/*" ${main} "$@"\n`
    writeFileSync(join(dir, `bin/kafka-${name}.sh`), script, { mode: 0o755 })
  }
}

/** Each test has its own process, because a failure often ends the runner. */
export async function runTest(
  testsDir: string,
  name: string,
  flags: readonly string[],
  env: NodeJS.ProcessEnv,
): Promise<TestResult> {
  const options = { cwd: testsDir, env: { ...env, TESTS: name }, timeoutMs: 1_800_000 }
  const { code, stdout, stderr } = await run('./test-runner', ['-L', '-p1', ...flags], options)
  writeFileSync(join(env['KAFKA_PATH'] ?? '', `${name}.out`), stderr + stdout)
  const hasPassed = new RegExp(`\\| ${name}\\w* *\\| +PASSED`).test(
    stripVTControlCharacters(stdout),
  )
  return {
    name,
    outcome: code === 0 ? (hasPassed ? 'passed' : 'skipped') : 'failed',
    output: /### Test .*\n.*/.exec(stderr)?.[0] ?? stderr,
  }
}

async function runTests(
  target: Target,
  names: readonly string[],
  protocol: string,
  flags: readonly string[],
): Promise<TestResult[]> {
  const results: TestResult[] = []
  for (const [scenario, pattern] of Object.entries(SCENARIOS)) {
    const own = names.filter((name) => pattern.test(name))
    if (own.length === 0) continue
    for (const result of await runScenario(target, scenario, own, protocol, flags))
      results.push(
        scenario === 'default' ? result : { ...result, name: `${result.name}/${scenario}` },
      )
  }
  return results
}

async function runScenario(
  target: Target,
  scenario: string,
  names: readonly string[],
  protocol: string,
  flags: readonly string[],
): Promise<TestResult[]> {
  // Some tests deny the anonymous user, so it cannot be a super user. Several controllers would
  // need that to hold their first election.
  const members = (['broker,controller', 'broker', 'broker'] as const).map((roles, index) => ({
    target,
    roles,
    settings: { 'broker.rack': `RACK${index + 1}` },
  }))
  await using cluster = await Cluster.start(members, {
    settings: { ...settings, 'auto.create.topics.enable': `${scenario === 'default'}` },
  })
  const { dir } = cluster.node(1)
  await writeRelease(dir)
  writeFileSync(join(dir, 'test.conf'), `bootstrap.servers=${cluster.bootstrap}\n`)
  const env = {
    ...process.env,
    LD_LIBRARY_PATH: '../src:../src-cpp',
    RDKAFKA_TEST_CONF: join(dir, 'test.conf'),
    KAFKA_PATH: dir,
    BROKERS: cluster.bootstrap,
    TEST_KAFKA_VERSION: kafkaVersion(),
    TEST_SCENARIO: scenario,
    TEST_CONSUMER_GROUP_PROTOCOL: protocol === 'share' ? 'consumer' : protocol,
    // The runner then allows for a slow machine.
    CI: 'true',
  }
  const waiting = [...names]
  const results: TestResult[] = []
  const work = async (): Promise<void> => {
    // The later tests are the longest.
    for (let name = waiting.pop(); name !== undefined; name = waiting.pop())
      results.push(await runTest(testsDirOf(sourcesOf(protocol)), name, flags, env))
  }
  await Promise.all(Array.from({ length: PARALLEL_TESTS }, work))
  for (const name of Array.from({ length: FRAGILE_REPEATS }, () => FRAGILE).flat()) {
    const at = results.findIndex((result) => result.name === name && result.outcome === 'failed')
    if (at >= 0) results[at] = await runTest(testsDirOf(sourcesOf(protocol)), name, flags, env)
  }
  await cluster.inSync()
  return results
}

export const librdkafkaTests: readonly Suite[] = ['classic', 'consumer', 'share'].map(
  (protocol) => ({
    name: `librdkafka-tests-${protocol}`,
    title: `The tests of librdkafka on three nodes, with ${protocol} groups`,
    ownNode: true,
    async run(context) {
      await build(sourcesOf(protocol))
      // The quick mode skips nearly all parts of the share tests.
      const flags = context.nightly || protocol === 'share' ? [] : ['-Q']
      await checkResults(context, (target, only) =>
        runTests(target, only ?? testNumbers(protocol), protocol, flags),
      )
    },
  }),
)
