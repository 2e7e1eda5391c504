import type { Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import type { ConnectionHandler } from '@samsa/ports'
import type { ConnectionStream } from './connection-stream.ts'
import { Http2Exchange } from './http2-exchange.ts'
import type { ServerContext } from './http2-exchange.ts'

/** The least that RFC 9113 recommends (6.5.2). */
const MAX_STREAMS = 100
/** As in Node's HTTP/1.1. */
const MAX_HEADER_BYTES = 16 * 1024
/** The start of a client's preface (RFC 9113, 3.4). No request of HTTP/1.1 begins like it. */
const PREFACE = Buffer.from('PRI ')
const REFUSED_STREAM = 7

/** Holds back the first bytes until they show the protocol, which it reports to `detected`. */
export function detectHttp2(
  handler: ConnectionHandler,
  detected: (isHttp2: boolean) => void,
): ConnectionHandler {
  let first: Buffer | undefined = Buffer.alloc(0)
  return {
    ...handler,
    data(chunk) {
      if (first === undefined) return handler.data(chunk)
      const bytes = Buffer.concat([first, chunk])
      first = bytes.length < PREFACE.length ? bytes : undefined
      if (first !== undefined) return
      detected(PREFACE.equals(bytes.subarray(0, PREFACE.length)))
      handler.data(bytes)
    },
  }
}

/** An accepted connection with HTTP/2. Its requests have the limits of those with HTTP/1.1. */
export class Http2Connection {
  readonly #stream: ConnectionStream
  readonly #server: ServerContext
  readonly #session: Http2Session
  /** Also those that the client has reset while their handlers still run. */
  readonly #exchanges = new Set<Http2Exchange>()
  /** When it is closed, unless it has a request. */
  #idleAtMs: number

  constructor(stream: ConnectionStream, server: ServerContext) {
    this.#stream = stream
    this.#server = server
    this.#idleAtMs = server.clock.monotonicMs() + server.limits.idleTimeoutMs
    this.#session = process.getBuiltinModule('node:http2').performServerHandshake(stream, {
      settings: { maxConcurrentStreams: MAX_STREAMS, maxHeaderListSize: MAX_HEADER_BYTES },
    })
    this.#session
      .on('error', () => stream.destroy())
      .on('stream', (request: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
        void this.#serve(request, headers)
      })
    stream.once('close', () => this.#session.destroy())
  }

  closeIfLate(nowMs: number): void {
    for (const exchange of this.#exchanges) exchange.closeIfLate(nowMs)
    if (this.#exchanges.size > 0 || nowMs < this.#idleAtMs) return
    // The client gets until the next call to read the GOAWAY.
    if (this.#session.closed || this.#session.destroyed) this.#stream.destroy()
    else this.#session.close()
  }

  async #serve(request: ServerHttp2Stream, headers: IncomingHttpHeaders): Promise<void> {
    request.on('error', () => {})
    if (this.#exchanges.size >= MAX_STREAMS) return request.close(REFUSED_STREAM)
    const { clock, limits } = this.#server
    const exchange = new Http2Exchange(request, headers, this.#stream.connection, this.#server)
    this.#exchanges.add(exchange)
    await exchange.serve()
    this.#exchanges.delete(exchange)
    this.#idleAtMs = clock.monotonicMs() + limits.idleTimeoutMs
  }
}
