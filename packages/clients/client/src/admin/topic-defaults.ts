// Brokers before Kafka 2.4 do not apply their defaults to a CreateTopics request (KIP-464).
import { CreateTopicsRequest, errors } from '@samsa/protocol'
import type { BrokerConnection } from '../broker-connection.ts'
import { needsRelease } from '../broker-releases.ts'
import { mayPass } from '../retry.ts'
import type { AdminContext, AdminOptions } from './admin-context.ts'
import { describeCluster } from './cluster-description.ts'
import { describeConfigs } from './configs.ts'

const DEFAULTS_VERSION = 4

/** -1 stands for the default of the broker. */
export interface TopicCounts {
  readonly numPartitions: number
  readonly replicationFactor: number
}

export function appliesDefaults(connection: BrokerConnection): boolean {
  return (connection.versionFor(CreateTopicsRequest) ?? Infinity) >= DEFAULTS_VERSION
}

/** Reads the defaults from the controller's configuration. They are -1 if it does not show them. */
export async function readDefaults(
  context: AdminContext,
  options: AdminOptions,
): Promise<TopicCounts> {
  const { controller, nodes } = await describeCluster(context, options)
  const broker = { type: 'BROKER', name: `${(controller ?? nodes[0])?.id}` } as const
  const configNames = ['num.partitions', 'default.replication.factor']
  const [outcome] = (await describeConfigs(context, [broker], { ...options, configNames })).values()
  if (outcome instanceof Error && mayPass(outcome)) throw outcome
  const entries = Array.isArray(outcome) ? outcome : []
  const [numPartitions = -1, replicationFactor = -1] = configNames.map((key) =>
    Number(entries.find(({ name }) => name === key)?.value ?? -1),
  )
  return { numPartitions, replicationFactor }
}

/** The error to report if such a broker has rejected a topic because a count was -1. */
export function explainUnknownDefault(
  errorCode: number,
  sent: TopicCounts,
): { readonly errorCode: number; readonly errorMessage: string } | undefined {
  const lacksPartitions = errorCode === errors.INVALID_PARTITIONS.code && sent.numPartitions === -1
  const lacksReplicas =
    errorCode === errors.INVALID_REPLICATION_FACTOR.code && sent.replicationFactor === -1
  if (!lacksPartitions && !lacksReplicas) return undefined
  const feature = 'A topic with the default number of partitions or replicas'
  return {
    errorCode: errors.UNSUPPORTED_VERSION.code,
    errorMessage: `${needsRelease(feature, '2.4')} Set both, or grant DescribeConfigs on the cluster so that the client can read the defaults.`,
  }
}
