import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AppendOptions, AppendOutcome } from '@samsa/log'
import { sleep } from '@samsa/ports'
import { BatchBuilder } from '@samsa/protocol'
import { onLedPartition } from '../../../test/led-partition.ts'
import type { LedPartition } from '../../../test/led-partition.ts'
import { code } from '../../base/error-codes.ts'
import type { Partition } from './partition.ts'

const { NOT_LEADER_OR_FOLLOWER: NOT_LEADER, OUT_OF_ORDER_SEQUENCE_NUMBER: GAP } = code
const LEADER_EPOCH = 3
const options: AppendOptions = { origin: 'client', leaderEpoch: LEADER_EPOCH, nowMs: 0 }

function batch(text: string, sequence?: number): Uint8Array {
  const builder = new BatchBuilder(
    sequence === undefined ? {} : { producerId: 1, producerEpoch: 0, baseSequence: sequence },
  )
  builder.append(0, null, Buffer.from(text))
  return Buffer.from(builder.build())
}

function produce({ leader }: Partition, records: Uint8Array, acks = -1): AppendOutcome {
  const outcome = leader.produce(records, undefined, options, acks)
  assert.ok(outcome !== undefined, 'a short batch is checked at once')
  return outcome
}

/**
 * Writes a batch. When it is committed or fails, adds the result and the high watermark to `told`.
 */
function write(
  { partition, log }: LedPartition,
  told: string[],
  text: string,
  sequence?: number,
): void {
  const outcome = produce(partition, batch(text, sequence))
  assert.ok('baseOffset' in outcome, 'the batch is written')
  partition.leader.whenCommitted(outcome.lastOffset + 1, (error) =>
    told.push(`${text}: ${error} at ${log.highWatermark}`),
  )
}

test('without flush.messages a batch is committed when it is written', async () => {
  await onLedPartition(1_000_000, async (scene) => {
    const told: string[] = []
    write(scene, told, 'a')
    assert.deepEqual(told, ['a: 0 at 1'])
    assert.equal(
      scene.partition.leader.replicas,
      undefined,
      'a single replica needs no replication state',
    )
  })
})

test('a producer gets its response when its own batch is flushed, not before and not with later ones', async () => {
  await onLedPartition(1, async (scene) => {
    const { world, log } = scene
    const told: string[] = []
    write(scene, told, 'a')
    write(scene, told, 'b')
    write(scene, told, 'c')
    assert.deepEqual([told.length, log.highWatermark], [0, 0])
    await sleep(world.clock, 1000)
    assert.deepEqual(told, ['a: 0 at 1', 'b: 0 at 3', 'c: 0 at 3'])
  })
})

test('a change of the leader epoch or the replicas commits no records that are not flushed', async () => {
  await onLedPartition(1, async (scene) => {
    const { world, log, partition, elect } = scene
    const told: string[] = []
    write(scene, told, 'a')
    elect(4)
    partition.leader.lead(log, true)
    assert.deepEqual([told.length, log.highWatermark, partition.epochStartOffset], [0, 0, 1])
    await sleep(world.clock, 1000)
    assert.deepEqual(told, ['a: 0 at 1'])
  })
})

test('a flush that meets a passing fault is repeated, and its producers wait', async () => {
  await onLedPartition(1, async (scene) => {
    const { world, fail } = scene
    const told: string[] = []
    fail('sync', 'ENOMEM')
    write(scene, told, 'a', 0)
    write(scene, told, 'b', 1)
    await sleep(world.clock, 1000)
    write(scene, told, 'a', 0)
    await sleep(world.clock, 1000)
    assert.deepEqual([told.length, scene.log.highWatermark], [0, 0])
    fail(undefined)
    await sleep(world.clock, 1000)
    assert.deepEqual(told.toSorted(), ['a: 0 at 2', 'a: 0 at 2', 'b: 0 at 2'])
  })
})

test('a flush is not repeated for a node that no longer leads', async () => {
  await onLedPartition(1, async (scene) => {
    const { world, partition, fail } = scene
    fail('sync', 'ENOMEM')
    write(scene, [], 'a')
    await sleep(world.clock, 1000)
    partition.isLeader = false
    partition.leader.resign()
    fail(undefined)
    await sleep(world.clock, 1000)
    assert.equal(scene.log.highWatermark, 0)
  })
})

test('waiting producers get an error when the disk fails in their flush', async () => {
  await onLedPartition(1, async (scene) => {
    const told: string[] = []
    scene.fail('sync')
    write(scene, told, 'a')
    await sleep(scene.world.clock, 1000)
    assert.deepEqual(told, [`a: ${code.KAFKA_STORAGE_ERROR} at 0`])
  })
})

test('waiting producers get NOT_LEADER_OR_FOLLOWER when the node no longer leads', async () => {
  await onLedPartition(1, async (scene) => {
    const { world, partition } = scene
    const told: string[] = []
    write(scene, told, 'a')
    partition.isLeader = false
    partition.leader.resign()
    assert.deepEqual(told, [`a: ${code.NOT_LEADER_OR_FOLLOWER} at 0`])
    await sleep(world.clock, 1000)
    assert.equal(told.length, 1, 'there is one response')
    assert.equal(scene.log.highWatermark, 0, 'the flush does not commit the batch')
    assert.equal(produce(partition, batch('b')).errorCode, code.NOT_LEADER_OR_FOLLOWER)
  })
})

test('a batch of another leader epoch is rejected', async () => {
  await onLedPartition(1_000_000, async ({ partition, log, elect }) => {
    elect(4)
    assert.equal(produce(partition, batch('a')).errorCode, code.NOT_LEADER_OR_FOLLOWER)
    assert.equal(
      partition.leader.append(batch('a'), { ...options, origin: 'coordinator' }).errorCode,
      code.NOT_LEADER_OR_FOLLOWER,
    )
    assert.equal(log.logEndOffset, 0)
  })
})

test('with fewer in-sync replicas than min.insync.replicas only batches with acks 1 and 0 are written', async () => {
  await onLedPartition(1_000_000, async ({ partition }) => {
    partition.registration = { ...partition.registration, replicas: [1, 2] }
    partition.minInSyncReplicas = 2
    assert.equal(produce(partition, batch('a')).errorCode, code.NOT_ENOUGH_REPLICAS)
    assert.equal(
      partition.leader.append(batch('a'), { ...options, origin: 'coordinator' }).errorCode,
      code.NOT_ENOUGH_REPLICAS,
    )
    assert.equal(produce(partition, batch('a'), 1).errorCode, 0)
    assert.deepEqual(
      [partition.meters.failedProduceRequests.count, partition.meters.messagesIn.count],
      [2, 1],
    )
  })
})

/** Produces one record for each sequence number, and returns the error codes. */
function errorsOf(
  { leader }: Partition,
  sequences: readonly number[],
  nowMs = 0,
): (number | undefined)[] {
  return sequences.map(
    (sequence) =>
      leader.produce(batch('a', sequence), undefined, { ...options, nowMs }, -1)?.errorCode,
  )
}

function rejectAsFollower(partition: Partition, sequence: number): void {
  partition.isLeader = false
  assert.deepEqual(errorsOf(partition, [sequence]), [NOT_LEADER])
  partition.isLeader = true
}

test('the batches in flight behind a rejected one get its error, also after they have waited', async () => {
  await onLedPartition(1_000_000, async ({ partition }) => {
    assert.deepEqual(errorsOf(partition, [0, 2]), [0, GAP])
    rejectAsFollower(partition, 1)
    assert.deepEqual(errorsOf(partition, [2, 3, 1, 2, 3], 20_000), [
      NOT_LEADER,
      NOT_LEADER,
      0,
      0,
      0,
    ])
    partition.registration = { ...partition.registration, replicas: [1, 2] }
    partition.minInSyncReplicas = 2
    assert.deepEqual(errorsOf(partition, [4]), [code.NOT_ENOUGH_REPLICAS])
    partition.minInSyncReplicas = 1
    assert.deepEqual(errorsOf(partition, [5, 4, 5]), [code.NOT_ENOUGH_REPLICAS, 0, 0])
  })
})

test('a gap is reported as such if it is repeated, is not in flight with the rejected batch, or comes much later', async () => {
  await onLedPartition(1_000_000, async ({ partition }) => {
    errorsOf(partition, [0])
    rejectAsFollower(partition, 1)
    assert.deepEqual(errorsOf(partition, [2, 2]), [NOT_LEADER, GAP])
    rejectAsFollower(partition, 1)
    assert.deepEqual(errorsOf(partition, [2, 3, 4, 5, 6]), [
      NOT_LEADER,
      NOT_LEADER,
      NOT_LEADER,
      NOT_LEADER,
      GAP,
    ])
    rejectAsFollower(partition, 1)
    assert.deepEqual(errorsOf(partition, [2], 61_000), [GAP])
  })
})

test("a producer's second batch does not overtake its first one, which was rejected", async () => {
  await onLedPartition(1_000_000, async ({ partition }) => {
    rejectAsFollower(partition, 0)
    assert.deepEqual(errorsOf(partition, [1, 0, 1]), [NOT_LEADER, 0, 0])
  })
})
