import { partitionForKey } from './key-partitions.ts'
import type { KeyPartitioner } from './key-partitions.ts'
import type { BatchRecord } from './records/outgoing-record.ts'
import type { PartitionQueue } from './batches/partition-queue.ts'
import { RoundRobin, availablePartitions } from './partitioner.ts'
import type { Partitioner } from './partitioner.ts'
import type { ProducerValues } from './producer-settings.ts'
import { checkPartition } from './records/record-checks.ts'
import type { TopicQueues } from './batches/topic-queues.ts'

/**
 * Determines the partition of a record: the one that the record specifies, otherwise the choice of
 * `partitioner.class`.
 */
export class RecordPlacement {
  readonly #custom: Partitioner | undefined
  readonly #roundRobin: RoundRobin | undefined
  readonly #byKey: KeyPartitioner
  readonly #ignoresKeys: boolean

  constructor(values: ProducerValues) {
    const given = values.partitionerClass
    this.#custom = typeof given === 'function' ? given : undefined
    this.#roundRobin = given === 'roundRobin' ? new RoundRobin() : undefined
    this.#byKey = typeof given === 'string' && given !== 'roundRobin' ? given : 'default'
    this.#ignoresKeys = values.partitionerIgnoreKeys
  }

  partition(
    topic: TopicQueues,
    record: BatchRecord<unknown, unknown>,
    key: Uint8Array | null,
    value: Uint8Array | null,
  ): number {
    const { partitionCount } = topic
    if (record.partition !== undefined && record.partition !== null)
      return checkPartition(record.partition, topic.name, partitionCount)
    if (this.#custom !== undefined) {
      const partition = this.#custom({
        topic: topic.name,
        key: record.key,
        keyBytes: key,
        value: record.value,
        valueBytes: value,
        partitionCount,
        availablePartitions: availablePartitions(topic),
      })
      return checkPartition(partition, topic.name, partitionCount)
    }
    if (this.#roundRobin !== undefined) return this.#roundRobin.partition(topic.name, topic)
    if (this.#isHashed(key)) return partitionForKey(key, partitionCount, this.#byKey)
    return topic.sticky.current(topic)
  }

  /** Counts a record for the sticky partitioner. Its batch may grow to `leastBytes`. */
  placed(
    topic: TopicQueues,
    key: Uint8Array | null,
    bytes: number,
    queue: PartitionQueue,
    leastBytes: number,
  ): void {
    const hasPartitioner = this.#custom !== undefined || this.#roundRobin !== undefined
    if (hasPartitioner || this.#isHashed(key)) return
    if (leastBytes > 0) topic.sticky.count(bytes, queue.hasClosed, topic, leastBytes)
    else topic.sticky.count(queue.packedBytes(bytes), queue.hasClosed, topic)
  }

  /** librdkafka treats an empty key as none. */
  #isHashed(key: Uint8Array | null): key is Uint8Array {
    if (key === null || this.#ignoresKeys) return false
    return key.length > 0 || this.#byKey !== 'librdkafka'
  }
}
