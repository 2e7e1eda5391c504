import type { Connection, ConnectionHandler, Listener, Network } from '@samsa/ports'

/**
 * The network of one run of a node. It knows all connections, so that they can be closed at once.
 */
export class RunNetwork implements Network {
  readonly #network: Network
  readonly #connections = new Map<Connection, ConnectionHandler>()
  readonly #listeners = new Set<Listener>()
  readonly #remotePorts = new WeakMap<Connection, number>()
  readonly #isCutOff: (port: number) => boolean
  #isOver = false

  constructor(network: Network, isCutOff: (port: number) => boolean) {
    this.#isCutOff = isCutOff
    this.#network = network
  }

  listen: Network['listen'] = (address, handlers) => {
    const listener = this.#network.listen(address, {
      listening: (port) => this.#unlessOver(() => handlers.listening(port)),
      failed: (error) => this.#unlessOver(() => handlers.failed(error)),
      accepted: (connection) => {
        if (!this.#isOver) return this.#watch(connection, handlers.accepted(connection))
        connection.destroy()
        return { data() {}, closed() {} }
      },
    })
    this.#listeners.add(listener)
    return {
      close: (closed) => {
        this.#listeners.delete(listener)
        listener.close(closed)
      },
    }
  }

  connect: Network['connect'] = (address, handler) => {
    const watched = this.#watch(undefined, handler)
    const connection = this.#network.connect(address, watched)
    this.#connections.set(connection, handler)
    this.#remotePorts.set(connection, address.port)
    if (this.#isCutOff(address.port)) connection.destroy()
    return connection
  }

  tlsContext: Network['tlsContext'] = (settings) => this.#network.tlsContext(settings)
  /** Closes the outgoing connections to ports that have been cut off. */
  disconnectCutOff(): void {
    for (const connection of this.#connections.keys()) {
      const port = this.#remotePorts.get(connection)
      if (port !== undefined && this.#isCutOff(port)) connection.destroy()
    }
  }

  /** Closes all connections. The node is notified as usual. */
  disconnectAll(): void {
    for (const connection of this.#connections.keys()) connection.destroy()
  }

  /**
   * Ends the network like the end of a process: no callback is called any more. Resolves when the
   * ports are free.
   */
  async end(): Promise<void> {
    this.#isOver = true
    this.disconnectAll()
    await Promise.all(
      [...this.#listeners].map(
        (listener) => new Promise<void>((resolve) => listener.close(resolve)),
      ),
    )
    this.#listeners.clear()
  }

  #watch(connection: Connection | undefined, handler: ConnectionHandler): ConnectionHandler {
    const watched: ConnectionHandler = {
      resolving: (isResolving) => this.#unlessOver(() => handler.resolving?.(isResolving)),
      opened: () => this.#unlessOver(() => handler.opened?.()),
      data: (chunk) => {
        if (!this.#isOver) handler.data(chunk)
      },
      drained: () => this.#unlessOver(() => handler.drained?.()),
      closed: (error) => {
        for (const [known, its] of this.#connections)
          if (its === handler) this.#connections.delete(known)
        this.#unlessOver(() => handler.closed(error))
      },
    }
    if (connection !== undefined) this.#connections.set(connection, handler)
    return watched
  }

  #unlessOver(callback: () => void): void {
    if (!this.#isOver) callback()
  }
}
