import { FindCoordinatorRequest, FindCoordinatorResponse, errors } from '@samsa/protocol'
import type { BrokerConnection } from '../broker-connection.ts'
import type { Cluster } from '../cluster.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import type { TopicPartition } from '../topic-partition.ts'
import { parsePartitionKey } from '../topic-partition.ts'
import type { OutcomeSink, KeyedOperation } from './driver.ts'

type Report = Pick<OutcomeSink<string, never>, 'failed' | 'again'>
type Locate = KeyedOperation<string, never>['locate']

const FIND_COORDINATOR = { request: FindCoordinatorRequest, response: FindCoordinatorResponse }
/** From this version on a request can contain several keys (KIP-699). */
const BATCHED_VERSION = 4
const KEY_TYPES = { group: 0, transaction: 1, share: 2 } as const

export type CoordinatorKind = keyof typeof KEY_TYPES

interface Found {
  readonly key: string
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly errorCode: number
  readonly errorMessage: string | null
}

/**
 * Requests the coordinators of groups or transactional ids, and stores the addresses of these
 * nodes.
 */
export async function findCoordinators(
  cluster: Cluster,
  kind: CoordinatorKind,
  keys: readonly string[],
): Promise<Found[]> {
  const found = await cluster.askAnyNode(
    async (connection) => await askForCoordinators(connection, KEY_TYPES[kind], keys),
  )
  for (const { nodeId, host, port, errorCode } of found)
    if (errorCode === 0) cluster.learnNode(nodeId, { host, port })
  return found
}

async function askForCoordinators(
  connection: BrokerConnection,
  keyType: number,
  keys: readonly string[],
): Promise<Found[]> {
  const found: Found[] = []
  if ((connection.versionFor(FindCoordinatorRequest) ?? 0) >= BATCHED_VERSION) {
    const response = await connection.call(FIND_COORDINATOR, { keyType, coordinatorKeys: keys })
    found.push(...response.coordinators)
  } else {
    for (const key of keys) {
      const { nodeId, host, port, errorCode, errorMessage } = await connection.call(
        FIND_COORDINATOR,
        { keyType, key },
      )
      found.push({ key, nodeId, host, port, errorCode, errorMessage })
    }
  }
  return found
}

/** The keys are group ids or transactional ids; the node of a key is its coordinator. */
export function toCoordinators(cluster: Cluster, kind: CoordinatorKind): Locate {
  return async (keys, report) => {
    const nodes = new Map<string, number>()
    for (const { key, nodeId, errorCode, errorMessage } of await findCoordinators(
      cluster,
      kind,
      keys,
    )) {
      if (errorCode === 0) nodes.set(key, nodeId)
      else reportError(report, key, new KafkaClientError(errorCode, errorMessage))
    }
    return nodes
  }
}

/**
 * The keys are partitions (`topic-0`); the node of a key is its leader. A topic that does not exist
 * is retried until the timeout, because it may have just been created.
 */
export function toLeaders(cluster: Cluster): Locate {
  return async (keys, report) => {
    const wanted = new Map<string, TopicPartition>(keys.map((key) => [key, parsePartitionKey(key)]))
    const response = await cluster.refresh([
      ...new Set([...wanted.values()].map(({ topic }) => topic)),
    ])
    const codes = new Map(response.topics.map((topic) => [topic.name, topic.errorCode]))
    const nodes = new Map<string, number>()
    for (const [key, { topic, partition }] of wanted) {
      const code = codes.get(topic) ?? errors.UNKNOWN_TOPIC_OR_PARTITION.code
      if (code !== 0) {
        reportError(report, key, new KafkaClientError(code))
        continue
      }
      const leaderId = cluster.lastKnown(topic)?.partitions[partition]?.leaderId
      if (leaderId === undefined)
        report.again(key, new KafkaClientError(errors.UNKNOWN_TOPIC_OR_PARTITION.code))
      else if (leaderId < 0)
        report.again(key, new KafkaClientError(errors.LEADER_NOT_AVAILABLE.code))
      else nodes.set(key, leaderId)
    }
    return nodes
  }
}

/** The keys are node ids. */
export async function keysAsNodes(keys: readonly number[]): Promise<Map<number, number>> {
  return await Promise.resolve(new Map(keys.map((key) => [key, key])))
}

function reportError(report: Report, key: string, error: KafkaClientError): void {
  if (error.retriable) report.again(key, error)
  else report.failed(key, error)
}
