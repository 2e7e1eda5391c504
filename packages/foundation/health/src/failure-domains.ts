// What fails together. The controller, the balancer, the status and the operator all rate the
// replicas of a partition by this.

/** Where a broker runs. One whose rack or machine is not known shares that with no other. */
export interface BrokerLocation {
  readonly id: number
  readonly rack: string | null
  readonly machine?: string | undefined
}

/** A rack or a machine, with the replicas of a partition that are in it. */
export interface SharedDomain {
  readonly level: 'rack' | 'machine'
  readonly name: string
  readonly replicas: readonly number[]
}

/** One pair in a rack outweighs all pairs on machines. */
const WEIGHTS = { rack: 2 ** 20, machine: 1 }

/**
 * Rates how replicas are spread over racks, and then over machines. Replicas are broker ids, and
 * may be of brokers that it does not know.
 */
export class FailureDomains {
  readonly #brokers: ReadonlyMap<number, BrokerLocation>
  readonly #free: Set<number>
  /** Each next one adds the least to those before it. */
  readonly #bestSpread: number[] = []
  readonly #leastCrowding = [0]

  /** `usable` are the ids of the brokers that may get replicas. */
  constructor(brokers: readonly BrokerLocation[], usable: readonly number[]) {
    this.#brokers = new Map(brokers.map((broker) => [broker.id, broker]))
    this.#free = new Set(usable)
  }

  /** Grows with each pair of replicas that shares a rack or a machine; 0 if none does. */
  crowding(replicas: readonly number[]): number {
    let sum = 0
    for (let at = 1; at < replicas.length; at++) {
      const one = this.#brokers.get(replicas[at] ?? -1)
      for (let before = 0; one !== undefined && before < at; before++) {
        const other = this.#brokers.get(replicas[before] ?? -1)
        if (one.rack !== null && one.rack === other?.rack) sum += WEIGHTS.rack
        if (one.machine !== undefined && one.machine === other?.machine) sum += WEIGHTS.machine
      }
    }
    return sum
  }

  /** How much more crowded the replicas are than the usable brokers make necessary. */
  excess(replicas: readonly number[]): number {
    while (this.#bestSpread.length < replicas.length && this.#free.size > 0) this.#spreadFurther()
    return Math.max(0, this.crowding(replicas) - (this.#leastCrowding[replicas.length] ?? Infinity))
  }

  /** The domain that causes the `excess`; undefined if there is none. */
  avoidablyShared(replicas: readonly number[]): SharedDomain | undefined {
    const excess = this.excess(replicas)
    if (excess === 0) return undefined
    return this.mostShared(replicas, excess > WEIGHTS.rack / 2 ? 'rack' : 'machine')
  }

  /** The rack or machine with the most replicas; undefined if none has two. */
  mostShared(replicas: readonly number[], level: SharedDomain['level']): SharedDomain | undefined {
    let most: SharedDomain | undefined
    for (const [name, own] of Map.groupBy(replicas, (id) => this.#brokers.get(id)?.[level])) {
      if (typeof name === 'string' && own.length > (most?.replicas.length ?? 1))
        most = { level, name, replicas: own }
    }
    return most
  }

  #spreadFurther(): void {
    const rated = Array.from(this.#free, (id) => ({
      id,
      crowding: this.crowding([...this.#bestSpread, id]),
    }))
    const { id, crowding } = rated.reduce((best, next) =>
      next.crowding < best.crowding ? next : best,
    )
    this.#free.delete(id)
    this.#bestSpread.push(id)
    this.#leastCrowding.push(crowding)
  }
}

/**
 * Names the machine of each broker by the hosts that it advertises. A host that all brokers have,
 * such as that of a load balancer, only counts if a broker has no other.
 */
export function machinesByHost(
  hostsById: ReadonlyMap<number, readonly string[]>,
): Map<number, string> {
  const normalize = (host: string): string =>
    /^(localhost|127\.0\.0\.1|::1)$/i.test(host) ? 'localhost' : host.toLowerCase()
  const brokers = Array.from(hostsById, ([id, hosts]) => ({
    id,
    hosts: [...new Set(hosts.map(normalize))].sort(),
  }))
  const uses = Map.groupBy(
    brokers.flatMap(({ hosts }) => hosts),
    (host) => host,
  )
  const countOf = (host: string): number => uses.get(host)?.length ?? 0
  return new Map(
    brokers.map(({ id, hosts }) => {
      const own = hosts.filter((host) => countOf(host) < brokers.length)
      return [id, own.find((host) => countOf(host) > 1) ?? own[0] ?? hosts[0] ?? `of broker ${id}`]
    }),
  )
}
