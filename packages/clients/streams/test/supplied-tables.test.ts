import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { mock, test } from 'node:test'

import { createNodeWorld } from '@samsa/node-runtime'

import { Stores, StreamsBuilder, TopologyTestDriver } from '../src/index.ts'
import type { KeyValueStore, TableSupplier } from '../src/index.ts'
import { TaskState } from '../src/state/task-state.ts'
import { stoppedClock, stringSerdes } from '../src/state/test/store-task.ts'
import { ThreadState } from '../src/state/thread-state.ts'
import { generate } from './scenarios/generator.ts'
import { run } from './scenarios/run.ts'
import { sqliteTable } from './sqlite-table.ts'

function open(directory: string, supplier: TableSupplier | undefined) {
  const stores = [
    {
      builder: Stores.keyValue('s', { ...stringSerdes, supplier }),
      changelogTopic: 'log',
      isSourceChangelog: false,
      reprocess: undefined,
    },
  ]
  const thread = new ThreadState({
    clock: stoppedClock,
    disk: createNodeWorld().disk,
    cacheMaxBytes: 0,
  })
  const state = new TaskState({
    applicationId: 'app',
    taskId: '0_0',
    partition: 0,
    stores,
    thread,
    directory,
    exactlyOnce: true,
  })
  return { state, store: state.store('s') as KeyValueStore<string, string> }
}

test('random topologies give the same results on SQLite', () => {
  const supplier = mock.fn(sqliteTable)
  for (let seed = 1; seed <= 15; seed++) {
    const scenario = generate(seed)
    if (scenario.config?.['dsl.store.suppliers.class'] === undefined)
      assert.deepEqual(run(scenario, { dslStoreSuppliersClass: supplier }), run(scenario))
  }
  assert.ok(supplier.mock.callCount() > 10)
})

test('expired windows leave a supplied table', () => {
  const table = sqliteTable(undefined)
  const builder = new StreamsBuilder()
  builder
    .stream('in')
    .groupByKey()
    .windowedBy({ sizeMs: 10 })
    .count({ supplier: () => table })
  using driver = new TopologyTestDriver(builder.build())
  for (const timestamp of [0, 10, 500_000])
    driver.createInputTopic('in').pipeInput('k', 'v', timestamp)
  assert.equal(table.approximateNumEntries(), 1)
})

test('a supplied table is reused after a checkpoint, but not after an uncommitted change or by another engine', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-supplied-'))
  const reopened = (supplier: TableSupplier | undefined, isChanged: boolean) => {
    const before = open(folder.path, sqliteTable)
    before.store.put('k', 'committed')
    before.state.checkpoint(new Map([['log', 1]]), true)
    if (isChanged) before.store.put('k', 'aborted')
    before.state.close()
    const { state, store } = open(folder.path, supplier)
    const found = [state.changelogs[0]?.offset, store.get('k')]
    state.close()
    return found
  }
  assert.deepEqual(reopened(sqliteTable, false), [1, 'committed'])
  assert.deepEqual(reopened(sqliteTable, true), [undefined, null])
  assert.deepEqual(reopened(undefined, false), [undefined, null])
  assert.throws(
    () =>
      open(folder.path, () => ({
        get: () => null,
        put() {},
        read: () => [],
        approximateNumEntries: () => 0,
      })),
    /has no persist/,
  )
})
