import type { Connection, ConnectionHandler, Listener, Logger, Network } from '@samsa/ports'
import { ConnectionBudget } from '@samsa/wire'
import type { createMetricsServer, MetricsServerOptions } from './metrics-server.ts'

type Server = ReturnType<typeof createMetricsServer>

export interface MetricsListenerOptions extends MetricsServerOptions {
  readonly network: Network
  readonly logger: Logger
  readonly host: string
  readonly port: number
  /** Simulations pass it, because an import takes real time. */
  readonly createServer?: typeof createMetricsServer | undefined
}

/** The port for metrics and health checks. Its first connection loads the HTTP server. */
export class MetricsListener {
  readonly #options: MetricsListenerOptions
  #listener: Listener | undefined
  #loading: Promise<Server> | undefined
  #server: Server | undefined
  #port = -1

  constructor(options: MetricsListenerOptions) {
    this.#options = options
  }

  /** The bound port; -1 before `start` has completed. */
  get port(): number {
    return this.#port
  }

  start(): Promise<void> {
    const { network, clock, logger, limits } = this.#options
    return new Promise((resolve, reject) => {
      this.#listener = new ConnectionBudget(clock, logger, limits).apply(network).listen(
        // Health checks have no certificates. The other routes check for TLS themselves.
        { host: this.#options.host, port: this.#options.port, allowsPlaintext: true },
        {
          listening: (port) => {
            this.#port = port
            resolve()
          },
          failed: reject,
          accepted: (connection) =>
            this.#server?.accept(connection) ?? this.#acceptLater(connection),
        },
      )
    })
  }

  async stop(): Promise<void> {
    const closed = Promise.withResolvers<void>()
    if (this.#listener === undefined) closed.resolve()
    else this.#listener.close(closed.resolve)
    await this.#loading?.catch(() => undefined)
    this.#server?.close()
    await closed.promise
  }

  async #load(): Promise<Server> {
    const create =
      this.#options.createServer ?? (await import('./metrics-server.ts')).createMetricsServer
    return (this.#server = create(this.#options))
  }

  /** Holds back the events of a connection until the server is loaded. */
  #acceptLater(connection: Connection): ConnectionHandler {
    let handler: ConnectionHandler | undefined
    const held: ((target: ConnectionHandler) => void)[] = []
    const replay = (server: Server): void => {
      handler = server.accept(connection)
      for (const event of held.splice(0)) event(handler)
    }
    this.#loading ??= this.#load()
    this.#loading.then(replay).catch((error: unknown) => {
      // The cause may be a passing lack of descriptors.
      if (this.#server === undefined) this.#loading = undefined
      this.#options.logger.error('The HTTP server could not be loaded', { error })
      connection.destroy()
    })
    return {
      data(chunk) {
        if (handler !== undefined) return handler.data(chunk)
        const copy = Buffer.from(chunk)
        connection.pause()
        held.push((target) => target.data(copy))
      },
      drained: () => handler?.drained?.(),
      closed(error) {
        if (handler === undefined) held.push((target) => target.closed(error))
        else handler.closed(error)
      },
    }
  }
}
