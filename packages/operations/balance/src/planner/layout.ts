import { FailureDomains } from '@samsa/health'
import { present, sumOf } from '@samsa/stdx'
import { GOALS, HARD_GOALS } from './goals.ts'
import type { Goal } from './goals.ts'
import type { BrokerModel, ClusterModel, PartitionModel, PlannerOptions, Reason } from './model.ts'
import { computeScale, Tally } from './tally.ts'

/** A partition while the plan is made. */
export interface Draft {
  readonly index: number
  readonly model: PartitionModel
  readonly wanted: number
  /** By rank of the goal. */
  readonly tallies: Tally[]
  /** Indexes of brokers, the leader first. */
  replicas: readonly number[]
}

export interface Change {
  readonly draft: Draft
  readonly replicas: readonly number[]
}

/**
 * The replicas of a cluster with the tallies of all goals. A goal's rank is its place in the order
 * of importance, the hard goals first.
 */
export class Layout {
  readonly brokers: readonly BrokerModel[]
  /** The brokers that may get replicas. */
  readonly open: readonly number[]
  readonly drafts: readonly Draft[]
  /** By rank: each tally with its partitions. */
  readonly tallies: readonly ReadonlyMap<Tally, readonly Draft[]>[]
  readonly goals: readonly Goal[]
  /** The partitions that were changed, in the order of their first change. */
  readonly reasons = new Map<Draft, Reason[]>()
  /** It knows the brokers by their indexes. */
  readonly domains: FailureDomains
  readonly #held: Set<Draft>[]

  constructor({ brokers, partitions }: ClusterModel, options: PlannerOptions) {
    const known = new Set(brokers.map(({ id }) => id))
    const gone = [...new Set(partitions.flatMap(({ replicas }) => replicas))].filter(
      (id) => !known.has(id),
    )
    const all = [
      ...brokers,
      ...gone.map((id): BrokerModel => ({ id, rack: null, role: 'leaving' })),
    ].sort((a, b) => a.id - b.id)
    const indexes = new Map(all.map(({ id }, at) => [id, at]))
    this.brokers = all
    this.open = all.flatMap(({ role }, at) => (role === 'open' ? at : []))
    this.domains = new FailureDomains(
      all.map((broker, id) => ({ ...broker, id })),
      this.open,
    )
    this.#held = all.map(() => new Set())
    this.drafts = partitions.map((model, index) => ({
      index,
      model,
      wanted: model.replicaCount ?? model.replicas.length,
      tallies: [],
      replicas: [],
    }))
    const names = [...new Set([...HARD_GOALS, ...options.goals])]
    this.goals = names.map((name) => GOALS[name])
    const byTopic = Map.groupBy(this.drafts, ({ model }): string | undefined => model.topic)
    this.tallies = names.map((name, rank) => {
      const scale = computeScale(name, all, this.open, options)
      const groups =
        this.goals[rank]?.isPerTopic === true ? [...byTopic] : [[undefined, this.drafts] as const]
      return new Map(
        groups.map(([topic, drafts]) => {
          const total = sumOf(
            drafts,
            (draft) =>
              this.weight(rank, draft, true) + (draft.wanted - 1) * this.weight(rank, draft, false),
          )
          const tally = new Tally(
            scale,
            topic,
            total,
            sumOf(drafts, ({ wanted }) => wanted),
          )
          for (const draft of drafts) draft.tallies.push(tally)
          return [tally, drafts]
        }),
      )
    })
    for (const draft of this.drafts)
      this.#place(
        draft,
        draft.model.replicas.map((id) => present(indexes.get(id), 'each broker has an index')),
      )
  }

  idOf(broker: number): number {
    return present(this.brokers[broker], 'the broker exists').id
  }

  heldBy(broker: number): ReadonlySet<Draft> {
    return present(this.#held[broker], 'the broker exists')
  }

  weight(rank: number, { model }: Draft, isLeader: boolean): number {
    return Math.round(this.goals[rank]?.weight(model, isLeader) ?? 0)
  }

  breaksHardGoal(changes: readonly Change[]): boolean {
    return (
      changes.some(
        ({ draft, replicas }) =>
          replicas.length >= draft.replicas.length &&
          this.domains.excess(replicas) > this.domains.excess(draft.replicas),
      ) || HARD_GOALS.some((_, rank) => this.effect(rank, changes) > 0)
    )
  }

  /**
   * How the cost of a goal would change. For a hard goal it is Infinity if any broker would be
   * further over its limit.
   */
  effect(rank: number, changes: readonly Change[]): number {
    const shifts: { tally: Tally; broker: number; by: number }[] = []
    for (const { draft, replicas } of changes) {
      const tally = present(draft.tallies[rank], 'each goal has a tally')
      const [leading, following] = [this.weight(rank, draft, true), this.weight(rank, draft, false)]
      const weightIn = (list: readonly number[], broker: number): number =>
        list[0] === broker ? leading : list.includes(broker) ? following : 0
      const shift = (broker: number): void => {
        const by = weightIn(replicas, broker) - weightIn(draft.replicas, broker)
        if (by === 0) return
        const earlier = shifts.find(
          (candidate) => candidate.broker === broker && candidate.tally === tally,
        )
        if (earlier === undefined) shifts.push({ tally, broker, by })
        else earlier.by += by
      }
      for (const broker of draft.replicas) shift(broker)
      for (const broker of replicas) if (!draft.replicas.includes(broker)) shift(broker)
    }
    let sum = 0
    for (const { tally, broker, by } of shifts) {
      const load = tally.load[broker] ?? 0
      const growth = tally.cost(broker, load + by) - tally.cost(broker, load)
      sum += growth > 0 && tally.goal.isHard === true ? Infinity : growth
    }
    return sum
  }

  apply({ draft, replicas }: Change, reason: Reason): void {
    this.#place(draft, replicas)
    const reasons = this.reasons.get(draft) ?? []
    if (!reasons.some(({ goal }) => goal === reason.goal)) reasons.push(reason)
    this.reasons.set(draft, reasons)
  }

  #place(draft: Draft, replicas: readonly number[]): void {
    for (const broker of draft.replicas) this.#held[broker]?.delete(draft)
    for (const broker of replicas) this.#held[broker]?.add(draft)
    draft.tallies.forEach(({ load }, rank) => {
      const [leading, following] = [this.weight(rank, draft, true), this.weight(rank, draft, false)]
      draft.replicas.forEach(
        (broker, at) => (load[broker] = (load[broker] ?? 0) - (at === 0 ? leading : following)),
      )
      replicas.forEach(
        (broker, at) => (load[broker] = (load[broker] ?? 0) + (at === 0 ? leading : following)),
      )
    })
    draft.replicas = replicas
  }
}

/** The same replicas with another leader. */
export function ledBy(leader: number, replicas: readonly number[]): number[] {
  return [leader, ...replicas.filter((replica) => replica !== leader)]
}
