import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

import { rolldown } from 'rolldown'
import type { Plugin } from 'rolldown'
import { dts } from 'rolldown-plugin-dts'

import { root } from '../command.ts'
import { CONNECT, isConnectPlugin, readManifest } from './manifest.ts'
import { packageFolder } from '../workspace.ts'

const NOT_PUBLISHED = ['test', 'bench', 'sim'].map((kind) => `${root}packages/**/*.${kind}.ts`)

/**
 * Declarations of these packages and of those that they use, each source's own, in `out`.
 * `npm run typecheck` checks the types.
 */
export function declare(out: string, folders: readonly string[]): void {
  const used = new Set(folders)
  for (const folder of used)
    for (const name of Object.keys(readManifest(folder).dependencies ?? {}))
      if (name.startsWith('@samsa/')) used.add(name.slice('@samsa/'.length))
  const config = join(out, 'tsconfig.json')
  const options = {
    extends: `${root}tsconfig.base.json`,
    compilerOptions: {
      rootDir: root,
      outDir: out,
      emitDeclarationOnly: true,
      noCheck: true,
      declarationMap: false,
      sourceMap: false,
      incremental: false,
      stripInternal: true,
      typeRoots: [`${root}node_modules/@types`],
    },
    include: Array.from(used, (folder) => `${root}${packageFolder(folder)}/src`),
    exclude: NOT_PUBLISHED,
  }
  writeFileSync(config, JSON.stringify(options))
  const tsc = join(root, 'node_modules/typescript/bin/tsc')
  execFileSync(process.execPath, [tsc, '-p', config], { stdio: 'inherit' })
}

/**
 * One file with what can be reached from the package's `index`: `declared` is the folder that
 * `declare` filled.
 */
export async function bundleDeclarations(
  declared: string,
  folder: string,
  target: string,
): Promise<void> {
  const ownPackages: Plugin = {
    name: 'own packages',
    resolveId: {
      order: 'pre',
      filter: { id: /^@samsa\// },
      handler: (id) =>
        join(declared, relative(root, fileURLToPath(import.meta.resolve(id)))).replace(
          /\.ts$/,
          '.d.ts',
        ),
    },
  }
  const build = await rolldown({
    input: { index: join(declared, packageFolder(folder), 'src/index.d.ts') },
    external: [/^node:/, /^@nestjs\//, ...(isConnectPlugin(folder) ? [CONNECT] : [])],
    // Rolldown would read the one of `declare`, and cannot follow its `extends` to a drive letter.
    tsconfig: false,
    checks: { pluginTimings: false },
    plugins: [ownPackages, dts({ dtsOnly: true, tsconfig: false, generator: 'oxc' })],
  })
  await build.write({ dir: target, format: 'es' })
  await build.close()
  const path = join(target, 'index.d.ts')
  writeFileSync(path, `/// <reference types="node" />\n${compatible(readFileSync(path, 'utf8'))}`)
}

/**
 * TypeScript takes two classes with private fields for different ones, even if they are the same
 * class of two packages: a `Kafka` of `@samsa/testing` could not be passed where one of
 * `@samsa/client` is wanted. Without the mark of private fields, what a class offers decides.
 */
function compatible(declarations: string): string {
  return declarations.replace(/^ *#private;\n/gm, '')
}
