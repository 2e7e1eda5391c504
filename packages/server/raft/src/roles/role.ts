import type { Endpoint, ReplicaKey } from '../voter-set.ts'

/** KRaft's roles (KIP-595; `prospective`: KIP-996). */
export type RaftRole =
  | 'unattached'
  | 'prospective'
  | 'candidate'
  | 'follower'
  | 'leader'
  | 'resigned'

/** The behaviour of a replica in one role (Kafka's EpochState). */
export interface Role {
  readonly name: RaftRole
  /** The leader of the epoch; undefined while it is not known. */
  readonly leader: LeaderPlace | undefined
  /** The candidate that got this replica's vote in this epoch. A replica votes once per epoch. */
  readonly vote: ReplicaKey | undefined
  /**
   * Whether this replica votes for the candidate (with `isPreVote`: would vote). `isUpToDate`: the
   * candidate's log is not behind this one.
   */
  grants(candidate: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean
  /**
   * Does what is due, which may change the role. Returns the time of the next call in ms; Infinity
   * if no time is set.
   */
  poll(nowMs: number): number
  /** Releases what the role holds. Called when another role begins. */
  end?(nowMs: number): void
}

export interface LeaderPlace {
  readonly id: number
  /** Empty if the address of the leader is not known. */
  readonly endpoints: readonly Endpoint[]
}

/** The changes from one role to another. */
export interface Transitions {
  /** Becomes `unattached`, in this epoch or a higher one. */
  toUnattached(nowMs: number, epoch: number, leader?: LeaderPlace): void
  toFollower(nowMs: number, epoch: number, leader: LeaderPlace): void
  /** `cause`: why this replica wants an election, for the log. */
  toProspective(nowMs: number, cause: string): void
  toCandidate(nowMs: number): void
  toLeader(nowMs: number, grantingVoters: readonly number[]): void
  toResigned(nowMs: number, cause: string): void
}

/** Whether a replica without a leader grants a vote (KIP-996). */
export function grantsWithoutLeader(
  role: Pick<Role, 'leader' | 'vote'>,
  candidate: ReplicaKey,
  isUpToDate: boolean,
  isPreVote: boolean,
): boolean {
  if (isPreVote) return isUpToDate
  const { vote } = role
  if (vote !== undefined) {
    return (
      vote.id === candidate.id &&
      (vote.directoryId === undefined || vote.directoryId === candidate.directoryId)
    )
  }
  return role.leader === undefined && isUpToDate
}
