// Clients read by SSE and WebSocket, leave, and resume at either of two gateways, while others produce through them and in transactions.
// Gateways and brokers are killed, paused and cut off. In the middle one user loses the permission to read.
// Every fifth seed has three brokers, and the others have one.
import assert from 'node:assert/strict'
import { startNode } from '@samsa/broker'
import type { Node } from '@samsa/broker'
import { Kafka, toolkit } from '@samsa/client'
import { BrokerConfig } from '@samsa/config'
import { sleep } from '@samsa/ports'
import type { World } from '@samsa/ports'
import { nodeSettings, simLogging, Simulation } from '@samsa/sim'
import type { Scenario, SimNode } from '@samsa/sim'
import { Gateway } from '../src/index.ts'
import { PORT, readEvents, useSocket } from './web-clients.ts'
import type { Message, Visit } from './web-clients.ts'

const BOOTSTRAP = 'node1:9092,node2:9092,node3:9092'
const GATEWAYS = ['a', 'b']
const FAULTS = 3
const CONFIG = {
  'inter.broker.listener.name': 'BROKERS',
  'listener.security.protocol.map': 'BROKERS:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  'sasl.username': 'admin',
  'sasl.password': 'secret',
  'sasl.plain.user.admin': 'secret',
  'sasl.plain.user.guest': 'secret',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin',
  'replica.fetch.wait.max.ms': '5000',
  'transaction.state.log.num.partitions': '1',
}
const ADMIN = { bootstrapServers: BOOTSTRAP, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'secret' } } as const
const GUEST_READS = {
  resourceType: 'TOPIC',
  resourceName: 'news',
  patternType: 'LITERAL',
  principal: 'User:guest',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
} as const

type Stored = NonNullable<Message['record']>

interface Story {
  readonly world: World
  readonly acknowledged: Stored[]
  isWriting: boolean
  isReading: boolean
  /** Part of each value. */
  era: 'allowed' | 'denied'
}

export const scenario: Scenario = {
  name: 'gateway',
  async run(seed, print) {
    const simulation = new Simulation({ seed })
    const victims = startMachines(simulation, seed % 5 === 0 ? 3 : 1, print)
    let isDone = false
    simulation.node('client', (world) => play(simulation, victims, world).then(() => void (isDone = true))).start()
    assert.ok(await simulation.until(() => isDone, 900_000), 'the clients did not finish')
  },
}

/** Returns the brokers and the gateways. The gateways check nothing themselves, so the brokers must see each client's own login. */
function startMachines(simulation: Simulation, brokerCount: number, print?: (line: string) => void): SimNode[] {
  const logging = simLogging(print)
  const nodes = (brokerCount === 1 ? [1] : [1, 2, 3, 4]).map((id) => {
    const config = new BrokerConfig(new Map(Object.entries({ ...CONFIG, ...nodeSettings(id, brokerCount, 'BROKERS') })))
    return simulation.node(
      `node${id}`,
      (world): Node['ready'] => startNode({ world, config, logging, newClusterId: 'c2ltdWxhdGVkLW5vZGVzMQ' }).ready,
    )
  })
  const gateways = GATEWAYS.map((name) =>
    simulation.node(name, (world) => {
      const cluster = toolkit.clusterOptions(world, toolkit.readConfig(toolkit.clientKeys, ADMIN).values)
      const login = { world, bootstrapServers: BOOTSTRAP, mechanisms: ['PLAIN'] }
      const gateway = new Gateway({ cluster, login, log: logging.logger(name), config: { heartbeatMs: 2000 } })
      world.network.listen(
        { host: name, port: PORT },
        { listening: () => {}, failed: assert.fail, accepted: (each) => gateway.accept(each) },
      )
    }),
  )
  for (const node of [...nodes, ...gateways]) node.start()
  return [...nodes.slice(0, brokerCount), ...gateways]
}

async function play(simulation: Simulation, victims: readonly SimNode[], world: World): Promise<void> {
  const { clock } = world
  await sleep(clock, 5000)
  const kafka = new Kafka({ world, ...ADMIN })
  const admin = kafka.admin()
  await admin.createTopics([{ name: 'news', partitions: 2 }])
  await admin.createAcls([GUEST_READS])
  const story: Story = { world, acknowledged: [], isWriting: true, isReading: true, era: 'allowed' }
  const readers = [read(story, 'admin', 'sse'), read(story, 'admin', 'ws'), read(story, 'admin', 'sse', 1), read(story, 'guest', 'ws')]
  const writers = [writeBySocket(story), writeInTransactions(story, kafka)]
  for (let round = 0; round < FAULTS; round++) await fault(simulation, victims, world)
  await admin.createPartitions({ news: { total: 3 } })
  await admin.deleteAcls([GUEST_READS])
  // The brokers apply the change, and the fetches that wait there end.
  await sleep(clock, 8000)
  story.era = 'denied'
  await sleep(clock, 3000)
  story.isWriting = false
  await Promise.all(writers)
  await sleep(clock, 20_000)
  story.isReading = false
  const [bySse, bySocket, ofPartition, ofGuest = []] = await Promise.all(readers)
  const stored = await storedRecords(kafka)
  assert.ok(stored.length > 10 && stored.every(({ value }) => !value.startsWith('aborted')))
  for (const record of story.acknowledged)
    assert.deepEqual(
      stored.find(({ value }) => value === record.value),
      record,
    )
  assert.equal(new Set(stored.map(({ value }) => value)).size, stored.length, 'a record was written twice')
  assert.deepEqual(bySse, stored)
  assert.deepEqual(bySocket, stored)
  assert.deepEqual(
    ofPartition,
    stored.filter(({ partition }) => partition === 1),
  )
  assert.ok(ofGuest.length > 0 && !ofGuest.some(({ value }) => value.includes('denied')), 'the guest has read without permission')
}

function visitOf({ world }: Story, user: string, receive: Visit['receive']): Visit {
  return { world, receive, host: GATEWAYS[world.random.below(2)] ?? '', authorization: `Basic ${btoa(`${user}:secret`)}` }
}

/** Resolves to all records that it has received. Those of a partition stay in the order of their arrival. */
async function read(story: Story, user: string, protocol: 'sse' | 'ws', partition?: number): Promise<Stored[]> {
  const { random, clock } = story.world
  const received: Stored[] = []
  let after: string | undefined
  const receive = ({ type, position, record }: Message): boolean => {
    after = position ?? after
    if (record !== undefined) received.push({ partition: record.partition, offset: record.offset, value: record.value })
    return type !== 'error' && (!story.isWriting || random.below(40) > 0)
  }
  const visit = async (): Promise<void> => {
    for (; story.isReading; await sleep(clock, 1000)) {
      const path = `/topics/news${partition === undefined ? '' : `/partitions/${partition}`}/events?from=earliest`
      const subscribe = { type: 'subscribe', topic: 'news', from: 'earliest', after }
      const each = visitOf(story, user, receive)
      await (protocol === 'sse' ? readEvents(each, path, after) : useSocket(each, [subscribe])).catch(() => undefined)
    }
  }
  void visit()
  while (story.isReading) await sleep(clock, 1000)
  return received.toSorted((a, b) => a.partition - b.partition)
}

async function writeBySocket(story: Story): Promise<void> {
  const { random, clock } = story.world
  for (let round = 0; story.isWriting; round++, await sleep(clock, random.below(2000))) {
    const values = Array.from({ length: 1 + random.below(8) }, (_, id) => `socket ${story.era} ${round}.${id}`)
    const messages = values.map((value, id) => ({ type: 'produce', id, topic: 'news', key: value, value }))
    let open = values.length
    const receive = ({ type, id = 0, partition = -1, offset = -1 }: Message): boolean => {
      if (type === 'produced') story.acknowledged.push({ partition, offset, value: values[id] ?? '' })
      return --open > 0
    }
    await useSocket(visitOf(story, 'admin', receive), messages).catch(() => undefined)
  }
}

async function writeInTransactions(story: Story, kafka: Kafka): Promise<void> {
  const { random, clock } = story.world
  for (let round = 0; story.isWriting;) {
    try {
      await using producer = kafka.producer({ transactionalId: 'writer', transactionTimeoutMs: 8000 })
      await producer.initTransactions()
      for (; story.isWriting; await sleep(clock, random.below(3000))) {
        const isAborted = random.below(2) === 0
        producer.beginTransaction()
        await producer.send({ topic: 'news', key: String(++round), value: `${isAborted ? 'aborted' : story.era} ${round}` })
        await (isAborted ? producer.abortTransaction() : producer.commitTransaction())
      }
    } catch {
      await sleep(clock, 1000)
    }
  }
}

async function fault({ network, nodes }: Simulation, victims: readonly SimNode[], { clock, random }: World): Promise<void> {
  const node = victims[random.below(victims.length)] as SimNode
  const others = nodes.map(({ name }) => name).filter((name) => name !== node.name)
  const faults = [
    { begin: () => node.kill(), end: () => node.start() },
    { begin: () => node.pause(), end: () => node.resume() },
    { begin: () => network.partition([node.name], others), end: () => network.heal() },
    { begin: () => [1, 2, 3, 4].forEach(() => network.resetOne()), end: () => {} },
  ]
  const chosen = faults[random.below(faults.length)]
  await sleep(clock, 2000 + random.below(3000))
  chosen?.begin()
  await sleep(clock, random.below(12_000))
  chosen?.end()
}

async function storedRecords(kafka: Kafka): Promise<Stored[]> {
  await using consumer = kafka.consumer({ isolationLevel: 'read_committed', autoOffsetReset: 'earliest' })
  consumer.assign([0, 1, 2].map((partition) => ({ topic: 'news', partition })))
  const stored: Stored[] = []
  for (let round = 0; round < 5; round++)
    for (const { partition, offset, value } of await consumer.poll({ timeoutMs: 1000 }))
      stored.push({ partition, offset, value: String(value) })
  return stored.sort((a, b) => a.partition - b.partition)
}
