import type { Cluster } from '@samsa/client'
import { endsWithin, sleep } from '@samsa/ports'
import { errorCodes, MetadataRequest, MetadataResponse } from '@samsa/protocol'

const METADATA = { request: MetadataRequest, response: MetadataResponse }
const WAIT_MS = 10_000
const POLL_MS = 20

/**
 * Brokers learn one by one that a topic was created or deleted, and the next request may go to any
 * of them. Resolves when all that respond know it, or after 10 seconds.
 */
export async function awaitTopic(cluster: Cluster, name: string, exists: boolean): Promise<void> {
  const { clock } = cluster.world
  const endMs = clock.monotonicMs() + WAIT_MS
  const awaitBroker = async (nodeId: number): Promise<void> => {
    while (clock.monotonicMs() < endMs) {
      const connection = await cluster.node(nodeId)
      const request = { topics: [{ name }], allowAutoTopicCreation: false }
      const [topic] = (await connection.call(METADATA, request)).topics
      if ((topic?.errorCode !== errorCodes.UNKNOWN_TOPIC_OR_PARTITION) === exists) return
      await sleep(clock, POLL_MS)
    }
  }
  const all = cluster.refresh([]).then(() => [...cluster.brokers.keys()].map(awaitBroker))
  await endsWithin(
    clock,
    WAIT_MS,
    all.then((waits) => Promise.allSettled(waits)).catch(() => {}),
  )
  cluster.forget(name)
}
