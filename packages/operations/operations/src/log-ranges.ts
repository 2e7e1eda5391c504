import type { Admin, OffsetSpec, TopicPartition } from '@samsa/client'
import { partitionName } from '@samsa/stdx'
import { RESPONSE_TIMEOUT_MS } from './node-views.ts'
import type { OffsetRange } from './record-counter.ts'

type Place = TopicPartition & { readonly leaderId?: number }

/** By `partitionName`. Leaves out the partitions whose leader does not respond. */
export async function offsetsAt(
  admin: Admin,
  partitions: readonly Place[],
  offset: OffsetSpec,
  isolationLevel: 'read_uncommitted' | 'read_committed' = 'read_uncommitted',
): Promise<Map<string, number>> {
  const queries = partitions
    .filter(({ leaderId }) => leaderId !== -1)
    .map(({ topic, partition }) => ({ topic, partition, offset }))
  const outcomes = await admin.listOffsets(queries, {
    timeoutMs: RESPONSE_TIMEOUT_MS,
    isolationLevel,
  })
  return new Map(
    [...outcomes].flatMap(([key, outcome]) =>
      outcome instanceof Error ? [] : [[key, outcome.offset]],
    ),
  )
}

/**
 * The log of each partition up to its high watermark, by `partitionName`. Leaves out the partitions
 * whose leader does not respond.
 */
export async function logRanges(
  admin: Admin,
  partitions: readonly Place[],
): Promise<Map<string, OffsetRange>> {
  const [starts, ends] = await Promise.all([
    offsetsAt(admin, partitions, 'earliest'),
    offsetsAt(admin, partitions, 'latest'),
  ])
  // In this order, a record that arrives in between does not look like an open transaction.
  const responding = partitions.filter((place) => ends.has(partitionName(place)))
  const stable = await offsetsAt(admin, responding, 'latest', 'read_committed')
  const ranges = new Map<string, OffsetRange>()
  for (const { topic, partition } of responding) {
    const key = partitionName({ topic, partition })
    const [from, to] = [starts.get(key), ends.get(key)]
    if (from === undefined || to === undefined) continue
    const stableOffset = Math.min(to, stable.get(key) ?? to)
    ranges.set(key, { topic, partition, from, to, stableOffset })
  }
  return ranges
}

/** What a group with this committed offset has yet to read. */
export function unreadRange(log: OffsetRange, committedOffset: number): OffsetRange {
  return { ...log, from: Math.min(log.to, Math.max(log.from, committedOffset)) }
}

/** Whether an open transaction keeps `read_committed` consumers from the end of the log. */
export function hasOpenTransaction({ stableOffset, to }: OffsetRange): boolean {
  return stableOffset < to
}
