import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Prng } from '@samsa/stdx'

import { readStreamsConfig } from '../config/streams-config.ts'
import { StreamsBuilder } from '../index.ts'
import type { StreamsConfig } from '../index.ts'
import { PROCESS_TAG, assignGroup } from './group-assignment.ts'
import type { GroupTask, Member, MemberAssignment } from './group-assignment.ts'
import { layOut } from './task-layout.ts'
import {
  RUNNING_OFFSET_SUM,
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  encodeSubscription,
} from './user-data.ts'

const END = 1_000_000

/** Sub-topologies with even numbers are stateful. Partitions alternate between two racks. */
function buildTasks(...sizes: number[]): GroupTask[] {
  return sizes.flatMap((size, subtopology) =>
    Array.from({ length: size }, (_, partition) => ({
      id: `${subtopology}_${partition}`,
      subtopology,
      inputs: [{ topic: `t${subtopology}`, partition }],
      changelogs: [],
      isStateful: subtopology % 2 === 0,
      racks: [[`r${partition % 2}`]],
      endOffsetSum: END,
    })),
  )
}

function member(id: string, more: Partial<Member> = {}): Member {
  return {
    id,
    processId: id,
    endpoint: '',
    offsetSums: new Map(),
    sequence: 0,
    errorCode: 0,
    tags: new Map(),
    rack: undefined,
    owned: new Set(),
    ...more,
  }
}

/** One rebalance. Afterwards the members have restored all that they were given. */
function rebalance(
  tasks: GroupTask[],
  members: readonly Member[],
  config: StreamsConfig = {},
): (Member & { got: MemberAssignment })[] {
  const decided = assignGroup(
    tasks,
    members,
    readStreamsConfig({ applicationId: 'app', ...config }),
    0,
  )
  return members.map((instance) => {
    const got = decided.get(instance.id) ?? assert.fail()
    const offsetSums = new Map(
      [...instance.offsetSums.keys(), ...got.standby.keys()].map((id) => [id, END]),
    )
    for (const id of got.active) offsetSums.set(id, RUNNING_OFFSET_SUM)
    return {
      ...instance,
      got,
      offsetSums,
      owned: new Set(got.partitions.map(({ topic, partition }) => `${topic}-${partition}`)),
    }
  })
}

const range = (counts: number[]): number => Math.max(...counts) - Math.min(...counts)

test('a growing group becomes balanced, moves a task only to caught-up state after its owner has released it, and then stays as it is', () => {
  for (let seed = 0; seed < 25; seed++) {
    const random = new Prng(seed)
    const tasks = buildTasks(1 + random.below(8), random.below(6), random.below(8))
    const config = { numStandbyReplicas: random.below(3) }
    const fresh = (prefix: string): Member[] =>
      Array.from({ length: 1 + random.below(3) }, (_, index) => member(`${prefix}${index}`))
    let before: Member[] = [...rebalance(tasks, fresh('old'), config), ...fresh('new')]
    let after = rebalance(tasks, before, config)
    for (
      let round = 0;
      after.some(({ got }) => got.nextRebalanceMs < Infinity) ||
      after.flatMap(({ got }) => got.active).length < tasks.length;
      round++
    ) {
      assert.ok(round < 30, `seed ${seed} converges`)
      for (const [index, { got, owned }] of after.entries()) {
        for (const id of got.active)
          assert.ok(
            id.startsWith('1_') || before[index]?.offsetSums.has(id),
            `${id} moves to its state`,
          )
        assert.ok(before.every((other, at) => at === index || owned.isDisjointFrom(other.owned)))
      }
      after = rebalance(tasks, (before = after), config)
    }
    for (const prefix of ['', '0_', '1_', '2_'])
      assert.ok(
        range(after.map(({ got }) => got.active.filter((id) => id.startsWith(prefix)).length)) <= 1,
      )
    for (const { id, isStateful } of tasks)
      assert.equal(
        after.filter(({ got }) => got.standby.has(id)).length,
        isStateful ? Math.min(config.numStandbyReplicas, after.length - 1) : 0,
      )
    assert.deepEqual(
      rebalance(tasks, after, config).map(({ got }) => got.active),
      after.map(({ got }) => got.active),
    )
  }
})

test('max.warmup.replicas limits the copies; the sticky assignor needs none', () => {
  const tasks = buildTasks(8)
  const members = [...rebalance(tasks, [member('a')]), member('b')]
  const shape = (config: StreamsConfig) =>
    rebalance(tasks, members, config).flatMap(({ got }) => [got.active.length, got.standby.size])
  assert.deepEqual(shape({ maxWarmupReplicas: 3 }), [8, 0, 0, 3])
  assert.deepEqual(shape({ taskAssignorClass: 'sticky' }), [4, 0, 0, 0])
})

test('the tasks of a member that fails go to their standbys', () => {
  const [tasks, config] = [buildTasks(9), { numStandbyReplicas: 1 }]
  const survivors = rebalance(tasks, [member('a'), member('b'), member('c')], config).slice(1)
  for (const [index, { got }] of rebalance(tasks, survivors, config).entries())
    assert.ok(got.active.every((id) => survivors[index]?.offsetSums.has(id)))
})

test('a standby is in another process, rack or zone than its active task', () => {
  const places: [(place: string) => Partial<Member>, StreamsConfig][] = [
    [(place) => ({ tags: new Map([[PROCESS_TAG, place]]) }), {}],
    [(rack) => ({ rack }), {}],
    [
      (place) => ({ tags: new Map([['zone', place]]) }),
      { rackAwareAssignmentTags: ['zone'], clientTags: { zone: 'x' } },
    ],
  ]
  for (const [at, config] of places) {
    const members = ['x', 'x', 'x', 'y'].map((place, index) => member(`m${index}`, at(place)))
    const alone = rebalance(buildTasks(8), members, { ...config, numStandbyReplicas: 1 }).at(
      -1,
    )?.got
    assert.deepEqual([alone?.active.length, alone?.standby.size], [2, 6])
  }
})

test('tasks go to the racks of their partitions', () => {
  for (const rackAwareAssignmentStrategy of ['min_traffic', 'balance_subtopology'] as const) {
    for (const racks of [
      ['r0', 'r1'],
      ['r1', 'r0'],
    ]) {
      const after = rebalance(
        buildTasks(4, 4),
        racks.map((rack, index) => member(`m${index}`, { rack })),
        { rackAwareAssignmentStrategy },
      )
      for (const { rack, got } of after)
        assert.deepEqual(
          got.partitions.map(({ partition }) => `r${partition % 2}`),
          [rack, rack, rack, rack],
        )
    }
  }
})

test('a Java process gets tasks for each of its threads, which keep them', () => {
  const first = rebalance(buildTasks(6), [
    member('a1', { processId: 'a' }),
    member('a2', { processId: 'a' }),
    member('b'),
  ])
  for (const { got } of [...first, ...rebalance(buildTasks(6), first.toReversed())])
    assert.equal(got.active.length, 2)
})

test('the result of a custom assignor is checked', () => {
  const taskAssignorClass = () => ({
    active: new Map([['0_0', 'a']]),
    standby: new Map(),
    needsProbing: false,
  })
  assert.throws(
    () => rebalance(buildTasks(2), [member('a')], { taskAssignorClass }),
    /has not placed task 0_1/,
  )
})

test('a repartition topic is as wide as its input, or as the topic that it is joined with', () => {
  const builder = new StreamsBuilder()
  const rekeyed = builder.stream('wide').selectKey((_, value) => value)
  rekeyed.groupByKey({ name: 'grouped' }).count({ store: 'counts' })
  const table = builder.table('narrow')
  rekeyed.join(table, (value) => value, { name: 'joined' })
  builder.stream('other').join(table, (value) => value)
  const layout = (counts: Record<string, number>) =>
    layOut(builder.build().plan('app', {}), new Map(Object.entries(counts)))
  const { partitions } = layout({ wide: 5, narrow: 2, other: 2 })
  assert.deepEqual(
    ['grouped-repartition', 'counts-changelog', 'joined-repartition'].map((name) =>
      partitions.get(`app-${name}`),
    ),
    [5, 5, 2],
  )
  assert.throws(() => layout({ wide: 5, narrow: 2, other: 3 }), /narrow has 2 and other has 3/)
  assert.throws(() => layout({ narrow: 2, other: 2 }), /do not exist: wide/)
})

test('the topics that match a pattern are joined like named ones, and have one source', () => {
  const builder = new StreamsBuilder()
  const orders = builder.stream(/.*-orders/).toTable({ store: 'last-orders' })
  const rekeyed = builder.stream('payments').selectKey((_, value) => value)
  rekeyed.join(orders, (value) => value, { name: 'joined' })
  builder.stream(/(eu|app)-.*/).to('copies')
  const layout = (counts: Record<string, number>) =>
    layOut(builder.build().plan('app', {}), new Map(Object.entries({ payments: 4, ...counts })))
  const { partitions, tasks } = layout({ 'us-orders': 3, 'app-last-orders-changelog': 3 })
  assert.equal(partitions.get('app-joined-repartition'), 3)
  assert.ok(!tasks.some(({ inputs }) => inputs.some(({ topic }) => topic.endsWith('-changelog'))))
  assert.throws(() => layout({ 'us-orders': 3, 'uk-orders': 2 }), /uk-orders has 2 and us-orders/)
  assert.throws(() => layout({ 'eu-orders': 3 }), /eu-orders matches the patterns of two sources/)
})

test('subscriptions and assignments survive encoding, and damaged ones are rejected', () => {
  const inputs = [{ topic: 't', partition: 3 }]
  const subscription = {
    processId: 'ab'.repeat(16),
    endpoint: 'h:1',
    offsetSums: new Map([['1_3', 2 ** 40]]),
    sequence: 7,
    errorCode: 4,
    tags: new Map([['zone', 'é']]),
  }
  const assignment = {
    active: ['0_3'],
    standby: new Map([['1_3', inputs]]),
    hosts: [{ host: 'h', port: 1, active: inputs, standby: [] }],
    errorCode: 0,
    nextRebalanceMs: Infinity,
  }
  assert.deepEqual(decodeSubscription(encodeSubscription(subscription)), subscription)
  assert.deepEqual(decodeAssignment(encodeAssignment(assignment)), assignment)
  assert.throws(() => decodeAssignment(encodeAssignment(assignment).subarray(0, 30)), RangeError)
  assert.throws(() => decodeSubscription(Buffer.of(0, 0, 0, 9)), /version 9/)
})
