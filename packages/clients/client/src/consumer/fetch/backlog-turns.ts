import type { PartitionState } from '../positions/partition-state.ts'
import type { SubscriptionState } from '../positions/subscription-state.ts'
import type { FetchBuffer } from './fetch-buffer.ts'
import type { FetchPlanner, PlannedFetch } from './fetch-planner.ts'
import type { MemoryBudget } from './memory-budget.ts'
import type { PrefetchShare } from './shared-prefetch.ts'

interface Dependencies {
  readonly subscription: SubscriptionState
  readonly buffer: FetchBuffer
  readonly planner: FetchPlanner
  readonly budget: MemoryBudget
}

/**
 * Keeps a consumer within its part of a SharedPrefetch. Partitions without lag are always fetched,
 * so new records do not wait for a turn, and a lag of 0 stays true.
 */
export class BacklogTurns {
  /** Whether a response has come since the last take. It is kept for one, so each makes progress. */
  hasNewRecords = false
  /** Whether partitions with lag are left out of fetches. */
  isHeldBack = false
  readonly #share: PrefetchShare
  readonly #dependencies: Dependencies
  readonly #ownMaxBytes: number

  constructor(share: PrefetchShare, dependencies: Dependencies) {
    this.#share = share
    this.#dependencies = dependencies
    this.#ownMaxBytes = dependencies.budget.totalBytes
  }

  /** Begins or ends a turn, and frees memory. Call it before fetches are planned. */
  update(): void {
    const share = this.#share
    const { subscription, buffer, planner, budget } = this.#dependencies
    const hasMuch = budget.fetchedBytes + budget.decompressedBytes > share.keptBytes
    const behind = [...subscription.assigned.values()].filter(
      (state) =>
        !state.isPaused && (planner.lag(state) > 0 || (hasMuch && state.bufferedBytes > 0)),
    )
    const isInUse = hasMuch || behind.some((state) => state.isFetching || share.mayFetchBacklog)
    if (!isInUse) share.release()
    // A reader with full queues, such as a paused one, has no use for a turn.
    if (behind.some((state) => buffer.relievesStarvation(state))) share.request()
    const mayKeepMuch = share.hasTurn || this.hasNewRecords
    if (hasMuch && !mayKeepMuch) buffer.giveBack()
    this.isHeldBack = behind.length > 0 && !share.mayFetchBacklog
    budget.totalBytes = Math.min(this.#ownMaxBytes, share.maxBytes)
  }

  holdsBack(state: PartitionState): boolean {
    return this.isHeldBack && this.#dependencies.planner.lag(state) > 0
  }

  fetches({ states }: PlannedFetch): void {
    if (states.some((state) => this.#dependencies.planner.lag(state) > 0)) this.#share.use()
  }

  took(hasRecords: boolean): void {
    this.hasNewRecords = false
    // New records of other partitions must not use up a turn before its first fetch.
    if (hasRecords && this.#dependencies.budget.fetchedBytes > 0) this.#share.use()
  }

  close(): void {
    this.#share.close()
  }
}
