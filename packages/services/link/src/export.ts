import type { TopicPartition } from '@samsa/client'
import type { Record } from '@samsa/protocol'
import { partitionKey, present } from '@samsa/stdx'
import { isSame, readBounds, readPairs } from './comparison.ts'
import type { Sides } from './comparison.ts'
import type { OffsetRange } from './stranded.ts'
import { describe } from './topics.ts'

export interface StrandedRecords extends TopicPartition {
  readonly records: readonly Record[]
  /** An open transaction at the source hides the records after these. */
  readonly isHeld?: true
}

/** The source's committed records in these ranges that the target does not have at their offsets. */
export async function* readStranded(
  sides: Sides,
  ranges: readonly OffsetRange[],
): AsyncGenerator<StrandedRecords, void> {
  const topics = await describe(sides.target, [...new Set(ranges.map(({ topic }) => topic))])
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
    for await (const pairs of readPairs(sides, theirs, ours)) {
      const records = pairs.flatMap((pair) => (isSame(pair) ? [] : (pair.theirs ?? [])))
      if (records.length > 0) yield { topic, partition, records }
    }
    if (stableOffset < range.endOffset) yield { topic, partition, records: [], isHeld: true }
  }
}
