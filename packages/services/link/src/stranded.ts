// Records that only the source has after a cutover.
import type { Admin, TopicDescription } from '@samsa/client'
import { copiedOffsets, queueOf } from '@samsa/config'
import { counted, isInternalTopic, parsePartitionKey, partitionKey, sum, sumOf } from '@samsa/stdx'
import { readBounds, readRange } from './comparison.ts'
import type { OffsetRange } from './comparison.ts'
import { isDelivery } from './deliveries.ts'
import { hasCutOver, isOver, isReserved, isSelected } from './round.ts'
import type { Round } from './round.ts'
import { describe, endOffsets, isSourceOf } from './topics.ts'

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
export class StrandedReporter {
  /** By topic id and partition, the offset before which the source has only made deliveries. */
  readonly #delivered = new Map<string, number>()

  async report(round: Round): Promise<void> {
    if (!hasCutOver(round)) return
    const all = await strandedRanges(round, round.source)
    const ranges = await this.#withoutDeliveries(round, all)
    for (const [topic, own] of Map.groupBy(ranges, (range) => range.topic)) {
      const mirror = round.mirrors.get(topic)
      if (mirror === undefined && isReserved(round, 'TOPIC', topic)) continue
      const count = countOffsets(own)
      round.note(`${describeStranded(round, topic, count)} samsa link export prints their records.`)
    }
  }

  /** What the source delivers from a queue that was copied in full, this cluster delivers too. */
  async #withoutDeliveries(round: Round, ranges: readonly OffsetRange[]): Promise<OffsetRange[]> {
    const queueNames = new Set(ranges.map(({ topic }) => queueOf(topic)))
    const promoted = [...queueNames].filter((name) => round.mirrors.get(name)?.state === 'promoted')
    const queues = await describe(round.source, promoted)
    const ends = await endOffsets(round.source, queues.values())
    const others: OffsetRange[] = []
    for (const range of ranges) {
      const { topic, partition } = range
      const queue = queues.get(queueOf(topic))
      const end = ends.get(partitionKey(queueOf(topic), partition)) ?? Infinity
      const isCopied = queue !== undefined && end <= (copiedOf(round, queue, ends)[partition] ?? 0)
      const id = `${queue?.topicId} ${partition}`
      const offset = isCopied ? await this.#skipDeliveries(round.source, id, range) : range.offset
      if (offset < range.endOffset) others.push({ ...range, offset })
    }
    return others
  }

  /** Returns the offset of the first other record. */
  async #skipDeliveries(source: Admin, id: string, range: OffsetRange): Promise<number> {
    let offset = Math.max(range.offset, this.#delivered.get(id) ?? 0)
    const [bounds] = (await readBounds(source, [range])).values()
    const endOffset = Math.min(range.endOffset, bounds?.stableOffset ?? 0)
    for await (const records of readRange(source, { ...range, offset, endOffset })) {
      const other = records.findIndex((record) => !isDelivery(record))
      const last = other < 0 ? records.at(-1) : records[other - 1]
      if (last !== undefined) offset = last.offset + 1
      if (other >= 0) break
    }
    this.#delivered.set(id, offset)
    return offset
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
function countOffsets(ranges: readonly OffsetRange[]): string {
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
export function copiedOf(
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
