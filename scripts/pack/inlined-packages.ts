// Third-party packages that are bundled, because we use a tenth of their installed size, or less.
import { globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

import type { Plugin } from 'rolldown'

import { root } from '../command.ts'

export const INLINED: ReadonlySet<string> = new Set([
  '@dagrejs/dagre',
  'jks-js',
  'lru-cache',
  'node-forge',
  'properties-file',
])

/** The readers of JKS and PKCS12 have a file of their own, which only their users load. */
export const KEYSTORES = { entry: `${root}scripts/pack/keystores.cjs`, file: './keystores.js' }
const LAZY_READER = /createRequire\(import\.meta\.url\)\('(jks-js|node-forge)'\)/g

/** A user's bundler follows `require`, but not `createRequire`. */
export const lazyKeystores: Plugin = {
  name: 'lazy keystores',
  transform: {
    order: 'pre',
    filter: { id: /certificate-store\.ts$/ },
    handler: (code) => code.replace(LAZY_READER, `require('${KEYSTORES.file}')['$1']`),
  },
  resolveId: (id) => (id === KEYSTORES.file ? { id, external: true } : undefined),
}

/** Writes name, version and licence of each package among the bundled `modules`, if there is one. */
export function writeNotices(modules: readonly string[], target: string): void {
  const folders = modules.flatMap(
    (id) => /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(id.replaceAll('\\', '/'))?.[0] ?? [],
  )
  const notices = [...new Set(folders)].sort().map((folder) => {
    const read = (file: string): string => readFileSync(join(folder, file), 'utf8')
    const { name, version, license } = JSON.parse(read('package.json'))
    const [file] = globSync('{LICEN,licen}*', { cwd: folder })
    const text = file === undefined ? /^#+ Licens[^]*/m.exec(read('README.md'))?.[0] : read(file)
    if (text === undefined) throw new Error(`${name} is bundled, but has no licence text`)
    return `# ${name} ${version} (${license})\n\n${text}`
  })
  if (notices.length > 0) writeFileSync(join(target, 'THIRD-PARTY.txt'), notices.join('\n\n'))
}
