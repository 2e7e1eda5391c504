import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { errorCodes as code } from '@samsa/protocol'
import { ShareHost } from '../../test/share-host.ts'
import { assignShares } from '../assignors/simple.ts'
import type { Partitions } from '../consumer/partitions.ts'
import { shareHeartbeatProblem } from './heartbeat.ts'

test('a share group assigns only initialized partitions, and added partitions start at 0', () => {
  const host = new ShareHost()
  assert.deepEqual(host.beat('a', 0), [2, []])
  assert.deepEqual(host.beat('a', 2), [2, []])
  assert.deepEqual(host.respond(code.COORDINATOR_NOT_AVAILABLE), ['initialize 0@-1 1@-1'])
  assert.deepEqual(host.beat('a', 2), [2, []])
  assert.deepEqual(host.respond(), ['initialize 0@-1 1@-1'])
  assert.deepEqual(host.beat('a', 2, null), [3, [0, 1]])
  assert.deepEqual(host.beat('a', 3, null), [3, undefined])
  host.setTopic('jobs', 3)
  assert.deepEqual(host.beat('a', 3), [4, [0, 1]])
  assert.deepEqual(host.respond(), ['initialize 2@0'])
  host.restart()
  assert.deepEqual(host.beat('a', 4), [5, [0, 1, 2]])
  assert.deepEqual(host.beat('a', 5, ['missing']), [6, []])
})

test('the tombstone of a member of a share group also removes its target', () => {
  const host = new ShareHost()
  host.beat('a', 0)
  host.beat('a', -1)
  host.dropTombstones('ShareGroupTargetAssignmentMember')
  const group = host.loadedShard().group('g')
  assert.ok(group?.type === 'share')
  assert.equal(group.target.members.size, 0)
})

test('members of a share group are fenced, limited and expired, also by the next coordinator', () => {
  const host = new ShareHost()
  assert.equal(host.beat('a', 1), code.GROUP_ID_NOT_FOUND)
  host.beat('a', 0)
  host.respond()
  assert.equal(host.beat('b', 1), code.UNKNOWN_MEMBER_ID)
  assert.deepEqual(host.beat('b', 0), [3, [0]])
  assert.deepEqual(host.beat('a', 2), [3, [1]])
  assert.deepEqual(host.beat('a', 2), [3, [1]])
  for (const epoch of [1, 4]) assert.equal(host.beat('a', epoch), code.FENCED_MEMBER_EPOCH)
  host.beat('c', 0)
  assert.equal(host.beat('d', 0), code.GROUP_MAX_SIZE_REACHED)
  host.restart()
  host.advance(44_999)
  assert.equal(host.shard.group('g')?.members.size, 3)
  host.advance(3_600_000)
  assert.equal(host.shard.group('g')?.state, 'Empty')
})

test('members that join together initialize the state once', () => {
  const host = new ShareHost()
  host.isHolding = true
  for (const memberId of ['a', 'b']) host.beat(memberId, 0)
  host.release()
  assert.deepEqual(host.respond(), ['initialize 0@-1 1@-1'])
})

test('a share group is deleted only after its state', () => {
  const host = new ShareHost()
  host.beat('a', 0)
  host.respond()
  assert.equal(host.delete(), code.NON_EMPTY_GROUP)
  host.beat('a', -1)
  assert.equal(host.delete(code.COORDINATOR_NOT_AVAILABLE), code.COORDINATOR_NOT_AVAILABLE)
  host.restart()
  assert.equal(host.delete(code.COORDINATOR_NOT_AVAILABLE), code.COORDINATOR_NOT_AVAILABLE)
  assert.equal(host.delete(), 0)
  assert.equal(host.loadedShard().group('g'), undefined)
})

test('the assignor of share groups leaves no member and no partition out, and keeps the balance', async () => {
  const step = fc.tuple(
    fc.uniqueArray(fc.nat(12), { minLength: 1 }),
    fc.integer({ min: 1, max: 9 }),
  )
  const property = fc.property(fc.array(step, { minLength: 3 }), (steps) => {
    let targets: ReadonlyMap<string, Partitions> = new Map()
    for (const [ids, count] of steps) {
      const before = targets
      const members = new Map(
        ids.map((id) => [
          `${id}`,
          { topicIds: new Set(['t']), target: before.get(`${id}`) ?? new Map() },
        ]),
      )
      targets = assignShares(
        members,
        new Map([['t', new Set(Array.from({ length: count }).keys())]]),
      )
      const lists = Array.from(targets.values(), (target) => [...(target.get('t') ?? [])])
      const sizes = lists.map(({ length }) => length)
      assert.equal(new Set(lists.flat()).size, count)
      assert.ok(Math.min(...sizes) >= Math.max(1, Math.max(...sizes) - 1))
      assert.ok(lists.flat().length <= count * Math.ceil(ids.length / count))
    }
  })
  await fc.assert(property, { numRuns: 300 })
})

test('members with different subscriptions get only their own topics', () => {
  const member = (...topicIds: string[]) => ({ topicIds: new Set(topicIds), target: new Map() })
  const targets = assignShares(
    new Map(Object.entries({ a: member('s'), b: member('t') })),
    new Map(Object.entries({ s: new Set([0, 1]), t: new Set([0]) })),
  )
  assert.deepEqual(Object.fromEntries(targets), {
    a: new Map([['s', new Set([0, 1])]]),
    b: new Map([['t', new Set([0])]]),
  })
})

test('a heartbeat of a share member needs ids and a valid epoch, and the first one needs topics', () => {
  const request = { groupId: 'g', memberId: 'a', rackId: null, subscribedTopicNames: null }
  const problem = (memberEpoch: number, fields: object = {}): unknown =>
    shareHeartbeatProblem({ ...request, memberEpoch, ...fields })?.errorMessage
  for (const epoch of [-1, 1]) assert.equal(problem(epoch), undefined)
  assert.equal(problem(0, { subscribedTopicNames: ['jobs'] }), undefined)
  assert.equal(problem(0), 'SubscribedTopicNames must be set in first request.')
  assert.equal(problem(-2), 'MemberEpoch is invalid.')
  assert.equal(problem(1, { rackId: ' ' }), "RackId can't be empty.")
})

test('a share member gets the error of a failed write, and is removed once the log works', () => {
  const host = new ShareHost()
  host.rejection = code.NOT_COORDINATOR
  assert.equal(host.beat('a', 0), code.NOT_COORDINATOR)
  assert.deepEqual(host.respond(), [])
  host.rejection = 0
  host.beat('a', 0)
  host.beat('b', 0)
  assert.deepEqual(host.beat('b', -1), [-1, undefined])
  assert.equal(host.beat('b', -1), code.UNKNOWN_MEMBER_ID)
  host.rejection = code.NOT_COORDINATOR
  assert.equal(host.beat('a', -1), code.NOT_COORDINATOR)
  host.rejection = 0
  host.advance(500)
  assert.equal(host.shard.group('g')?.state, 'Empty')
})

test('each heartbeat renews the session of a share member, and one without news writes nothing', () => {
  const host = new ShareHost()
  host.beat('a', 0)
  host.respond()
  host.beat('a', 2)
  const written = host.log.length
  host.advance(40_000)
  assert.deepEqual(host.beat('a', 3), [3, [0, 1]])
  host.advance(44_999)
  assert.equal(host.log.length, written)
  host.advance(1)
  assert.equal(host.shard.group('g')?.state, 'Empty')
})

test('an initialization without a response is repeated after its retry interval', () => {
  const host = new ShareHost()
  host.beat('a', 0)
  host.stateRequests.length = 0
  host.advance(28_000)
  host.beat('a', 2)
  assert.deepEqual(host.respond(), [])
  host.beat('a', 2)
  assert.deepEqual(host.respond(), ['initialize 0@-1 1@-1'])
})
