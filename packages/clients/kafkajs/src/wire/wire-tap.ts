import type { Clock, Connection, ConnectionHandler, Network, RemoteAddress } from '@samsa/ports'
import { FrameScanner } from './frame-scanner.ts'

/** A request that was observed on a connection. Times are in milliseconds since 1970. */
export interface SeenRequest {
  readonly apiKey: number
  readonly apiVersion: number
  readonly correlationId: number
  /** `host:port`. */
  readonly broker: string
  readonly sentAtMs: number
}

/** Receives the requests and responses on the connections of a client. */
export interface WireListener {
  sent?(request: SeenRequest): void
  /** `bytes` is the length of the response. */
  responded?(request: SeenRequest, bytes: number): void
  /** Whether `read` must be called with the responses of this API. */
  reads?(apiKey: number): boolean
  /** Receives a response with its header. */
  read?(request: SeenRequest, frame: Buffer): void
  /** `timedOut` is called if the client gives up a request of this age; undefined for never. */
  timeoutMs?(): number | undefined
  timedOut?(request: SeenRequest): void
  /** Called when the number of requests without a response changes. */
  waiting?(broker: string, count: number): void
}

const REQUEST_HEAD_BYTES = 8
const RESPONSE_HEAD_BYTES = 4
/** The native client starts its own timeout shortly before the request is written. */
const TIMEOUT_LEAD_MS = 10
/** Requests with acks=0 get no response, which would remove them. */
const MOST_WAITING = 10_000

interface Waiting {
  readonly request: SeenRequest
  /** On the monotonic clock. Infinity if there is no timeout. */
  readonly timeoutAtMs: number
}

/**
 * Observes the sockets of the native client and reports their requests and responses to a listener.
 * The events of kafkajs for requests, fetches and groups need data that the native client does not
 * return.
 */
export function tappedNetwork(network: Network, clock: Clock, listener: WireListener): Network {
  return {
    listen: (address, handlers) => network.listen(address, handlers),
    tlsContext: (settings) => network.tlsContext(settings),
    ...(network.lookUp && { lookUp: network.lookUp.bind(network) }),
    connect(address, handler) {
      const tap = new ConnectionTap(address, clock, listener)
      const connection = network.connect(address, tap.handler(handler))
      return tap.connection(connection)
    },
  }
}

class ConnectionTap {
  readonly #broker: string
  readonly #clock: Clock
  readonly #listener: WireListener
  /** The requests without a response by correlation id, in the order in which they were sent. */
  readonly #waiting = new Map<number, Waiting>()
  readonly #requests: FrameScanner
  readonly #responses: FrameScanner

  constructor({ host, port }: RemoteAddress, clock: Clock, listener: WireListener) {
    this.#broker = `${host}:${port}`
    this.#clock = clock
    this.#listener = listener
    this.#requests = new FrameScanner(
      REQUEST_HEAD_BYTES,
      () => 'head',
      (head) => this.#sent(head),
    )
    this.#responses = new FrameScanner(
      RESPONSE_HEAD_BYTES,
      (head) => {
        const request = this.#waiting.get(head.readInt32BE(0))?.request
        return request !== undefined && listener.reads?.(request.apiKey) === true ? 'whole' : 'head'
      },
      (frame, bytes) => this.#responded(frame, bytes),
    )
  }

  handler(inner: ConnectionHandler): ConnectionHandler {
    return {
      resolving: (isResolving) => inner.resolving?.(isResolving),
      opened: () => inner.opened?.(),
      data: (chunk) => {
        this.#responses.push(chunk)
        inner.data(chunk)
      },
      drained: () => inner.drained?.(),
      closed: (error) => {
        this.#closed()
        inner.closed(error)
      },
    }
  }

  /** Wraps a connection to observe its requests. */
  connection(inner: Connection): Connection {
    const write = (chunks: readonly Uint8Array[], released?: () => void): boolean => {
      for (const chunk of chunks) this.#requests.push(chunk)
      return inner.write(chunks, released)
    }
    const destroy = (): void => {
      // A timeout closes the connection. Until then a fetch or a join may be waiting on purpose.
      const soonMs = this.#clock.monotonicMs() + TIMEOUT_LEAD_MS
      for (const waiting of this.#waiting.values())
        if (waiting.timeoutAtMs <= soonMs) this.#listener.timedOut?.(waiting.request)
      this.#closed()
      inner.destroy()
    }
    return {
      get remoteHost() {
        return inner.remoteHost
      },
      get remotePort() {
        return inner.remotePort
      },
      get localHost() {
        return inner.localHost
      },
      get localPort() {
        return inner.localPort
      },
      get pendingBytes() {
        return inner.pendingBytes
      },
      write,
      pause: () => inner.pause(),
      resume: () => inner.resume(),
      end: () => inner.end(),
      destroy,
    }
  }

  #sent(head: Buffer): void {
    if (head.length < REQUEST_HEAD_BYTES) return
    const request = {
      apiKey: head.readInt16BE(0),
      apiVersion: head.readInt16BE(2),
      correlationId: head.readInt32BE(4),
      broker: this.#broker,
      sentAtMs: this.#clock.nowMs(),
    }
    const timeoutMs = this.#listener.timeoutMs?.()
    const waiting: Waiting = {
      request,
      timeoutAtMs: this.#clock.monotonicMs() + (timeoutMs ?? Infinity),
    }
    this.#waiting.delete(request.correlationId - MOST_WAITING)
    this.#waiting.set(request.correlationId, waiting)
    this.#listener.sent?.(request)
    this.#listener.waiting?.(this.#broker, this.#waiting.size)
  }

  #responded(frame: Buffer, bytes: number): void {
    if (frame.length < RESPONSE_HEAD_BYTES) return
    const correlationId = frame.readInt32BE(0)
    const found = this.#waiting.get(correlationId)
    if (found === undefined) return
    // Responses arrive in order, so earlier requests have no response (Produce with acks=0).
    for (const id of this.#waiting.keys()) {
      this.#waiting.delete(id)
      if (id === correlationId) break
    }
    const { request } = found
    if (frame.length === bytes && this.#listener.reads?.(request.apiKey) === true)
      this.#listener.read?.(request, frame)
    this.#listener.responded?.(request, bytes)
    this.#listener.waiting?.(this.#broker, this.#waiting.size)
  }

  #closed(): void {
    if (this.#waiting.size === 0) return
    this.#waiting.clear()
    this.#listener.waiting?.(this.#broker, 0)
  }
}
