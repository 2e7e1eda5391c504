// What a consumer may still do after it has lost its place in the group, before its next poll.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { ClientCluster } from '../scenarios/client-cluster.ts'
import type { Consumer, ConsumerConfig, Kafka } from '../src/index.ts'

const PARTITION = { topic: 't', partition: 0 }
const SETTINGS = {
  groupId: 'g',
  autoOffsetReset: 'earliest',
  enableAutoCommit: false,
  maxPollIntervalMs: 12_000,
} as const

/** Runs `work` with a consumer that has read the only record. `told` gets the later callbacks. */
async function afterFirstRecord(
  config: ConsumerConfig,
  work: (consumer: Consumer, kafka: Kafka, world: World, told: string[]) => Promise<void>,
): Promise<void> {
  const cluster = new ClientCluster(1)
  await cluster.ready()
  await cluster.client(async (make, world) => {
    await using kafka = make()
    await kafka.producer().send({ ...PARTITION, value: 'v' })
    const told: string[] = []
    const consumer = kafka.consumer({ ...SETTINGS, ...config })
    consumer.subscribe('t', {
      revoked: () => void told.push('revoked'),
      lost: () => void told.push('lost'),
    })
    await consumer.poll()
    await work(consumer, kafka, world, told)
  })
}

for (const groupProtocol of ['classic', 'consumer'] as const) {
  for (const [kind, config] of [
    ['member', {}],
    ['static member', { groupInstanceId: 'one' }],
  ] as const)
    test(`${groupProtocol}: a ${kind} that has not polled in time cannot commit in a transaction`, async () => {
      await afterFirstRecord({ groupProtocol, ...config }, async (slow, kafka, world) => {
        const producer = kafka.producer({ transactionalId: 'x' })
        await sleep(world.clock, 14_000)
        const successor = kafka.consumer({ ...SETTINGS, groupProtocol })
        successor.subscribe('t')
        while ((await successor.poll()).isEmpty);
        await assert.rejects(
          producer.transaction((run) =>
            run.sendOffsets([{ ...PARTITION, offset: 1 }], slow.groupMetadata()),
          ),
          /member/,
        )
        assert.equal((await successor.committed([PARTITION])).get('t-0'), undefined)
        await successor.close()
        await slow.poll()
        await producer.transaction((run) =>
          run.sendOffsets([{ ...PARTITION, offset: 1 }], slow.groupMetadata()),
        )
      })
    })

  for (const groupMembershipOperation of ['default', 'remain_in_group'] as const)
    test(`${groupProtocol}: close() with ${groupMembershipOperation} after a late poll reports lost partitions`, async () => {
      await afterFirstRecord({ groupProtocol }, async (consumer, _kafka, world, told) => {
        await sleep(world.clock, 14_000)
        const startMs = world.clock.monotonicMs()
        await consumer.close({ groupMembershipOperation })
        assert.deepEqual(told, ['lost'])
        assert.ok(world.clock.monotonicMs() - startMs < 1000)
      })
    })

  test(`${groupProtocol}: close() after unsubscribe() calls no listener`, async () => {
    await afterFirstRecord({ groupProtocol }, async (consumer, _kafka, _world, told) => {
      await consumer.unsubscribe()
      await consumer.close()
      assert.deepEqual(told, ['revoked'])
    })
  })

  test(`${groupProtocol}: close() reports lost partitions if another consumer has taken the instance id`, async () => {
    const config = { groupProtocol, groupInstanceId: 'one', maxPollIntervalMs: 300_000 }
    await afterFirstRecord(config, async (fenced, kafka, world, told) => {
      ;(await kafka.admin().removeMembersFromConsumerGroup('g', 'all')).all()
      const successor = kafka.consumer({ ...SETTINGS, ...config })
      successor.subscribe('t')
      await successor.poll()
      await sleep(world.clock, 6000)
      await fenced.close()
      assert.deepEqual(told, ['lost'])
    })
  })
}
