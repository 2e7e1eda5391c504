// @samsa/listeners beside `java/spring-peer/Job.java`: each continues the other's retries, and
// responds to the other's requests.
import { Kafka, readDeadLetter } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import { SamsaServerKafka } from '@samsa/nestjs'
import { frameworkClassPath } from '../../harness/artifacts.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, CHEAP_JVM } from '../../harness/nodes.ts'
import type { Suite, SuiteContext, Transcript } from '../../harness/suite.ts'
import { Program } from './program.ts'

const DELAY_MS = 1500
/** Every record of these topics becomes a dead letter, with or without retry topics. */
const FAILING = ['spring-once', 'samsa-once', 'spring-retried', 'samsa-retried']
const replyHeaders = { correlationId: 'request', topic: 'to', partition: 'at' }
const TOPICS = [
  'orders',
  'orders-retry-1500',
  'orders-retry-3000',
  'orders-dlt',
  'to-spring',
  'to-samsa',
  'to-nest',
  'renamed-to-samsa',
  'renamed-to-spring',
  'spring-retried-retry',
  ...FAILING.flatMap((topic) => [topic, `${topic}-dlt`]),
]

async function run({ target, log }: SuiteContext): Promise<void> {
  const classPath = await frameworkClassPath('spring-peer')
  const node = await BrokerNode.start(target)
  await using _cleanup = { [Symbol.asyncDispose]: () => node.kill().then(() => node.remove()) }
  await using app = new KafkaApplication({
    client: { bootstrapServers: node.bootstrap },
    groupId: 'samsa',
    topics: [
      ...TOPICS.map((name) => ({ name })),
      { name: 'spring-replies', partitions: 3 },
      { name: 'replies', partitions: 3 },
    ],
    replyTopic: 'replies',
    producer: { valueSerializer: 'string' },
    listeners: { consumer: { valueDeserializer: 'string' }, springHeaders: true },
    logger: { warn: () => undefined, error: (line) => log.note(line) },
  })
  const ours: string[] = []
  app.listen(
    { topics: 'orders', retryTopics: { attempts: 3, delayMs: DELAY_MS } },
    ({ value, topic }, { attempt }) => {
      ours.push(`order ${String(value)} ${topic} ${attempt} ${Date.now()}`)
      if (value === 'samsa' && attempt === 1) throw new Error('fails')
    },
  )
  app.listen({ topics: 'to-samsa', groupId: 'samsa-server', replyTo: true }, ({ value }) =>
    String(value).toUpperCase(),
  )
  const retryTopics = { attempts: 3, delayMs: 1 }
  app.listen({ topics: 'samsa-once', groupId: 'samsa-once' }, fail)
  app.listen({ topics: 'samsa-retried', groupId: 'samsa-retried', retryTopics }, fail)
  await app.start()
  await app.template.sendAll(FAILING.map((topic) => ({ topic, value: 'x' })))
  await using _nest = await startNestServer(node.bootstrap)
  await using renamed = await startRenamed(node.bootstrap)
  using spring = new Program('java', [
    ...CHEAP_JVM,
    '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn',
    '-cp',
    classPath,
    'Job',
    node.bootstrap,
  ])
  await spring.printed('reply')
  log.equal("our replies to Spring's requests", spring.lines, ['reply FROM SPRING 12 RENAMED 12'])
  const reply = await app.template.request(
    { topic: 'to-spring', value: 'from samsa' },
    { timeoutMs: 120_000 },
  )
  log.equal("Spring's reply to our request", reply.valueBytes?.toString(), 'FROM SAMSA')
  const request = { topic: 'renamed-to-spring', value: 'renamed' }
  const { valueBytes } = await renamed.template.request(request, { timeoutMs: 120_000 })
  log.equal("Spring's reply with another correlation header", valueBytes?.toString(), 'RENAMED')

  // A record that waited for a consumer to start would not show that its delay is kept.
  await app.ready()
  await eventually('Spring reads the first retry topic', async () => {
    const { state } = (await app.admin.describeConsumerGroups(['spring-retry-1500'])).one(
      'spring-retry-1500',
    )
    return state === 'Stable' ? undefined : state
  })
  const sentMs = Date.now()
  await app.template.sendAll(['spring', 'samsa'].map((value) => ({ topic: 'orders', value })))
  await spring.printed('dead samsa')
  await eventually("Spring's last retry arrives", () =>
    ours.some((line) => line.includes('spring orders-retry-3000')) ? undefined : ours.join('\n'),
  )

  for (const [writer, reader, lines] of [
    ['samsa', 'Spring', spring.lines],
    ['spring', 'Samsa', ours],
  ] as const) {
    const retries = lines
      .filter((line) => line.startsWith(`order ${writer} orders-retry`))
      .map((line) => line.split(' ').slice(2))
    log.equal(
      `${reader} continues the attempts`,
      retries.map(([topic, attempt]) => `${topic} ${attempt}`),
      ['orders-retry-1500 2', 'orders-retry-3000 3'],
    )
    log.check(
      `${reader} keeps the delay`,
      Number(retries[0]?.[2]) - sentMs >= DELAY_MS,
      retries.join('; '),
    )
  }
  log.check(
    'Spring reads the origin',
    spring.lines.includes('dead samsa 1'),
    spring.lines.join('; '),
  )
  await compareDeadLetters(node.bootstrap, log)
}

function fail(): never {
  throw new Error('fails')
}

async function startRenamed(bootstrapServers: string): Promise<KafkaApplication> {
  const app = new KafkaApplication({
    client: { bootstrapServers },
    topics: [{ name: 'renamed-replies', partitions: 1 }],
    replyTopic: 'renamed-replies',
    replyHeaders,
    producer: { valueSerializer: 'string' },
    listeners: { consumer: { valueDeserializer: 'string' } },
  })
  app.listen({ topics: 'renamed-to-samsa', groupId: 'renamed', replyTo: true }, ({ value }) =>
    String(value).toUpperCase(),
  )
  await app.start()
  return app
}

async function startNestServer(bootstrap: string): Promise<AsyncDisposable> {
  const server = new SamsaServerKafka(
    {
      client: { brokers: bootstrap.split(','), logLevel: 0 },
      subscribe: { fromBeginning: true },
    },
    { replyHeaders },
  )
  server.addHandler('to-nest', async () => '12')
  await server.listen(() => undefined)
  return { [Symbol.asyncDispose]: () => server.close() }
}

async function compareDeadLetters(bootstrapServers: string, log: Transcript): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers })
  const describe = async (source: string) => {
    await using consumer = kafka.consumer({})
    consumer.assign([{ topic: `${source}-dlt`, partition: 0, offset: 0 }])
    const [record] = await consumer.poll({ timeoutMs: 60_000 })
    const headers = (record?.headers ?? []).filter(({ key }) => !key.startsWith('samsa-'))
    const { topic, group, partition, offset, attempts, errorMessage, errorName } =
      readDeadLetter({ headers }) ?? {}
    log.equal(
      `the origin in ${source}-dlt`,
      [topic, group, partition, offset],
      [source, source, 0, 0],
    )
    log.check(
      `the message in ${source}-dlt`,
      errorMessage?.endsWith('fails') === true,
      errorMessage,
    )
    log.check(`the error in ${source}-dlt`, /^Error$|IllegalState/.test(errorName ?? ''), errorName)
    return { attempts, names: [...new Set(headers.map(({ key }) => key))].sort() }
  }
  for (const form of ['once', 'retried'])
    log.equal(`headers, ${form}`, await describe(`samsa-${form}`), await describe(`spring-${form}`))
}

export const listenersSpring: Suite = {
  name: 'listeners-spring',
  title: 'retry topics and replies between @samsa/listeners and Spring for Apache Kafka',
  ownNode: true,
  run,
}
