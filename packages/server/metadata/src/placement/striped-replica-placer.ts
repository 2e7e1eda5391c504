import type { Random } from '@samsa/ports'
import { FailureDomains } from '@samsa/health'
import type { BrokerLocation } from '@samsa/health'

/** A broker that may get replicas. Fenced brokers get them only if there are not enough others. */
export interface UsableBroker extends BrokerLocation {
  readonly fenced: boolean
}

/** The brokers of one rack. Each partition starts with the next broker. */
class BrokerList {
  readonly #brokers: number[] = []
  #offset = 0
  #index = 0
  #epoch = 0

  add(id: number): void {
    this.#brokers.push(id)
  }

  begin(random: Random): void {
    if (this.#brokers.length === 0) return
    this.#brokers.sort((a, b) => a - b)
    this.#offset = random.below(this.#brokers.length)
  }

  shuffle(random: Random): void {
    shuffle(this.#brokers, random)
  }

  /** The next broker for the partition `epoch`; -1 if it already has all of them. */
  next(epoch: number): number {
    const count = this.#brokers.length
    if (count === 0) return -1
    if (this.#epoch !== epoch) {
      this.#epoch = epoch
      this.#index = 0
      this.#offset = (this.#offset + 1) % count
    }
    if (this.#index >= count) return -1
    return this.#brokers[(this.#index++ + this.#offset) % count] ?? -1
  }
}

interface Rack {
  readonly fenced: BrokerList
  readonly unfenced: BrokerList
}

/**
 * The racks of the cluster. `place` chooses the replicas of one partition: first an unfenced broker
 * as leader, then one from each following rack.
 */
class RackList {
  readonly #random: Random
  readonly #racks: Rack[]
  readonly #unfenced: number
  #epoch = 0
  #offset: number

  constructor(brokers: readonly UsableBroker[], random: Random) {
    this.#random = random
    const racks = new Map<string | null, Rack>()
    for (const broker of brokers) {
      const rack = racks.get(broker.rack) ?? {
        fenced: new BrokerList(),
        unfenced: new BrokerList(),
      }
      racks.set(broker.rack, rack)
      ;(broker.fenced ? rack.fenced : rack.unfenced).add(broker.id)
    }
    const ordered = [...racks].sort(([a], [b]) =>
      a === null ? -1 : b === null ? 1 : a < b ? -1 : 1,
    )
    this.#racks = ordered.map(([, rack]) => rack)
    this.#unfenced = brokers.filter((broker) => !broker.fenced).length
    for (const rack of this.#racks) {
      rack.fenced.begin(random)
      rack.unfenced.begin(random)
    }
    this.#offset = random.below(this.#racks.length)
  }

  place(replicationFactor: number): number[] {
    // After as many partitions as there are unfenced brokers the assignments would repeat, so the
    // brokers are shuffled.
    if (this.#epoch === this.#unfenced && this.#unfenced > 1) {
      shuffle(this.#racks, this.#random)
      for (const rack of this.#racks) {
        rack.fenced.shuffle(this.#random)
        rack.unfenced.shuffle(this.#random)
      }
      this.#epoch = 0
    }
    if (this.#offset === this.#racks.length) this.#offset = 0
    const replicas: number[] = []
    let first = this.#offset
    for (;;) {
      const leader = this.#racks[first]?.unfenced.next(this.#epoch) ?? -1
      if (leader >= 0) {
        replicas.push(leader)
        break
      }
      first = (first + 1) % this.#racks.length
    }
    let next = this.#offset
    while (replicas.length < replicationFactor) {
      // Skips the rack of the leader once.
      let replica = -1
      if (next === first) first = -1
      else {
        const rack = this.#racks[next]
        replica = rack?.unfenced.next(this.#epoch) ?? -1
        if (replica < 0) replica = rack?.fenced.next(this.#epoch) ?? -1
      }
      next = (next + 1) % this.#racks.length
      if (replica >= 0) replicas.push(replica)
    }
    this.#epoch++
    this.#offset++
    return replicas
  }
}

function shuffle(list: unknown[], random: Random): void {
  for (let i = list.length - 1; i > 0; i--) {
    const j = random.below(i + 1)
    ;[list[i], list[j]] = [list[j], list[i]]
  }
}

/**
 * Chooses replicas for `count` partitions (Kafka's StripedReplicaPlacer): replicas alternate
 * between racks, and each partition gets another leader. Returns a string with Kafka's error
 * message if this is not possible.
 */
export function placeReplicas(
  brokers: readonly UsableBroker[],
  count: number,
  replicationFactor: number,
  random: Random,
): number[][] | string {
  if (replicationFactor <= 0)
    return `Invalid replication factor ${replicationFactor}: the replication factor must be positive.`
  if (!brokers.some((broker) => !broker.fenced))
    return 'All brokers are currently fenced, or have all their log directories cordoned.'
  if (replicationFactor > brokers.length)
    return (
      `The target replication factor of ${replicationFactor} cannot be reached because only ${brokers.length} broker(s) are registered ` +
      'or some brokers have all their log directories cordoned.'
    )
  const racks = new RackList(brokers, random)
  const domains = new FailureDomains(
    brokers,
    brokers.map(({ id }) => id),
  )
  return Array.from({ length: count }, () =>
    separate(racks.place(replicationFactor), domains, brokers, random),
  )
}

/**
 * A machine with many cores runs several brokers, which Kafka's placement does not consider.
 * Replaces followers while that spreads the replicas better. As with racks, a fenced broker is
 * chosen if no other spreads them as well: its machine may only be restarting.
 */
function separate(
  placed: number[],
  domains: FailureDomains,
  brokers: readonly UsableBroker[],
  random: Random,
): number[] {
  let replicas = placed
  for (let at = replicas.length - 1; at > 0 && domains.excess(replicas) > 0; at--) {
    const present = replicas
    const crowdingWith = ({ id }: UsableBroker): number => domains.crowding(present.with(at, id))
    const choices = brokers.filter(({ id }) => !present.includes(id))
    const least = Math.min(...choices.map(crowdingWith))
    if (least >= domains.crowding(present)) continue
    const best = choices.filter((choice) => crowdingWith(choice) === least)
    const preferred = best.some(({ fenced }) => !fenced)
      ? best.filter(({ fenced }) => !fenced)
      : best
    const chosen = preferred[random.below(preferred.length)]
    if (chosen !== undefined) replicas = present.with(at, chosen.id)
  }
  return replicas
}
