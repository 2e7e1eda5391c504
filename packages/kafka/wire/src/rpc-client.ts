import {
  apiKeys,
  decodeMessage,
  decodeResponseHeader,
  encodeRequestFrame,
  readInt32,
} from '@samsa/protocol'
import type { Input, Message, MessageSchema } from '@samsa/protocol'
import type {
  Clock,
  Connection,
  ConnectionHandler,
  Network,
  NetworkError,
  RemoteAddress,
  Timer,
} from '@samsa/ports'
import { inMicrotask, messageOf } from '@samsa/stdx'
import { foreignPeer } from './foreign-peer.ts'
import { FrameReader } from './frame-reader.ts'
import { OwnedMemory, ReusedMemory } from './response-memory.ts'
import { Traffic } from './traffic.ts'

/** The message of an RpcError if the peer has closed the connection in an orderly way. */
export const PEER_CLOSED = 'the peer closed the connection'

/**
 * The reason why a request got no response. `timeout`, `malformed` and `foreign` (the peer uses
 * another protocol) have also closed the connection.
 */
export class RpcError extends Error {
  readonly reason: 'connect' | 'closed' | 'timeout' | 'malformed' | 'foreign'
  /** The error code of the operating system, if there is one. */
  readonly code: string | undefined

  constructor(reason: RpcError['reason'], message: string, code?: string) {
    super(message)
    this.name = 'RpcError'
    this.reason = reason
    this.code = code
  }
}

export interface RpcClientOptions {
  readonly network: Network
  readonly clock: Clock
  readonly host: string
  readonly port: number
  readonly clientId: string
  /**
   * The timeout of a request, from the call of `send`. As in Kafka's clients, a timeout closes the
   * connection, and the lookup of the host's name counts for no timeout.
   */
  readonly requestTimeoutMs: number
  readonly connectTimeoutMs: number
  /**
   * The largest response; a longer one closes the connection. The default is 256 MiB, five times
   * the default `fetch.max.bytes` of a consumer.
   */
  readonly maxResponseBytes?: number
  /**
   * For callers with one request in flight: the bytes in a response are only valid until the next
   * request is sent.
   */
  readonly reusesMemory?: boolean
  readonly onThread?: RemoteAddress['onThread']
  readonly traffic?: Traffic | undefined
  /** Called when the connection is open. Requests that were sent before are written then. */
  readonly opened?: () => void
  /** Called once when the connection is closed, after all pending requests have failed. */
  readonly closed?: (error: RpcError | undefined) => void
}

/** The schemas of an API. */
export interface RpcApi<Request extends MessageSchema, Response extends MessageSchema> {
  readonly request: Request
  readonly response: Response
  /** Returns the version of a response, if it can differ from that of the request. */
  readonly readResponseVersion?: (version: number, frame: Uint8Array) => number
}

/**
 * Authenticates a connection with `request`. Resolves with the milliseconds after which it must be
 * repeated, or with Infinity.
 */
export type RpcAuthentication = (peer: {
  readonly host: string
  readonly port: number
  readonly request: RpcClient['request']
}) => Promise<number>

interface Pending {
  readonly correlationId: number
  deadlineMs: number
  /** Completes the request with the response frame or an error. */
  settle(error: RpcError | undefined, frame: Uint8Array | undefined): void
}

/** A request without a response, until the kernel has taken it. */
interface Unwritten {
  deadlineMs: number
  /** Whether the connection has it. */
  isWriting: boolean
  settle(error: RpcError | undefined): void
}

const MAX_RESPONSE_BYTES = 256 * 1024 * 1024
const INT32_MAX = 0x7fffffff

/**
 * A client's connection to one broker. Any number of requests can be in flight, and get responses
 * in order. The requests of one turn are written together. Responses own their memory, unless
 * `reusesMemory` is set. After `closed` a new object is needed.
 */
export class RpcClient {
  readonly #options: RpcClientOptions
  readonly #connection: Connection
  readonly #traffic: Traffic
  readonly #frames: FrameReader
  #pending: Pending[] = []
  #unwritten: Unwritten[] = []
  #out: Uint8Array[] = []
  #flushScheduled = false
  #nextCorrelationId = 0
  #state: 'connecting' | 'open' | 'closed' = 'connecting'
  #timer: Timer | undefined
  #timerAtMs = Infinity
  #openDeadlineMs: number
  /** Set while the connection waits for the addresses of its host. */
  #resolvingSinceMs: number | undefined
  /** Set while the broker throttles this connection. */
  #throttle: { readonly untilMs: number; readonly timer: Timer } | undefined
  #reads = 0
  /** The authentication that must be repeated before the first request after `dueMs`. */
  #nextAuthentication:
    | { readonly authentication: RpcAuthentication; readonly dueMs: number }
    | undefined
  /** During authentication: the other requests, which are sent after it. */
  #held:
    | {
        readonly chunks: Uint8Array[]
        readonly pending: Pending[]
        readonly abandon: (error: RpcError) => void
      }
    | undefined

  constructor(options: RpcClientOptions) {
    this.#options = options
    this.#traffic = options.traffic ?? new Traffic()
    this.#traffic.opened++
    const maxBytes = options.maxResponseBytes ?? MAX_RESPONSE_BYTES
    const memory = options.reusesMemory === true ? new ReusedMemory() : new OwnedMemory()
    // A frame that was not gathered is copied, because the network reuses its memory for the next
    // read.
    this.#frames = new FrameReader(maxBytes, memory, (frame, gathered) =>
      this.#onResponse(gathered ? frame : memory.copy(frame)),
    )
    this.#openDeadlineMs = options.clock.monotonicMs() + options.connectTimeoutMs
    const handler: ConnectionHandler = {
      resolving: (isResolving) => this.#resolving(isResolving),
      opened: () => this.#opened(),
      data: (chunk) => this.#data(chunk),
      closed: (error) => this.#closed(error),
    }
    const { host, port, onThread } = options
    this.#connection = options.network.connect(
      { host, port, ...(onThread && { onThread }) },
      handler,
    )
    this.#watch(this.#openDeadlineMs)
  }

  get isOpen(): boolean {
    return this.#state === 'open'
  }

  get isClosed(): boolean {
    return this.#state === 'closed'
  }

  /** How often bytes have arrived. */
  get reads(): number {
    return this.#reads
  }

  /** Whether requests are held back because the broker has asked for that. */
  get isThrottled(): boolean {
    return this.#throttle !== undefined
  }

  get inFlight(): number {
    return this.#pending.length + this.#unwritten.length + (this.#held?.pending.length ?? 0)
  }

  /** Sends a request. Calls `done` once, with the response or an error. */
  send<Request extends MessageSchema, Response extends MessageSchema>(
    api: RpcApi<Request, Response>,
    version: number,
    body: Input<Request>,
    done: (error: RpcError | undefined, response: Message<Response> | undefined) => void,
    timeoutMs = this.#options.requestTimeoutMs,
  ): void {
    if (this.#state === 'closed') {
      done(new RpcError('closed', 'the connection is closed'), undefined)
      return
    }
    const correlationId = this.#takeCorrelationId()
    const settle = (error: RpcError | undefined, frame: Uint8Array | undefined): void => {
      if (frame === undefined) {
        done(error, undefined)
        return
      }
      let response: Message<Response>
      try {
        const responseVersion = api.readResponseVersion?.(version, frame) ?? version
        response = decodeMessage(
          api.response,
          responseVersion,
          frame,
          decodeResponseHeader(api.response, responseVersion, frame).end,
        )
      } catch (cause) {
        const malformed = new RpcError('malformed', messageOf(cause))
        this.#end(malformed)
        done(malformed, undefined)
        return
      }
      done(undefined, response)
    }
    const deadlineMs = this.#deadlineAfter(timeoutMs)
    const frame = encodeRequestFrame(
      api.request,
      version,
      { correlationId, clientId: this.#options.clientId },
      body,
    )
    this.#submit(api.request, frame, { correlationId, deadlineMs, settle })
    this.#watch(deadlineMs)
  }

  /** Sends a request. Resolves with the response, or rejects with an RpcError. */
  request<Request extends MessageSchema, Response extends MessageSchema>(
    api: RpcApi<Request, Response>,
    version: number,
    body: Input<Request>,
    timeoutMs = this.#options.requestTimeoutMs,
  ): Promise<Message<Response>> {
    return new Promise((resolve, reject) => {
      this.send(
        api,
        version,
        body,
        (error, response) => (response === undefined ? reject(error) : resolve(response)),
        timeoutMs,
      )
    })
  }

  /**
   * Sends a request that has no response: Produce with acks 0. Resolves when the kernel has taken
   * it. Rejects with an RpcError if the connection or the request timeout ends before that.
   */
  sendWithoutResponse<Request extends MessageSchema>(
    request: Request,
    version: number,
    body: Input<Request>,
  ): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#state === 'closed') throw new RpcError('closed', 'the connection is closed')
      const { clientId, requestTimeoutMs } = this.#options
      this.#submit(
        request,
        encodeRequestFrame(
          request,
          version,
          { correlationId: this.#takeCorrelationId(), clientId },
          body,
        ),
      )
      const deadlineMs = this.#deadlineAfter(requestTimeoutMs)
      this.#unwritten.push({
        deadlineMs,
        isWriting: false,
        settle: (error) => (error === undefined ? resolve() : reject(error)),
      })
      this.#watch(deadlineMs)
    })
  }

  /**
   * Authenticates the connection now, and again before its session ends (KIP-368). Requests other
   * than those of SASL wait meanwhile. If the authentication fails, the connection is closed, and
   * the promise rejects with the error of the authentication.
   */
  async authenticate(authentication: RpcAuthentication): Promise<void> {
    const { host, port, clock, requestTimeoutMs } = this.#options
    // Authentication may wait for a callback of the program, which has no timeout of its own.
    const ended = Promise.withResolvers<never>()
    const limit = clock.after(
      requestTimeoutMs,
      () => this.#end(new RpcError('timeout', `no authentication at ${host}:${port} in time`)),
      'timeout',
    )
    const held = (this.#held = { chunks: [], pending: [], abandon: ended.reject })
    this.#nextAuthentication = undefined
    try {
      const afterMs = await Promise.race([
        authentication({ host, port, request: this.request.bind(this) }),
        ended.promise,
      ])
      if (afterMs !== Infinity)
        this.#nextAuthentication = { authentication, dueMs: clock.monotonicMs() + afterMs }
    } catch (error) {
      this.#end(new RpcError('closed', `authentication failed: ${messageOf(error)}`))
      throw error
    } finally {
      limit.cancel()
    }
    if (this.#state === 'closed') return
    this.#pending = this.#pending.concat(held.pending)
    this.#held = undefined
    this.#enqueue(held.chunks)
  }

  /**
   * Writes no request for this time, during which the broker reads none (KIP-219). The time does
   * not count for timeouts.
   */
  throttle(throttleMs: number): void {
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    const addedMs = nowMs + throttleMs - Math.max(nowMs, this.#throttle?.untilMs ?? 0)
    if (addedMs <= 0 || this.#state === 'closed') return
    for (const pending of this.#unsettled) pending.deadlineMs += addedMs
    this.#throttle?.timer.cancel()
    const timer = clock.after(throttleMs, () => {
      this.#throttle = undefined
      this.#flush()
    })
    this.#throttle = { untilMs: nowMs + throttleMs, timer }
  }

  /** Closes the connection. Pending requests fail, with `error` if there is one. */
  close(error?: RpcError): void {
    this.#end(error)
  }

  get #unsettled(): (Pending | Unwritten)[] {
    return [...this.#pending, ...(this.#held?.pending ?? []), ...this.#unwritten]
  }

  #takeCorrelationId(): number {
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId = correlationId === INT32_MAX ? 0 : correlationId + 1
    return correlationId
  }

  #deadlineAfter(timeoutMs: number): number {
    const nowMs = this.#resolvingSinceMs ?? this.#options.clock.monotonicMs()
    return Math.max(nowMs, this.#throttle?.untilMs ?? 0) + timeoutMs
  }

  #submit({ apiKey }: MessageSchema, frame: Uint8Array[], pending?: Pending): void {
    if (
      this.#nextAuthentication !== undefined &&
      this.#options.clock.monotonicMs() >= this.#nextAuthentication.dueMs
    ) {
      // The waiting requests report a failure.
      this.authenticate(this.#nextAuthentication.authentication).catch(() => undefined)
    }
    if (
      this.#held === undefined ||
      apiKey === apiKeys.SaslHandshake ||
      apiKey === apiKeys.SaslAuthenticate
    ) {
      if (pending !== undefined) this.#pending.push(pending)
      this.#enqueue(frame)
    } else {
      for (const chunk of frame) this.#held.chunks.push(chunk)
      if (pending !== undefined) this.#held.pending.push(pending)
    }
  }

  #enqueue(frame: Uint8Array[]): void {
    this.#traffic.requests++
    for (const { length } of frame) this.#traffic.outgoingBytes += length
    // The empty list may be in the old generation, and would keep the frame until a full collection.
    if (this.#out.length === 0) this.#out = frame
    else for (const chunk of frame) this.#out.push(chunk)
    if (this.#state !== 'open' || this.#flushScheduled) return
    // With one request in flight, no other can share the write.
    if (this.#options.reusesMemory === true) return this.#flush()
    this.#flushScheduled = true
    inMicrotask(() => this.#flush())
  }

  #flush(): void {
    this.#flushScheduled = false
    if (this.#state !== 'open' || this.#throttle !== undefined) return
    const chunks = this.#out
    this.#out = []
    // During authentication the write may lack some of these requests. The first one after it
    // reports them all.
    if (this.#unwritten.length > 0 && this.#held === undefined) this.#writeAndReport(chunks)
    else if (chunks.length > 0) this.#connection.write(chunks, undefined, true)
  }

  #writeAndReport(chunks: readonly Uint8Array[]): void {
    const requests = this.#unwritten.filter(({ isWriting }) => !isWriting)
    for (const request of requests) request.isWriting = true
    this.#connection.write(chunks, (isDropped) => {
      // The end of the connection fails them, with its reason.
      if (isDropped === true) return
      this.#unwritten = this.#unwritten.filter((request) => !requests.includes(request))
      for (const request of requests) request.settle(undefined)
    })
  }

  /** The time of all deadlines stands still during the lookup. */
  #resolving(isResolving: boolean): void {
    const nowMs = this.#options.clock.monotonicMs()
    const waitedMs = nowMs - (this.#resolvingSinceMs ?? nowMs)
    this.#resolvingSinceMs = isResolving ? nowMs : undefined
    if (isResolving || this.#state === 'closed') return
    this.#openDeadlineMs += waitedMs
    this.#watch(this.#openDeadlineMs)
    for (const call of this.#unsettled) this.#watch((call.deadlineMs += waitedMs))
  }

  #opened(): void {
    if (this.#state !== 'connecting') return
    this.#state = 'open'
    this.#openDeadlineMs = Infinity
    this.#options.opened?.()
    this.#flush()
  }

  #data(chunk: Uint8Array): void {
    if (this.#reads++ === 0) {
      const foreign = foreignPeer(chunk)
      if (foreign !== undefined) return this.#end(new RpcError('foreign', foreign))
    }
    this.#frames.push(chunk)
    const { rejectedBytes } = this.#frames
    if (rejectedBytes !== undefined)
      this.#end(new RpcError('malformed', this.#rejection(rejectedBytes)))
  }

  #rejection(announcedBytes: number): string {
    const { host, port, maxResponseBytes = MAX_RESPONSE_BYTES } = this.#options
    return (
      `${host}:${port} announced a response of ${announcedBytes} bytes; this client accepts ${maxResponseBytes} at most. ` +
      'Either the address is not a plaintext Kafka listener, or the request must ask for less (fetch.max.bytes).'
    )
  }

  #onResponse(frame: Uint8Array): void {
    this.#traffic.responses++
    this.#traffic.incomingBytes += 4 + frame.length
    const first = this.#pending.shift()
    const correlationId = frame.byteLength < 4 ? undefined : readInt32(frame, 0)
    if (first === undefined || correlationId !== first.correlationId) {
      if (first !== undefined) this.#pending.unshift(first)
      this.#end(
        new RpcError(
          'malformed',
          `response ${correlationId} came where ${first?.correlationId ?? 'none'} was expected`,
        ),
      )
      return
    }
    first.settle(undefined, frame)
  }

  #closed(error: NetworkError | undefined): void {
    const reason = this.#state === 'connecting' ? 'connect' : 'closed'
    this.#finish(
      error === undefined
        ? new RpcError(reason, PEER_CLOSED)
        : new RpcError(reason, error.message, error.code),
    )
  }

  #end(error: RpcError | undefined): void {
    if (this.#state === 'closed') return
    this.#connection.destroy()
    this.#finish(error)
  }

  #finish(error: RpcError | undefined): void {
    if (this.#state === 'closed') return
    this.#state = 'closed'
    this.#throttle?.timer.cancel()
    this.#timer?.cancel()
    this.#frames.stop()
    this.#out = []
    const pending = this.#unsettled
    const failure = error ?? new RpcError('closed', 'the connection was closed')
    this.#held?.abandon(failure)
    this.#held = undefined
    this.#pending = []
    this.#unwritten = []
    for (const call of pending) call.settle(failure, undefined)
    this.#traffic.closed++
    this.#options.closed?.(error)
  }

  /** Sets the timer of the connection to the earliest deadline. */
  #watch(deadlineMs: number): void {
    if (deadlineMs >= this.#timerAtMs) return
    this.#timer?.cancel()
    this.#timerAtMs = deadlineMs
    const delayMs = Math.max(0, deadlineMs - this.#options.clock.monotonicMs())
    this.#timer = this.#options.clock.after(delayMs, () => this.#expire(), 'timeout')
  }

  #expire(): void {
    this.#timerAtMs = Infinity
    if (this.#resolvingSinceMs !== undefined) return
    const nowMs = this.#options.clock.monotonicMs()
    let nextMs = this.#openDeadlineMs
    if (nextMs <= nowMs) {
      this.#end(
        new RpcError(
          'connect',
          `no connection to ${this.#options.host}:${this.#options.port} in time`,
        ),
      )
      return
    }
    for (const call of this.#unsettled) nextMs = Math.min(nextMs, call.deadlineMs)
    if (nextMs <= nowMs) {
      this.#end(
        new RpcError(
          'timeout',
          `no response from ${this.#options.host}:${this.#options.port} in time`,
        ),
      )
      return
    }
    if (nextMs !== Infinity) this.#watch(nextMs)
  }
}
