// What `@samsa/kafkajs` needs besides its bundle, so that it can be installed as `kafkajs`.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import type { Plugin } from 'rolldown'

import { root } from '../command.ts'

const INSTRUMENTED = './instrumented/index.cjs'
const MAIN_PATHS = [
  'index',
  'index.js',
  'types',
  'types/index',
  'types/index.js',
  'types/index.d.ts',
]

const OTHER_FILE = `throw new Error(
  '@samsa/kafkajs does not have this file of kafkajs/src. Use the public API, @samsa/client, ' +
    'or kafkajs/src/cluster to read without a group. See docs/develop/kafkajs.md.',
)
`

/** Tracers recognise these files by their paths, so they are copied beside a bundle. */
export const instrumentedFiles: Plugin = {
  name: 'files that tracers wrap',
  resolveId: (id) => (id.endsWith(INSTRUMENTED) ? { id: INSTRUMENTED, external: true } : undefined),
  writeBundle({ dir }) {
    if (dir === undefined || ![...this.getModuleIds()].includes(INSTRUMENTED)) return
    cpSync(join(root, 'packages/clients/kafkajs/src/instrumented'), join(dir, 'instrumented'), {
      recursive: true,
      filter: (path) => !path.endsWith('.d.cts'),
    })
  },
}

/** Gives the package in `target` its version, and the paths and enums of kafkajs. */
export async function completeKafkajs(target: string, version: string): Promise<void> {
  const edit = (file: string, change: (text: string) => string): void =>
    writeFileSync(join(target, file), change(readFileSync(join(target, file), 'utf8')))
  const deepExports = await writeDeepImports(target)
  edit('dist/index.d.ts', withEnums)
  edit('package.json', (text) => {
    const manifest = JSON.parse(text)
    const mainExports = MAIN_PATHS.map((path) => [`./${path}`, manifest.exports['.']])
    const exports = { ...manifest.exports, ...Object.fromEntries([...mainExports, ...deepExports]) }
    // TypeScript's resolution `node10` does not read `exports`.
    const types = Object.fromEntries(MAIN_PATHS.map((path) => [path, [manifest.types]]))
    const completed = { ...manifest, version, exports, typesVersions: { '*': types } }
    return `${JSON.stringify(completed, undefined, 2)}\n`
  })
}

/**
 * Returns the entries of `exports`. The files are not in a folder `src`, where tracers would wrap
 * them a second time.
 */
async function writeDeepImports(target: string): Promise<string[][]> {
  const { deepImports } = await import('@samsa/kafkajs')
  mkdirSync(join(target, 'dist/deep'))
  writeFileSync(join(target, 'dist/deep/other.js'), OTHER_FILE)
  const known = Object.entries(deepImports).flatMap(([path, load]) => {
    const file = `./dist/deep/${path.replaceAll('/', '-')}.js`
    const code = `module.exports = require('../index.js').deepImports['${path}']()
// Node reads the names for \`import\` from this line.
0 && (module.exports = { ${Object.keys(load()).join(', ')} })
`
    writeFileSync(join(target, file), code)
    const name = `./src/${path}`
    return [name, `${name}.js`, name.replace(/\/index$/, '')].map((alias) => [alias, file])
  })
  return [...known, ['./src/*', './dist/deep/other.js']]
}

/**
 * kafkajs declares enums, which our sources cannot have. Programs assign any number to them, and
 * use their members as types.
 */
function withEnums(declarations: string): string {
  return declarations.replace(
    /declare const (\w+): \{([^}]+)\};\s+(?:export )?type \1 = .+/g,
    (_text, name: string, members: string) =>
      `declare enum ${name} {${members.replace(/readonly (\w+): (\d+);/g, '$1 = $2,')}}`,
  )
}
