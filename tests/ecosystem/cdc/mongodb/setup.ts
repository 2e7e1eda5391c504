import { debeziumMongoJars } from '../../../harness/artifacts.ts'
import { ConnectWorker } from '../../../harness/connect-worker.ts'
import type { Properties } from '../../../harness/connect-worker.ts'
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
