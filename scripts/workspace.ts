// The packages of this repository. Each is in `packages/GROUP/NAME`, and no two have one name.
import { globSync } from 'node:fs'

import { root } from './command.ts'

const folders = globSync('packages/*/*/package.json', { cwd: root })
  .map((manifest) => manifest.split(/[/\\]/))
  .map(([, group, name = '']) => [name, `packages/${group}/${name}`] as const)

/** By a package's name without `@samsa/`, its folder from the root: `packages/server/log`. */
export const packageFolders: ReadonlyMap<string, string> = new Map(folders.sort())

/** The folder of a package, from the root. Throws if there is no such package. */
export function packageFolder(name: string): string {
  const folder = packageFolders.get(name)
  if (folder === undefined) throw new Error(`No package is named ${name}`)
  return folder
}

/** Whether `npm test` can run this file. System and nightly tests need more than the clone. */
export function isPortableTest(path: string): boolean {
  return /(?<!\.system|\.nightly)\.test\.ts$/.test(path)
}
