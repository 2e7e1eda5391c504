// Replaces every copy of kafkajs in a user's project, whichever version its plugins ask for.
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import { parseDocument } from 'yaml'

import {
  editManifest,
  fileSpecifier,
  install,
  lockFile,
  PNPM_SETTINGS,
  readProjectManifest,
  readText,
  setDependency,
} from './package-manager.ts'
import type { PackageManager, ProjectManifest } from './package-manager.ts'

/** Whether the project, or by its lock file any of its dependencies, needs `kafkajs`. */
export function usesKafkajs(manager: PackageManager, folder: string): boolean {
  return (
    wantedRanges(readProjectManifest(folder) ?? {}).length > 0 ||
    /[\s"]\/?kafkajs@|node_modules\/kafkajs"/.test(readText(lockFile(manager) ?? ''))
  )
}

/** Takes effect with the next installation. `version` is that of the package manager. */
export async function overrideKafkajs(
  manager: PackageManager,
  version: string,
  tarball: string,
): Promise<void> {
  const { name, root } = manager
  if (name === 'npm') return await overrideWithNpm(manager, tarball)
  const kafkajs = fileSpecifier(root, tarball)
  if (name === 'pnpm') {
    const settings = parseDocument(readText(join(root, PNPM_SETTINGS)))
    // pnpm 11 no longer reads its settings from package.json.
    if (Number.parseInt(version) >= 11 || settings.has('overrides')) {
      settings.setIn(['overrides', 'kafkajs'], kafkajs)
      return writeFileSync(join(root, PNPM_SETTINGS), settings.toString())
    }
  }
  editManifest(root, (manifest) => {
    const { pnpm, overrides, resolutions } = manifest
    if (name === 'pnpm') manifest.pnpm = { ...pnpm, overrides: { ...pnpm?.overrides, kafkajs } }
    // Bun reads `resolutions` only if there are no `overrides`.
    else if (name === 'bun' && overrides) manifest.overrides = { ...overrides, kafkajs }
    else manifest.resolutions = { ...resolutions, kafkajs }
  })
}

/**
 * npm looks for the file of an override in the folder of each dependent package. So the tarball is
 * a dependency of the root, and overrides only widen the ranges that it does not satisfy.
 */
async function overrideWithNpm(manager: PackageManager, tarball: string): Promise<void> {
  const depend = (folder: string): void =>
    editManifest(folder, (manifest) => {
      setDependency(manifest, 'dependencies', 'kafkajs', fileSpecifier(folder, tarball))
      delete manifest.overrides?.['kafkajs']
    })
  depend(manager.root)
  // Only lists the packages. The installation that follows checks their peer dependencies.
  await install(manager, '--package-lock', '--package-lock-only', '--ignore-scripts', '--force')
  const lockPath = lockFile(manager) ?? ''
  const lock: { packages: Record<string, ProjectManifest> } = JSON.parse(readText(lockPath))
  for (const [path, entry] of Object.entries(lock.packages)) {
    // A linked package outside the project has its own installation.
    if (path.startsWith('..')) continue
    const name = /.*node_modules\/(.+)/.exec(path)?.[1]
    if (path.endsWith('/node_modules/kafkajs')) {
      // npm would keep a nested copy although it is no longer needed.
      delete lock.packages[path]
      rmSync(join(manager.root, path), { recursive: true, force: true })
    } else if (wantedRanges(entry).some((range) => !/^(\*|\^2[.\d]*|>= ?[.\d]+)$/.test(range))) {
      if (name === undefined) depend(join(manager.root, path))
      else editManifest(manager.root, (manifest) => widenRange(manifest, name))
    }
  }
  writeFileSync(lockPath, `${JSON.stringify(lock, undefined, 2)}\n`)
}

function widenRange(manifest: ProjectManifest, dependent: string): void {
  const present = manifest.overrides?.[dependent]
  const others = typeof present === 'string' ? { '.': present } : present
  manifest.overrides = { ...manifest.overrides, [dependent]: { ...others, kafkajs: '^2' } }
}

function wantedRanges(manifest: ProjectManifest): string[] {
  const { dependencies, devDependencies, optionalDependencies, peerDependencies } = manifest
  return [dependencies, devDependencies, optionalDependencies, peerDependencies].flatMap(
    (section) => section?.['kafkajs'] ?? [],
  )
}
