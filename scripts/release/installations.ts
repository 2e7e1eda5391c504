// Installs each package alone from a registry with each package manager, and uses it.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join } from 'node:path'

import { startKafka } from '@samsa/testing'

import { mustRun } from '../../tests/harness/children.ts'
import { eventually } from '../../tests/harness/eventually.ts'
import { freePort } from '../../tests/harness/nodes.ts'
import { root } from '../command.ts'
import { loadingPrograms } from '../pack/loading.ts'
import { CONNECT, foreignDependencies, isConnectPlugin, readManifest } from '../pack/manifest.ts'
import type { Manifest, Publication } from '../pack/manifest.ts'
import { featurePackages } from '../pack/optional-features.ts'
import type { PackageManager } from './package-managers.ts'
import type { PassedSteps } from './passed-steps.ts'
import { publishedVersion } from './versions.ts'

const LIMIT_MS = 600_000

export interface Matrix {
  readonly folder: string
  readonly registry: string
  readonly version: string
  readonly managers: readonly PackageManager[]
  readonly packages: readonly Publication[]
  readonly passed: PassedSteps
}

interface Project {
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  run(command: readonly string[], ...args: string[]): Promise<string>
}

/** Prints a line for each pair, and returns the number of those that failed. */
export async function checkInstallations({
  folder,
  registry,
  version,
  managers,
  packages,
  passed,
}: Matrix): Promise<number> {
  await using kafka = await startKafka({ registry: true })
  await kafka.produce('words', 'lamp')
  // `npm run` passes this repository's settings on in variables.
  const inherited = Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name))
  const env = {
    ...Object.fromEntries(inherited),
    KAFKA: kafka.bootstrapServers,
    REGISTRY: kafka.registryUrl,
  }
  let failures = 0
  // The package managers have separate caches, so they can work side by side.
  const installAll = async (manager: PackageManager): Promise<void> => {
    for (const publication of packages) {
      const step = `${manager.name}: ${publication.name} on ${otherRuntime(manager, publication) ? 'Node and Bun' : 'Node'}`
      try {
        await passed.once(step, async () => {
          const project = newProject(
            join(folder, `${manager.name}-${publication.folder}`),
            manager,
            registry,
            env,
          )
          await project.run(
            manager.add,
            `${publication.name}@${publishedVersion(publication.folder, version)}`,
            ...findCompanions(publication, version),
          )
          await usePackage(project, manager, publication)
          if (publication.name === 'samsa') await useCommand(project, manager, version)
          await rm(project.cwd, { recursive: true })
        })
      } catch (error) {
        failures++
        console.log(`FAILED  ${step}\n${String(error)}`)
      }
    }
  }
  await Promise.all(managers.map(installAll))
  return failures
}

/** The platform and Connect use APIs that only Node has. */
function otherRuntime(
  { runLibrary }: PackageManager,
  { name, folder }: Publication,
): readonly string[] | undefined {
  const needsNode = name === 'samsa' || name === CONNECT || isConnectPlugin(folder)
  return needsNode ? undefined : runLibrary
}

/**
 * What a project must bring: a worker for a plugin, the serializers for an executor of rules, and
 * the peer dependencies that are not optional.
 */
function findCompanions({ folder }: Publication, version: string): string[] {
  const peers = new Map(isConnectPlugin(folder) ? [[CONNECT, version]] : [])
  if (folder.startsWith('rules-')) peers.set('@samsa/serde', version)
  // Yarn installs no peers by itself, and so not the peers of peers either.
  const add = ({ peerDependencies = {}, peerDependenciesMeta = {} }: Manifest): void => {
    for (const name of Object.keys(peerDependencies)) {
      if (peers.has(name) || peerDependenciesMeta[name]?.optional === true) continue
      const installed: Manifest = JSON.parse(
        readFileSync(`${root}node_modules/${name}/package.json`, 'utf8'),
      )
      peers.set(name, installed.version)
      add(installed)
    }
  }
  add(readManifest(folder))
  return Array.from(peers, ([name, wanted]) => `${name}@${wanted}`)
}

function newProject(
  cwd: string,
  manager: PackageManager,
  registry: string,
  env: NodeJS.ProcessEnv,
): Project {
  rmSync(cwd, { recursive: true, force: true })
  mkdirSync(cwd)
  const files = {
    'package.json': '{ "name": "project", "private": true }',
    '.npmrc': `registry=${registry}\naudit=false\n`,
    ...manager.files,
  }
  for (const [file, text] of Object.entries(files)) writeFileSync(join(cwd, file), text)
  return {
    cwd,
    env,
    run: async ([program = '', ...first], ...args) =>
      (await mustRun(program, [...first, ...args], { cwd, env, timeoutMs: LIMIT_MS })).stdout,
  }
}

/** Runs a CommonJS program and an ES module. */
async function usePackage(
  project: Project,
  manager: PackageManager,
  publication: Publication,
): Promise<void> {
  const { name } = publication
  const use = `uses['${name}']`
  const { 'load.cjs': required, 'load.mjs': imported } = loadingPrograms(name)
  cpSync(`${root}scripts/release/uses.cjs`, join(project.cwd, 'uses.cjs'))
  const programs = {
    'use.cjs': `${required}\nconst uses = require('./uses.cjs')\nPromise.resolve(${use}?.(require('${name}'))).then(() => console.log('done'))`,
    'use.mjs': `${imported}\nimport uses from './uses.cjs'\nawait ${use}?.(imported)\nconsole.log('done')`,
  }
  const other = otherRuntime(manager, publication)
  for (const [file, text] of Object.entries(programs)) {
    writeFileSync(join(project.cwd, file), text)
    for (const runtime of other ? [manager.run, other] : [manager.run])
      assert.match(await project.run(runtime, file), /^done$/m)
  }
}

/**
 * Starts the platform, uses its tools, its console and SQL, and runs a connector of a package that
 * is added later.
 */
async function useCommand(
  project: Project,
  manager: PackageManager,
  version: string,
): Promise<void> {
  const samsa = [...manager.exec, 'samsa']
  assert.ok(
    (await project.run(samsa, '--version')).includes(version),
    'the command reports another version',
  )
  await project.run(manager.add, `@samsa/connect-datagen@${version}`)
  const [port, consolePort, connectPort] = [await freePort(), await freePort(), await freePort()]
  const overrides = [`console.listener=${consolePort}`, `connect.listener=${connectPort}`]
  const [program = '', ...args] = [
    ...samsa,
    'start',
    '--port',
    `${port}`,
    '--override',
    ...overrides,
  ]
  // Some package managers stay the parent of the command, so the signal goes to the whole group.
  const node = spawn(program, args, { cwd: project.cwd, env: project.env, detached: true })
  const closed = once(node, 'close')
  const kill = (): void => void (node.exitCode ?? process.kill(-Number(node.pid), 'SIGKILL'))
  process.once('exit', kill)
  let log = ''
  for (const stream of [node.stdout, node.stderr]) stream.on('data', (chunk) => (log += chunk))
  try {
    await eventually('the node is ready', () =>
      log.includes('Ready for clients') || node.exitCode !== null ? undefined : log,
    )
    const page = await (await fetch(`http://127.0.0.1:${consolePort}/`)).text()
    assert.match(page, /<script/, 'the console has no page')
    const body = JSON.stringify({
      'connector.class': 'Datagen',
      quickstart: 'users',
      'kafka.topic': 'users',
    })
    const headers = { 'content-type': 'application/json' }
    const created = await fetch(`http://127.0.0.1:${connectPort}/connectors/users/config`, {
      method: 'PUT',
      headers,
      body,
    })
    assert.equal(created.status, 201, await created.text())
    const consume = [
      '--bootstrap-server',
      `127.0.0.1:${port}`,
      '--topic',
      'users',
      '--from-beginning',
      '--max-messages',
      '1',
    ]
    assert.match(
      await project.run(
        manager.exec,
        'kafka-console-consumer',
        ...consume,
        '--timeout-ms',
        '120000',
      ),
      /userid/,
    )
    await project.run(manager.add, ...featurePackages('SQL', foreignDependencies()))
    const query = 'select upper(_value) as word from words'
    assert.match(
      await project.run(samsa, 'sql', query, '--bootstrap-server', String(project.env['KAFKA'])),
      /LAMP/,
    )
  } catch (error) {
    throw new Error(`${String(error)}\n${log.slice(-3000)}`, { cause: error })
  } finally {
    process.off('exit', kill)
    kill()
    await closed
  }
}
