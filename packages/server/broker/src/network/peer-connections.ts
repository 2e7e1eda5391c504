import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import type { Clock, Logger } from '@samsa/ports'
import { reasonOfFailure } from '@samsa/wire'
import type { RpcClient, RpcError } from '@samsa/wire'

/** How often a failure is logged again while it lasts. */
const REPEAT_MS = 60_000

interface Outage {
  readonly sinceMs: number
  failures: number
  reason: string
  isLogged: boolean
}

interface Peer {
  /** The failures since the node last responded. */
  outage: Outage | undefined
  /** When each kind of failure was last logged. It outlasts an outage, as a link may flap. */
  readonly loggedAtMs: Map<string, number>
}

/**
 * Watches the connections that this node opens to other nodes, by `host:port`. It logs why they
 * fail, and closes those to a broker that has been fenced: if its machine is silent, their
 * requests would wait for `request.timeout.ms`, although other brokers have taken over.
 */
export class PeerConnections {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #open = new Map<RpcClient, string>()
  readonly #peers = new Map<string, Peer>()

  constructor(clock: Clock, logger: Logger) {
    this.#clock = clock
    this.#logger = logger
  }

  /** The addresses whose last connection has failed. */
  get outages(): Map<string, Readonly<Outage>> {
    return new Map(
      [...this.#peers].flatMap(([address, { outage }]) => (outage ? [[address, outage]] : [])),
    )
  }

  opened(client: RpcClient, address: string): void {
    this.#open.set(client, address)
  }

  /** The node at the address has responded on a new connection. */
  reached(address: string): void {
    const peer = this.#peers.get(address)
    if (peer?.outage === undefined) return
    const { sinceMs, failures, isLogged } = peer.outage
    peer.outage = undefined
    if (!isLogged) return
    const afterMs = Math.round(this.#clock.monotonicMs() - sinceMs)
    this.#logger.info('reached another node again', { address, afterMs, failures })
  }

  /** `error` is undefined if this node has closed the connection. */
  closed(client: RpcClient, clientId: string, error: RpcError | undefined): void {
    const address = this.#open.get(client)
    this.#open.delete(client)
    if (address === undefined || error === undefined) return
    const nowMs = this.#clock.monotonicMs()
    const peer: Peer = this.#peers.get(address) ?? { outage: undefined, loggedAtMs: new Map() }
    this.#peers.set(address, peer)
    const reason = reasonOfFailure(error)
    const outage = (peer.outage ??= { sinceMs: nowMs, failures: 0, reason, isLogged: false })
    outage.reason = reason
    const failures = ++outage.failures
    const kind = `${error.reason} ${error.code}`
    if (nowMs - (peer.loggedAtMs.get(kind) ?? -Infinity) < REPEAT_MS) return
    peer.loggedAtMs.set(kind, nowMs)
    outage.isLogged = true
    this.#logger.warn('a connection to another node failed', {
      address,
      reason,
      clientId,
      failures,
    })
  }

  metadataApplied(delta: MetadataDelta, image: MetadataImage): void {
    for (const id of delta.changedBrokers) {
      const broker = image.cluster.brokers.get(id)
      if (broker?.fenced !== true) continue
      const addresses = broker.listeners.map(({ host, port }) => `${host}:${port}`)
      // The callback of a failed request may connect again.
      for (const [client, address] of [...this.#open])
        if (addresses.includes(address)) client.close()
    }
  }
}
