// npm test [-- filter … --flag …]: node's test runner over every *.test.ts whose path holds one of
// the filters. Without a filter, *.slow.test.ts run only with --all. --seed=N gives the property
// tests other examples. Other flags go to the runner.
import { globSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

import { root, run } from './command.ts'
import { numberOption } from './number-option.ts'
import { needsOwnProcess } from './test-isolation.ts'
import { isPortableTest } from './workspace.ts'

/**
 * Loading the packages and warming up their code takes longer than most test files, so up to this
 * many share a process.
 */
const FILES_PER_PROCESS = 40

const args = process.argv.slice(2)
const flags = args.filter((arg) => arg.startsWith('--') && !/^--(all$|seed=)/.test(arg))
/** It is fixed, so that a commit passes or fails by its own changes. The nightly run has new ones. */
const seed = numberOption('seed', args.find((arg) => arg.startsWith('--seed='))?.slice(7) ?? '1', 0)
const filters = args.filter((arg) => !arg.startsWith('--'))
const withSlow = filters.length > 0 || args.includes('--all')
const files = globSync('{packages/*/*/{src,test},tests,bench/src}/**/*.test.ts', { cwd: root })
  .concat(globSync('{examples,scripts}/**/*.test.ts', { cwd: root }))
  .map((file) => file.replaceAll('\\', '/'))
  .filter((file) => isPortableTest(file) && !file.includes('node_modules'))
  .filter((file) => filters.length === 0 || filters.some((filter) => file.includes(filter)))
  .filter((file) => withSlow || !file.endsWith('.slow.test.ts'))
  .sort()

if (files.length === 0) {
  console.error(`no test file matches ${filters.join(' ')}`)
  process.exit(1)
}
if (!withSlow) console.log('Without the slow tests. To run them too: npm test -- --all\n')
const folder = mkdtempSync(join(tmpdir(), 'samsa-tests-'))
process.exitCode = await run(process.execPath, [
  '--test',
  // One more than two cores, because some tests wait.
  '--test-concurrency=3',
  '--test-reporter=spec',
  '--test-timeout=120000',
  ...flags,
  ...entryPoints(),
])
rmSync(folder, { recursive: true })

/** The files that run alone, and modules that load the others. */
function entryPoints(): string[] {
  const entries = files.filter((file) => needsOwnProcess(file) && !hasProperties(file))
  const others = files.filter((file) => !entries.includes(file))
  for (const [name, group] of Map.groupBy(others, groupName)) {
    const count = Math.ceil(group.length / FILES_PER_PROCESS)
    const size = Math.ceil(group.length / count)
    for (let index = 0; index < count; index++) {
      const entry = join(folder, `${name}-${index}.mjs`)
      const shared = group.slice(index * size, (index + 1) * size)
      writeFileSync(entry, sharedProcess(shared))
      entries.push(entry)
    }
  }
  return entries
}

function hasProperties(file: string): boolean {
  return readFileSync(root + file, 'utf8').includes("from 'fast-check'")
}

/**
 * The files of such a folder share processes: a group of packages, `scripts` or `tests`. The slow
 * files of `tests` mostly wait, so each runs beside the others, and its name lets it start first.
 */
function groupName(file: string): string {
  if (needsOwnProcess(file)) return file.replaceAll('/', '-')
  if (/^tests\/.*\.slow\./.test(file)) return `0-${file.replaceAll('/', '-')}`
  return file.split('/', file.startsWith('packages/') ? 2 : 1).join('-')
}

/**
 * A module in which each file is a suite, so that the hooks at its top apply only to its own tests.
 * No test starts until all are loaded, because loading blocks the event loop.
 */
function sharedProcess(paths: readonly string[]): string {
  return `import { describe } from 'node:test'
import * as fc from ${JSON.stringify(import.meta.resolve('fast-check'))}
fc.configureGlobal({ seed: ${seed} })
const all = Promise.withResolvers()
for (const path of ${JSON.stringify(paths)}) {
  const file = Promise.withResolvers()
  describe(path, async () => {
    await import(${JSON.stringify(pathToFileURL(root))} + path).finally(file.resolve)
    await all.promise
  })
  await file.promise
}
all.resolve()
`
}
