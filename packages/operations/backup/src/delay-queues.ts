import { KafkaClientError, offsetsFor } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { DELAY_STATE_TOPIC, queueOf } from '@samsa/config'
import type { QueueProgress } from '@samsa/config'
import { BackupError } from './backup-error.ts'
import { fetchCommitted } from './partition-requests.ts'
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
  const offsetAt = async (end: 'earliest' | 'latest'): Promise<number> =>
    (await offsetsFor(cluster, DELAY_STATE_TOPIC, [0], end)).get(0) ?? 0
  const place = { topic: DELAY_STATE_TOPIC, partition: 0 }
  const endOffset = await offsetAt('latest')
  for (let offset = await offsetAt('earliest'); offset < endOffset;) {
    const { batches, nextOffset } = await fetchCommitted(cluster, place, offset, endOffset)
    if (nextOffset === offset)
      throw new BackupError(`The broker returns no records at offset ${offset}`)
    for (const { key, value } of batches.flatMap((batch) => [...batch.records()])) {
      if (value === null) progress.delete(String(key))
      else {
        const { startOffset, marks, outbox }: QueueProgress = JSON.parse(value.toString())
        progress.set(String(key), { startOffset, marks, outbox })
      }
    }
    offset = nextOffset
  }
  return progress
}
