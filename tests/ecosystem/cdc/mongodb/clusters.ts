// The capture of a replica set whose primary dies, and of a sharded cluster.
import { testConnect } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { mongodbConnector } from '@samsa/connect-cdc'
import { startKafka } from '@samsa/testing'
import { MongoClient } from 'mongodb'
import { eventually } from '../../../harness/eventually.ts'
import { freePort } from '../../../harness/nodes.ts'
import type { Suite, Transcript } from '../../../harness/suite.ts'
import { PLAIN_JSON } from '../setup.ts'
import { DURABLE, TOPIC, untilCopied, untilMore } from './copy.ts'
import type { Item } from './copy.ts'
import { Member, startSet } from './replica-set.ts'
import { mongoConfig } from './setup.ts'

const DOCUMENTS = 3000
const CHANGES = 200

/** `disturb` runs within the snapshot, and between the two halves of the changes. */
async function capture(
  uri: string,
  log: Transcript,
  disturb: () => Promise<void>,
  more: Properties = {},
) {
  await using client = new MongoClient(uri, DURABLE)
  const items = client.db('shop').collection<Item>('items')
  await items.insertMany(Array.from({ length: DOCUMENTS }, (_, _id) => ({ _id, version: 0 })))
  await using kafka = await startKafka({ topics: [TOPIC] })
  await using connect = await testConnect(kafka, { plugins: [mongodbConnector] })
  await connect.run('m', {
    ...mongoConfig(uri, 'm'),
    ...PLAIN_JSON,
    'key.converter': 'JsonConverter',
    'max.batch.size': '10',
    'retriable.restart.connector.wait.ms': '500',
    ...more,
  })
  await untilMore(kafka.bootstrapServers, 50)
  await disturb()
  await untilCopied(kafka.bootstrapServers, items)
  for (let _id = 0; _id < CHANGES; _id++) {
    if (_id === CHANGES / 2) await disturb()
    await (_id % 4 === 0
      ? items.deleteOne({ _id })
      : items.updateOne({ _id }, { $inc: { version: 1 } }))
  }
  const events = await untilCopied(kafka.bootstrapServers, items)
  const reads = events.filter(({ op }) => op === 'r').length
  log.equal('reads and changes', [reads, events.length - reads], [DOCUMENTS, CHANGES])
}

export const mongoElection: Suite = {
  name: 'cdc-mongodb-election',
  title: 'The capture of three nodes of MongoDB through a secondary, while the primary is killed',
  ownNode: true,
  async run({ log }) {
    await using stack = new AsyncDisposableStack()
    const { members, hosts } = await startSet(stack, 'rs', 3)
    const findPrimary = async (among: readonly Member[]): Promise<Member> => {
      let primary: Member | undefined
      await eventually('there is a primary', async () => {
        for (const member of among)
          if ((await member.run({ hello: 1 }))['isWritablePrimary']) primary = member
        return primary ? undefined : 'none'
      })
      return primary!
    }
    const killPrimary = async (): Promise<void> => {
      const primary = await findPrimary(members)
      await primary.kill()
      await findPrimary(members.filter((member) => member !== primary))
      await primary.start()
    }
    await findPrimary(members)
    const uri = `mongodb://${hosts}/?replicaSet=rs`
    await capture(uri, log, killPrimary, {
      'mongodb.connection.string': `${uri}&readPreference=secondaryPreferred`,
    })
  },
}

export const mongoShards: Suite = {
  name: 'cdc-mongodb-shards',
  title: 'The capture of two shards of MongoDB, while documents move between them',
  ownNode: true,
  async run({ log }) {
    await using stack = new AsyncDisposableStack()
    const config = await startSet(stack, 'config-set', 1, '--configsvr')
    const shard = await startSet(stack, 'other', 1, '--shardsvr')
    const router = new Member(await freePort(), 'mongos', [`--configdb=config-set/${config.hosts}`])
    await stack.use(router).start()
    await router.run({ transitionFromDedicatedConfigServer: 1 })
    await router.run({ addShard: `other/${shard.hosts}` })
    await router.run({ enableSharding: 'shop', primaryShard: 'config' })
    await router.run({ shardCollection: 'shop.items', key: { _id: 1 } })
    for (const _id of [150, 1500]) await router.run({ split: 'shop.items', middle: { _id } })
    const chunks = [1500, 0]
    await capture(`mongodb://${router.host}/`, log, async () => {
      await router.run({ moveChunk: 'shop.items', find: { _id: chunks.shift() }, to: 'other' })
    })
  },
}
