import type { PartitionState } from '../positions/partition-state.ts'
import type { SubscriptionState } from '../positions/subscription-state.ts'
import type { FetchBuffer } from './fetch-buffer.ts'
import { FEW_RECORDS } from './fetched-partition.ts'
import type { MemoryBudget } from './memory-budget.ts'

export interface FetchSizes {
  readonly minBytes: number
  readonly maxBytes: number
  readonly maxPartitionBytes: number
  readonly readCommitted: boolean
}

export interface PlannedFetch {
  readonly nodeId: number
  readonly states: readonly PartitionState[]
  readonly minBytes: number
  readonly maxBytes: number
  /** The memory that is set aside for the response: none if it will probably be small. */
  readonly reservedBytes: number
}

/** A broker cuts off the last batch at a partition's limit, so a limit covers several small ones. */
const SEVERAL_BATCHES = { count: 4, maxBytes: 64 * 1024 }
/** The next batch may be a little larger than those before. */
const BATCH_HEADROOM = 1.125

/** Decides which partitions are fetched, and how many bytes, so that the responses fit the budget. */
export class FetchPlanner {
  /** Whether the last plan has left out a partition for lack of memory. */
  isShortOfMemory = false
  readonly #subscription: SubscriptionState
  readonly #buffer: FetchBuffer
  readonly #budget: MemoryBudget
  readonly #sizes: FetchSizes
  /** By node. */
  readonly #inFlight = new Map<number, PlannedFetch>()
  /** By node: the partition whose turn it was, and whose batch did not fit into the response. */
  readonly #passedOver = new Map<number, PartitionState>()
  /** The number of partitions that shared the memory for backlogs at the last plan. */
  #backlogs = 1
  /** The estimate for partitions that have not been read yet. */
  #batchBytes = 0

  constructor(
    subscription: SubscriptionState,
    buffer: FetchBuffer,
    budget: MemoryBudget,
    sizes: FetchSizes,
  ) {
    this.#subscription = subscription
    this.#buffer = buffer
    this.#budget = budget
    this.#sizes = sizes
  }

  /**
   * Plans at most one fetch for each idle node. `nodeFor` returns the node of a partition if it can
   * be fetched now. A reader that `isStarved` gets a small fetch even if the budget is used up.
   * Report the end of each fetch with `ended`.
   */
  plan(nodeFor: (state: PartitionState) => number | undefined, isStarved: boolean): PlannedFetch[] {
    const { maxBacklogBytes, maxFetchedBytes, maxResponseBytes } = this.#budget
    const { byNode, backlogged } = this.#candidates(nodeFor)
    const planned: PlannedFetch[] = []
    if (byNode.size === 0) return planned
    this.isShortOfMemory = false
    const nodeCount = byNode.size + this.#inFlight.size
    const reserving = [...this.#inFlight.values()].filter(({ reservedBytes }) => reservedBytes > 0)
    const nodeBytes = maxResponseBytes / (backlogged.size + reserving.length)
    let usedBytes = this.#budget.fetchedBytes
    for (const { reservedBytes } of reserving) usedBytes += reservedBytes
    // What is kept for nodes whose turn it is. Those after them would else take it every time.
    let keptBytes = 0
    for (const [nodeId, first] of backlogged) {
      const freeBytes = maxBacklogBytes - usedBytes - keptBytes
      const leastBytes = Math.min(maxResponseBytes, this.partitionBytes(first))
      // It is not worth a request to fill every small gap.
      const fits = freeBytes >= Math.max(leastBytes, maxResponseBytes / 4)
      const all = byNode.get(nodeId)
      if (!fits || all === undefined) keptBytes += Math.max(leastBytes, nodeBytes)
      if (all === undefined) continue
      this.isShortOfMemory ||= !fits
      if (!fits && !isStarved) continue
      const states = fits ? all : all.filter((state) => this.#isMissed(state, true))
      if (!states.some((state) => this.#hasBacklog(state))) continue
      const maxBytes = fits
        ? Math.min(freeBytes, Math.max(leastBytes, nodeBytes))
        : Math.min(leastBytes, nodeBytes)
      const fetch = this.#begin(nodeId, states, maxBytes, true)
      planned.push(fetch)
      usedBytes += fetch.reservedBytes
      byNode.delete(nodeId)
    }
    // The other fetches wait for new records.
    const freeBytes = maxFetchedBytes - usedBytes
    this.isShortOfMemory ||= byNode.size > 0 && usedBytes >= maxBacklogBytes
    if (freeBytes <= 0 && !isStarved) return planned
    const maxBytes = Math.min(maxResponseBytes, Math.max(freeBytes, maxResponseBytes / 4))
    for (const [nodeId, all] of byNode) {
      const states = this.isShortOfMemory
        ? all.filter((state) => !this.#hasBacklog(state) && this.#isMissed(state, freeBytes <= 0))
        : all
      if (states.length > 0) planned.push(this.#begin(nodeId, states, maxBytes / nodeCount, false))
    }
    return planned
  }

  /** `served` are the partitions of which the response had records. */
  ended(fetch: PlannedFetch, served: ReadonlySet<PartitionState>): void {
    this.#inFlight.delete(fetch.nodeId)
    if (served.size === 0) return
    for (const state of served) this.#batchBytes = state.batchBytes ?? 0
    const first = fetch.states.find((state) => served.has(state) || this.lag(state) > 0)
    if (first !== undefined && !served.has(first)) this.#passedOver.set(fetch.nodeId, first)
  }

  /**
   * The limit of a partition in a request. If the reader works on all partitions at a time, their
   * backlogs share the memory; otherwise they take turns.
   */
  partitionBytes(state: PartitionState): number {
    const { maxPartitionBytes } = this.#sizes
    const isShared = this.#buffer.queues?.takesBatches === false && this.#hasBacklog(state)
    const batchBytes = state.batchBytes ?? this.#batchBytes
    const shareBytes = Math.max(
      this.#budget.maxBacklogBytes / this.#backlogs,
      Math.min(SEVERAL_BATCHES.count * batchBytes, SEVERAL_BATCHES.maxBytes),
    )
    const fullBytes = isShared ? Math.min(shareBytes, maxPartitionBytes) : maxPartitionBytes
    const bytes = Math.max(state.fetchScale * fullBytes, BATCH_HEADROOM * batchBytes)
    return Math.min(maxPartitionBytes, Math.ceil(bytes))
  }

  /** Whether the partition needs no fetch until the reader has taken some of its records. */
  hasEnough(state: PartitionState): boolean {
    const isFull = state.bufferedBytes > 0 && state.bufferedBytes >= this.partitionBytes(state)
    return isFull || this.#buffer.isStalled(state)
  }

  /**
   * The partitions that could be fetched, and the first backlog of each node that has no memory
   * reserved. Those come first that were served longest ago.
   */
  #candidates(nodeFor: (state: PartitionState) => number | undefined) {
    const byNode = new Map<number, PartitionState[]>()
    const backlogged = new Map<number, PartitionState>()
    let backlogs = 0
    for (const state of this.#subscription.assigned.values()) {
      const hasBacklog = !state.isPaused && this.#hasBacklog(state)
      if (hasBacklog) backlogs++
      const nodeId = nodeFor(state)
      if (nodeId === undefined || this.hasEnough(state)) continue
      const inFlight = this.#inFlight.get(nodeId)
      const needsMemory = hasBacklog && (inFlight?.reservedBytes ?? 0) === 0
      if (needsMemory && !backlogged.has(nodeId)) backlogged.set(nodeId, state)
      if (inFlight !== undefined) continue
      const same = byNode.get(nodeId)
      if (same === undefined) byNode.set(nodeId, [state])
      else same.push(state)
    }
    this.#backlogs = Math.max(1, backlogs)
    return { byNode, backlogged }
  }

  #begin(nodeId: number, states: PartitionState[], bytes: number, reserves: boolean): PlannedFetch {
    // Only the first batch of a response may exceed the limits (KIP-74), and within a fetch session
    // the broker chooses the order.
    const passedOver = this.#passedOver.get(nodeId)
    const isAlone = passedOver !== undefined && states.includes(passedOver)
    if (isAlone) this.#passedOver.delete(nodeId)
    const sizes = this.#sizes
    const maxBytes = Math.min(sizes.maxBytes, Math.max(sizes.minBytes, Math.ceil(bytes)))
    const fetch = {
      nodeId,
      states: isAlone && this.lag(passedOver) > 0 ? [passedOver] : states,
      // The limits may keep a response below `fetch.min.bytes`, however large the backlog is.
      minBytes: states.some((state) => this.lag(state) > FEW_RECORDS) ? 1 : sizes.minBytes,
      maxBytes,
      reservedBytes: reserves ? maxBytes : 0,
    }
    this.#inFlight.set(nodeId, fetch)
    return fetch
  }

  /** Whether the reader would take records of the partition, and there are none. */
  #isMissed(state: PartitionState, overdraws: boolean): boolean {
    if (overdraws && !this.#buffer.mayOverdraw(state)) return false
    return state.buffered.length === 0 && this.#buffer.relievesStarvation(state)
  }

  /** Any partition may have one before its first response. */
  #hasBacklog(state: PartitionState): boolean {
    return state.highWatermark < 0 || this.lag(state) > FEW_RECORDS
  }

  /** The number of records that are known and not fetched. */
  lag({ lastStableOffset, highWatermark, fetchOffset }: PartitionState): number {
    return (this.#sizes.readCommitted ? lastStableOffset : highWatermark) - fetchOffset
  }
}
