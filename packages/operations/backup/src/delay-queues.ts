import { KafkaClientError } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { DELAY_STATE_TOPIC, queueOf } from '@samsa/config'
import type { QueueProgress } from '@samsa/config'
import { readCommitted } from './partition-requests.ts'
import type { Configs } from './topic-info.ts'

/** For a queue of delayed records: the topic to which they are delivered. */
export function deliveryTopicOf({
  name,
  configs,
}: {
  readonly name: string
  readonly configs: Configs
}): string | undefined {
  const isKept = configs['retention.ms'] === '-1'
  const isStamped = configs['message.timestamp.type'] === 'LogAppendTime'
  const topic = name.slice(0, -queueOf('').length)
  return isKept && isStamped && queueOf(topic) === name ? topic : undefined
}

/** The progress of all queues, by `QUEUE_ID/PARTITION`. */
export async function readQueueProgress(cluster: Cluster): Promise<Map<string, QueueProgress>> {
  const progress = new Map<string, QueueProgress>()
  try {
    await cluster.topic(DELAY_STATE_TOPIC)
  } catch (error) {
    if (KafkaClientError.is(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return progress
    throw error
  }
  for await (const batches of readCommitted(cluster, { topic: DELAY_STATE_TOPIC, partition: 0 })) {
    for (const { key, value } of batches.flatMap((batch) => [...batch.records()])) {
      if (value === null) progress.delete(String(key))
      else {
        const { startOffset, marks, outbox }: QueueProgress = JSON.parse(value.toString())
        progress.set(String(key), { startOffset, marks, outbox })
      }
    }
  }
  return progress
}
