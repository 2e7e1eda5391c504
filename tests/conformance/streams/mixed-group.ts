// A Java instance and ours share one application. Each leads the group in turn, and takes over the
// tasks of the other.
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import { readTopic } from '../../../packages/clients/streams/scenarios/topics.ts'
import { sharedCountClassPath } from '../../harness/artifacts.ts'
import { eventually } from '../../harness/eventually.ts'
import { BrokerNode, CHEAP_JVM, freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { InstanceProcess } from './instance-process.ts'
import { SHORT_SESSIONS } from './kills.ts'

const WORDS = Array.from({ length: 20 }, (_, index) => `w${index}`)
const PARTITIONS = 2

async function share(node: BrokerNode, log: Transcript, protocol: string): Promise<void> {
  await using kafka = new Kafka({ bootstrapServers: node.bootstrap })
  const [input, output, producer] = [`${protocol}-words`, `${protocol}-counts`, kafka.producer()]
  ;(
    await kafka
      .admin()
      .createTopics([input, output].map((name) => ({ name, partitions: PARTITIONS })))
  ).all()
  const settings = async (name: string): Promise<Record<string, string>> => ({
    'application.id': protocol,
    'group.protocol': protocol,
    'bootstrap.servers': node.bootstrap,
    'processing.guarantee': 'exactly_once_v2',
    'statestore.cache.max.bytes': '0',
    'application.server': `127.0.0.1:${await freePort()}`,
    'state.dir': join(node.dir, name),
    ...(protocol === 'classic' ? { 'num.standby.replicas': '1' } : {}),
  })
  const args = [
    ...CHEAP_JVM,
    '-Xmx256m',
    '-cp',
    await sharedCountClassPath(),
    'SharedCount',
    input,
    output,
    ...Object.entries(await settings('java')).flat(),
  ]
  const builder = new StreamsBuilder()
  builder
    .stream(input)
    .groupBy((_, word) => word)
    .count()
    .toStream()
    .mapValues(String)
    .to(output)
  // With `all`, Java gets our stamps and the metadata of our offsets, and we wait for its commits.
  const watermarks = protocol === 'classic' ? 'all' : 'auto'
  await using ours = new KafkaStreams(builder.build(), { ...(await settings('ours')), watermarks })
  let java = new InstanceProcess('java', args)
  let rounds = 0
  const round = async (name: string, active: number, hosts: number): Promise<void> => {
    await eventually(`${protocol}: ${name}`, () => {
      const seen = [
        ours.metadataForLocalThreads()[0]?.activeTasks.length ?? 0,
        hosts === 0 ? 0 : ours.metadataForAllStreamsClients().length,
      ]
      return seen.join() === [active, hosts].join()
        ? undefined
        : `tasks and hosts: ${seen.join()}; ${ours.state()}; ${java.output.slice(-2000)}`
    })
    await producer.sendAll(WORDS.map((word) => ({ topic: input, key: word, value: word })))
    const expected = WORDS.length * ++rounds
    await eventually(`${protocol}: the counts after ${name}`, async () =>
      (await readTopic(kafka, output)).length >= expected ? undefined : java.output.slice(-2000),
    )
  }
  try {
    await round('Java runs alone', 0, 0)
    await ours.start()
    await round('ours joins', PARTITIONS, 2)
    await java.stop('SIGTERM')
    await round('Java leaves', 2 * PARTITIONS, 1)
    java = new InstanceProcess('java', args)
    await round('Java joins', PARTITIONS, 2)
    await ours.close()
    await round('ours leaves', 0, 0)
  } finally {
    await java.stop('SIGKILL')
  }
  const counts = Map.groupBy(await readTopic(kafka, output), (record) => record.key)
  for (const word of WORDS)
    log.equal(
      `${protocol}: the counts of ${word}`,
      counts
        .get(word)
        ?.map((record) => record.value)
        .join(),
      '1,2,3,4,5',
    )
}

export const streamsMixedGroup: Suite = {
  name: 'streams-mixed-group',
  title: 'Java’s Kafka Streams and ours in one group, with both group protocols',
  ownNode: true,
  async run({ target, log }) {
    const node = await BrokerNode.start(target, { cheapJvm: true, settings: SHORT_SESSIONS })
    try {
      for (const protocol of ['classic', 'streams']) await share(node, log, protocol)
    } finally {
      await node.kill()
      node.remove()
    }
  },
}
