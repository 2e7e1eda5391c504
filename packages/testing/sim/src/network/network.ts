import type {
  ListenAddress,
  Listener,
  ListenHandlers,
  NameCache,
  RemoteAddress,
  ConnectionHandler,
} from '@samsa/ports'
import { NetworkError } from '@samsa/ports'
import { present } from '@samsa/stdx'
import type { Prng } from '@samsa/stdx'

import type { EventQueue } from '../event-queue.ts'
import type { SimNode } from '../node.ts'
import type { SimProcess } from '../process.ts'
import type { Trace } from '../trace.ts'
import { SimEndpoint } from './endpoint.ts'
import type { Flow } from './flow.ts'
import { needsNoLookup, SimNameServer } from './name-server.ts'
import { Middleboxes, SIDECAR_ADDRESS } from './middleboxes.ts'
import type { Refusal, Sidecar } from './middleboxes.ts'
import { handshake } from './tls.ts'

export interface NetworkOptions {
  /** The latency in one direction between two nodes. */
  readonly latencyMs?: { readonly min: number; readonly max: number }
  /** After this time without an acknowledgement the kernel closes a connection. */
  readonly retransmissionTimeoutMs?: number
  readonly connectTimeoutMs?: number
}

const KEEP_ALIVE_MS = 20_000

interface SimListener {
  readonly process: SimProcess
  readonly handlers: ListenHandlers
  readonly port: number
  readonly tls: ListenAddress['tls']
  readonly allowsPlaintext: boolean
}

/**
 * The network between the nodes of a simulation. As with TCP, a connection may stall or break, but
 * its bytes are never lost or reordered.
 */
export class SimNetwork {
  latencyMs: { readonly min: number; readonly max: number }
  retransmissionTimeoutMs: number
  connectTimeoutMs: number
  readonly nameServer: SimNameServer
  readonly #queue: EventQueue
  readonly #prng: Prng
  readonly #trace: Trace
  readonly #nodes: readonly SimNode[]
  readonly #listeners = new Map<string, SimListener>()
  readonly #endpoints = new Set<SimEndpoint>()
  /** Those of processes that have ended. Their handlers were not called. */
  readonly #abandoned: WeakRef<SimEndpoint>[] = []
  readonly #stalled = new Set<Flow>()
  /** The blocked directions, as pairs of node names. */
  readonly #cut = new Set<string>()
  readonly #middleboxes = new Middleboxes()
  #nextPort = 40_000

  constructor(
    queue: EventQueue,
    prng: Prng,
    trace: Trace,
    nodes: readonly SimNode[],
    options: NetworkOptions,
  ) {
    this.#queue = queue
    this.#prng = prng
    this.#trace = trace
    this.#nodes = nodes
    this.nameServer = new SimNameServer(nodes)
    this.latencyMs = options.latencyMs ?? { min: 0.1, max: 2 }
    this.retransmissionTimeoutMs = options.retransmissionTimeoutMs ?? 60_000
    this.connectTimeoutMs = options.connectTimeoutMs ?? 20_000
  }

  /** The number of open endpoints. Each connection has two. */
  get openEndpoints(): number {
    return this.#endpoints.size
  }

  /** Blocks the network between two groups of nodes; with `oneWay` only from `some` to `others`. */
  partition(some: readonly string[], others: readonly string[], oneWay = false): void {
    for (const a of some) {
      for (const b of others) {
        this.#cut.add(`${a}>${b}`)
        if (!oneWay) this.#cut.add(`${b}>${a}`)
      }
    }
    this.#trace.add(this.#queue.nowMs, 'partition', some.join('+'), others.length)
  }

  /** Ends all partitions. */
  heal(): void {
    this.#cut.clear()
    this.#trace.add(this.#queue.nowMs, 'heal', 'network', 0)
    this.retryStalled()
  }

  /** Sends blocked bytes again after a random time, as kernels do after a partition. */
  retryStalled(): void {
    for (const flow of this.#stalled)
      this.#queue.after(this.#prng.between(1, 1000), () => this.pump(flow))
  }

  /**
   * Loses packets in this `share` (0 to 1) of the directions of all connections. Their next bytes
   * arrive up to `maxDelayMs` from now, when they are sent again, so messages on other connections
   * overtake them.
   */
  losePackets(share: number, maxDelayMs: number): void {
    for (const { out } of this.#endpoints) {
      if (this.#prng.chance(share))
        out?.delayUntil(this.#queue.nowMs + this.#prng.float() * maxDelayMs)
    }
  }

  /** Resets a random connection. Returns false if there is none. */
  resetOne(): boolean {
    const endpoint = this.#prng.pick([...this.#endpoints])
    if (endpoint === undefined) return false
    endpoint.peer?.fail('ECONNRESET')
    endpoint.fail('ECONNRESET')
    return true
  }

  /** Resets the connections between two groups of nodes, whichever side has opened them. */
  resetBetween(some: readonly string[], others: readonly string[]): void {
    this.#resetWhere(
      (from, to) =>
        (some.includes(from) && others.includes(to)) ||
        (some.includes(to) && others.includes(from)),
    )
  }

  /** Adds a rule to a firewall. Returns the function that removes it. */
  refuse(rule: Refusal): () => void {
    this.#middleboxes.refusals.add(rule)
    this.#trace.add(this.#queue.nowMs, 'refuse', rule.from.join('+'), rule.to.length)
    return () => void this.#middleboxes.refusals.delete(rule)
  }

  /** Puts a proxy between a node and the others, for the connections that are opened from now on. */
  addSidecar(name: string, isOutbound: boolean): Sidecar {
    const sidecar = { isOutbound, isRunning: true }
    this.#middleboxes.sidecars.set(name, sidecar)
    return sidecar
  }

  /** Kills the sidecar of a node with its connections. Set its `isRunning` to start it again. */
  stopSidecar(name: string): void {
    const sidecar = present(this.#middleboxes.sidecars.get(name), 'the node has a sidecar')
    sidecar.isRunning = false
    this.#resetWhere((from, to) => to === name || (from === name && sidecar.isOutbound))
  }

  /** `matches` gets the names of the client's node and of the server's. */
  #resetWhere(matches: (from: string, to: string) => boolean): void {
    for (const endpoint of this.#endpoints) {
      const { isOutgoing, owner, peer } = endpoint
      if (peer === undefined || peer.owner.node === owner.node) continue
      const [own, other] = [owner.node.name, peer.owner.node.name]
      if (isOutgoing ? matches(own, other) : matches(other, own)) endpoint.fail('ECONNRESET')
    }
  }

  listen(process: SimProcess, address: ListenAddress, handlers: ListenHandlers): Listener {
    const port = address.port === 0 ? this.#freePort() : address.port
    const key = `${process.node.name}:${port}`
    const listener = {
      process,
      handlers,
      port,
      tls: address.tls,
      allowsPlaintext: address.allowsPlaintext === true,
    }
    let closed = false
    process.later(0, 'listen', () => {
      if (closed) return
      if (this.#listeners.has(key))
        return handlers.failed(new NetworkError('EADDRINUSE', `address in use: ${key}`))
      this.#listeners.set(key, listener)
      handlers.listening(port)
    })
    return {
      close: (done) => {
        closed = true
        if (this.#listeners.get(key) === listener) this.#listeners.delete(key)
        process.later(0, 'unlisten', done)
      },
    }
  }

  connect(
    process: SimProcess,
    address: RemoteAddress,
    handler: ConnectionHandler,
    names: NameCache,
  ): SimEndpoint {
    const endpoint = new SimEndpoint(this, process)
    endpoint.isOutgoing = true
    endpoint.handler = handler
    endpoint.tlsContext = address.tls
    endpoint.remoteHost = address.host
    endpoint.remotePort = address.port
    endpoint.localHost = process.node.address
    endpoint.localPort = this.#freePort()
    this.#endpoints.add(endpoint)
    const connect = ([host = '']: readonly string[]): void => {
      const target = this.#resolve(process.node, host)
      if (target === undefined) process.later(1, 'connect', () => endpoint.fail('EHOSTUNREACH'))
      else this.#synchronise(endpoint, target, this.#queue.nowMs + this.connectTimeoutMs, 1000)
    }
    if (needsNoLookup(address.host)) connect([address.host])
    else
      endpoint.stopDialing = names.dial(address.host, {
        resolving: (isResolving) => handler.resolving?.(isResolving),
        connect,
        fail: (error) => endpoint.close(error),
      })
    return endpoint
  }

  /** Sends as many waiting bytes as fit into the buffers. */
  take(flow: Flow): (() => void)[] {
    const before = flow.segments.length
    const released = flow.take(
      () => this.#queue.nowMs + this.#latency(flow.from.owner.node, flow.to.owner.node),
    )
    if (flow.segments.length > before) this.pump(flow)
    return released
  }

  finish(flow: Flow): void {
    flow.finish(this.#queue.nowMs + this.#latency(flow.from.owner.node, flow.to.owner.node))
    this.pump(flow)
  }

  /** Schedules the arrival of the next segment. */
  pump(flow: Flow): void {
    const [next] = flow.segments
    if (next === undefined || flow.pumping) return
    flow.pumping = true
    this.#queue.at(next.arrivesMs, () => {
      flow.pumping = false
      this.#arrive(flow)
    })
  }

  forget(endpoint: SimEndpoint): void {
    this.#endpoints.delete(endpoint)
  }

  /**
   * Called when a process has exited. With `polite` its kernel closes the connections; otherwise
   * the machine lost power and sends nothing.
   */
  ended(process: SimProcess, polite: boolean): void {
    for (const [key, listener] of this.#listeners)
      if (listener.process === process) this.#listeners.delete(key)
    for (const endpoint of this.#endpoints) {
      if (endpoint.owner !== process) continue
      const { peer, out } = endpoint
      endpoint.close(undefined)
      this.#abandoned.push(new WeakRef(endpoint))
      if (!polite) {
        if (out !== undefined) out.segments.length = 0
        if (peer?.isOutgoing === true) this.#probe(peer)
      } else if (this.#prng.chance(0.5) && out !== undefined) this.finish(out)
      else if (peer !== undefined) this.#reset(endpoint, peer)
    }
  }

  /** Reports the end of the connections of all processes that have ended. */
  closeAbandoned(): void {
    for (const endpoint of this.#abandoned.splice(0)) endpoint.deref()?.reportClose(undefined)
  }

  /** TCP's keep-alive. Bytes that have not arrived are sent again instead. */
  #probe(endpoint: SimEndpoint): void {
    this.#queue.after(KEEP_ALIVE_MS, () => {
      if (endpoint.state === 'open' && endpoint.out?.segments.length === 0)
        endpoint.fail('ETIMEDOUT')
    })
  }

  #arrive(flow: Flow): void {
    const [segment] = flow.segments
    if (segment === undefined) return
    const { from, to } = flow
    if (this.#isCut(from.owner.node, to.owner.node) || !to.owner.node.isUp) return this.#stall(flow)
    flow.stalledSinceMs = undefined
    this.#stalled.delete(flow)
    if (to.state === 'closed' || !to.owner.alive) {
      flow.segments.length = 0
      // The receiver has closed the connection, so its kernel sends a reset, unless the segment is
      // the end of the stream.
      if (segment.bytes !== undefined) this.#reset(to, from)
      return
    }
    if (to.owner.isPaused) return to.owner.whenRunning(() => this.pump(flow))
    if (to.paused) return
    flow.segments.shift()
    flow.delivered(segment)
    if (segment.bytes === undefined) {
      to.peerFinished()
      return
    }
    this.#deliver(flow, segment.bytes)
    from.progressed()
    this.pump(flow)
  }

  /**
   * Delivers bytes, sometimes in two parts, because a stream does not keep the boundaries of
   * writes.
   */
  #deliver(flow: Flow, bytes: Uint8Array): void {
    const { to } = flow
    this.#trace.add(this.#queue.nowMs, 'data', to.owner.node.name, bytes.length)
    this.#trace.bytes(bytes)
    if (to.state !== 'open') return
    const cut =
      bytes.length > 1 && this.#prng.chance(0.2) ? this.#prng.between(1, bytes.length - 1) : 0
    if (cut > 0) to.handler.data(bytes.subarray(0, cut))
    // The handler may have closed the connection after the first part. A paused socket still gets
    // the second part.
    if (to.state === 'open') to.handler.data(bytes.subarray(cut))
  }

  #stall(flow: Flow): void {
    if (flow.stalledSinceMs !== undefined) return
    const since = this.#queue.nowMs
    flow.stalledSinceMs = since
    this.#stalled.add(flow)
    this.#queue.after(this.retransmissionTimeoutMs, () => {
      if (flow.stalledSinceMs !== since) return
      this.#stalled.delete(flow)
      flow.segments.length = 0
      flow.from.fail('ETIMEDOUT')
    })
  }

  /** Sends a reset, which is lost if the network is blocked. */
  #reset(from: SimEndpoint, to: SimEndpoint): void {
    this.#queue.after(this.#latency(from.owner.node, to.owner.node), () => {
      if (!this.#isCut(from.owner.node, to.owner.node)) to.fail('ECONNRESET')
    })
  }

  #synchronise(endpoint: SimEndpoint, target: SimNode, deadlineMs: number, retryMs: number): void {
    const { node } = endpoint.owner
    this.#queue.after(this.#latency(node, target), () => {
      if (endpoint.state !== 'connecting' || !endpoint.owner.alive) return
      const isUnreachable = this.#isCut(node, target) || this.#isCut(target, node) || !target.isUp
      if (isUnreachable) {
        if (this.#queue.nowMs + retryMs > deadlineMs)
          this.#queue.at(deadlineMs, () => endpoint.fail('ETIMEDOUT'))
        else
          this.#queue.after(retryMs, () =>
            this.#synchronise(endpoint, target, deadlineMs, retryMs * 2),
          )
        return
      }
      const listener = this.#listeners.get(`${target.name}:${endpoint.remotePort}`)
      const verdict = this.#middleboxes.verdict(
        node.name,
        target.name,
        endpoint.remotePort,
        listener !== undefined,
      )
      if (verdict === 'accept' && listener !== undefined) return this.#accept(endpoint, listener)
      this.#queue.after(this.#latency(target, node), () =>
        verdict === 'refuse' ? endpoint.fail('ECONNREFUSED') : this.#openAndClose(endpoint),
      )
    })
  }

  #openAndClose(endpoint: SimEndpoint): void {
    endpoint.owner.later(0, 'proxy', () => {
      // A handshake would need the server behind the proxy.
      if (endpoint.tlsContext !== undefined) return endpoint.fail('ECONNRESET')
      endpoint.opened()
      endpoint.close(undefined)
    })
  }

  #accept(client: SimEndpoint, listener: SimListener): void {
    const server = new SimEndpoint(this, listener.process)
    const { node } = listener.process
    const isProxied = node !== client.owner.node && this.#middleboxes.sidecars.has(node.name)
    server.remoteHost = isProxied ? SIDECAR_ADDRESS : client.localHost
    server.remotePort = client.localPort
    server.localHost = listener.process.node.address
    server.localPort = listener.port
    server.state = 'open'
    server.join(client)
    client.join(server)
    this.#endpoints.add(server)
    this.#trace.add(this.#queue.nowMs, 'accept', listener.process.node.name, listener.port)
    server.owner.whenRunning(() => {
      if (!server.owner.alive) return
      server.handler = listener.handlers.accepted(server)
      if (client.tlsContext !== undefined) this.#secure(client, server, listener)
      else if (listener.tls !== undefined && !listener.allowsPlaintext) server.destroy()
    })
    this.#queue.after(this.#latency(listener.process.node, client.owner.node), () => {
      client.owner.whenRunning(() => {
        if (client.owner.alive) client.opened()
      })
    })
  }

  #secure(client: SimEndpoint, server: SimEndpoint, listener: SimListener): void {
    const result = handshake(client.tlsContext, listener.tls?.(), client.remoteHost)
    if (result instanceof NetworkError) {
      server.close(result)
      client.close(result)
    } else if (server.state === 'open') {
      server.tls = result
      server.handler.opened?.()
    }
  }

  #latency(from: SimNode, to: SimNode): number {
    if (from === to) return 0.02 + this.#prng.float() * 0.05
    const { min, max } = this.latencyMs
    return min + this.#prng.float() * (max - min)
  }

  #isCut(from: SimNode, to: SimNode): boolean {
    return this.#cut.size > 0 && this.#cut.has(`${from.name}>${to.name}`)
  }

  #resolve(from: SimNode, host: string): SimNode | undefined {
    if (host === 'localhost' || host === '127.0.0.1' || host === '::1') return from
    return this.#nodes.find((node) => node.address === host)
  }

  #freePort(): number {
    this.#nextPort += 1
    return this.#nextPort
  }
}
