import { endsWithin } from '@samsa/ports'

import type { RecordQueue } from '../task/record-queue.ts'
import type { SharedMemory } from './shared-memory.ts'
import type { ThreadContext } from './thread-context.ts'

/** After this time without work, a thread leaves its share to the others. */
const IDLE_MS = 1000
/** A thread whose broker does not respond holds up the others only for this time. */
const STALL_MS = 1000
/** All idle threads together begin a round this often. */
const IDLE_ROUND_MS = 20
const COMMIT_MS_PER_THREAD = 50
/** Far below the timeout of a transaction. */
const MOST_COMMIT_MS = 2000
const FEW_RECORDS = 100
const LEAST_OUTPUT_BYTES = 64 * 1024
/** Only a slow record makes a turn this long. */
const LONG_TURN_MS = 100

/** Keeps the caches, the output and the time of a thread within its part of a SharedMemory. */
export class ThreadShare {
  readonly #memory: SharedMemory
  readonly #thread: ThreadContext
  #workedAtMs = -Infinity
  #restsUntilMs = -Infinity

  constructor(memory: SharedMemory, thread: ThreadContext) {
    this.#memory = memory
    this.#thread = thread
    memory.threads++
  }

  /** The least time between the rounds of a thread that has nothing to do. Records end the wait. */
  get idleRoundMs(): number {
    const { busy, threads } = this.#memory
    return busy.has(this.#thread.stores.cache) ? 0 : Math.min(2 * IDLE_MS, threads * IDLE_ROUND_MS)
  }

  /**
   * A thread with a backlog commits less often while many others work. It would else commit after
   * each of its turns, which costs more than they do.
   */
  leastCommitIntervalMs(inputs: readonly RecordQueue[]): number {
    const intervalMs = Math.min(MOST_COMMIT_MS, COMMIT_MS_PER_THREAD * (this.#memory.busy.size - 1))
    const { app, consumer } = this.#thread
    if (intervalMs <= app.config.commitIntervalMs) return 0
    const isBehind = (input: RecordQueue): boolean =>
      input.size + (consumer.currentLag(input) ?? 0) > FEW_RECORDS
    return inputs.some(isBehind) ? intervalMs : 0
  }

  get isOutputFull(): boolean {
    const maxBytes = Math.max(LEAST_OUTPUT_BYTES, this.#shareOf(this.#memory.maxOutputBytes))
    return this.#thread.producer.client.bufferedBytes > maxBytes
  }

  /** Returns whether the thread may process records now. It must go on polling in any case. */
  beginTurn(): boolean {
    const { excessOutputBytes, maxOutputBytes, stalled } = this.#memory
    if (excessOutputBytes <= maxOutputBytes) return !this.#isResting
    stalled.add(this.#thread.wake)
    return false
  }

  /** Call it after a turn with records. */
  worked(durationMs: number): void {
    this.#workedAtMs = this.#nowMs
    this.#memory.busy.add(this.#thread.stores.cache)
    if (durationMs > LONG_TURN_MS) this.#restsUntilMs = this.#workedAtMs + durationMs
  }

  /** Resizes the caches, which may write records. */
  fitCaches(ownMaxBytes: number, isCommitted: boolean): void {
    const { busy, maxCacheBytes } = this.#memory
    const { cache } = this.#thread.stores
    const isIdle = isCommitted && this.#nowMs - this.#workedAtMs > IDLE_MS
    if (isIdle && busy.delete(cache)) cache.free()
    const maxBytes = Math.min(ownMaxBytes, this.#shareOf(maxCacheBytes))
    if (cache.peakBytes > 1.5 * maxBytes) cache.free()
    cache.resize(maxBytes)
  }

  /** Waits for the brokers if the thread has written more than its share. */
  async drainOutput(): Promise<void> {
    if (!this.isOutputFull) return
    const memory = this.#memory
    const { client } = this.#thread.producer
    const bytes = client.bufferedBytes
    const flushed = client.flush()
    memory.excessOutputBytes += bytes
    await endsWithin(
      this.#thread.app.world.clock,
      STALL_MS,
      flushed.catch(() => {}),
    )
    memory.excessOutputBytes -= bytes
    for (const wake of memory.stalled) wake()
    memory.stalled.clear()
    await flushed
  }

  /** Call it once. */
  close(): void {
    this.#memory.threads--
    this.#memory.busy.delete(this.#thread.stores.cache)
  }

  /** Other threads need several turns of the event loop for a commit, and get as much time. */
  get #isResting(): boolean {
    return this.#memory.busy.size > 1 && this.#nowMs < this.#restsUntilMs
  }

  #shareOf(bytes: number): number {
    const { busy } = this.#memory
    return Math.floor(bytes / (busy.size + Number(!busy.has(this.#thread.stores.cache))))
  }

  get #nowMs(): number {
    return this.#thread.app.world.clock.monotonicMs()
  }
}
