// One broker that may use all cores, as may its generators. Each row has several connections,
// because a broker handles the requests of one connection in order.
import { rmSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { gzipSync, zstdCompressSync } from 'node:zlib'
import { batch } from '../../tests/harness/wire/batch.ts'
import { requestFrame } from '../../tests/harness/wire/exchange.ts'
import { values } from './clients/values.ts'
import type { Row, Setup } from './row.ts'
import { SecuredSession } from './security/secured-session.ts'
import type { Cost, Measures, Session } from './session.ts'
import { touchMemory } from './touched-memory.ts'

const RECORD_BYTES = 1024
const RECORDS_PER_BATCH = 127
/** Prepared requests have a connection for each partition. */
const PARTITIONS = Math.max(6, availableParallelism())
/** The processes of librdkafka. They need about as much CPU as the broker. */
const CLIENTS = Math.max(2, Math.floor(availableParallelism() / 2))
const CODECS = {
  plain: {},
  gzip: { attributes: 1, compress: (bytes: Uint8Array) => gzipSync(bytes) },
  zstd: { attributes: 4, compress: (bytes: Uint8Array) => zstdCompressSync(bytes) },
}

/** Writes or reads about so many records, and returns the measures. */
type Workload = (session: SecuredSession, topic: string, records: number) => Promise<Measures>

function rates(name: string, records: number, { seconds, cpuSeconds }: Cost): Measures {
  const bytes = records * RECORD_BYTES
  return {
    [`all cores: ${name} MB/s`]: bytes / 1e6 / seconds,
    [`all cores: ${name} CPU s/GB`]: cpuSeconds / (bytes / 1e9),
    [`all cores: ${name} broker's cores`]: cpuSeconds / seconds,
  }
}

const sideBySide = <T>(session: Session, count: number, action: (index: number) => Promise<T>) =>
  session.measured(() => Promise.all(Array.from({ length: count }, (_, index) => action(index))))

const replay =
  (codec: keyof typeof CODECS): Workload =>
  async (session, topic, wanted) => {
    const texts = values(RECORD_BYTES, true).slice(0, RECORDS_PER_BATCH)
    const records = batch({
      baseTimestamp: Date.now(),
      records: texts.map((text) => ({ value: String(text) })),
      ...CODECS[codec],
    })
    const files = Array.from({ length: PARTITIONS }, (_, index) => {
      const file = join(session.node.dir, `request-${index}`)
      const topicData = [{ name: topic, partitionData: [{ index, records }] }]
      writeFileSync(file, requestFrame('Produce', 9, { acks: -1, timeoutMs: 30_000, topicData }))
      return file
    })
    const times = Math.ceil(wanted / RECORDS_PER_BATCH / PARTITIONS)
    const { host, port } = session.node
    const cost = await sideBySide(session, PARTITIONS, (index) =>
      session.generate('replay', [host, `${port}`, files[index] ?? '', `${times}`, '5']),
    )
    for (const file of files) rmSync(file)
    const count = times * RECORDS_PER_BATCH * PARTITIONS
    await session.mustHold(topic, PARTITIONS, count)
    return rates(`replay ${codec}`, count, cost)
  }

/** The producers share the records, and each consumer reads all of them. */
const produceAndConsume =
  (protocol: 'plain' | 'TLS'): Workload =>
  async (session, topic, wanted) => {
    const settings = protocol === 'TLS' ? session.tlsSettings : []
    const perClient = Math.ceil(wanted / CLIENTS)
    const count = perClient * CLIENTS
    const produced = await sideBySide(session, CLIENTS, () =>
      session.produce(topic, RECORD_BYTES, perClient, 'none', settings),
    )
    await session.cacheTopic(topic)
    const consumed = await sideBySide(session, CLIENTS, () =>
      session.consume(topic, PARTITIONS, count, settings),
    )
    // Without the time that the consumers take to close.
    const seconds = Math.max(...consumed.result.map((result) => result.seconds))
    return {
      ...rates(`produce ${protocol}`, count, produced),
      ...rates(`consume ${protocol}`, count * CLIENTS, { ...consumed, seconds }),
    }
  }

/** Runs the workload twice. The first time warms up the broker. */
const row = (name: string, title: string, records: number, run: Workload): Row<SecuredSession> => ({
  name: `all-cores-${name}`,
  title,
  async run(session) {
    const count = session.options.quick ? records / 4 : records
    const runOn = async (topic: string): Promise<Measures> => {
      await session.createTopic(topic, PARTITIONS)
      await session.awaitLogs(topic, PARTITIONS)
      const measures = await run(session, topic, count)
      await session.deleteTopic(topic, 700)
      return measures
    }
    await runOn(`t-${name}-warm-up`)
    await touchMemory(Math.ceil((count * RECORD_BYTES) / 2 ** 20))
    return await runOn(`t-${name}`)
  },
})

export const allCores: Setup<SecuredSession> = {
  name: 'all-cores',
  sections: [['All cores']],
  isUnpinned: true,
  open: (...args) => SecuredSession.open(...args),
  rows: [
    row('plain', 'produce and consume 1 KiB', 1e6, produceAndConsume('plain')),
    row('tls', 'the same over TLS', 6e5, produceAndConsume('TLS')),
    row('replay', 'produce 1 KiB from ready-made requests', 1e6, replay('plain')),
    row('gzip', 'the same with gzip', 8e5, replay('gzip')),
    row('zstd', 'the same with zstd', 1e6, replay('zstd')),
  ],
}
