import type { Replica } from '../replica.ts'
import { askForVotes } from '../requests/vote.ts'
import type { ReplicaKey } from '../voter-set.ts'
import type { Role, Transitions } from './role.ts'
import { Votes } from './votes.ts'

/** Has started an election in a new epoch, and has voted for itself (Kafka's CandidateState). */
export class Candidate implements Role {
  readonly name = 'candidate'
  readonly leader = undefined
  readonly vote: ReplicaKey
  readonly votes: Votes
  readonly electionAtMs: number
  readonly #replica: Replica
  readonly #transitions: Transitions

  constructor(replica: Replica, transitions: Transitions, electionAtMs: number) {
    this.#replica = replica
    this.#transitions = transitions
    this.vote = replica.key
    this.votes = new Votes(replica.voters, replica.key.id)
    this.electionAtMs = electionAtMs
  }

  grants(_candidate: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isUpToDate
  }

  poll(nowMs: number): number {
    if (this.votes.isWon) {
      this.#transitions.toLeader(nowMs, this.votes.granting)
      return nowMs
    }
    if (nowMs >= this.electionAtMs) {
      this.#transitions.toProspective(nowMs, 'the last election had no winner')
      return nowMs
    }
    // After a lost election the candidate waits for its timeout. A new election now would only
    // disturb the winner.
    const askAtMs = this.votes.isLost
      ? Infinity
      : askForVotes(this.#replica, nowMs, this.votes, false)
    return Math.min(askAtMs, this.electionAtMs)
  }
}
