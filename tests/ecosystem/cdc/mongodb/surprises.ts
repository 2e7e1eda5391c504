// What would stop a capture of MongoDB for good, or leave documents out without a word.
import assert from 'node:assert/strict'
import { testConnect } from '@samsa/connect'
import { mongodbConnector } from '@samsa/connect-cdc'
import { startKafka } from '@samsa/testing'
import { MongoClient } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import { MongoServer } from '../../../harness/servers/mongodb.ts'
import type { Suite } from '../../../harness/suite.ts'
import { allRecords, sendSignal, topicNames } from '../setup.ts'
import { mongoConfig, untilMetric, untilWarned } from './setup.ts'

const LARGE = 9_000_000

export const mongoSurprises: Suite = {
  name: 'cdc-mongodb-surprises',
  title:
    'Events above 16 MiB, the filter of a signal that fails late, collections that join, and lag',
  ownNode: true,
  async run() {
    await using server = await new MongoServer(await freePort()).start()
    await using client = new MongoClient(server.uri)
    await using kafka = await startKafka()
    await using connect = await testConnect(kafka, { plugins: [mongodbConnector] })
    const { bootstrapServers } = kafka
    const items = await client
      .db('shop')
      .createCollection<{ _id: number; n: string; big?: string }>('items', {
        changeStreamPreAndPostImages: { enabled: true },
      })
    const expected: string[] = []
    /** Waits for more events, each as its `op` and the `n` before and after it. */
    async function expect(...more: string[]): Promise<void> {
      expected.push(...more)
      await eventually(`the events are ${expected.join()}`, async () => {
        if (!(await topicNames(bootstrapServers)).includes('m.shop.items')) return 'no topic'
        const events = (await allRecords(bootstrapServers, 'm.shop.items')).map(({ value }) => {
          const { op, before, after } = JSON.parse(value ?? '')
          return [op, JSON.parse(before)?.n, JSON.parse(after)?.n].join('')
        })
        return events.join() === expected.join() ? undefined : events.join()
      })
    }
    const warns = (message: RegExp): Promise<void> => untilWarned(connect, 'm', message)
    const config = {
      ...mongoConfig(server.uri, 'm'),
      'collection.include.list': 'shop.items',
      'capture.mode': 'change_streams_update_full_with_pre_image',
      'field.exclude.list': 'shop.items.big',
      'signal.enabled.channels': 'kafka',
      // With a pipeline, it is the server that looks up documents.
      'cursor.pipeline': '[{"$match": {}}]',
    }
    const others = client.db('shop').collection<{ _id: number }>('others')
    await others.insertMany(Array.from({ length: 4000 }, (_, _id) => ({ _id })))
    await sendSignal(bootstrapServers, 'm', '{"type": "log"}')
    await items.insertOne({ _id: 1, n: '1', big: 'a'.repeat(LARGE) })
    await connect.run('m', config)
    await expect('r1')

    await items.updateOne({ _id: 1 }, { $set: { n: '2' } })
    assert.match(await connect.failure('m'), /more than 16 MiB.*mode=split/)
    await connect.run('m', { ...config, 'cursor.oversize.handling.mode': 'split' })
    await expect('u12')
    // The lookup of the last event now finds a document for which nothing is split.
    await connect.stop('m')
    await items.updateOne({ _id: 1 }, { $set: { n: '3' }, $unset: { big: 1 } })
    await items.insertOne({ _id: 2, n: 'x' })
    await connect.resume('m')
    await expect('u23', 'cx')

    const snapshot = (type: string, filter: string): Promise<void> => {
      const data = { type, 'data-collections': ['shop.items'], 'additional-condition': filter }
      return sendSignal(bootstrapServers, 'm', JSON.stringify({ type: 'execute-snapshot', data }))
    }
    for (const type of ['incremental', 'blocking']) {
      await snapshot(type, '{"$expr": {"$toInt": "$n"}}')
      await warns(/snapshot of shop.items was abandoned/)
      await snapshot(type, '{"_id": 2}')
      await expect('rx')
    }

    await client.db('shop').collection('next').insertOne({ n: '4' })
    await client.db('shop').renameCollection('next', 'items', { dropTarget: true })
    assert.match(await connect.failure('m'), /shop.next was renamed to shop.items.*--repair/)
    await connect.run('m', { ...config, 'row.removal.accept.list': 'shop.items' })
    await warns(/shop.next was renamed to shop.items/)
    await connect.until(async () => !(await connect.offsets('m'))[0]?.offset?.['removals'])
    await expect('r4')

    // The documents of these updates do not fit into one response.
    await connect.stop('m')
    await items.insertMany([5, 6].map((_id) => ({ _id, n: 'a', big: 'a'.repeat(LARGE) })))
    const own = { ...config, 'cursor.pipeline': '', 'capture.mode': 'change_streams_update_full' }
    await connect.run('m', own)
    await expect('ca', 'ca')
    await connect.stop('m')
    await items.updateMany({ n: 'a' }, { $set: { n: 'b' } })
    await connect.resume('m')
    await expect('ub', 'ub')

    // The filter needs a quarter of an hour for the collection, and the stream does not wait for it.
    const wider = { 'collection.include.list': 'shop.items,shop.others' }
    await connect.run('m', {
      ...own,
      ...wider,
      'incremental.snapshot.chunk.size': 2,
      'snapshot.collection.filter.overrides': 'shop.others',
      'snapshot.collection.filter.overrides.shop.others':
        '{"$where": "function () { sleep(250); return this._id == 9 }"}',
    })
    await connect.until(async () => /isSparse/.test(JSON.stringify(await connect.offsets('m'))))
    await items.insertOne({ _id: 7, n: '7' })
    await expect('c7')
    await eventually('the collection that has joined has its snapshot', async () => {
      const keys = (await allRecords(bootstrapServers, 'm.shop.others')).map(({ key }) => key)
      return keys.join() === '{"id":"9"}' ? undefined : keys.join()
    })

    await sendSignal(bootstrapServers, 'm', '{"type": "stop-snapshot"}')

    // A paused task does not poll.
    const lag = (unit: string, holds: (value: number) => boolean): Promise<void> =>
      untilMetric(connect, 'm', `${unit}-behind-source`, holds)
    await connect.request('PUT', '/connectors/m/pause')
    await connect.until(() => connect.states('m').join() === 'PAUSED,PAUSED')
    await items.insertOne({ _id: 8, n: '8', big: 'a'.repeat(100_000) })
    await lag('bytes', (bytes) => bytes > 100_000)
    await lag('milliseconds', (ms) => ms > 2000)
    await connect.resume('m')
    for (const unit of ['bytes', 'milliseconds']) await lag(unit, (value) => value === 0)

    // A dropped collection only stops the task when its name is used again, also after a restart.
    await expect('c8')
    await items.drop()
    await warns(/shop.items had a drop/)
    await connect.stop('m')
    await items.insertOne({ _id: 9, n: '9' })
    await connect.resume('m').catch(() => {})
    assert.match(await connect.failure('m'), /shop.items was created again/)
    await connect.stop('m')
    await items.drop()
    await items.insertOne({ _id: 1, n: '1' })
    const offsets = (await connect.offsets('m')).map(({ partition, offset }) => ({
      partition,
      offset: { ...offset, accept_gap: true },
    }))
    await connect.request('PATCH', '/connectors/m/offsets', { offsets })
    await connect.resume('m')
    await connect.until(async () => !(await connect.offsets('m'))[0]?.offset?.['removals'])
    await items.insertOne({ _id: 2, n: '2' })
    await expect('c9', 'c1', 'c2')
  },
}
