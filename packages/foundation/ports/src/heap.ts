/** How much of a limited amount of memory is in use. */
export interface MemoryUsage {
  readonly usedBytes: number
  /** The process is ended if it needs more. */
  readonly limitBytes: number
}

/** The JavaScript heap of this thread. */
export interface Heap {
  /** Includes garbage. A call takes a few microseconds. */
  usage(): MemoryUsage
  /** Collects all garbage in small steps, and then calls `done`. */
  collect(done: () => void): void
  /**
   * The memory of the whole process that the kernel cannot reclaim, and the limit of its container.
   * Undefined without a limit.
   */
  containerUsage(): MemoryUsage | undefined
}
