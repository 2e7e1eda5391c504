// The package manager of a user's project.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, matchesGlob, normalize, relative } from 'node:path'

import { parse } from 'yaml'

import { runTool } from './tool.ts'

export type Section = 'dependencies' | 'devDependencies' | 'optionalDependencies'

export interface ProjectManifest extends Partial<Record<Section, Record<string, string>>> {
  packageManager?: string
  workspaces?: string[] | { packages?: string[] }
  peerDependencies?: Record<string, string>
  overrides?: Record<string, string | object>
  resolutions?: object
  pnpm?: { overrides?: object }
}

export interface PackageManager {
  readonly name: string
  /** The folder with the lock file and the overrides: the root of a workspace, or the project. */
  readonly root: string
}

const LOCK_FILES: Readonly<Record<string, readonly string[]>> = {
  npm: ['npm-shrinkwrap.json', 'package-lock.json'],
  pnpm: ['pnpm-lock.yaml'],
  yarn: ['yarn.lock'],
  bun: ['bun.lock', 'bun.lockb'],
}
export const PNPM_SETTINGS = 'pnpm-workspace.yaml'

/** Follows the field `packageManager`, or else the lock file. Throws if that is ambiguous. */
export function findPackageManager(folder: string): PackageManager {
  const root = workspaceRoot(folder)
  const locked = Object.keys(LOCK_FILES).filter((name) => lockFile({ name, root }) !== undefined)
  const declared = readProjectManifest(root)?.packageManager?.split('@')[0]
  if (declared === undefined && locked.length > 1)
    throw new Error(
      `${root} has lock files of ${locked.join(' and ')}. Remove one, or set "packageManager" in package.json.`,
    )
  const name = declared ?? locked[0] ?? (existsSync(join(root, PNPM_SETTINGS)) ? 'pnpm' : 'npm')
  if (!(name in LOCK_FILES))
    throw new Error(`The project uses ${name}. Only npm, pnpm, Yarn and Bun are supported.`)
  return { name, root }
}

function workspaceRoot(folder: string): string {
  for (let child = folder; child !== dirname(child); child = dirname(child)) {
    const root = dirname(child)
    const workspaces: ProjectManifest['workspaces'] =
      parse(readText(join(root, PNPM_SETTINGS)))?.packages ?? readProjectManifest(root)?.workspaces
    const patterns = Array.isArray(workspaces) ? workspaces : (workspaces?.packages ?? [])
    const matching = patterns.filter((pattern) =>
      matchesGlob(relative(root, folder), normalize(pattern.replace(/^!|\/$/g, ''))),
    )
    if (matching.length > 0 && !matching.some((pattern) => pattern.startsWith('!'))) return root
  }
  return folder
}

export function lockFile({ name, root }: PackageManager): string | undefined {
  return LOCK_FILES[name]?.map((file) => join(root, file)).find((path) => existsSync(path))
}

/** Installs what the manifests name, and updates the lock file, also in a CI job. */
export async function install({ name, root }: PackageManager, ...more: string[]): Promise<void> {
  const flags = {
    npm: ['--no-audit', '--no-fund', '--loglevel', 'error'],
    pnpm: ['--no-frozen-lockfile'],
  }[name]
  const env = { ...process.env, YARN_ENABLE_IMMUTABLE_INSTALLS: 'false' }
  await runTool(name, ['install', ...(flags ?? []), ...more], { cwd: root, env, stdio: 'inherit' })
}

export function fileSpecifier(folder: string, tarball: string): string {
  return `file:${relative(folder, tarball).replaceAll('\\', '/')}`
}

/** A dependency that the manifest already has stays in its section. */
export function setDependency(
  manifest: ProjectManifest,
  usual: Section,
  name: string,
  specifier: string,
): void {
  const all: Section[] = ['dependencies', 'devDependencies', 'optionalDependencies']
  const present = all.filter((section) => manifest[section]?.[name] !== undefined)
  for (const section of present.length > 0 ? present : [usual])
    manifest[section] = { ...manifest[section], [name]: specifier }
}

export function readProjectManifest(folder: string): ProjectManifest | undefined {
  const text = readText(join(folder, 'package.json'))
  return text === '' ? undefined : JSON.parse(text)
}

/** Keeps the file's indentation and line endings. */
export function editManifest(folder: string, change: (manifest: ProjectManifest) => void): void {
  const path = join(folder, 'package.json')
  const [, newline = '\n', indentation = '  '] = /(\r?\n)([ \t]+)/.exec(readText(path)) ?? []
  const manifest = readProjectManifest(folder) ?? {}
  change(manifest)
  writeFileSync(
    path,
    `${JSON.stringify(manifest, undefined, indentation)}\n`.replaceAll('\n', newline),
  )
}

/** Without a byte order mark, and empty if the file does not exist. */
export function readText(path: string): string {
  return existsSync(path) ? new TextDecoder().decode(readFileSync(path)) : ''
}
