import { RowTable } from '@samsa/stdx'

/** An offset that a group has committed. */
export interface CommittedOffset {
  /** Where its record is in the log: of a transactional and a plain commit the later one counts. */
  readonly recordOffset: number
  readonly offset: number
  readonly leaderEpoch: number
  readonly metadata: string
  readonly commitTimestampMs: number
  /** Only of old clients that gave a retention. */
  readonly expireTimestampMs: number | undefined
  /** Zero in records of old versions. */
  readonly topicId: string
}

// The columns of a partition's row. Most rows end before the last.
const RECORD_OFFSET = 0
const OFFSET = 1
const LEADER_EPOCH = 2
const COMMIT_TIMESTAMP = 3
const EXPIRE_TIMESTAMP = 4

/** The row that is being written. */
const row = new Float64Array(EXPIRE_TIMESTAMP + 1)

/**
 * A group's offsets of one topic, by partition in ascending order. Each takes about 52 bytes, and
 * its metadata. The offsets that it returns are copies.
 */
export class PartitionOffsets {
  readonly #rows = new RowTable()
  /** The topic id of all partitions but those in `#otherTopicIds`. */
  readonly #topicId: string
  #otherTopicIds: Map<number, string> | undefined
  /** Only the metadata that is not empty. */
  #metadata: Map<number, string> | undefined

  constructor(topicId: string) {
    this.#topicId = topicId
  }

  get size(): number {
    return this.#rows.size
  }

  get(partition: number): CommittedOffset | undefined {
    return this.#rows.find(partition) ? this.#atCursor(partition) : undefined
  }

  keys(): Iterable<number> {
    return this.#rows.keys()
  }

  /** The topic id in the offset of a partition. */
  topicIdOf(partition: number): string {
    return this.#otherTopicIds?.get(partition) ?? this.#topicId
  }

  entries(): [number, CommittedOffset][] {
    const rows = this.#rows
    const entries: [number, CommittedOffset][] = []
    for (let hasRow = rows.findAfter(-Infinity); hasRow; hasRow = rows.next())
      entries.push([rows.key, this.#atCursor(rows.key)])
    return entries
  }

  /**
   * The partitions whose offsets were committed until `committedUntilMs`. One with a time of expiry
   * counts only if that is not after `nowMs`. Unlike `entries`, it makes no object for an offset.
   */
  expired(committedUntilMs: number, nowMs: number): number[] {
    const rows = this.#rows
    const partitions: number[] = []
    for (let hasRow = rows.findAfter(-Infinity); hasRow; hasRow = rows.next()) {
      const isExpired =
        rows.valueCount > EXPIRE_TIMESTAMP
          ? rows.value(EXPIRE_TIMESTAMP) <= nowMs
          : rows.value(COMMIT_TIMESTAMP) <= committedUntilMs
      if (isExpired) partitions.push(rows.key)
    }
    return partitions
  }

  set(partition: number, committed: CommittedOffset): void {
    const { expireTimestampMs, metadata, topicId } = committed
    row[RECORD_OFFSET] = committed.recordOffset
    row[OFFSET] = committed.offset
    row[LEADER_EPOCH] = committed.leaderEpoch
    row[COMMIT_TIMESTAMP] = committed.commitTimestampMs
    row[EXPIRE_TIMESTAMP] = expireTimestampMs ?? -1
    this.#rows.set(partition, row, expireTimestampMs === undefined ? EXPIRE_TIMESTAMP : row.length)
    if (metadata === '') this.#metadata?.delete(partition)
    else (this.#metadata ??= new Map()).set(partition, metadata)
    if (topicId === this.#topicId) this.#otherTopicIds?.delete(partition)
    else (this.#otherTopicIds ??= new Map()).set(partition, topicId)
  }

  /** Returns whether the partition had an offset. */
  delete(partition: number): boolean {
    this.#metadata?.delete(partition)
    this.#otherTopicIds?.delete(partition)
    return this.#rows.delete(partition)
  }

  #atCursor(partition: number): CommittedOffset {
    const rows = this.#rows
    return {
      recordOffset: rows.value(RECORD_OFFSET),
      offset: rows.value(OFFSET),
      leaderEpoch: rows.value(LEADER_EPOCH),
      metadata: this.#metadata?.get(partition) ?? '',
      commitTimestampMs: rows.value(COMMIT_TIMESTAMP),
      expireTimestampMs:
        rows.valueCount > EXPIRE_TIMESTAMP ? rows.value(EXPIRE_TIMESTAMP) : undefined,
      topicId: this.topicIdOf(partition),
    }
  }
}
