import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'

for (const groupProtocol of ['classic', 'consumer'] as const)
  for (const by of ['name', 'RegExp'] as const)
    test(`${groupProtocol}: a topic that has left a subscription by ${by} is not read`, async () => {
      const config = {
        'group.consumer.heartbeat.interval.ms': 50,
        'group.consumer.min.heartbeat.interval.ms': 50,
      }
      await using broker = await startKafka({ topics: ['old', 'new'], config })
      await broker.produce('old', ['0', '1'])
      await broker.produce('new', ['0'])
      await using consumer = broker.client().consumer({
        groupId: 'g',
        groupProtocol,
        autoOffsetReset: 'earliest',
        maxPollRecords: 1,
      })
      const readFrom = async (name: string): Promise<string[]> => {
        consumer.subscribe(by === 'name' ? name : new RegExp(`^${name}$`))
        const records = await consumer.poll({ timeoutMs: 30_000 })
        return Array.from(records, ({ topic, offset }) => `${topic} ${offset}`)
      }
      assert.deepEqual(await readFrom('old'), ['old 0'])
      assert.deepEqual(await readFrom('new'), ['new 0'])
      assert.deepEqual(await readFrom('old'), ['old 1'])
    })

for (const call of ['assign', 'unsubscribe'] as const)
  test(`a run handles no queued record that ${call}() has made impossible to commit`, async () => {
    await using broker = await startKafka({ topics: ['old', 'new'] })
    await broker.produce('old', ['0', '1', '2'])
    await broker.produce('new', ['0'])
    await using consumer = broker.client().consumer({ groupId: 'g', autoOffsetReset: 'earliest' })
    const old = [{ topic: 'old', partition: 0 }]
    const handled: string[] = []
    consumer.assign(old)
    consumer.run({
      async eachRecord({ topic }) {
        if (handled.push(topic) > 1) return
        if (call === 'assign') consumer.assign([])
        else await consumer.unsubscribe()
      },
    })
    await until(() => consumer.assignment().length === 0)
    consumer.assign([{ topic: 'new', partition: 0 }])
    await until(() => handled.includes('new'))
    // `assign` cannot wait for the running handler, so its record is not committed.
    const expected = call === 'assign' ? 1 : (await consumer.committed(old)).get('old-0')?.offset
    assert.equal(handled.indexOf('new'), expected)
  })
