import assert from 'node:assert/strict'
import { execFile, execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { startKafka } from '@samsa/testing'

test('each tool is a command that npm links, with and without .sh', () => {
  const main = fileURLToPath(new URL('main.ts', import.meta.url))
  const output = execFileSync(
    process.execPath,
    ['--disable-warning=ExperimentalWarning', main, 'tool', '--json'],
    {
      encoding: 'utf8',
    },
  )
  const tools: { readonly tool: string }[] = JSON.parse(output)
  const manifest: { readonly bin: Readonly<Record<string, string>> } = JSON.parse(
    readFileSync(new URL('../package.json', import.meta.url), 'utf8'),
  )
  assert.ok(tools.length > 30)
  assert.deepEqual(
    Object.keys(manifest.bin).toSorted(),
    ['samsa', ...tools.flatMap(({ tool }) => [tool, `${tool}.sh`])].toSorted(),
  )
})

test('dead-letters names a partition without a leader, and prints no stack trace', async () => {
  await using kafka = await startKafka({
    brokers: 2,
    topics: [{ name: 'letters', replicationFactor: 1 }],
  })
  await (await kafka.leaderOf('letters', 0)).stop()
  const samsa = fileURLToPath(new URL('../bin/samsa.cjs', import.meta.url))
  const args = ['dead-letters', 'list', 'letters', '-b', kafka.bootstrapServers]
  await assert.rejects(promisify(execFile)(process.execPath, [samsa, ...args]), {
    code: 1,
    stderr: /^samsa: Partition 0 of letters has no leader.*\n$/,
  })
})

test('with an old Node, the only line says what to install', () => {
  const program = `Object.defineProperty(process.versions, 'node', { value: '22.1.0' })
    require('../bin/samsa.cjs')`
  const { status, stderr } = spawnSync(process.execPath, ['-e', program], {
    cwd: import.meta.dirname,
    encoding: 'utf8',
  })
  assert.equal(status, 1)
  assert.match(stderr, /^Install Node 26 or newer .* Node 22\.1\.0\n$/)
})
