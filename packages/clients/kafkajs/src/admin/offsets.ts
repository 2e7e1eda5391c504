import { parsePartitionKey } from '@samsa/stdx'
import { mustBeText, mustName } from './checks.ts'
import {
  COMMITTED,
  mustBeIdle,
  fetchPartitions,
  placesOf,
  resolveSpecialOffsets,
} from './lookups.ts'
import type { FetchOffsetsPartition, SeekEntry } from './types.ts'
import { KafkaJSNonRetriableError } from '../errors/errors.ts'
import { givenNumber, isAbsent } from '../given-values.ts'
import type { AdminContext } from './context.ts'

export async function fetchOffsets(
  { ask, wire }: AdminContext,
  {
    groupId,
    topics: given,
    resolveOffsets = false,
  }: {
    readonly groupId: string
    readonly topics?: readonly string[]
    readonly resolveOffsets?: boolean
  },
): Promise<{ readonly topic: string; readonly partitions: FetchOffsetsPartition[] }[]> {
  mustName(groupId, 'groupId')
  if (!isAbsent(given) && !Array.isArray(given))
    throw new KafkaJSNonRetriableError('Expected topics array to be set')
  // An empty list also stands for all topics.
  const topics = isAbsent(given) || given.length === 0 ? undefined : given
  return await ask(async (admin) => {
    const requested =
      topics === undefined
        ? null
        : (
            await Promise.all(topics.map(async (topic) => await fetchPartitions(admin, topic)))
          ).flat()
    wire.special.clear()
    const offsets = (await admin.listConsumerGroupOffsets({ [groupId]: requested }))
      .one(groupId)
      .all()
    const places = requested ?? [...offsets.keys()].map((key) => parsePartitionKey(key))
    const found = places.map(({ topic, partition }) => {
      const key = `${topic}-${partition}`
      const committed = offsets.get(key) ?? null
      return {
        topic,
        partition,
        offset: committed?.offset ?? wire.special.get(key) ?? -1,
        metadata: committed?.metadata ?? null,
      }
    })
    const meant = resolveOffsets ? await resolveSpecialOffsets(admin, found) : found
    if (resolveOffsets && meant.length > 0) {
      // As in kafkajs, the resolved offsets are also committed.
      await mustBeIdle(admin, wire, groupId)
      const outcomes = await admin.alterConsumerGroupOffsets(
        groupId,
        meant.map(({ topic, partition, offset }) => ({ topic, partition, offset })),
      )
      outcomes.all()
    }
    const byTopic = Map.groupBy(meant, ({ topic }) => topic)
    return [...byTopic].map(([topic, partitions]) => ({
      topic,
      partitions: partitions.map(({ partition, offset, metadata }) => ({
        partition,
        offset: String(offset),
        metadata: metadata === '' ? null : metadata,
      })),
    }))
  })
}

export async function fetchTopicOffsets(
  { ask }: AdminContext,
  topic: string,
): Promise<(SeekEntry & { readonly high: string; readonly low: string })[]> {
  mustBeText(topic, 'topic')
  return await ask(async (admin) => {
    const places = await fetchPartitions(admin, topic)
    const high = (
      await admin.listOffsets(
        places.map((place) => ({ ...place, offset: 'latest' as const })),
        COMMITTED,
      )
    ).all()
    const low = (
      await admin.listOffsets(
        places.map((place) => ({ ...place, offset: 'earliest' as const })),
        COMMITTED,
      )
    ).all()
    return places.map(({ partition }) => {
      const end = String(high.get(`${topic}-${partition}`)?.offset ?? -1)
      return {
        partition,
        offset: end,
        high: end,
        low: String(low.get(`${topic}-${partition}`)?.offset ?? -1),
      }
    })
  })
}

export async function fetchTopicOffsetsByTimestamp(
  { ask }: AdminContext,
  topic: string,
  timestamp?: number | string,
): Promise<SeekEntry[]> {
  mustBeText(topic, 'topic')
  return await ask(async (admin) => {
    const places = await fetchPartitions(admin, topic)
    // The timestamps of messages are strings, and programs pass them unchanged.
    const given: unknown = timestamp
    const timestampMs = givenNumber('timestamp', given instanceof Date ? Number(given) : given, -2)
    const requested = timestampMs === undefined ? 'latest' : { atOrAfterMs: timestampMs }
    const found = (
      await admin.listOffsets(
        places.map((place) => ({ ...place, offset: requested })),
        COMMITTED,
      )
    ).all()
    // If no message has this timestamp or a later one, kafkajs returns the end offset.
    const ends = (
      await admin.listOffsets(
        places.map((place) => ({ ...place, offset: 'latest' as const })),
        COMMITTED,
      )
    ).all()
    return places.map(({ partition }) => {
      const key = `${topic}-${partition}`
      const offset = found.get(key)?.offset ?? -1
      return { partition, offset: String(offset >= 0 ? offset : (ends.get(key)?.offset ?? -1)) }
    })
  })
}

/**
 * As in kafkajs, the offsets -1 and -2 are committed unchanged. Consumers treat them as missing
 * offsets and start according to `fromBeginning`.
 */
export async function setOffsets(
  { ask, wire }: AdminContext,
  {
    groupId,
    topic,
    partitions,
  }: {
    readonly groupId: string
    readonly topic: string
    readonly partitions: readonly SeekEntry[]
  },
): Promise<void> {
  mustName(groupId, 'groupId')
  mustName(topic, 'topic')
  if (!Array.isArray(partitions) || partitions.length === 0)
    throw new KafkaJSNonRetriableError(`Invalid partitions`)
  const offsets = placesOf(topic, partitions)
  await ask(async (admin) => {
    await mustBeIdle(admin, wire, groupId)
    return (await admin.alterConsumerGroupOffsets(groupId, offsets)).all()
  })
}

export async function resetOffsets(
  { ask, wire }: AdminContext,
  {
    groupId,
    topic,
    earliest = false,
  }: {
    readonly groupId: string
    readonly topic: string
    readonly earliest?: boolean
  },
): Promise<void> {
  mustName(groupId, 'groupId')
  mustName(topic, 'topic')
  await ask(async (admin) => {
    const places = await fetchPartitions(admin, topic)
    await mustBeIdle(admin, wire, groupId)
    const offsets = places.map((place) => ({ ...place, offset: earliest ? -2 : -1 }))
    return (await admin.alterConsumerGroupOffsets(groupId, offsets)).all()
  })
}
