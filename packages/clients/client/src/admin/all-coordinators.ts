import { errors } from '@samsa/protocol'
import { asError, partitionKey } from '@samsa/stdx'
import type { Cluster } from '../cluster.ts'
import { KafkaClientError } from '../kafka-client-error.ts'
import { mayPass } from '../retry.ts'
import type { OperationOptions } from '../retry.ts'

const TOPICS = { group: '__consumer_offsets', transaction: '__transaction_state' } as const
/** How often the brokers are asked if coordinators move meanwhile. */
const ROUNDS = 3

interface Leader {
  readonly partitionIndex: number
  readonly leaderId: number
}

/**
 * Calls `ask` for every broker, and returns their lists. Each gap is an Error: a broker that
 * failed, or a coordinator that is offline or keeps moving. No broker reports the last two. They
 * only show in the metadata of the coordinators' topic, for a user who may describe it.
 */
export async function fromAllCoordinators<T>(
  cluster: Cluster,
  kind: keyof typeof TOPICS,
  options: OperationOptions,
  ask: (nodeId: number) => Promise<T[]>,
): Promise<(T[] | Error)[]> {
  const { clock } = cluster.world
  const topic = TOPICS[kind]
  const deadlineMs = clock.monotonicMs() + (options.timeoutMs ?? cluster.apiTimeoutMs)
  const rest = (): OperationOptions => ({
    ...options,
    timeoutMs: Math.ceil(deadlineMs - clock.monotonicMs()),
  })
  const incomplete = (problem: string): Error =>
    new KafkaClientError(
      errors.COORDINATOR_NOT_AVAILABLE.code,
      `The list of ${kind}s is incomplete: ${problem}`,
    )
  const gap = ({ partitionIndex }: Leader, problem: string): Error =>
    incomplete(`${partitionKey(topic, partitionIndex)} ${problem}`)
  /** Resolves to undefined if the broker leaves the cluster, whose other brokers then take over. */
  const askBroker = async (nodeId: number): Promise<T[] | Error | undefined> => {
    const attempt = async (): Promise<T[] | undefined> =>
      cluster.brokers.has(nodeId) ? await ask(nodeId) : undefined
    try {
      return await cluster.retrying(`broker ${nodeId}`, attempt, rest())
    } catch (error) {
      if (!(error instanceof KafkaClientError) && !mayPass(error)) throw error
      return asError(error)
    }
  }

  let leaders = await findLeaders(cluster, topic, options)
  for (let round = 1; ; round++) {
    const offline = leaders.find(({ leaderId }) => !cluster.brokers.has(leaderId))
    const results = await Promise.all(Array.from(cluster.brokers.keys(), askBroker))
    const lists = results.filter((result) => result !== undefined)
    if (lists.length < results.length) {
      if (round >= ROUNDS) return [...lists, incomplete('brokers keep leaving. Try again.')]
      leaders = await findLeaders(cluster, topic, rest())
      continue
    }
    if (offline !== undefined)
      return [...lists, gap(offline, 'has no leader. Start the brokers that have its replicas.')]
    if (leaders.length === 0 || lists.some((list) => list instanceof Error)) return lists
    const before = new Map(
      leaders.map(({ partitionIndex, leaderId }) => [partitionIndex, leaderId]),
    )
    leaders = await findLeaders(cluster, topic, rest())
    const moved = leaders.find(
      ({ partitionIndex, leaderId }) => before.get(partitionIndex) !== leaderId,
    )
    if (moved === undefined) return lists
    if (round === ROUNDS) return [...lists, gap(moved, 'keeps changing its leader. Try again.')]
  }
}

/** Also refreshes the brokers. Empty if the topic does not exist or is hidden. */
async function findLeaders(
  cluster: Cluster,
  topic: string,
  options: OperationOptions,
): Promise<readonly Leader[]> {
  // Asking for a hidden topic by name would be logged as a denied access.
  const names = cluster.lastKnown(topic) === undefined ? null : [topic]
  const { topics } = await cluster.retrying(
    'the list of brokers',
    async () => await cluster.refresh(names),
    options,
  )
  return topics.find(({ name }) => name === topic)?.partitions ?? []
}
