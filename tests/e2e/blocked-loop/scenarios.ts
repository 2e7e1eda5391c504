import assert from 'node:assert/strict'
import { sleep } from '../../harness/children.ts'
import { Group, SESSION_MS } from './stage.ts'
import type { Setup, Stage } from './stage.ts'

const HEAVY_MS = 1.75 * SESSION_MS
const MAX_POLL_MS = 2 * SESSION_MS
const FOR_EVER_MS = 600_000

const scenarios = {
  async 'alone, from the first record'(group) {
    await group.send({ a: HEAVY_MS, b: 0 })
    group.startMember()
    await group.untilCommitted()
    await group.send({ c: 0 })
    await group.untilCommitted()
    await keepsMembers(group, { d: HEAVY_MS })
    assert.deepEqual(group.names, ['a', 'b', 'c', 'd'])
  },
  async 'alone, for one record'(group) {
    await group.send({ a: HEAVY_MS })
    group.startMember()
    await group.untilCommitted()
    assert.deepEqual(group.names, ['a'])
  },
  async 'alone, with one repeat'(group) {
    await group.send({ a: HEAVY_MS })
    group.startMember()
    await group.untilCommitted()
    assert.match(group.names.join(), /^a(,a)?$/)
  },
  async 'two members'(group) {
    await group.join()
    await group.join()
    await keepsMembers(group, { a: HEAVY_MS, b: HEAVY_MS, c: 0 })
    assert.deepEqual(group.names, ['a', 'b', 'c'])
  },
  async 'many short handlers'(group) {
    const names = Array.from({ length: 70 }, (_, index) => `r${index}`)
    await group.send(Object.fromEntries(names.map((name) => [name, HEAVY_MS / names.length])))
    group.startMember()
    await group.untilCommitted()
    assert.deepEqual(group.names, names)
  },
  // Each new member raises the epoch of the blocked one.
  async 'members join meanwhile'(group) {
    await group.send({ warning: 1500, a: 6 * SESSION_MS })
    group.startMember()
    await group.call(1)
    const [first = ''] = await group.memberIds()
    await group.join()
    await group.join()
    await group.untilCommitted()
    assert.ok((await group.memberIds()).includes(first))
    assert.deepEqual(group.names, ['warning', 'a'])
  },
  async 'a rebalance between heavy records'(group) {
    await group.send({ warning: 1500, a: HEAVY_MS, b: HEAVY_MS, c: HEAVY_MS, d: HEAVY_MS })
    group.startMember()
    await group.call(0)
    const [first = ''] = await group.memberIds()
    await group.join()
    await group.untilCommitted()
    assert.ok((await group.memberIds()).includes(first))
    assert.deepEqual(group.names, ['warning', 'a', 'b', 'c', 'd'])
  },
  // The end of one session starts a rebalance, which waits for the end of another.
  async 'its own join ends meanwhile'(group) {
    await group.join()
    const first = await group.memberIds()
    await group.join()
    await group.join()
    for (const member of group.members.slice(1)) {
      member.kill('SIGKILL')
      await sleep(0.65 * SESSION_MS)
    }
    await group.send({ a: HEAVY_MS })
    await group.untilCommitted()
    assert.deepEqual([group.names, await group.memberIds()], [['a'], first])
  },
  async 'past max.poll.interval.ms'(group) {
    await group.join()
    await group.join()
    await group.send({ a: FOR_EVER_MS })
    const [first, second] = [await group.call(0), await group.call(1)]
    assert.ok(second.atMs - first.atMs > MAX_POLL_MS - 1000, 'the partition has moved too early')
  },
  async killed(group) {
    await group.join()
    await group.join()
    await group.send({ a: FOR_EVER_MS })
    const first = await group.call(0)
    first.member.kill('SIGKILL')
    assert.ok((await group.call(1)).atMs - first.atMs < 5 * SESSION_MS)
  },
  async 'two members without a thread'(group, setup) {
    await group.join()
    await group.join()
    await group.send({ a: HEAVY_MS })
    await group.untilCommitted()
    // The kafkajs API has its logger turned off here.
    if (setup.api !== 'kafkajs')
      assert.match(group.warnings, /No heartbeats are sent while the event loop is blocked/)
    assert.match(group.names.join(), /^a(,a){0,2}$/)
  },
} satisfies Record<string, (group: Group, setup: Setup) => Promise<void>>

async function keepsMembers(group: Group, blocksMs: Record<string, number>): Promise<void> {
  const before = await group.memberIds()
  await group.send(blocksMs)
  await group.untilCommitted()
  assert.deepEqual(await group.memberIds(), before)
}

type Scenario = keyof typeof scenarios
const BASIC: Scenario[] = ['alone, from the first record', 'two members']
const JOINS: Scenario[] = ['members join meanwhile', 'a rebalance between heavy records']
const ALL: Scenario[] = [...BASIC, ...JOINS, 'past max.poll.interval.ms', 'killed']
const exactlyOnce = { processingGuarantee: 'exactly_once_v2' }
const rareCommits = { commitIntervalMs: FOR_EVER_MS }

const MATRIX: Record<string, [Setup, Scenario[]]> = {
  run: [{ api: 'run' }, [...ALL, 'many short handlers']],
  'run, KIP-848': [{ api: 'run', consumer: { groupProtocol: 'consumer' } }, ALL],
  'run, cooperative': [
    { api: 'run', consumer: { partitionAssignmentStrategy: ['cooperative-sticky'] } },
    [...BASIC, ...JOINS, 'its own join ends meanwhile'],
  ],
  'run, static': [
    { api: 'run', consumer: { groupInstanceId: 'one' } },
    ['alone, from the first record'],
  ],
  'run, TLS and SCRAM': [{ api: 'run', security: 'scram' }, BASIC],
  'run, TLS and OAuth': [{ api: 'run', security: 'oauth' }, BASIC],
  'run, own TLS context': [
    { api: 'run', security: 'own context' },
    ['two members without a thread'],
  ],
  loop: [{ api: 'loop' }, BASIC],
  poll: [{ api: 'poll and commit' }, [...BASIC, 'many short handlers']],
  kafkajs: [{ api: 'kafkajs' }, [...BASIC, 'many short handlers', ...JOINS]],
  'kafkajs, socketFactory': [
    { api: 'kafkajs', hasSocketFactory: true },
    ['alone, with one repeat', 'two members without a thread'],
  ],
  listener: [{ api: 'listener' }, BASIC],
  Nest: [{ api: 'Nest' }, BASIC],
  Streams: [{ api: 'Streams' }, [...BASIC, ...JOINS, 'many short handlers']],
  'Streams, KIP-1071': [{ api: 'Streams', streams: { groupProtocol: 'streams' } }, ALL],
  'Streams, no commit due': [{ api: 'Streams', streams: rareCommits }, ['alone, for one record']],
  'Streams, KIP-1071, no commit due': [
    { api: 'Streams', streams: { ...rareCommits, groupProtocol: 'streams' } },
    ['alone, for one record'],
  ],
  'Streams, exactly once': [
    { api: 'Streams', streams: exactlyOnce },
    ['alone, with one repeat', 'two members'],
  ],
  'Streams, exactly once, always': [
    {
      api: 'Streams',
      streams: { ...exactlyOnce, groupProtocol: 'streams' },
      consumer: { heartbeatThread: 'always' },
    },
    ['alone, from the first record', 'members join meanwhile'],
  ],
}

export interface Case {
  readonly name: string
  run(stage: Stage): Promise<void>
}

export function buildCase(row: string, setup: Setup, scenario: Scenario): Case {
  const limit = scenario === 'past max.poll.interval.ms' && { maxPollIntervalMs: MAX_POLL_MS }
  return {
    name: `${row}: ${scenario}`,
    async run(stage) {
      using group = new Group(stage, { ...setup, consumer: { ...setup.consumer, ...limit } })
      await group.create()
      await scenarios[scenario](group, setup).catch((cause: unknown) => {
        throw new Error(`${String(cause)}\n${group.warnings.slice(-1500)}`, { cause })
      })
    },
  }
}

export const cases = Object.entries(MATRIX).flatMap(([row, [setup, names]]) =>
  names.map((scenario) => buildCase(row, setup, scenario)),
)
