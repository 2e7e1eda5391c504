import type {
  Admin,
  GroupOffsets,
  OffsetSpec,
  TopicDescription,
  TopicPartition,
} from '@samsa/client'
import { javaHashCode, partitionKey, partitionName } from '@samsa/stdx'
import { asJavaError, javaFuture, runtimeException } from '../cluster/kafka-error.ts'
import { hashOrder } from '../java/hash-order.ts'
import { illegalArgument } from '../java/java-error.ts'
import { javaSplit } from '../java/split.ts'

/** The part of a group tool that requests for offsets need. */
export interface OffsetQuestion {
  readonly admin: Admin
  readonly timeoutMs: number
}

/** Offsets by partition key. Throws Java's RuntimeException around an ExecutionException. */
export async function lookUpOffsets(
  { admin, timeoutMs }: OffsetQuestion,
  partitions: readonly TopicPartition[],
  offset: OffsetSpec,
): Promise<ReadonlyMap<string, number>> {
  if (partitions.length === 0) return new Map()
  const found = await wrapped(
    admin
      .listOffsets(
        partitions.map(({ topic, partition }) => ({ topic, partition, offset })),
        { timeoutMs },
      )
      .then((outcomes) => outcomes.all()),
  )
  return new Map([...found].map(([key, info]) => [key, info.offset]))
}

export async function committedOffsets(
  { admin, timeoutMs }: OffsetQuestion,
  groupId: string,
): Promise<GroupOffsets> {
  return await wrapped(
    admin
      .listConsumerGroupOffsets({ [groupId]: null }, { timeoutMs })
      .then((outcomes) => outcomes.one(groupId)),
  )
}

/** Undefined if the partition has no committed offset, or an error. */
export function committedAt(offsets: Pick<GroupOffsets, 'get'>, partition: TopicPartition) {
  const outcome = offsets.get(partitionName(partition))
  return outcome === null || outcome instanceof Error ? undefined : outcome
}

export async function describedTopics(
  { admin, timeoutMs }: OffsetQuestion,
  topics: Iterable<string>,
): Promise<TopicDescription[]> {
  const names = [...new Set(topics)]
  if (names.length === 0) return []
  const described = await admin
    .describeTopics(names, { timeoutMs })
    .then((outcomes) => outcomes.all())
  return hashOrder(described.values(), (topic) => javaHashCode(topic.name), names.length)
}

/** The partitions that have no leader. */
export async function withoutLeader(
  question: OffsetQuestion,
  partitions: readonly TopicPartition[],
): Promise<ReadonlySet<string>> {
  const topics = await wrapped(
    describedTopics(
      question,
      partitions.map((partition) => partition.topic),
    ),
  )
  const leaderless = topics.flatMap((topic) =>
    topic.partitions
      .filter((partition) => partition.leaderId < 0)
      .map((partition) => partitionKey(topic.name, partition.partition)),
  )
  const wanted = new Set(partitions.map(partitionName))
  return new Set(leaderless.filter((key) => wanted.has(key)))
}

/** `topic:0,1,2` */
export function partitionsOfArgument(text: string): TopicPartition[] {
  const parts = javaSplit(text, ':')
  const [topic, list] = parts
  if (parts.length !== 2 || topic === undefined || list === undefined)
    throw illegalArgument(`Invalid topic arg '${text}', expected topic name and partitions`)
  return list.split(',').map((part) => {
    if (!/^[+-]?\d+$/.test(part))
      throw illegalArgument(`Invalid partition '${part}' specified in topic arg '${text}''`)
    return { topic, partition: Number(part) }
  })
}

/** A value of `--topic`: `topic` or `topic:0,1`. */
export async function partitionsOfTopics(
  question: OffsetQuestion,
  topics: readonly string[],
): Promise<TopicPartition[]> {
  const named = topics.filter((topic) => topic.includes(':')).flatMap(partitionsOfArgument)
  const whole = await describedTopics(
    question,
    topics.filter((topic) => !topic.includes(':')),
  )
  return [
    ...named,
    ...whole.flatMap((topic) =>
      topic.partitions.map(({ partition }) => ({ topic: topic.name, partition })),
    ),
  ]
}

/** Throws the error of a future as Java's code does. */
export async function wrapped<T>(promise: Promise<T>): Promise<T> {
  try {
    return await javaFuture(promise)
  } catch (error) {
    throw runtimeException(asJavaError(error))
  }
}
