import { DiskError, isPassing } from '@samsa/ports'
import type { ControlRecordInput } from '@samsa/protocol'
import { assert } from '@samsa/stdx'
import type {
  Moment,
  Peer,
  QuorumReply,
  QuorumRequest,
  QuorumResponse,
  RaftEffect,
} from './messages.ts'
import { decodeBatches } from './record-batches.ts'
import type { LogBatch } from './record-batches.ts'
import { Replica } from './replica.ts'
import type { RaftOptions } from './replica.ts'
import type { OffsetAndEpoch, ReplicatedLog } from './replicated-log.ts'
import { handleAddRaftVoter, takeVersions } from './requests/add-raft-voter.ts'
import { handleDescribeQuorum } from './requests/describe-quorum.ts'
import { handleBeginQuorumEpoch, handleEndQuorumEpoch } from './requests/epoch-requests.ts'
import { handleFetch } from './requests/fetch.ts'
import { handleFetchSnapshot } from './requests/fetch-snapshot.ts'
import { handleRemoveRaftVoter } from './requests/remove-raft-voter.ts'
import { takeResponse } from './requests/responses.ts'
import { handleUpdateRaftVoter } from './requests/update-raft-voter.ts'
import { handleVote } from './requests/vote.ts'
import type { RaftRole } from './roles/role.ts'
import { RoleChanges } from './roles/role-changes.ts'
import { bootstrapSnapshotId, encodeSnapshot } from './snapshot.ts'
import type { Snapshot, SnapshotPolicy } from './snapshot.ts'
import type { VoterSet } from './voter-set.ts'

const READ_CHUNK_BYTES = 1024 * 1024

/**
 * One replica of the metadata log (Kafka's KafkaRaftClient). Its inputs are the requests and
 * responses of other replicas, completed flushes and the time. It appends to the log itself, and
 * returns what its host has to do. The same inputs always give the same log.
 */
export class RaftNode {
  readonly #replica: Replica
  readonly #roles: RoleChanges
  #wakeAtMs = Infinity

  constructor(options: RaftOptions) {
    this.#replica = new Replica(options)
    this.#roles = new RoleChanges(this.#replica)
  }

  get role(): RaftRole {
    return this.#roles.current.name
  }
  get epoch(): number {
    return this.#replica.epoch
  }
  /** The vote in this epoch, or -1. */
  get votedId(): number {
    return this.#roles.current.vote?.id ?? -1
  }
  /** -1: not known. */
  get leaderId(): number {
    return this.#roles.current.leader?.id ?? -1
  }
  /** The address of the leader; undefined if it is not known. */
  get leaderPeer(): Peer | undefined {
    const { leader } = this.#roles.current
    return leader === undefined ? undefined : this.#replica.peerAt(leader.id, leader.endpoints)
  }
  get isLeader(): boolean {
    return this.role === 'leader'
  }
  /** The observers that fetch from this replica; 0 unless it leads. */
  observerCount(now: Moment): number {
    const role = this.#roles.current
    return role.name === 'leader' ? role.followers.observers(this.voters, now.steadyMs).length : 0
  }
  /** All records below this offset are committed. */
  get highWatermark(): number {
    return this.#replica.highWatermark
  }
  /** Whether a leader has reported committed records that this replica has yet to fetch. */
  get isCatchingUp(): boolean {
    return this.highWatermark < this.#replica.leaderHighWatermark
  }
  get startOffset(): number {
    return this.#replica.options.log.startOffset()
  }
  get endOffset(): number {
    return this.#replica.options.log.endOffset()
  }
  get isVoter(): boolean {
    return this.#replica.isVoter
  }

  get voters(): VoterSet {
    return this.#replica.voters
  }
  /**
   * Whether the voters in force are committed: a change that is under way may still be reverted.
   */
  get votersAreCommitted(): boolean {
    return (this.#replica.control.votersOffset ?? -1) < this.highWatermark
  }
  get kraftVersion(): number {
    return this.#replica.control.kraftVersion
  }
  get snapshotPolicy(): SnapshotPolicy {
    return this.#replica.options.snapshotPolicy
  }

  /** Reads the state from the disk. A single voter becomes the leader. */
  start(now: Moment): readonly RaftEffect[] {
    const replica = this.#replica
    const nowMs = this.#enter(now)
    const { log, snapshots } = replica.options
    const latest = snapshots.latest()
    if (latest !== undefined) {
      const { kraftVersion, voters } = snapshots.open(latest)
      replica.control.load(latest.offset, kraftVersion, voters)
      // A crash may have happened after a snapshot was fetched and before the log was restarted at
      // its end.
      if (!continues(log, latest)) log.truncateFullyAndStartAt(latest)
      // Only a snapshot has the epoch before the first record. An empty log needs it to compare
      // itself with candidates.
      const first = snapshots.all().find(({ offset }) => offset === log.startOffset())
      if (first !== undefined) log.deleteBefore(first)
      if (latest.offset > 0)
        replica.effect({ do: 'snapshot', offset: latest.offset, epoch: latest.epoch })
    }
    const from = Math.max(log.startOffset(), latest?.offset ?? 0)
    for (const batch of this.read(from, log.endOffset())) replica.applyControl(batch)
    replica.opened(from)
    this.#roles.begin(nowMs, Math.max(log.lastFetchedEpoch(), latest?.epoch ?? 0))
    return this.#settle(nowMs)
  }

  /** Does what is due. Call it at the time of the last `wake` effect. */
  tick(now: Moment): readonly RaftEffect[] {
    this.#wakeAtMs = Infinity
    return this.#settle(this.#enter(now))
  }

  /**
   * Handles a request from another replica. The response is a `reply` effect with the token `to`,
   * returned now or by a later call.
   */
  request(now: Moment, request: QuorumRequest, to: number): readonly RaftEffect[] {
    const nowMs = this.#enter(now)
    const replica = this.#replica
    const roles = this.#roles
    const role = () => roles.current
    const reply = (response: QuorumReply): void =>
      replica.effect({ do: 'reply', to, reply: response })
    switch (request.api) {
      case 'Vote':
        reply({ api: 'Vote', body: handleVote(nowMs, replica, roles, request.body, request) })
        break
      case 'BeginQuorumEpoch':
        reply({
          api: 'BeginQuorumEpoch',
          body: handleBeginQuorumEpoch(nowMs, replica, roles, request.body, request),
        })
        break
      case 'EndQuorumEpoch':
        reply({
          api: 'EndQuorumEpoch',
          body: handleEndQuorumEpoch(nowMs, replica, roles, request.body, request),
        })
        break
      case 'Fetch':
        handleFetch(nowMs, replica, role, request.body, request, (body) =>
          reply({ api: 'Fetch', body }),
        )
        break
      case 'FetchSnapshot':
        reply({
          api: 'FetchSnapshot',
          body: handleFetchSnapshot(nowMs, replica, role(), request.body, request),
        })
        break
      case 'AddRaftVoter':
        handleAddRaftVoter(nowMs, replica, role(), request.body, (body) =>
          reply({ api: 'AddRaftVoter', body }),
        )
        break
      case 'RemoveRaftVoter':
        handleRemoveRaftVoter(nowMs, replica, role(), request.body, (body) =>
          reply({ api: 'RemoveRaftVoter', body }),
        )
        break
      case 'UpdateRaftVoter':
        reply({
          api: 'UpdateRaftVoter',
          body: handleUpdateRaftVoter(nowMs, replica, role(), request.body, request.listener),
        })
        break
      case 'DescribeQuorum':
        reply({
          api: 'DescribeQuorum',
          body: handleDescribeQuorum(nowMs, replica, role(), request.body, request.apiVersion),
        })
        break
    }
    return this.#settle(nowMs)
  }

  /**
   * Handles the response to the request of a `send` effect; undefined if the replica could not be
   * reached or did not respond. `isRejected`: the connection was refused.
   */
  onResponse(
    now: Moment,
    id: number,
    response: QuorumResponse | undefined,
    isRejected = false,
  ): readonly RaftEffect[] {
    const nowMs = this.#enter(now)
    const { peers } = this.#replica
    const from = peers.peerOf(id)
    // The role has changed since, or the request timed out.
    if (from === undefined) return []
    const role = this.#roles.current
    // A replica that shall become a voter could not be reached.
    if (response === undefined && role.name === 'leader')
      takeVersions(nowMs, this.#replica, role, from, undefined)
    if (isRejected) {
      if (role.name === 'follower' && role.leader.id === from) role.leaderRefused(nowMs)
      else if (role.name === 'prospective') role.votes.record(from, false)
    }
    const isOfUse =
      response !== undefined && takeResponse(nowMs, this.#replica, this.#roles, from, response)
    if (peers.peerOf(id) === from) {
      if (isOfUse) peers.succeeded(from)
      else peers.failed(from, nowMs)
    }
    return this.#settle(nowMs)
  }

  /** Resigns as leader, so that another voter can be elected without waiting for a timeout. */
  resign(now: Moment, cause = 'this node shuts down'): readonly RaftEffect[] {
    const nowMs = this.#enter(now)
    if (this.isLeader && !this.#replica.isOnlyVoter) this.#roles.toResigned(nowMs, cause)
    return this.#settle(nowMs)
  }

  /**
   * Appends values in batches of at most 8 MiB (in a single batch if `atomic`), and requests a
   * flush. Only for the leader. `lastOffset` is committed when `highWatermark` is higher.
   */
  append(
    now: Moment,
    values: readonly Uint8Array[],
    atomic: boolean,
  ): { readonly lastOffset: number; readonly effects: readonly RaftEffect[] } {
    assert(this.isLeader, 'only the leader appends')
    const nowMs = this.#enter(now)
    return { lastOffset: this.#replica.append(values, atomic), effects: this.#appended(nowMs) }
  }

  /** Appends control records (voters, kraft.version) in a separate batch. */
  appendControl(
    now: Moment,
    records: readonly ControlRecordInput[],
  ): { readonly lastOffset: number; readonly effects: readonly RaftEffect[] } {
    assert(this.isLeader, 'only the leader appends')
    const nowMs = this.#enter(now)
    return { lastOffset: this.#replica.appendControl(records), effects: this.#appended(nowMs) }
  }

  /**
   * Why a static quorum cannot go to this kraft.version, in Kafka's words; undefined if it can.
   * Only for the leader.
   */
  rejectKRaftVersion(level: number): string | undefined {
    // Voters that did not describe themselves yet count as those of an old version.
    if (this.#describedVoters.supports(level)) return undefined
    return `Invalid upgrade of kraft.version to ${level} because not all of the voters support it`
  }

  get #describedVoters(): VoterSet {
    const role = this.#roles.current
    assert(
      role.name === 'leader' && role.describedVoters !== undefined,
      'the leader of a static quorum upgrades it',
    )
    return role.describedVoters
  }

  /** From a static quorum to voters in the log (KIP-853). Only for the leader. */
  upgradeKRaftVersion(now: Moment, level: number): readonly RaftEffect[] {
    const voters = this.#describedVoters
    assert(voters.supports(level), 'every voter supports the new kraft.version')
    return this.appendControl(now, [
      { type: 'KRAFT_VERSION', value: { version: 0, kRaftVersion: level } },
      { type: 'KRAFT_VOTERS', value: voters.toRecord() },
    ]).effects
  }

  /** Call it when the flush of a `flush` effect is complete. */
  flushed(now: Moment, endOffset: number): readonly RaftEffect[] {
    const nowMs = this.#enter(now)
    this.#replica.flushed(endOffset)
    const role = this.#roles.current
    if (role.name === 'leader') role.updateCommitted(nowMs)
    return this.#settle(nowMs)
  }

  /** Reads the batches from the one that contains `offset` to the end offset `endOffset`. */
  *read(offset: number, endOffset: number): IterableIterator<LogBatch> {
    let next = offset
    while (next < endOffset) {
      const before = next
      for (const batch of decodeBatches(
        this.#replica.options.log.read(next, READ_CHUNK_BYTES, endOffset),
      )) {
        yield batch
        next = batch.lastOffset + 1
      }
      assert(next > before, `the metadata log ends at ${next}, not at ${endOffset}`)
    }
  }

  /**
   * The latest snapshot with metadata records; undefined if there is only the bootstrap checkpoint.
   */
  snapshot(): { readonly id: OffsetAndEpoch; readonly content: Snapshot } | undefined {
    const { snapshots } = this.#replica.options
    const id = snapshots.latest()
    if (id === undefined || id.offset === bootstrapSnapshotId.offset) return undefined
    return { id, content: snapshots.open(id) }
  }

  /** The size of the latest snapshot with metadata records; 0 if there is none. */
  snapshotBytes(): number {
    const { snapshots } = this.#replica.options
    const id = snapshots.latest()
    return id === undefined || id.offset === bootstrapSnapshotId.offset
      ? 0
      : snapshots.sizeBytes(id)
  }

  /** Writes a snapshot of the state at `endOffset`, which must be committed. */
  writeSnapshot(
    now: Moment,
    id: OffsetAndEpoch,
    lastContainedLogTimestampMs: number,
    values: Iterable<Uint8Array>,
  ): void {
    const { control, highWatermark, options } = this.#replica
    assert(
      id.offset <= highWatermark,
      `a snapshot at ${id.offset} is beyond the high watermark ${highWatermark}`,
    )
    const { snapshots } = options
    if (snapshots.has(id)) return
    const kraftVersion = control.kraftVersionAt(id.offset - 1)
    const voters = kraftVersion > 0 ? control.votersAt(id.offset - 1) : undefined
    snapshots.write(
      id,
      encodeSnapshot(id, { lastContainedLogTimestampMs, kraftVersion, voters }, values, now.wallMs),
    )
  }

  /**
   * Deletes the oldest snapshots while they exceed the retention, and the log before the oldest
   * remaining one.
   */
  cleanSnapshots(now: Moment): void {
    const { log, snapshots, snapshotPolicy } = this.#replica.options
    for (;;) {
      const [oldest, next] = snapshots.all()
      if (oldest === undefined || next === undefined) return
      const total = snapshots
        .all()
        .reduce((sum, id) => sum + snapshots.sizeBytes(id), log.sizeBytes())
      const tooLarge = snapshotPolicy.retentionBytes >= 0 && total > snapshotPolicy.retentionBytes
      if (!tooLarge && !this.#isExpired(oldest, now)) return
      log.deleteBefore(next)
      snapshots.delete(oldest)
    }
  }

  /** False if a passing fault hides its age, since the next snapshot brings another attempt. */
  #isExpired(id: OffsetAndEpoch, now: Moment): boolean {
    const { snapshots, snapshotPolicy } = this.#replica.options
    const { retentionMs } = snapshotPolicy
    if (retentionMs < 0) return false
    try {
      return now.wallMs - snapshots.open(id).lastContainedLogTimestampMs > retentionMs
    } catch (error) {
      if (error instanceof DiskError && isPassing(error)) return false
      throw error
    }
  }

  /** Deletes all that the newest snapshot replaces, whatever the retention. */
  keepOnlyNewestSnapshot(): void {
    const { log, snapshots } = this.#replica.options
    const all = [...snapshots.all()]
    const newest = all.pop()
    if (newest === undefined) return
    log.roll?.()
    log.deleteBefore(newest)
    for (const id of all) snapshots.delete(id)
  }

  /**
   * Sets the wall-clock time for records that are appended in this call. Returns the monotonic
   * time, which everything else uses.
   */
  #enter({ wallMs, steadyMs }: Moment): number {
    this.#replica.wallMs = wallMs
    return steadyMs
  }

  #appended(nowMs: number): readonly RaftEffect[] {
    const role = this.#roles.current
    if (role.name === 'leader') role.respondToWaiting(nowMs)
    return this.#settle(nowMs)
  }

  /** Polls the role until it no longer changes, and returns all effects. */
  #settle(nowMs: number): readonly RaftEffect[] {
    let role
    let nextMs
    do {
      role = this.#roles.current
      nextMs = role.poll(nowMs)
    } while (this.#roles.current !== role)
    if (nextMs < this.#wakeAtMs) {
      this.#wakeAtMs = nextMs
      this.#replica.effect({ do: 'wake', atMs: nextMs })
    }
    return this.#replica.takeEffects()
  }
}

/** Whether the log begins at the end of the snapshot, or contains its last record. */
function continues(log: ReplicatedLog, snapshot: OffsetAndEpoch): boolean {
  if (log.startOffset() >= snapshot.offset) return log.startOffset() === snapshot.offset
  const end = log.endOffsetForEpoch(snapshot.epoch)
  return end.epoch === snapshot.epoch && end.offset >= snapshot.offset
}
