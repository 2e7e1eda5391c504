import type { TopicPartitionOffset } from './consumer/offset-and-metadata.ts'
import { partitionName } from '@samsa/stdx'
import { shown } from './shown.ts'
import type { TopicPartition } from './topic-partition.ts'

/**
 * Throws a TypeError unless it is a list of topics with partition numbers. In JavaScript a misnamed
 * field would otherwise mean partition 0, or none.
 */
export function requirePartitions(call: string, places: readonly TopicPartition[]): void {
  const usage = `${call} needs a list of partitions, such as [{ topic: 'orders', partition: 0 }]`
  if (!Array.isArray(places)) throw new TypeError(`${usage}, not ${shown(places)}`)
  for (const place of places as readonly (TopicPartition | undefined)[]) {
    if (typeof place?.topic !== 'string')
      throw new TypeError(`${usage}, but a topic is ${shown(place?.topic)}`)
    if (!Number.isInteger(place.partition))
      throw new TypeError(`${usage}, but that of ${place.topic} is ${shown(place.partition)}`)
  }
}

/**
 * Like `requirePartitions`, and each needs an integer in `field`. Its default would delete or
 * repeat all records.
 */
export function requireOffsets<Field extends string>(
  call: string,
  places: readonly (TopicPartition & Readonly<Record<Field, number>>)[],
  field: Field,
): void {
  requirePartitions(call, places)
  const wrong = places.find((place) => !Number.isInteger(place[field]))
  if (wrong === undefined) return
  throw new TypeError(
    `${call} needs an integer in '${field}' for ${partitionName(wrong)}, not ${shown(wrong[field])}`,
  )
}

/** A commit may wait for earlier ones, while the program changes its objects. */
export function copyOffset(given: TopicPartitionOffset): TopicPartitionOffset {
  const { topic, partition, offset, leaderEpoch, metadata } = given
  return {
    topic,
    partition,
    offset,
    ...(leaderEpoch !== undefined && { leaderEpoch }),
    ...(metadata !== undefined && { metadata }),
  }
}
