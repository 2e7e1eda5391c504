import type { Admin as NativeAdmin, TopicPartition, TopicPartitionOffset } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { AdminWire } from '../wire/admin-wire.ts'
import { KafkaJSNonRetriableError, KafkaJSTimeout } from '../errors/errors.ts'
import { givenNumber, givenOffset, partitionNumber } from '../given-values.ts'
import { describeGroups } from './group-description.ts'
import { clock } from '../world.ts'

/** For kafkajs's admin a partition ends before its first open transaction. */
export const COMMITTED = { isolationLevel: 'read_committed' } as const

const BROKER_TIMEOUT_MS = 5000

/** How long the broker may take for a request. It does not limit the retries. */
export function timeoutOf(timeout: unknown): { readonly timeoutMs: number } {
  return { timeoutMs: givenNumber('timeout', timeout) ?? BROKER_TIMEOUT_MS }
}

/** Parses partitions with offsets. Numbers may be strings. */
export function placesOf(
  topic: string,
  partitions: readonly { readonly partition: unknown; readonly offset: unknown }[],
): TopicPartitionOffset[] {
  return partitions.map(({ partition, offset }) => ({
    topic,
    partition: partitionNumber(partition),
    offset: givenOffset(offset),
  }))
}

export async function fetchPartitions(
  admin: NativeAdmin,
  topic: string,
): Promise<TopicPartition[]> {
  const { partitions } = (await admin.describeTopics([topic])).one(topic)
  return partitions.map(({ partition }) => ({ topic, partition }))
}

/** Throws if the group has members, because they would overwrite the offsets. */
export async function mustBeIdle(
  admin: NativeAdmin,
  wire: AdminWire,
  groupId: string,
): Promise<void> {
  const [group] = await describeGroups(admin, wire, [groupId])
  if (group !== undefined && group.members.length > 0) {
    throw new KafkaJSNonRetriableError(
      `The consumer group must have no running instances, current state: ${group.state}`,
    )
  }
}

/** Replaces the offsets -1 (end) and -2 (beginning) by the real offsets. */
export async function resolveSpecialOffsets<
  Place extends TopicPartition & { readonly offset: number },
>(admin: NativeAdmin, places: readonly Place[]): Promise<Place[]> {
  const special = places.filter(({ offset }) => offset < 0)
  const queries = special.map(({ topic, partition, offset }) => ({
    topic,
    partition,
    offset: offset === -2 ? ('earliest' as const) : ('latest' as const),
  }))
  const found =
    queries.length === 0 ? undefined : (await admin.listOffsets(queries, COMMITTED)).all()
  return places.map((place) => ({
    ...place,
    offset: found?.get(`${place.topic}-${place.partition}`)?.offset ?? place.offset,
  }))
}

const LEADERS_MS = 10_000
const LEADERS_INTERVAL_MS = 100

/**
 * Waits until every partition of the new topics has a leader, so that the program can send records
 * at once.
 */
export async function awaitLeaders(
  admin: NativeAdmin,
  topics: readonly string[],
  timeoutMs = LEADERS_MS,
): Promise<void> {
  const untilMs = clock.monotonicMs() + timeoutMs
  for (;;) {
    const described = await admin.describeTopics(topics)
    const isLed = topics.every((topic) => {
      const found = described.get(topic)
      return (
        found !== undefined &&
        !(found instanceof Error) &&
        found.partitions.every(({ leaderId }) => leaderId >= 0)
      )
    })
    if (isLed) return
    if (clock.monotonicMs() >= untilMs)
      throw new KafkaJSTimeout('Timed out while waiting for topic leaders')
    await sleep(clock, LEADERS_INTERVAL_MS)
  }
}
