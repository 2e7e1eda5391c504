import { KafkaClientError, parsePartitionKey, partitionKey } from '@samsa/client'
import type { Admin, Consumer, ConsumerRecord, TopicPartition } from '@samsa/client'
import { checkpointFormat } from './records.ts'
import type { Checkpoint } from './records.ts'

/** The offsets of a partition from `start` up to, but without, `end`. */
export interface Span extends TopicPartition {
  readonly start: number
  readonly end: number
}

export interface GroupOffset extends TopicPartition {
  readonly offset: number
  readonly metadata: string
}

const MAX_EMPTY_POLLS = 30

/** The number of partitions of those topics that exist. */
export async function partitionCounts(admin: Admin, topics: readonly string[]): Promise<Map<string, number>> {
  const counts = new Map<string, number>()
  for (const [topic, outcome] of topics.length === 0 ? [] : await admin.describeTopics(topics)) {
    if (!(outcome instanceof Error)) counts.set(topic, outcome.partitions.length)
    else if (!KafkaClientError.is(outcome, 'UNKNOWN_TOPIC_OR_PARTITION')) throw outcome
  }
  return counts
}

/** What each partition of a topic holds up to its last stable offset, or its high watermark. Empty if the topic does not exist. */
export async function spansOf(
  admin: Admin,
  topic: string,
  isolationLevel: 'read_committed' | 'read_uncommitted' = 'read_committed',
): Promise<Span[]> {
  const partitions = Array.from({ length: (await partitionCounts(admin, [topic])).get(topic) ?? 0 }, (_, partition) => ({
    topic,
    partition,
  }))
  if (partitions.length === 0) return []
  const list = (offset: 'earliest' | 'latest') =>
    admin.listOffsets(
      partitions.map((each) => ({ ...each, offset })),
      { isolationLevel },
    )
  const [starts, ends] = await Promise.all([list('earliest'), list('latest')])
  return partitions.map(({ partition }) => {
    const key = partitionKey(topic, partition)
    return { topic, partition, start: starts.one(key).offset, end: ends.one(key).offset }
  })
}

/** Replaces the consumer's assignment. Throws if no record arrives for half a minute. */
export async function* recordsIn(consumer: Consumer, span: Span | undefined): AsyncGenerator<ConsumerRecord, undefined> {
  if (span === undefined || span.start >= span.end) return
  const { topic, partition, start, end } = span
  consumer.assign([{ topic, partition }])
  consumer.seek(span, start)
  for (let emptyPolls = 0; (await consumer.position(span)) < end;) {
    const records = await consumer.poll({ timeoutMs: 1000 })
    emptyPolls = records.isEmpty ? emptyPolls + 1 : 0
    if (emptyPolls > MAX_EMPTY_POLLS) throw new Error(`Timed out reading ${partitionKey(topic, partition)} up to offset ${end}`)
    for (const record of records) if (record.offset < end) yield record
  }
}

/** The committed offsets of a group by `partitionKey`. */
export async function groupOffsets(admin: Admin, group: string): Promise<Map<string, GroupOffset>> {
  const offsets = new Map<string, GroupOffset>()
  for (const [key, committed] of (await admin.listConsumerGroupOffsets({ [group]: null })).one(group).all())
    if (committed !== null) offsets.set(key, { ...parsePartitionKey(key), offset: committed.offset, metadata: committed.metadata })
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
  for await (const record of recordsIn(consumer, (await spansOf(admin, topic))[0])) {
    const checkpoint = checkpointFormat.decode(record)
    if (checkpoint !== undefined) byGroup.get(checkpoint.group)?.set(partitionKey(checkpoint.topic, checkpoint.partition), checkpoint)
  }
  return byGroup
}
