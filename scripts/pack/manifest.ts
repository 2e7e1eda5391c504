import { spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

import { root } from '../command.ts'
import { packageFolder, packageFolders } from '../workspace.ts'
import { INLINED } from './inlined-packages.ts'
import { isOptionalFeature } from './optional-features.ts'

export interface Manifest {
  readonly name: string
  readonly version: string
  readonly license: string
  readonly description?: string
  readonly keywords?: readonly string[]
  /**
   * `guide` is the file that becomes the README, if that is not docs/develop/FOLDER.md or the
   * package's own.
   */
  readonly samsa?: { readonly guide: string }
  readonly bin?: Readonly<Record<string, string>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
  readonly peerDependenciesMeta?: Readonly<Record<string, { readonly optional?: boolean }>>
  readonly [key: string]: unknown
}

/** The metadata of a published package. */
export interface Publication {
  readonly folder: string
  readonly name: string
  readonly version: string
  /** The name of its tarball. */
  readonly tarball: string
  readonly description: string
  /** The file of the repository that becomes its README. */
  readonly guide: string
  readonly keywords: readonly string[]
}

/** The major version that all packages need. */
export const OLDEST_NODE = 26

/** Declarations use Buffer. Any version will do, so that a project's own is the only one. */
const TYPES = { '@types/node': '*' }
/** Native code that is quicker than ours: without it everything works. */
const ACCELERATORS: ReadonlySet<string> = new Set(['@node-rs/crc32', 'lz4-napi', 'snappy'])
/** Koffi's builds have no public interface of their own, so their version is exact. */
const isKoffiBuild = (dependency: string): boolean => dependency.startsWith('@koromix/')
/**
 * Used if the program has them. OpenTelemetry's API comes with the SDK that a program registers;
 * koffi reaches the libraries of the machine where no build of it comes with the package.
 */
const PEERS: Readonly<Record<string, string>> = { '@opentelemetry/api': '^1.0.0', koffi: '^3.0.0' }
/** Optional peers of the two clients, whose size they would double. */
const NOT_IN_CLIENTS: ReadonlySet<string> = new Set(['@types/node', 'snappy'])

export function readManifest(folder: string): Manifest {
  const manifest: Manifest = JSON.parse(
    readFileSync(`${root}${packageFolder(folder)}/package.json`, 'utf8'),
  )
  return manifest
}

/** A plugin does not bundle this package. It gets the copy of the worker that loads it. */
export const CONNECT = '@samsa/connect'

/** The testing module of `@samsa/nestjs` loads it from the project. */
const TESTING = '@samsa/testing'

export function isConnectPlugin(folder: string): boolean {
  return readManifest(folder).keywords?.includes('samsa-connect-plugin') ?? false
}

/**
 * The manifest of a bundled package. It depends on the third-party packages whose names occur in
 * its `code`.
 */
export function publishedManifest(
  publication: Pick<Publication, 'folder' | 'description' | 'keywords'>,
  code: string,
  bin: Readonly<Record<string, string>>,
): object {
  const { name, version, license, peerDependencies } = readManifest(publication.folder)
  const isClient = ['client', 'kafkajs'].includes(publication.folder)
  // The client of SQL only makes HTTP requests, and the executors of rules only compute.
  const hasKoffi = !isClient && !/^(sql-client|rules-.*)$/.test(publication.folder)
  const used = Object.entries({ ...foreignDependencies(), ...PEERS })
    .filter(([dependency]) => code.includes(`"${dependency}"`) || code.includes(`("${dependency}/`))
    .filter(([dependency]) => !INLINED.has(dependency))
    .filter(([dependency]) => hasKoffi || !isKoffiBuild(dependency))
    .map(([dependency, wanted]): [string, string] => [
      dependency,
      PEERS[dependency] ?? (isKoffiBuild(dependency) ? wanted : `^${wanted}`),
    ])
    .concat(Object.entries(TYPES))
  const isPeer = (dependency: string): boolean => {
    if (isClient && NOT_IN_CLIENTS.has(dependency)) return true
    return dependency in PEERS || isOptionalFeature(publication.folder, dependency)
  }
  const peers = used.filter(([dependency]) => isPeer(dependency))
  if (isConnectPlugin(publication.folder)) peers.push([CONNECT, `^${version}`])
  if (code.includes(`("${TESTING}")`)) peers.push([TESTING, `^${version}`])
  // The serializers load these by the type of a rule.
  for (const executors of new Set(code.match(/(?<=")@samsa\/rules-\w+(?=")/g)))
    if (packageFolders.has(executors.replace('@samsa/', ''))) peers.push([executors, `^${version}`])
  const others = used.filter(([dependency]) => !isPeer(dependency))
  const isOptional = ([dependency = '']: readonly (string | undefined)[]): boolean =>
    ACCELERATORS.has(dependency) || isKoffiBuild(dependency)
  const hasCommands = Object.keys(bin).length > 0
  return {
    name,
    version,
    description: publication.description,
    keywords: publication.keywords,
    license,
    ...origin(publication.folder),
    publishConfig: { access: 'public' },
    type: 'commonjs',
    main: './dist/index.js',
    types: './dist/index.d.ts',
    exports: {
      '.': { types: './dist/index.d.ts', default: './dist/index.js' },
      './package.json': './package.json',
    },
    ...(hasCommands ? { bin } : {}),
    files: hasCommands ? ['dist', 'bin'] : ['dist'],
    dependencies: Object.fromEntries(others.filter((other) => !isOptional(other))),
    optionalDependencies: Object.fromEntries(others.filter(isOptional)),
    peerDependencies: { ...peerDependencies, ...Object.fromEntries(peers) },
    peerDependenciesMeta: Object.fromEntries(
      peers.map(([dependency]) => [dependency, { optional: true }]),
    ),
    engines: { node: `>=${OLDEST_NODE}` },
  }
}

/**
 * Where a package comes from: the repository that the root's manifest names, and the commit if the
 * checkout has no changes.
 */
function origin(folder: string): object {
  const { repository }: { repository?: { url: string } } = JSON.parse(
    readFileSync(`${root}package.json`, 'utf8'),
  )
  const git = (...args: string[]): string | undefined =>
    spawnSync('git', args, { cwd: root, encoding: 'utf8' }).stdout?.trim()
  const gitHead = git('status', '--porcelain') === '' && git('rev-parse', 'HEAD')
  return {
    ...(repository
      ? { repository: { type: 'git', url: repository.url, directory: packageFolder(folder) } }
      : {}),
    ...(gitHead ? { gitHead } : {}),
  }
}

/** The third-party dependencies of our packages, with versions. */
export function foreignDependencies(): Record<string, string> {
  const manifests = [...packageFolders.keys()].map(readManifest)
  const all = manifests.flatMap(({ dependencies, optionalDependencies }) =>
    Object.entries({ ...dependencies, ...optionalDependencies }),
  )
  return Object.fromEntries(all.filter(([name]) => !name.startsWith('@samsa/')).sort())
}
