// Runs the same programs with kafkajs's internal classes and with ours.
import assert from 'node:assert/strict'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { deepImports } from '../src/deep-imports.ts'
import { CompressionTypes, Kafka } from '../src/index.ts'

const require = createRequire(import.meta.url)
type Load = (path: string) => ReturnType<typeof require>
const ours: Load = (path) => (deepImports[path] ?? deepImports[`${path}/index`])?.()
const theirs: Load = (path) => require(`kafkajs/src/${path}`)

async function compare(use: (load: Load) => unknown): Promise<void> {
  assert.deepEqual(await use(ours), await use(theirs))
}

const failure = ({ name, message, type, partition, retryCount }: Record<string, unknown>) => ({
  name,
  message,
  type,
  partition,
  retryCount,
})

function createCluster(load: Load, broker: string) {
  return new (load('cluster'))({
    brokers: [broker],
    connectionTimeout: 10_000,
    allowAutoTopicCreation: false,
    logger: load('loggers').createLogger({ level: 0, logCreator: load('loggers/console') }),
    socketFactory: load('network/socketFactory')(),
  })
}

async function writeTransactions(broker: string): Promise<void> {
  const kafka = new Kafka({ brokers: [broker], logLevel: 0 })
  const producer = kafka.producer({ transactionalId: 'shop' })
  await producer.connect()
  for (const end of ['commit', 'abort', 'commit', 'abort'] as const) {
    const transaction = await producer.transaction()
    const messages = [{ partition: 1, key: end, value: null, headers: { a: ['1', '2'], b: '3' } }]
    await transaction.send({ topic: 'orders', compression: CompressionTypes.GZIP, messages })
    await transaction[end]()
  }
  await producer.disconnect()
}

test('a cluster reads partitions without a group', async (t) => {
  const node = await startKafka({ topics: [{ name: 'orders', partitions: 2 }, 'other'] })
  t.after(() => node.close())
  await writeTransactions(node.bootstrapServers)
  // This record is only visible after the last marker, so both sides see the same log.
  await node.produce('orders', [{ partition: 1, value: 'last' }])
  await node.records('orders', { atLeast: 3 })
  await compare(async (load) => {
    const cluster = createCluster(load, node.bootstrapServers)
    t.after(() => cluster.disconnect())
    assert.throws(() => cluster.findTopicPartitionMetadata('orders'), /not loaded/)
    await cluster.connect()
    const missing = await cluster.addTargetTopic('missing').catch(failure)
    await Promise.all(['orders', 'other'].map((topic) => cluster.addTargetTopic(topic)))
    const broker = await cluster.findBroker({ nodeId: cluster.getNodeIds()[0] })
    const fetch = (fetchOffset: string) =>
      broker.fetch({
        topics: [{ topic: 'orders', partitions: [{ partition: 1, fetchOffset, maxBytes: 9999 }] }],
      })
    const fetched = await fetch('0')
    const [partition] = fetched.responses[0].partitions
    assert.equal(partition.abortedTransactions.length, 2)
    const query = { topic: 'orders', partitions: [{ partition: 1 }, { partition: 7 }] }
    return [
      missing,
      fetched,
      load('consumer/filterAbortedMessages')(partition),
      await fetch('99').catch(failure),
      await cluster.findBroker({ nodeId: 99 }).catch(failure),
      cluster.findTopicPartitionMetadata('other'),
      await cluster.metadata({ topics: ['orders'] }),
      cluster.isConnected(),
      cluster.findLeaderForPartitions('orders', ['1', 0, 7]),
      await broker.listOffsets({ topics: [{ topic: 'orders', partitions: [{ partition: 1 }] }] }),
      ...(await Array.fromAsync([{}, { fromBeginning: true }, { fromTimestamp: 1 }], (from) =>
        cluster.fetchTopicsOffset([{ ...query, ...from }]),
      )),
    ]
  })
})

test('what cannot work says what to use instead', async () => {
  assert.throws(() => new (ours('broker'))({}), /findBroker/)
  assert.throws(() => new (ours('network/requestQueue'))({}), /maxInFlightRequests/)
  await assert.rejects(ours('broker').prototype.produce(), /produce: use kafka\.producer\(\)/)
  await assert.rejects(createCluster(ours, 'a:1').findGroupCoordinator(), /kafka\.admin\(\)/)
})

test('the retrier ends with the same results and errors', async () => {
  await compare(async (load) => {
    const retry = load('retry')({ retries: 2, initialRetryTime: 1 })
    const final = Object.assign(new Error('final'), { retriable: false })
    const attempts = [
      ...[new Error('again'), new TypeError('bug'), final].map((error) => () => {
        throw error
      }),
      (bail: (error: Error) => void) => bail(final),
      (_: unknown, count: number) => (count === 2 ? count : Promise.reject(new Error('again'))),
    ]
    return await Array.fromAsync(attempts, async (attempt) => {
      let calls = 0
      const counted = async (bail: () => void, count: number) => ++calls && attempt(bail, count)
      return [await retry(counted).catch(failure), calls]
    })
  })
})

test('the encoder writes the same bytes, and the decoder reads the same values', async () => {
  const texts = [null, '', 'größer', 'x'.repeat(600)]
  const numbers = [0, -1, 63, 64, 2 ** 31 - 1, -(2 ** 31)]
  const longs = [...numbers, '9223372036854775807', -(2n ** 62n)]
  const samples = {
    Boolean: [true, false],
    Int8: [-128, 7],
    Int16: [-300],
    Int32: numbers,
    Int64: longs,
    Double: [0.1],
    VarInt: numbers,
    UVarInt: [0, 128, 2 ** 32 - 1],
    VarLong: longs,
    String: texts,
    VarIntString: texts,
    UVarIntString: texts,
    Bytes: [...texts, Buffer.of(255), 12],
    VarIntBytes: texts,
    UVarIntBytes: texts,
  }
  await compare((load) => {
    const [Encoder, Decoder] = ['encoder', 'decoder'].map((name) => load(`protocol/${name}`))
    const values = Object.entries(samples).flatMap(([type, list]) =>
      list.map((value) => {
        const { buffer } = new Encoder()[`write${type}`](value)
        const decoder = new Decoder(buffer)
        return [type, buffer, String(decoder[`read${type}`]()), decoder.offset]
      }),
    )
    const part = new Encoder().writeInt8(5)
    const lists = new Encoder().writeArray([part]).writeVarIntArray([part]).writeUVarIntArray(null)
    lists.writeNullableArray([]).writeArray([1, 'a']).writeArray(['2'], 'int32').writeUInt32(9)
    const decoder = new Decoder(lists.buffer)
    const read = ['Array', 'VarIntArray', 'UVarIntArray', 'Array', 'All'].map((type) =>
      decoder[`read${type}`](() => decoder.readInt8()),
    )
    return [values, read, lists.size(), Encoder.sizeOfVarIntBytes('größer')]
  })
})
