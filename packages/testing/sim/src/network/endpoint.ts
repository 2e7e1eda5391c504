import { NetworkError } from '@samsa/ports'
import type { Connection, ConnectionHandler, Released, TlsContext, TlsSession } from '@samsa/ports'

import type { SimProcess } from '../process.ts'
import { Flow } from './flow.ts'
import type { SimNetwork } from './network.ts'

const silent: ConnectionHandler = { data() {}, closed() {} }

/** One side of a connection. */
export class SimEndpoint implements Connection {
  readonly owner: SimProcess
  handler: ConnectionHandler = silent
  isOutgoing = false
  remoteHost = ''
  remotePort = 0
  localHost = ''
  localPort = 0
  /** The context of an outgoing connection, and the session of an accepted one. */
  tlsContext: TlsContext | undefined
  tls: TlsSession | undefined
  /** The other side; undefined until the connection is accepted. */
  peer: SimEndpoint | undefined
  out: Flow | undefined
  paused = false
  /** Ends the lookups of an outgoing connection. */
  stopDialing: (() => void) | undefined
  /** `ending`: this side has ended the connection, and pending bytes are still being sent. */
  state: 'connecting' | 'open' | 'ending' | 'closed' = 'connecting'
  #awaitsDrain = false
  #network: SimNetwork
  /** Writes before the connection was open. */
  #early: { chunks: readonly Uint8Array[]; released: (() => void) | undefined }[] = []

  constructor(network: SimNetwork, owner: SimProcess) {
    this.#network = network
    this.owner = owner
  }

  get pendingBytes(): number {
    const early = this.#early.reduce(
      (sum, { chunks }) => chunks.reduce((part, chunk) => part + chunk.length, sum),
      0,
    )
    return early + (this.out?.pendingBytes ?? 0)
  }

  /** Connects this side with the other one. */
  join(peer: SimEndpoint): void {
    this.peer = peer
    this.out = new Flow(this, peer)
  }

  opened(): void {
    if (this.state !== 'connecting') return
    this.state = 'open'
    this.stopDialing?.()
    this.handler.opened?.()
    for (const { chunks, released } of this.#early.splice(0)) this.#send(chunks, released)
    this.#maybeDrained()
  }

  write(chunks: readonly Uint8Array[], released?: Released): boolean {
    if (this.state === 'ending' || this.state === 'closed') {
      released?.(true)
      return true
    }
    if (this.state === 'connecting') {
      this.#early.push({ chunks, released })
      this.#awaitsDrain = true
      return false
    }
    this.#send(chunks, released)
    const keepsUp = this.pendingBytes === 0
    if (!keepsUp) this.#awaitsDrain = true
    return keepsUp
  }

  pause(): void {
    this.paused = true
  }

  resume(): void {
    if (!this.paused) return
    this.paused = false
    const flow = this.peer?.out
    if (flow !== undefined) this.#network.pump(flow)
  }

  end(): void {
    if (this.state === 'connecting') return this.destroy()
    if (this.state !== 'open') return
    this.state = 'ending'
    this.#maybeEnded()
  }

  destroy(): void {
    if (this.state === 'closed') return
    const flow = this.out
    if (flow !== undefined) {
      this.#release(flow.dropWaiting(), true)
      this.#network.finish(flow)
    }
    this.close(undefined)
  }

  /** Called when the receiver has read bytes, so that more can be sent. */
  progressed(): void {
    const flow = this.out
    if (flow === undefined || this.state === 'closed') return
    this.#release(this.#network.take(flow))
    this.#maybeDrained()
    this.#maybeEnded()
  }

  /**
   * Called when the other side has ended the connection. This side ends too after its pending
   * bytes.
   */
  peerFinished(): void {
    if (this.state === 'open') this.end()
  }

  /** Closes this side, with an error if it was not a normal end. */
  close(error: NetworkError | undefined): void {
    if (this.state === 'closed') return
    this.state = 'closed'
    this.stopDialing?.()
    this.#release(this.out?.dropWaiting() ?? [], true)
    this.#release(
      this.#early.splice(0).flatMap(({ released }) => released ?? []),
      true,
    )
    this.#network.forget(this)
    this.owner.later(0, 'closed', () => this.reportClose(error))
  }

  /** Only the first call reaches the handler. */
  reportClose(error: NetworkError | undefined): void {
    const { handler } = this
    this.handler = silent
    handler.closed(error)
  }

  fail(code: string): void {
    this.close(new NetworkError(code, `${code} ${this.remoteHost}:${this.remotePort}`))
  }

  #send(chunks: readonly Uint8Array[], released: (() => void) | undefined): void {
    const flow = this.out
    if (flow === undefined) return
    flow.write(
      chunks.filter((chunk) => chunk.length > 0),
      released,
    )
    this.#release(this.#network.take(flow))
  }

  #release(callbacks: readonly Released[], isDropped = false): void {
    if (callbacks.length === 0) return
    // As with a real socket, the callbacks never run during the write.
    this.owner.later(0, 'released', () => {
      for (const callback of callbacks) callback(isDropped)
    })
  }

  #maybeDrained(): void {
    const cannotDrain = !this.#awaitsDrain || this.state !== 'open' || this.pendingBytes > 0
    if (cannotDrain) return
    this.#awaitsDrain = false
    this.owner.later(0, 'drained', () => {
      if (this.state === 'open') this.handler.drained?.()
    })
  }

  #maybeEnded(): void {
    const flow = this.out
    if (this.state !== 'ending' || flow === undefined || flow.pendingBytes > 0) return
    this.#network.finish(flow)
    this.close(undefined)
  }
}
