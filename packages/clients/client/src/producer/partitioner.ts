import type { Random } from '@samsa/ports'
import type { KeyPartitioner } from './key-partitions.ts'

/** The input of a custom partitioner. */
export interface PartitionerInput {
  readonly topic: string
  /** The key as the caller passed it. `keyBytes` is the serialized key. */
  readonly key: unknown
  readonly keyBytes: Uint8Array | null
  readonly value: unknown
  readonly valueBytes: Uint8Array | null
  readonly partitionCount: number
  /** The partitions that have a leader. */
  readonly availablePartitions: readonly number[]
}

/** Returns the partition, from 0 to partitionCount - 1. */
export type Partitioner = (input: PartitionerInput) => number
export type PartitionerName = KeyPartitioner | 'roundRobin'

/** The load of the partitions of a topic. */
export interface PartitionLoad {
  readonly partitionCount: number
  hasLeader(partition: number): boolean
  /** The number of batches that have not been acknowledged. */
  queueSize(partition: number): number
  /**
   * Whether the leader is in the rack of the producer. Always false if `partitioner.rack.aware` is
   * off.
   */
  isNear(partition: number): boolean
  /** Whether its batches have waited for longer than `partitioner.availability.timeout.ms`. */
  isStuck(partition: number): boolean
}

/**
 * Kafka's BuiltInPartitioner (KIP-794): stays with one partition for about one batch, then chooses
 * another one. Partitions with short queues are chosen more often.
 */
export class StickyPartitioner {
  readonly #random: Random
  readonly #batchSizeBytes: number
  readonly #isAdaptive: boolean
  #partition = -1
  #bytes = 0

  constructor(random: Random, batchSizeBytes: number, isAdaptive: boolean) {
    this.#random = random
    this.#batchSizeBytes = Math.max(1, batchSizeBytes)
    this.#isAdaptive = isAdaptive
  }

  /** The partition of the next record. */
  current(load: PartitionLoad): number {
    if (this.#partition < 0 || this.#partition >= load.partitionCount)
      this.#partition = this.#next(load)
    return this.#partition
  }

  /**
   * Counts a record. Changes the partition after the size of one batch if a batch has just been
   * closed, otherwise after twice the size. `leastBytes`: the batch of this record may grow to this
   * size.
   */
  count(bytes: number, hasClosedBatch: boolean, load: PartitionLoad, leastBytes = 0): void {
    this.#bytes += bytes
    const batchBytes = Math.max(this.#batchSizeBytes, leastBytes)
    const limitBytes = hasClosedBatch ? batchBytes : 2 * batchBytes
    if (this.#bytes < limitBytes) return
    this.#bytes = 0
    this.#partition = this.#next(load)
  }

  #next(load: PartitionLoad): number {
    const weighted = this.#isAdaptive && load.partitionCount > 1 ? this.#weighted(load) : undefined
    if (weighted !== undefined) return weighted
    const available = nearestPartitions(load)
    if (available.length === 0) return this.#random.below(Math.max(1, load.partitionCount))
    return available[this.#random.below(available.length)] ?? 0
  }

  /**
   * Chooses randomly, with a higher probability for partitions with shorter queues. Returns
   * undefined if all queues are equally long.
   */
  #weighted(load: PartitionLoad): number | undefined {
    const partitions = nearestPartitions(load).filter((partition) => !load.isStuck(partition))
    if (partitions.length === 0) return undefined
    const sizes = partitions.map((partition) => load.queueSize(partition))
    const longest = Math.max(...sizes)
    const isEvenlyLoaded =
      partitions.length === load.partitionCount && sizes.every((size) => size === longest)
    if (isEvenlyLoaded) return undefined
    let draw = this.#random.below(sizes.reduce((sum, size) => sum + longest + 1 - size, 0))
    for (const [index, partition] of partitions.entries()) {
      draw -= longest + 1 - (sizes[index] ?? 0)
      if (draw < 0) return partition
    }
    return partitions.at(-1)
  }
}

/**
 * Kafka's RoundRobinPartitioner: one partition after another, without those that have no leader.
 * Each topic has its own counter.
 */
export class RoundRobin {
  readonly #next = new Map<string, number>()

  partition(topic: string, load: PartitionLoad): number {
    const turn = this.#next.get(topic) ?? 0
    this.#next.set(topic, (turn + 1) % 0x7fffffff)
    const available = availablePartitions(load)
    return available.length > 0
      ? (available[turn % available.length] ?? 0)
      : turn % load.partitionCount
  }
}

/**
 * The partitions whose leader is in the rack of the producer (KIP-1123), or if there are none, all
 * that have a leader.
 */
function nearestPartitions(load: PartitionLoad): number[] {
  const available = availablePartitions(load)
  const near = available.filter((partition) => load.isNear(partition))
  return near.length > 0 ? near : available
}

export function availablePartitions(load: PartitionLoad): number[] {
  const available: number[] = []
  for (let partition = 0; partition < load.partitionCount; partition++)
    if (load.hasLeader(partition)) available.push(partition)
  return available
}
