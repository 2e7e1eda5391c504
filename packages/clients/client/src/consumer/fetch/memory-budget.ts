/** The objects around the records of a partition. They matter if responses are tiny. */
const OVERHEAD_BYTES = 1024

/**
 * `prefetch.max.bytes`, divided between the stages of a record: fetched, decompressed and queued
 * (ADR 0075). Each stage has its own part, so that a full one cannot keep the next from draining it.
 */
export class MemoryBudget {
  readonly totalBytes: number
  /** For fetch responses. */
  readonly maxFetchedBytes: number
  /** The part of that which backlogs may fill. The rest keeps the other partitions flowing. */
  readonly maxBacklogBytes: number
  /** Half of that, so that one response arrives while another is read. */
  readonly maxResponseBytes: number
  /** For decompressed batches of which only some records were taken. */
  readonly maxDecompressedBytes: number
  /** For the records of one poll or batch, or for all queues of a reader that has them. */
  readonly maxTakenBytes: number
  fetchedBytes = 0
  decompressedBytes = 0

  constructor(totalBytes: number) {
    const eighth = Math.ceil(totalBytes / 8)
    this.totalBytes = totalBytes
    this.maxFetchedBytes = 5 * eighth
    this.maxBacklogBytes = 4 * eighth
    this.maxResponseBytes = 2 * eighth
    this.maxDecompressedBytes = eighth
    this.maxTakenBytes = 2 * eighth
  }
}

/** The partitions of a response share one buffer, which counts until the last has released it. */
export class ResponseMemory {
  readonly budget: MemoryBudget
  #bytes = 0
  #usedBytes = 0

  constructor(budget: MemoryBudget) {
    this.budget = budget
  }

  /** Whether a copy of the records that are left would save most of the memory. */
  get isSparse(): boolean {
    return this.#usedBytes < this.#bytes / 2
  }

  retain(recordBytes: number): void {
    const bytes = recordBytes + OVERHEAD_BYTES
    this.#bytes += bytes
    this.#usedBytes += bytes
    this.budget.fetchedBytes += bytes
  }

  release(recordBytes: number): void {
    this.#usedBytes -= recordBytes + OVERHEAD_BYTES
    if (this.#usedBytes === 0) this.budget.fetchedBytes -= this.#bytes
  }
}
