import { isrFailure } from './isr-change.ts'
import type { IsrResult, IsrChange, IsrFailure } from './isr-change.ts'
import { RemoteReplica } from './remote-replica.ts'
import type { FollowerFetch } from './remote-replica.ts'

/** The metadata of a partition, as far as its leader needs it here. */
export interface ReplicaAssignment {
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly leaderEpoch: number
  readonly partitionEpoch: number
}

export interface BrokerStatus {
  readonly epoch: number
  readonly fenced: boolean
  readonly inControlledShutdown: boolean
}

/** The cluster state that all partition leaders of a broker share. */
export interface ClusterView {
  readonly brokerId: number
  /** `replica.lag.time.max.ms` */
  readonly maxLagMs: number
  brokerEpoch(): number
  broker(id: number): BrokerStatus | undefined
}

/**
 * The replicas of a partition as its leader sees them (the leader's half of Kafka's Partition):
 * which are in sync, and how far the high watermark may go. It begins with the leadership; a leader
 * that is elected again keeps it.
 */
export class PartitionReplicas {
  readonly #cluster: ClusterView
  #followers: readonly RemoteReplica[] = []
  #isr: readonly number[] = []
  /** The change that the controller is asked for; one at a time. */
  #change: IsrChange | undefined
  #leaderEpoch = -1
  #partitionEpoch = -1
  #epochStartOffset = 0

  constructor(cluster: ClusterView) {
    this.#cluster = cluster
  }

  get followers(): readonly RemoteReplica[] {
    return this.#followers
  }

  /** The ISR that the controller has confirmed. A change under way does not count. */
  get isr(): readonly number[] {
    return this.#isr
  }

  get partitionEpoch(): number {
    return this.#partitionEpoch
  }

  follower(brokerId: number): RemoteReplica | undefined {
    return this.#followers.find((follower) => follower.brokerId === brokerId)
  }

  /** Takes over new metadata. False if a response of the controller was newer. */
  assign(
    { replicas, isr, leaderEpoch, partitionEpoch }: ReplicaAssignment,
    logEndOffset: number,
    nowMs: number,
  ): boolean {
    if (partitionEpoch < this.#partitionEpoch) return false
    const others = replicas.filter((id) => id !== this.#cluster.brokerId)
    // Another broker may have led in a skipped epoch, and the followers may have truncated their
    // logs since their last fetch.
    if (leaderEpoch > this.#leaderEpoch + 1) this.#followers = []
    this.#followers = others.map((id) => this.follower(id) ?? new RemoteReplica(id))
    // The controller removes a replica whose disk hangs. It is not about to join again.
    for (const follower of this.#followers)
      if (this.#isr.includes(follower.brokerId) && !isr.includes(follower.brokerId))
        follower.leaderElected(logEndOffset, false, nowMs)
    this.#isr = isr
    // The metadata of the last change can arrive after its response. The controller may still
    // accept a change that builds on it.
    if (partitionEpoch > this.#partitionEpoch) this.#change = undefined
    this.#partitionEpoch = partitionEpoch
    if (leaderEpoch <= this.#leaderEpoch) return true
    this.#leaderEpoch = leaderEpoch
    this.#epochStartOffset = logEndOffset
    for (const follower of this.#followers)
      follower.leaderElected(logEndOffset, isr.includes(follower.brokerId), nowMs)
    return true
  }

  /** The leader has removed the end of its log. What the followers have reported includes that. */
  truncated(logEndOffset: number): void {
    this.#epochStartOffset = logEndOffset
    for (const follower of this.#followers) follower.logEndOffset = -1
  }

  /**
   * Notes a follower's fetch. False if it was sent before the broker's present registration: then
   * it says nothing of the replica (KIP-903).
   */
  fetched(
    follower: RemoteReplica,
    fetch: FollowerFetch,
    logEndOffset: number,
    nowMs: number,
  ): boolean {
    const broker = this.#cluster.broker(follower.brokerId)
    if (fetch.brokerEpoch !== -1 && broker?.fenced === false && broker.epoch > fetch.brokerEpoch)
      return false
    follower.fetched(fetch, logEndOffset, nowMs)
    return true
  }

  /**
   * How far the high watermark may go: to the least end of the replicas in sync, at most to
   * `endOffset`. Undefined if fewer than `min.insync.replicas` are in sync: then it does not move
   * (KIP-966). A change under way counts with the larger ISR, since it may hold already (KIP-497).
   * A replica that has caught up and is about to join counts too, or the high watermark would run
   * away from it.
   */
  highWatermark(endOffset: number, minInSyncReplicas: number, nowMs: number): number | undefined {
    if (this.isUnderMinIsr(minInSyncReplicas)) return undefined
    let lowest = endOffset
    for (const follower of this.#followers) {
      const holdsBack =
        follower.logEndOffset < lowest &&
        (this.#mayBeInSync(follower.brokerId) || this.#isAboutToJoin(follower, endOffset, nowMs))
      if (holdsBack) {
        lowest = follower.logEndOffset
      }
    }
    return lowest
  }

  /** The minimum is capped at the number of replicas. */
  isUnderMinIsr(minInSyncReplicas: number): boolean {
    return this.#isr.length < Math.min(minInSyncReplicas, this.#followers.length + 1)
  }

  /**
   * The ISR with a follower that may join: it has reached the high watermark and this epoch's
   * beginning (what lies between may be committed), and its broker is alive with the broker epoch
   * with which it fetched.
   */
  expand(follower: RemoteReplica, highWatermark: number): IsrChange | undefined {
    const { brokerId, logEndOffset } = follower
    if (this.#change !== undefined || this.#isr.includes(brokerId)) return undefined
    if (
      logEndOffset < highWatermark ||
      logEndOffset < this.#epochStartOffset ||
      !this.#isEligible(follower)
    )
      return undefined
    return this.#propose('expand', [brokerId], [...this.#isr, brokerId])
  }

  /** The ISR without those that have not caught up for `replica.lag.time.max.ms`. */
  shrink(logEndOffset: number, nowMs: number): IsrChange | undefined {
    if (this.#change !== undefined) return undefined
    const { brokerId, maxLagMs } = this.#cluster
    const lost = this.#isr.filter(
      (id) =>
        id !== brokerId && this.follower(id)?.isCaughtUp(logEndOffset, maxLagMs, nowMs) !== true,
    )
    if (lost.length === 0) return undefined
    return this.#propose(
      'shrink',
      lost,
      this.#isr.filter((id) => !lost.includes(id)),
    )
  }

  /**
   * The controller's response. `outdated`: other metadata came first, or the response is for
   * another leader epoch.
   */
  onResponse(change: IsrChange, result: IsrResult): 'changed' | 'outdated' | IsrFailure {
    if (this.#change !== change) return 'outdated'
    if (result.errorCode !== 0) {
      const failure = isrFailure(result.errorCode)
      if (failure === 'undone') this.#change = undefined
      return failure
    }
    if (result.leaderEpoch !== this.#leaderEpoch || result.partitionEpoch < this.#partitionEpoch)
      return 'outdated'
    this.#change = undefined
    this.#isr = result.isr
    this.#partitionEpoch = result.partitionEpoch
    return 'changed'
  }

  /**
   * The least log start offset of the replicas whose brokers are alive: what DeleteRecords waits
   * for.
   */
  lowWatermark(logStartOffset: number): number {
    let lowest = logStartOffset
    for (const follower of this.#followers) {
      if (
        follower.logStartOffset < lowest &&
        this.#cluster.broker(follower.brokerId)?.fenced === false
      )
        lowest = follower.logStartOffset
    }
    return lowest
  }

  #propose(
    kind: IsrChange['kind'],
    brokerIds: readonly number[],
    isr: readonly number[],
  ): IsrChange {
    const newIsr = isr.map((brokerId) => ({ brokerId, brokerEpoch: this.#epochOf(brokerId) }))
    this.#change = {
      kind,
      brokerIds,
      newIsr,
      leaderEpoch: this.#leaderEpoch,
      partitionEpoch: this.#partitionEpoch,
    }
    return this.#change
  }

  #epochOf(brokerId: number): number {
    if (brokerId === this.#cluster.brokerId) return this.#cluster.brokerEpoch()
    return this.follower(brokerId)?.brokerEpoch ?? -1
  }

  #mayBeInSync(brokerId: number): boolean {
    return (
      this.#isr.includes(brokerId) ||
      (this.#change?.kind === 'expand' && this.#change.brokerIds.includes(brokerId))
    )
  }

  #isAboutToJoin(follower: RemoteReplica, endOffset: number, nowMs: number): boolean {
    return (
      follower.isCaughtUp(endOffset, this.#cluster.maxLagMs, nowMs) && this.#isEligible(follower)
    )
  }

  #isEligible({ brokerId, brokerEpoch }: RemoteReplica): boolean {
    const broker = this.#cluster.broker(brokerId)
    if (broker === undefined || broker.fenced || broker.inControlledShutdown) return false
    return brokerEpoch === -1 || brokerEpoch === broker.epoch
  }
}
