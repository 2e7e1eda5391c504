import { staggeredRace } from '@samsa/ports'
import type { Clock } from '@samsa/ports'
import { addressText } from '@samsa/stdx'
import type { BrokerAddress } from '../bootstrap.ts'
import type { BootstrapNames } from '../bootstrap-names.ts'
import type { BrokerConnection } from '../broker-connection.ts'
import { KafkaClientError, UnreachableError } from '../kafka-client-error.ts'
import { whyUnreachable } from '../reachability.ts'
import type { ConnectionPool, Target } from './connection-pool.ts'
import { hedged } from './hedged.ts'
import type { SharedKnowledge } from './shared-knowledge.ts'

export interface NodeSearchOptions {
  readonly clock: Clock
  readonly pool: ConnectionPool
  readonly knowledge: SharedKnowledge
  readonly bootstrapNames: BootstrapNames
  /** Whether the bootstrap servers are tried when no known node responds (KIP-899). */
  readonly rebootstraps: boolean
  readonly known: () => ReadonlyMap<number, BrokerAddress>
  readonly bootstrap: () => Promise<readonly BrokerAddress[]>
  readonly connect: (target: Target, signal: AbortSignal) => Promise<BrokerConnection>
  readonly isClosed: () => boolean
}

interface Failure {
  readonly address: BrokerAddress
  readonly error: unknown
}

/** How long the bootstrap servers may be silent before the brokers that others know are tried. */
const BOOTSTRAP_PATIENCE_MS = 2000

/** Connects to whichever node responds first, in a staggered race, so a silent one costs 250 ms. */
export class NodeSearch {
  readonly #options: NodeSearchOptions
  #search: Promise<BrokerConnection> | undefined

  constructor(options: NodeSearchOptions) {
    this.#options = options
  }

  /** Tries the known nodes, and then the bootstrap servers. Concurrent calls share one search. */
  async any(): Promise<BrokerConnection> {
    this.#search ??= this.#any().finally(() => (this.#search = undefined))
    return await this.#search
  }

  /**
   * Tries the known nodes except these, or the bootstrap servers if there are no others. A client
   * that knows no node then tries the brokers that other clients have found.
   */
  async other(except: readonly BrokerAddress[], signal?: AbortSignal): Promise<BrokerConnection> {
    const { known, pool } = this.#options
    const excluded = new Set(except.map(addressText))
    const isOther = (address: BrokerAddress): boolean => !excluded.has(addressText(address))
    const open = pool.leastBusy(isOther)
    if (open !== undefined) return open
    const nodes = nodeTargets(known()).filter(({ address }) => isOther(address))
    const targets = nodes.length > 0 ? nodes : await this.#bootstrapTargets()
    signal?.throwIfAborted()
    const failures: Failure[] = []
    const others = targets.filter(({ address }) => isOther(address))
    const hearsay = known().size === 0 ? this.#hearsayTargets(targets) : []
    const lastResort = hearsay.filter(({ address }) => isOther(address))
    return (
      (await this.#race(others, failures, signal)) ??
      (await this.#race(lastResort, [], signal)) ??
      fail(failures)
    )
  }

  async #any(): Promise<BrokerConnection> {
    const { clock, known, rebootstraps, bootstrapNames } = this.#options
    const nodes = nodeTargets(known())
    const failures: Failure[] = []
    const node = await this.#race(nodes, failures)
    if (node !== undefined) return node
    if (nodes.length > 0 && !rebootstraps) return fail(failures)

    const servers = await this.#bootstrapTargets()
    const hearsay = nodes.length === 0 ? this.#hearsayTargets(servers) : []
    const over = new AbortController()
    const byHearsay = async (): Promise<BrokerConnection> =>
      (await this.#race(hearsay, [], over.signal)) ?? fail([])
    const byBootstrap = async (): Promise<BrokerConnection> => {
      const before = failures.length
      const connection =
        (await this.#race(servers, failures, over.signal)) ??
        (await this.#race(hearsay, [], over.signal))
      if (connection !== undefined) return connection
      if (!over.signal.aborted)
        bootstrapNames.failed(failures.slice(before).map(({ error }) => error))
      return fail(failures)
    }
    try {
      return hearsay.length === 0
        ? await byBootstrap()
        : await hedged(clock, BOOTSTRAP_PATIENCE_MS, byBootstrap(), byHearsay)
    } finally {
      over.abort()
    }
  }

  async #bootstrapTargets(): Promise<Target[]> {
    const servers = await this.#options.bootstrap()
    return servers.map((address) => ({ key: addressText(address), address }))
  }

  /** The brokers that other clients of this process have found behind the same servers. */
  #hearsayTargets(servers: readonly Target[]): Target[] {
    const { cluster } = this.#options.knowledge
    if (cluster === undefined) return []
    return nodeTargets(cluster.brokers)
      .filter(({ address }) => !servers.some(({ key }) => key === addressText(address)))
      .map((target) => ({ ...target, clusterId: cluster.id }))
  }

  /** Resolves to undefined if all have failed. */
  async #race(
    targets: readonly Target[],
    failures: Failure[],
    outer?: AbortSignal,
  ): Promise<BrokerConnection | undefined> {
    const { clock, pool, connect, isClosed } = this.#options
    const isFatal = (error: unknown): boolean =>
      isClosed() || (error instanceof KafkaClientError && !error.retriable)
    const attempts = pool.byReadiness(targets).map((target) => async (signal: AbortSignal) => {
      try {
        return await connect(target, outer ? AbortSignal.any([signal, outer]) : signal)
      } catch (error) {
        failures.push({ address: target.address, error })
        throw error
      }
    })
    try {
      return await staggeredRace(clock, attempts, { isFatal })
    } catch (error) {
      if (error instanceof AggregateError) return undefined
      throw error
    }
  }
}

function nodeTargets(nodes: ReadonlyMap<number, BrokerAddress>): Target[] {
  return Array.from(nodes, ([nodeId, address]) => ({ key: `${nodeId}`, address, nodeId }))
}

function fail(failures: readonly Failure[]): never {
  // A known broker is often a bootstrap server too.
  const reasons = new Set(failures.map(({ address, error }) => whyUnreachable(address, error)))
  throw new UnreachableError(`No broker could be reached (${[...reasons].join('; ')})`)
}
