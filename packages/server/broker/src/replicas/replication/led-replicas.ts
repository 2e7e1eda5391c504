import type { PartitionLog } from '@samsa/log'
import { PartitionReplicas } from '@samsa/replication'
import type { FollowerFetch, IsrResult, IsrChange, RemoteReplica } from '@samsa/replication'
import { CommitWaiters } from '../partitions/commit-waiters.ts'
import type { Partition } from '../partitions/partition.ts'
import type { IsrUpdates } from './isr-updates.ts'

/**
 * The other replicas of a partition that this broker leads. There is none of these for a partition
 * with a single replica.
 */
export class LedReplicas {
  readonly #partition: Partition
  readonly #updates: IsrUpdates
  readonly #view: PartitionReplicas
  /** Made by the first: DeleteRecords that wait until all replicas have deleted. */
  #deletions: CommitWaiters | undefined

  constructor(partition: Partition, updates: IsrUpdates) {
    this.#partition = partition
    this.#updates = updates
    this.#view = new PartitionReplicas(updates.cluster)
  }

  get isr(): readonly number[] {
    return this.#view.isr
  }

  get followers(): readonly RemoteReplica[] {
    return this.#view.followers
  }

  follower(brokerId: number): RemoteReplica | undefined {
    return this.#view.follower(brokerId)
  }

  /** The replicas, the ISR or the leader epoch changed in the metadata. */
  assign(log: PartitionLog): void {
    this.#view.assign(this.#partition.registration, log.logEndOffset, this.#updates.nowMs())
    this.#deletions?.committed(this.lowWatermark(log))
  }

  truncated({ logEndOffset }: PartitionLog): void {
    this.#view.truncated(logEndOffset)
  }

  /** Where the high watermark may go, at most to `endOffset`; undefined if it must not move. */
  highWatermark(endOffset: number): number | undefined {
    return this.#view.highWatermark(
      endOffset,
      this.#partition.minInSyncReplicas,
      this.#updates.nowMs(),
    )
  }

  /**
   * A follower asks for what comes after `fetchOffset`, so it has the rest. False if the fetch was
   * sent by its broker in an earlier life.
   */
  fetched(follower: RemoteReplica, fetch: FollowerFetch, log: PartitionLog): boolean {
    const { logEndOffset } = follower
    // Another session of the follower skips the partition, and must correct what this one says.
    if (follower.isSkipped) this.#partition.changed()
    if (!this.#view.fetched(follower, fetch, log.logEndOffset, this.#updates.nowMs())) return false
    this.#request(this.#view.expand(follower, log.highWatermark))
    if (follower.logEndOffset !== logEndOffset) this.#partition.leader.advance()
    this.#deletions?.committed(this.lowWatermark(log))
    return true
  }

  /** Asks for an ISR without the replicas that fell behind. */
  shrink(log: PartitionLog): void {
    this.#request(this.#view.shrink(log.logEndOffset, this.#updates.nowMs()))
    // A replica outside the ISR holds back the high watermark while it counts as caught up. Only
    // the passing of time ends that.
    this.#partition.leader.advance()
  }

  onResponse(change: IsrChange, result: IsrResult): ReturnType<PartitionReplicas['onResponse']> {
    const outcome = this.#view.onResponse(change, result)
    this.#partition.changed()
    this.#partition.leader.advance()
    return outcome
  }

  /** The least log start offset of all replicas whose brokers are alive. */
  lowWatermark({ logStartOffset }: PartitionLog): number {
    return this.#view.lowWatermark(logStartOffset)
  }

  /**
   * Reports 0 once every replica has deleted the records below `offset`, or an error code if this
   * broker will not see that.
   */
  whenDeleted(offset: number, result: (errorCode: number) => void, owner: object): void {
    this.#deletions ??= new CommitWaiters(this.#updates.turn)
    this.#deletions.add(offset, result, owner)
  }

  /** Responds to what the owner waits for before it returns. */
  dismiss(owner: object, errorCode: number): void {
    this.#deletions?.dismiss(owner, errorCode)
  }

  /** This broker does not lead the partition any more, or its other replicas are gone. */
  end(errorCode: number): void {
    this.#updates.end(this.#partition)
    this.#deletions?.lost(0, errorCode)
  }

  #request(change: IsrChange | undefined): void {
    if (change !== undefined) this.#updates.request(this.#partition, change)
  }
}
