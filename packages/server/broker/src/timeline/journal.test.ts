import assert from 'node:assert/strict'
import { mkdtempSync, appendFileSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import type { Access } from '@samsa/auth'
import { EventList } from '@samsa/health'
import type { ClusterEvent } from '@samsa/health'
import { createNodeWorld } from '@samsa/node-runtime'
import { readEventPage } from './event-page.ts'
import { Journal } from './journal.ts'
import type { JournalOptions } from './journal.ts'

const QUERY = {
  afterPosition: -1,
  limit: 100,
  fromMs: 0,
  toMs: Infinity,
  kinds: [],
  topic: null,
  group: null,
  broker: -1,
}

function newOptions(t: TestContext): JournalOptions {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-journal-'))
  t.after(() => rmSync(directory, { recursive: true, force: true }))
  const logger = { warn() {} }
  return { world: createNodeWorld(), logger, nodeId: 1, directory, maxFileBytes: 1000 }
}

function read(journal: Journal, query = {}, has: Access['has'] = () => true) {
  const steps = readEventPage(journal, { ...QUERY, ...query }, { has })
  let step = steps.next()
  while (step.done !== true) step = steps.next()
  const events: ClusterEvent[] = JSON.parse(Buffer.from(step.value.events).toString())
  return { ...step.value, events, times: events.map(({ timeMs }) => timeMs) }
}

const commit = (journal: Journal, offset: number, timeMs = offset): void =>
  journal.addCommitted(
    [{ id: `log${offset}`, timeMs, kind: 'broker', severity: 'note', summary: 'Fenced.' }],
    offset,
  )

test('events outlive a crash once, also if the log is read again or begins anew', (t) => {
  const options = newOptions(t)
  const first = new Journal(options)
  for (const offset of [1, 2]) commit(first, offset)
  appendFileSync(`${options.directory}/cluster-events.jsonl`, '\n{"position":')
  const second = new Journal(options)
  for (const offset of [1, 2, 3]) commit(second, offset)
  commit(second, 1, 9)
  assert.deepEqual(read(new Journal(options)).times, [1, 2, 3, 9])
  const page = read(second, { afterPosition: first.position, limit: 1 })
  assert.deepEqual([page.times, page.hasMore], [[3], true])
  assert.deepEqual(read(second, { afterPosition: page.position }).times, [9])
  assert.deepEqual(read(second, { limit: 2, toMs: 9 }).times, [2, 3])
  rmSync(options.directory, { recursive: true })
  commit(second, 10)
  assert.equal(read(second).times.at(-1), 10)
})

test('the journal is bounded, says what it has dropped, and a restless group displaces nothing', (t) => {
  const options = newOptions(t)
  const journal = new Journal(options)
  for (let offset = 1; offset <= 50; offset++) commit(journal, offset)
  const { times, droppedUntilMs } = read(new Journal(options))
  assert.ok(times.length < 20)
  assert.deepEqual([droppedUntilMs + 1, times.at(-1)], [times[0], 50])
  assert.equal(read(journal, { fromMs: 49 }).droppedUntilMs, -1)
  for (let count = 0; count < 100; count++)
    journal.addRebalance({
      groupId: 'restless',
      summary: 'Again.',
      cause: undefined,
      isExpulsion: false,
    })
  assert.deepEqual(read(journal, { kinds: ['broker'] }).times, times)
  assert.match(read(journal).events.at(-1)?.summary ?? '', /rebalances often/)
  assert.equal(readdirSync(options.directory).length, 4)
})

test('a user gets only the topics, groups and configs that it may describe', (t) => {
  const journal = new Journal(newOptions(t))
  const list = new EventList()
  const before = { leader: 1, replicas: [1, 2], isr: [1], elr: [] }
  for (const name of ['mine', 'theirs']) {
    list.partitionChanged(name, 0, before, { ...before, leader: 2 })
    list.configChanged({ topic: name }, 'retention.ms', undefined, '1')
    journal.addRebalance({
      groupId: name,
      summary: `Of ${name}.`,
      cause: undefined,
      isExpulsion: false,
    })
  }
  list.add({ kind: 'broker', severity: 'note', summary: 'Fenced.' })
  journal.addCommitted(list.take('log', 1), 1)
  const { events } = read(
    journal,
    {},
    (operation, _type, name) => operation === 'Describe' && name === 'mine',
  )
  assert.deepEqual(
    events.map(({ summary }) => summary),
    ['Of mine.', 'Broker 2 became the leader instead of 1, and may lack records.'],
  )
  assert.doesNotMatch(JSON.stringify(events), /theirs/)
  assert.equal(read(journal).events.length, 5)
})
