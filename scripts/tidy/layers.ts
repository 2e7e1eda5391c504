import { readFileSync } from 'node:fs'

import { root } from '../command.ts'
import { codeOf } from './sources.ts'
import type { Finding, Source } from './sources.ts'

/** The table in docs/architecture.md: a package imports only from the rows above it … */
const rows: readonly (readonly string[])[] = [
  ['stdx', 'config-value'],
  ['ports', 'protocol', 'config', 'metrics'],
  ['log', 'raft', 'metadata', 'replication', 'coordinator', 'group', 'txn', 'share', 'auth', 'schema', 'tier'],
  ['wire', 'http', 'node-runtime', 'sim', 'certificates', 'object-store'],
  ['broker', 'client'],
  [
    'serde',
    'registry',
    'streams',
    'connect',
    'monitor',
    'operations',
    'backup',
    'listeners',
    'nestjs',
    'testing',
    'kafkajs',
    'gateway',
    'delay',
  ],
  ['iceberg'],
  ['mirror', 'connect-*', 'resources', 'balance', 'sql'],
  ['console', 'cli', 'samsa', 'operator'],
]

/** … and from these siblings. */
const siblings: Readonly<Record<string, readonly string[]>> = {
  config: ['protocol'],
  metadata: ['raft', 'auth'],
  replication: ['log'],
  tier: ['log'],
  group: ['coordinator'],
  txn: ['coordinator'],
  share: ['coordinator'],
  http: ['wire'],
  registry: ['serde'],
  streams: ['serde'],
  connect: ['serde'],
  'connect-elasticsearch': ['connect-http'],
  listeners: ['serde'],
  nestjs: ['listeners', 'serde', 'testing', 'kafkajs'],
  backup: ['serde'],
  gateway: ['serde', 'operations'],
  testing: ['registry', 'serde', 'backup', 'delay'],
  cli: ['console'],
  samsa: ['cli', 'console'],
}

/** Never, whatever the rows say. */
const forbidden: Readonly<Record<string, readonly string[]>> = {
  client: ['log', 'raft', 'metadata', 'replication', 'group', 'txn', 'share', 'broker'],
}

/** They import nothing of Node's … */
const plain: ReadonlySet<string> = new Set(rows.slice(0, 3).flat())

/** … and these decide from their inputs alone: nothing to wait for. */
const cores: ReadonlySet<string> = new Set(rows[2])

const allowedOfNode: Readonly<Record<string, readonly string[]>> = { protocol: ['node:zlib'] }

export function layerFindings(sources: ReadonlyMap<string, Source>): Finding[] {
  return [...sources.values()].flatMap((source) => [...arrows(source), ...pureness(source)])
}

/** Finds dependencies on our packages that only tests import, or nothing. */
export function dependencyFindings(sources: ReadonlyMap<string, Source>): Finding[] {
  return [...Map.groupBy(sources.values(), (source) => source.package)].flatMap(([name, own]) =>
    [...(name === undefined ? [] : dependencies(name))]
      .filter(
        (dependency) => dependency.startsWith('@samsa/') && !own.some(({ text, isTest }) => !isTest && text.includes(`'${dependency}'`)),
      )
      .map((dependency) => ({ path: `packages/${name}/package.json`, line: 1, what: `no source imports ${dependency}` })),
  )
}

function rowOf(name: string): number {
  return rows.findIndex((row) => row.includes(name.replace(/^connect-.*/, 'connect-*')))
}

function arrows(source: Source): Finding[] {
  const found: Finding[] = []
  const { package: own } = source
  for (const { from, file, line } of source.imports) {
    const report = (what: string): number => found.push({ path: source.path, line, what })
    if (file?.startsWith('packages/') === true && own !== undefined && !file.startsWith(`packages/${own}/`))
      report(`reaches into ${file}; import the package`)
    const target = /^@samsa\/([^/]+)(\/.*)?$/.exec(from)
    const name = target?.[1]
    if (own === undefined || name === undefined || name === own || source.isTest) continue
    if (target?.[2] !== undefined && target[2] !== '/package.json') report(`only a package's index is public: ${from}`)
    const allowed = rowOf(name) < rowOf(own) || (siblings[own]?.includes(name) ?? false)
    if (rowOf(own) < 0) report(`packages/${own} has no row in scripts/tidy/layers.ts`)
    else if (!allowed || (forbidden[own]?.includes(name) ?? false)) report(`${own} must not import ${name} (layers, docs/architecture.md)`)
    else if (!dependencies(own).has(from)) report(`${from} is not among the dependencies of packages/${own}/package.json`)
  }
  return found
}

function pureness(source: Source): Finding[] {
  const { package: own } = source
  if (own === undefined || source.isTest || !plain.has(own)) return []
  const found: Finding[] = []
  for (const { from, line, typeOnly } of source.imports) {
    if (!from.startsWith('node:') || typeOnly || (allowedOfNode[own]?.includes(from) ?? false)) continue
    found.push({ path: source.path, line, what: `a core imports nothing of Node's: ${from}` })
  }
  if (!cores.has(own)) return found
  source.lines.forEach((line, index) => {
    if (/(?<![\w$.])(await|async)\b/.test(codeOf(line))) found.push({ path: source.path, line: index + 1, what: 'a core awaits nothing' })
  })
  return found
}

const manifests = new Map<string, ReadonlySet<string>>()

function dependencies(name: string): ReadonlySet<string> {
  let known = manifests.get(name)
  if (known === undefined) {
    const manifest: { dependencies?: Record<string, string> } = JSON.parse(readFileSync(`${root}packages/${name}/package.json`, 'utf8'))
    known = new Set(Object.keys(manifest.dependencies ?? {}))
    manifests.set(name, known)
  }
  return known
}
