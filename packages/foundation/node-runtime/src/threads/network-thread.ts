import { Worker } from 'node:worker_threads'

import { NetworkError } from '@samsa/ports'

import { clearTimeout, setTimeout } from '../real-timers.ts'
import type { ServerOptions } from '../tls/tls-context.ts'
import { Channel } from './channel.ts'
import type { AcceptedSocket, BytesEvent, Command, Report } from './events.ts'

/** A thread without connections ends after this time, because it uses over ten megabytes. */
const IDLE_MS = 10_000

/** What a thread needs of its connections on the event loop. */
interface Receiver {
  receive(event: Report | BytesEvent): void
  lose(error: NetworkError): void
}

interface ThreadHandlers {
  /** The thread takes no more connections. Called once. */
  ended(): void
  /** It has ended unexpectedly. */
  failed(cause: unknown, connections: number): void
}

/** A network thread as the event loop sees it. `network-worker.ts` is its other side. */
export class NetworkThread {
  readonly channel: Channel<Command, Report>
  readonly #worker: Worker
  readonly #handlers: ThreadHandlers
  readonly #connections = new Map<number, Receiver>()
  /** What the thread knows of each listener. */
  readonly #contexts = new Map<number, ServerOptions>()
  #nextId = 1
  #idleTimer: NodeJS.Timeout | undefined
  #hasEnded = false

  constructor(handlers: ThreadHandlers) {
    this.#handlers = handlers
    this.#worker = new Worker(new URL(import.meta.resolve('./network-worker.ts')), {
      name: 'network',
    })
    this.channel = new Channel(this.#worker, (event) => this.#receive(event))
    let cause: unknown
    this.#worker.on('error', (error) => (cause = error))
    // Only now is it certain that the thread reads no file any more.
    this.#worker.on('exit', (code) => this.#exited(cause ?? new Error(`exit code ${code}`)))
    this.#restIfIdle()
  }

  get connectionCount(): number {
    return this.#connections.size
  }

  /** Moves a socket to the thread, and returns the id of its connection. Throws if it cannot. */
  adopt(connection: Receiver, accepted: AcceptedSocket, context: ServerOptions): number {
    if (this.#contexts.get(accepted.listenerId) !== context) {
      this.#contexts.set(accepted.listenerId, context)
      this.channel.send(['context', accepted.listenerId, context])
    }
    const id = this.#nextId++
    this.channel.move(['accept', id, accepted], accepted.socket)
    this.#connections.set(id, connection)
    clearTimeout(this.#idleTimer)
    // Like a socket, a thread with connections keeps the process alive.
    this.#worker.ref()
    return id
  }

  async close(): Promise<void> {
    this.#end()
    await this.#worker.terminate()
  }

  #receive(event: Report | BytesEvent): void {
    const [kind, id] = event
    const connection = this.#connections.get(id)
    if (kind === 'closed') {
      this.#connections.delete(id)
      this.#restIfIdle()
    }
    connection?.receive(event)
  }

  #restIfIdle(): void {
    if (this.#connections.size > 0 || this.#hasEnded) return
    this.#worker.unref()
    this.#idleTimer = setTimeout(() => void this.close(), IDLE_MS).unref()
  }

  #end(): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    clearTimeout(this.#idleTimer)
    this.#handlers.ended()
  }

  #exited(cause: unknown): void {
    const connections = [...this.#connections.values()]
    this.#connections.clear()
    if (!this.#hasEnded) this.#handlers.failed(cause, connections.length)
    this.#end()
    const error = new NetworkError('ECONNABORTED', 'the network thread has ended')
    for (const connection of connections) connection.lose(error)
  }
}
