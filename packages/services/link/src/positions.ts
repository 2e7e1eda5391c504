// What a failover does to each group: the offsets that it may get twice, or never.
import type { Admin, TopicPartition } from '@samsa/client'
import { isStreamsTopic, messageOf, parsePartitionKey, partitionKey } from '@samsa/stdx'
import { findState } from '@samsa/stdx/inventory'
import type { MirrorView } from './links.ts'

/** Where the groups of this cluster would continue in some mirrors. */
export interface Positions {
  /** By group and partition key. */
  readonly offsets: ReadonlyMap<string, ReadonlyMap<string, number>>
  /** The first offsets of repartition topics, whose readers delete what they have processed. */
  readonly starts: ReadonlyMap<string, number>
  /** Why some are missing. */
  readonly failures: readonly string[]
}

export interface DoubtfulRange extends TopicPartition {
  readonly group: string
  readonly firstOffset: number
  /** Undefined if the end of the copy is not known. */
  readonly lastOffset: number | undefined
  /**
   * `repeated`: the group reads them here, and may have done so at the source. `missing`: the source
   * had processed and deleted them, but the results may not have been copied.
   */
  readonly kind: 'repeated' | 'missing'
}

/** A coordinator that is offline must not hold up a failover for long. */
const LIMIT = { timeoutMs: 5000 }

/**
 * Call it before the failover, after which groups move on. It leaves out those with members, which
 * have moved here already. It does not reject.
 */
export async function readPositions(
  admin: Admin,
  mirrors: readonly MirrorView[],
): Promise<Positions> {
  const offsets = new Map<string, Map<string, number>>()
  const starts = new Map<string, number>()
  const errors: unknown[] = []
  const readGroups = async (): Promise<void> => {
    const listing = await admin.listGroups(LIMIT)
    errors.push(...listing.errors)
    const waiting = listing.groups.filter(
      ({ groupId, state }) => state === 'Empty' && findState('Group', groupId)?.kind !== 'local',
    )
    const query = (isShare: boolean) =>
      Object.fromEntries(
        waiting.filter(({ type }) => (type === 'Share') === isShare).map((g) => [g.groupId, null]),
      )
    const all = await Promise.all([
      admin.listConsumerGroupOffsets(query(false), LIMIT),
      admin.listShareGroupOffsets(query(true), LIMIT),
    ])
    for (const [group, outcome] of all.flatMap((outcomes) => [...outcomes])) {
      const own = new Map<string, number>()
      for (const [key, found] of outcome instanceof Error ? [['', outcome] as const] : outcome)
        if (found instanceof Error) errors.push(found)
        else if (found !== null) own.set(key, 'offset' in found ? found.offset : found.startOffset)
      offsets.set(group, own)
    }
  }
  const readStarts = async (): Promise<void> => {
    const queries = mirrors
      .filter(({ topic }) => isStreamsTopic(topic) && findState('Topic', topic)?.isTrimmed)
      .flatMap(({ topic, partitions }) =>
        partitions.map((_, partition) => ({ topic, partition, offset: 'earliest' }) as const),
      )
    for (const [key, { offset }] of (await admin.listOffsets(queries, LIMIT)).all())
      starts.set(key, offset)
  }
  await Promise.all([readGroups(), readStarts()].map((read) => read.catch((e) => errors.push(e))))
  return { offsets, starts, failures: [...new Set(errors.map(messageOf))] }
}

/** `mirrors` are as their leaders have taken them over, unless `hasEnds` is false. */
export function doubtfulRanges(
  { offsets, starts }: Positions,
  mirrors: readonly MirrorView[],
  hasEnds: boolean,
): DoubtfulRange[] {
  const byTopic = new Map(mirrors.map((mirror) => [mirror.topic, mirror.partitions]))
  const ranges: DoubtfulRange[] = []
  for (const [group, own] of offsets)
    for (const topic of new Set(own.keys().map((key) => parsePartitionKey(key).topic)))
      for (const [partition, status] of byTopic.get(topic)?.entries() ?? []) {
        const key = partitionKey(topic, partition)
        const [offset, start] = [own.get(key) ?? 0, starts.get(key) ?? 0]
        const end = hasEnds ? status?.endOffset : undefined
        const add = (kind: DoubtfulRange['kind'], firstOffset: number, until?: number): void => {
          if (until !== undefined && until <= firstOffset) return
          const lastOffset = until === undefined ? undefined : until - 1
          ranges.push({ group, topic, partition, firstOffset, lastOffset, kind })
        }
        add('missing', offset, start)
        add('repeated', Math.max(offset, start), end)
      }
  return ranges
}
