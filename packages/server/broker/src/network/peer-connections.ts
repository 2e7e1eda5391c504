import type { MetadataDelta, MetadataImage } from '@samsa/metadata'
import type { Clock, Logger } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import { note, warning } from '@samsa/health'
import { reasonOfFailure } from '@samsa/wire'
import type { RpcClient, RpcError } from '@samsa/wire'
import { condition } from '../base/node-health.ts'

/** How often a failure is logged again while it lasts. */
const REPEAT_MS = 60_000
/** How long `conditions` reports an outage after its last failure. */
const REPORT_MS = 120_000
/** Longer than a restart of a sidecar, and than the pause between two attempts. */
const LASTING_MS = 5000
const ADVICE = 'If that node runs, check the firewalls and sidecars between the two.'

interface Outage {
  readonly sinceMs: number
  lastMs: number
  failures: number
  reason: string
  isLogged: boolean
}

interface Peer {
  /** The failures since the node last responded. */
  outage: Outage | undefined
  /** The last outage with several failures, also after its end. */
  recent?: Outage | undefined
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

  /**
   * The addresses at which connections have failed repeatedly in the last minutes, unless their
   * node was fenced or restarted afterwards. Only one that still fails is more than a note.
   */
  *conditions(nodeId: number): Generator<NodeCondition> {
    const nowMs = this.#clock.monotonicMs()
    for (const [address, { outage, recent }] of this.#peers) {
      if (recent === undefined || nowMs - recent.lastMs > REPORT_MS) continue
      const { sinceMs, lastMs, reason } = recent
      const isLasting = lastMs - sinceMs >= LASTING_MS && nowMs - lastMs < LASTING_MS
      const seconds = Math.round((nowMs - lastMs) / 1000)
      const finding =
        isLasting && outage === recent
          ? warning(`Node ${nodeId} cannot connect to ${address}: ${reason}.`, ADVICE)
          : note(
              `Node ${nodeId} could not connect to ${address} ${seconds} s ago: ${reason}.`,
              ADVICE,
            )
      yield condition('connection', finding, address)
    }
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
    const outage = (peer.outage ??= {
      sinceMs: nowMs,
      lastMs: nowMs,
      failures: 0,
      reason,
      isLogged: false,
    })
    outage.reason = reason
    outage.lastMs = nowMs
    const failures = ++outage.failures
    if (failures > 1) peer.recent = outage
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
    const { brokers, controllers } = image.cluster
    for (const id of [...delta.changedBrokers, ...delta.changedControllers]) {
      const listeners = [brokers, controllers].flatMap((nodes) => nodes.get(id)?.listeners ?? [])
      for (const { host, port } of listeners) {
        const peer = this.#peers.get(`${host}:${port}`)
        if (peer !== undefined) peer.recent = undefined
      }
    }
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
