// `npm run project -- FOLDER kafkajs` with each package manager, in a project whose plugins ask for
// different versions of kafkajs. Then the paths and types of the installed package.
import {
  cpSync,
  mkdtempDisposableSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cacheDir, programsDir, repositoryDir } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'

const FROZEN = ['install', '--frozen-lockfile']
const MANAGERS = [
  { name: 'npm', from: 'npm@10.9.11', bin: 'bin/npm-cli.js', frozen: ['ci'] },
  { name: 'npm', from: 'npm@11.19.1', bin: 'bin/npm-cli.js', frozen: ['ci'] },
  { name: 'pnpm', from: 'pnpm@10.34.10', bin: 'bin/pnpm.cjs', frozen: FROZEN },
  { name: 'pnpm', from: '@pnpm/exe.linux-x64@12.18.0', bin: 'pnpm', frozen: FROZEN },
  { name: 'yarn', from: 'yarn@1.22.22', bin: 'bin/yarn.js', frozen: FROZEN },
  { name: 'yarn', from: '@yarnpkg/cli-dist@4.18.1', bin: 'bin/yarn.js', frozen: ['--immutable'] },
  { name: 'bun', from: '@oven/bun-linux-x64@1.4.4', bin: 'bin/bun', frozen: FROZEN },
]
/** The first plugin depends on exactly 2.2.4, and the second has the peer dependency ^1. */
const SERVICE = {
  name: 'service',
  version: '1.0.0',
  scripts: { check: 'node imports.mjs' },
  dependencies: { kafkajs: '1.16.0', '@midwayjs/kafka': '4.2.3', 'kafkajs-stream': '0.0.12' },
}
const LIMIT_MS = 600_000
const programs = join(programsDir, 'kafkajs-installation')

export const kafkaJsInstallation: Suite = {
  name: 'kafkajs-installation',
  title:
    '@samsa/kafkajs replaces kafkajs with npm, pnpm, Yarn and Bun, and has its paths and types',
  ownNode: true,
  async run({ log }) {
    const wanted = new RegExp(process.env['KAFKAJS_TESTS'] ?? '')
    const step = async (name: string, check: (folder: string) => Promise<void>): Promise<void> => {
      if (!wanted.test(name)) return
      using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-installation-'))
      await log.step(name, () => check(folder.path).then(() => 'passed'))
    }
    await step('types', checkTypes)
    for (const manager of MANAGERS)
      for (const service of ['.', 'apps/service'])
        await step(`${manager.from} in ${service}`, (folder) => checkMove(manager, folder, service))
  },
}

async function checkMove(manager: (typeof MANAGERS)[number], folder: string, service: string) {
  const { name, from, bin, frozen } = manager
  const tools = join(cacheDir, 'package-managers', from)
  await mustRun(
    'npm',
    ['install', '--prefix', tools, '--ignore-scripts', '--no-audit', `tool@npm:${from}`],
    { timeoutMs: LIMIT_MS },
  )
  symlinkSync(join(tools, 'node_modules/tool', bin), join(folder, name))
  const registry = (await mustRun('npm', ['config', 'get', 'registry'])).stdout.trim()
  const env = {
    ...process.env,
    PATH: [folder, process.env['PATH']].join(delimiter),
    npm_config_audit: 'false',
    YARN_ENABLE_IMMUTABLE_INSTALLS: 'false',
    YARN_ENABLE_TELEMETRY: 'false',
    YARN_NPM_REGISTRY_SERVER: registry,
  }
  const [root, checkout] = [join(folder, 'project'), join(folder, 'checkout')]
  const inRoot = { cwd: root, env, timeoutMs: LIMIT_MS }
  cpSync(programs, join(root, service), { recursive: true })
  writeJson(join(root, service, 'package.json'), { ...SERVICE, type: 'module' })
  writeFileSync(join(root, '.yarnrc'), `registry "${registry}"\n`)
  if (service !== '.') {
    writeJson(join(root, 'package.json'), { private: true, workspaces: ['apps/*'] })
    if (name === 'pnpm') writeFileSync(join(root, 'pnpm-workspace.yaml'), 'packages: [apps/*]\n')
  }
  await mustRun(name, ['install'], inRoot)
  await move(join(root, service), env)
  await mustRun(name, ['run', 'check'], { ...inRoot, cwd: join(root, service) })

  // The committed files are enough in another folder.
  cpSync(root, checkout, { recursive: true, filter: (path) => !path.endsWith('node_modules') })
  rmSync(root, { recursive: true })
  await mustRun(name, frozen, { ...inRoot, cwd: checkout })
  await mustRun(name, ['run', 'check'], { ...inRoot, cwd: join(checkout, service) })
}

/** Helpers of kafkajs's declarations. */
const NOT_DECLARED = ['Without', 'XOR']
/** We declare fewer methods of kafkajs's internal objects, so only their values fit our types. */
const WIDER = ['Broker', 'Cluster', 'ConsumerGroup']
/** These accept an assigner, which may only use our methods of `Cluster`. */
const NARROWER = ['PartitionAssigner', 'ConsumerConfig']
/** kafkajs declares the array `unknownPartitions` as a number. */
const DIFFERENT = ['KafkaJSStaleTopicMetadataAssignment']

/** Each type that kafkajs declares must be assignable to ours, and ours to it. */
async function checkTypes(cwd: string): Promise<void> {
  cpSync(programs, cwd, { recursive: true })
  writeJson(join(cwd, 'package.json'), {
    dependencies: { kafkajs: '2.2.4', '@types/node': '24.19.1' },
  })
  await move(cwd, process.env)
  const original = readFileSync(
    fileURLToPath(import.meta.resolve('kafkajs/types/index.d.ts')),
    'utf8',
  )
  const declarations = original.matchAll(
    /^(?:export )?(type|interface|enum|class|const|var) (\w+)(<?)/gm,
  )
  const lines = [...declarations].flatMap(([, kind = '', name = '', generic]) => {
    if ([...NOT_DECLARED, ...DIFFERENT].includes(name)) return []
    const isValue = ['const', 'var'].includes(kind)
    const type = (side: string) =>
      `${isValue ? 'typeof ' : ''}${side}.${name}${generic && "<'plain'>"}`
    const assign = (from: string, to: string) => `(value: ${type(from)}): ${type(to)} => value;`
    const mayHaveMore = isValue || (name.startsWith('KafkaJS') && kind === 'class')
    return [
      WIDER.includes(name) ? '' : assign('ours', 'theirs'),
      NARROWER.includes(name) || mayHaveMore ? '' : assign('theirs', 'ours'),
    ]
  })
  const imports = ["import * as ours from 'kafkajs';", "import * as theirs from './original';"]
  writeFileSync(join(cwd, 'original.d.ts'), original)
  writeFileSync(join(cwd, 'assignments.ts'), [...imports, ...lines].join('\n'))
  writeJson(join(cwd, 'tsconfig.json'), {
    compilerOptions: { strict: true, noEmit: true, module: 'nodenext', types: ['node'] },
  })
  await mustRun(join(repositoryDir, 'node_modules/.bin/tsc'), [], { cwd, timeoutMs: LIMIT_MS })
}

async function move(project: string, env: NodeJS.ProcessEnv): Promise<void> {
  await mustRun(process.execPath, [join(repositoryDir, 'scripts/project.ts'), project, 'kafkajs'], {
    env,
    timeoutMs: LIMIT_MS,
  })
}

function writeJson(path: string, value: object): void {
  writeFileSync(path, JSON.stringify(value))
}
