import type { Logger, Timer, World } from '@samsa/ports'
import { addressText } from '@samsa/stdx'
import type { MetadataView } from '../../base/metadata-view.ts'
import { probe } from '../../network/probe.ts'
import { PendingFailovers } from './pending-failovers.ts'

export interface FailureWitnessOptions {
  readonly world: Pick<World, 'network' | 'clock'>
  readonly logger: Logger
  readonly metadata: Pick<MetadataView, 'broker' | 'address'>
  /** `inter.broker.listener.name` */
  readonly listenerName: string
  /** `fast.failover.delay.ms` */
  readonly delayMs: number
  /** Called when `refusingBrokers` has changed. */
  readonly onChange: () => void
}

/** A broker whose connection was closed. */
interface Suspect {
  readonly brokerId: number
  readonly brokerEpoch: number
  timer?: Timer
  /** The time of the last probe; undefined until one was refused. */
  refusedAtMs?: number
  /** For how long all probes were refused. */
  refusedMs: number
  isRechecked: boolean
}

/** A follower that only reconnects is back before the first probe. */
const FIRST_PROBE_MS = 20
const PROBE_INTERVAL_MS = 100
/**
 * Clients that ask for metadata this long before the report wait for the controller's decision. One
 * that asks earlier asks again in time.
 */
const HOLD_BEFORE_MS = 800

/**
 * This broker's part in fast failover (ADR 0061). When a replication connection with another broker
 * is closed, it probes that broker. If all probes are refused for `fast.failover.delay.ms`, and no
 * fetch or response arrives from there, its heartbeats report that to the controller.
 */
export class FailureWitness {
  readonly failovers: PendingFailovers
  readonly #options: FailureWitnessOptions
  readonly #suspects = new Map<number, Suspect>()
  /** The broker that fetches over each connection. */
  readonly #followers = new Map<object, number>()
  #isStopped = false

  constructor(options: FailureWitnessOptions) {
    this.#options = options
    this.failovers = new PendingFailovers(options.world.clock)
  }

  get refusingBrokers(): { readonly brokerId: number; readonly brokerEpoch: number }[] {
    return [...this.#suspects.values()]
      .filter((suspect) => this.#isReported(suspect))
      .map(({ brokerId, brokerEpoch }) => ({ brokerId, brokerEpoch }))
  }

  /** A leader has responded to a fetch, so it is alive. */
  heard(brokerId: number): void {
    const suspect = this.#suspects.get(brokerId)
    if (suspect !== undefined) this.#drop(suspect)
  }

  /** A follower has sent a fetch, so it is alive. */
  fetchedBy(brokerId: number, connection: object): void {
    this.#followers.set(connection, brokerId)
    this.heard(brokerId)
  }

  /** Called for each incoming connection. */
  connectionClosed(connection: object): void {
    const brokerId = this.#followers.get(connection)
    this.#followers.delete(connection)
    if (brokerId !== undefined) this.lost(brokerId)
  }

  /** The other broker has closed or refused a connection. */
  lost(brokerId: number): void {
    const broker = this.#options.metadata.broker(brokerId)
    if (this.#isStopped || this.#suspects.has(brokerId)) return
    if (broker === undefined || broker.fenced) return
    const suspect = { brokerId, brokerEpoch: broker.epoch, refusedMs: 0, isRechecked: false }
    this.#suspects.set(brokerId, suspect)
    this.#probeAfter(FIRST_PROBE_MS, suspect)
  }

  brokersChanged(): void {
    for (const suspect of this.#suspects.values()) {
      const broker = this.#options.metadata.broker(suspect.brokerId)
      if (broker?.epoch !== suspect.brokerEpoch || broker.fenced) this.#drop(suspect)
    }
  }

  stop(): void {
    this.#isStopped = true
    for (const suspect of this.#suspects.values()) this.#drop(suspect)
  }

  #isReported({ refusedMs }: Suspect): boolean {
    return refusedMs >= this.#options.delayMs
  }

  #probeAfter(delayMs: number, suspect: Suspect): void {
    const { world, metadata, listenerName } = this.#options
    suspect.timer = world.clock.after(delayMs, () => {
      const address = metadata.address(suspect.brokerId, listenerName)
      if (address === undefined) return this.#drop(suspect)
      probe(world, address, (isRefused) => {
        if (this.#suspects.get(suspect.brokerId) !== suspect) return
        if (isRefused) this.#refused(suspect, addressText(address))
        else this.#notRefused(suspect)
      })
    })
  }

  #refused(suspect: Suspect, address: string): void {
    const { world, logger, delayMs, onChange } = this.#options
    const { brokerId, refusedMs: beforeMs } = suspect
    const nowMs = world.clock.monotonicMs()
    // A time in which this process did not run is no evidence.
    suspect.refusedMs += Math.min(nowMs - (suspect.refusedAtMs ?? nowMs), 2 * PROBE_INTERVAL_MS)
    suspect.refusedAtMs = nowMs
    const leftMs = delayMs - suspect.refusedMs
    this.#probeAfter(leftMs > 0 ? Math.min(leftMs, PROBE_INTERVAL_MS) : PROBE_INTERVAL_MS, suspect)
    if (leftMs <= HOLD_BEFORE_MS) this.failovers.add(brokerId, Math.max(0, leftMs))
    if (leftMs > 0 || beforeMs >= delayMs) return
    logger.info('reporting a broker that refuses connections', { brokerId, address, delayMs })
    onChange()
  }

  /**
   * The kernel closes the sockets of a dead process one by one, so its listener may still accept the
   * first probe.
   */
  #notRefused(suspect: Suspect): void {
    if (suspect.isRechecked || suspect.refusedAtMs !== undefined) return this.#drop(suspect)
    suspect.isRechecked = true
    this.#probeAfter(2 * PROBE_INTERVAL_MS, suspect)
  }

  #drop(suspect: Suspect): void {
    suspect.timer?.cancel()
    this.#suspects.delete(suspect.brokerId)
    this.failovers.remove(suspect.brokerId)
    if (this.#isReported(suspect) && !this.#isStopped) this.#options.onChange()
  }
}
