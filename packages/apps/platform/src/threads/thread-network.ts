// Connections of the main thread for a worker. Sockets and TLS stay in the main thread, and only
// their bytes cross.
import { NetworkError } from '@samsa/ports'
import type {
  Connection,
  ConnectionHandler,
  Network,
  OutgoingBytes,
  Released,
  TlsSession,
} from '@samsa/ports'
import { present } from '@samsa/stdx'
import type { CallLink } from '@samsa/stdx'
import type { ServiceName } from '../setup/catalog.ts'
import { PartsInUse, WriteBatches } from './write-batches.ts'
import type { CrossingWrite } from './write-batches.ts'

/** In each direction of a connection, the sender pauses when this much is on its way. */
const WINDOW_BYTES = 256 * 1024
/** While a worker has this much on its way, each of its connections pauses after every write. */
const BUSY_BYTES = 4 * 1024 * 1024

type NetworkName = 'http' | 'brokers'
type Ends = Pick<Connection, 'remoteHost' | 'remotePort' | 'localHost' | 'localPort'>
/** The oldest write of this connection is with the kernel, or was dropped. */
type Release = readonly [id: number, isDropped: boolean | undefined]

/** Accepted connections have positive ids, and those that the worker opens negative ones. */
export type SocketMethods = {
  connect(id: number, network: NetworkName, host: string, port: number): void
  write(writes: readonly CrossingWrite[]): void
  hangUp(id: number, how: 'end' | 'destroy'): void
}

export type SocketEvents = {
  accepted(id: number, service: ServiceName, ends: Ends): void
  opened(id: number, tls: TlsSession | undefined): void
  data(id: number, bytes: Uint8Array): Promise<void> | undefined
  released(releases: readonly Release[]): void
  closed(id: number, error: Pick<NetworkError, 'code' | 'message'> | undefined): void
}

/** The side of the main thread. */
export class LentSockets {
  readonly methods: SocketMethods
  readonly #link: CallLink<SocketEvents>
  readonly #open = new Map<number, Connection>()
  readonly #releases: Release[] = []
  #lastId = 0

  constructor(link: CallLink<SocketEvents>, networks: Readonly<Record<NetworkName, Network>>) {
    this.#link = link
    this.methods = {
      connect: (id, network, host, port) =>
        void this.#open.set(id, networks[network].connect({ host, port }, this.#createHandler(id))),
      write: (writes) => {
        const inUse = new PartsInUse(writes)
        for (const write of writes) this.#write(write, inUse)
      },
      hangUp: (id, how) => this.#open.get(id)?.[how](),
    }
  }

  accept(service: ServiceName, connection: Connection): ConnectionHandler {
    const { remoteHost, remotePort, localHost, localPort } = connection
    const id = ++this.#lastId
    this.#open.set(id, connection)
    this.#link.notify('accepted', id, service, { remoteHost, remotePort, localHost, localPort })
    return this.#createHandler(id)
  }

  close(): void {
    for (const connection of this.#open.values()) connection.destroy()
  }

  #write([id, parts]: CrossingWrite, inUse: PartsInUse): void {
    const released: Released = (isDropped) => {
      // A connection that has ended may still have a write with the operating system.
      inUse.release(parts, isDropped !== true)
      if (this.#releases.push([id, isDropped]) === 1) setImmediate(() => this.#reportReleases())
    }
    if (this.#open.get(id)?.write(parts, released) === undefined) released(true)
  }

  #reportReleases(): void {
    if (this.#releases.length > 0) this.#link.notify('released', this.#releases.splice(0))
  }

  #createHandler(id: number): ConnectionHandler {
    let unreadBytes = 0
    const count = (bytes: number): void => {
      const wasFull = unreadBytes > WINDOW_BYTES
      unreadBytes += bytes
      const isFull = unreadBytes > WINDOW_BYTES
      if (isFull !== wasFull) this.#open.get(id)?.[isFull ? 'pause' : 'resume']()
    }
    return {
      opened: () => this.#link.notify('opened', id, this.#open.get(id)?.tls),
      data: (chunk) => {
        count(chunk.length)
        // A view would be cloned with its whole buffer.
        this.#link.call('data', id, new Uint8Array(chunk)).then(
          () => count(-chunk.length),
          () => this.methods.hangUp(id, 'destroy'),
        )
      },
      closed: (error) => {
        this.#open.delete(id)
        this.#reportReleases()
        this.#link.notify('closed', id, error && { code: error.code, message: error.message })
      },
    }
  }
}

/** What the connections of a worker share. */
interface Outlet {
  readonly link: CallLink<SocketMethods>
  readonly batches: WriteBatches
  /** Of all connections together. */
  pendingBytes: number
}

/** The side of the worker. */
export class BorrowedSockets {
  readonly #outlet: Outlet
  readonly #open = new Map<number, BorrowedConnection>()
  #lastId = 0

  constructor(link: CallLink<SocketMethods>) {
    const batches = new WriteBatches((writes) => link.notify('write', writes))
    this.#outlet = { link, batches, pendingBytes: 0 }
  }

  events(
    accept: (service: ServiceName, connection: Connection) => ConnectionHandler,
  ): SocketEvents {
    return {
      accepted: (id, service, ends) =>
        void this.#open.set(
          id,
          new BorrowedConnection(this.#outlet, id, ends, (connection) =>
            accept(service, connection),
          ),
        ),
      opened: (id, tls) => this.#open.get(id)?.opened(tls),
      data: (id, bytes) => this.#open.get(id)?.deliver(bytes),
      released: (releases) => {
        for (const [id, isDropped] of releases) this.#open.get(id)?.release(isDropped)
      },
      closed: (id, error) => {
        this.#open.get(id)?.closed(error && new NetworkError(error.code, error.message))
        this.#open.delete(id)
      },
    }
  }

  connector(network: NetworkName): Network['connect'] {
    return ({ host, port }, handler) => {
      const id = --this.#lastId
      const connection = new BorrowedConnection(
        this.#outlet,
        id,
        { remoteHost: host, remotePort: port },
        () => handler,
      )
      this.#open.set(id, connection)
      this.#outlet.link.notify('connect', id, network, host, port)
      return connection
    }
  }
}

/** After `pause` it still delivers up to one window of bytes. */
class BorrowedConnection implements Connection {
  readonly remoteHost = ''
  readonly remotePort = 0
  readonly localHost = ''
  readonly localPort = 0
  readonly handler: ConnectionHandler
  tls: TlsSession | undefined
  pendingBytes = 0
  readonly #outlet: Outlet
  readonly #id: number
  /** The writes that are not released yet, the oldest first. */
  readonly #writes: { readonly bytes: number; readonly released: Released | undefined }[] = []
  #resumed: PromiseWithResolvers<void> | undefined
  #awaitsDrain = false
  #isClosed = false

  constructor(
    outlet: Outlet,
    id: number,
    ends: Partial<Ends>,
    handlerOf: (connection: Connection) => ConnectionHandler,
  ) {
    Object.assign(this, ends)
    this.#outlet = outlet
    this.#id = id
    this.handler = handlerOf(this)
  }

  opened(tls: TlsSession | undefined): void {
    this.tls = tls
    this.handler.opened?.()
  }

  /** The main thread counts the bytes as unread until the result settles. */
  deliver(bytes: Uint8Array): Promise<void> | undefined {
    this.handler.data(Buffer.from(bytes.buffer))
    return this.#resumed?.promise
  }

  write(chunks: readonly OutgoingBytes[], released?: Released): boolean {
    if (this.#isClosed) {
      released?.(true)
      return true
    }
    const parts = chunks.filter((chunk) => chunk instanceof Uint8Array)
    const bytes = parts.reduce((sum, { length }) => sum + length, 0)
    this.#writes.push({ bytes, released })
    this.#countPending(bytes)
    this.#outlet.batches.add(this.#id, parts)
    this.#awaitsDrain ||= this.pendingBytes > WINDOW_BYTES || this.#outlet.pendingBytes > BUSY_BYTES
    return !this.#awaitsDrain
  }

  release(isDropped: boolean | undefined): void {
    const { bytes, released } = present(this.#writes.shift(), 'a write is released once')
    this.#countPending(-bytes)
    released?.(isDropped)
    if (!this.#awaitsDrain || this.#writes.length > 0) return
    this.#awaitsDrain = false
    this.handler.drained?.()
  }

  closed(error: NetworkError | undefined): void {
    this.#isClosed = true
    this.#awaitsDrain = false
    while (this.#writes.length > 0) this.release(true)
    this.resume()
    this.handler.closed(error)
  }

  pause(): void {
    this.#resumed ??= Promise.withResolvers()
  }

  resume(): void {
    this.#resumed?.resolve()
    this.#resumed = undefined
  }

  end(): void {
    this.#hangUp('end')
  }

  destroy(): void {
    this.#hangUp('destroy')
  }

  #hangUp(how: 'end' | 'destroy'): void {
    this.#outlet.batches.flush()
    this.#outlet.link.notify('hangUp', this.#id, how)
  }

  #countPending(bytes: number): void {
    this.pendingBytes += bytes
    this.#outlet.pendingBytes += bytes
  }
}
