import type { Clock, Connection, ConnectionHandler, Listener, Logger, Network, Timer } from '@samsa/ports'
import type { FairTurns } from '@samsa/wire'
import { crowdedWarning } from '../network/crowded-warning.ts'
import { HttpConnection } from './http-connection.ts'
import type { HttpRoutes } from './http-connection.ts'

export interface HttpEndpointOptions {
  readonly network: Network
  readonly clock: Clock
  readonly turns: FairTurns
  readonly logger: Logger
  readonly host: string
  readonly port: number
  readonly routes: HttpRoutes
  /** `connections.max.idle.ms`; negative = never. */
  readonly maxIdleMs: number
}

/** The longest time without progress while a client sends a request or reads a response. */
const MAX_STANDSTILL_MS = 30_000
const MAX_SWEEP_MS = 10_000

/**
 * A small HTTP/1.1 server for metrics and health checks. It supports GET and HEAD without request bodies, and keep-alive. It uses the
 * Network port, so that it also runs in simulations.
 */
export class HttpEndpoint {
  readonly #options: HttpEndpointOptions
  readonly #connections = new Set<HttpConnection>()
  #listener: Listener | undefined
  #sweep: Timer | undefined
  #port = -1

  constructor(options: HttpEndpointOptions) {
    this.#options = options
  }

  /** The bound port; -1 before `start` has completed. */
  get port(): number {
    return this.#port
  }

  start(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#listener = this.#options.network.listen(
        // Health checks have no certificates. The other routes check for TLS themselves.
        { host: this.#options.host, port: this.#options.port, allowsPlaintext: true },
        {
          listening: (port) => {
            this.#port = port
            this.#scheduleSweep()
            resolve()
          },
          failed: reject,
          accepted: (connection) => this.#accept(connection),
          crowded: crowdedWarning(this.#options.clock, this.#options.logger),
        },
      )
    })
  }

  stop(): Promise<void> {
    this.#sweep?.cancel()
    for (const connection of this.#connections) connection.destroy()
    this.#connections.clear()
    return new Promise((resolve) => {
      if (this.#listener === undefined) resolve()
      else this.#listener.close(resolve)
    })
  }

  #accept(connection: Connection): ConnectionHandler {
    const { routes, turns, clock } = this.#options
    const own = new HttpConnection(connection, {
      routes,
      turns,
      monotonicMs: () => clock.monotonicMs(),
      closed: (each) => this.#connections.delete(each),
    })
    this.#connections.add(own)
    return own
  }

  /** Closes idle connections, and those that make no progress with a request or a response. */
  #scheduleSweep(): void {
    const { clock, maxIdleMs } = this.#options
    const idleMs = maxIdleMs < 0 ? Infinity : maxIdleMs
    const standstillMs = Math.min(idleMs, MAX_STANDSTILL_MS)
    this.#sweep = clock.after(Math.max(100, Math.min(MAX_SWEEP_MS, standstillMs / 4)), () => {
      const nowMs = clock.monotonicMs()
      for (const each of this.#connections) {
        if (nowMs - each.progressMs >= (each.isBusy ? standstillMs : idleMs)) each.destroy()
      }
      this.#scheduleSweep()
    })
  }
}
