import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes as code } from '@samsa/protocol'
import { ShareHost } from '../../test/share-host.ts'

const NOT_AVAILABLE = code.COORDINATOR_NOT_AVAILABLE
const UNKNOWN = code.UNKNOWN_TOPIC_OR_PARTITION

/** The result gets the group's error code, or that of each partition, when the response comes. */
function alter(host: ShareHost, indexes: number[], topicName = 'jobs'): number[] {
  const codes: number[] = []
  const partitions = indexes.map((partitionIndex) => ({ partitionIndex, startOffset: 7 }))
  const request = { groupId: 'g', topics: [{ topicName, partitions }] }
  host.perform(
    host.shard.alterShareOffsets(host.nowMs, request, (body) => {
      for (const { errorCode = 0 } of body.responses?.[0]?.partitions ?? [body])
        codes.push(errorCode)
    }),
  )
  return codes
}

/** As `alter`, with the error code of each topic. */
function remove(host: ShareHost, ...names: string[]): number[] {
  const codes: number[] = []
  const request = { groupId: 'g', topics: names.map((topicName) => ({ topicName })) }
  host.perform(
    host.shard.deleteShareOffsets(host.nowMs, request, (body) => {
      for (const { errorCode = 0 } of body.responses ?? [body]) codes.push(errorCode)
    }),
  )
  return codes
}

/** The partitions that have state, as the next coordinator would see them. */
function initialized(host: ShareHost): number[] {
  const group = host.loadedShard().group('g')
  assert.ok(group?.type === 'share')
  return [...group.statePartitions.initialized.values().flatMap((partitions) => partitions)]
}

function hostWithState(): ShareHost {
  const host = new ShareHost()
  alter(host, [0, 1])
  host.respond()
  return host
}

test('start offsets are set for the partitions that exist, and acknowledged after their state', () => {
  const host = new ShareHost()
  assert.deepEqual(alter(host, [0], 'missing'), [UNKNOWN])
  assert.equal(host.log.length, 0)
  const codes = alter(host, [-1, 0, 1, 2])
  assert.equal(codes.length, 0)
  assert.deepEqual(host.respond(), ['initialize 0@7 1@7'])
  assert.deepEqual(codes, [UNKNOWN, 0, 0, UNKNOWN])
  assert.deepEqual(initialized(host), [0, 1])
})

test('start offsets are not acknowledged if one of the three steps fails', () => {
  for (const step of [0, 1, 2]) {
    const host = new ShareHost()
    host.rejection = step === 0 ? NOT_AVAILABLE : 0
    const codes = alter(host, [0])
    host.rejection = step === 2 ? NOT_AVAILABLE : 0
    assert.equal(host.respond(step === 1 ? NOT_AVAILABLE : 0).length, step === 0 ? 0 : 1)
    assert.deepEqual(codes, [NOT_AVAILABLE], `step ${step}`)
    if (step > 0) assert.deepEqual(initialized(host), [])
  }
})

test('the offsets of a share group with members cannot be changed', () => {
  const host = new ShareHost()
  assert.deepEqual(remove(host, 'jobs'), [code.GROUP_ID_NOT_FOUND])
  host.beat('a', 0)
  host.respond()
  assert.deepEqual(alter(host, [0]), [code.NON_EMPTY_GROUP])
  assert.deepEqual(remove(host, 'jobs'), [code.NON_EMPTY_GROUP])
  assert.deepEqual(host.respond(), [])
})

test('only topics with state have offsets to delete', () => {
  const host = hostWithState()
  host.setTopic('unread', 1)
  const codes = remove(host, 'jobs', 'unread', 'missing')
  assert.deepEqual(host.respond(), ['delete 0@-1 1@-1'])
  assert.deepEqual(codes, [0, UNKNOWN, UNKNOWN])
  assert.deepEqual(initialized(host), [])
  assert.deepEqual(remove(host, 'jobs'), [UNKNOWN])
})

test('a deletion of offsets that fails in one of its three steps can be repeated', () => {
  for (const step of [0, 1, 2]) {
    const host = hostWithState()
    host.rejection = step === 0 ? NOT_AVAILABLE : 0
    const codes = remove(host, 'jobs')
    host.rejection = step === 2 ? NOT_AVAILABLE : 0
    host.respond(step === 1 ? NOT_AVAILABLE : 0)
    assert.deepEqual(codes, [NOT_AVAILABLE], `step ${step}`)
    host.rejection = 0
    host.restart()
    const repeated = remove(host, 'jobs')
    assert.deepEqual([host.respond(), repeated], [['delete 0@-1 1@-1'], [0]])
  }
})

test('a share group forgets a deleted topic, also while its state is initialized', () => {
  const host = hostWithState()
  const deleteTopic = (name: string): void =>
    host.perform(
      host.shard.topicsDeleted(host.nowMs, new Map([[name, host.topics.topic(name)?.id ?? '']])),
    )
  const written = host.log.length
  host.setTopic('unread', 1)
  deleteTopic('unread')
  assert.equal(host.log.length, written)
  const codes = alter(host, [0])
  deleteTopic('jobs')
  host.respond()
  assert.deepEqual([codes, initialized(host)], [[0], []])
})
