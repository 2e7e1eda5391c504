import type { Diagnostics, TestConnect } from '@samsa/connect'
import { debeziumMongoJars } from '../../../harness/artifacts.ts'
import { ConnectWorker } from '../../../harness/connect-worker.ts'
import type { Properties } from '../../../harness/connect-worker.ts'
import { eventually } from '../../../harness/eventually.ts'
import type { Target } from '../../../harness/nodes.ts'

/** A configuration for Debezium and for Samsa. `name` is the prefix of the topics. */
export const mongoConfig = (uri: string, name: string): Properties => ({
  'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
  'mongodb.connection.string': uri.replace('directConnection=true', 'replicaSet=rs'),
  'topic.prefix': name,
})

export async function startMongoWorker(
  target: Target,
  bootstrap: string,
  settings: Properties = {},
): Promise<ConnectWorker> {
  const jars = target === 'kafka' ? [await debeziumMongoJars()] : []
  return await ConnectWorker.start(target, bootstrap, { settings, jars })
}

async function diagnose(connect: TestConnect, name: string): Promise<Diagnostics> {
  const response = await connect.request('GET', `/connectors/${name}/diagnostics`)
  return ((await response.json()) as Diagnostics[])[0]!
}

/** Waits until the warnings of a connector, joined, match. */
export const untilWarned = (connect: TestConnect, name: string, text: RegExp): Promise<void> =>
  eventually(`the warnings of ${name} match ${text}`, async () => {
    const all = (await diagnose(connect, name)).warnings.map(({ message }) => message).join()
    return text.test(all) ? undefined : `they are "${all}"`
  })

export const untilMetric = (
  connect: TestConnect,
  name: string,
  metric: string,
  holds: (value: number) => boolean,
): Promise<void> =>
  eventually(`${metric} of ${name} passes ${String(holds)}`, async () => {
    const found = (await diagnose(connect, name)).metrics.find((other) => other.name === metric)
    return found && holds(found.value) ? undefined : `it is ${found?.value}`
  })
