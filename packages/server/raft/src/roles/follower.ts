import { assert, present } from '@samsa/stdx'
import type { Peer } from '../messages.ts'
import type { Replica } from '../replica.ts'
import { fetchFromBootstrap, fetchRequest } from '../requests/fetch.ts'
import { fetchSnapshotRequest } from '../requests/fetch-snapshot.ts'
import { voterCorrection } from '../requests/voter-correction.ts'
import type { OffsetAndEpoch } from '../replicated-log.ts'
import type { IncomingSnapshot } from '../snapshot-store.ts'
import type { ReplicaKey } from '../voter-set.ts'
import type { LeaderPlace, Role, Transitions } from './role.ts'

/**
 * The time after which a voter replaces a dead leader. The other voters need the delay to notice it
 * too. They follow one step apart, in the order of their ids: a split vote costs an election timeout.
 */
const SUCCESSION_DELAY_MS = 30
const SUCCESSION_STEP_MS = 70

/**
 * Fetches the log of the epoch's leader (Kafka's FollowerState). If a voter cannot fetch for too
 * long, it becomes `prospective`.
 */
export class Follower implements Role {
  readonly name = 'follower'
  readonly leader: LeaderPlace
  readonly vote: ReplicaKey | undefined
  readonly #replica: Replica
  readonly #transitions: Transitions
  #timeoutAtMs: number
  #hasLeaderResigned = false
  #hasFetched = false
  /** The first refused connection since the leader last responded. */
  #refusedAtMs: number | undefined
  #isLeaderDead = false
  #isDescribed = false
  /** When to look again whether the voters are right about this replica. */
  #correctionAtMs: number
  /** The snapshot that is being fetched in place of the log. */
  #snapshot: IncomingSnapshot | undefined

  constructor(
    replica: Replica,
    transitions: Transitions,
    leader: LeaderPlace,
    vote: ReplicaKey | undefined,
    nowMs: number,
  ) {
    assert(leader.endpoints.length > 0, 'a follower knows where its leader listens')
    this.#replica = replica
    this.#transitions = transitions
    this.leader = leader
    this.vote = vote
    this.#timeoutAtMs = nowMs + replica.options.timing.fetchTimeoutMs
    this.#correctionAtMs = this.#timeoutAtMs
  }

  /**
   * Rejects pre-votes once it has fetched from its leader, because that leader is alive, unless its
   * process has died since.
   */
  grants(_candidate: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isUpToDate && (!this.#hasFetched || this.#isLeaderDead)
  }

  poll(nowMs: number): number {
    const replica = this.#replica
    if (replica.isVoter && nowMs >= this.#timeoutAtMs) {
      this.#transitions.toProspective(nowMs, this.#electionCause)
      return nowMs
    }
    this.#correctVoters(nowMs)
    const fetchAtMs = this.#fetch(nowMs)
    return replica.isVoter ? Math.min(fetchAtMs, this.#timeoutAtMs) : fetchAtMs
  }

  get #electionCause(): string {
    const { fetchTimeoutMs, fastFailoverDelayMs } = this.#replica.options.timing
    const leader = `the leader ${this.leader.id}`
    if (this.#hasLeaderResigned) return `${leader} has resigned`
    return this.#isLeaderDead
      ? `${leader} refused connections for ${fastFailoverDelayMs} ms`
      : `${leader} did not respond for ${fetchTimeoutMs} ms`
  }

  #correctVoters(nowMs: number): void {
    const replica = this.#replica
    if (nowMs < this.#correctionAtMs || replica.peers.readyAtMs(this.leader.id, nowMs) > nowMs)
      return
    this.votersResponded(nowMs)
    const request = voterCorrection(replica, this.#isDescribed)
    if (request !== undefined) replica.send(nowMs, this.#leaderPeer, () => request)
  }

  get #leaderPeer(): Peer {
    return present(
      this.#replica.peerAt(this.leader.id, this.leader.endpoints),
      'a leader that is followed listens somewhere',
    )
  }

  #fetch(nowMs: number): number {
    const replica = this.#replica
    if (replica.flushBeforeFetch()) return Infinity
    const leader = this.#leaderPeer
    if (replica.peers.isInTrouble(leader.id, nowMs)) return fetchFromBootstrap(replica, nowMs)
    const idleAtMs = replica.peers.idleAtMs(nowMs)
    if (idleAtMs > nowMs) return idleAtMs
    const snapshot = this.#snapshot
    return replica.send(nowMs, leader, () =>
      snapshot === undefined ? fetchRequest(replica) : fetchSnapshotRequest(replica, snapshot),
    )
  }

  /** The leader responded to a fetch, with or without an error. */
  heard(nowMs: number): void {
    this.#hasFetched = true
    this.#refusedAtMs = undefined
    this.#isLeaderDead = false
    this.#timeoutAtMs = nowMs + this.#replica.options.timing.fetchTimeoutMs
  }

  /**
   * The leader refused a connection. A firewall or a proxy may do that for a moment, so it counts
   * as dead only if this lasts. Even then the pre-vote fails unless a majority has seen the same.
   */
  leaderRefused(nowMs: number): void {
    const { options, voters, key } = this.#replica
    const { timing } = options
    this.#refusedAtMs ??= nowMs
    if (this.#isLeaderDead || nowMs - this.#refusedAtMs < timing.fastFailoverDelayMs) return
    this.#isLeaderDead = true
    const earlier = voters.ids().filter((id) => id < key.id && id !== this.leader.id)
    const delayMs = SUCCESSION_DELAY_MS + earlier.length * SUCCESSION_STEP_MS
    this.#timeoutAtMs = Math.min(this.#timeoutAtMs, nowMs + delayMs)
  }

  /** The leader accepted what this voter stated about itself. */
  described(nowMs: number): void {
    this.#isDescribed = true
    this.heard(nowMs)
  }

  /** The leader responded to a request to change the voters: the next one has time. */
  votersResponded(nowMs: number): void {
    this.#correctionAtMs = nowMs + this.#replica.options.timing.fetchTimeoutMs
  }

  /** The leader resigned: this replica may start an election after `delayMs`. */
  leaderResigned(nowMs: number, delayMs: number): void {
    this.#hasLeaderResigned = true
    this.#timeoutAtMs = nowMs + delayMs
  }

  beginSnapshot(id: OffsetAndEpoch): void {
    // After a failed piece, a fetch through a bootstrap server may name a snapshot again.
    this.abandonSnapshot()
    this.#snapshot = this.#replica.options.snapshots.begin(id)
  }

  /**
   * Adds the piece at `position` to the snapshot that is being fetched. Returns false if it is not
   * the next piece of that snapshot.
   */
  addToSnapshot(
    id: OffsetAndEpoch,
    position: number,
    piece: Uint8Array,
    sizeBytes: number,
  ): boolean {
    const snapshot = this.#snapshot
    if (
      snapshot === undefined ||
      snapshot.id.offset !== id.offset ||
      snapshot.id.epoch !== id.epoch
    )
      return false
    if (snapshot.sizeBytes !== position) return false
    snapshot.append(piece)
    if (snapshot.sizeBytes < sizeBytes) return true
    snapshot.finish()
    this.#snapshot = undefined
    this.#replica.restartAt(id)
    return true
  }

  /** Releases the snapshot that is being fetched, because another role begins. */
  end(): void {
    this.abandonSnapshot()
  }

  /**
   * Stops fetching the snapshot, for example because the leader has deleted it. The next fetch
   * returns the id of another one.
   */
  abandonSnapshot(): void {
    this.#snapshot?.abandon()
    this.#snapshot = undefined
  }
}
