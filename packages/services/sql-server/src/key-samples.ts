// What the first or the last records of a topic tell about how its writers place keys.
import { keyPartitioners, partitionForKey } from '@samsa/client'
import type { KeyPartitioner } from '@samsa/client'
import { Cursor } from './transient/topic-reader.ts'
import type { TopicReader } from './transient/topic-reader.ts'

export interface KeySample {
  readonly key: Buffer
  readonly partition: number
}

const RECORDS_PER_PARTITION = 50

/** A topic with one partition needs no samples, and gets none. */
export async function sampleKeys(
  reader: TopicReader,
  topic: string,
  end: 'first' | 'last' = 'last',
) {
  const cursors = await reader.open(topic)
  const filled = cursors.filter(({ range }) => cursors.length > 1 && range.end > range.start)
  const samples: KeySample[] = []
  const parts = filled.map(({ partition, range }) => {
    const count = Math.min(RECORDS_PER_PARTITION, range.end - range.start)
    const start = end === 'first' ? range.start : range.end - count
    return new Cursor(topic, partition, { start, end: start + count })
  })
  await reader.readToEnd(parts, ({ key }, { partition }) => {
    if (key !== null) samples.push({ key: Buffer.from(key), partition })
  })
  return { partitions: cursors.length, samples }
}

/** The hashes that explain all samples, Java's first. The topic may have grown from `fewest`. */
export function fittingHashes(
  samples: readonly KeySample[],
  partitions: number,
  fewest = partitions,
): KeyPartitioner[] {
  return keyPartitioners.filter((partitioner) =>
    samples.every(({ key, partition }) => {
      for (let count = fewest; count <= partitions; count++)
        if (partitionForKey(key, count, partitioner) === partition) return true
      return false
    }),
  )
}
