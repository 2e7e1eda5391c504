import { execFileSync } from 'node:child_process'
import { isBuiltin } from 'node:module'

import type { Manifest } from './manifest.ts'
import { SBOM_FILE } from './sbom.ts'

const NEEDED = [
  'package.json',
  'README.md',
  'LICENSE',
  'dist/index.js',
  'dist/index.d.ts',
  SBOM_FILE,
]
/** Scripts, the licences and the list of what they contain, the console's page, and the Java worker's sources. */
const ALLOWED =
  /^(package\.json|README\.md|LICENSE|dist\/[\w-]+\.js|dist\/THIRD-PARTY\.txt|dist\/sbom\.cdx\.json|dist\/index\.d\.ts|dist\/java\/.+|dist\/(instrumented|deep)\/.+\.(c?js|json)|dist\/web\/.+|bin\/[\w-]+\.js)$/

/** Lists the problems with the files of an archive. */
export function tarballFaults(tarball: string): string[] {
  const files = execFileSync('tar', ['-tzf', tarball], { encoding: 'utf8' })
    .trim()
    .split('\n')
    .map((file) => file.replace(/^package\//, ''))
  const read = (...paths: string[]): string =>
    execFileSync('tar', ['-xzOf', tarball, ...paths.map((path) => `package/${path}`)], {
      encoding: 'utf8',
      maxBuffer: 2 ** 30,
    })
  const manifest: Manifest = JSON.parse(read('package.json'))
  const code = read(...files.filter((file) => /^dist\/[\w-]+\.js$/.test(file)))
  return [
    ...NEEDED.filter((file) => !files.includes(file)).map((file) => `${tarball} has no ${file}`),
    ...files
      .filter((file) => !ALLOWED.test(file))
      .map((file) => `${tarball} has ${file}, which is not needed`),
    ...files
      .filter((file) => /^dist\/(index|core|main)\.js$/.test(file))
      .filter((file) => !/^["']use strict/.test(read(file)))
      .map((file) => `${tarball} has ${file}, which is not in strict mode as its sources are`),
    ...undeclared(manifest, code).map(
      (name) => `${tarball} loads ${name}, which its manifest does not name`,
    ),
  ]
}

/**
 * npm's flat layout often hides such a fault. pnpm and Plug'n'Play report it, but only when that
 * code runs.
 */
function undeclared(manifest: Manifest, code: string): string[] {
  const { dependencies, optionalDependencies, peerDependencies } = manifest
  // Plug'n'Play provides `pnpapi` itself.
  const declared = { ...dependencies, ...optionalDependencies, ...peerDependencies, pnpapi: '' }
  const loaded = Array.from(
    code.matchAll(/\b(?:require|import)\("((?:@[\w-]+\/)?\w[\w.:-]*)[^"]*"\)/g),
    ([, name = '']) => name,
  )
  return [...new Set(loaded)].filter((name) => !isBuiltin(name) && !(name in declared))
}
