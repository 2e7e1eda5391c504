// What the suites for change data capture share.
import { Kafka } from '@samsa/client'
import { debeziumJars } from '../../harness/artifacts.ts'
import { ConnectWorker } from '../../harness/connect-worker.ts'
import type { Properties } from '../../harness/connect-worker.ts'
import type { Database } from '../../harness/databases.ts'
import { eventually } from '../../harness/eventually.ts'
import type { BrokerNode, Target } from '../../harness/nodes.ts'

const classes = {
  postgresql: 'io.debezium.connector.postgresql.PostgresConnector',
  mariadb: 'io.debezium.connector.mariadb.MariaDbConnector',
  mysql: 'io.debezium.connector.mysql.MySqlConnector',
}

let serverId = 100

/** A configuration for Debezium and for Samsa. `name` is the prefix of the topics. */
export function captureConfig(database: Database, bootstrap: string, name: string): Properties {
  const common = {
    'connector.class': classes[database.kind],
    'database.hostname': database.host,
    'database.port': `${database.port}`,
    'database.user': database.user,
    'database.password': '',
    'topic.prefix': name,
  }
  if (database.kind === 'postgresql')
    return {
      ...common,
      'database.dbname': database.database,
      'plugin.name': 'pgoutput',
      'slot.name': name,
      'publication.name': name,
    }
  return {
    ...common,
    'database.server.id': `${serverId++}`,
    'schema.history.internal.kafka.topic': `history-${name}`,
    'schema.history.internal.kafka.bootstrap.servers': bootstrap,
  }
}

/** A suite that compares workers passes `samsa`, so that both use the same broker. */
export async function startBroker(node: BrokerNode, target = node.target): Promise<void> {
  node.target = target
  node.configure({ 'transaction.state.log.num.partitions': '1' })
  await node.format()
  await node.start()
}

export async function startWorker(
  target: Target,
  node: BrokerNode,
  settings: Properties = {},
): Promise<ConnectWorker> {
  return await ConnectWorker.start(target, node.bootstrap, {
    settings,
    jars: target === 'kafka' ? [await debeziumJars()] : [],
  })
}

export interface TextRecord {
  readonly offset: number
  readonly key: string | null
  readonly value: string | null
  readonly headers: readonly (readonly [string, string | null])[]
}

const textOf = (bytes: Uint8Array | string | null): string | null =>
  bytes === null ? null : Buffer.from(bytes).toString()

/** The committed records of a partition. */
export async function* readRecords(
  bootstrapServers: string,
  topic: string,
  from = 0,
  partition = 0,
): AsyncGenerator<TextRecord> {
  await using consumer = new Kafka({ bootstrapServers }).consumer({
    isolationLevel: 'read_committed',
    fetchMaxWaitMs: 20,
  })
  const place = { topic, partition, offset: from }
  const end = (await consumer.endOffsets([place])).get(`${topic}-${partition}`) ?? 0
  consumer.assign([place])
  const deadlineMs = performance.now() + 600_000
  while ((await consumer.position(place)) < end) {
    if (performance.now() > deadlineMs) throw new Error(`could not read ${topic} to its end`)
    for (const { offset, key, value, headers } of await consumer.poll({ timeoutMs: 100 }))
      yield {
        offset,
        key: textOf(key),
        value: textOf(value),
        headers: headers.map((header) => [header.key, textOf(header.value)]),
      }
  }
}

export async function topicNames(bootstrapServers: string): Promise<string[]> {
  await using admin = new Kafka({ bootstrapServers }).admin()
  return (await admin.listTopics()).map(({ name }) => name).sort()
}

/** The records of all partitions, one partition after the other. */
export async function allRecords(bootstrapServers: string, topic: string): Promise<TextRecord[]> {
  const records: TextRecord[] = []
  await using consumer = new Kafka({ bootstrapServers }).consumer()
  for (const partition of (await consumer.partitionsFor(topic)).keys())
    for await (const record of readRecords(bootstrapServers, topic, 0, partition))
      records.push(record)
  return records
}

/** Sends a signal to the default topic of the connector whose topic prefix is `name`. */
export async function sendSignal(
  bootstrapServers: string,
  name: string,
  json: string,
): Promise<void> {
  await using producer = new Kafka({ bootstrapServers }).producer()
  await producer.send({ topic: `${name}-signal`, key: name, value: json })
}

/** Values without schemas, which are ten times smaller. */
export const PLAIN_JSON = {
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
}

export const MYSQL_GTIDS = { gtid_mode: 'ON', enforce_gtid_consistency: 'ON' }

/** A killed worker leaves its group soon. */
export const EXACTLY_ONCE = {
  'exactly.once.source.support': 'enabled',
  'session.timeout.ms': '6000',
  'heartbeat.interval.ms': '1000',
}

export async function endOffset(
  bootstrapServers: string,
  topic: string,
  partition = 0,
): Promise<number> {
  await using consumer = new Kafka({ bootstrapServers }).consumer()
  return (await consumer.endOffsets([{ topic, partition }])).get(`${topic}-${partition}`) ?? 0
}

export async function stopConnector(worker: ConnectWorker, name: string): Promise<void> {
  await worker.request('PUT', `/connectors/${name}/stop`)
  await eventually(`${name} is stopped`, async () => {
    const states = (await worker.states(name)).map(({ state }) => state).join()
    return states === 'STOPPED' ? undefined : states
  })
}

/** Stops a connector, runs `action` and starts the connector again. */
export async function whileStopped(
  worker: ConnectWorker,
  name: string,
  action: () => Promise<unknown>,
): Promise<void> {
  await stopConnector(worker, name)
  await action()
  await worker.request('PUT', `/connectors/${name}/resume`)
}

export const logged = (worker: ConnectWorker, line: RegExp): Promise<void> =>
  eventually(`the worker logs ${line}`, () =>
    line.test(worker.output) ? undefined : worker.output.slice(-3000),
  )
