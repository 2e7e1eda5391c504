import assert from 'node:assert/strict'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { run } from '../../test/tool-run.ts'
import { consoleConsumer } from './console-consumer.ts'

test('each record of an internal topic has its own line, also a tombstone', async () => {
  await using broker = await startKafka({
    topics: ['t'],
    config: { 'offsets.topic.num.partitions': 1 },
  })
  await using kafka = broker.client()
  await kafka.consumer({ groupId: 'g' }).commitSync([{ topic: 't', partition: 0, offset: 0 }])
  ;(await kafka.admin().deleteConsumerGroups(['g'])).all()
  const { out } = await run(consoleConsumer, [
    `--bootstrap-server=${broker.bootstrapServers}`,
    '--topic=__consumer_offsets',
    '--partition=0',
    '--offset=earliest',
    '--max-messages=2',
    '--formatter=org.apache.kafka.tools.consumer.OffsetsMessageFormatter',
  ])
  assert.match(out, /^\{"key".*"offset":0.*\}\n\{"key".*"value":null\}\n$/)
})
