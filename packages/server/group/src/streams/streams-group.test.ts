import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errors } from '@samsa/protocol'
import { present, Prng } from '@samsa/stdx'
import { buildGroup, hostWith, settle, StreamsClient } from '../../test/streams-client.ts'
import type { TaskAssignor } from './task-assignor.ts'
import type { TaskRole, Tasks } from './tasks.ts'

function tasksOf(client: StreamsClient, role = 'active'): string[] {
  return [...client.tasks.keys()].filter((id) => client.tasks.get(id) === role).sort()
}

test('a streams group gets tasks when its source and internal topics exist', () => {
  const host = hostWith({}, 0)
  const a = new StreamsClient(host, 'a')
  assert.equal(a.beat().status?.[0]?.statusDetail, 'Source topics in are missing.')
  host.setTopic('in', 3)
  assert.deepEqual(
    a.beat().missingTopics?.map((topic) => `${topic.name}:${topic.partitions}`),
    ['by-key:3', 'changelog:3'],
  )
  host.setTopic('by-key', 3)
  host.setTopic('changelog', 2)
  assert.match(a.beat().status?.[0]?.statusDetail ?? '', /changelog .* expected 3, found 2/)
  assert.equal(buildGroup(host).state, 'NotReady')
  host.setTopic('changelog', 3)
  assert.deepEqual(a.beat().status, [])
  assert.equal(a.tasks.size, 6)
})

test('members that join during the initial delay share the first assignment', () => {
  const host = hostWith({ initialRebalanceDelayMs: 3000 })
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(a, b)
  assert.equal(a.tasks.size + b.tasks.size, 0)
  host.advance(3000)
  assert.equal(buildGroup(host).state, 'Reconciling')
  for (const client of [a, b]) client.beat()
  assert.deepEqual([a.tasks.size, b.tasks.size], [2, 2])
})

test('a member fetches offsets only with its current epoch, and an administrator always', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  settle(a)
  const codes: number[] = []
  const fetch = (memberId: string | null, memberEpoch: number): void => {
    const request = { groupId: 'app', memberId, memberEpoch, topics: null }
    host.perform(
      host.shard.fetchOffsets(host.nowMs, request, false, ({ errorCode = 0 }) =>
        codes.push(errorCode),
      ),
    )
  }
  fetch(null, -1)
  fetch('a', a.epoch)
  fetch('a', a.epoch - 1)
  fetch('b', a.epoch)
  assert.deepEqual(codes, [0, 0, errors.STALE_MEMBER_EPOCH.code, errors.UNKNOWN_MEMBER_ID.code])
})

test('a member is removed if it keeps revoked tasks or is silent, also after the coordinator has moved', () => {
  const host = hostWith()
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  for (const client of [a, b]) client.beat()
  a.send()
  host.restart()
  host.advance(10_000)
  assert.deepEqual([...buildGroup(host).members.keys()], ['b'])
  host.advance(35_000)
  assert.equal(buildGroup(host).state, 'Empty')
})

test('a static member that has missed the response to its join gets its tasks with the next', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a', { instanceId: 'i' })
  a.send()
  assert.equal(a.beat().errorCode, undefined)
  assert.equal(a.tasks.size, 4)
})

test('the tombstone of a member of a streams group also removes its target', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  a.beat()
  a.beat({ memberEpoch: -1 })
  host.dropTombstones('StreamsGroupTargetAssignmentMember')
  assert.equal(buildGroup({ shard: host.loadedShard() }).target.tasks.size, 0)
})

test('a member that has missed a response gets its tasks once the next target is no longer delayed', () => {
  const host = hostWith({ assignmentIntervalMs: 1000 })
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  a.beat()
  host.advance(1000)
  b.beat()
  // The lost response asks it to give up two tasks, and leaves its epoch as it is.
  assert.equal(a.send().memberEpoch, a.epoch)
  new StreamsClient(host, 'c').beat()
  const { status, activeTasks } = a.beat()
  assert.match(status?.[0]?.statusDetail ?? '', /^Assignment delayed/)
  assert.equal(activeTasks, undefined)
  host.advance(1000)
  // Java's client reports its tasks only after a failure or a change.
  const unchanged = { activeTasks: null, standbyTasks: null, warmupTasks: null }
  a.beat(unchanged)
  assert.equal(a.tasks.size, 2)
  assert.equal(a.beat(unchanged).activeTasks, undefined)
})

test('a static member keeps its rack between heartbeats, and loses it if it returns without one', () => {
  const host = hostWith()
  const rackId = (): unknown => buildGroup(host).staticMember('i')?.metadata.rackId
  const a = new StreamsClient(host, 'a', { instanceId: 'i' })
  a.beat({ rackId: 'r' })
  a.beat()
  assert.equal(rackId(), 'r')
  a.beat({ memberEpoch: -2 })
  new StreamsClient(host, 'b', { instanceId: 'i', processId: 'a' }).beat()
  assert.equal(rackId(), null)
})

test('a member cannot take the place of another static member', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a', { instanceId: 'i' })
  const b = new StreamsClient(host, 'b', { instanceId: 'j' })
  settle(a, b)
  b.beat({ memberEpoch: -2 })
  a.beat({ memberEpoch: -2 })
  assert.equal(a.beat({ instanceId: 'j' }).errorCode, errors.INVALID_REQUEST.code)
  settle(a, b)
  assert.deepEqual([a.tasks.size, b.tasks.size], [2, 2])
})

test('a member may list the copartition groups and their topics in another order', () => {
  const host = hostWith()
  const join = (memberId: string, ...groups: [number[], number[]][]): number | undefined => {
    const subtopologies = [
      { subtopologyId: '0', sourceTopics: ['in'], repartitionSinkTopics: ['r', 's'] },
      {
        subtopologyId: '1',
        sourceTopics: ['a', 'b', 'c'],
        repartitionSourceTopics: [{ name: 'r' }, { name: 's' }],
        copartitionGroups: groups.map(([sourceTopics, repartitionSourceTopics]) => ({
          sourceTopics,
          repartitionSourceTopics,
        })),
      },
    ]
    return new StreamsClient(host, memberId).send({ topology: { subtopologies } }).errorCode
  }
  const [up, down] = [
    [0, 1],
    [1, 0],
  ] satisfies [number[], number[]]
  assert.equal(join('a', [up, down], [[2], []]), undefined)
  host.restart()
  assert.equal(join('b', [[2], []], [down, up]), undefined)
  assert.equal(join('c', [[2], up], [up, []]), errors.INVALID_REQUEST.code)
})

test('a task moves to its standby, or else to the member with the most of its state', () => {
  const host = hostWith({ standbyReplicas: 1 }, 1)
  const offsets = (offset: number): object => ({
    taskOffsets: [{ subtopologyId: '1', partition: 0, offset }],
  })
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(a, b)
  assert.deepEqual([tasksOf(b), tasksOf(a, 'standby')], [['1_0'], ['1_0']])
  const [c, d, e] = [
    new StreamsClient(host, 'c', offsets(1)),
    new StreamsClient(host, 'd', offsets(5)),
    new StreamsClient(host, 'e', offsets(9)),
  ]
  settle(a, b, c)
  settle(a, b, c, d, e)
  b.beat({ memberEpoch: -1 })
  settle(a, c, d, e)
  assert.deepEqual([tasksOf(c), tasksOf(e, 'standby')], [['1_0'], ['1_0']])
})

test('a member with an old epoch commits only for the tasks that it has run since then', () => {
  const host = hostWith()
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(a, b)
  const identity = {
    memberId: 'a',
    groupInstanceId: null,
    generationIdOrMemberEpoch: a.epoch,
    isTransactional: true,
    apiVersion: 5,
  }
  b.beat({ memberEpoch: -1 })
  settle(a)
  host.restart()
  const verdict = buildGroup(host).commitVerdict(identity)
  assert.ok(typeof verdict === 'function')
  assert.deepEqual(
    [verdict('', 0, 'in'), verdict('', 1, 'in')],
    [0, errors.STALE_MEMBER_EPOCH.code],
  )
})

test('a new coordinator asks for the description of the topology again', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  assert.ok(a.beat().topologyDescriptionRequired)
  const request = {
    groupId: 'app',
    memberId: 'a',
    topologyEpoch: 0,
    topologyDescription: { subtopologies: [], globalStores: [] },
  }
  host.perform(host.shard.storeTopologyDescription(host.nowMs, request, () => {}))
  host.advance(40_000)
  assert.equal(a.beat().topologyDescriptionRequired, false)
  host.restart()
  assert.deepEqual(
    [a.beat().topologyDescriptionRequired, a.beat().topologyDescriptionRequired],
    [true, false],
  )
})

test('a task is active once and open once per process, whatever members and coordinators do', () => {
  for (let seed = 1; seed <= 60; seed++) {
    const prng = new Prng(seed)
    const [partitions, standbyReplicas] = [prng.between(1, 7), prng.below(3)]
    const host = hostWith({ standbyReplicas }, partitions)
    const clients = Array.from({ length: prng.between(2, 6) }, (_, at) => {
      return new StreamsClient(host, `m${at}`, {
        processId: `p${prng.below(3)}`,
        instanceId: prng.chance(0.3) ? `i${at}` : null,
      })
    })
    for (let step = 0; step < 60; step++) {
      const client = present(prng.pick(clients), 'there are clients')
      if (prng.chance(0.03)) host.restart()
      else if (client.epoch > 0 && prng.chance(0.2))
        client.beat({
          memberEpoch: client.fields.instanceId !== null && prng.chance(0.5) ? -2 : -1,
        })
      else if (client.fields.instanceId === null && prng.chance(0.2)) client.send()
      else client.beat()
      const held = clients.flatMap((instance) => [
        ...tasksOf(instance),
        ...instance.tasks.keys().map((id) => `${instance.fields.processId}/${id}`),
      ])
      assert.equal(new Set(held).size, held.length, `seed ${seed}: ${held.join()}`)
    }
    settle(...clients)
    const counts = clients.map((client) => tasksOf(client).length)
    const processes = new Set(clients.map((client) => client.fields.processId)).size
    assert.equal(buildGroup(host).state, 'Stable', `seed ${seed}`)
    assert.ok(Math.max(...counts) - Math.min(...counts) <= 1, `seed ${seed}: ${counts.join()}`)
    assert.equal(
      clients.flatMap((client) => tasksOf(client)).length,
      2 * partitions,
      `seed ${seed}`,
    )
    assert.equal(
      clients.flatMap((client) => tasksOf(client, 'standby')).length,
      Math.min(standbyReplicas, processes - 1) * partitions,
    )
    assert.deepEqual(buildGroup({ shard: host.loadedShard() }).members, buildGroup(host).members)
  }
})

test('a custom assignor decides the target, with the tags of the members', () => {
  const assign: TaskAssignor = (group, sticky) =>
    sticky({
      ...group,
      members: group.members.filter(({ clientTags }) => clientTags.get('zone') !== 'b'),
    })
  const host = hostWith({ customAssignor: { name: 'not-b', assign } })
  const [a, b] = [
    new StreamsClient(host, 'a'),
    new StreamsClient(host, 'b', { clientTags: [{ key: 'zone', value: 'b' }] }),
  ]
  settle(a, b)
  assert.deepEqual([a.tasks.size, b.tasks.size, buildGroup(host).state], [4, 0, 'Stable'])
})

test('a group keeps its target if a custom assignor fails or returns an assignment that cannot run', () => {
  const all = (role: TaskRole): Tasks =>
    new Map(['0_0', '0_1', '1_0', '1_1'].map((id) => [id, role]))
  const returning =
    (tasks: Record<string, Tasks>): TaskAssignor =>
    () =>
      new Map(Object.entries(tasks))
  const faults: Record<string, TaskAssignor> = {
    'no room': () => assert.fail('no room'),
    'x is not a member': returning({ x: all('active') }),
    'task 2_0 does not exist': returning({ a: new Map([['2_0', 'active']]) }),
    'task 0_0 is active on two members': returning({ a: all('active'), b: all('active') }),
    'task 0_0 is not active on any member': returning({ a: all('standby') }),
    'task 0_0 has the role warmup, instead of active or standby': returning({
      a: all('active'),
      b: all('warmup'),
    }),
    'process p has task 0_0 twice': returning({ a: all('active'), c: all('standby') }),
  }
  for (const [reason, fault] of Object.entries(faults)) {
    const assign: TaskAssignor = (group, sticky) =>
      group.members.length < 3 ? sticky(group) : fault(group, sticky)
    const host = hostWith({ customAssignor: { name: 'own', assign } })
    const [a, b] = [new StreamsClient(host, 'a', { processId: 'p' }), new StreamsClient(host, 'b')]
    settle(a, b)
    const { errorCode, errorMessage } = new StreamsClient(host, 'c', { processId: 'p' }).send()
    assert.equal(errorCode, errors.UNKNOWN_SERVER_ERROR.code)
    assert.equal(
      errorMessage,
      `Failed to compute a new target assignment for epoch 4: assignor own: ${reason}`,
    )
    settle(a, b)
    assert.deepEqual([a.tasks.size, b.tasks.size, buildGroup(host).members.size], [2, 2, 2])
  }
})
