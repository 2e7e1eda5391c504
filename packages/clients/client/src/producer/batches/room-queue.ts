import { inMicrotask } from '@samsa/stdx'
import { KafkaTimeoutError } from '../../kafka-client-error.ts'

/**
 * Kafka's BufferPool: limits the memory of unacknowledged records to `buffer.memory`. When it is
 * full, callers wait in order. The last accepted record may exceed the limit.
 */
export class RoomQueue {
  readonly totalBytes: number
  #usedBytes = 0
  readonly #waiters = new Set<() => void>()

  constructor(totalBytes: number) {
    this.totalBytes = totalBytes
  }

  /** Whether there is free memory and no caller waits for it. */
  get isFree(): boolean {
    return this.#usedBytes < this.totalBytes && this.#waiters.size === 0
  }

  get usedBytes(): number {
    return this.#usedBytes
  }

  get availableBytes(): number {
    return Math.max(0, this.totalBytes - this.#usedBytes)
  }

  /** What callers have added although the buffer was full. */
  get excessBytes(): number {
    return Math.max(0, this.#usedBytes - this.totalBytes)
  }

  get waiting(): number {
    return this.#waiters.size
  }

  take(bytes: number): void {
    this.#usedBytes += bytes
  }

  give(bytes: number): void {
    this.#usedBytes -= bytes
    // Not at once: the sender is still working on the queues.
    if (this.#waiters.size > 0) inMicrotask(() => this.#wake())
  }

  /** Calls `resume` once, when there is free memory. Only for a buffer that is not free. */
  wait(resume: () => void): void {
    this.#waiters.add(resume)
  }

  cancel(resume: () => void): void {
    this.#waiters.delete(resume)
  }

  timedOut(timeoutMs: number): Error {
    return new KafkaTimeoutError(
      `The buffer was full for ${timeoutMs} ms (max.block.ms): ${this.totalBytes} bytes (buffer.memory) are not acknowledged yet`,
    )
  }

  #wake(): void {
    for (const resume of this.#waiters) {
      if (this.availableBytes === 0) return
      this.#waiters.delete(resume)
      resume()
    }
  }
}
