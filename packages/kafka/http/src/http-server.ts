import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Clock, Connection, ConnectionHandler, Timer } from '@samsa/ports'
import { defaultHttpLimits } from '@samsa/wire'
import type { FairTurns, HttpLimits } from '@samsa/wire'
import type { HttpApp } from './app.ts'
import { detectHttp2, Http2Connection } from './http2-connection.ts'
import { createServer } from './node-http.ts'
import { isStream, responseText, sentHeaders } from './reply.ts'
import type { Reply } from './reply.ts'
import { BodyBudget, ServedConnection } from './served-connection.ts'

/**
 * Takes over the stream and resolves to undefined, or resolves to the reply that rejects the
 * request. Must not reject.
 */
type Upgrade = (
  request: IncomingMessage,
  connection: Connection,
  stream: Duplex,
  head: Buffer,
) => Promise<Reply | undefined>

/** Serves an app on the connections that it is given: with HTTP/1.1, and HTTP/2 if it is offered. */
export class HttpServer {
  readonly #server: Server
  readonly #clients = new Map<Duplex, ServedConnection>()
  readonly #http2Clients = new Map<Duplex, Http2Connection>()
  readonly #clock: Clock
  readonly #app: HttpApp
  readonly #turns: FairTurns | undefined
  readonly #limits: HttpLimits
  readonly #bodies: BodyBudget
  #offersHttp2 = false
  #timer: Timer | undefined
  #turn: Promise<void> | undefined

  /**
   * `turns` is for a server that shares its thread with a broker. Each connection then has one small
   * request served at a time, and needs no Host header.
   */
  constructor(clock: Clock, app: HttpApp, limits = defaultHttpLimits(), turns?: FairTurns) {
    this.#server = createServer(
      {
        keepAliveTimeout: 0,
        shouldUpgradeCallback: (request) => this.#isUpgraded(request),
        requireHostHeader: turns === undefined,
      },
      (request, response) => void this.#respond(request, response),
    )
    this.#clock = clock
    this.#app = app
    this.#turns = turns
    this.#limits = limits
    this.#bodies = new BodyBudget(limits.maxBufferedBytes)
  }

  accept(connection: Connection): ConnectionHandler {
    const client = new ServedConnection(
      connection,
      this.#clock,
      this.#limits,
      this.#bodies,
      this.#turns,
    )
    const { stream } = client
    // Each pipelined response may wait for the close, and the connection limits their number.
    stream.setMaxListeners(0)
    this.#clients.set(stream, client)
    if (this.#timer === undefined) this.#sweep()
    stream.once('close', () => {
      this.#clients.delete(stream)
      this.#http2Clients.delete(stream)
    })
    if (!this.#offersHttp2) {
      this.#server.emit('connection', stream)
      return client.handler
    }
    stream.on('error', () => {})
    return detectHttp2(client.handler, (isHttp2) => {
      if (stream.destroyed) return
      if (!isHttp2) return void this.#server.emit('connection', stream)
      client.isUpgraded = true
      const server = { clock: this.#clock, app: this.#app, limits: this.#limits }
      this.#http2Clients.set(
        stream,
        new Http2Connection(stream, { ...server, bodies: this.#bodies }),
      )
    })
  }

  /**
   * Also serves the clients that begin with HTTP/2 (RFC 9113, 3.3). With TLS they do so only if the
   * listener has `offersHttp2`.
   */
  offerHttp2(): void {
    this.#offersHttp2 = true
  }

  /**
   * Passes the requests for a WebSocket to `upgrade`, which checks their site itself. Requests for
   * other protocols are served as usual.
   */
  onUpgrade(upgrade: Upgrade): void {
    this.#server.on('upgrade', (request: IncomingMessage, stream: Duplex, head: Buffer) => {
      const client = this.#clients.get(stream)
      stream.on('error', () => {})
      if (client === undefined) return
      void upgrade(request, client.connection, stream, head).then((reply) => {
        if (reply === undefined) client.isUpgraded = true
        else stream.end(responseText(reply))
      })
    })
  }

  close(): void {
    this.#timer?.cancel()
    for (const stream of this.#clients.keys()) stream.destroy()
  }

  #isUpgraded({ headers }: IncomingMessage): boolean {
    return (
      this.#server.listenerCount('upgrade') > 0 && headers.upgrade?.toLowerCase() === 'websocket'
    )
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const client = this.#clients.get(request.socket)
    if (client === undefined) return
    const reply = await client.serve(request, response, () => this.#app(request, client.connection))
    if (reply === undefined) return
    const { status, body, onClose } = reply
    if (onClose !== undefined) whenOver(response, client.stream, onClose)
    response.sendDate = false
    if (isStream(body)) {
      response.writeHead(status, sentHeaders(reply))
      if (reply.isDuplex === true) response.flushHeaders()
      return await sendStream(body, response, client).catch(() => void response.destroy())
    }
    await this.#endOfTurn()
    response.writeHead(status, sentHeaders(reply)).end(body)
  }

  /**
   * The responses of one turn of the event loop are sent together, which wakes their clients less
   * often.
   */
  #endOfTurn(): Promise<void> {
    return (this.#turn ??= new Promise((resolve) => {
      this.#clock.after(0, () => {
        this.#turn = undefined
        resolve()
      })
    }))
  }

  #sweep(): void {
    const { headersTimeoutMs, bodyTimeoutMs, idleTimeoutMs } = this.#limits
    const nowMs = this.#clock.monotonicMs()
    for (const client of this.#clients.values()) client.closeIfLate(nowMs)
    for (const client of this.#http2Clients.values()) client.closeIfLate(nowMs)
    const delayMs = Math.min(headersTimeoutMs, bodyTimeoutMs, idleTimeoutMs) / 4
    this.#timer =
      this.#clients.size === 0 ? undefined : this.#clock.after(delayMs, () => this.#sweep())
  }
}

/** A response that waits behind another one gets no event when its connection is closed. */
function whenOver(response: ServerResponse, stream: Duplex, listener: () => void): void {
  if (stream.destroyed) return listener()
  const over = (): void => {
    stream.off('close', over)
    response.off('finish', over)
    listener()
  }
  stream.on('close', over)
  response.on('finish', over)
}

async function sendStream(
  chunks: AsyncIterable<string | Uint8Array>,
  response: ServerResponse,
  client: ServedConnection,
): Promise<void> {
  const socket = client.stream
  const iterator = chunks[Symbol.asyncIterator]()
  if (response.req.method === 'HEAD') return void response.end()
  for (;;) {
    const { done, value } = await client.whileWorking(iterator.next())
    if (done === true) return void response.end()
    if (socket.destroyed) return void (await iterator.return?.())
    const { promise, resolve } = Promise.withResolvers()
    socket.once('close', resolve)
    response.write(value, resolve)
    await promise
    socket.off('close', resolve)
  }
}
