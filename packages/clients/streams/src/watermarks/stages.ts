// A sub-topology can feed itself, as with a foreign-key join, or a stream that is used both before
// and after a repartition. In one merge its first inputs would wait for their own results. So its
// sources are divided into stages, each with its own merge and its own watermark (ADR 0081).
import { sourcesOf } from '../task/source-topics.ts'
import type { SourceNode, Subtopology, TopologyNode } from '../topology/plan.ts'
import { has, reachable, storesOf, timedStores } from './plan-graph.ts'
import type { PlanGraph } from './plan-graph.ts'

/** Sources of one sub-topology that wait for each other. Without a cycle, these are all. */
export interface Stage {
  readonly sources: readonly SourceNode[]
  /** The names of the nodes that its records pass. */
  readonly nodes: ReadonlySet<string>
  /** The names of its sinks whose records move the time of later stages. */
  readonly sinksToWindows: readonly string[]
}

export class Stages {
  /** The sources on a cycle that no merge waits for. */
  readonly feedback: readonly SourceNode[]
  /** Those of them whose order matters, so that results depend on timing. */
  readonly unordered: readonly SourceNode[]
  readonly #graph: PlanGraph
  /** The stores whose use depends on the order of records: by their time, or by a lookup. */
  readonly #orderedStores: ReadonlySet<string>
  readonly #stages: ReadonlyMap<number, readonly Stage[]>

  constructor(graph: PlanGraph, subtopologies: readonly Subtopology[]) {
    const lookedUp = graph.nodes.filter(has('lookup')).flatMap(storesOf)
    this.#graph = graph
    this.#orderedStores = new Set([...subtopologies.flatMap(timedStores), ...lookedUp])
    const onCycle = graph.sources.filter((source) => graph.isOnCycle(source))
    const needed = onCycle.filter((source) => this.#needsOrder(source))
    const partners = new Map(needed.map((source) => [source, this.partnersOf(source)]))
    // A source that lags holds back its partners, and the topics that any of them writes.
    const heldBack = (source: SourceNode): SourceNode[] =>
      graph.readersOf((partners.get(source) ?? [source]).flatMap((held) => graph.pathOf(held)))
    this.unordered = needed.filter((source) =>
      reachable(heldBack(source), heldBack).includes(source),
    )
    for (const source of this.unordered) partners.delete(source)
    this.feedback = onCycle.filter((source) => !partners.has(source))
    const laterStages = [...partners.values()]
    this.#stages = new Map(subtopologies.map((part) => [part.id, this.#divide(part, laterStages)]))
  }

  /** By the id of a sub-topology. */
  of(subtopology: number): readonly Stage[] {
    return this.#stages.get(subtopology) ?? []
  }

  /** The sources that must be in one merge with this one, itself included. */
  partnersOf(source: SourceNode): SourceNode[] {
    const siblings = sourcesOf(this.#graph.homeOf(source))
    return reachable([source], (one) => siblings.filter((other) => this.#meet(one, other)))
  }

  /** All sources that are in no later stage share the first, which waits for nothing on a cycle. */
  #divide(subtopology: Subtopology, laterStages: readonly SourceNode[][]): Stage[] {
    const graph = this.#graph
    const groups = Map.groupBy(sourcesOf(subtopology), (source) =>
      laterStages.find((sources) => sources.includes(source)),
    )
    return Array.from(groups.values(), (sources) => {
      const nodes = sources.flatMap((source) => graph.pathOf(source))
      const sinksToWindows = nodes
        .filter((node) => graph.readersOf([node]).some((reader) => graph.movesTime(reader)))
        .map(({ name }) => name)
      return { sources, nodes: new Set(nodes.map(({ name }) => name)), sinksToWindows }
    })
  }

  #needsOrder(source: SourceNode): boolean {
    const graph = this.#graph
    return (
      this.#orderedStoresOf(graph.pathOf(source)).length > 0 ||
      graph.movesTime(source) ||
      graph.after([source]).some(has('lookup'))
    )
  }

  /** Whether the records of two sources meet at an ordered store, or on their way to one. */
  #meet(one: SourceNode, other: SourceNode): boolean {
    const graph = this.#graph
    const [path, otherPath] = [graph.pathOf(one), graph.pathOf(other)]
    const otherStores = this.#orderedStoresOf(otherPath)
    const common = path.filter((node) => otherPath.includes(node))
    return (
      this.#orderedStoresOf(path).some((store) => otherStores.includes(store)) ||
      this.#orderedStoresOf(graph.after(common)).length > 0
    )
  }

  #orderedStoresOf(nodes: readonly TopologyNode[]): string[] {
    return nodes
      .filter((node) => !has('latest')(node))
      .flatMap(storesOf)
      .filter((store) => this.#orderedStores.has(store))
  }
}
