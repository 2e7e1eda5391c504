import assert from 'node:assert/strict'
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { test } from 'node:test'

import { repositoryDir } from '../../tests/harness/artifacts.ts'
import { listBenchmarks } from './benchmarks.ts'

const listed = listBenchmarks()
const isListed = (file: string): boolean =>
  listed.some((benchmark) => join(benchmark.file) === join(file))

test('each file of bench/src is a listed benchmark, or another file uses it', () => {
  const files = globSync('bench/src/**/*.ts', { cwd: repositoryDir })
  const code = files
    .map((file) => readFileSync(join(repositoryDir, file), 'utf8').replaceAll(/^\/\/.*/gm, ''))
    .join('\n')
  const isUsed = (file: string): boolean => new RegExp(`[/']${basename(file)}['\`]`).test(code)
  // The adapters of the clients are loaded by a computed name.
  const exempt = /\.test\.ts$|src.main\.ts$|src.clients.[\w-]+\.ts$/
  assert.deepEqual(
    files.filter((file) => !exempt.test(file) && !isListed(file) && !isUsed(file)),
    [],
    'Begin a benchmark with a comment that has its command: // node bench/src/NAME.ts',
  )
})

test('each *.bench.ts of a package is listed', () => {
  const exclude = (path: string): boolean => basename(path) === 'node_modules'
  const files = globSync('packages/**/*.bench.ts', { cwd: repositoryDir, exclude })
  assert.ok(files.length > 0)
  assert.deepEqual(
    files.filter((file) => !isListed(file)),
    [],
  )
})

test('no two benchmarks have the same name', () => {
  const names = listed.map(({ name }) => name)
  assert.deepEqual([...new Set(names)], names)
})
