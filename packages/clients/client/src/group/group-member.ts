import type { ConsumerGroupMetadata } from '../consumer/offset-and-metadata.ts'
import type { TopicPartition } from '../topic-partition.ts'
import type { BackupHeartbeats } from './backup-heartbeats.ts'
import type { Identities } from './group-offsets.ts'

/**
 * Whether a consumer leaves its group when it is closed (KIP-1092). By default static members
 * remain and others leave.
 */
export type GroupMembershipOperation = 'default' | 'leave_group' | 'remain_in_group'

/** Counts for `metrics()`. */
export interface MemberMeters {
  heartbeats: number
  /** On the monotonic clock; -1 before the first heartbeat. */
  lastHeartbeatAtMs: number
  heartbeatLatencyMaxMs: number
  joins: number
}

/**
 * A member of a group of either protocol. It sends heartbeats in the background. Partitions are
 * only assigned and revoked within `attend`.
 */
export interface GroupMember extends Identities {
  /**
   * Does the work of the member within a poll, for example a rebalance. Returns undefined if there
   * is none. Rejects if the membership has failed or a listener has thrown.
   */
  attend(): Promise<void> | undefined
  /** Whether `attend` has something to do now. */
  readonly wantsAttention: boolean
  /** When `attend` must be called again, on the monotonic clock. */
  wakeAtMs(): number | undefined
  /**
   * Sends a heartbeat if one is due. Waits for its response, for at most the heartbeat interval.
   * Never rejects.
   */
  heartbeatIfDue(): Promise<void>
  subscriptionChanged(): void
  /**
   * The metadata was refreshed. The leader of a classic group checks whether the group must
   * rebalance.
   */
  topicsChanged(): void
  enforceRebalance(reason: string): void
  /**
   * A former member keeps its last generation: the coordinator would accept the offsets of a
   * transaction that names none.
   */
  groupMetadata(): ConsumerGroupMetadata
  readonly meters: MemberMeters
  readonly backup: BackupHeartbeats
  /** Whether the consumer is a member of the group, as far as it knows. */
  readonly isMember: boolean
  readonly isRebalancing: boolean
  /** Whether its partitions are still its own, so that it may commit before it releases them. */
  readonly ownsPartitions: boolean
  /** What the member waits for; undefined if it does not wait. */
  waitsFor(): string | undefined
  /** Leaves the group. The caller must commit and release the partitions before. */
  leave(operation: GroupMembershipOperation, timeoutMs: number): Promise<void>
}

/** The consumer as its group membership sees it: its subscription and its partitions. */
export interface PartitionHost {
  owned(): TopicPartition[]
  /** The topics that are currently subscribed by name. */
  topics(): readonly string[]
  /** The pattern that the broker matches. */
  pattern(): string | undefined
  /** Whether the subscription contains this topic. */
  isSubscribed(topic: string): boolean
  /** Commits if auto commit is on. Never rejects. */
  commitBeforeRebalance(): Promise<void>
  /**
   * Calls the listener and then releases the partitions. Never rejects: see `takeListenerError`.
   */
  revoke(partitions: readonly TopicPartition[]): Promise<void>
  /** With `wasBlocked`, it first tries to commit what has been processed. */
  lose(partitions: readonly TopicPartition[], wasBlocked: boolean): Promise<void>
  install(all: readonly TopicPartition[], added: readonly TopicPartition[]): Promise<void>
  /** Whether the caller has read records without a poll since the last call. */
  wasActive(): boolean
  /** Whether `revoke` is waiting for the handlers of a run. */
  readonly waitsForHandlers: boolean
  /** The first error that a listener has thrown since the last call. */
  takeListenerError(): unknown
  warn(message: string): void
  /** Ends the wait of a poll, because the member needs `attend`. */
  ring(): void
}
