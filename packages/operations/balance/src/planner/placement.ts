// The hard goals that concern one partition: its number of replicas, leaving brokers, racks and
// machines.
import { counted } from '@samsa/stdx'
import { ledBy } from './layout.ts'
import type { Draft, Layout } from './layout.ts'
import type { Reason } from './model.ts'

/** Takes one step for the partition. Returns false if it needs none, or if no broker has room. */
export function placeReplica(layout: Layout, draft: Draft, fixesRacks: boolean): boolean {
  const { replicas, wanted } = draft
  const count: Reason = {
    goal: 'replica-count',
    text: `it must have ${counted(wanted, 'replica')}`,
  }
  const leaving = replicas.findIndex((broker) => layout.brokers[broker]?.role === 'leaving')
  const free = (): number[] => layout.open.filter((broker) => !replicas.includes(broker))
  const replacing = (at: number): number[][] =>
    free().flatMap((to) =>
      at === 0 ? withEachLeader(replicas.with(0, to)) : [replicas.with(at, to)],
    )
  if (replicas.length > wanted) {
    const without = (at: number): number[] => replicas.toSpliced(at, 1)
    const choices =
      leaving >= 0 ? withEachLeader(without(leaving)) : replicas.map((_, at) => without(at))
    return choose(layout, draft, choices, count)
  }
  if (leaving >= 0) {
    const text = `broker ${layout.idOf(replicas[leaving] ?? 0)} is leaving`
    return choose(layout, draft, replacing(leaving), { goal: 'leaving', text })
  }
  if (replicas.length < wanted)
    return choose(
      layout,
      draft,
      free().map((to) => [...replicas, to]),
      count,
    )
  const { domains } = layout
  const shared = fixesRacks ? domains.avoidablyShared(replicas) : undefined
  if (shared === undefined) return false
  const where = shared.level === 'rack' ? 'in rack' : 'on machine'
  const text = `${shared.replicas.length} of its replicas are ${where} ${shared.name}`
  const better = replicas
    .flatMap((_, at) => replacing(at))
    .filter((option) => domains.excess(option) < domains.excess(replicas))
  return choose(layout, draft, better, { goal: 'racks', text })
}

/** What the partition still lacks. */
export function placementProblem(layout: Layout, { replicas, wanted }: Draft): Reason | undefined {
  const leaving = replicas.find((broker) => layout.brokers[broker]?.role === 'leaving')
  if (leaving !== undefined)
    return {
      goal: 'leaving',
      text: `no other broker can take the replicas of broker ${layout.idOf(leaving)}`,
    }
  if (replicas.length !== wanted)
    return { goal: 'replica-count', text: `the brokers cannot hold ${counted(wanted, 'replica')}` }
  const shared = layout.domains.avoidablyShared(replicas)
  if (shared === undefined) return undefined
  const where = shared.level === 'rack' ? 'in another rack' : 'on another machine'
  return { goal: 'racks', text: `no broker ${where} has room for the replicas` }
}

function withEachLeader(replicas: readonly number[]): number[][] {
  return replicas.map((leader) => ledBy(leader, replicas))
}

/**
 * Applies the choice with the best spread over racks and machines, and then with the least
 * burdened brokers, that breaks no hard goal.
 */
function choose(
  layout: Layout,
  draft: Draft,
  choices: readonly (readonly number[])[],
  reason: Reason,
): boolean {
  const burdens = new Map<number, number>()
  const computeBurden = (broker: number, at: number): number => {
    const key = 2 * broker + Number(at === 0)
    const burden =
      burdens.get(key) ??
      draft.tallies.reduce(
        (sum, tally, rank) => sum + tally.burden(broker, layout.weight(rank, draft, at === 0)),
        0,
      )
    burdens.set(key, burden)
    return burden
  }
  const rated = choices.map((replicas) => {
    const staying = replicas.filter((broker) => layout.brokers[broker]?.role !== 'leaving')
    // A closed broker may be down, so it should not lead.
    const isLed = layout.brokers[replicas[0] ?? 0]?.role === 'open'
    const flaws = 2 * layout.domains.crowding(staying) + (isLed ? 0 : 1)
    return {
      replicas,
      flaws,
      burden: replicas.reduce((sum, broker, at) => sum + computeBurden(broker, at), 0),
    }
  })
  rated.sort((a, b) => a.flaws - b.flaws || a.burden - b.burden)
  const best = rated.find(({ replicas }) => !layout.breaksHardGoal([{ draft, replicas }]))
  if (best !== undefined) layout.apply({ draft, replicas: best.replicas }, reason)
  return best !== undefined
}
