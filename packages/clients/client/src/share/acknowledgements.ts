import type { TopicPartition } from '../topic-partition.ts'

/** The acknowledge types of the protocol. `gap` is for offsets without a record. */
export const TYPES = { gap: 0, accept: 1, release: 2, reject: 3, renew: 4 } as const

export interface SharePartition extends TopicPartition {
  readonly topicId: string
  /** `topicId:partition` */
  readonly key: string
}

/** The broker's response to acknowledgements of one partition. */
export interface AcknowledgementResult extends TopicPartition {
  readonly offsets: readonly number[]
  /** Undefined if the acknowledgements are stored. Otherwise the records may be delivered again. */
  readonly error: Error | undefined
}

export interface GivenUp {
  readonly firstOffset: number
  readonly lastOffset: number
  readonly isRejected: boolean
}

interface Batch {
  readonly firstOffset: number
  lastOffset: number
  readonly acknowledgeTypes: [number]
}

/** The acknowledgements of one partition for one request. */
export class Acknowledgements {
  readonly partition: SharePartition
  /** The records that they end without success. */
  readonly givenUp: GivenUp[] = []
  readonly #batches: Batch[] = []

  constructor(partition: SharePartition) {
    this.partition = partition
  }

  add(firstOffset: number, lastOffset: number, type: number): this {
    const last = this.#batches.at(-1)
    if (last?.lastOffset === firstOffset - 1 && last.acknowledgeTypes[0] === type)
      last.lastOffset = lastOffset
    else this.#batches.push({ firstOffset, lastOffset, acknowledgeTypes: [type] })
    return this
  }

  /** In ascending order, as brokers require. An offset that was delivered twice counts once. */
  batches(): Batch[] {
    const sorted = new Acknowledgements(this.partition)
    let nextOffset = 0
    for (const { firstOffset, lastOffset, acknowledgeTypes } of this.#batches.toSorted(
      (a, b) => a.firstOffset - b.firstOffset,
    )) {
      if (lastOffset < nextOffset) continue
      sorted.add(Math.max(firstOffset, nextOffset), lastOffset, acknowledgeTypes[0])
      nextOffset = lastOffset + 1
    }
    return sorted.#batches
  }

  result(error: Error | undefined): AcknowledgementResult {
    const offsets: number[] = []
    for (const { firstOffset, lastOffset, acknowledgeTypes } of this.batches()) {
      if (acknowledgeTypes[0] !== TYPES.gap)
        for (let offset = firstOffset; offset <= lastOffset; offset++) offsets.push(offset)
    }
    return { topic: this.partition.topic, partition: this.partition.partition, offsets, error }
  }
}

/** The `topics` of a ShareFetch or ShareAcknowledge. */
export function requestTopics(all: Iterable<Acknowledgements>): {
  topicId: string
  partitions: { partitionIndex: number; acknowledgementBatches: Batch[] }[]
}[] {
  return Array.from(
    Map.groupBy(all, ({ partition }) => partition.topicId),
    ([topicId, ofTopic]) => ({
      topicId,
      partitions: ofTopic.map((pending) => ({
        partitionIndex: pending.partition.partition,
        acknowledgementBatches: pending.batches(),
      })),
    }),
  )
}
