// Records that only the source has after a cutover.
import type { Admin, PartitionRange, TopicDescription } from '@samsa/client'
import { copiedOffsets } from '@samsa/config'
import { counted, isInternalTopic, parsePartitionKey, partitionKey, sum, sumOf } from '@samsa/stdx'
import { hasCutOver, isOver, isReserved, isSelected } from './round.ts'
import type { Round } from './round.ts'
import { describe, endOffsets, isSourceOf } from './topics.ts'

export type OffsetRange = PartitionRange & { readonly offset: number }

/** A link as it is stored. */
export type StoredLink = Pick<Round, 'link' | 'settings' | 'stored' | 'mirrors'>

/**
 * The source's offsets beyond those that are known to be copied: in promoted topics, and once the
 * link is over, in the topics that it would have mirrored. `isWhole` takes none as copied.
 */
export async function strandedRanges(
  link: StoredLink,
  source: Admin,
  isWhole = false,
): Promise<OffsetRange[]> {
  const topics = await describe(source, await leftTopics(link, source))
  const copied = new Map<string, readonly number[]>()
  const ends = await endOffsets(source, topics.values())
  for (const [name, topic] of topics) copied.set(name, isWhole ? [] : copiedOf(link, topic, ends))
  const beyond = [...ends]
    .map(([key, endOffset]) => {
      const { topic, partition } = parsePartitionKey(key)
      return { key, topic, partition, offset: copied.get(topic)?.[partition] ?? 0, endOffset }
    })
    .filter(({ offset, endOffset }) => offset < endOffset)
  const starts = await source.listOffsets(
    beyond.map(({ topic, partition }) => ({ topic, partition, offset: 'earliest' })),
  )
  return beyond
    .map(({ key, ...range }) => ({
      ...range,
      offset: Math.max(range.offset, starts.one(key).offset),
    }))
    .filter(({ offset, endOffset }) => offset < endOffset)
}

/** Reports producers that have stayed at the source, and what a failover has left there. */
export async function reportStranded(round: Round): Promise<void> {
  if (!hasCutOver(round)) return
  const ranges = await strandedRanges(round, round.source)
  for (const [topic, own] of Map.groupBy(ranges, (range) => range.topic)) {
    const mirror = round.mirrors.get(topic)
    if (mirror === undefined && isReserved(round, 'TOPIC', topic)) continue
    const count = countOffsets(own)
    round.note(`${describeStranded(round, topic, count)} samsa link export prints their records.`)
  }
}

function describeStranded({ mirrors, stored }: Round, topic: string, count: string): string {
  const mirror = mirrors.get(topic)
  const isUnrecorded = mirror !== undefined && copiedOffsets(stored, topic).length === 0
  if (isUnrecorded)
    return `The end of the copy of ${topic} was not recorded, so this cluster may lack some of the source's ${count}.`
  return mirror?.sourceEndSum === undefined
    ? `The source has up to ${count} in ${topic} that this cluster lacks.`
    : `The source has got ${count} in ${topic} since its promotion. They are not here.`
}

/** `7 offsets` */
export function countOffsets(ranges: readonly OffsetRange[]): string {
  const count = sumOf(ranges, ({ offset, endOffset }) => endOffset - offset)
  return counted(count, 'offset')
}

async function leftTopics(stored: StoredLink, source: Admin): Promise<string[]> {
  const { link, settings, mirrors } = stored
  const promoted = [...mirrors]
    .filter(([, mirror]) => mirror.link === link && mirror.state === 'promoted')
    .map(([name]) => name)
  if (!isOver(stored)) return promoted
  const unmirrored = (await source.listTopics())
    .map(({ name }) => name)
    .filter((name) => !mirrors.has(name) && !isInternalTopic(name))
    .filter((name) => isSelected(name, settings.topics, settings.excludedTopics))
  return [...promoted, ...unmirrored]
}

/** Nothing is copied of a topic that the source has created again. */
function copiedOf(
  { mirrors, stored }: StoredLink,
  topic: TopicDescription,
  ends: ReadonlyMap<string, number>,
): number[] {
  const mirror = mirrors.get(topic.name)
  if (mirror === undefined || !isSourceOf(mirror, topic)) return []
  const recorded = copiedOffsets(stored, topic.name)
  if (recorded.length > 0) return recorded
  // A promotion by an older Samsa has only recorded their sum.
  const own = topic.partitions.map((_, at) => ends.get(partitionKey(topic.name, at)) ?? 0)
  return sum(own) === mirror.sourceEndSum ? own : []
}
