// kafkajs's own specs, run by Jest on kafkajs itself and on @samsa/kafkajs: what passes there and
// not here must be in the list of reasons.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheDir, programsDir } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'
import { publicSpecs, reasonFor } from './kafkajs-spec-reasons.ts'
import { SECURITY } from '../../conformance/authentication/site.ts'

type Face = 'kafkajs' | 'samsa'

/**
 * What kafkajs's specs and helpers need, in versions that its package.json allows; a newer Jest,
 * since kafkajs's own knows no ES modules.
 */
const PACKAGES = [
  'jest@29.7.0',
  'jest-extended@0.11.5',
  'execa@2',
  'glob@7',
  'ip@1',
  'jsonwebtoken@9',
  'mockdate@2',
  'semver@6',
  'uuid@3',
  '@types/node@26',
]

/** As kafkajs's containers are set up, on one node. */
const SETTINGS = {
  'node.id': '0',
  'num.partitions': '2',
  'log.retention.ms': '604800000',
  'auto.create.topics.enable': 'true',
}

const USERS = ['test', 'alice', 'bob'].map((name) => `user_${name}="${name}${name}"`).join(' ')

const specsDir = join(programsDir, 'kafkajs-specs')

interface Verdict {
  readonly file: string
  readonly test: string
  readonly status: string
  readonly message: string
}

interface JestReport {
  readonly testResults: readonly {
    readonly name: string
    readonly message: string
    readonly assertionResults: readonly {
      readonly fullName: string
      readonly status: string
      readonly failureMessages: readonly string[]
    }[]
  }[]
}

async function packages(): Promise<string> {
  const folder = join(cacheDir, 'kafkajs-specs')
  const modules = join(folder, 'node_modules')
  if (existsSync(join(modules, 'jest'))) return modules
  mkdirSync(folder, { recursive: true })
  writeFileSync(join(folder, 'package.json'), '{ "name": "kafkajs-specs", "private": true }\n')
  await mustRun('npm', ['install', '--no-audit', '--no-fund', ...PACKAGES], {
    cwd: folder,
    timeoutMs: 600_000,
  })
  return modules
}

/**
 * Runs the public specs, or those whose paths and names match `KAFKAJS_FILES` and `KAFKAJS_TESTS`.
 */
async function verdicts(face: Face, source: string, ports: NodeJS.ProcessEnv): Promise<Verdict[]> {
  const modules = await packages()
  const report = join(cacheDir, 'kafkajs-specs', `${face}.json`)
  rmSync(report, { force: true })
  const args = [
    '--experimental-vm-modules',
    '--disable-warning=ExperimentalWarning',
    join(modules, 'jest/bin/jest.js'),
  ]
  const options = [
    '-c',
    join(specsDir, 'jest.config.cjs'),
    '--forceExit',
    '--json',
    '--outputFile',
    report,
  ]
  const { KAFKAJS_FILES, KAFKAJS_TESTS = '' } = process.env
  const selection = [
    `--testNamePattern=${KAFKAJS_TESTS}`,
    '--',
    ...(KAFKAJS_FILES ? [KAFKAJS_FILES] : publicSpecs),
  ]
  const env = {
    ...process.env,
    NODE_ENV: 'test',
    KAFKA_VERSION: '2.4',
    KAFKAJS_NO_PARTITIONER_WARNING: '1',
    KAFKAJS_FACE: face,
    KAFKAJS_SOURCE: source,
    KAFKAJS_PACKAGES: modules,
    ...ports,
    KAFKAJS_TEST_TIMEOUT_MS: '20000',
    TEST_RETRIES: '1',
  }
  const outcome = await run(process.execPath, [...args, ...options, ...selection], {
    cwd: source,
    env,
    timeoutMs: 3_600_000,
  })
  if (!existsSync(report)) throw new Error(`Jest reported nothing: ${outcome.stderr.slice(-2000)}`)
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- written by Jest
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as JestReport
  return testResults.flatMap(({ name, message, assertionResults }) => {
    const file = name.slice(name.lastIndexOf('/src/') + 5)
    if (assertionResults.length === 0) return [{ file, test: '', status: 'failed', message }]
    return assertionResults.map(({ fullName, status, failureMessages }) => ({
      file,
      test: fullName,
      status,
      message: failureMessages[0] ?? '',
    }))
  })
}

const keyOf = ({ file, test }: Verdict): string => `${file} | ${test}`
const passed = (all: readonly Verdict[]): Map<string, Verdict> =>
  new Map(all.filter(({ status }) => status === 'passed').map((spec) => [keyOf(spec), spec]))

/** Counts of a spec file as a table of text. */
function table(theirs: readonly Verdict[], ours: readonly Verdict[]): string {
  const count = (all: readonly Verdict[], file: string): number =>
    all.filter((spec) => spec.file === file && spec.status === 'passed').length
  const files = [...new Set(theirs.map(({ file }) => file))].sort()
  const rows = files.map(
    (file) =>
      `${file.padEnd(60)} ${String(count(theirs, file)).padStart(4)} ${String(count(ours, file)).padStart(4)}`,
  )
  return [`${'spec'.padEnd(60)} kafkajs samsa`, ...rows].join('\n')
}

async function compileTypes(context: SuiteContext, source: string): Promise<void> {
  const folder = join(cacheDir, 'kafkajs-specs', 'types')
  mkdirSync(folder, { recursive: true })
  writeFileSync(
    join(folder, 'tests.ts'),
    readFileSync(join(source, 'types/tests.ts'), 'utf8').replace("'./index'", "'@samsa/kafkajs'"),
  )
  const strictness = {
    noImplicitAny: true,
    noImplicitThis: true,
    strictNullChecks: true,
    strictFunctionTypes: true,
  }
  const modules = {
    module: 'nodenext',
    target: 'esnext',
    lib: ['esnext'],
    types: ['node'],
    allowImportingTsExtensions: true,
  }
  const compilerOptions = { ...strictness, ...modules, noEmit: true, skipLibCheck: true }
  writeFileSync(
    join(folder, 'tsconfig.json'),
    JSON.stringify({ compilerOptions, files: ['tests.ts'] }),
  )
  const outcome = await run('npx', ['tsc', '-p', folder], { cwd: programsDir, timeoutMs: 300_000 })
  context.log.check(
    "kafkajs's types/tests.ts compiles against @samsa/kafkajs",
    outcome.code === 0,
    outcome.stdout,
  )
}

/**
 * Starts the node with the key store and the users that the specs expect, and returns its ports.
 */
async function startWithSasl(node: BrokerNode, source: string): Promise<NodeJS.ProcessEnv> {
  const [ssl, sasl] = [await freePort(), await freePort()]
  await node.addListener('SSL', 'SSL', ssl)
  await node.addListener('LOGIN', 'SASL_SSL', sasl)
  const scram = `${SECURITY}.scram.ScramLoginModule required;`
  node.configure({
    'ssl.keystore.location': join(source, 'testHelpers/certs/kafka.server.keystore.jks'),
    'ssl.keystore.password': 'testtest',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
    'listener.name.login.plain.sasl.jaas.config': `${SECURITY}.plain.PlainLoginModule required ${USERS};`,
    'listener.name.login.scram-sha-256.sasl.jaas.config': scram,
    'listener.name.login.scram-sha-512.sasl.jaas.config': scram,
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'allow.everyone.if.no.acl.found': 'true',
  })
  const users = ['256', '512'].flatMap((bits) => [
    '--add-scram',
    `SCRAM-SHA-${bits}=[name=testscram,password="testtestscram=${bits}"]`,
  ])
  await node.format(['--standalone', ...users])
  await node.start()
  return { KAFKAJS_PORT: `${node.port}`, KAFKAJS_SSL_PORT: `${ssl}`, KAFKAJS_SASL_PORT: `${sasl}` }
}

export const kafkaJsSpecs: Suite = {
  name: 'kafkajs-specs',
  title:
    "kafkajs's own specs and types, on kafkajs and on @samsa/kafkajs (KAFKAJS_SOURCE names a checkout of kafkajs)",
  ownNode: true,
  async run(context) {
    const source = process.env['KAFKAJS_SOURCE']
    if (source === undefined || !existsSync(join(source, 'testHelpers/index.js'))) {
      context.log.skip(
        'set KAFKAJS_SOURCE to a checkout of https://github.com/tulios/kafkajs (its specs are not in its npm package)',
      )
      return
    }
    await packages()
    if (!process.env['KAFKAJS_FILES']) await compileTypes(context, source)
    const node = await BrokerNode.prepare(context.target, { settings: SETTINGS })
    try {
      const ports = await startWithSasl(node, source)
      const theirs = await verdicts('kafkajs', source, ports)
      const ours = await verdicts('samsa', source, ports)
      const here = passed(ours)
      const there = passed(theirs)
      const missing = [...there.values()].filter((spec) => !here.has(keyOf(spec)))
      const both = [...there.keys()].filter((key) => here.has(key)).length
      context.log.note(
        `${there.size} pass on kafkajs, ${both} of them here; ${here.size - both} pass here alone\n${table(theirs, ours)}`,
      )
      context.log.check('specs pass on kafkajs', there.size > 0, theirs[0]?.message)
      for (const spec of missing) {
        const reason = reasonFor(spec.file, spec.test)
        if (reason !== undefined) context.log.note(`not here: ${keyOf(spec)}: ${reason}`)
        const failure =
          ours.find((other) => keyOf(other) === keyOf(spec))?.message.slice(0, 300) ?? 'absent'
        context.log.check(keyOf(spec), reason !== undefined, failure)
      }
    } finally {
      await node.stop()
      node.remove()
    }
  },
}
