import type { ControlRecordInput } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type { Replica } from '../replica.ts'
import { sameVoter } from '../voter-set.ts'
import type { ReplicaKey } from '../voter-set.ts'
import type { AnyRole } from './any-role.ts'
import { Candidate } from './candidate.ts'
import { Follower } from './follower.ts'
import { Leader } from './leader.ts'
import { Prospective } from './prospective.ts'
import { Resigned } from './resigned.ts'
import type { LeaderPlace, Role, Transitions } from './role.ts'
import { Unattached } from './unattached.ts'

/**
 * The role of a replica and its changes (Kafka's QuorumState). The epoch, the vote and the leader
 * are on disk before a role takes effect.
 */
export class RoleChanges implements Transitions {
  readonly #replica: Replica
  #current: AnyRole
  #reported = { leaderId: -1, epoch: 0 }
  /** Why the leader changes, as far as this replica knows. */
  #cause = 'this node has started'

  constructor(replica: Replica) {
    this.#replica = replica
    this.#current = new Unattached(replica, this, { electionAtMs: Infinity })
  }

  get current(): AnyRole {
    return this.#current
  }

  /** An only voter that leads cannot be outvoted, so no higher epoch deposes it. */
  get isUncontested(): boolean {
    return this.#current.name === 'leader' && this.#replica.isOnlyVoter
  }

  /**
   * Determines the first role from the state that the replica had when it stopped. `logEpoch` is
   * the epoch of the log's last record.
   */
  begin(nowMs: number, logEpoch: number): void {
    const replica = this.#replica
    const state = replica.options.quorumState.read()
    replica.epoch = Math.max(state?.epoch ?? 0, logEpoch)
    if (replica.isOnlyVoter) {
      this.toCandidate(nowMs)
      return
    }
    const electionAtMs = nowMs + replica.electionTimeoutMs()
    const isOfLastEpoch = state !== undefined && state.epoch === replica.epoch
    const vote =
      isOfLastEpoch && state.votedId >= 0
        ? { id: state.votedId, directoryId: state.votedDirectoryId }
        : undefined
    // A former leader that is now only a broker must not resign, because that would begin a new
    // epoch.
    const keepsLeader =
      isOfLastEpoch && (replica.canBecomeVoter || state.leaderId !== replica.key.id)
    const leaderId = keepsLeader ? state.leaderId : -1
    if (leaderId === replica.key.id) {
      // It may have lost records of this epoch that others have. So it neither leads nor votes in
      // this epoch again. Without successors, all other voters would wait for the longest backoff.
      const successors = replica.otherVoters().map(({ key }) => key)
      this.#become(nowMs, new Resigned(replica, this, successors, electionAtMs))
    } else if (vote !== undefined && vote.id === replica.key.id && replica.isVoter) {
      this.#become(nowMs, new Candidate(replica, this, electionAtMs))
    } else {
      const endpoints = replica.voters.voters.get(leaderId)?.endpoints ?? []
      const leader = leaderId < 0 ? undefined : { id: leaderId, endpoints }
      if (leader !== undefined && endpoints.length > 0)
        this.#become(nowMs, new Follower(replica, this, leader, vote, nowMs))
      else this.#become(nowMs, new Unattached(replica, this, { leader, vote, electionAtMs }))
    }
    this.#remember()
  }

  toUnattached(nowMs: number, epoch: number, leader?: LeaderPlace): void {
    const last = this.#current
    assert(
      epoch > this.#replica.epoch || last.name === 'prospective',
      'a replica leaves its leader only for a higher epoch',
    )
    if (epoch > this.#replica.epoch && last.name !== 'resigned')
      this.#cause = 'another voter has begun an election'
    const vote = this.#enter(epoch)
    // The time of the next election stays. Otherwise a replica with short timeouts could prevent
    // the elections of all others.
    const isLost = last.name === 'prospective' && last.votes.isLost
    const electionAtMs =
      'electionAtMs' in last && !isLost && last.electionAtMs > nowMs
        ? last.electionAtMs
        : nowMs + this.#replica.electionTimeoutMs()
    this.#become(nowMs, new Unattached(this.#replica, this, { leader, vote, electionAtMs }))
    this.#remember()
  }

  toFollower(nowMs: number, epoch: number, leader: LeaderPlace): void {
    assert(leader.id !== this.#replica.key.id, 'a replica does not follow itself')
    assert(
      epoch > this.#replica.epoch || this.#current.name !== 'leader',
      'an epoch has one leader',
    )
    this.#cause = `node ${leader.id} has won the election`
    const vote = this.#enter(epoch)
    this.#become(nowMs, new Follower(this.#replica, this, leader, vote, nowMs))
    this.#remember()
  }

  /** Writes nothing to disk, because epoch and vote do not change. */
  toProspective(nowMs: number, cause: string): void {
    assert(this.#replica.isVoter, 'only voters stand for election')
    this.#cause = cause
    this.#become(
      nowMs,
      new Prospective(
        this.#replica,
        this,
        this.#current,
        nowMs + this.#replica.electionTimeoutMs(),
      ),
    )
  }

  toCandidate(nowMs: number): void {
    assert(this.#replica.isVoter, 'only voters stand for election')
    this.#enter(this.#replica.epoch + 1)
    this.#become(
      nowMs,
      new Candidate(this.#replica, this, nowMs + this.#replica.electionTimeoutMs()),
    )
    // A single voter wins immediately: `toLeader` writes the state then.
    if (!this.#replica.isOnlyVoter) this.#remember()
  }

  toLeader(nowMs: number, grantingVoters: readonly number[]): void {
    const replica = this.#replica
    assert(
      this.#current.name === 'candidate' && this.#current.votes.isWon,
      'a leader has the votes of a majority',
    )
    this.#become(nowMs, new Leader(replica, this, nowMs))
    this.#remember()
    replica.appendControl(this.#epochRecords(grantingVoters))
  }

  toResigned(nowMs: number, cause: string): void {
    const leader = this.#current
    assert(leader.name === 'leader', 'only a leader resigns')
    this.#cause = cause
    this.#become(
      nowMs,
      new Resigned(
        this.#replica,
        this,
        leader.successors(),
        nowMs + this.#replica.electionTimeoutMs(),
      ),
    )
  }

  /** Gives this replica's vote in this epoch to the candidate. It cannot be changed later. */
  voteFor(nowMs: number, candidate: ReplicaKey): void {
    const last = this.#current
    if (last.vote !== undefined) return
    // The candidate needs time to win: this replica restarts its own election timeout.
    const electionAtMs = nowMs + this.#replica.electionTimeoutMs()
    const state = { leader: last.leader, vote: candidate }
    if (last.name === 'prospective')
      this.#become(nowMs, new Prospective(this.#replica, this, state, electionAtMs))
    else this.#become(nowMs, new Unattached(this.#replica, this, { ...state, electionAtMs }))
    this.#remember()
  }

  /** Sets the epoch. Returns this replica's vote in it, which is undefined if the epoch is new. */
  #enter(epoch: number): ReplicaKey | undefined {
    assert(epoch >= this.#replica.epoch, 'epochs only rise')
    const vote = epoch === this.#replica.epoch ? this.#current.vote : undefined
    this.#replica.epoch = epoch
    return vote
  }

  #become(nowMs: number, role: AnyRole): void {
    const last: Role = this.#current
    this.#current = role
    this.#replica.peers.reset()
    last.end?.(nowMs)
    // A single voter wins immediately: only its role as leader is reported.
    if (role.name === 'candidate' && this.#replica.isOnlyVoter) return
    // The epoch's leader has resigned, so the host gets no leader.
    const leaderId = role.name === 'resigned' ? -1 : (role.leader?.id ?? -1)
    const { epoch } = this.#replica
    if (leaderId === this.#reported.leaderId && epoch === this.#reported.epoch) return
    this.#reported = { leaderId, epoch }
    const isLocal = role.name === 'leader'
    this.#replica.effect({ do: 'leader', leaderId, epoch, isLocal, cause: this.#cause })
  }

  #remember(): void {
    const { epoch, control, voters, options } = this.#replica
    const { leader, vote } = this.#current
    const state = {
      epoch,
      leaderId: leader?.id ?? -1,
      votedId: vote?.id ?? -1,
      votedDirectoryId: vote?.directoryId,
    }
    options.quorumState.write(state, control.kraftVersion, voters.ids())
  }

  /** The control records with which a leader begins its epoch. */
  #epochRecords(grantingVoters: readonly number[]): readonly ControlRecordInput[] {
    const { key, control, voters, localVoter } = this.#replica
    const records: ControlRecordInput[] = [
      {
        type: 'LEADER_CHANGE',
        value: {
          version: 0,
          leaderId: key.id,
          voters: voters.ids().map((voterId) => ({ voterId })),
          grantingVoters: grantingVoters.map((voterId) => ({ voterId })),
        },
      },
    ]
    const { kraftVersion, votersOffset } = control
    // The first leader copies the voters from the checkpoint into the log. A later leader writes
    // them only if its own listeners have changed.
    const mustWriteVoters =
      kraftVersion > 0 && (votersOffset === -1 || !sameVoter(voters.voters.get(key.id), localVoter))
    if (mustWriteVoters) {
      records.push({ type: 'KRAFT_VERSION', value: { version: 0, kRaftVersion: kraftVersion } })
      records.push({
        type: 'KRAFT_VOTERS',
        value: (voters.withUpdated(localVoter) ?? voters).toRecord(),
      })
    }
    return records
  }
}
