// The packed libraries in the tools of TypeScript projects, none of which has a configuration file.
import { spawn } from 'node:child_process'
import { cpSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { startKafka } from '@samsa/testing'
import { programsDir } from '../../harness/artifacts.ts'
import { mustRun, run } from '../../harness/children.ts'
import { eventually } from '../../harness/eventually.ts'
import { freePort } from '../../harness/nodes.ts'
import { createPackedProject } from '../../harness/packed-project.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'

const LIBRARIES = ['client', 'kafkajs', 'listeners', 'serde', 'streams']
const TOOLS = [
  'esbuild@0.28.2',
  'jest@30.5.2',
  'jest-environment-jsdom@30.5.2',
  'next@16.5.3',
  'vite@8.4.6',
  'vitest@5.1.1',
  'webpack@5.114.4',
  'webpack-cli@8.0.0',
]
const RESULT = 'LAMP 1'
const ESBUILD = 'esbuild main.mjs --bundle --platform=node'
/** Each builds and runs the job. Bundles in `..` have no node_modules, as on Lambda. */
const BUNDLERS = {
  'esbuild-esm': `${ESBUILD} --format=esm --outfile=../a.mjs && node ../a.mjs`,
  'esbuild-cjs': `${ESBUILD} --minify --outfile=../a.cjs && node ../a.cjs`,
  webpack: 'webpack ./main.mjs --target node --mode production -o ../w && node ../w/main.js',
  vite: 'vite build --ssr main.mjs && node dist/main.mjs',
  'vite-inlined': `node -e "require('vite').build({ ssr: { noExternal: true }, build: { ssr: 'main.mjs', outDir: '../v' } })" && node ../v/main.mjs`,
}
const JEST = 'NODE_OPTIONS=--experimental-vm-modules jest --forceExit --transform {}'
const TEST_RUNNERS = {
  jest: `${JEST} timers`,
  'jest-legacy': `${JEST} timers`,
  vitest: 'vitest run --globals timers',
}
const TRUSTSTORE = `openssl req -x509 -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=ca |
  openssl pkcs12 -export -nokeys -out ../trust.p12 -passout pass:secret`

async function runAll({ log }: SuiteContext): Promise<void> {
  using project = await createPackedProject(LIBRARIES, TOOLS)
  await using kafka = await startKafka({ registry: true })
  const cwd = project.path
  cpSync(join(programsDir, 'toolchains'), cwd, { recursive: true })
  await mustRun('sh', ['-c', TRUSTSTORE], { cwd })
  const environment = (job: string): NodeJS.ProcessEnv => ({
    ...process.env,
    PATH: `${cwd}/node_modules/.bin:${dirname(process.execPath)}:${process.env['PATH']}`,
    NEXT_TELEMETRY_DISABLED: '1',
    BOOTSTRAP: kafka.bootstrapServers,
    REGISTRY: kafka.registryUrl,
    FOLDER: dirname(cwd),
    JOB: job,
  })
  const check = async (job: string, command: string, ending = ''): Promise<boolean> => {
    const options = { cwd, env: environment(job), timeoutMs: 600_000 }
    const { code, stdout, stderr } = await run('sh', ['-c', command], options)
    log.check(job, code === 0 && stdout.trim().endsWith(ending), (stdout + stderr).slice(-3000))
    return code === 0
  }

  for (const [name, command] of Object.entries(BUNDLERS)) await check(name, command, RESULT)
  for (const [name, command] of Object.entries(TEST_RUNNERS))
    for (const moment of ['before', 'after']) await check(`${name}-${moment}`, command)
  await check('jest-jsdom', `${JEST} jsdom --env jsdom`)
  await check('first-record', 'node first-record.cjs', '[]')
  await check('no-descriptors', 'ulimit -n 100 && node no-descriptors.cjs', 'lamp')
  if (!(await check('next', 'next build'))) return
  const port = String(await freePort())
  const options = { cwd, env: environment('next'), stdio: 'inherit' } as const
  using _server = spawn('next', ['start', '-H', '127.0.0.1', '-p', port], options)
  const url = `http://127.0.0.1:${port}`
  await eventually('Next.js listens', () => fetch(`${url}/none`).then(() => undefined, String))
  log.equal('the route of Next.js', await (await fetch(url)).text(), RESULT)
}

export const toolchains: Suite = {
  name: 'toolchains',
  title: 'the libraries in esbuild, webpack, Vite and Next.js, and under fake timers',
  ownNode: true,
  run: runAll,
}
