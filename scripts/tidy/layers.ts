// The layers of docs/internals/architecture.md. The folder of a package says what it may import.
import { readFileSync } from 'node:fs'

import { root } from '../command.ts'
import { packageFolder, packageFolders } from '../workspace.ts'
import { codeOf } from './sources.ts'
import type { Finding, Import, Source } from './sources.ts'

/** A package imports only from its own group, and from those before it. */
const GROUPS = [
  'foundation',
  'kafka',
  'server',
  'clients',
  'operations',
  'analytics',
  'connect',
  'services',
  'apps',
  'testing',
]

/** All other groups reach a broker by Kafka's protocol, so they also work with Apache Kafka. */
const SERVER_USERS: ReadonlySet<string> = new Set(['server', 'apps', 'testing'])

/** The testing module of `@samsa/nestjs` loads the test broker when a test asks for it. */
const EXCEPTION = { from: 'nestjs', to: 'testing' }

/**
 * These decide from their inputs alone, so they have nothing to wait for. So do all of `server` but
 * the broker.
 */
const CORES: ReadonlySet<string> = new Set(['auth', 'schema'])

/** Like the cores, these import nothing of Node's. */
const PORTABLE: ReadonlySet<string> = new Set([
  'stdx',
  'values',
  'ports',
  'protocol',
  'config',
  'metrics',
])

const ALLOWED_OF_NODE: Readonly<Record<string, readonly string[]>> = { protocol: ['node:zlib'] }

export function layerFindings(sources: ReadonlyMap<string, Source>): Finding[] {
  return [...sources.values()].flatMap((source) => [
    ...importFindings(source),
    ...purityFindings(source),
  ])
}

/** Finds dependencies on our packages that only tests import, or nothing. */
export function dependencyFindings(sources: ReadonlyMap<string, Source>): Finding[] {
  const found: Finding[] = []
  for (const [name, own] of Map.groupBy(sources.values(), (source) => source.package)) {
    if (name === undefined) continue
    for (const dependency of ownDependencies(name)) {
      const isImported = own.some(
        ({ text, isTest }) => !isTest && new RegExp(`'@samsa/${dependency}['/]`).test(text),
      )
      if (!isImported)
        found.push({
          path: `${packageFolder(name)}/package.json`,
          line: 1,
          what: `no source imports @samsa/${dependency}`,
        })
    }
  }
  return found
}

/**
 * Finds packages that depend on themselves through others. The groups cannot show a cycle within
 * one of them.
 */
export function packageCycleFindings(dependenciesOf = ownDependencies): Finding[] {
  return [...packageFolders].flatMap(([name, folder]) => {
    const reached = new Set(dependenciesOf(name))
    for (const other of reached) for (const next of dependenciesOf(other)) reached.add(next)
    return reached.has(name)
      ? { path: `${folder}/package.json`, line: 1, what: `${name} is in a cycle of packages` }
      : []
  })
}

function groupOf(name: string): string {
  return packageFolders.get(name)?.split('/')[1] ?? ''
}

function mayImport(from: string, to: string): boolean {
  if (from === EXCEPTION.from && to === EXCEPTION.to) return true
  if (groupOf(to) === 'server') return SERVER_USERS.has(groupOf(from))
  return GROUPS.indexOf(groupOf(to)) <= GROUPS.indexOf(groupOf(from))
}

function importFindings(source: Source): Finding[] {
  const { package: own, path } = source
  if (own === undefined) return []
  if (!GROUPS.includes(groupOf(own)))
    return [{ path, line: 1, what: `${own} is in no group of scripts/tidy/layers.ts` }]
  return source.imports.flatMap((imported) => {
    const what = importProblem(own, source, imported)
    return what === undefined ? [] : { path, line: imported.line, what }
  })
}

function importProblem(own: string, source: Source, { from, file }: Import): string | undefined {
  if (file?.startsWith('packages/') === true && !file.startsWith(`${packageFolder(own)}/`))
    return `reaches into ${file}; import the package`
  const [, name, subpath = ''] = /^@samsa\/([^/]+)(\/.*)?$/.exec(from) ?? []
  if (name === undefined || name === own || source.isTest) return undefined
  if (!mayImport(own, name))
    return `${own} must not import ${name} (layers, docs/internals/architecture.md)`
  if (!ownDependencies(own).includes(name))
    return `@samsa/${name} is not among the dependencies of ${packageFolder(own)}/package.json`
  if (!Object.hasOwn(readManifest(name).exports ?? {}, `.${subpath}`))
    return `the package does not export ${from}`
  return undefined
}

function purityFindings({ package: own, path, isTest, imports, lines }: Source): Finding[] {
  if (own === undefined || isTest) return []
  const isCore = CORES.has(own) || (groupOf(own) === 'server' && own !== 'broker')
  if (!isCore && !PORTABLE.has(own)) return []
  const found: Finding[] = []
  for (const { from, line, typeOnly } of imports) {
    const isAllowed = typeOnly || ALLOWED_OF_NODE[own]?.includes(from) === true
    if (from.startsWith('node:') && !isAllowed)
      found.push({ path, line, what: `a core imports nothing of Node's: ${from}` })
  }
  if (!isCore) return found
  lines.forEach((line, index) => {
    if (/(?<![\w$.])(await|async)\b/.test(codeOf(line)))
      found.push({ path, line: index + 1, what: 'a core awaits nothing' })
  })
  return found
}

interface Manifest {
  readonly exports?: Readonly<Record<string, unknown>>
  readonly dependencies?: Readonly<Record<string, string>>
}

const manifests = new Map<string, Manifest>()

function readManifest(name: string): Manifest {
  const manifest: Manifest =
    manifests.get(name) ??
    JSON.parse(readFileSync(`${root}${packageFolder(name)}/package.json`, 'utf8'))
  manifests.set(name, manifest)
  return manifest
}

/** The names of our packages that this one depends on, without `@samsa/`. */
function ownDependencies(name: string): readonly string[] {
  return Object.keys(readManifest(name).dependencies ?? {}).flatMap(
    (dependency) => /^@samsa\/(.*)/.exec(dependency)?.[1] ?? [],
  )
}
