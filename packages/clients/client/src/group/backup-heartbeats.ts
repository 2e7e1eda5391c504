import { endsWithin } from '@samsa/ports'
import type { Repeater } from '@samsa/ports'
import { decodeMessage, decodeResponseHeader } from '@samsa/protocol'
import type { Message, MessageSchema } from '@samsa/protocol'
import { exponentialDelayMs, messageOf } from '@samsa/stdx'
import type { RpcApi } from '@samsa/wire'
import { BrokerConnection } from '../broker-connection.ts'
import type { Cluster } from '../cluster.ts'
import { BlockWatch } from './block-watch.ts'
import type { GroupCoordinator } from './group-coordinator.ts'
import { HeartbeatEncoder } from './prepared-heartbeats.ts'
import type { PreparedHeartbeats } from './prepared-heartbeats.ts'

export interface BackupSettings {
  readonly heartbeatThread: 'auto' | 'always' | 'after-block'
  readonly maxPollIntervalMs: number
}

interface BackedMember {
  /** Returns undefined while there is no membership to keep. */
  prepare(encoder: HeartbeatEncoder): PreparedHeartbeats | undefined
  warn(message: string): void
}

interface Link {
  readonly nodeId: number | undefined
  readonly connection: BrokerConnection
  readonly repeater: Repeater
}

/** The longest time for which records wait for the thread. They do not wait for its retries. */
const READY_MS = 10_000
/** A request this often keeps the connection open and its authentication fresh (KIP-368). */
const PING_MS = 10_000
/** The thread takes over when the event loop has sent no heartbeat for this many intervals. */
const LATE_INTERVALS = 1.2
/** The thread hears from a running event loop about this often. */
const UPDATE_MS = 1000
const RECONNECT_BACKOFF = { firstMs: 1000, largestMs: 60_000 }

/**
 * Keeps a member in its group while the event loop is blocked, for up to `max.poll.interval.ms`
 * (KIP-62, ADR 0076). The event loop opens and authenticates a connection whose socket is in the
 * heartbeat thread. That thread repeats a prepared heartbeat when the member's own ones are late.
 */
export class BackupHeartbeats {
  /** The member sets it when it has seen that its group has others. */
  hasOtherMembers = false
  readonly #cluster: Cluster
  readonly #coordinator: GroupCoordinator
  readonly #settings: BackupSettings
  readonly #member: BackedMember
  readonly #blocks: BlockWatch
  #link: Link | undefined
  /** The attempt to connect, or a ping. */
  #work: Promise<void> | undefined
  #opening: AbortController | undefined
  #catchingUp: Promise<unknown> | undefined
  #dueAtMs = 0
  #sentAtMs = 0
  #updatedAtMs = 0
  #failures = 0
  #hasWarned = false
  #isUnsupported = false
  #isClosed: boolean

  constructor(
    cluster: Cluster,
    coordinator: GroupCoordinator,
    settings: BackupSettings,
    member: BackedMember,
  ) {
    this.#cluster = cluster
    this.#coordinator = coordinator
    this.#settings = settings
    this.#member = member
    this.#blocks = new BlockWatch(cluster.world.clock, (wasBlocked) => this.#looked(wasBlocked))
    this.#isClosed = cluster.world.canBlock !== true
  }

  /** Whether the thread has a connection for this member. */
  get isConnected(): boolean {
    return this.#link?.connection.isClosed === false
  }

  /**
   * The length of a block that may have cost the membership although it was within
   * `max.poll.interval.ms`; otherwise 0.
   */
  get blockedMs(): number {
    this.#blocks.look()
    const { blockedMs } = this.#blocks
    return blockedMs > this.#settings.maxPollIntervalMs ? 0 : blockedMs
  }

  /**
   * Must be awaited before the member takes an assignment, since its first record may block.
   * Returns undefined if there is nothing to wait for.
   */
  ready(): Promise<unknown> | undefined {
    if (this.#isClosed) return undefined
    this.#blocks.start()
    this.#blocks.look()
    return this.isConnected ? undefined : this.#workInTime()
  }

  /**
   * Must be awaited between records. It is undefined except after a block: connecting and
   * authenticating take many turns of the event loop, and the next record may block it again.
   */
  catchUp(): Promise<unknown> | undefined {
    this.#blocks.look()
    return this.#catchingUp
  }

  /** The member sends a request that renews its session. Returns what to call if it is accepted. */
  sending(): () => void {
    this.#blocks.look()
    const sentAtMs = (this.#sentAtMs = this.#nowMs)
    this.update()
    return () => this.#blocks.survived(sentAtMs)
  }

  /** Gives the thread the current state of the member. */
  update(): void {
    if (this.#link === undefined) return
    this.#updatedAtMs = this.#nowMs
    const { connection, repeater } = this.#link
    const prepared = this.#member.prepare(new HeartbeatEncoder(connection, this.#cluster.clientId))
    if (prepared === undefined) return repeater.plan(undefined)
    repeater.plan({
      ...prepared,
      delayMs: Math.max(0, this.#sentAtMs + LATE_INTERVALS * prepared.intervalMs - this.#nowMs),
      // A block may begin at any time until the next update.
      durationMs: 2 * UPDATE_MS + this.#settings.maxPollIntervalMs,
    })
  }

  /** Returns the responses that the thread has received since the last call, in their order. */
  takeResponses<Response extends MessageSchema>({
    request,
    response,
  }: RpcApi<MessageSchema, Response>): Message<Response>[] {
    if (this.#link === undefined) return []
    const { connection, repeater } = this.#link
    const version = connection.versionFor(request) ?? 0
    try {
      return repeater.takeResponses().map((frame) => {
        const { end } = decodeResponseHeader(response, version, frame)
        return decodeMessage(response, version, frame, end)
      })
    } catch {
      // As on any connection, a malformed response ends it.
      connection.close()
      return []
    }
  }

  /** Closes the connection. The thread ends with its last one. */
  close(): void {
    this.#isClosed = true
    this.#blocks.stop()
    this.#opening?.abort()
    this.#link?.connection.close()
    this.#link = undefined
  }

  get #nowMs(): number {
    return this.#cluster.world.clock.monotonicMs()
  }

  get #isWanted(): boolean {
    const { heartbeatThread } = this.#settings
    if (heartbeatThread === 'always' || this.#blocks.hasEverBlocked) return true
    return heartbeatThread === 'auto' && this.hasOtherMembers
  }

  #looked(wasBlocked: boolean): void {
    if (this.#cluster.isClosed) return this.close()
    if (!this.#isWanted) return
    if (this.#isUnsupported) return this.#warn('the sockets of this client cannot be in a thread')
    const { nodeId } = this.#coordinator
    if (nodeId !== undefined && nodeId !== this.#link?.nodeId) this.#link?.connection.close()
    if (this.#nowMs - this.#updatedAtMs >= UPDATE_MS) this.update()
    const isUrgent = this.#failures === 0 && (wasBlocked || !this.isConnected)
    if (isUrgent || this.#nowMs >= this.#dueAtMs)
      this.#work ??= this.#maintain().finally(() => (this.#work = undefined))
    if (wasBlocked)
      this.#catchingUp ??= this.#workInTime()?.finally(() => (this.#catchingUp = undefined))
  }

  #workInTime(): Promise<unknown> | undefined {
    if (this.#work === undefined || this.#failures > 0) return undefined
    return endsWithin(this.#cluster.world.clock, READY_MS, this.#work)
  }

  async #maintain(): Promise<void> {
    try {
      // A ping that fails has closed the connection.
      if (this.isConnected) await this.#link?.connection.ping().catch(() => undefined)
      if (!this.isConnected && !this.#isClosed) await this.#connect()
      this.#failures = 0
      this.#dueAtMs = this.#nowMs + PING_MS
    } catch (error) {
      this.#dueAtMs = this.#nowMs + exponentialDelayMs(this.#failures++, RECONNECT_BACKOFF)
      // The consumer itself reports a coordinator that cannot be reached.
      if (this.#coordinator.nodeId !== undefined) this.#warn(messageOf(error))
    }
  }

  async #connect(): Promise<void> {
    const { address } = await this.#coordinator.connection()
    if (this.#isClosed) return
    const { nodeId } = this.#coordinator
    let repeater: Repeater | undefined
    this.#opening = new AbortController()
    const { connectionOptions } = this.#cluster
    const options = {
      ...connectionOptions,
      // This time includes the start of the thread.
      connectTimeoutMs: connectionOptions.connectTimeoutMs + READY_MS,
      signal: this.#opening.signal,
      onThread: (given: Repeater) => (repeater = given),
    }
    const connection = await BrokerConnection.open(address, options, () => {})
    this.#opening = undefined
    this.#isUnsupported = repeater === undefined
    if (repeater === undefined || this.#isClosed) return connection.close()
    this.#link = { nodeId, connection, repeater }
    this.update()
  }

  #warn(reason: string): void {
    const matters = this.#blocks.hasEverBlocked || this.#settings.heartbeatThread === 'always'
    if (!matters || this.#hasWarned) return
    this.#hasWarned = true
    if (!this.#isClosed)
      this.#member.warn(`No heartbeats are sent while the event loop is blocked: ${reason}`)
  }
}
