import { partitionKey } from '@samsa/client'
import type { TopicPartition } from '@samsa/client'
import { partitionName, present } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import { sourceTopics } from '../group/topic-setup.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import type { OffsetReset } from '../topology/plan.ts'
import type { Application } from './application.ts'
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts'
import type { ThreadContext } from './thread-context.ts'

export interface StartOffset extends TopicPartition {
  readonly offset: number
  /** Undefined if the offset was not committed. */
  readonly metadata: string | undefined
}

/** Followed by a topic, it names the first partition count in the offset of partition 0. */
const FIRST_COUNT = 'samsa.partitions:'

/** Lets `startOffsets` recognize the partitions that are added from now on. */
export async function notePartitionCounts(thread: ThreadContext): Promise<void> {
  const { app, clients } = thread
  const sources = app.plan.subtopologies.flatMap(sourcesOf)
  if (!sources.some((source) => (source.offsetReset ?? clients.offsetReset) === 'latest')) return
  for (const [topic, { length }] of await sourceTopics(clients.admin, app.plan))
    if (policyOf(thread, topic) === 'latest' && !app.firstPartitionCounts.has(topic))
      app.firstPartitionCounts.set(topic, length)
}

/** The metadata of processors, with the count that tells later instances what was added. */
export function withFirstCount(
  { firstPartitionCounts }: Application,
  { topic, partition }: TopicPartition,
  processors: ReadonlyMap<string, number>,
): ReadonlyMap<string, number> {
  const count = partition === 0 ? firstPartitionCounts.get(topic) : undefined
  return count === undefined ? processors : new Map(processors).set(FIRST_COUNT + topic, count)
}

export function isFirstCount(name: string): boolean {
  return name.startsWith(FIRST_COUNT)
}

/** Takes over the count of the instance that has first read a topic. */
async function recallFirstCount(thread: ThreadContext, topic: string): Promise<void> {
  if (policyOf(thread, topic) !== 'latest') return
  const [found] = (await thread.clients.committed([{ topic, partition: 0 }], false)).values()
  const count = decodeOffsetMetadata(found?.metadata ?? '').processors.get(FIRST_COUNT + topic)
  if (count !== undefined) thread.app.firstPartitionCounts.set(topic, count)
}

/**
 * Where a task continues: at the committed offsets, or where the reset policies of its sources say.
 */
export async function startOffsets(
  thread: ThreadContext,
  inputs: readonly TopicPartition[],
): Promise<StartOffset[]> {
  const committed = await thread.clients.committed(inputs, true)
  const starts = inputs.map(async ({ topic, partition }) => {
    const found = committed.get(partitionKey(topic, partition))
    if (found === undefined || partition === 0) await recallFirstCount(thread, topic)
    const isAdded = partition >= (thread.app.firstPartitionCounts.get(topic) ?? Infinity)
    return {
      topic,
      partition,
      offset: found?.offset ?? (await resetOffset(thread, { topic, partition }, isAdded)),
      metadata: found?.metadata ?? (await inheritedMetadata(thread, { topic, partition })),
    }
  })
  return await Promise.all(starts)
}

/**
 * The SQL server can put a repartition topic before stores that have state (ADR 0082). Their
 * processors have noted which windows are closed with the offsets of their earlier input.
 */
async function inheritedMetadata(
  { app, clients }: ThreadContext,
  input: TopicPartition,
): Promise<string | undefined> {
  const earlier = app.config.given['__earlier.inputs__'] as ReadonlyMap<string, string> | undefined
  const topic = earlier?.get(input.topic)
  if (topic === undefined) return undefined
  const [found] = (await clients.committed([{ ...input, topic }], false)).values()
  const { processors } = decodeOffsetMetadata(found?.metadata ?? '')
  return processors.size === 0
    ? undefined
    : encodeOffsetMetadata({ partitionTimeMs: -1, processors })
}

/**
 * The offset for a partition without a valid one. Throws a StreamsError if its policy is `none`.
 * All records of a partition that `isAdded` since the first start are new, so `latest` skips none.
 */
export async function resetOffset(
  thread: ThreadContext,
  input: TopicPartition,
  isAdded = false,
): Promise<number> {
  const { app, clients } = thread
  const key = partitionName(input)
  const policy = policyOf(thread, input.topic)
  if (policy === 'none')
    throw new StreamsError(
      `${key} has no valid committed offset, and its offset reset policy is none`,
    )
  const position =
    typeof policy === 'string'
      ? policy
      : { atOrAfterMs: Math.max(0, app.world.clock.nowMs() - policy.byDurationMs) }
  const wanted = isAdded && position === 'latest' ? 'earliest' : position
  const offset = (await clients.offsets([input], wanted)).get(key) ?? -1
  return offset >= 0
    ? offset
    : present((await clients.offsets([input], 'latest')).get(key), 'a partition has an end')
}

function policyOf({ app: { plan }, clients }: ThreadContext, topic: string): OffsetReset {
  // Other tasks may write to a repartition topic before its reader starts. None of these records
  // may be skipped.
  if (plan.repartitionTopics.has(topic)) return 'earliest'
  const source = plan.subtopologies.flatMap(sourcesOf).find((candidate) => reads(candidate, topic))
  return source?.offsetReset ?? clients.offsetReset
}
