import { errors, Rejection } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type { Replica } from '../replica.ts'
import { beginQuorumEpochRequest } from '../requests/begin-quorum-epoch.ts'
import type { WaitingFetch } from '../requests/fetch.ts'
import type { ReplicaKey, VoterSet } from '../voter-set.ts'
import { Followers } from './followers.ts'
import type { LeaderPlace, Role, Transitions } from './role.ts'
import type { VoterChange } from './voter-change.ts'

/** A leader resigns if no majority has fetched for this many fetch timeouts. */
const CHECK_QUORUM_FACTOR = 1.5
/** Well below the time that a new controller gives a reported broker for its first contact. */
const ANNOUNCE_IN_DOUBT_MS = 40

const timedOut = new Rejection('REQUEST_TIMED_OUT', errors.REQUEST_TIMED_OUT.message)

/**
 * Appends the records of the epoch, responds to the fetches of other replicas, and commits what a
 * majority has (Kafka's LeaderState).
 */
export class Leader implements Role {
  readonly name = 'leader'
  readonly leader: LeaderPlace
  readonly vote = undefined
  readonly followers = new Followers()
  /**
   * With kraft.version 0: the configured voters with what each of them stated about itself since
   * this leader was elected. The upgrade writes them to the log.
   */
  describedVoters: VoterSet | undefined
  readonly #replica: Replica
  readonly #transitions: Transitions
  readonly #epochStartOffset: number
  #committedOffset: number | undefined
  /** The voters that have fetched since a majority was last complete. */
  #heard = new Set<number>()
  #quorumUntilMs: number
  #announcedAtMs = -Infinity
  #waiting: WaitingFetch[] = []
  #change: VoterChange | undefined

  constructor(replica: Replica, transitions: Transitions, nowMs: number) {
    this.#replica = replica
    this.#transitions = transitions
    this.leader = { id: replica.key.id, endpoints: replica.options.localEndpoints }
    this.#epochStartOffset = replica.end.offset
    this.#quorumUntilMs = nowMs + this.#checkQuorumMs
    if (replica.control.kraftVersion === 0)
      this.describedVoters = replica.voters.withReplaced(replica.localVoter)
  }

  /**
   * All records below this offset are committed. undefined until a record of this epoch is
   * committed, because older ones may still be lost (Raft, 5.4.2).
   */
  get committedOffset(): number | undefined {
    return this.#committedOffset
  }

  get #checkQuorumMs(): number {
    return Math.floor(this.#replica.options.timing.fetchTimeoutMs * CHECK_QUORUM_FACTOR)
  }

  grants(): boolean {
    return false
  }

  poll(nowMs: number): number {
    const quorumUntilMs = this.#replica.voters.voters.size > 1 ? this.#quorumUntilMs : Infinity
    if (nowMs >= quorumUntilMs || this.#isRemoved) {
      const cause = this.#isRemoved
        ? 'this node was removed from the voters'
        : `no majority of the voters fetched for ${this.#checkQuorumMs} ms`
      this.#transitions.toResigned(nowMs, cause)
      return nowMs
    }
    this.#replica.flush()
    this.#respondToExpired(nowMs)
    const changeUntilMs = this.changeAt(nowMs)?.expiresAtMs ?? Infinity
    const expiresAtMs = Math.min(changeUntilMs, ...this.#waiting.map(({ untilMs }) => untilMs))
    if (this.#replica.otherVoters().length === 0) return expiresAtMs
    return Math.min(expiresAtMs, this.#announce(nowMs), quorumUntilMs)
  }

  /** A leader that is no voter any more leads until that is committed (KIP-853). */
  get #isRemoved(): boolean {
    const { control, isVoter } = this.#replica
    return !isVoter && (control.votersOffset ?? -1) < (this.#committedOffset ?? -1)
  }

  /**
   * Sends BeginQuorumEpoch to voters that do not fetch, because they may not know the epoch yet.
   * Without a majority it does so often: if they cannot connect to this node, only their responses
   * tell it of a successor, before that one fences its broker as dead (ADR 0061).
   */
  #announce(nowMs: number): number {
    const periodMs = Math.floor(this.#replica.options.timing.fetchTimeoutMs / 2)
    const dueMs = this.#announcementDueMs(periodMs)
    if (nowMs < dueMs) return dueMs
    for (const voter of this.#replica.otherVoters()) {
      const peer = this.#replica.peerOf(voter)
      const lastFetchMs = this.followers.of(voter)?.lastFetchMs ?? -Infinity
      if (peer !== undefined && nowMs - lastFetchMs >= periodMs) {
        this.#replica.send(nowMs, peer, () => beginQuorumEpochRequest(this.#replica, voter.key))
      }
    }
    this.#announcedAtMs = nowMs
    return this.#announcementDueMs(periodMs)
  }

  #announcementDueMs(periodMs: number): number {
    const lastMajorityMs = this.#quorumUntilMs - this.#checkQuorumMs
    const inDoubtMs = Math.max(
      lastMajorityMs + periodMs,
      this.#announcedAtMs + ANNOUNCE_IN_DOUBT_MS,
    )
    return Math.min(this.#announcedAtMs + periodMs, inDoubtMs)
  }

  /** A replica fetches from `endOffset`, so it has all records before it. */
  fetched(nowMs: number, key: ReplicaKey, endOffset: number): void {
    // Consumers have negative ids.
    if (key.id < 0) return
    this.followers.fetched(nowMs, key, endOffset, this.#replica.end.offset)
    this.heard(nowMs, key)
    this.updateCommitted(nowMs)
  }

  /** A replica has sent a request to this leader, so it is alive and follows it. */
  heard(nowMs: number, key: ReplicaKey): void {
    const { voters, isVoter } = this.#replica
    if (!voters.isVoter(key)) return
    this.#heard.add(key.id)
    const others = Math.floor(voters.voters.size / 2) + (isVoter ? 0 : 1)
    if (this.#heard.size >= others) this.#expectMajority(nowMs)
  }

  #expectMajority(nowMs: number): void {
    this.#heard = new Set()
    this.#quorumUntilMs = nowMs + this.#checkQuorumMs
  }

  /** Commits the records that a majority of the voters has on disk. */
  updateCommitted(nowMs: number): void {
    const { voters, key, flushedOffset } = this.#replica
    const ends = Array.from(voters.voters.values(), (voter) =>
      voter.key.id === key.id ? flushedOffset : (this.followers.of(voter)?.endOffset ?? -1),
    ).sort((a, b) => b - a)
    const offset = ends[Math.floor(ends.length / 2)] ?? -1
    if (offset <= this.#epochStartOffset || offset <= (this.#committedOffset ?? -1)) return
    this.#committedOffset = offset
    this.#replica.commit(offset)
    if (offset > (this.#change?.offset ?? Infinity)) this.endChange()
    this.respondToWaiting(nowMs)
  }

  /** The change of the voters under way; undefined if there is none. */
  changeAt(nowMs: number): VoterChange | undefined {
    if (this.#change !== undefined && nowMs >= this.#change.expiresAtMs) this.endChange(timedOut)
    return this.#change
  }

  beginChange(change: VoterChange): void {
    assert(this.#change === undefined, 'one change of the voters at a time')
    this.#change = change
  }

  endChange(rejection?: Rejection): void {
    const change = this.#change
    this.#change = undefined
    change?.respond(rejection)
  }

  /** Appends a record with the new voters, which count from now on. Returns its offset. */
  appendVoters(nowMs: number, voters: VoterSet): number {
    // An only voter has heard from nobody, so its time ran out long ago. The new majority gets the
    // whole time to fetch.
    this.#expectMajority(nowMs)
    const offset = this.#replica.appendControl([{ type: 'KRAFT_VOTERS', value: voters.toRecord() }])
    this.respondToWaiting(nowMs)
    return offset
  }

  /** Delays the response to a fetch until there is something new. */
  wait(fetch: WaitingFetch): void {
    this.#waiting.push(fetch)
  }

  /** Responds to the delayed fetches, because there are new records or a new high watermark. */
  respondToWaiting(nowMs: number): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { respond: response } of waiting) response(nowMs)
  }

  #respondToExpired(nowMs: number): void {
    const expired = this.#waiting.filter(({ untilMs }) => untilMs <= nowMs)
    if (expired.length === 0) return
    this.#waiting = this.#waiting.filter(({ untilMs }) => untilMs > nowMs)
    for (const { respond: response } of expired) response(nowMs)
  }

  /**
   * The other voters, in the order in which they should become leader: the one with the longest log
   * first.
   */
  successors(): readonly ReplicaKey[] {
    const endOf = new Map(
      this.#replica
        .otherVoters()
        .map((voter) => [voter.key, this.followers.of(voter)?.endOffset ?? -1]),
    )
    return [...endOf].sort(([, a], [, b]) => b - a).map(([key]) => key)
  }

  /** Responds to the delayed requests with the error that this replica no longer leads. */
  end(nowMs: number): void {
    this.endChange(new Rejection('NOT_LEADER_OR_FOLLOWER', errors.NOT_LEADER_OR_FOLLOWER.message))
    this.respondToWaiting(nowMs)
  }
}
