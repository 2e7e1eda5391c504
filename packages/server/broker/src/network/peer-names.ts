import type { BrokerConfig } from '@samsa/config'
import { warning } from '@samsa/health'
import type { MetadataDelta, MetadataImage, MetadataPublisher } from '@samsa/metadata'
import type { Logger, Timer, World } from '@samsa/ports'
import type { NodeCondition } from '@samsa/protocol'
import type { Voter } from '@samsa/raft'
import { listed } from '@samsa/stdx'
import { addressOn } from '../base/metadata-view.ts'
import { condition } from '../base/node-health.ts'

/** A problem must reach `samsa doctor` within 30 s, including the time of the lookup. */
const INTERVAL_MS = 15_000

interface Quorum {
  readonly info: { readonly voters: readonly Voter[] }
}

/**
 * Looks up the names of all other nodes ahead of time. In a failover a node connects to others
 * that it may never have talked to, and must not wait for a name server then. Problems are logged
 * when they begin and end.
 */
export class PeerNames implements MetadataPublisher {
  readonly name = 'names of other nodes'
  /** What was wrong at the last lookup of each name. */
  readonly problems = new Map<string, string>()
  readonly #world: World
  readonly #logger: Logger
  readonly #config: BrokerConfig
  readonly #quorum: Quorum
  #brokerHosts: readonly string[] = []
  #hosts: ReadonlySet<string> = new Set()
  #timer: Timer | undefined
  #isStopped = false

  constructor(world: World, logger: Logger, config: BrokerConfig, quorum: Quorum) {
    this.#world = world
    this.#logger = logger
    this.#config = config
    this.#quorum = quorum
  }

  onMetadataUpdate(delta: MetadataDelta, image: MetadataImage): void {
    if (this.#isStopped) return
    const { nodeId, interBrokerListenerName } = this.#config
    const hostsOf = (ids: Iterable<number>): string[] =>
      [...ids].flatMap((id) => {
        const broker = image.cluster.brokers.get(id)
        if (id === nodeId || broker?.fenced !== false) return []
        return addressOn(broker, interBrokerListenerName)?.host ?? []
      })
    if (delta.changedBrokers.size > 0) this.#brokerHosts = hostsOf(image.cluster.brokers.keys())
    const voterHosts = this.#quorum.info.voters
      .filter(({ key }) => key.id !== nodeId)
      .flatMap(({ endpoints }) => endpoints[0]?.host ?? [])
    const before = this.#hosts
    this.#hosts = new Set([...voterHosts, ...this.#brokerHosts])
    for (const host of before) if (!this.#hosts.has(host)) this.problems.delete(host)
    // A broker that has started again may have a new address.
    const changed = hostsOf(delta.changedBrokers)
    for (const host of this.#hosts)
      if (!before.has(host) || changed.includes(host)) this.#lookUp(host)
    if (this.#timer === undefined) this.#repeat()
  }

  *conditions(): Generator<NodeCondition> {
    for (const [problem, entries] of Map.groupBy(this.problems, (entry) => entry[1])) {
      const hosts = listed(entries.map(([host]) => host))
      yield condition(
        'name-lookup',
        warning(
          `Node ${this.#config.nodeId} has a problem with the name of ${hosts}: ${problem}.`,
          'It keeps the last good addresses, but new clients may fail. Repair the name server, or the name.',
        ),
      )
    }
  }

  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #repeat(): void {
    if (this.#hosts.size === 0) return
    this.#timer = this.#world.clock.after(INTERVAL_MS, () => {
      this.#timer = undefined
      for (const host of this.#hosts) this.#lookUp(host)
      this.#repeat()
    })
  }

  #lookUp(host: string): void {
    this.#world.network.lookUp?.(host, (addresses, problem) => {
      if (this.#isStopped || !this.#hosts.has(host)) return
      if (problem === undefined) {
        if (this.problems.delete(host)) this.#logger.info('a name resolves again', { host })
        return
      }
      const using = addresses.length === 0 ? 'no address' : addresses.join()
      if (!this.problems.has(host))
        this.#logger.warn('a problem with the name of another node', { host, problem, using })
      this.problems.set(host, problem)
    })
  }
}
