// Real clients at full throughput under quotas. Apache Kafka's rates are only reported, since it starves
// consumers of large batches.
import { Readable } from 'node:stream'
import { Kafka, partitionKey } from '@samsa/client'
import type { Admin } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { MetadataRequest, MetadataResponse } from '@samsa/protocol'
import { RpcClient } from '@samsa/wire'
import { kcat } from '../../harness/artifacts.ts'
import { mustRun, sleep, start } from '../../harness/children.ts'
import type { BrokerNode } from '../../harness/nodes.ts'
import type { Suite, SuiteContext } from '../../harness/suite.ts'

const BYTES_PER_SECOND = 100_000
const VALUE = 'x'.repeat(4000)
/**
 * The first windows allow a burst. After it the traffic comes in waves of eleven seconds, and the
 * measurement needs ten of them.
 */
const BURST_MS = 15_000
const MEASURED_MS = 120_000
const STORED_RECORDS = 5000

/**
 * Starts a client whose id and topic are `name`. Returns a function that reports its records so
 * far.
 */
type Client = (scene: {
  node: BrokerNode
  admin: Admin
  name: string
  started: AsyncDisposableStack
}) => Promise<() => Promise<number> | number>

const clients: Readonly<Record<string, Client>> = {
  async 'samsa-producer'({ node, admin, name, started }) {
    const producer = new Kafka({ bootstrapServers: node.bootstrap, clientId: name }).producer()
    started.defer(() => producer.close({ timeoutMs: 0 }))
    // The records that wait at the end fail.
    for (let sent = 0; sent < 50; sent++)
      void repeat(() => producer.send({ topic: name, value: VALUE })).catch(() => undefined)
    return () => endOffset(admin, name)
  },
  async 'librdkafka-producer'({ node, admin, name, started }) {
    const child = start(await kcat(), [
      ...kcatArguments(node, name),
      '-P',
      '-X',
      'batch.size=50000',
    ])
    started.defer(() => void child.kill('SIGKILL'))
    child.stdin.write(`${VALUE}\n`.repeat(STORED_RECORDS))
    return () => endOffset(admin, name)
  },
  async 'samsa-consumer'({ node, name, started }) {
    const consumer = started.use(
      new Kafka({ bootstrapServers: node.bootstrap, clientId: name }).consumer({
        autoOffsetReset: 'earliest',
      }),
    )
    consumer.assign([{ topic: name, partition: 0 }])
    let count = 0
    void Readable.from(consumer).forEach(() => void count++)
    return () => count
  },
  'librdkafka-consumer': (scene) => kcatConsumer(scene, []),
  'librdkafka-small-fetches-consumer': (scene) =>
    kcatConsumer(scene, ['-X', 'max.partition.fetch.bytes=20000']),
}

export const quotaRates: Suite = {
  name: 'quota-rates',
  title:
    'producers and consumers stay within 5 % of their quotas, and other clients are not throttled',
  ownNode: true,
  async run(context) {
    const { node, log, target } = context
    await node.format()
    await node.start()
    await using started = new AsyncDisposableStack()
    const admin = started.use(new Kafka({ bootstrapServers: node.bootstrap }).admin())
    for (const name of Object.keys(clients)) await prepare(node, admin, name)
    await setQuota(admin, 'busy', 'request_percentage', 0.1)
    const measured = Object.entries(clients).map(async ([name, client]) => {
      const share =
        ((await recordsPerSecond(await client({ node, admin, name, started }))) * VALUE.length) /
        BYTES_PER_SECOND
      log.note(`${name}: ${(100 * share).toFixed(1)} % of its quota`)
      if (target === 'samsa')
        log.check(`${name} is within 5 % of its quota`, Math.abs(share - 1) <= 0.05)
    })
    await Promise.all([...measured, checkRequestTime(context)])
  },
}

async function prepare(node: BrokerNode, admin: Admin, name: string): Promise<void> {
  ;(await admin.createTopics([{ name, partitions: 1 }])).all()
  if (name.endsWith('producer'))
    return await setQuota(admin, name, 'producer_byte_rate', BYTES_PER_SECOND)
  const stdin = `${VALUE}\n`.repeat(STORED_RECORDS)
  await mustRun(await kcat(), [...kcatArguments(node, name), '-P', '-X', 'batch.num.messages=6'], {
    stdin,
  })
  await setQuota(admin, name, 'consumer_byte_rate', BYTES_PER_SECOND)
}

async function setQuota(admin: Admin, clientId: string, key: string, value: number): Promise<void> {
  ;(
    await admin.alterClientQuotas([{ entity: { 'client-id': clientId }, ops: { [key]: value } }])
  ).all()
}

function kcatArguments(node: BrokerNode, name: string): string[] {
  return ['-b', node.bootstrap, '-t', name, '-X', `client.id=${name}`, '-q']
}

async function kcatConsumer(
  { node, name, started }: Parameters<Client>[0],
  options: readonly string[],
): ReturnType<Client> {
  const child = start(await kcat(), [
    ...kcatArguments(node, name),
    '-C',
    '-u',
    '-f',
    '.',
    ...options,
  ])
  started.defer(() => void child.kill('SIGKILL'))
  let count = 0
  child.stdout.on('data', (dots: Buffer) => (count += dots.length))
  return () => count
}

async function repeat(action: () => Promise<unknown>): Promise<never> {
  for (;;) await action()
}

async function endOffset(admin: Admin, topic: string): Promise<number> {
  return (await admin.listOffsets([{ topic, partition: 0, offset: 'latest' }])).one(
    partitionKey(topic, 0),
  ).offset
}

/** The slope of the count over time, by least squares. */
async function recordsPerSecond(count: () => Promise<number> | number): Promise<number> {
  await sleep(BURST_MS)
  const points: { count: number; seconds: number }[] = []
  for (const endMs = performance.now() + MEASURED_MS; performance.now() < endMs; await sleep(500)) {
    points.push({ count: await count(), seconds: performance.now() / 1000 })
  }
  const sum = (term: (point: (typeof points)[number]) => number): number =>
    points.reduce((total, point) => total + term(point), 0)
  const middle = sum(({ seconds }) => seconds) / points.length
  return (
    sum((point) => (point.seconds - middle) * point.count) /
    sum(({ seconds }) => (seconds - middle) ** 2)
  )
}

/** Two clients that ignore throttle times send the same requests. Only `busy` has a quota. */
async function checkRequestTime({ node: { host, port }, log }: SuiteContext): Promise<void> {
  const world = createNodeWorld()
  const isThrottled = async (clientId: string): Promise<boolean> => {
    const rpc = new RpcClient({
      network: world.network,
      clock: world.clock,
      host,
      port,
      clientId,
      requestTimeoutMs: 60_000,
      connectTimeoutMs: 60_000,
    })
    let throttleMs = 0
    for (let sent = 0; sent < 2000 && throttleMs === 0; sent++) {
      throttleMs = (
        await rpc.request({ request: MetadataRequest, response: MetadataResponse }, 12, {
          topics: null,
        })
      ).throttleTimeMs
    }
    rpc.close()
    return throttleMs > 0
  }
  log.equal(
    'request_percentage throttles its client and no other',
    await Promise.all(['busy', 'neighbour'].map(isThrottled)),
    [true, false],
  )
  await world.close()
}
