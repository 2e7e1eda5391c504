import { KafkaClientError, parsePartitionKey, partitionKey } from '@samsa/client'
import type { Admin, Consumer, TopicPartition } from '@samsa/client'
import { recordsIn } from '@samsa/service-kit/cluster'
import type { RecordRange } from '@samsa/service-kit/cluster'
import { checkpointFormat } from './records.ts'
import type { Checkpoint } from './records.ts'

export type Span = RecordRange

export interface GroupOffset extends TopicPartition {
  readonly offset: number
  readonly metadata: string
}

/** The number of partitions of those topics that exist. */
export async function partitionCounts(
  admin: Admin,
  topics: readonly string[],
): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  for (const [topic, outcome] of topics.length === 0 ? [] : await admin.describeTopics(topics)) {
    if (!(outcome instanceof Error)) counts.set(topic, outcome.partitions.length)
    else if (!KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION')) throw outcome
  }
  return counts
}

/**
 * What each partition of a topic holds up to its last stable offset, or its high watermark. Empty
 * if the topic does not exist.
 */
export async function fetchSpans(
  admin: Admin,
  topic: string,
  isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_committed',
): Promise<Span[]> {
  const partitions = Array.from(
    { length: (await partitionCounts(admin, [topic])).get(topic) ?? 0 },
    (_, partition) => ({
      topic,
      partition,
    }),
  )
  if (partitions.length === 0) return []
  const list = (offset: 'earliest' | 'latest') =>
    admin.listOffsets(
      partitions.map((partition) => ({ ...partition, offset })),
      { isolationLevel },
    )
  const [starts, ends] = await Promise.all([list('earliest'), list('latest')])
  return partitions.map(({ partition }) => {
    const key = partitionKey(topic, partition)
    return { topic, partition, start: starts.one(key).offset, end: ends.one(key).offset }
  })
}

/** The committed offsets of a group by `partitionKey`. */
export async function groupOffsets(admin: Admin, group: string): Promise<Map<string, GroupOffset>> {
  const offsets = new Map<string, GroupOffset>()
  for (const [key, committed] of (await admin.listConsumerGroupOffsets({ [group]: null }))
    .one(group)
    .all())
    if (committed !== null)
      offsets.set(key, {
        ...parsePartitionKey(key),
        offset: committed.offset,
        metadata: committed.metadata,
      })
  return offsets
}

/** The last checkpoints of these groups, by group and `partitionKey`. */
export async function readCheckpoints(
  admin: Admin,
  consumer: Consumer,
  topic: string,
  groups: readonly string[],
): Promise<Map<string, Map<string, Checkpoint>>> {
  const byGroup = new Map(groups.map((group) => [group, new Map<string, Checkpoint>()]))
  for await (const record of recordsIn(consumer, (await fetchSpans(admin, topic))[0])) {
    const checkpoint = checkpointFormat.decode(record)
    if (checkpoint !== undefined)
      byGroup
        .get(checkpoint.group)
        ?.set(partitionKey(checkpoint.topic, checkpoint.partition), checkpoint)
  }
  return byGroup
}
