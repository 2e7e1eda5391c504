import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { createRequire } from 'node:module'
import { basename, join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Installed } from './catalog.ts'
import { BUILT_IN, exportedPlugins } from './plugin.ts'
import { resolvePluginImports } from './resolution.ts'
import { KAFKA_VERSION } from '@samsa/stdx'

/** Marks a package as a plugin, among the `keywords` of its package.json. */
const KEYWORD = 'samsa-connect-plugin'
const MODULE_FILE = /(?<!\.test|\.d)\.[cm]?[jt]s$/

/** A package or a single file with plugins. */
export interface PluginLocation {
  readonly path: string
  readonly module: string
  readonly version: string
}

type Exports = string | { readonly [condition: string]: Exports | undefined }

interface Manifest {
  readonly version?: string
  readonly keywords?: readonly string[]
  readonly main?: string
  readonly exports?: Exports
}

/** What is used here of Yarn's module `pnpapi`. */
interface PlugAndPlay {
  readonly topLevel: object
  findPackageLocator(path: string): object | null
  getPackageInformation(locator: object): {
    readonly packageLocation: string
    readonly packageDependencies: ReadonlyMap<string, unknown>
  }
  resolveToUnqualified(name: string, issuer: string): string
}

/**
 * The locations in one entry of `plugin.path`: a file, a package, or a folder with files, packages
 * or `node_modules`. Throws if it is missing.
 */
export function locationsAt(path: string): PluginLocation[] {
  if (statSync(path).isFile()) return fileAt(path)
  const own = packageAt(path)
  return own.length > 0
    ? own
    : [
        ...childrenOf(path).flatMap(fileAt),
        ...packagesIn(path),
        ...packagesIn(join(path, 'node_modules')),
      ]
}

/**
 * Samsa's own connector packages that are installed beside this one. They need no `plugin.path`.
 */
export function ownLocations(): PluginLocation[] {
  const require = createRequire(import.meta.url)
  if (process.versions['pnp'] !== undefined)
    return ownPlugAndPlayFolders(require('pnpapi')).flatMap(packageAt)
  const folders = require.resolve.paths('@samsa/connect') ?? []
  return (
    folders.map((folder) => packagesIn(join(folder, '@samsa'))).find(({ length }) => length > 0) ??
    []
  )
}

let ownModules: ReadonlySet<string> | undefined

/** Whether a module of plugins is built in, or one of Samsa's own connector packages. */
export function isOwnModule(module: string): boolean {
  if (Object.hasOwn(BUILT_IN, module)) return true
  ownModules ??= new Set(ownLocations().map((location) => location.module))
  return ownModules.has(module)
}

/**
 * Yarn's Plug'n'Play has no `node_modules`. These are the dependencies of the workspace in which
 * the process runs.
 */
function ownPlugAndPlayFolders(pnp: PlugAndPlay): string[] {
  const workspace = pnp.getPackageInformation(
    pnp.findPackageLocator(`${process.cwd()}/`) ?? pnp.topLevel,
  )
  const installed = [...workspace.packageDependencies].filter(
    ([name, reference]) => name.startsWith('@samsa/') && reference !== null,
  )
  return installed.map(([name]) => pnp.resolveToUnqualified(name, workspace.packageLocation))
}

/** Imports a location. Rejects if its code fails. */
export async function loadLocation({
  module,
  version,
}: Omit<PluginLocation, 'path'>): Promise<Installed[]> {
  if (!Object.hasOwn(BUILT_IN, module)) resolvePluginImports()
  return (await exportedPlugins(module)).map((plugin) => ({
    plugin,
    module,
    version: plugin.version ?? version,
  }))
}

export async function loadBuiltIn(): Promise<Installed[]> {
  return (
    await Promise.all(
      Object.keys(BUILT_IN).map((module) => loadLocation({ module, version: KAFKA_VERSION })),
    )
  ).flat()
}

function packagesIn(folder: string): PluginLocation[] {
  return childrenOf(folder).flatMap((child) =>
    basename(child).startsWith('@') ? packagesIn(child) : packageAt(child),
  )
}

function packageAt(folder: string): PluginLocation[] {
  const file = join(folder, 'package.json')
  const text = existsSync(file) ? readFileSync(file, 'utf8') : ''
  if (!text.includes(KEYWORD)) return []
  const { keywords, version = '0.0.0', exports, main = 'index.js' }: Manifest = JSON.parse(text)
  const path = realpathSync(folder)
  return keywords?.includes(KEYWORD)
    ? [{ path, version, module: pathToFileURL(join(path, entryOf(exports) ?? main)).href }]
    : []
}

function entryOf(exports: Exports | undefined): string | undefined {
  if (typeof exports !== 'object') return exports
  return entryOf(
    exports['.'] ??
      exports['node'] ??
      exports['import'] ??
      exports['default'] ??
      exports['require'],
  )
}

function fileAt(path: string): PluginLocation[] {
  return MODULE_FILE.test(path) && statSync(path).isFile()
    ? [{ path: resolve(path), version: '0.0.0', module: pathToFileURL(path).href }]
    : []
}

function childrenOf(folder: string): string[] {
  return existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []
}
