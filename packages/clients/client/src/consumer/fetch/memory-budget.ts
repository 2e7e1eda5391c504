/** The objects around the records of a partition. They matter if responses are tiny. */
const OVERHEAD_BYTES = 1024

/**
 * `prefetch.max.bytes`, divided between the stages of a record: fetched, decompressed and queued
 * (ADR 0075). Each stage has its own part, so that a full one cannot keep the next from draining it.
 */
export class MemoryBudget {
  /** It changes if the consumer shares its memory with others. */
  totalBytes: number
  fetchedBytes = 0
  decompressedBytes = 0

  constructor(totalBytes: number) {
    this.totalBytes = totalBytes
  }

  /** For fetch responses. */
  get maxFetchedBytes(): number {
    return this.#eighths(5)
  }

  /** The part of that which backlogs may fill. The rest keeps the other partitions flowing. */
  get maxBacklogBytes(): number {
    return this.#eighths(4)
  }

  /** Half of that, so that one response arrives while another is read. */
  get maxResponseBytes(): number {
    return this.#eighths(2)
  }

  /** For decompressed batches of which only some records were taken. */
  get maxDecompressedBytes(): number {
    return this.#eighths(1)
  }

  /** For the records of one poll or batch, or for all queues of a reader that has them. */
  get maxTakenBytes(): number {
    return this.#eighths(2)
  }

  #eighths(count: number): number {
    return count * Math.ceil(this.totalBytes / 8)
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
