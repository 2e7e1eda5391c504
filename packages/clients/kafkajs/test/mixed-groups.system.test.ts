// A consumer with default settings shares a group with librdkafka (in kcat) and with kafkajs.
import assert from 'node:assert/strict'
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { after, describe, test } from 'node:test'
import { startKafka } from '@samsa/testing'
import { until } from '@samsa/waits'
import original from 'kafkajs'
import { AssignerProtocol, Kafka } from '../src/index.ts'

const broker = await startKafka()
const admin = new Kafka({ brokers: [broker.bootstrapServers], logLevel: 0 }).admin()
after(() => admin.disconnect().then(() => broker.close()))

/** Joins the group, and reads the topic, of this name. */
type Join = (name: string) => Promise<AsyncDisposable & { values: string[]; isLeader?: boolean }>

const kcat =
  (...settings: string[]): Join =>
  async (name) => {
    const options = ['auto.offset.reset=earliest', ...settings].flatMap((setting) => [
      '-X',
      setting,
    ])
    const child = spawn('kcat', [
      '-b',
      broker.bootstrapServers,
      '-uq',
      ...options,
      '-G',
      name,
      name,
    ])
    await once(child, 'spawn')
    const values: string[] = []
    createInterface(child.stdout).on('line', (line) => values.push(line))
    return { values, [Symbol.asyncDispose]: async () => void child.kill('SIGKILL') }
  }

const consumerOf =
  (Client: typeof Kafka): Join =>
  async (name) => {
    const consumer = new Client({ brokers: [broker.bootstrapServers], logLevel: 0 }).consumer({
      groupId: name,
    })
    const member = {
      values: [] as string[],
      isLeader: false,
      [Symbol.asyncDispose]: () => consumer.disconnect(),
    }
    consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => (member.isLeader = payload.isLeader))
    await consumer.subscribe({ topic: name, fromBeginning: true })
    await consumer.run({
      eachMessage: async ({ message }) => void member.values.push(String(message.value)),
    })
    return member
  }

const others: Record<string, Join> = {
  kafkajs: consumerOf(original.Kafka as unknown as typeof Kafka),
  librdkafka: kcat(),
  'librdkafka-range': kcat('partition.assignment.strategy=range'),
  'librdkafka-roundrobin': kcat('partition.assignment.strategy=roundrobin'),
  'librdkafka-cooperative': kcat('partition.assignment.strategy=cooperative-sticky'),
}

async function shared(name: string, count: number): Promise<void> {
  await until(async () => {
    const [group] = (await admin.describeGroups([name])).groups
    const shares = group?.members.map(
      ({ memberAssignment }) =>
        AssignerProtocol.MemberAssignment.decode(memberAssignment)?.assignment[name],
    )
    return shares?.filter((share) => share?.length === 4 / count).length === count
  }, `${count} members share the partitions`)
}

describe('mixed groups', { concurrency: true }, () => {
  for (const [kind, other] of Object.entries(others))
    for (const leads of [true, false])
      test(`as the ${leads ? 'leader' : 'follower'} of ${kind}`, async () => {
        const name = `${kind}-${leads}`
        await broker.createTopic(name, { partitions: 4 })
        await using first = await (leads ? consumerOf(Kafka) : other)(name)
        await shared(name, 1)
        await using second = await (leads ? other : consumerOf(Kafka))(name)
        await shared(name, 2)
        await broker.produce(
          name,
          [0, 1, 2, 3].map((partition) => ({ partition, value: `${partition}` })),
        )
        await until(() => first.values.length >= 2 && second.values.length >= 2, 'both have read')
        assert.deepEqual([...first.values, ...second.values].sort(), ['0', '1', '2', '3'])
        assert.equal((leads ? first : second).isLeader, leads)
      })
})
