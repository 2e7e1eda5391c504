import type { Consumer as NativeConsumer, TopicPartition } from '@samsa/client'
import { partitionName } from '@samsa/stdx'

const EARLIEST = -2
const LATEST = -1

/** Moves the positions of the native consumer, and keeps seeks until they are read. */
export class Seeks {
  readonly #native: NativeConsumer
  /** The number of seeks and revocations of each partition. */
  readonly #counters = new Map<string, { count: number }>()
  /** Seeks in partitions that the member does not have. */
  readonly #pending = new Map<string, number>()
  /** Seeks in its own partitions, until a batch has been read from there. */
  readonly #unread = new Map<string, number>()
  /**
   * Seeks that were unread when their partition was revoked. They only count for the next
   * assignment: after that, another member has moved on.
   */
  readonly #interrupted = new Map<string, number>()
  /** The offsets to which the loop has gone back, until the next batch. */
  readonly #rewound = new Map<string, number>()

  constructor(native: NativeConsumer) {
    this.#native = native
  }

  /** Returns a function that reports whether the partition was invalidated since this call. */
  watch(place: TopicPartition): () => boolean {
    const counter = this.#counter(place)
    const before = counter.count
    return () => counter.count !== before
  }

  /** Makes the batch of a running handler stale. */
  invalidate(place: TopicPartition): void {
    this.#counter(place).count++
    this.#rewound.delete(partitionName(place))
    this.#unread.delete(partitionName(place))
  }

  /** Keeps a seek of the program until the partition is assigned. */
  defer(place: TopicPartition, offset: number): void {
    this.#pending.set(partitionName(place), offset)
  }

  /** Applies a seek of the program. */
  apply(place: TopicPartition, offset: number): void {
    const key = partitionName(place)
    this.#pending.delete(key)
    this.#interrupted.delete(key)
    this.#unread.set(key, offset)
    this.#move(place, offset)
  }

  /** Goes back to the messages of a batch that were not resolved. */
  rewind(place: TopicPartition, offset: number): void {
    this.#rewound.set(partitionName(place), offset)
    this.#move(place, offset)
  }

  /** A batch has been read. Returns the offset of the `rewind` before it, if any. */
  read(place: TopicPartition): number | undefined {
    const key = partitionName(place)
    const rewound = this.#rewound.get(key)
    this.#rewound.delete(key)
    this.#unread.delete(key)
    return rewound
  }

  /** The native consumer is about to forget its positions in these partitions. */
  revoked(partitions: readonly TopicPartition[]): void {
    for (const place of partitions) {
      const offset = this.#unread.get(partitionName(place))
      // An end that was found already must not be looked up again: that would skip messages.
      if (offset !== undefined)
        this.#interrupted.set(partitionName(place), this.#native.currentPosition(place) ?? offset)
    }
  }

  /** Returns the seeks that have waited for these partitions. */
  assigned(partitions: readonly TopicPartition[]): [TopicPartition, number][] {
    const due: [TopicPartition, number][] = []
    for (const place of partitions) {
      const key = partitionName(place)
      const offset = this.#pending.get(key) ?? this.#interrupted.get(key)
      if (offset !== undefined) due.push([place, offset])
    }
    this.#interrupted.clear()
    return due
  }

  #move(place: TopicPartition, offset: number): void {
    if (offset === EARLIEST) this.#native.seekToBeginning([place])
    else if (offset === LATEST) this.#native.seekToEnd([place])
    else this.#native.seek(place, offset)
  }

  #counter(place: TopicPartition): { count: number } {
    const counter = this.#counters.get(partitionName(place)) ?? { count: 0 }
    this.#counters.set(partitionName(place), counter)
    return counter
  }
}
