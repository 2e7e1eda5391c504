import type { ClusterOptions } from '@samsa/client'
import { Cluster, clusterOptionsOf } from '@samsa/client/reading'
import { createNodeWorld } from '@samsa/node-runtime'
import type { NodeWorld } from '@samsa/node-runtime'
import type { World } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { clientWarnings, CommandError } from '@samsa/terminal'
import { DEFAULT_BOOTSTRAP } from './options.ts'

export interface ConnectionOptions {
  readonly bootstrapServer?: string | undefined
  /** A client file with Kafka's keys. */
  readonly commandConfig?: string | undefined
  /** No flag sets it. The simulator runs commands in a world of its own. */
  readonly world?: World | undefined
}

/** The settings of the client file. The address on the command line has priority. */
export async function clientProperties({
  bootstrapServer,
  commandConfig,
}: ConnectionOptions): Promise<Record<string, string>> {
  const inFile = commandConfig === undefined ? {} : await readClientFile(commandConfig)
  return {
    ...inFile,
    'bootstrap.servers': bootstrapServer ?? inFile['bootstrap.servers'] ?? DEFAULT_BOOTSTRAP,
  }
}

/** `environment` can name a JAAS file, in `KAFKA_OPTS`. */
export async function readClientFile(
  path: string,
  environment = process.env,
): Promise<Record<string, string>> {
  const { readProperties } = await import('@samsa/platform/setup')
  const { completedProperties } = await import('@samsa/kafka-tools/client-properties')
  try {
    return Object.fromEntries(completedProperties(readProperties(path), environment))
  } catch (error) {
    throw new CommandError(`Invalid client file: ${messageOf(error)}`)
  }
}

type Settings = Partial<Omit<ClusterOptions, 'world'>> & Pick<ConnectionOptions, 'world'>
type Use<T> = (cluster: Cluster, world: NodeWorld) => Promise<T>

/** Runs a command with a connection to a cluster, and closes the connection afterwards. */
export async function withCluster<T>(
  options: ConnectionOptions,
  use: Use<T>,
  settings: Settings = {},
): Promise<T> {
  const { world } = options
  return await withClusterOf(await clientProperties(options), use, { world, ...settings })
}

/** The same with Kafka's keys for a client. */
export async function withClusterOf<T>(
  properties: Readonly<Record<string, string>>,
  use: Use<T>,
  { world: given, ...settings }: Settings = {},
): Promise<T> {
  const world = createNodeWorld()
  const all = new Map(
    Object.entries({ 'client.id': 'samsa-cli', 'default.api.timeout.ms': '10000', ...properties }),
  )
  const cluster = new Cluster({
    ...clusterOptionsOf(given ?? world, all),
    warn: (message) => clientWarnings.warn(message),
    ...settings,
  })
  try {
    return await use(cluster, world)
  } finally {
    await cluster.close()
    await world.close()
  }
}
