import { Producer, stringSerializers } from '@platformatic/kafka'
import { Kafka } from '@samsa/client'
import { kcat, saramaKeys } from '../../harness/artifacts.ts'
import { run } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'

const KEYS = Array.from({ length: 1000 }, (_, index) => `${'ü'.repeat(index % 9)}${index}`)
/** With a power of two, the sign bit of a hash would not matter. */
const PARTITIONS = 7

const writers = {
  librdkafka: async (bootstrap: string, topic: string) =>
    run(await kcat(), ['-P', '-b', bootstrap, '-t', topic, '-K:'], {
      stdin: KEYS.map((key) => `${key}:x\n`).join(''),
    }),
  sarama: async (bootstrap: string, topic: string) =>
    run(await saramaKeys(), [bootstrap, topic], { stdin: KEYS.join('\n') }),
  async platformatic(bootstrap: string, topic: string) {
    const producer = new Producer({
      clientId: 'keys',
      bootstrapBrokers: bootstrap.split(','),
      serializers: stringSerializers,
    })
    await producer.send({ messages: KEYS.map((key) => ({ topic, key, value: 'x' })) })
    await producer.close()
  },
}

export const clientPartitioners: Suite = {
  name: 'client-partitioners',
  title: 'our producer keeps the keys of librdkafka, sarama and platformatic in their partitions',
  async run(context) {
    const { bootstrap } = context.node
    await using kafka = new Kafka({ bootstrapServers: bootstrap })
    for (const partitionerClass of ['librdkafka', 'sarama', 'platformatic'] as const) {
      const topic = context.topic(partitionerClass)
      await kafka.admin().createTopics([{ name: topic, partitions: PARTITIONS }])
      const records = KEYS.map((key) => ({ topic, key, value: 'x' }))
      await kafka.producer({ partitionerClass }).sendAll(records)
      await writers[partitionerClass](bootstrap, topic)
      const format = ['-f', '%p %k\n']
      const { stdout } = await run(await kcat(), ['-Ce', '-b', bootstrap, '-t', topic, ...format])
      const places = stdout.trim().split('\n')
      context.log.equal(
        `${partitionerClass}: each key is twice in one partition`,
        [places.length, new Set(places).size],
        [2 * KEYS.length, KEYS.length],
      )
    }
  },
}
