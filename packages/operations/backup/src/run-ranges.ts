import type { Admin, AdminOptions, TopicPartition } from '@samsa/client'
import { partitionName } from '@samsa/stdx'
import { findConnectTopics, findState, INVENTORY } from '@samsa/stdx/inventory'
import type { OffsetRange } from './topic-info.ts'

/** The offsets that a run saves of a partition. */
export interface RunRange extends OffsetRange {
  /**
   * The high watermark a moment before any `endOffset` was read. So a transaction with a marker
   * below it has all its records below the end offsets, in all partitions.
   */
  readonly commitsEndOffset: number
}

/** By the name of the partition; an error for one whose leader does not respond in time. */
export async function fetchRunRanges(
  admin: Admin,
  places: readonly TopicPartition[],
  options: AdminOptions,
): Promise<Map<string, RunRange | Error>> {
  const ranges = new Map<string, RunRange | Error>()
  const list = async (offset: 'earliest' | 'latest', some = places) => {
    const available = some.filter((place) => !ranges.has(partitionName(place)))
    const outcomes = await admin.listOffsets(
      available.map((place) => ({ ...place, offset })),
      options,
    )
    for (const [name, error] of outcomes.errors()) ranges.set(name, error)
    return outcomes
  }
  const starts = await list('earliest')
  const commitsEnds = await list('latest')
  for (const some of withSourceOffsetsFirst(places)) {
    const ends = await list('latest', some)
    for (const name of ends.keys().filter((key) => !ranges.has(key))) {
      ranges.set(name, {
        startOffset: starts.one(name).offset,
        commitsEndOffset: commitsEnds.one(name).offset,
        endOffset: ends.one(name).offset,
      })
    }
  }
  return ranges
}

/** A source connector whose offset is ahead of the saved records would never send those again. */
function withSourceOffsetsFirst(places: readonly TopicPartition[]): TopicPartition[][] {
  const topics = [...new Set(places.map(({ topic }) => topic))]
  const declared = [...INVENTORY, ...findConnectTopics(topics).flat()]
  const first = new Set(
    topics.filter((topic) => findState('Topic', topic, declared)?.role === 'sourceOffsets'),
  )
  return [true, false]
    .map((isFirst) => places.filter(({ topic }) => first.has(topic) === isFirst))
    .filter((some) => some.length > 0)
}
