// Compares the committed records of a partition in two clusters.
import { isDeepStrictEqual } from 'node:util'
import { PartitionReader } from '@samsa/client'
import type { Admin, PartitionRange, TopicPartition } from '@samsa/client'
import type { Record } from '@samsa/protocol'
import { partitionKey } from '@samsa/stdx'

export type OffsetRange = PartitionRange & { readonly offset: number }

export interface Sides {
  readonly source: Admin
  readonly target: Admin
}

/** What the two clusters have at one offset. At least one has a record. */
export interface Pair {
  readonly theirs: Record | undefined
  readonly ours: Record | undefined
}

export interface Bounds {
  readonly startOffset: number
  /** Before `endOffset` while a transaction is open. */
  readonly stableOffset: number
  readonly endOffset: number
  /** That of the leader which has reported the end; undefined before Kafka 2.1. */
  readonly leaderEpoch: number | undefined
}

/** By partition key. */
export async function readBounds(
  admin: Admin,
  places: readonly TopicPartition[],
): Promise<Map<string, Bounds>> {
  const list = (
    offset: 'earliest' | 'latest',
    isolationLevel: 'read_committed' | 'read_uncommitted',
  ) =>
    admin.listOffsets(
      places.map(({ topic, partition }) => ({ topic, partition, offset })),
      { isolationLevel },
    )
  const starts = await list('earliest', 'read_uncommitted')
  const stables = await list('latest', 'read_committed')
  const ends = await list('latest', 'read_uncommitted')
  return new Map(
    places.map(({ topic, partition }) => {
      const key = partitionKey(topic, partition)
      const bounds = {
        startOffset: starts.one(key).offset,
        stableOffset: stables.one(key).offset,
        endOffset: ends.one(key).offset,
        leaderEpoch: ends.one(key).leaderEpoch,
      }
      return [key, bounds]
    }),
  )
}

/** The committed records of a range, which must end at the stable offset or before. */
export async function* readRange(admin: Admin, range: OffsetRange): AsyncGenerator<Record[], void> {
  const reader = new PartitionReader(admin.cluster, { readCommitted: true })
  for await (const fetched of reader.read([range])) {
    const records = [...fetched.records()].filter(({ offset }) => offset < range.endOffset)
    if (records.length > 0) yield records
  }
}

/** Joins the records of both sides by their offsets, about one fetch at a time. */
export async function* readPairs(
  { source, target }: Sides,
  theirRange: OffsetRange,
  ourRange: OffsetRange,
): AsyncGenerator<Pair[], void> {
  const theirs = new Cursor(readRange(source, theirRange))
  const ours = new Cursor(readRange(target, ourRange))
  for (;;) {
    await Promise.all([theirs.fill(), ours.fill()])
    const pairs: Pair[] = []
    while (!theirs.isDrained && !ours.isDrained) {
      const offset = Math.min(theirs.offset, ours.offset)
      if (offset === Infinity) break
      pairs.push({ theirs: theirs.take(offset), ours: ours.take(offset) })
    }
    if (pairs.length === 0) return
    yield pairs
  }
}

export function isSame({ theirs, ours }: Pair): boolean {
  if (theirs === undefined || ours === undefined) return false
  return (
    theirs.timestamp === ours.timestamp &&
    isSameBytes(theirs.key, ours.key) &&
    isSameBytes(theirs.value, ours.value) &&
    isDeepStrictEqual(theirs.headers, ours.headers)
  )
}

function isSameBytes(a: Buffer | null, b: Buffer | null): boolean {
  return a === null || b === null ? a === b : a.equals(b)
}

class Cursor {
  readonly #fetches: AsyncGenerator<Record[], void>
  #records: readonly Record[] = []
  #at = 0
  #hasEnded = false

  constructor(fetches: AsyncGenerator<Record[], void>) {
    this.#fetches = fetches
  }

  /** Whether it needs `fill`. */
  get isDrained(): boolean {
    return !this.#hasEnded && this.#at === this.#records.length
  }

  /** That of the next record; Infinity at the end. */
  get offset(): number {
    return this.#records[this.#at]?.offset ?? Infinity
  }

  async fill(): Promise<void> {
    if (!this.isDrained) return
    const next = await this.#fetches.next()
    this.#hasEnded = next.done === true
    this.#records = next.done === true ? [] : next.value
    this.#at = 0
  }

  take(offset: number): Record | undefined {
    return this.offset === offset ? this.#records[this.#at++] : undefined
  }
}
