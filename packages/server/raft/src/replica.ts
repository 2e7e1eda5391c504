import type { ControlRecordInput } from '@samsa/protocol'
import type { Random } from '@samsa/ports'
import { assert } from '@samsa/stdx'
import { ControlState } from './control-state.ts'
import type { OutgoingRequest, Peer, RaftEffect } from './messages.ts'
import { Peers } from './peers.ts'
import type { QuorumStateFile } from './quorum-state-file.ts'
import { BatchWriter, decodeBatches } from './record-batches.ts'
import type { LogBatch } from './record-batches.ts'
import type { OffsetAndEpoch, ReplicatedLog } from './replicated-log.ts'
import type { SnapshotPolicy } from './snapshot.ts'
import type { SnapshotStore } from './snapshot-store.ts'
import { VoterSet } from './voter-set.ts'
import type { Endpoint, ReplicaKey, Voter } from './voter-set.ts'

/** The values of Kafka's `controller.quorum.*` keys, in milliseconds and bytes. */
export interface QuorumTiming {
  readonly electionTimeoutMs: number
  readonly fetchTimeoutMs: number
  readonly electionBackoffMaxMs: number
  readonly requestTimeoutMs: number
  readonly retryBackoffMs: number
  readonly fetchMaxBytes: number
  readonly fetchSnapshotMaxBytes: number
  /** `fast.failover.delay.ms`: a leader that refuses connections for this long counts as dead. */
  readonly fastFailoverDelayMs: number
}

/** The defaults. */
export const usualTiming: QuorumTiming = {
  electionTimeoutMs: 1000,
  fetchTimeoutMs: 2000,
  electionBackoffMaxMs: 1000,
  requestTimeoutMs: 2000,
  retryBackoffMs: 20,
  fetchMaxBytes: 1024 * 1024,
  fetchSnapshotMaxBytes: 1024 * 1024,
  fastFailoverDelayMs: 1300,
}

export interface RaftOptions {
  readonly nodeId: number
  /** The id of the directory that holds the metadata log. */
  readonly directoryId: string
  readonly clusterId: string
  readonly log: ReplicatedLog
  readonly snapshots: SnapshotStore
  readonly quorumState: QuorumStateFile
  /** `controller.quorum.voters`; empty with a dynamic quorum, whose voters are in the log. */
  readonly staticVoters: readonly Voter[]
  /**
   * `controller.quorum.bootstrap.servers`: the addresses at which a replica asks for the leader.
   */
  readonly bootstrapServers: readonly { readonly host: string; readonly port: number }[]
  /**
   * This node's advertised controller listeners; the first one is used between replicas. Empty for
   * a broker: it never becomes a voter.
   */
  readonly localEndpoints: readonly Endpoint[]
  /** For a broker: the listener of the voters that it connects to. */
  readonly listenerName?: string | undefined
  /** `controller.quorum.auto.join.enable`: this replica makes itself a voter. */
  readonly autoJoin?: boolean
  readonly snapshotPolicy: SnapshotPolicy
  readonly timing: QuorumTiming
  readonly random: Random
}

/**
 * The state that all roles of a replica share: its log with the durable and the committed offset,
 * the voters, the requests in flight, and the effects that have not been returned to the host yet.
 */
export class Replica {
  readonly options: RaftOptions
  readonly key: ReplicaKey
  readonly control: ControlState
  readonly peers: Peers
  epoch = 0
  /** The timestamp for records that are appended now. */
  wallMs = 0
  /** From the last fetch. It can be beyond the end of this log. */
  leaderHighWatermark = 0
  #highWatermark = 0
  #flushedOffset = 0
  /** The end of the log when the current flush began; undefined if no flush is in progress. */
  #flushingOffset: number | undefined
  #effects: RaftEffect[] = []
  readonly #askedAtMs = new Map<string, number>()

  constructor(options: RaftOptions) {
    const { timing } = options
    this.options = options
    this.key = { id: options.nodeId, directoryId: options.directoryId }
    this.control = new ControlState(new VoterSet(options.staticVoters))
    this.peers = new Peers(timing.requestTimeoutMs, timing.retryBackoffMs)
  }

  get voters(): VoterSet {
    return this.control.voters
  }
  /**
   * A broker is an observer even if the log names it as a voter, because it has no controller that
   * could lead.
   */
  get isVoter(): boolean {
    return this.canBecomeVoter && this.voters.isVoter(this.key)
  }
  get isOnlyVoter(): boolean {
    return this.canBecomeVoter && this.voters.isOnlyVoter(this.key)
  }
  get canBecomeVoter(): boolean {
    return this.options.localEndpoints.length > 0
  }
  /** The listener that replicas use among each other. */
  get defaultListener(): string {
    return this.options.localEndpoints[0]?.listener ?? this.options.listenerName ?? ''
  }
  /**
   * All records below this offset are committed, as far as this replica knows. It never decreases.
   */
  get highWatermark(): number {
    return this.#highWatermark
  }
  /** All records below this offset are durable on this replica's disk. */
  get flushedOffset(): number {
    return this.#flushedOffset
  }
  get end(): OffsetAndEpoch {
    const { log } = this.options
    return { offset: log.endOffset(), epoch: log.lastFetchedEpoch() }
  }
  get localVoter(): Voter {
    return {
      key: this.key,
      endpoints: this.options.localEndpoints,
      minKRaftVersion: 0,
      maxKRaftVersion: 1,
    }
  }

  /** Call it after the log was opened: all records below `offset` are committed and durable. */
  opened(offset: number): void {
    this.#highWatermark = offset
    this.#flushedOffset = offset
  }

  /** Whether a log with that end is at least as up to date as this replica's log (Raft, 5.4.1). */
  isUpToDate(end: OffsetAndEpoch): boolean {
    const own = this.end
    return end.epoch > own.epoch || (end.epoch === own.epoch && end.offset >= own.offset)
  }

  /** The address at which other replicas reach a voter. */
  peerOf(voter: Voter): Peer | undefined {
    return this.peerAt(voter.key.id, voter.endpoints)
  }

  peerAt(id: number, endpoints: readonly Endpoint[]): Peer | undefined {
    const endpoint =
      endpoints.find(({ listener }) => listener === this.defaultListener) ?? endpoints[0]
    return endpoint === undefined ? undefined : { id, host: endpoint.host, port: endpoint.port }
  }

  /**
   * The replicas that may know the leader: the configured bootstrap servers, and the other voters.
   */
  bootstrapPeers(): readonly Peer[] {
    const servers = this.options.bootstrapServers.map(({ host, port }, at) => ({
      id: -2 - at,
      host,
      port,
    }))
    const configured = new Set(servers.map(addressOf))
    const voters = this.otherVoters().flatMap((voter) => this.peerOf(voter) ?? [])
    return [...servers, ...voters.filter((voter) => !configured.has(addressOf(voter)))]
  }

  /** When the last request went to the peer's address, under whichever id. */
  lastAskedMs(peer: Peer): number {
    return this.#askedAtMs.get(addressOf(peer)) ?? -Infinity
  }

  otherVoters(): readonly Voter[] {
    return [...this.voters.voters.values()].filter(({ key }) => key.id !== this.key.id)
  }

  /** A random election timeout, so that two replicas seldom start an election at the same time. */
  electionTimeoutMs(): number {
    const { random, timing } = this.options
    return timing.electionTimeoutMs === 0
      ? 0
      : timing.electionTimeoutMs + random.below(timing.electionTimeoutMs)
  }

  /** Sends the request if the peer is ready for one. Returns the time at which to try again. */
  send(nowMs: number, to: Peer, request: () => OutgoingRequest): number {
    if (this.peers.readyAtMs(to.id, nowMs) <= nowMs) {
      this.#askedAtMs.set(addressOf(to), nowMs)
      this.effect({ do: 'send', id: this.peers.sent(to.id, nowMs), to, request: request() })
    }
    return this.peers.readyAtMs(to.id, nowMs)
  }

  effect(effect: RaftEffect): void {
    this.#effects.push(effect)
  }

  takeEffects(): readonly RaftEffect[] {
    const effects = this.#effects
    this.#effects = []
    return effects
  }

  /** Appends values as the leader of this epoch. Returns the offset of the last one. */
  append(values: readonly Uint8Array[], atomic: boolean): number {
    const writer = new BatchWriter(this.options.log.endOffset(), this.epoch)
    const lastOffset = writer.append(values, this.wallMs, atomic)
    for (const batch of writer.drain()) this.options.log.append(batch)
    return lastOffset
  }

  /** Appends control records in a separate batch. They take effect immediately. */
  appendControl(records: readonly ControlRecordInput[]): number {
    const writer = new BatchWriter(this.options.log.endOffset(), this.epoch)
    const lastOffset = writer.appendControl(records, this.wallMs)
    for (const batch of writer.drain()) this.appendFetched(batch)
    return lastOffset
  }

  /** Appends complete batches that continue the log. */
  appendFetched(bytes: Uint8Array): void {
    this.options.log.append(bytes)
    for (const batch of decodeBatches(bytes)) this.applyControl(batch)
  }

  applyControl(batch: LogBatch): void {
    if (batch.kind !== 'control') return
    for (const [index, record] of batch.records.entries())
      this.control.apply(record, batch.baseOffset + index)
  }

  /** Removes all records from `endOffset` on, because the current leader does not have them. */
  truncateTo(endOffset: number): void {
    assert(endOffset >= this.#highWatermark, 'committed records are never truncated')
    this.#assertNoFlush()
    this.options.log.truncateTo(endOffset)
    this.control.truncateTo(endOffset)
    this.#flushedOffset = Math.min(this.#flushedOffset, endOffset)
  }

  /** Empties the log and restarts it at the end of a fetched snapshot. */
  restartAt(id: OffsetAndEpoch): void {
    const { log, snapshots } = this.options
    this.#assertNoFlush()
    log.truncateFullyAndStartAt(id)
    // The log must start at its earliest snapshot. Older ones are deleted, because no log follows
    // them.
    for (const older of snapshots.all().filter(({ offset }) => offset < id.offset))
      snapshots.delete(older)
    const { kraftVersion, voters } = snapshots.open(id)
    this.control.load(id.offset, kraftVersion, voters)
    this.#flushedOffset = id.offset
    this.effect({ do: 'snapshot', offset: id.offset, epoch: id.epoch })
    this.commit(id.offset)
  }

  /**
   * Requests a flush if some records are not durable and no flush is in progress. Several appends
   * can share one flush.
   */
  flush(): void {
    const endOffset = this.options.log.endOffset()
    if (this.#flushingOffset !== undefined || endOffset <= this.#flushedOffset) return
    this.#flushingOffset = endOffset
    this.effect({ do: 'flush', endOffset })
  }

  /**
   * Requests a flush and returns true if the next fetch must wait for one. The leader counts the
   * fetch offset of a voter as durable, and an observer may be a voter when its fetch arrives.
   */
  flushBeforeFetch(): boolean {
    const mustWait =
      (this.canBecomeVoter || this.voters.isVoter(this.key)) &&
      this.#flushedOffset < this.end.offset
    if (mustWait) this.flush()
    return mustWait
  }

  /** Call it when the current flush is complete: all records below `endOffset` are durable. */
  flushed(endOffset: number): void {
    assert(
      endOffset <= (this.#flushingOffset ?? -1),
      'a flush covers only records that were appended before it began',
    )
    this.#flushedOffset = endOffset
    this.#flushingOffset = undefined
  }

  /**
   * A voter fetches only while its whole log is durable. Otherwise a flush of truncated records
   * could count for those that replaced them.
   */
  #assertNoFlush(): void {
    assert(
      this.#flushingOffset === undefined,
      'the log is truncated only while no flush is under way',
    )
  }

  /** Raises the high watermark to `offset`. */
  commit(offset: number): void {
    if (offset <= this.#highWatermark) return
    assert(offset <= this.options.log.endOffset(), 'only records of the log are committed')
    this.#highWatermark = offset
    this.options.log.updateHighWatermark(offset)
    this.effect({ do: 'committed', highWatermark: offset })
  }
}

const addressOf = ({ host, port }: Peer): string => `${host}:${port}`
