import { RebalanceInProgressError } from '@samsa/client'
import { asError } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import type { Summary } from '../metrics/meters.ts'
import { OutputStalledError } from '../task/task-errors.ts'
import type { ActiveTask } from './active-task.ts'
import type { AssignedTask } from './assigned-task.ts'
import { OutputBudget } from './output-budget.ts'
import type { ThreadContext } from './thread-context.ts'
import { isRecoverable } from './thread-producer.ts'
import type { ThreadTasks } from './thread-tasks.ts'

/** Commits for which queries wait, or other tasks without transactions, come this often. */
const PROGRESS_INTERVAL_MS = 100

/**
 * Decides when a stream thread commits, and whether it returns to its last commit after an error or
 * gives up.
 */
export class Committer {
  /** Whether records were processed or punctuators have run since the last commit. */
  hasWork = false
  /** Whether a query waits for the next commit. */
  isAwaited = false
  /** Replaces `commit.interval.ms` if it is longer. */
  leastIntervalMs = 0
  readonly #thread: ThreadContext
  readonly #tasks: ThreadTasks
  readonly #latencyMs: Summary
  readonly #beforeRollBack: () => void
  readonly #budget = new OutputBudget()
  #lastMs: number
  #progressDueMs = 0
  #queryDueMs = 0
  /** The times of the first and the last error since a commit has succeeded. */
  #failing: { readonly sinceMs: number; lastMs: number } | undefined

  constructor(
    thread: ThreadContext,
    tasks: ThreadTasks,
    latencyMs: Summary,
    beforeRollBack: () => void,
  ) {
    this.#thread = thread
    this.#tasks = tasks
    this.#latencyMs = latencyMs
    this.#beforeRollBack = beforeRollBack
    this.#lastMs = this.#nowMs
  }

  /** The time until the next commit; 0 or less if it is due. */
  get dueInMs(): number {
    const { isExactlyOnce } = this.#thread.app.config
    const showsProgress = !isExactlyOnce && this.#awaited.length > 0
    return Math.min(this.#allDueInMs, showsProgress ? this.#progressDueMs - this.#nowMs : Infinity)
  }

  /** Whether the transaction must be committed before more is processed. */
  get isOutputFull(): boolean {
    return this.#thread.producer.client.bufferedBytes > this.#budget.maxBytes
  }

  /** Commits the tasks that are due. */
  async commitDue(): Promise<void> {
    const startedAtMs = this.#nowMs
    if (this.#allDueInMs <= 0) await this.commit()
    else await this.#tasks.commit([], this.#awaited).catch((error) => this.#failed(error, []))
    // A commit waits for asynchronous calls, and must leave them most of the time.
    const tookMs = this.#nowMs - startedAtMs
    this.#progressDueMs = this.#nowMs + Math.max(PROGRESS_INTERVAL_MS, 8 * tookMs)
    this.#queryDueMs = this.#nowMs + Math.max(PROGRESS_INTERVAL_MS, tookMs)
  }

  get #awaited(): ActiveTask[] {
    return this.#tasks.running.filter(({ watermarks }) => watermarks.isAwaited)
  }

  get #allDueInMs(): number {
    if (this.isOutputFull) return 0
    if (this.#tasks.running.some(({ task }) => task.scope.isCommitRequested)) return 0
    const intervalMs = Math.max(this.leastIntervalMs, this.#thread.app.config.commitIntervalMs)
    const dueMs = Math.min(this.#lastMs + intervalMs, this.isAwaited ? this.#queryDueMs : Infinity)
    return dueMs - this.#nowMs
  }

  /**
   * Commits, or rolls back if that fails. Either way the tasks that are `leaving` no longer run
   * afterwards.
   */
  async commit(leaving: readonly AssignedTask[] = []): Promise<void> {
    const { app, producer } = this.#thread
    const [startedAtMs, unsentBytes] = [this.#nowMs, producer.client.bufferedBytes]
    try {
      if (await this.#tasks.commit(leaving)) {
        this.#latencyMs.add(this.#nowMs - startedAtMs)
        // A task that is still restoring may be the one that fails.
        if (this.#tasks.withRole('active').every((task) => task.running !== undefined))
          this.#failing = undefined
      }
      this.hasWork = this.isAwaited = false
    } catch (error) {
      await this.#failed(error, leaving)
    }
    this.#lastMs = this.#nowMs
    if (app.config.isExactlyOnce) this.#budget.committed(unsentBytes, this.#lastMs - startedAtMs)
  }

  async #failed(error: unknown, leaving: readonly AssignedTask[]): Promise<void> {
    // Without a transaction the same offsets can be committed after the rebalance or the outage.
    const canWait =
      error instanceof RebalanceInProgressError ||
      (error instanceof OutputStalledError && !this.#thread.app.config.isExactlyOnce)
    if (!canWait || leaving.length > 0) await this.recover(error, leaving)
  }

  /** Stops active tasks after a commit. */
  async release(leaving: readonly AssignedTask[]): Promise<void> {
    if (leaving.length > 0) await this.commit(leaving)
  }

  /**
   * Returns to the last commit. Throws if that cannot help, or has not helped for
   * `task.timeout.ms`.
   */
  async recover(error: unknown, leaving: readonly AssignedTask[] = []): Promise<void> {
    const { app, clients } = this.#thread
    const { taskTimeoutMs } = app.config
    const isFatal =
      clients.signal.aborted || !(isRecoverable(error) || error instanceof RebalanceInProgressError)
    if (isFatal) throw error
    const [nowMs, { message }] = [this.#nowMs, asError(error)]
    if (this.#failing === undefined || nowMs - this.#failing.lastMs > taskTimeoutMs)
      this.#failing = { sinceMs: nowMs, lastMs: nowMs }
    this.#failing.lastMs = nowMs
    if (nowMs - this.#failing.sinceMs > taskTimeoutMs)
      throw new StreamsError(
        `No commit has succeeded within task.timeout.ms (${taskTimeoutMs} ms): ${message}`,
        { cause: error },
      )
    app.logger.warn('The tasks return to their last commit', {
      thread: clients.name,
      error: message,
    })
    await this.rollBack(leaving)
  }

  /** If it throws, the thread must end. */
  async rollBack(leaving: readonly AssignedTask[]): Promise<void> {
    this.hasWork = false
    this.#beforeRollBack()
    try {
      await this.#tasks.rollBack(leaving)
    } catch (cause) {
      if (!isRecoverable(cause)) throw cause
      // The tasks are closed by now. After another recovery the thread would run on without them.
      const message = `The tasks cannot return to their last commit: ${asError(cause).message}`
      throw new StreamsError(message, { cause })
    }
  }

  get #nowMs(): number {
    return this.#thread.app.world.clock.monotonicMs()
  }
}
