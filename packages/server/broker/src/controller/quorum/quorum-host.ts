import type { BrokerConfig } from '@samsa/config'
import { MetadataLoader } from '@samsa/metadata'
import type { MetadataPublisher } from '@samsa/metadata'
import { DiskError } from '@samsa/ports'
import type { Clock, Logger, Timer, World } from '@samsa/ports'
import { QuorumStateFile, RaftNode, SnapshotStore } from '@samsa/raft'
import type {
  Endpoint,
  Moment,
  Peer,
  QuorumReply,
  QuorumRequest,
  QuorumResponse,
  RaftEffect,
  Voter,
} from '@samsa/raft'
import { asError } from '@samsa/stdx'
import type { NodeLink } from '../../network/node-connections.ts'
import type { QuorumInfo } from '../active-controller.ts'
import type { MetadataLog } from './metadata-log.ts'
import { METADATA_FOLDER } from './metadata-log.ts'
import { QuorumConnections } from './quorum-connections.ts'
import { QuorumMeters } from './quorum-meters.ts'

/** Longer than an election. */
const CONTACT_MS = 5000

export interface QuorumHostOptions {
  readonly world: World
  readonly link: NodeLink
  /** The clock for timeouts, which advances only while this process runs. */
  readonly awake: Clock
  readonly config: BrokerConfig
  readonly clusterId: string
  /** The id of the directory with the metadata log. */
  readonly directoryId: string
  readonly metadataLog: MetadataLog
  readonly staticVoters: readonly Voter[]
  /** The listeners of this node's controller; empty if it has none. */
  readonly localEndpoints: readonly Endpoint[]
  readonly logger: Logger
  /** Called if the metadata log failed, so that the node must stop. */
  readonly fatal: (error: Error) => void
}

/**
 * `QuorumController` or `QuorumObserver`. Each method handles an event and returns the effects that
 * the host must carry out.
 */
export interface QuorumMember {
  start(now: Moment): readonly RaftEffect[]
  tick(now: Moment): readonly RaftEffect[]
  flushed(now: Moment, endOffset: number): readonly RaftEffect[]
  request(now: Moment, request: QuorumRequest, to: number): readonly RaftEffect[]
  onResponse(
    now: Moment,
    id: number,
    response: QuorumResponse | undefined,
    isRejected: boolean,
  ): readonly RaftEffect[]
}

/**
 * Runs this node's replica of the metadata log (Kafka's KafkaRaftManager): carries out the effects
 * of the quorum, such as flushes, timers and requests, and publishes committed metadata.
 */
export class QuorumHost {
  readonly raft: RaftNode
  readonly loader = new MetadataLoader()
  readonly meters = new QuorumMeters()
  /** Called when the leader changes, with the cause. */
  onLeaderEffect: ((effect: Extract<RaftEffect, { do: 'leader' }>) => void) | undefined
  readonly #options: QuorumHostOptions
  readonly #connections: QuorumConnections
  /** The functions that send the responses to requests of other replicas. */
  readonly #replies = new Map<number, (reply: QuorumReply) => void>()
  #member: QuorumMember | undefined
  #leaderListeners: (() => void)[] = []
  #lastRequest = 0
  #timer: Timer | undefined
  #timerAtMs = Infinity
  #isRunning = false
  /** Steps that were requested during another step, by a publisher for example. */
  #nextSteps: (() => void)[] = []
  #stopped = false
  /** When this node last was the leader, or fetched from it. */
  #contactMs = -Infinity

  constructor(options: QuorumHostOptions) {
    this.#options = options
    const { config, world } = options
    const directory = `${config.metadataLogDir}/${METADATA_FOLDER}`
    this.raft = new RaftNode({
      nodeId: config.nodeId,
      directoryId: options.directoryId,
      clusterId: options.clusterId,
      log: options.metadataLog,
      snapshots: new SnapshotStore(world.disk, directory),
      quorumState: new QuorumStateFile(world.disk, directory),
      staticVoters: options.staticVoters,
      bootstrapServers: config.quorumBootstrapServers,
      localEndpoints: options.localEndpoints,
      listenerName: config.controllerListenerNames[0],
      autoJoin: config.get('controller.quorum.auto.join.enable'),
      timing: {
        electionTimeoutMs: config.get('controller.quorum.election.timeout.ms'),
        fetchTimeoutMs: config.get('controller.quorum.fetch.timeout.ms'),
        electionBackoffMaxMs: config.get('controller.quorum.election.backoff.max.ms'),
        requestTimeoutMs: config.get('controller.quorum.request.timeout.ms'),
        retryBackoffMs: config.get('controller.quorum.retry.backoff.ms'),
        fetchMaxBytes: config.get('controller.quorum.fetch.max.bytes'),
        fetchSnapshotMaxBytes: config.get('controller.quorum.fetch.snapshot.max.bytes'),
        fastFailoverDelayMs: config.get('fast.failover.delay.ms'),
      },
      random: world.random,
      snapshotPolicy: {
        maxBytesBetween: config.get('metadata.log.max.record.bytes.between.snapshots'),
        maxIntervalMs: config.get('metadata.log.max.snapshot.interval.ms'),
        retentionBytes: config.get('metadata.max.retention.bytes'),
        retentionMs: config.get('metadata.max.retention.ms'),
      },
    })
    const link = { ...options.link, traffic: this.meters.traffic }
    this.#connections = new QuorumConnections(
      link,
      config.nodeId,
      config.get('controller.quorum.request.timeout.ms'),
    )
  }

  get info(): QuorumInfo {
    const { raft } = this
    return {
      clusterId: this.#options.clusterId,
      leaderId: raft.leaderId,
      epoch: raft.epoch,
      highWatermark: raft.highWatermark,
      endOffset: raft.endOffset,
      kraftVersion: raft.kraftVersion,
      voters: [...raft.voters.voters.values()],
      nowMs: this.#options.world.clock.nowMs(),
    }
  }

  /** The address of the active controller; undefined if it is not known. */
  get leader(): Peer | undefined {
    return this.raft.leaderPeer
  }

  /**
   * Whether this node is the leader or has just fetched from it, so that its metadata is current. A
   * leader resigns when the majority stops fetching.
   */
  get hasContact(): boolean {
    const { config, world } = this.#options
    const limitMs = Math.max(CONTACT_MS, 2 * config.get('controller.quorum.fetch.timeout.ms'))
    return this.raft.isLeader || world.clock.monotonicMs() - this.#contactMs < limitMs
  }

  get hasStopped(): boolean {
    return this.#stopped
  }

  /** Calls `listener` after each change of the leader. */
  onLeaderChange(listener: () => void): void {
    this.#leaderListeners.push(listener)
  }

  /** Resolves when another node is the leader, or after `limitMs`. */
  otherLeader(limitMs: number): Promise<void> {
    return new Promise((resolve) => {
      const limit = this.#options.world.clock.after(limitMs, resolve)
      this.onLeaderChange(() => {
        if (this.raft.leaderId < 0 || this.raft.isLeader) return
        limit.cancel()
        resolve()
      })
    })
  }

  /** Adds a publisher, which receives the current image and all later ones. */
  publishTo(publisher: MetadataPublisher): void {
    this.loader.addPublisher(publisher)
  }

  /** Starts the replica. A single voter is the leader when this returns. */
  start(member: QuorumMember): void {
    this.#member = member
    this.run(() => member.start(this.now()))
  }

  stop(): void {
    this.#stopped = true
    this.#timer?.cancel()
    this.#connections.close()
  }

  /**
   * Handles a request from another replica. `reply` is called now or later, and not at all if this
   * node stops.
   */
  request(request: QuorumRequest, reply: (reply: QuorumReply) => void): void {
    const to = ++this.#lastRequest
    this.#replies.set(to, reply)
    this.#step((member) => member.request(this.now(), request, to))
  }

  now(): Moment {
    return {
      wallMs: this.#options.world.clock.nowMs(),
      steadyMs: this.#options.awake.monotonicMs(),
    }
  }

  /**
   * Runs a step of the quorum; if another step is running, after it. If the disk of the metadata
   * log fails, the node stops in an orderly way instead of with an exception.
   */
  run(step: () => readonly RaftEffect[], failed?: () => void): void {
    if (this.#isRunning) {
      this.#nextSteps.push(() => this.run(step, failed))
      return
    }
    if (this.#stopped) {
      failed?.()
      return
    }
    let effects: readonly RaftEffect[]
    this.#isRunning = true
    try {
      effects = step()
    } catch (error) {
      if (!(error instanceof DiskError) && !this.#options.metadataLog.log.isOffline) throw error
      failed?.()
      this.#fail(asError(error))
      return
    } finally {
      this.#isRunning = false
    }
    const nowMs = this.#options.world.clock.monotonicMs()
    if (this.raft.isLeader) this.#contactMs = nowMs
    this.meters.observe(this.raft, nowMs)
    this.#carryOut(effects)
    const next = this.#nextSteps
    this.#nextSteps = []
    for (const run of next) run()
  }

  #step(step: (member: QuorumMember) => readonly RaftEffect[]): void {
    const member = this.#member
    if (member !== undefined) this.run(() => step(member))
  }

  #fail(error: Error): void {
    if (this.#stopped) return
    this.#stopped = true
    this.#timer?.cancel()
    this.#options.fatal(error)
  }

  #carryOut(effects: readonly RaftEffect[]): void {
    let leaderChanged = false
    for (const effect of effects) {
      switch (effect.do) {
        case 'flush':
          this.#flush(effect.endOffset)
          break
        case 'wake':
          this.#wake(effect.atMs)
          break
        case 'leader':
          this.#options.logger.info('leader of the quorum', {
            leaderId: effect.leaderId,
            epoch: effect.epoch,
            cause: effect.cause,
          })
          this.onLeaderEffect?.(effect)
          leaderChanged = true
          break
        case 'send':
          this.#whenDurable(() => this.#send(effect))
          break
        case 'reply':
          this.#whenDurable(() => {
            this.#replies.get(effect.to)?.(effect.reply)
            this.#replies.delete(effect.to)
          })
          break
        case 'committed':
        case 'snapshot':
          break
      }
    }
    if (leaderChanged) for (const listener of this.#leaderListeners) listener()
  }

  /**
   * The quorum takes its vote, its epoch and its snapshots for durable when it has written them.
   * Their flushes may still be in the queue, so no other node may hear of them before.
   */
  #whenDurable(tell: () => void): void {
    const { queue } = this.#options.metadataLog.log
    queue.whenDone((error) => error === undefined && tell(), queue.lastFlush)
  }

  #send({ id, to, request }: Extract<RaftEffect, { do: 'send' }>): void {
    if (this.#stopped) return
    this.#connections.send(to, request, (response, isRejected) => {
      if (isFromLeader(response)) this.#contactMs = this.#options.world.clock.monotonicMs()
      this.#step((member) => member.onResponse(this.now(), id, response, isRejected))
    })
  }

  #flush(endOffset: number): void {
    this.#options.metadataLog.flush((error) => {
      if (error !== undefined) this.#fail(error)
      else this.#step((member) => member.flushed(this.now(), endOffset))
    })
  }

  #wake(atMs: number): void {
    if (this.#timer !== undefined && atMs >= this.#timerAtMs) return
    this.#timer?.cancel()
    this.#timerAtMs = atMs
    const { awake } = this.#options
    this.#timer = awake.after(Math.max(1, atMs - awake.monotonicMs()), () => {
      this.#timer = undefined
      this.#timerAtMs = Infinity
      this.#step((member) => member.tick(this.now()))
    })
  }
}

/** Only the leader responds to a fetch without an error. */
function isFromLeader(response: QuorumResponse | undefined): boolean {
  if (response?.api !== 'Fetch' || response.body.errorCode !== 0) return false
  return response.body.responses[0]?.partitions[0]?.errorCode === 0
}
