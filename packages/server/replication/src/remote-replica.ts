/** The replica's state as its fetch reports it. */
export interface FollowerFetch {
  /** The follower has everything below. */
  readonly fetchOffset: number
  readonly logStartOffset: number
  /** -1 where the version of the request has none. */
  readonly brokerEpoch: number
}

/** The fetch session of a follower, in which the leader skips partitions without news. */
export interface SkippingFetches {
  readonly lastFetchMs: number
}

const UNKNOWN_OFFSET = -1

/** Another replica of a partition as the leader knows it from its fetches (Kafka's Replica). */
export class RemoteReplica {
  readonly brokerId: number
  /** -1 until it has fetched from this leader. */
  logStartOffset = UNKNOWN_OFFSET
  /** -1 until it has fetched from this leader. */
  logEndOffset = UNKNOWN_OFFSET
  /** The broker epoch of its last fetch; undefined until it has fetched from this leader. */
  brokerEpoch: number | undefined
  #lastCaughtUpMs = -Infinity
  #lastFetchMs = -Infinity
  /** Where the leader's log ended at the last fetch. */
  #leaderEndOffset = UNKNOWN_OFFSET
  #skipping: SkippingFetches | undefined

  constructor(brokerId: number) {
    this.brokerId = brokerId
  }

  /** The latest time at which it had everything that the leader had. */
  get lastCaughtUpMs(): number {
    return Math.max(this.#lastCaughtUpMs, this.#skipping?.lastFetchMs ?? -Infinity)
  }

  get isSkipped(): boolean {
    return this.#skipping !== undefined
  }

  /**
   * It has fetched at the end of the leader's log, and each further fetch of the session counts as
   * the same. The caller must end that as soon as the log or the fetch changes.
   */
  beginSkipping(fetches: SkippingFetches): void {
    this.#skipping = fetches
  }

  endSkipping(fetches: SkippingFetches): void {
    if (this.#skipping !== fetches) return
    this.#lastCaughtUpMs = this.lastCaughtUpMs
    this.#lastFetchMs = Math.max(this.#lastFetchMs, fetches.lastFetchMs)
    this.#skipping = undefined
  }

  /**
   * A new leader epoch begins. A replica in sync gets the full `replica.lag.time.max.ms` to fetch
   * from its leader.
   */
  leaderElected(leaderEndOffset: number, isInSync: boolean, nowMs: number): void {
    this.#leaderEndOffset = leaderEndOffset
    this.#lastFetchMs = isInSync ? nowMs : -Infinity
    this.#lastCaughtUpMs = this.#lastFetchMs
    this.#skipping = undefined
  }

  /**
   * The replica has caught up if it asks for the leader's end. It has also caught up, as of its
   * last fetch, if it now asks for what was the end then: so a replica stays in sync although the
   * leader is written all the time.
   */
  fetched(
    { fetchOffset, logStartOffset, brokerEpoch }: FollowerFetch,
    leaderEndOffset: number,
    nowMs: number,
  ): void {
    if (fetchOffset >= leaderEndOffset) this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, nowMs)
    else if (fetchOffset >= this.#leaderEndOffset)
      this.#lastCaughtUpMs = Math.max(this.#lastCaughtUpMs, this.#lastFetchMs)
    this.logStartOffset = logStartOffset
    this.logEndOffset = fetchOffset
    this.brokerEpoch = brokerEpoch
    this.#leaderEndOffset = Math.max(this.#leaderEndOffset, leaderEndOffset)
    this.#lastFetchMs = nowMs
  }

  isCaughtUp(leaderEndOffset: number, maxLagMs: number, nowMs: number): boolean {
    return this.logEndOffset === leaderEndOffset || nowMs - this.lastCaughtUpMs <= maxLagMs
  }
}
