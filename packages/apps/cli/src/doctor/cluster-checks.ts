import { Admin } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { diagnose, isRejection, readClusterState } from '@samsa/operations'
import { critical, messageOf, note } from '@samsa/stdx'
import type { Finding } from '@samsa/stdx'
import { withCluster } from '../connection.ts'
import type { ConnectionOptions } from '../connection.ts'
import { hintFor } from '../hints.ts'
import { exposedServices } from './exposed-services.ts'
import { clusterSlotFindings } from './slot-checks.ts'
import { longTransactions } from './transaction-checks.ts'

/**
 * Takes the steps of a client, and stops at the first that fails: bootstrap and authentication,
 * each broker, the state of the cluster. Without `connectUrl` it also looks for Connect's workers.
 */
export async function clusterFindings(
  connection: ConnectionOptions & { readonly connectUrl?: string | undefined },
): Promise<Finding[]> {
  try {
    return await withCluster(
      connection,
      (cluster) => examine(cluster, connection.connectUrl === undefined),
      {
        connectTimeoutMs: 5000,
        requestTimeoutMs: 10_000,
        warn() {},
      },
    )
  } catch (error) {
    return [
      critical(
        `Clients cannot use the cluster: ${messageOf(error)}`,
        hintFor(error) ?? 'Check the address and the client file.',
      ),
    ]
  }
}

async function examine(cluster: Cluster, findsWorkers: boolean): Promise<Finding[]> {
  const { brokers, topics } = await cluster.refresh(null)
  const advice =
    'Clients connect to the address that a broker advertises. It must be one that this machine can reach.'
  const connected = await Promise.allSettled(brokers.map(({ nodeId }) => cluster.node(nodeId)))
  const unreachable = connected.flatMap((attempt) =>
    attempt.status === 'rejected' ? critical(messageOf(attempt.reason), advice) : [],
  )
  if (unreachable.length > 0) return unreachable
  try {
    const admin = new Admin(cluster)
    return [
      ...diagnose(await readClusterState(admin)),
      ...(await missingReplicas(admin, cluster, topics)),
      ...(await longTransactions(admin, cluster, topics)),
      ...(await exposedServices(admin)),
      ...(findsWorkers ? await clusterSlotFindings(admin) : []),
    ]
  } catch (error) {
    if (!isRejection(error)) throw error
    return [
      note(
        'All brokers respond, but this user may not examine the cluster.',
        'Use the client file of an administrator.',
      ),
    ]
  }
}

const INTERNAL_TOPICS = [
  ['__consumer_offsets', 'offsets.topic.replication.factor', 'Consumer groups'],
  [
    '__transaction_state',
    'transaction.state.log.replication.factor',
    'Transactions and the schema registry',
  ],
] as const

/** With too few brokers for an internal topic, its clients wait without an error. */
async function missingReplicas(
  admin: Admin,
  { brokers }: Cluster,
  topics: readonly { name: string | null }[],
): Promise<Finding[]> {
  const [nodeId] = brokers.keys()
  const [entries = []] = (await admin.describeConfigs([{ type: 'BROKER', name: String(nodeId) }]))
    .all()
    .values()
  return INTERNAL_TOPICS.flatMap(([topic, key, users]) => {
    const replicas = Number(entries.find(({ name }) => name === key)?.value ?? 0)
    if (replicas <= brokers.size || topics.some(({ name }) => name === topic)) return []
    const problem = `${users} cannot work: ${topic} needs ${replicas} brokers, and the cluster has ${brokers.size}.`
    return critical(problem, `Start more brokers, or set ${key}=${brokers.size}.`)
  })
}
