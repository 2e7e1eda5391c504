import type { TopicPartition } from '@samsa/client'
import { queueOf } from '@samsa/config'
import type { Record } from '@samsa/protocol'
import { partitionKey, present } from '@samsa/stdx'
import { isSame, readBounds, readPairs } from './comparison.ts'
import type { OffsetRange, Pair, Sides } from './comparison.ts'
import { isDelivery, matchDeliveries } from './deliveries.ts'
import { describe } from './topics.ts'

export interface StrandedRecords extends TopicPartition {
  readonly records: readonly Record[]
  /** An open transaction at the source hides the records after these. */
  readonly isHeld?: true
}

/**
 * The source's committed records in these ranges that the target does not have at their offsets. A
 * delayed record that both have delivered can have any offset.
 */
export async function* readStranded(
  sides: Sides,
  ranges: readonly OffsetRange[],
): AsyncGenerator<StrandedRecords, void> {
  // A caller may be denied the name of a queue that does not exist.
  const listed = new Set((await sides.target.listTopics()).map(({ name }) => name))
  const names = new Set(ranges.map(({ topic }) => topic))
  const topics = await describe(sides.target, [...names])
  const existing = ranges.filter(({ topic, partition }) => topics.get(topic)?.partitions[partition])
  const theirBounds = await readBounds(sides.source, ranges)
  const ourBounds = await readBounds(sides.target, existing)
  for (const range of ranges) {
    const { topic, partition } = range
    const key = partitionKey(topic, partition)
    const { stableOffset } = present(theirBounds.get(key), 'each range has bounds')
    const own = ourBounds.get(key) ?? { startOffset: 0, stableOffset: 0 }
    const theirs = { ...range, endOffset: Math.min(range.endOffset, stableOffset) }
    const ours = {
      ...range,
      offset: Math.max(range.offset, own.startOffset),
      endOffset: Math.min(theirs.endOffset, own.stableOffset),
    }
    const isDelivered = listed.has(queueOf(topic))
      ? await matchDeliveries(sides, theirs, { ...ours, endOffset: own.stableOffset })
      : undefined
    const isHere = (pair: Pair, record: Record): boolean =>
      isDelivered !== undefined && isDelivery(record) ? isDelivered(record) : isSame(pair)
    for await (const pairs of readPairs(sides, theirs, ours)) {
      const records = pairs.flatMap((pair) =>
        pair.theirs === undefined || isHere(pair, pair.theirs) ? [] : pair.theirs,
      )
      if (records.length > 0) yield { topic, partition, records }
    }
    if (stableOffset < range.endOffset) yield { topic, partition, records: [], isHeld: true }
  }
}
