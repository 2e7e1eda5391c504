import { present } from '@samsa/stdx'

import { sourcesOf } from '../task/source-topics.ts'
import type { SourceNode, Subtopology, Timing, TopologyNode } from '../topology/plan.ts'

const TIMED_STORES = ['window', 'session', 'versioned', 'buffer']

/** The ways that records take through a plan, within tasks and through repartition topics. */
export class PlanGraph {
  readonly nodes: readonly TopologyNode[]
  readonly sources: readonly SourceNode[]
  readonly #byName: ReadonlyMap<string, TopologyNode>
  readonly #timedStores: readonly string[]
  readonly #homes = new Map<SourceNode, Subtopology>()
  readonly #paths = new Map<SourceNode, TopologyNode[]>()
  /** By repartition topic. */
  readonly #readers = new Map<unknown, SourceNode>()

  constructor(subtopologies: readonly Subtopology[]) {
    this.nodes = subtopologies.flatMap(({ nodes }) => nodes)
    this.sources = subtopologies.flatMap(sourcesOf)
    this.#byName = new Map(this.nodes.map((node) => [node.name, node]))
    this.#timedStores = subtopologies.flatMap(timedStores)
    for (const subtopology of subtopologies)
      for (const source of sourcesOf(subtopology)) {
        this.#homes.set(source, subtopology)
        this.#paths.set(source, this.#pathFrom(source, subtopology))
        if (source.isInternal === true && !(source.topics instanceof RegExp))
          for (const topic of source.topics) this.#readers.set(topic, source)
      }
  }

  homeOf(source: SourceNode): Subtopology {
    return present(this.#homes.get(source), source.name)
  }

  /** The nodes that the records of a source pass within its task. */
  pathOf(source: SourceNode): TopologyNode[] {
    return present(this.#paths.get(source), source.name)
  }

  childrenOf(node: TopologyNode): TopologyNode[] {
    return node.kind === 'sink' ? [] : node.children.flatMap((name) => this.#byName.get(name) ?? [])
  }

  readerOf(repartitionTopic: unknown): SourceNode | undefined {
    return this.#readers.get(repartitionTopic)
  }

  /** The sources of the repartition topics that these nodes write. */
  readersOf(nodes: readonly TopologyNode[]): SourceNode[] {
    return nodes.flatMap((node) => (node.kind === 'sink' && this.readerOf(node.topic)) || [])
  }

  /** The nodes that get the results of these, also through repartition topics. */
  after(origins: readonly TopologyNode[]): TopologyNode[] {
    const next = (node: TopologyNode): TopologyNode[] =>
      node.kind === 'sink' ? this.readersOf([node]) : this.childrenOf(node)
    return reachable(origins.flatMap(next), next)
  }

  /** The sub-topologies that get records from this one, directly or through others. */
  downstream(subtopology: Subtopology): Subtopology[] {
    const next = ({ nodes }: Subtopology): Subtopology[] =>
      this.readersOf(nodes).map((reader) => this.homeOf(reader))
    return reachable(next(subtopology), next)
  }

  /** Whether a source is fed by its own sub-topology, directly or through others. */
  isOnCycle(source: SourceNode): boolean {
    const later = this.downstream(this.homeOf(source))
    return later.some(({ nodes }) => this.readersOf(nodes).includes(source))
  }

  /**
   * Whether the records of a source reach a window or a buffer, in their task or a later one. False
   * for a table that is only looked up. Its last change may be long ago.
   */
  movesTime(source: SourceNode): boolean {
    return this.after([source])
      .filter((node) => !has('history')(node) && !has('latest')(node))
      .flatMap(storesOf)
      .some((store) => this.#timedStores.includes(store))
  }

  #pathFrom(source: SourceNode, { nodes }: Subtopology): TopologyNode[] {
    const reached = new Set(reachable<TopologyNode>([source], (node) => this.childrenOf(node)))
    return nodes.filter((node) => reached.has(node))
  }
}

/** These items, and all that repeated steps of `next` lead to. */
export function reachable<T>(first: readonly T[], next: (item: T) => readonly T[]): T[] {
  const found = new Set(first)
  for (const item of found) for (const later of next(item)) found.add(later)
  return [...found]
}

export function has(timing: Timing): (node: TopologyNode) => boolean {
  return (node) => node.kind === 'processor' && node.create.timing === timing
}

export function storesOf(node: TopologyNode): readonly string[] {
  return node.kind === 'processor' ? node.stores : []
}

export function timedStores({ stores }: Subtopology): string[] {
  return stores.flatMap(({ builder }) => (TIMED_STORES.includes(builder.kind) ? builder.name : []))
}
