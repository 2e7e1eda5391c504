import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { errorCodes as code } from '@samsa/protocol'
import { ScriptedHost } from '../../test/scripted-host.ts'
import { assignShares } from '../assignors/simple.ts'
import type { Partitions } from '../consumer/partitions.ts'
import { defaultGroupSettings } from '../group-settings.ts'
import type { ShareHeartbeat } from './heartbeat.ts'

class ShareHost extends ScriptedHost {
  constructor() {
    super({ ...defaultGroupSettings, share: { ...defaultGroupSettings.share, maxSize: 3 } })
    this.setTopic('jobs', 2)
  }

  /** The error code, or the member epoch and the partitions. */
  beat(
    memberId: string,
    memberEpoch: number,
    subscribedTopicNames: string[] | null = ['jobs'],
  ): unknown {
    let result: unknown
    const to: ShareHeartbeat['to'] = (body) => {
      result = body.errorCode ?? [
        body.memberEpoch,
        body.assignment?.topicPartitions?.flatMap(({ partitions }) => partitions),
      ]
    }
    this.advance(1000)
    const request = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames }
    this.perform(
      this.shard.heartbeatOfShareMember(this.nowMs, {
        request,
        clientId: 'c',
        clientHost: '/h',
        to,
      }),
    )
    return result
  }

  /** Responds to the requests to share coordinators, and returns them. */
  respond(errorCode = 0): string[] {
    return this.stateRequests.splice(0).map((request) => {
      const failures =
        errorCode === 0
          ? []
          : request.partitions.map((partition) => ({ ...partition, errorCode, errorMessage: null }))
      this.perform(request.done(this.nowMs, failures))
      return `${request.do} ${request.partitions.map(({ partition, startOffset }) => `${partition}@${startOffset}`).join(' ')}`
    })
  }

  delete(stateError = 0): number | undefined {
    let errorCode: number | undefined
    this.perform(
      this.shard.deleteGroups(this.nowMs, ['g'], ([result]) => (errorCode = result?.errorCode)),
    )
    this.respond(stateError)
    return errorCode
  }
}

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
