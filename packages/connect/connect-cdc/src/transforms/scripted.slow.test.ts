import assert from 'node:assert/strict'
import { test } from 'node:test'
import { testConnect } from '@samsa/connect'
import { startKafka } from '@samsa/testing'

test('a task with an expression shares its thread with no other', async () => {
  await using kafka = await startKafka({ topics: ['lines'] })
  await using connect = await testConnect(kafka, {
    plugins: [import.meta.resolve('../index.ts')],
    properties: { 'task.isolation': 'auto', 'task.shared.threads': '1' },
  })
  const source = {
    'connector.class': 'FileStreamSource',
    file: import.meta.filename,
    topic: 'lines',
  }
  await connect.run('first', source)
  let threads = 0
  process.on('worker', () => threads++)
  await connect.run('second', source)
  assert.equal(threads, 0)
  await connect.run('filtered', {
    ...source,
    transforms: 'keep',
    'transforms.keep.type': 'io.debezium.transforms.Filter',
    'transforms.keep.condition': 'true',
  })
  assert.equal(threads, 1)
})
