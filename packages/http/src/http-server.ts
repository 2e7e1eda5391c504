import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Clock, Connection, ConnectionHandler, Timer } from '@samsa/ports'
import { crossSiteProblem } from '@samsa/wire'
import { ConnectionStream } from './connection-stream.ts'
import { createServer, STATUS_CODES } from './node-http.ts'

export interface Reply {
  readonly status: number
  readonly body: string
  /** Names and values in turn. */
  readonly headers?: readonly string[]
}

/** A stream is read as fast as the client takes it, and is ended when the client leaves. */
export interface ServerReply extends Omit<Reply, 'body'> {
  readonly body: string | Uint8Array | AsyncIterable<string>
}

type Serve = (request: IncomingMessage, connection: Connection) => Promise<ServerReply>

/** Takes over the stream and resolves to undefined, or resolves to the reply that refuses the request. Must not reject. */
type Upgrade = (request: IncomingMessage, connection: Connection, stream: Duplex, head: Buffer) => Promise<Reply | undefined>

/** A connection is closed if no request begins and no stream advances between two sweeps. */
const SWEEP_MS = 120_000

/** HTTP/1.1 on the connections that it is given. */
export class HttpServer {
  readonly #server = createServer(
    { keepAliveTimeout: 0, shouldUpgradeCallback: (request) => this.#isUpgraded(request) },
    (request, response) => void this.#respond(request, response),
  )
  readonly #clients = new Map<Duplex, { readonly connection: Connection; isIdle: boolean; isUpgraded?: true }>()
  readonly #clock: Clock
  readonly #serve: Serve
  #timer: Timer | undefined
  #turn: Promise<void> | undefined

  /** `serve` must not reject. With `allowedHosts`, requests from other web sites are refused: see `crossSiteProblem`. */
  constructor(clock: Clock, serve: Serve, allowedHosts?: readonly string[]) {
    this.#clock = clock
    this.#serve = allowedHosts === undefined ? serve : sameSiteOnly(serve, allowedHosts)
    this.#sweep()
  }

  accept(connection: Connection): ConnectionHandler {
    const stream = new ConnectionStream(() => connection)
    this.#clients.set(stream, { connection, isIdle: false })
    stream.once('close', () => this.#clients.delete(stream))
    this.#server.emit('connection', stream)
    return stream.handler
  }

  /** Passes the requests for a WebSocket to `upgrade`, which checks their site itself. Requests for other protocols are served as usual. */
  onUpgrade(upgrade: Upgrade): void {
    this.#server.on('upgrade', (request: IncomingMessage, stream: Duplex, head: Buffer) => {
      const client = this.#clients.get(stream)
      stream.on('error', () => {})
      if (client === undefined) return
      client.isIdle = false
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
    return this.#server.listenerCount('upgrade') > 0 && headers.upgrade?.toLowerCase() === 'websocket'
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const client = this.#clients.get(request.socket)
    if (client === undefined) return
    client.isIdle = false
    const { status, body, headers: given = [] } = await this.#serve(request, client.connection)
    const headers = [...given]
    if (typeof body !== 'string' && !(body instanceof Uint8Array))
      return await sendStream(body, response.writeHead(status, headers), client).catch(() => void response.destroy())
    if (status !== 204) headers.push('Content-Length', String(Buffer.byteLength(body)))
    if (status === 401 && !headers.includes('WWW-Authenticate')) headers.push('WWW-Authenticate', 'Basic realm="Samsa", charset="UTF-8"')
    response.sendDate = false
    await this.#endOfTurn()
    response.writeHead(status, headers).end(body)
  }

  /** The responses of one turn of the event loop are sent together, which wakes their clients less often. */
  #endOfTurn(): Promise<void> {
    return (this.#turn ??= new Promise((resolve) => {
      this.#clock.after(0, () => {
        this.#turn = undefined
        resolve()
      })
    }))
  }

  #sweep(): void {
    for (const [stream, client] of this.#clients) {
      if (client.isIdle) stream.destroy()
      client.isIdle = client.isUpgraded !== true
    }
    this.#timer = this.#clock.after(SWEEP_MS, () => this.#sweep())
  }
}

function sameSiteOnly(serve: Serve, allowedHosts: readonly string[]): Serve {
  return (request, connection) => {
    const message = crossSiteProblem(request.headers, allowedHosts)
    if (message === undefined) return serve(request, connection)
    return Promise.resolve({
      status: 403,
      body: JSON.stringify({ error_code: 403, message }),
      headers: ['Content-Type', 'application/json'],
    })
  }
}

function responseText({ status, body, headers = [] }: Reply): string {
  const fields = [...headers, 'Content-Length', Buffer.byteLength(body), 'Connection', 'close']
  const lines = fields.map((text, index) => (index % 2 === 0 ? `${text}: ` : `${text}\r\n`))
  return `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${lines.join('')}\r\n${body}`
}

async function sendStream(chunks: AsyncIterable<string>, response: ServerResponse, client: { isIdle: boolean }): Promise<void> {
  const { socket } = response.req
  for await (const chunk of chunks) {
    if (socket.destroyed) return
    client.isIdle = false
    const { promise, resolve } = Promise.withResolvers()
    socket.once('close', resolve)
    response.write(chunk, resolve)
    await promise
    socket.off('close', resolve)
  }
  response.end()
}

/** Rejects with a RangeError if the body is longer than `maxBytes`. */
export async function readBody(message: IncomingMessage, maxBytes: number): Promise<string> {
  return (await readBytes(message, maxBytes)).toString()
}

/** The same without decoding it. */
export function readBytes(message: IncomingMessage, maxBytes: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const broken = (): void => reject(new Error('The connection was closed before the end of the body'))
    if (message.destroyed) broken()
    message.on('error', broken)
    message.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes <= maxBytes) chunks.push(chunk)
    })
    message.on('end', () =>
      bytes <= maxBytes ? resolve(Buffer.concat(chunks)) : reject(new RangeError(`The body is longer than ${maxBytes} bytes`)),
    )
  })
}
