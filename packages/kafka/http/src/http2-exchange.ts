import type { IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2'
import type { Socket } from 'node:net'
import type { Clock, Connection } from '@samsa/ports'
import { addressGroup } from '@samsa/stdx'
import type { HttpLimits } from '@samsa/wire'
import type { HttpApp } from './app.ts'
import type { HttpError } from './http-error.ts'
import { IncomingMessage } from './node-http.ts'
import { errorReply, isStream, sentHeaders } from './reply.ts'
import type { ServerReply } from './reply.ts'
import { fullBudgetError, lateBodyError } from './served-connection.ts'
import type { BodyBudget } from './served-connection.ts'

/** What the connections of one server share. */
export interface ServerContext {
  readonly clock: Clock
  readonly app: HttpApp
  readonly limits: HttpLimits
  readonly bodies: BodyBudget
}

/** What a client can still send on a stream that is paused: Node's buffer and one window. */
const PAUSED_BYTES = 128 * 1024
/** Headers of HTTP/1.1 that HTTP/2 forbids (RFC 9113, 8.2.2). */
const CONNECTION_HEADERS = new Set(['connection', 'keep-alive', 'transfer-encoding'])
const [NO_ERROR, CANCEL] = [0, 8]

/**
 * A request of HTTP/2 as handlers know it from HTTP/1.1. Node's own `Http2ServerRequest` has no
 * Host header, and ends a body that was cut off as if it were complete.
 */
class Http2Request extends IncomingMessage {
  readonly #stream: ServerHttp2Stream

  constructor(stream: ServerHttp2Stream, headers: IncomingHttpHeaders) {
    super(stream as unknown as Socket)
    this.#stream = stream
    const named = Object.entries(headers).filter(([name]) => !name.startsWith(':'))
    this.headers = { ...Object.fromEntries(named), host: headers[':authority'] ?? headers.host }
    this.method = headers[':method']
    this.url = headers[':path']
    this.httpVersion = '2.0'
    this.httpVersionMajor = 2
    this.httpVersionMinor = 0
    this.on('error', () => {})
  }

  override _read(): void {
    this.#stream.resume()
  }

  /** The stream stays open for the response. */
  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    done(error)
  }
}

/** One request of HTTP/2 and its response, with their timeouts and limits. */
export class Http2Exchange {
  readonly #stream: ServerHttp2Stream
  readonly #request: Http2Request
  readonly #connection: Connection
  readonly #server: ServerContext
  readonly #closed: Promise<void>
  /** Undefined when the handler has returned. */
  #heldBytes: number | undefined = 0
  #wasPaused = false
  #bodyDueAtMs: number
  /** By then the client must have read what was written. */
  #readDueAtMs = Infinity

  constructor(
    stream: ServerHttp2Stream,
    headers: IncomingHttpHeaders,
    connection: Connection,
    server: ServerContext,
  ) {
    const request = new Http2Request(stream, headers)
    this.#stream = stream
    this.#request = request
    this.#connection = connection
    this.#server = server
    this.#bodyDueAtMs = server.clock.monotonicMs() + server.limits.bodyTimeoutMs
    stream.on('data', (chunk: Buffer) => this.#receive(chunk))
    stream.on('end', () => {
      // Node also reports the end of a stream that was reset.
      if (stream.aborted || stream.destroyed) return
      request.complete = true
      request.push(null)
    })
    this.#closed = new Promise((resolve) => {
      stream.once('close', () => {
        if (!request.complete) request.destroy(new Error('The request was cut off'))
        resolve()
      })
    })
    // A stream that was reset is only closed when its data have been read.
    stream.once('aborted', () => stream.destroy())
  }

  /** Resolves when the handler has returned and the stream is closed. Does not reject. */
  async serve(): Promise<void> {
    const reply = await this.#server.app(this.#request, this.#connection)
    this.#hold(-(this.#heldBytes ?? 0))
    this.#heldBytes = undefined
    if (reply.isDuplex === true) this.#bodyDueAtMs = Infinity
    if (!this.#stream.headersSent) this.#respond(reply)
    await this.#closed
    reply.onClose?.()
  }

  closeIfLate(nowMs: number): void {
    if (nowMs >= this.#readDueAtMs) this.#cancel()
    else if (!this.#request.complete && nowMs >= this.#bodyDueAtMs)
      this.#reject(lateBodyError(this.#server.limits))
  }

  #receive(chunk: Buffer): void {
    if (this.#request.destroyed) return
    const isFull = !this.#request.push(chunk)
    if (isFull) this.#stream.pause()
    const reserve = isFull && !this.#wasPaused ? PAUSED_BYTES : 0
    this.#wasPaused ||= isFull
    if (!this.#hold(chunk.length + reserve)) this.#reject(fullBudgetError())
  }

  /** Returns whether the bytes are within the budget. */
  #hold(bytes: number): boolean {
    if (this.#heldBytes === undefined) return true
    this.#heldBytes += bytes
    return this.#server.bodies.add(addressGroup(this.#connection.remoteHost), bytes)
  }

  #reject(error: HttpError): void {
    this.#bodyDueAtMs = Infinity
    this.#request.destroy(error)
    if (this.#stream.headersSent) this.#cancel()
    else this.#respond(errorReply(error))
  }

  #cancel(): void {
    this.#stream.close(CANCEL)
    this.#stream.destroy()
  }

  #respond(reply: ServerReply): void {
    if (!this.#stream.destroyed) this.#send(reply).catch(() => this.#cancel())
  }

  async #send(reply: ServerReply): Promise<void> {
    const stream = this.#stream
    const { body } = reply
    stream.respond(responseHeaders(reply))
    // Node has ended a response that may have no body, as that to HEAD.
    if (!stream.writableEnded) {
      for await (const part of isStream(body) ? body : [body]) {
        await this.#untilRead((done) => stream.write(part, done))
        if (stream.destroyed) return
      }
      await this.#untilRead((done) => stream.end(done))
    }
    this.#readDueAtMs = this.#server.clock.monotonicMs() + this.#server.limits.idleTimeoutMs
    if (this.#request.complete) return
    // The rest of the body is of no use (RFC 9113, 8.1).
    this.#request.destroy(new Error('The response is complete'))
    stream.resume().close(NO_ERROR)
  }

  async #untilRead(write: (done: () => void) => void): Promise<void> {
    const { clock, limits } = this.#server
    if (this.#stream.destroyed) return
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#readDueAtMs = clock.monotonicMs() + limits.idleTimeoutMs
    this.#stream.once('close', resolve)
    write(resolve)
    await promise
    this.#stream.off('close', resolve)
    this.#readDueAtMs = Infinity
  }
}

function responseHeaders(reply: ServerReply): Record<string, string[] | number> {
  const list = sentHeaders(reply)
  const headers: Record<string, string[]> = {}
  for (let index = 0; index < list.length; index += 2) {
    const name = list[index]?.toLowerCase() ?? ''
    if (!CONNECTION_HEADERS.has(name)) (headers[name] ??= []).push(list[index + 1] ?? '')
  }
  return { ':status': reply.status, ...headers }
}
