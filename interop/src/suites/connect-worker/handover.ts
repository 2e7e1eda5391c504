import { appendFileSync, existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka } from '@samsa/client'
import { fileConnectorJars } from '../../harness/artifacts.ts'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { eventually } from '../../harness/eventually.ts'
import type { Suite } from '../../harness/suite.ts'

const LINE_MS = 20

export const handover: Suite = {
  name: 'connect-handover',
  title: "a Connect cluster goes from Apache's worker to ours and back, with both in one group, while exactly-once file sources run",
  ownNode: true,
  async run({ node, log }) {
    await node.format()
    await node.start()
    const settings = {
      'exactly.once.source.support': 'enabled',
      'consumer.isolation.level': 'read_committed',
      'consumer.session.timeout.ms': '10000',
    }
    const options = { settings, jars: [await fileConnectorJars()] }
    await using apache = await ConnectWorker.start('kafka', node.bootstrap, options)
    const input = join(apache.dir, 'input')
    const lines: string[] = []
    using writer = setInterval(() => appendFileSync(input, `${lines.push(String(lines.length)) - 1}\n`), LINE_MS)
    const topics: string[] = []
    const copyOf = (topic: string): string[] =>
      existsSync(join(apache.dir, topic)) ? readFileSync(join(apache.dir, topic), 'utf8').trim().split('\n') : []

    const addPipeline = async (worker: ConnectWorker, topic: string): Promise<void> => {
      topics.push(topic)
      await eventually(`${topic} is created`, async () => {
        await worker.put(`${topic}-in`, { 'connector.class': 'FileStreamSource', topic, file: input })
        return void (await worker.put(`${topic}-out`, {
          'connector.class': 'FileStreamSink',
          topics: topic,
          file: join(apache.dir, topic),
        }))
      })
    }
    /** Waits until exactly these workers run the tasks, and new lines arrive in all copies. */
    const flowsOn = async (stage: string, ...workers: ConnectWorker[]): Promise<void> => {
      const wanted = workers
        .map(({ url }) => `RUNNING ${new URL(url).host}`)
        .sort()
        .join()
      for (const worker of workers) {
        await eventually(stage, async () => {
          const all: Record<string, { status: { tasks: { state: string; worker_id: string }[] } }> = JSON.parse(
            await worker.request('GET', '/connectors?expand=status'),
          )
          const found = new Set(Object.values(all).flatMap(({ status }) => status.tasks.map((task) => `${task.state} ${task.worker_id}`)))
          return [...found].sort().join() === wanted ? undefined : JSON.stringify(all) + worker.output.slice(-3000)
        })
      }
      const newest = lines.at(-1) ?? '0'
      await eventually(`${stage}: line ${newest} is copied`, () => topics.find((topic) => !copyOf(topic).includes(newest)))
      log.note(`${stage}: ${newest} lines`)
    }

    await addPipeline(apache, 'a')
    const idle = { 'connector.class': 'FileStreamSink', topics: 'a' }
    await apache.request('POST', '/connectors', { name: 'idle', initial_state: 'STOPPED', config: idle })
    await flowsOn('Apache alone', apache)
    await using samsa = await ConnectWorker.start('samsa', node.bootstrap, options)
    await addPipeline(samsa, 'b')
    await flowsOn('both, Apache leads', apache, samsa)
    await apache.kill()
    await flowsOn('Samsa alone', samsa)
    log.equal(
      'a stopped connector stays stopped',
      (await samsa.states('idle')).map(({ state }) => state),
      ['STOPPED'],
    )
    await apache.start()
    await addPipeline(apache, 'c')
    await flowsOn('both, Samsa leads', apache, samsa)
    await samsa.kill()
    await flowsOn('Apache alone again', apache)
    clearInterval(writer)
    await flowsOn('the end', apache)

    await using kafka = new Kafka({ bootstrapServers: node.bootstrap })
    for (const topic of topics) {
      const consumer = kafka.consumer({ isolationLevel: 'read_committed' })
      const values: string[] = []
      consumer.assign([{ topic, partition: 0, offset: 0 }])
      for await (const { value } of consumer)
        if (values.push(JSON.parse(String(value)).payload) > 0 && values.at(-1) === lines.at(-1)) break
      log.equal(`the topic ${topic} has each line once`, values, lines)
      log.equal(`its copy has each line`, new Set(copyOf(topic)).size, lines.length)
    }
  },
}
