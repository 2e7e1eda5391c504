import type { Replica } from '../replica.ts'
import { fetchFromBootstrap } from '../requests/fetch.ts'
import type { ReplicaKey } from '../voter-set.ts'
import { grantsWithoutLeader } from './role.ts'
import type { LeaderPlace, Role, Transitions } from './role.ts'

/**
 * Knows no leader: asks other replicas for one and, if it is a voter, starts a pre-vote after a
 * timeout (Kafka's UnattachedState).
 */
export class Unattached implements Role {
  readonly name = 'unattached'
  readonly leader: LeaderPlace | undefined
  readonly vote: ReplicaKey | undefined
  readonly electionAtMs: number
  readonly #replica: Replica
  readonly #transitions: Transitions

  constructor(
    replica: Replica,
    transitions: Transitions,
    state: {
      readonly leader?: LeaderPlace | undefined
      readonly vote?: ReplicaKey | undefined
      readonly electionAtMs: number
    },
  ) {
    this.#replica = replica
    this.#transitions = transitions
    this.leader = state.leader
    this.vote = state.vote
    this.electionAtMs = state.electionAtMs
  }

  grants(candidate: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return grantsWithoutLeader(this, candidate, isUpToDate, isPreVote)
  }

  poll(nowMs: number): number {
    const { isVoter } = this.#replica
    if (isVoter && nowMs >= this.electionAtMs) {
      this.#transitions.toProspective(nowMs, 'no leader was known within the election timeout')
      return nowMs
    }
    const fetchAtMs = this.#replica.flushBeforeFetch()
      ? Infinity
      : fetchFromBootstrap(this.#replica, nowMs)
    return isVoter ? Math.min(fetchAtMs, this.electionAtMs) : fetchAtMs
  }
}
