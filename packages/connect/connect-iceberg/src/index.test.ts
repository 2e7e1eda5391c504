import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readdirSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { testConnect } from '@samsa/connect'
import { dataFiles, decodeLiteral, openCatalog } from '@samsa/iceberg'
import { createNodeWorld } from '@samsa/node-runtime'
import { startKafka } from '@samsa/testing'
import { icebergSink } from './index.ts'

const skip = process.platform === 'win32' && 'it needs symbolic links'

test('the records of an aborted transaction are not exported', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-iceberg-'))
  await using kafka = await startKafka({ topics: ['orders'] })
  await using producer = kafka.client().producer({ transactionalId: 'aborted' })
  await producer.initTransactions()
  producer.beginTransaction()
  await producer.send({ topic: 'orders', value: '{"id":1}' })
  await producer.abortTransaction()
  await kafka.produce('orders', ['{"id":2}'])

  await using connect = await testConnect(kafka, { plugins: [icebergSink] })
  const config = {
    'iceberg.catalog.warehouse': folder.path,
    'iceberg.control.commit.interval-ms': 0,
  }
  await connect.run('export', { 'connector.class': 'IcebergSink', topics: 'orders', ...config })
  const catalog = openCatalog({ warehouse: folder.path }, createNodeWorld())
  const lowestIds = async (): Promise<unknown[]> => {
    const table = await catalog.load('kafka.orders')
    const files = table === undefined ? [] : await dataFiles(table)
    return files.flatMap(
      ({ file }) =>
        file.lower_bounds?.slice(0, 1).map(({ value }) => decodeLiteral('long', value)) ?? [],
    )
  }
  await connect.until(async () => (await lowestIds()).length > 0)
  assert.deepEqual(await lowestIds(), [2n])
})

test('a link in the warehouse does not lead out of the listed folders', { skip }, async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'samsa-iceberg-'))
  const [lake, outside] = [join(folder.path, 'lake'), join(folder.path, 'outside')]
  for (const path of [lake, outside]) mkdirSync(path)
  symlinkSync(outside, join(lake, 'kafka'))
  await using kafka = await startKafka({ topics: ['orders'] })
  await kafka.produce('orders', ['{"id":1}'])
  await using connect = await testConnect(kafka, {
    plugins: [icebergSink],
    properties: { 'connector.file.directories': lake },
  })
  await connect.worker.putConnector('export', {
    'connector.class': 'IcebergSink',
    topics: 'orders',
    'iceberg.catalog.warehouse': lake,
  })
  assert.match(await connect.failure('export'), /is not allowed/)
  assert.deepEqual(readdirSync(outside), [])
})
