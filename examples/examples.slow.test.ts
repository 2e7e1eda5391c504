// A quick look. The suites `example-*` of interop run all examples, with kills and also on Apache
// Kafka.
import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'

import { startKafka } from '@samsa/testing'

import { exampleNames } from './runner/names.ts'
import { Stage } from './runner/stage.ts'
import { groupsWithPrefix } from './runner/topics.ts'

const read = (path: string): string => readFileSync(join(import.meta.dirname, path), 'utf8')
const example = (...args: string[]) =>
  promisify(execFile)(process.execPath, [join(import.meta.dirname, 'run.ts'), ...args])

test('each example has fewer than 390 lines, and a page that says when not to use it', () => {
  assert.ok(exampleNames.length >= 10)
  for (const name of exampleNames) {
    const files = globSync(`${name}/*.{ts,sql,json}`, { cwd: import.meta.dirname })
    const lines = files.flatMap((file) => read(file).trimEnd().split('\n')).length
    assert.ok(lines < 390, `${name} has ${lines} lines`)
    assert.match(
      read(`${name}/README.md`),
      new RegExp(`npm run example -- ${name}\\n[^]*^## When not to use it`, 'm'),
    )
    assert.ok(read('README.md').includes(`(${name}/README.md)`), `README.md does not list ${name}`)
  }
})

test('the programs import nothing of the runner, so they can be copied', () => {
  for (const name of exampleNames)
    for (const file of globSync(`${name}/*.ts`, { cwd: import.meta.dirname }))
      if (!file.endsWith('scenario.ts')) assert.doesNotMatch(read(file), /from '\.\.\//, file)
})

test('event sourcing ends right, across a restart', async () => {
  const { stdout } = await example('event-sourcing')
  assert.match(stdout, /loaded [1-9] snapshots[^]*event-sourcing ended right/)
})

test("a run deletes its own groups, and keeps those of the cluster's users", async () => {
  await using kafka = await startKafka({ topics: ['payments'] })
  const admin = kafka.client().admin()
  const commit = async (group: string) =>
    (
      await admin.alterConsumerGroupOffsets(group, [{ topic: 'payments', partition: 0, offset: 0 }])
    ).all()
  await commit('bank.fraud')
  {
    await using stage = new Stage(
      import.meta.dirname,
      { prefix: 'bank.', topics: [{ name: 'bank.events' }], play: async () => {} },
      0,
    )
    await stage.prepare(kafka.bootstrapServers, false)
    await commit('bank.accounts')
  }
  assert.deepEqual(await groupsWithPrefix(admin, 'bank.'), ['bank.fraud'])
})

test('an unknown name gets a list of the known ones', async () => {
  await assert.rejects(example('cqr'), { code: 2, stderr: /no example "cqr"[^]*cqrs/ })
})
