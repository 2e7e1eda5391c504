import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Clock, Connection, ConnectionHandler } from '@samsa/ports'
import { addCount, addressGroup } from '@samsa/stdx'
import type { FairTurns, HttpLimits } from '@samsa/wire'
import { ConnectionStream } from './connection-stream.ts'
import { HttpError } from './http-error.ts'
import { PacedInput } from './paced-input.ts'
import { errorReply, responseText } from './reply.ts'
import type { ServerReply } from './reply.ts'

/** Node would read any number of requests of a connection before the first has its response. */
const MAX_PIPELINED = 16

/** The bytes of the requests that the handlers of one server hold. One address gets half. */
export class BodyBudget {
  readonly #maxBytes: number
  readonly #byAddress = new Map<string, number>()
  #totalBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /**
   * Returns whether the bytes are within the budget. They count in both cases, until their negative
   * is added.
   */
  add(address: string, bytes: number): boolean {
    this.#totalBytes += bytes
    addCount(this.#byAddress, address, bytes)
    return (
      this.#totalBytes <= this.#maxBytes &&
      (this.#byAddress.get(address) ?? 0) <= this.#maxBytes / 2
    )
  }
}

export function lateBodyError({ bodyTimeoutMs }: HttpLimits): HttpError {
  const message = `The body has not arrived within ${bodyTimeoutMs} ms (http.body.timeout.ms)`
  return new HttpError(408, message)
}

export function fullBudgetError(): HttpError {
  return new HttpError(503, 'Too many large requests are in progress (http.max.buffered.bytes)', {
    headers: ['Retry-After', '1'],
  })
}

interface Exchange {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  bodyDueAtMs: number
  /** Undefined when the handler has returned. Node then discards the rest of the body. */
  heldBytes: number | undefined
}

/**
 * The timeouts and memory limits of one accepted connection. Those of `node:http` only work with
 * its own sockets and clock.
 */
export class ServedConnection {
  readonly connection: Connection
  readonly stream: ConnectionStream
  readonly handler: ConnectionHandler
  /** A WebSocket and HTTP/2 have their own limits. */
  isUpgraded = false
  readonly #clock: Clock
  readonly #limits: HttpLimits
  readonly #bodies: BodyBudget
  readonly #address: string
  readonly #paced: PacedInput | undefined
  #latest: Exchange | undefined
  #inFlight = 0
  /** The requests for which the client waits for the server. */
  #working = 0
  #activeAtMs: number
  /** Set while headers are incomplete. For the first request that includes the TLS handshake. */
  #headersSinceMs: number | undefined
  #isRejected = false

  constructor(
    connection: Connection,
    clock: Clock,
    limits: HttpLimits,
    bodies: BodyBudget,
    turns?: FairTurns,
  ) {
    this.connection = connection
    this.stream = new ConnectionStream(() => connection)
    const parse = (chunk: Uint8Array): void => this.#receive(chunk)
    const isIdle = (): boolean => this.#inFlight === 0 && !this.stream.destroyed
    const paced = turns && new PacedInput(connection, clock, turns, { parse, isIdle })
    this.#paced = paced
    this.handler = { ...this.stream.handler, data: paced ? (chunk) => paced.receive(chunk) : parse }
    this.#clock = clock
    this.#limits = limits
    this.#bodies = bodies
    this.#address = addressGroup(connection.remoteHost)
    this.#activeAtMs = this.#headersSinceMs = clock.monotonicMs()
  }

  /**
   * Runs the handler of a request. Resolves to undefined if the connection is beyond a limit, and
   * gets no response.
   */
  async serve(
    request: IncomingMessage,
    response: ServerResponse,
    handle: () => Promise<ServerReply>,
  ): Promise<ServerReply | undefined> {
    if (++this.#inFlight > MAX_PIPELINED) this.stream.destroy()
    if (this.stream.destroyed) return undefined
    const exchange: Exchange = {
      request,
      response,
      bodyDueAtMs: this.#clock.monotonicMs() + this.#limits.bodyTimeoutMs,
      heldBytes: 0,
    }
    this.#latest = exchange
    this.#headersSinceMs = undefined
    response.on('finish', () => {
      this.#inFlight--
      this.#paced?.proceed()
    })
    const result = await this.whileWorking(handle())
    this.#bodies.add(this.#address, -(exchange.heldBytes ?? 0))
    exchange.heldBytes = undefined
    if (result.isDuplex === true) {
      exchange.bodyDueAtMs = Infinity
      // What is left of the body afterwards is discarded, but not for ever.
      response.on('finish', () => {
        exchange.bodyDueAtMs = this.#clock.monotonicMs() + this.#limits.bodyTimeoutMs
      })
    }
    // An idle connection must not keep the last body in memory.
    if (this.#latest === exchange && request.complete) this.#latest = undefined
    return result
  }

  /** Suspends the idle timeout, because it is the server's turn. */
  async whileWorking<T>(work: Promise<T>): Promise<T> {
    this.#working++
    try {
      return await work
    } finally {
      this.#working--
      this.#activeAtMs = this.#clock.monotonicMs()
    }
  }

  closeIfLate(nowMs: number): void {
    if (this.isUpgraded) return
    const { headersTimeoutMs, idleTimeoutMs } = this.#limits
    const lacksHeaders = nowMs - (this.#headersSinceMs ?? nowMs) >= headersTimeoutMs
    const isIdle = this.#working === 0 && nowMs - this.#activeAtMs >= idleTimeoutMs
    if (this.#isRejected || lacksHeaders || isIdle) this.stream.destroy()
    else if (this.#latest?.request.complete === false && nowMs >= this.#latest.bodyDueAtMs)
      this.#reject(lateBodyError(this.#limits))
  }

  #receive(chunk: Uint8Array): void {
    if (this.#isRejected) return
    const latest = this.#latest
    if (latest === undefined || latest.request.complete) {
      if (this.#inFlight === 0) this.#headersSinceMs ??= this.#clock.monotonicMs()
    } else if (latest.heldBytes !== undefined) {
      latest.heldBytes += chunk.length
      if (!this.#bodies.add(this.#address, chunk.length)) return this.#reject(fullBudgetError())
    }
    this.stream.handler.data(chunk)
  }

  /**
   * Closes the connection, with the error if the client would take it for that of its latest
   * request.
   */
  #reject(error: HttpError): void {
    this.#isRejected = true
    if (this.#inFlight === 1 && this.#latest?.response.headersSent === false)
      this.stream.end(responseText(errorReply(error)))
    else this.stream.destroy()
  }
}
