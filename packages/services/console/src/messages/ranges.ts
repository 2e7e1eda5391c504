import { offsetsFor } from '@samsa/client'
import type { Cluster, OffsetPosition } from '@samsa/client'
import { rejectWith } from '@samsa/http'
import type { Search } from '../api/api.ts'

/** The offsets from `start` and before `end`. */
export interface Range {
  readonly partition: number
  start: number
  end: number
}

/**
 * Turns the bounds of a search into offsets with the brokers' indexes. Timestamps may be out of
 * order, and no index knows the last record of a period. So `toTimeMs` only tells `newest` where to
 * begin, and `oldest` reads to the end.
 */
export async function findRanges(
  cluster: Cluster,
  search: Search,
): Promise<{ ranges: Range[]; liveCursor: string }> {
  const { topic, order, fromOffset = 0, toOffset = Infinity, fromTimeMs, toTimeMs } = search
  cluster.forget(topic)
  const all = (await cluster.topic(topic)).partitions
  const partitions = search.partitions?.length ? [...new Set(search.partitions)] : [...all.keys()]
  for (const partition of partitions) {
    const { leaderId } = all[partition] ?? rejectWith(404, `${topic} has no partition ${partition}`)
    if (leaderId < 0)
      rejectWith(
        503,
        `Partition ${partition} of ${topic} has no leader. Select the other partitions.`,
      )
  }
  const lookUp = (position: OffsetPosition) =>
    offsetsFor(cluster, topic, partitions, position, search.uncommitted ? 0 : 1)
  const [starts, ends, after] = await Promise.all([
    lookUp(fromTimeMs === undefined ? 'earliest' : { atOrAfterMs: fromTimeMs }),
    lookUp('latest'),
    toTimeMs === undefined || order !== 'newest'
      ? undefined
      : lookUp({ atOrAfterMs: toTimeMs + 1 }),
  ])
  const left = search.cursor === undefined ? undefined : parseCursor(search.cursor)
  const ranges = partitions.map((partition): Range => {
    const last = ends.get(partition) ?? 0
    const orLast = (offset = -1): number => (offset < 0 ? last : offset)
    const unsearched =
      left === undefined
        ? { start: order === 'live' ? last : 0, end: last }
        : (left.get(partition) ?? { start: 0, end: 0 })
    const end =
      order === 'live'
        ? last
        : Math.min(last, toOffset + 1, orLast(after?.get(partition)), unsearched.end)
    return {
      partition,
      start: Math.min(end, Math.max(fromOffset, orLast(starts.get(partition)), unsearched.start)),
      end,
    }
  })
  return {
    ranges,
    liveCursor: cursorOf(Array.from(ends, ([partition, end]) => ({ partition, start: end, end }))),
  }
}

/**
 * A cursor lists what is left to search: `0:10-25,1:0-7`. The server keeps nothing between pages.
 */
export function cursorOf(ranges: readonly Range[]): string {
  return ranges.map(({ partition, start, end }) => `${partition}:${start}-${end}`).join()
}

function parseCursor(cursor: string): Map<number, Omit<Range, 'partition'>> {
  return new Map(
    cursor.split(',').map((part) => {
      const [, partition, start, end] =
        /^(\d+):(\d+)-(\d+)$/.exec(part) ?? rejectWith(400, 'The cursor is invalid')
      return [Number(partition), { start: Number(start), end: Number(end) }]
    }),
  )
}
