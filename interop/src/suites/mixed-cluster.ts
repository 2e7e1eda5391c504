// A cluster of both: the controller is the target's, the second broker is the other's. Each must accept the other as its own kind.
import { Kafka } from '@samsa/client'
import { sleep } from '../harness/children.ts'
import { Cluster } from '../harness/cluster.ts'
import type { Suite, Transcript } from '../harness/suite.ts'

const SETTINGS = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'auto.leader.rebalance.enable': 'false',
}
const PARTITIONS = 4
const PATIENCE_MS = 60_000
/** A machine under load delays a JVM. */
const START_MS = 300_000

type Admin = ReturnType<Kafka['admin']>

async function brokers(admin: Admin): Promise<string> {
  const { nodes } = await admin.describeCluster()
  return nodes
    .map(({ id }) => id)
    .sort()
    .join()
}

async function until(log: Transcript, name: string, admin: Admin, expected: string): Promise<void> {
  const beganMs = performance.now()
  let seen = ''
  while (seen !== expected && performance.now() - beganMs < PATIENCE_MS) {
    await sleep(100)
    seen = await brokers(admin)
  }
  log.equal(name, seen, expected)
}

/** Topics with all partitions on one broker, written and read by way of the other. */
async function records(log: Transcript, kafka: Kafka, admin: Admin, round: string): Promise<void> {
  for (const broker of [1, 2]) {
    const topic = `${round}-on-${broker}`
    const assignments = new Map(Array.from({ length: PARTITIONS }, (_each, partition) => [partition, [broker]]))
    await log.step(`create ${topic}`, async () => {
      const created = (await admin.createTopics([{ name: topic, assignments }])).one(topic)
      return `${created.partitions} partitions, ${created.replicationFactor} replica`
    })
    await using producer = kafka.producer()
    for (let at = 0; at < 100; at++) await producer.send({ topic, partition: at % PARTITIONS, value: `${topic} ${at}` })
    const queries = Array.from({ length: PARTITIONS }, (_each, partition) => ({ topic, partition, offset: 'latest' as const }))
    const ends = (await admin.listOffsets(queries)).all()
    const total = [...ends.values()].reduce((sum, { offset }) => sum + offset, 0)
    log.equal(`records of ${topic}`, total, 100)
  }
}

export const mixedCluster: Suite = {
  name: 'mixed-cluster',
  title: 'A controller and a broker of one kind with a broker of the other: registration, topics, records, a killed broker',
  ownNode: true,
  async run({ target, log }) {
    const other = target === 'kafka' ? 'samsa' : 'kafka'
    await using cluster = await Cluster.start([target, { target: other, roles: 'broker' }], { settings: SETTINGS })
    const [first, second] = [cluster.node(1), cluster.node(2)]
    const kafka = new Kafka({ bootstrapServers: `${first.bootstrap},${second.bootstrap}`, clientId: 'mixed' })
    await using admin = kafka.admin()
    await until(log, 'both brokers are unfenced', admin, '1,2')
    await records(log, kafka, admin, 'first')
    await second.kill()
    await until(log, 'a killed broker is fenced', admin, '1')
    await second.start(START_MS)
    await until(log, 'it is unfenced again', admin, '1,2')
    await records(log, kafka, admin, 'second')
    log.equal('the second broker stops in order', await second.stop(), second.target === 'kafka' ? 143 : 0)
    await until(log, 'a stopped broker is fenced', admin, '1')
  },
}
