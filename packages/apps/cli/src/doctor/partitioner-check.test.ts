import assert from 'node:assert/strict'
import { test } from 'node:test'
import { keyPartitioners } from '@samsa/client'
import { startKafka } from '@samsa/testing'
import { samsa } from '../../test/command-line.ts'

test('doctor tells which partitioner has written a topic, and when it cannot', async () => {
  const topics = [...keyPartitioners, 'mixed', 'few'].map((name) => ({ name, partitions: 6 }))
  await using kafka = await startKafka({ topics })
  const doctor = (topic: string) => samsa(`doctor -b ${kafka.bootstrapServers} --topic ${topic}`)
  const records = Array.from({ length: 50 }, (_, index) => ({ key: `order-${index}`, value: '' }))
  for (const partitionerClass of keyPartitioners) {
    await using producer = kafka.client().producer({ partitionerClass })
    for (const topic of [partitionerClass, 'mixed']) await producer.sendBatch(topic, records)
    const { code, out } = await doctor(partitionerClass)
    const advice = partitionerClass === 'default' ? 'no setting' : `class=${partitionerClass}`
    assert.deepEqual([code, out.includes(advice)], [0, true], out)
  }
  const mixed = await doctor('mixed')
  assert.equal(mixed.code, 1)
  assert.match(mixed.out, /No known partitioner/)
  await kafka.produce('few', [{ key: 'a', value: '' }, 'no key'])
  assert.match((await doctor('few')).out, /1 recent key, too few/)
  await assert.rejects(doctor('missing'), /does not exist/)
})
