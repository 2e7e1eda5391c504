import { createServer } from 'node:http'
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Duplex } from 'node:stream'
import type { Clock, Connection, ConnectionHandler, Timer } from '@samsa/ports'
import { errors } from '../errors.ts'
import { ConnectionStream } from './connection-stream.ts'

export interface Reply {
  readonly status: number
  readonly body: string
}

type Serve = (request: IncomingMessage, connection: Connection) => Promise<Reply>

export const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json'
const MEDIA_TYPES = [MEDIA_TYPE, 'application/vnd.schemaregistry+json', 'application/json']
/** Twice the largest record, for the white space that the canonical form drops. */
const MAX_BODY_BYTES = 2 * 1024 * 1024
/** A connection is closed if no request begins between two sweeps. */
const SWEEP_MS = 120_000

/** HTTP/1.1 on the connections that it is given. */
export class HttpServer {
  readonly #server = createServer({ keepAliveTimeout: 0 }, (request, response) => void this.#respond(request, response))
  readonly #clients = new Map<Duplex, { readonly connection: Connection; isIdle: boolean }>()
  readonly #clock: Clock
  readonly #serve: Serve
  #timer: Timer | undefined
  #turn: Promise<void> | undefined

  /** `serve` must not reject. */
  constructor(clock: Clock, serve: Serve) {
    this.#clock = clock
    this.#serve = serve
    this.#sweep()
  }

  accept(connection: Connection): ConnectionHandler {
    const stream = new ConnectionStream(() => connection)
    this.#clients.set(stream, { connection, isIdle: false })
    stream.once('close', () => this.#clients.delete(stream))
    this.#server.emit('connection', stream)
    return stream.handler
  }

  close(): void {
    this.#timer?.cancel()
    for (const stream of this.#clients.keys()) stream.destroy()
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const client = this.#clients.get(request.socket)
    if (client === undefined) return
    client.isIdle = false
    const { status, body } = await this.#serve(request, client.connection)
    const headers = ['Content-Type', acceptedType(request) ?? MEDIA_TYPE, 'Content-Length', String(Buffer.byteLength(body))]
    if (status === 401) headers.push('WWW-Authenticate', 'Basic realm="Samsa", charset="UTF-8"')
    response.sendDate = false
    await this.#endOfTurn()
    response.writeHead(status, status === 204 ? [] : headers).end(body)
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
      client.isIdle = true
    }
    this.#timer = this.#clock.after(SWEEP_MS, () => this.#sweep())
  }
}

function acceptedType({ headers: { accept } }: IncomingMessage): string | undefined {
  if (!accept) return MEDIA_TYPE
  const ranges = accept.toLowerCase()
  return MEDIA_TYPES.find((type) => ranges.includes(type)) ?? (/(?:\*|application)\/\*/.test(ranges) ? MEDIA_TYPE : undefined)
}

export function hasBody({ method }: IncomingMessage): boolean {
  return method === 'POST' || method === 'PUT'
}

export function checkMediaTypes(request: IncomingMessage): void {
  const sent = hasBody(request) ? request.headers['content-type']?.split(';')[0]?.trim().toLowerCase() : undefined
  if (sent !== undefined && sent !== 'application/octet-stream' && !MEDIA_TYPES.includes(sent)) throw errors.unsupportedMediaType()
  // A browser lets any web page post to loopback, as long as the request has no JSON media type.
  if (sent === undefined && hasBody(request) && request.headers.origin !== undefined) throw errors.unsupportedMediaType()
  if (acceptedType(request) === undefined) throw errors.notAcceptable()
}

export function readBody(message: IncomingMessage, maxBytes = MAX_BODY_BYTES): Promise<string> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = []
    let bytes = 0
    const broken = (): void => reject(errors.badRequest('The connection was closed before the end of the body'))
    if (message.destroyed) broken()
    message.on('error', broken)
    message.on('data', (chunk: Buffer) => {
      bytes += chunk.length
      if (bytes <= maxBytes) chunks.push(chunk)
    })
    message.on('end', () => (bytes <= maxBytes ? resolve(Buffer.concat(chunks).toString()) : reject(errors.tooLarge())))
  })
}
