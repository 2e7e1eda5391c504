// The public calls that wait for a broker or the registry.
import { Kafka } from '@samsa/client'
import type { Admin, Consumer, OperationOptions, Producer, ProducerConfig } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import { schemaSerializer } from '@samsa/serde'
import { TEXT } from './programs.ts'
import type { Service, Site } from './site.ts'

export interface Subject {
  /** Called when the outage has begun. */
  readonly prime?: () => void
  readonly call: (options: OperationOptions) => Promise<unknown>
  readonly close: () => Promise<unknown>
}

export interface Row {
  readonly name: string
  /** Prepares a client before the outage. */
  readonly open: (site: Site) => Promise<Subject>
  readonly service?: Service
  /** The deadline without options; 60000 by default. */
  readonly defaultMs?: number
  /** Whether only one call is allowed at a time. */
  readonly isExclusive?: boolean
  /** Whether it resolves at its deadline, or earlier if it has nothing to wait for. */
  readonly resolves?: boolean
}

type Traits = Omit<Row, 'name' | 'open'>
type Calls<Client> = Record<string, (client: Client, options: OperationOptions) => Promise<unknown>>
type Kind<Client> = (site: Site) => Promise<Omit<Subject, 'call'> & { readonly client: Client }>

function rows<Client>(
  title: string,
  kind: Kind<Client>,
  calls: Calls<Client>,
  traits: Traits = {},
): Row[] {
  return Object.entries(calls).map(([name, call]) => ({
    name: `${title}: ${name}`,
    ...traits,
    async open(site) {
      const { client, ...subject } = await kind(site)
      return { ...subject, call: (options) => call(client, options) }
    },
  }))
}

const RECORD = { topic: 'out', value: 'x' }
const PARTITION = { topic: 'in', partition: 0 }
const OFFSETS = [{ ...PARTITION, offset: 0 }]
const GROUP = { groupId: 'g', generationId: -1, memberId: '' }

function producer(config: ProducerConfig, isWarm: boolean): Kind<Producer> {
  return async (site) => {
    const client = new Kafka(site.config()).producer(config)
    const close = (): Promise<void> => client.close({ timeoutMs: 0 })
    if (!isWarm) return { client, close }
    if (config.transactionalId !== undefined) {
      await client.initTransactions()
      client.beginTransaction()
    }
    await client.send(RECORD)
    return { client, close, prime: () => void client.enqueue(RECORD, () => {}) }
  }
}

const withSchema: Kind<Producer<null, string>> = async (site) => {
  const valueSerializer = schemaSerializer(site.registry(), TEXT)
  const client = new Kafka(site.config()).producer<null, string>({ valueSerializer })
  return { client, close: () => client.close({ timeoutMs: 0 }) }
}

/** A member that has a record to commit, and commits when it loses its partitions. */
const consumer: Kind<Consumer> = async (site) => {
  await site.kafka.producer().send({ topic: 'in', value: 'x' })
  const client = new Kafka(site.config()).consumer({ groupId: 'g', autoOffsetReset: 'earliest' })
  client.subscribe(['in'], { revoked: () => client.commitSync(OFFSETS).catch(() => {}) })
  Array.from(await client.poll({ timeoutMs: 20_000 }))
  return { client, close: () => client.close({ timeoutMs: 0 }) }
}

const application: Kind<KafkaApplication> = async (site) => {
  const options = { replyTopic: 'replies', transactionalIdPrefix: 't', shutdownTimeoutMs: 0 }
  const client = new KafkaApplication({ client: site.config(), logger: site.logger, ...options })
  await client.start()
  return { client, close: () => client.close() }
}

const admin: Kind<Admin> = async (site) => {
  const client = new Kafka(site.config()).admin()
  await client.listTopics()
  return { client, close: () => client.close() }
}

const SENDS: Calls<Pick<Producer<null, string>, 'send' | 'sendAll' | 'sendBatch'>> = {
  send: (client, options) => client.send(RECORD, options),
  sendAll: (client, options) => client.sendAll([RECORD, RECORD], options),
  sendBatch: (client, options) => client.sendBatch('out', [RECORD, RECORD], options),
}
const DELIVERY = { defaultMs: 120_000 }
const REPLICA = { ...PARTITION, brokerId: 1 }

/** Rejects with the first error of the outcomes. */
async function all(outcomes: Promise<{ all(): unknown }>): Promise<unknown> {
  return (await outcomes).all()
}

export const table: readonly Row[] = [
  ...rows('a new producer', producer({}, false), {
    ...SENDS,
    prepare: (client, options) => client.prepare('out', options),
    partitionsFor: (client, options) => client.partitionsFor('out', options),
    clientInstanceId: (client, options) => client.clientInstanceId(options),
  }),
  ...rows('a producer with metadata', producer({}, true), SENDS, DELIVERY),
  ...rows('a full buffer', producer({ bufferMemory: 1 }, true), SENDS),
  ...rows(
    'a full buffer',
    producer({ bufferMemory: 1 }, true),
    {
      room: (client, options) => client.room(options),
      flush: (client, options) => client.flush(options),
      close: (client, options) => client.close(options),
    },
    { ...DELIVERY, resolves: true },
  ),
  ...rows(
    'a producer with a schema',
    withSchema,
    { ...SENDS, prepare: (client, options) => client.prepare('out', options) },
    { service: 'registry' },
  ),
  ...rows('a new transactional producer', producer({ transactionalId: 't' }, false), {
    initTransactions: (client, options) => client.initTransactions(options),
    transaction: (client, options) => client.transaction(async () => {}, options),
  }),
  ...rows('a transaction', producer({ transactionalId: 't' }, true), {
    sendOffsets: (client, options) => client.sendOffsets(OFFSETS, GROUP, options),
    commitTransaction: (client, options) => client.commitTransaction(options),
    abortTransaction: (client, options) => client.abortTransaction(options),
  }),
  ...rows('a consumer', consumer, {
    commitSync: (client, options) => client.commitSync(OFFSETS, options),
    committed: (client, options) => client.committed([PARTITION], options),
    position(client, options) {
      client.seekToEnd()
      return client.position(PARTITION, options)
    },
    beginningOffsets: (client, options) => client.beginningOffsets([PARTITION], options),
    endOffsets: (client, options) => client.endOffsets([PARTITION], options),
    offsetsForTimes: (client, options) =>
      client.offsetsForTimes([{ ...PARTITION, timestamp: 0 }], options),
    partitionsFor: (client, options) => client.partitionsFor('out', options),
    listTopics: (client, options) => client.listTopics(options),
  }),
  ...rows(
    'a consumer',
    consumer,
    { close: (client, options) => client.close(options) },
    { defaultMs: 30_000, resolves: true },
  ),
  ...rows(
    'a consumer',
    consumer,
    {
      unsubscribe: (client, options) => client.unsubscribe(options),
      poll: (client, options) => client.poll({ timeoutMs: 60_000, ...options }),
    },
    { isExclusive: true, resolves: true },
  ),
  // One for each way in which an admin finds its node.
  ...rows('an admin', admin, {
    listTopics: (client, options) => client.listTopics(options),
    createTopics: (client, options) => all(client.createTopics([{ name: 'new' }], options)),
    describeTopics: (client, options) => all(client.describeTopics(['in'], options)),
    describeCluster: (client, options) => client.describeCluster(options),
    describeAcls: (client, options) => client.describeAcls({}, options),
    describeConfigs: (client, options) =>
      all(client.describeConfigs([{ type: 'TOPIC', name: 'in' }], options)),
    listOffsets: (client, options) =>
      all(client.listOffsets([{ ...PARTITION, offset: 'latest' }], options)),
    listGroups: (client, options) => client.listGroups(options),
    removeMembersFromConsumerGroup: (client, options) =>
      all(client.removeMembersFromConsumerGroup('g', 'all', options)),
    fenceProducers: (client, options) => all(client.fenceProducers(['t'], options)),
    describeReplicaLogDirs: (client, options) =>
      all(client.describeReplicaLogDirs([REPLICA], options)),
    alterReplicaLogDirs: (client, options) =>
      all(client.alterReplicaLogDirs([{ ...REPLICA, path: '/data' }], options)),
  }),
  ...rows('a template', application, {
    send: ({ template }, options) => template.send(RECORD, options),
    partitionsFor: ({ template }, options) => template.partitionsFor('out', options),
  }),
  ...rows(
    'a template',
    application,
    { request: ({ template }, options) => template.request(RECORD, options) },
    { defaultMs: 5000 },
  ),
  ...rows(
    'a template',
    application,
    { receive: ({ template }, options) => template.receive({ ...PARTITION, offset: 0 }, options) },
    { defaultMs: 5000, resolves: true },
  ),
]
