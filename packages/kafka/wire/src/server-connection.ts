import type {
  Connection,
  ConnectionHandler,
  Logger,
  NetworkError,
  OutgoingBytes,
  PoolOutput,
} from '@samsa/ports'
import { apiKeys } from '@samsa/protocol'
import type { BufferPool } from './buffer-pool.ts'
import { EarlyRequests } from './early-requests.ts'
import type { RequestPreparer } from './early-requests.ts'
import { SHARE_MS } from './fair-turns.ts'
import type { FairTurns, TurnTaker } from './fair-turns.ts'
import { FrameReader } from './frame-reader.ts'
import { gather } from './gather.ts'
import { appendReplies, singleReply } from './replies.ts'
import type { Replies } from './replies.ts'
import type { ReplyTurn } from './reply-turn.ts'
import type { MemoryBudget, MemoryHolder } from './memory-budget.ts'
import { PipelinedRequests } from './pipelined-requests.ts'
import { expectsNoResponse, parseRequestHeader } from './request-header.ts'
import type { RequestHeader, RequestHeaderVersion } from './request-header.ts'
import type { ResponseReceiver, ServerRequest } from './server-request.ts'
import type { Session } from './session.ts'
import { UnservedBytes } from './unserved-bytes.ts'
import { Traffic } from './traffic.ts'

/** Stands between the frames of a connection and the handlers on a SASL listener. */
export interface Authenticator {
  readonly isAuthenticated: boolean
  /** Whether the next frame is a SASL message without a request header. */
  readonly expectsBareMessage: boolean
  /**
   * Whether the connection may hold this many bytes before it authenticates. If not, it has been
   * closed.
   */
  admits(bytes: number): boolean
  /**
   * Returns true if the handlers must not get the request. The authenticator then responds to it or
   * closes the connection.
   */
  intercepts(request: ServerRequest): boolean
  closed(): void
}

/** The parts that the connections of a server share. */
export interface ServerEnvironment {
  readonly pool: BufferPool
  readonly turn: ReplyTurn
  readonly turns: FairTurns
  readonly budget: MemoryBudget
  readonly maxRequestBytes: number
  readonly headerVersionOf: RequestHeaderVersion
  readonly monotonicMs: () => number
  readonly logger: Logger
  readonly traffic?: Traffic
  /** Set if connections must authenticate. */
  readonly authenticatorOf?: ((connection: ServerConnection) => Authenticator) | undefined
  /**
   * Handles a request. Exactly one call of `respond` or `close` must follow, now or later. The next
   * request of the connection waits for it, or for `pipeline`.
   */
  receive(connection: ServerConnection, request: ServerRequest): void
  /**
   * Called when a response was sent: its write began at `writeMs` and the kernel had taken all of
   * it at `sentMs`. Not called if the connection was closed before.
   */
  completed(request: ServerRequest, writeMs: number, sentMs: number): void
  closed(connection: ServerConnection, error: NetworkError | undefined): void
}

/**
 * The limit for bytes that are read while a request is being served. Reading stops when it is
 * reached.
 */
const MAX_UNSERVED_BYTES = 256 * 1024
/** Replies of this size are written before the end of the turn. */
const EARLY_FLUSH_BYTES = 1024 * 1024
const PRODUCER_APIS: ReadonlySet<number> = new Set([apiKeys.Produce, apiKeys.Metadata])
const BARE_MESSAGE: RequestHeader = {
  apiKey: apiKeys.SaslAuthenticate,
  apiVersion: 0,
  correlationId: 0,
  clientId: '',
  bodyOffset: 0,
}

/**
 * A connection of a server (in Kafka: KafkaChannel and Processor). Splits the stream into frames,
 * parses the headers, serves one request after another as Kafka guarantees, and writes replies
 * together. When its share of a turn is used up, it continues in the next one. TLS belongs to
 * Network, SASL to the Authenticator.
 */
export class ServerConnection implements ConnectionHandler, TurnTaker, MemoryHolder {
  readonly connection: Connection
  readonly session: Session
  /** When bytes were last received or sent, on the monotonic clock. */
  lastActiveMs = 0
  /** While it is set, requests are read ahead and prepared. */
  preparer: RequestPreparer | undefined
  readonly #environment: ServerEnvironment
  readonly #authenticator: Authenticator | undefined
  readonly #traffic: Traffic
  readonly #frames: FrameReader
  readonly #unserved: UnservedBytes
  /** These two are created when they are first needed. */
  #early: EarlyRequests | undefined
  #pipelined: PipelinedRequests | undefined
  #current: ServerRequest | undefined
  #serving = false
  /** The turn to which `#usedMs` belongs. */
  #turnNumber = -1
  #usedMs = 0
  /** When the connection began to serve the current bytes. */
  #startedMs = 0
  #awaitsTurn = false
  /** Whether an incomplete request waits for memory. */
  #awaitsRoom = false
  /**
   * Undefined while there are none. Lists that waited on a quiet connection would be in the old
   * generation, and keep their contents until a full collection.
   */
  #replies: Replies | undefined
  /** The requests whose responses are being written, and the time at which the write began. */
  #unsent: ServerRequest[] = []
  #unsentMs = 0
  /** The bytes that the kernel had not taken at the last `noteProgress`. */
  #pendingBytes = 0
  #dirty = false
  #paused = false
  #isParked = false
  #isHeld = false
  /** The peer does not read its responses. No request is served until it does. */
  #congested = false
  /** Set while the connection is muted. */
  #unmuted: (() => void) | undefined
  /** Whether the current request is a Produce with acks=0. */
  #isOneWay = false
  /** Set while requests of a peer that has closed the connection are still served. */
  #peerEnd: { readonly error: NetworkError | undefined } | undefined
  #ending = false
  #closed = false

  constructor(connection: Connection, session: Session, environment: ServerEnvironment) {
    this.connection = connection
    this.session = session
    this.#environment = environment
    this.#traffic = environment.traffic ?? new Traffic()
    this.#traffic.opened++
    this.lastActiveMs = environment.monotonicMs()
    this.#unserved = new UnservedBytes(environment.pool)
    this.#frames = new FrameReader(
      environment.maxRequestBytes,
      environment.pool,
      (frame, gathered) => this.#frame(frame, gathered),
      (frameBytes) => this.#admit(frameBytes),
    )
    this.#authenticator = environment.authenticatorOf?.(this)
  }

  get waitsForTurn(): boolean {
    return this.#awaitsTurn || this.#awaitsRoom
  }

  get unsentResponses(): number {
    return (this.#replies?.requests.length ?? 0) + this.#unsent.length
  }

  get isClosed(): boolean {
    return this.#closed
  }

  /** Whether a request is being served, such as a long poll. The connection is not idle then. */
  get isServing(): boolean {
    return this.#current !== undefined || this.#pipelined?.isEmpty === false
  }

  /** The API of that request. */
  get servedApiKey(): number | undefined {
    return this.#current?.apiKey
  }

  /** Whether it accepts no more requests. */
  get isEnding(): boolean {
    return this.#ending || this.#closed
  }

  /** Counts it as activity if the peer has read more of a long response since the last call. */
  noteProgress(): void {
    const { pendingBytes } = this.connection
    if (pendingBytes < this.#pendingBytes) this.lastActiveMs = this.#environment.monotonicMs()
    this.#pendingBytes = pendingBytes
  }

  data(chunk: Uint8Array): void {
    if (this.#closed || this.#ending) return
    this.lastActiveMs = this.#environment.monotonicMs()
    const turn = this.#environment.turn
    turn.begin()
    try {
      const served =
        this.#unserved.byteLength === 0 && this.#mayTakeFrames()
          ? this.#serveFrom(chunk, this.lastActiveMs)
          : 0
      if (served < chunk.byteLength && !this.#closed && !this.#ending)
        this.#keep(chunk.subarray(served))
    } finally {
      turn.end()
    }
    this.#goOn()
  }

  readTarget(): Uint8Array | undefined {
    return this.#unserved.byteLength === 0 ? this.#frames.lendTarget() : undefined
  }

  /** Continues with the bytes that arrived earlier. */
  takeTurn(): void {
    this.#awaitsTurn = false
    if (this.#closed) return
    const { turn, budget } = this.#environment
    turn.begin()
    try {
      while (this.#mayServe() && !this.#isShareUsed()) {
        const bytes = this.#mayTakeFrames() ? this.#unserved.first : undefined
        if (bytes !== undefined) {
          const served = this.#serveFrom(bytes, this.#environment.monotonicMs())
          if (this.#closed || this.#ending) break
          this.#unserved.drop(served)
          budget.give(served)
        } else if (this.#hasEarlyRequest()) {
          this.#startedMs = this.#environment.monotonicMs()
          this.#early?.serveFirst((frame, prepared) => this.#serveInShare(frame, false, prepared))
        } else break
      }
    } finally {
      turn.end()
    }
    this.#goOn()
  }

  /** The last progress of the incomplete request. One behind early requests is not at fault. */
  progressMs(): number {
    return this.#early?.isEmpty === false ? this.#environment.monotonicMs() : this.lastActiveMs
  }

  /** There may be memory for the incomplete request. */
  roomFreed(): void {
    this.#awaitsRoom = false
    this.#goOn()
  }

  giveUp(): void {
    this.close(
      'a request was incomplete for too long while others waited for its memory (queued.max.request.bytes)',
    )
  }

  drained(): void {
    if (this.#closed || !this.#congested) return
    this.#congested = false
    this.lastActiveMs = this.#environment.monotonicMs()
    const sent = this.#unsent
    this.#unsent = []
    for (const request of sent)
      this.#environment.completed(request, this.#unsentMs, this.lastActiveMs)
    this.#goOn()
  }

  /**
   * A producer with acks=0 may leave as soon as it has written its requests. As in Kafka, they are
   * still served.
   */
  closed(error?: NetworkError): void {
    if (this.#closed) return
    this.#peerEnd = { error }
    this.#congested = false
    this.#goOn()
  }

  /**
   * Responds to the current request; with undefined no response is sent (Produce with acks 0).
   * Calls `released` when the kernel has taken the chunks.
   */
  respond(chunks: readonly OutgoingBytes[] | undefined, released?: () => void): void {
    if (this.#closed) {
      released?.()
      return
    }
    if (this.#pipelined?.isEmpty === false) this.pipeline().respond(chunks, released)
    else this.#send(this.#takeCurrent(), chunks, released)
  }

  /**
   * Lets the next Produce requests begin before the current one, whose records are appended, has
   * its response. That must go to the returned receiver.
   */
  pipeline(): ResponseReceiver {
    if (this.#closed) return this
    this.#pipelined ??= new PipelinedRequests((request, chunks, released) =>
      this.#send(request, chunks, released),
    )
    const receiver = this.#pipelined.add(this.#takeCurrent())
    if (!this.#serving) this.#goOn()
    return receiver
  }

  #takeCurrent(): ServerRequest {
    const request = this.#current
    if (request === undefined) throw new Error('a response without a request')
    this.#current = undefined
    return request
  }

  #send(
    request: ServerRequest,
    chunks: readonly OutgoingBytes[] | undefined,
    released: (() => void) | undefined,
  ): void {
    const respondedMs = this.#environment.monotonicMs()
    request.trace.respondedMs = respondedMs
    if (chunks === undefined) this.#environment.completed(request, respondedMs, respondedMs)
    if (chunks !== undefined) {
      const reply = singleReply(request, chunks, released)
      this.#traffic.responses++
      this.#traffic.outgoingBytes += reply.byteLength
      if (this.#replies === undefined) this.#replies = reply
      else appendReplies(this.#replies, reply)
      this.#schedule(this.#replies)
    } else if (this.#ending) this.#endIfServed()
    if (!this.#serving) this.#goOn()
  }

  /**
   * Reads and serves no request after the current one until `unmute`. Calls `unmuted` then, or when
   * the connection ends.
   */
  mute(unmuted: () => void): void {
    // Each of several pipelined requests may exceed a quota.
    this.#unmuted?.()
    this.#unmuted = unmuted
    if (this.#ending) this.unmute()
  }

  unmute(): void {
    if (this.#unmuted === undefined) return
    this.#unmuted()
    this.#unmuted = undefined
    this.#goOn()
  }

  /** Reads and serves nothing until `release`: the listener is not ready, or has no room. */
  hold(): void {
    this.#isHeld = true
    this.#updateReading()
  }

  release(): void {
    this.#isHeld = false
    this.#goOn()
  }

  /** Stops or resumes reading before authentication. */
  park(isParked: boolean): void {
    this.#isParked = isParked
    this.#updateReading()
  }

  /** Closes the connection immediately. A reason is logged. */
  close(reason?: string): void {
    if (this.#closed) return
    if (reason !== undefined) {
      this.#environment.logger.warn('closing a connection', {
        connection: this.session.connectionId,
        client: this.session.clientHost,
        reason,
      })
    }
    this.flush()
    this.#tearDown()
    this.connection.destroy()
    this.#environment.closed(this, undefined)
  }

  /**
   * Accepts no more requests, and closes the connection when the response to the current one is
   * sent.
   */
  endGracefully(): void {
    if (this.#ending || this.#closed) return
    if (this.#peerEnd !== undefined) return this.close()
    this.#ending = true
    this.#frames.stop()
    this.#dropUnserved()
    this.unmute()
    this.#endIfServed()
  }

  #endIfServed(): void {
    if (this.isServing) return
    this.flush()
    this.connection.end()
  }

  flush(): void {
    this.#dirty = false
    const replies = this.#replies
    if (replies === undefined || this.#closed) return
    this.#replies = undefined
    const { chunks, pooled } = gather(replies.chunks, this.#environment.pool)
    const { requests: responded, released } = replies
    this.#charge(0, replies.byteLength)
    const done =
      pooled === undefined && released.length === 0
        ? undefined
        : () => {
            if (pooled !== undefined) this.#environment.pool.give(pooled)
            for (const release of released) release()
          }
    const writeMs = this.#environment.monotonicMs()
    this.lastActiveMs = writeMs
    if (this.connection.write(chunks, done, true)) {
      const sentMs = this.#environment.monotonicMs()
      for (const request of responded) this.#environment.completed(request, writeMs, sentMs)
    } else {
      this.#congested = true
      if (this.#unsent.length === 0) this.#unsentMs = writeMs
      for (const request of responded) this.#unsent.push(request)
    }
    if (this.#ending && !this.isServing) this.connection.end()
  }

  #schedule({ byteLength }: Replies): void {
    if (byteLength >= EARLY_FLUSH_BYTES || !this.#environment.turn.active) {
      this.flush()
      return
    }
    if (this.#dirty) return
    this.#dirty = true
    this.#environment.turn.add(this)
  }

  #mayServe(): boolean {
    if (this.#unmuted !== undefined || this.#pipelined?.isFull === true) return false
    return (
      this.#current === undefined &&
      !this.#congested &&
      !this.#isHeld &&
      !this.#awaitsRoom &&
      !this.#awaitsTurn &&
      !this.#closed &&
      !this.#ending
    )
  }

  #hasEarlyRequest(): boolean {
    const frame = this.#early?.firstReady
    return frame !== undefined && this.#pipelined?.admits(frame) !== false
  }

  #mayTakeFrames(): boolean {
    return this.#mayServe() && this.#early?.isFull !== true
  }

  /**
   * Whether a Produce with acks=0 may be unfinished. None is expected behind a request that
   * producers do not send, such as a long poll.
   */
  #mayHaveRecords(): boolean {
    if (this.#ending || this.#authenticator?.isAuthenticated === false) return false
    const hasMore = this.#unserved.byteLength > 0 || this.#early?.isEmpty === false
    if (this.#current === undefined) return hasMore
    return this.#isOneWay || (hasMore && PRODUCER_APIS.has(this.#current.apiKey))
  }

  /** Whether the share of this turn is used up. In a crowded turn the share is one request. */
  #isShareUsed(): boolean {
    if (this.#turnNumber !== this.#environment.turns.number) return false
    return this.#usedMs >= SHARE_MS || (this.#usedMs > 0 && this.#environment.turns.isCrowded)
  }

  #charge(ms: number, bytes: number): void {
    const { turns } = this.#environment
    if (this.#turnNumber !== turns.number) {
      this.#turnNumber = turns.number
      this.#usedMs = 0
    }
    this.#usedMs += turns.used(ms, bytes)
  }

  /** Returns the number of bytes that were consumed. */
  #serveFrom(bytes: Uint8Array, nowMs: number): number {
    this.#startedMs = nowMs
    const served = this.#frames.push(bytes)
    // The handlers' time is measured, and includes most of the work on these bytes. Only the read
    // is left, which is expensive with TLS.
    this.#charge(0, this.connection.tls === undefined ? served / 4 : served)
    const { rejectedBytes } = this.#frames
    if (rejectedBytes !== undefined)
      this.close(rejection(rejectedBytes, this.#environment.maxRequestBytes))
    return served
  }

  #frame(frame: Uint8Array, gathered: boolean): void {
    if (this.#closed) return
    const { pool, budget } = this.#environment
    const ownsFrame = gathered && !pool.reuses(frame.byteLength)
    const mustWait = this.#pipelined?.admits(frame) === false
    if (this.preparer !== undefined || mustWait)
      this.#early ??= new EarlyRequests(pool, budget, () => this.#mayServe() && this.takeTurn())
    if (this.#early?.offer(frame, ownsFrame, this.preparer, mustWait) !== true)
      this.#serveInShare(frame, ownsFrame, undefined)
    if (gathered) budget.release(this)
    if (!this.#mayTakeFrames() || this.#isShareUsed()) this.#frames.hold()
  }

  #serveInShare(frame: Uint8Array, ownsFrame: boolean, prepared: PoolOutput | undefined): void {
    this.#serving = true
    const endedMs = this.#serve(frame, ownsFrame, prepared)
    this.#serving = false
    this.#charge(endedMs - this.#startedMs, 0)
    this.#startedMs = endedMs
  }

  #admit(frameBytes: number): boolean {
    if (this.#authenticator?.isAuthenticated === false)
      return this.#authenticator.admits(frameBytes)
    this.#awaitsRoom = !this.#environment.budget.reserve(this, frameBytes)
    return !this.#awaitsRoom
  }

  #keep(bytes: Uint8Array): void {
    if (
      this.#authenticator?.isAuthenticated === false &&
      !this.#authenticator.admits(this.#unserved.byteLength + bytes.byteLength)
    )
      return
    this.#unserved.keep(bytes)
    this.#environment.budget.take(bytes.byteLength)
  }

  /** Requests another turn if there is more work, and starts or stops reading. */
  #goOn(): void {
    if (this.#closed) return
    if (this.#peerEnd !== undefined && !this.#mayHaveRecords()) {
      this.#tearDown()
      return this.#environment.closed(this, this.#peerEnd.error)
    }
    const hadShare = this.#isShareUsed()
    const hasFrames = this.#unserved.byteLength > 0 && this.#mayTakeFrames()
    const hasWork = hasFrames || hadShare || this.#hasEarlyRequest()
    if (this.#mayServe() && hasWork) {
      this.#awaitsTurn = true
      this.#environment.turns.add(this, hadShare)
    }
    this.#updateReading()
  }

  #updateReading(): void {
    const isWaiting = this.#awaitsTurn || this.#awaitsRoom || this.#isParked || this.#isHeld
    const pauses =
      isWaiting || this.#unmuted !== undefined || this.#unserved.byteLength > MAX_UNSERVED_BYTES
    if (pauses === this.#paused || this.#closed) return
    this.#paused = pauses
    if (pauses) this.connection.pause()
    else this.connection.resume()
  }

  /** Serves a request. Returns the time at which its handler returned. */
  #serve(frame: Uint8Array, ownsFrame: boolean, prepared: PoolOutput | undefined): number {
    const isBare = this.#authenticator?.expectsBareMessage === true
    const header = isBare
      ? BARE_MESSAGE
      : parseRequestHeader(frame, this.#environment.headerVersionOf)
    if (typeof header === 'string') {
      this.close(header)
      return this.#startedMs
    }
    const servedMs = this.#environment.monotonicMs()
    this.#isOneWay = expectsNoResponse(header, frame)
    // The client takes its other requests as failed, and may have sent them again.
    if (this.#peerEnd !== undefined && !this.#isOneWay) return servedMs
    const request: ServerRequest = {
      apiKey: header.apiKey,
      apiVersion: header.apiVersion,
      correlationId: header.correlationId,
      clientId: header.clientId,
      bodyOffset: header.bodyOffset,
      frame,
      ownsFrame,
      prepared,
      trace: {
        receivedMs: this.#unserved.byteLength === 0 ? this.lastActiveMs : servedMs,
        servedMs,
        handledMs: -1,
        respondedMs: -1,
        isOfFollower: false,
      },
    }
    this.#current = request
    this.#traffic.requests++
    this.#traffic.incomingBytes += 4 + request.frame.byteLength
    if (this.#authenticator?.intercepts(request) !== true) this.#environment.receive(this, request)
    const { trace } = request
    trace.handledMs = trace.respondedMs >= 0 ? trace.respondedMs : this.#environment.monotonicMs()
    return trace.handledMs
  }

  #dropUnserved(): void {
    const { budget } = this.#environment
    budget.release(this)
    budget.give(this.#unserved.byteLength)
    this.#unserved.clear()
    this.#early?.clear()
  }

  #tearDown(): void {
    this.#closed = true
    this.#traffic.closed++
    this.unmute()
    this.#authenticator?.closed()
    this.#frames.stop()
    this.#dropUnserved()
    this.#current = undefined
    this.#pipelined?.close()
    for (const release of this.#replies?.released ?? []) release()
    this.#replies = undefined
    this.#unsent = []
  }
}

function rejection(bytes: number, maxBytes: number): string {
  return bytes < 0
    ? `Invalid receive (size = ${bytes})`
    : `Invalid receive (size = ${bytes} larger than ${maxBytes})`
}
