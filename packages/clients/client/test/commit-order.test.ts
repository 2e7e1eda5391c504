import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'

test('a commit that is retried does not overwrite a later one', async () => {
  await using broker = await startKafka({ topics: ['t'] })
  await using consumer = broker.client().consumer({ groupId: 'g', enableAutoCommit: false })
  const place = { topic: 't', partition: 0 }
  await consumer.commitSync([{ ...place, offset: 0 }])
  broker.faults.fail('OffsetCommit', { error: 'COORDINATOR_LOAD_IN_PROGRESS', next: 1 })
  await Promise.all([1, 2].map((offset) => consumer.commitSync([{ ...place, offset }])))
  assert.equal((await consumer.committed([place])).get('t-0')?.offset, 2)
})

for (const groupProtocol of ['classic', 'consumer'] as const)
  test(`${groupProtocol}: close() finishes the commits under way before it leaves`, async () => {
    await using broker = await startKafka({ topics: ['t'] })
    const settings = { groupId: 'g', groupProtocol, enableAutoCommit: false }
    // A static member keeps the group from becoming empty, which would accept any commit.
    await using consumer = broker.client().consumer({ ...settings, groupInstanceId: 'a' })
    consumer.subscribe(['t'])
    while (consumer.assignment().length === 0) await consumer.poll({ timeoutMs: 20 })
    const place = { topic: 't', partition: 0 }
    for (const offset of [1, 2, 3]) consumer.commitAsync([{ ...place, offset }])
    await Promise.all([consumer.commitSync([{ ...place, offset: 4 }]), consumer.close()])
    await using next = broker.client().consumer(settings)
    assert.equal((await next.committed([place])).get('t-0')?.offset, 4)
  })

test('auto commit backs off while the coordinator fails, also if the consumer polls without a pause', async () => {
  await using broker = await startKafka({ topics: ['t'] })
  await broker.produce('t', ['v'])
  await using consumer = broker
    .client()
    .consumer({ groupId: 'g', autoOffsetReset: 'earliest', autoCommitIntervalMs: 50 })
  const place = { topic: 't', partition: 0 }
  consumer.assign([place])
  await consumer.poll()
  const fault = broker.faults.fail('OffsetCommit', { error: 'NOT_COORDINATOR', next: Infinity })
  const startMs = performance.now()
  while (fault.hits < 4) await consumer.poll({ timeoutMs: 0 })
  assert.ok(performance.now() - startMs > 500, 'it waits about 100, 200 and 400 ms')
  fault.remove()
  while ((await consumer.committed([place])).get('t-0')?.offset !== 1)
    await consumer.poll({ timeoutMs: 20 })
})
