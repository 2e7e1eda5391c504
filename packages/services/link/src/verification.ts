// Reads mirrors and their sources, and finds records that a consumer would see on one side only.
import { hash } from 'node:crypto'
import { KafkaClientError } from '@samsa/client'
import type { TopicPartition } from '@samsa/client'
import type { Record } from '@samsa/protocol'
import { chunksOf, counted, partitionKey, present, sumOf } from '@samsa/stdx'
import { isSame, readBounds, readPairs, readRange } from './comparison.ts'
import type { Bounds, Sides } from './comparison.ts'
import type { MirrorView } from './links.ts'
import { describeConfigs } from './topic-configs.ts'
import { describe, isSourceOf } from './topics.ts'

export interface Verification {
  /** The records that are the same on both sides. */
  records: number
  /** The offsets that the source had beyond the mirrors' ends. */
  lag: number
  /** A sentence for each. */
  readonly differences: string[]
}

/** Called with the offsets that are done, and all that are to be compared. */
export type VerificationProgress = (done: number, total: number) => void

interface Work extends TopicPartition {
  readonly isCompacted: boolean
  readonly theirs: Bounds
  readonly ours: Bounds
}

const PARTITIONS_AT_ONCE = 8
/** Retention can delete the start of a log while it is read. */
const ATTEMPTS = 3

/** Compares the committed records at the offsets that both sides have. */
export async function verifyMirrors(
  sides: Sides,
  mirrors: readonly MirrorView[],
  progress: VerificationProgress,
): Promise<Verification> {
  const result: Verification = { records: 0, lag: 0, differences: [] }
  const places = await commonPartitions(sides, mirrors, result.differences)
  const works = await plan(sides, places)
  const total = sumOf(works, sizeOf)
  let done = 0
  const verify = async (work: Work, attempt = 1): Promise<void> => {
    let own = 0
    const advance = (offsets: number): void => {
      progress(Math.min(total, (done += offsets - own)), total)
      own = offsets
    }
    try {
      const { records, differences } = await compare(sides, work, advance)
      advance(sizeOf(work))
      result.records += records
      result.lag += Math.max(0, work.theirs.endOffset - work.ours.endOffset)
      for (const text of differences)
        result.differences.push(`${partitionKey(work.topic, work.partition)}: ${text}`)
    } catch (error) {
      if (attempt === ATTEMPTS || !KafkaClientError.is(error, 'OFFSET_OUT_OF_RANGE')) throw error
      advance(0)
      for (const again of await plan(sides, [work])) await verify(again, attempt + 1)
    }
  }
  for (const some of chunksOf(works, PARTITIONS_AT_ONCE))
    await Promise.all(some.map((work) => verify(work)))
  result.differences.sort()
  return result
}

async function commonPartitions(
  { source }: Sides,
  mirrors: readonly MirrorView[],
  differences: string[],
): Promise<TopicPartition[]> {
  const topics = await describe(
    source,
    mirrors.map(({ topic }) => topic),
  )
  return mirrors.flatMap((mirror) => {
    const { topic, partitions } = mirror
    const theirs = topics.get(topic)
    if (theirs === undefined || !isSourceOf(mirror, theirs)) {
      differences.push(`${topic}: The source has deleted this topic, or created it again.`)
      return []
    }
    const count = theirs.partitions.length
    if (count !== partitions.length)
      differences.push(
        `${topic}: It has ${counted(partitions.length, 'partition')} here, and ${count} at the source.`,
      )
    return partitions.slice(0, count).map((_, partition) => ({ topic, partition }))
  })
}

async function plan({ source, target }: Sides, places: readonly TopicPartition[]): Promise<Work[]> {
  const configs = await describeConfigs(target, [...new Set(places.map(({ topic }) => topic))])
  const theirs = await readBounds(source, places)
  const ours = await readBounds(target, places)
  return places.map(({ topic, partition }) => {
    const [key, entries = []] = [partitionKey(topic, partition), configs.get(topic)]
    if (entries instanceof Error) throw entries
    const policy = entries.find(({ name }) => name === 'cleanup.policy')?.value ?? ''
    return {
      topic,
      partition,
      isCompacted: policy.includes('compact'),
      theirs: present(theirs.get(key), 'each place has bounds'),
      ours: present(ours.get(key), 'each place has bounds'),
    }
  })
}

function rangeOf({ topic, partition, theirs, ours }: Work) {
  const offset = Math.max(theirs.startOffset, ours.startOffset)
  const endOffset = Math.max(offset, Math.min(theirs.stableOffset, ours.stableOffset))
  return { topic, partition, offset, endOffset }
}

function sizeOf(work: Work): number {
  const { offset, endOffset } = rangeOf(work)
  return endOffset - offset
}

type Kind = 'only at the source' | 'only here' | 'different'

async function compare(
  sides: Sides,
  work: Work,
  advance: (offsets: number) => void,
): Promise<Pick<Verification, 'records' | 'differences'>> {
  const range = rangeOf(work)
  const found = new Map<Kind, { count: number; firstOffset: number }>()
  const add = (kind: Kind, offset: number): void => {
    const { count, firstOffset } = found.get(kind) ?? { count: 0, firstOffset: offset }
    found.set(kind, { count: count + 1, firstOffset: Math.min(firstOffset, offset) })
  }
  // Each side compacts at its own times. A later record of the key explains what one side lacks.
  const unexplained = new Map<string, [Kind, offset: number]>()
  let records = 0
  for await (const pairs of readPairs(sides, range, range)) {
    let offset = range.offset
    for (const pair of pairs) {
      const record = present(pair.theirs ?? pair.ours, 'a pair has a record')
      const kind = pair.ours === undefined ? 'only at the source' : 'only here'
      offset = record.offset
      if (unexplained.size > 0) unexplained.delete(keyOf(record))
      if (isSame(pair)) records++
      else if (pair.theirs !== undefined && pair.ours !== undefined) add('different', offset)
      else if (!work.isCompacted) add(kind, offset)
      else if (record.value !== null) unexplained.set(keyOf(record), [kind, offset])
    }
    advance(offset - range.offset)
  }
  for (const admin of unexplained.size > 0 ? [sides.source, sides.target] : []) {
    const [bounds] = (await readBounds(admin, [work])).values()
    const rest = { ...range, offset: range.endOffset, endOffset: bounds?.stableOffset ?? 0 }
    for await (const later of readRange(admin, rest))
      for (const record of later) unexplained.delete(keyOf(record))
  }
  for (const [kind, offset] of unexplained.values()) add(kind, offset)
  const differences = Array.from(found, ([kind, { count, firstOffset }]) => {
    return `${counted(count, 'record')} ${count === 1 ? 'is' : 'are'} ${kind}, from offset ${firstOffset}.`
  })
  // The source's bounds were read first, so the mirror has had every marker that they reflect.
  const { theirs, ours } = work
  if (ours.endOffset >= theirs.endOffset && ours.stableOffset < theirs.stableOffset)
    differences.push(`The transaction at offset ${ours.stableOffset} has ended only at the source.`)
  return { records, differences }
}

function keyOf({ key }: Record): string {
  return key === null ? '' : hash('sha1', key, 'base64')
}
