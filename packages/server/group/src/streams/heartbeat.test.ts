import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes as code } from '@samsa/protocol'
import { buildGroup, COUNTING, hostWith, settle, StreamsClient } from '../../test/streams-client.ts'
import type { Fields } from '../../test/streams-client.ts'
import type { CommitIdentity } from '../group.ts'
import type { StreamsHeartbeatResult } from './heartbeat-result.ts'

const UNREPORTED = { activeTasks: null, standbyTasks: null, warmupTasks: null }
const tasks = (subtopologyId: string, ...partitions: number[]) => [{ subtopologyId, partitions }]
const details = ({ status = [] }: StreamsHeartbeatResult): string =>
  status.map(({ statusDetail }) => statusDetail).join('\n')

test('an invalid heartbeat of a streams member is rejected with the reason, and writes nothing', () => {
  const host = hostWith()
  const [member, joining] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(member)
  const written = host.log.length
  const offset = { subtopologyId: '1', partition: 0, offset: 1 }
  const cases: [StreamsClient, Fields, RegExp][] = [
    [joining, { rackId: ' ' }, /RackId can't be empty/],
    [joining, { rebalanceTimeoutMs: -1 }, /RebalanceTimeoutMs must be provided/],
    [joining, { standbyTasks: tasks('1', 0) }, /StandbyTasks must be empty/],
    [joining, { topology: null }, /Topology must be non-null/],
    [joining, { topology: { ...COUNTING, epoch: -1 } }, /must not be negative/],
    [joining, { topology: { ...COUNTING, epoch: 1 } }, /updates are not supported/],
    [joining, { topology: { subtopologies: [{ sourceTopicRegex: ['.*'] }] } }, /Regular expr/],
    [joining, { groupId: 'other', memberEpoch: 1, topology: null }, /group other not found/],
    [member, { groupId: 'other', memberEpoch: -1 }, /Group other not found/],
    [member, { memberEpoch: -2 }, /InstanceId can't be null/],
    [member, { memberEpoch: -3 }, /MemberEpoch is -3/],
    [member, { warmupTasks: null }, /all must be non-null/],
    [member, { topology: COUNTING }, /only be provided when/],
    [member, { activeTasks: tasks('2', 0) }, /Subtopology 2 does not exist/],
    [member, { activeTasks: tasks('0', 0, 2) }, /Task 2 for subtopology 0 is invalid/],
    [member, { activeTasks: tasks('0', -1) }, /Task -1 for subtopology 0 is invalid/],
    [member, { taskEndOffsets: [offset, offset] }, /duplicate entry/],
  ]
  for (const [client, fields, reason] of cases)
    assert.match(client.send(fields).errorMessage ?? '', reason)
  assert.equal(host.log.length, written)
})

test('a full streams group takes back its members, and no others', () => {
  const host = hostWith()
  const join = (memberId: string): unknown => new StreamsClient(host, memberId).send().errorCode
  for (const memberId of 'abcdefa') assert.equal(join(memberId), undefined)
  assert.equal(join('g'), code.GROUP_MAX_SIZE_REACHED)
})

test('a streams group takes the place of a group that only stores offsets, and keeps them', () => {
  const host = hostWith()
  const value = {
    offset: 5,
    leaderEpoch: -1,
    metadata: '',
    commitTimestamp: host.nowMs,
    expireTimestamp: -1,
    topicId: host.topics.topic('in')?.id ?? '',
  }
  const key = { group: 'app', topic: 'in', partition: 0 }
  host.shard.apply({ type: 'OffsetCommit', key, value }, 0, -1)
  const a = new StreamsClient(host, 'a')
  assert.match(a.send({ memberEpoch: 1, topology: null }).errorMessage ?? '', /not a streams group/)
  settle(a)
  assert.equal(a.tasks.size, 4)
  assert.equal(host.shard.offsets.committed.get('app', 'in', 0)?.offset, 5)
})

test('a member that has missed one epoch goes on, unless it may hold tasks of others', () => {
  const host = hostWith()
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(a, b)
  const { epoch } = a
  new StreamsClient(host, 'c', { instanceId: 'i' }).beat()
  b.beat({ memberEpoch: -1 })
  assert.equal(a.send().memberEpoch, epoch + 2)
  const fenced: [Fields, RegExp][] = [
    [UNREPORTED, /smaller/],
    [{ activeTasks: tasks('0', 0, 1) }, /smaller/],
    [{ memberEpoch: epoch - 1 }, /smaller/],
    [{ memberEpoch: epoch + 3 }, /greater/],
  ]
  for (const [fields, reason] of fenced) assert.match(a.send(fields).errorMessage ?? '', reason)
  const { memberEpoch, activeTasks } = a.send()
  assert.equal(memberEpoch, epoch + 2)
  assert.equal(activeTasks?.length, 2)
})

test('a change of a member starts a rebalance, of a static one only if it concerns the assignor', () => {
  const [zone, row] = [
    { key: 'zone', value: 'a' },
    { key: 'row', value: '1' },
  ]
  for (const instanceId of [null, 'i']) {
    const host = hostWith()
    const a = new StreamsClient(host, 'a', { instanceId })
    a.beat({ clientTags: [zone, row] })
    const rebalances = (fields: Fields): boolean => a.epoch < (a.beat(fields).memberEpoch ?? 0)
    assert.equal(rebalances({ clientTags: [row, zone], rebalanceTimeoutMs: -1 }), false)
    assert.equal(rebalances({ rebalanceTimeoutMs: 5000 }), instanceId === null)
    assert.equal(rebalances({ clientTags: [row] }), true)
  }
})

test('a request to shut down reaches all members, and ends with the last of them', () => {
  for (const fields of [{}, { memberEpoch: -1 }]) {
    const host = hostWith()
    const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
    settle(a, b)
    a.beat({ shutdownApplication: true, ...fields })
    a.send({ memberEpoch: -1, topology: null })
    assert.match(details(b.beat()), /member a encountered a fatal error/)
    b.beat({ memberEpoch: -1 })
    a.beat({ memberEpoch: -1, topology: null, shutdownApplication: true })
    assert.equal(details(a.beat()), '')
  }
})

test('a member learns that its topology is old, and which tags it lacks', () => {
  const host = hostWith({ rackAwareTags: ['zone', 'row'] })
  const tags = (...keys: string[]): Fields => ({
    clientTags: keys.map((key) => ({ key, value: '1' })),
  })
  const a = new StreamsClient(host, 'a', tags('zone', 'row'))
  assert.equal(details(a.beat({ topology: { ...COUNTING, epoch: 1 } })), '')
  assert.match(
    details(new StreamsClient(host, 'b', tags('zone')).beat()),
    /epoch 0 is behind the group's topology epoch 1.\nMissing .*: \[row\]/,
  )
})

test('members get the partitions behind each endpoint, whenever those have changed', () => {
  const host = hostWith({ standbyReplicas: 1 }, 1)
  const client = (name: string): StreamsClient =>
    new StreamsClient(host, name, { userEndpoint: { host: name, port: 1 } })
  const [a, b] = [client('a'), client('b')]
  let endpointInformationEpoch = -1
  const news = (): unknown => {
    const result = a.beat({ endpointInformationEpoch })
    endpointInformationEpoch = result.endpointInformationEpoch ?? -1
    return result.partitionsByUserEndpoint?.map((entry) => [
      entry.userEndpoint?.host,
      entry.activePartitions?.map(({ topic, partitions }) => `${topic}-${partitions?.join()}`),
      entry.standbyPartitions?.map(({ topic }) => topic),
    ])
  }
  settle(a, b)
  assert.deepEqual(news(), [
    ['b', ['by-key-0'], []],
    ['a', ['in-0'], ['by-key']],
  ])
  b.beat()
  assert.equal(news(), undefined)
  b.beat({ userEndpoint: { host: 'moved', port: 1 } })
  assert.match(JSON.stringify(news()), /moved/)
  b.beat({ memberEpoch: -1 })
  assert.deepEqual(news(), [['a', ['in-0', 'by-key-0'], []]])
})

test('a silent member is removed once the log works, and one that has revoked in time stays', () => {
  const host = hostWith()
  const [a, b] = [new StreamsClient(host, 'a'), new StreamsClient(host, 'b')]
  settle(a, b)
  host.advance(40_000)
  a.beat()
  host.rejection = code.NOT_COORDINATOR
  host.advance(5000)
  host.rejection = 0
  host.advance(500)
  assert.deepEqual([...buildGroup(host).members.keys()], ['a'])
})

test('only members commit offsets of a streams group with members, and transactions without one', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  settle(a)
  const verdict = (memberId: string, epoch: number, fields: Partial<CommitIdentity> = {}) =>
    buildGroup(host).commitVerdict({
      memberId,
      generationIdOrMemberEpoch: epoch,
      groupInstanceId: null,
      isTransactional: false,
      apiVersion: 9,
      ...fields,
    })
  const transaction = { isTransactional: true, apiVersion: 5 }
  assert.equal(verdict('a', a.epoch), 0)
  assert.equal(verdict('a', a.epoch + 1), code.STALE_MEMBER_EPOCH)
  assert.equal(verdict('a', a.epoch, { apiVersion: 8 }), code.UNSUPPORTED_VERSION)
  assert.equal(verdict('', -1), code.UNKNOWN_MEMBER_ID)
  assert.equal(verdict('', -1, transaction), 0)
  assert.equal(verdict('', -1, { ...transaction, groupInstanceId: 'i' }), code.UNKNOWN_MEMBER_ID)
  assert.equal(buildGroup(host).isSubscribedTo('in'), true)
  a.beat({ memberEpoch: -1 })
  assert.deepEqual([verdict('', -1), verdict('', 0)], [0, code.UNKNOWN_MEMBER_ID])
  assert.equal(buildGroup(host).isSubscribedTo('in'), false)
})
