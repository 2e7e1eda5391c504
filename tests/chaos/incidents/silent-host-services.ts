import { Kafka as KafkaJs, logLevel } from '@samsa/kafkajs'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import { eventually } from '../../harness/eventually.ts'
import { SamsaProcess } from '../../harness/samsa-process.ts'
import { checkDoctorNames } from './doctor.ts'
import { incident } from './incident.ts'

/** Does something that needs all partitions of `t`, or the whole cluster. Rejects if it fails. */
type Use = (word: string) => Promise<unknown>
type Start = (bootstrap: string, owned: AsyncDisposableStack) => Promise<Use>

const PARTITIONS = [0, 1, 2]
/** Fencing takes 9 s, and up to 6 s more with an election. A request's timeout is 30 s. */
const LIMIT_MS = 28_000

async function call(port: number, path: string, body?: unknown): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    headers: { 'content-type': 'application/json' },
    ...(body !== undefined && { method: 'POST', body: JSON.stringify(body) }),
  })
  const text = await response.text()
  if (!response.ok) throw new Error(`${path}: ${response.status} ${text}`)
  return text
}

/** Waits until the string that `read` returns has the word once for each partition. */
const sees = (word: string, read: () => string | Promise<string>): Promise<void> =>
  eventually(`${word} has arrived`, async () => {
    const text = await read()
    return text.split(word).length > PARTITIONS.length ? undefined : text
  })

/** A command that serves HTTP. */
const service =
  (name: string, use: Use): Start =>
  async (bootstrap, owned) => {
    await owned.use(new SamsaProcess()).start([name, '-b', bootstrap], /http:\/\//)
    return use
  }

const USERS: Readonly<Record<string, Start>> = {
  gateway: service('gateway', (value) =>
    Promise.all(
      PARTITIONS.map((partition) => call(8084, '/topics/t/records', { value, partition })),
    ),
  ),
  registry: service('registry', (word) =>
    call(8081, `/subjects/${word}/versions`, { schema: '"string"' }),
  ),
  console: service('console', () => call(8080, '/api/topics', {})),
  monitor: service('monitor', async (word) => {
    if (!(await call(8000, '/groups')).includes(word)) throw new Error('it lacks the group')
  }),
  async kafkajs(bootstrap, owned) {
    const kafka = new KafkaJs({ brokers: bootstrap.split(','), logLevel: logLevel.NOTHING })
    const [consumer, admin] = [kafka.consumer({ groupId: 'kafkajs' }), kafka.admin()]
    owned.defer(async () => void (await Promise.all([consumer.disconnect(), admin.disconnect()])))
    let values = ''
    await Promise.all([consumer.connect(), admin.connect()])
    await consumer.subscribe({ topic: 'copy', fromBeginning: true })
    await consumer.run({ eachMessage: async ({ message }) => void (values += message.value) })
    return async (word) => {
      // The monitor must find this group.
      const partitions = [{ partition: 0, offset: '0' }]
      await admin.setOffsets({ groupId: word, topic: 't', partitions })
      await sees(word, () => values)
    }
  },
  // It copies what the gateway writes, and kafkajs reads the copy.
  async streams(bootstrapServers, owned) {
    const builder = new StreamsBuilder()
    builder.stream('t').to('copy')
    const stateDir = mkdtempSync(join(tmpdir(), 'streams-'))
    const config = { applicationId: 'copier', bootstrapServers, stateDir }
    const streams = new KafkaStreams(builder.build(), config)
    owned.defer(async () => void (await streams.close()))
    await streams.start()
    return async () => {}
  },
  async connect(bootstrap, owned) {
    const replicas = ['config', 'offset', 'status'].map((kind) => [
      `${kind}.storage.replication.factor`,
      '3',
    ])
    const settings = { ...Object.fromEntries(replicas), 'connector.file.directories': '.' }
    const worker = owned.use(await ConnectWorker.start('samsa', bootstrap, { settings }))
    const file = join(worker.dir, 'sink.txt')
    writeFileSync(file, '')
    await worker.put('sink', {
      'connector.class': 'org.apache.kafka.connect.file.FileStreamSinkConnector',
      'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
      topics: 't',
      file,
    })
    return (word) => sees(word, () => readFileSync(file, 'utf8'))
  },
}

export const silentHostServices = incident({
  name: 'silent-host-services',
  title: 'The services and libraries recover when the silent host has been fenced',
  async play(lab, { target, log }) {
    const cluster = await lab.startCluster([target, target, target], {
      settings: { 'default.replication.factor': '3' },
    })
    await cluster.admin.createTopics([{ name: 'copy', partitions: PARTITIONS.length }])
    await using owned = new AsyncDisposableStack()
    const uses = new Map<string, Use>()
    for (const [name, start] of Object.entries(USERS))
      uses.set(name, await start(lab.bootstrap, owned))
    const useAll = (word: string): Promise<[string, number][]> => {
      const startedMs = performance.now()
      return Promise.all(
        Array.from(uses, async ([name, use]): Promise<[string, number]> => {
          await eventually(`${name} works ${word}`, () => use(word).then(() => undefined))
          return [name, Math.round(performance.now() - startedMs)]
        }),
      )
    }
    await useAll('before')

    const lost = cluster.node(3)
    await using _silence = await lab.host(lost).silence()
    await lost.kill()
    for (const [name, tookMs] of await useAll('after')) {
      log.note(`${name} worked after ${tookMs} ms`)
      log.check(`${name} does not wait for a timeout`, tookMs < LIMIT_MS, `${tookMs} ms`)
    }
    await checkDoctorNames(lab, log, /Broker 3 \S+ is down\. .*does not respond/)
  },
})
