import { present } from '@samsa/stdx'

import type { StreamsValues } from '../config/streams-config.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import type { SourceNode, Subtopology, Timing, TopologyNode } from '../topology/plan.ts'
import type { TopologyPlan } from '../topology/plan.ts'

/**
 * How a task that merges treats a source. It cannot wait for `feedback`, which comes from its own
 * sub-topology, unless the sources that cause the feedback run `ahead` of the merge.
 */
export type SourceRole = 'merged' | 'feedback' | 'ahead'

const TIMED_STORES = ['window', 'session', 'versioned', 'buffer']

/** Which sources of a plan feed which repartition topics, and where their order matters. */
export class Flow {
  /**
   * The window stores and buffers that can get results which an outer join or a window has held back. These may
   * be of any age, so only watermarks move the time of such a store and of its operators.
   */
  readonly delayedStores: ReadonlySet<string>
  readonly #plan: TopologyPlan
  readonly #mergesAll: boolean
  readonly #homes = new Map<SourceNode, Subtopology>()
  /** The nodes that the records of a source pass within its task. */
  readonly #paths = new Map<SourceNode, TopologyNode[]>()
  /** By repartition topic. */
  readonly #readers = new Map<unknown, SourceNode>()

  constructor(
    plan: TopologyPlan,
    {
      watermarks,
      watermarkDelayedTopics,
    }: Pick<StreamsValues, 'watermarks' | 'watermarkDelayedTopics'>,
  ) {
    this.#plan = plan
    this.#mergesAll = watermarks === 'all'
    for (const subtopology of plan.subtopologies)
      for (const source of sourcesOf(subtopology)) {
        this.#homes.set(source, subtopology)
        this.#paths.set(source, pathFrom(source, subtopology))
        if (source.isInternal === true && !(source.topics instanceof RegExp))
          for (const topic of source.topics) this.#readers.set(topic, source)
      }
    this.delayedStores = new Set(this.#mergesAll ? this.#findDelayed(watermarkDelayedTopics) : [])
  }

  /** Whether the tasks of a sub-topology merge their inputs by time. */
  merges(subtopology: Subtopology): boolean {
    const sources = sourcesOf(subtopology)
    if (this.#mergesAll) return true
    const readsRepartition = sources.some((source) => source.isInternal === true)
    return (
      (readsRepartition && dependsOnTime(subtopology)) ||
      this.#downstream(subtopology.nodes).some(dependsOnTime)
    )
  }

  /** Whether the watermark of a sub-topology closes windows, there or later. */
  closesWindows(subtopology: Subtopology): boolean {
    const affected = [subtopology, ...this.#downstream(subtopology.nodes)]
    const closes = (node: TopologyNode): boolean =>
      has('closing')(node) || storesOf(node).some((store) => this.delayedStores.has(store))
    return this.#mergesAll && affected.some(({ nodes }) => nodes.some(closes))
  }

  /** Whether a later task that merges depends on the commits of this sub-topology. */
  isAwaited({ nodes }: Subtopology): boolean {
    return this.#downstream(nodes).some((later) => this.merges(later))
  }

  get stampedTopics(): Set<string> {
    return new Set(
      this.#plan.repartitionTopics.keys().filter((topic) => {
        const reader = this.#readers.get(topic)
        return reader && this.merges(this.#homeOf(reader)) && !this.isFeedback(reader)
      }),
    )
  }

  /** The repartition topics that the records of a source reach directly. */
  topicsFedBy(source: SourceNode): string[] {
    return this.#pathOf(source).flatMap((node) =>
      node.kind === 'sink' && node.isInternal === true ? [String(node.topic)] : [],
    )
  }

  feedsOutput(source: SourceNode): boolean {
    return this.#pathOf(source).some((node) => node.kind === 'sink' && node.isInternal !== true)
  }

  /** False for an aggregate without windows, which gains little from a long wait. */
  waitsForSlowProducers(source: SourceNode): boolean {
    const home = this.#homeOf(source)
    return home.stores.length === 0 || [home, ...this.#downstream(home.nodes)].some(dependsOnTime)
  }

  /** Whether the records of a source are joined with a table. */
  looksUp(source: SourceNode): boolean {
    return this.#pathOf(source).some(has('lookup'))
  }

  /**
   * Whether the records of a source reach a window or a buffer, in their task or a later one. False
   * for a table that is only looked up. Its last change may be long ago.
   */
  movesTime(source: SourceNode): boolean {
    const timed = this.#plan.subtopologies.flatMap(timedStores)
    return this.#after([source])
      .filter((node) => !has('history')(node))
      .flatMap(storesOf)
      .some((store) => timed.includes(store))
  }

  /** The names of the sinks whose records move the time of later tasks. */
  sinksToWindows({ nodes }: Subtopology): string[] {
    return nodes
      .filter((node) => this.#readersOf([node]).some((reader) => this.movesTime(reader)))
      .map(({ name }) => name)
  }

  isOnCycle(source: SourceNode): boolean {
    const later = this.#downstream(this.#homeOf(source).nodes)
    return later.some(({ nodes }) => this.#readersOf(nodes).includes(source))
  }

  /**
   * A stream that is joined with the result of a foreign-key join must wait for the responses. The
   * left table may then run ahead, provided that nothing else depends on its time.
   */
  roleOf(source: SourceNode): SourceRole {
    const home = this.#homeOf(source)
    const causes = sourcesOf(home).filter((candidate) =>
      this.#downstream(this.#pathOf(candidate)).includes(home),
    )
    const lookedUp = home.nodes.filter(has('lookup')).flatMap(storesOf)
    const timed = new Set([...lookedUp, ...timedStores(home)])
    const touched = causes.flatMap((cause) => this.#pathOf(cause)).flatMap(storesOf)
    const canRunAhead =
      timed.size > 0 &&
      !touched.some((store) => timed.has(store)) &&
      !this.#sharesLane(causes, home)
    if (canRunAhead) return causes.includes(source) ? 'ahead' : 'merged'
    return this.isOnCycle(source) ? 'feedback' : 'merged'
  }

  /** Whether a source is fed by one that it is merged with. Those that run ahead have their own merge. */
  isFeedback(source: SourceNode): boolean {
    return this.roleOf(source) !== 'merged' && this.isOnCycle(source)
  }

  /** The repartition topics whose order matters to a sub-topology that cannot wait for them. */
  unorderedTopics(subtopology: Subtopology): string[] {
    const isAffected = (source: SourceNode): boolean =>
      dependsOnTime(subtopology) && this.roleOf(source) === 'feedback'
    return sourcesOf(subtopology)
      .filter(isAffected)
      .map(({ topics }) => String(topics))
  }

  /**
   * Whether these sources and the others of their task write to one topic whose order matters. Its
   * reader takes the records of a task in the order of their writing.
   */
  #sharesLane(sources: readonly SourceNode[], home: Subtopology): boolean {
    const readersAfter = (source: SourceNode): SourceNode[] => this.#readersOf(this.#pathOf(source))
    const ofOthers = sourcesOf(home)
      .filter((source) => !sources.includes(source))
      .flatMap(readersAfter)
    return sources
      .flatMap(readersAfter)
      .filter((reader) => ofOthers.includes(reader))
      .map((reader) => this.#homeOf(reader))
      .some((later) => [later, ...this.#downstream(later.nodes)].some(dependsOnTime))
  }

  #findDelayed(topics: readonly string[]): string[] {
    const { subtopologies } = this.#plan
    const nodes = subtopologies.flatMap((subtopology) => subtopology.nodes)
    const builders = subtopologies.flatMap(({ stores }) => stores.map(({ builder }) => builder))
    const ofKinds = (node: TopologyNode, ...kinds: string[]): string[] =>
      builders.flatMap(({ name, kind }) =>
        kinds.includes(kind) && storesOf(node).includes(name) ? name : [],
      )
    const windowStores = (node: TopologyNode): string[] => ofKinds(node, 'window', 'session')
    const holdsResults = (node: TopologyNode): boolean =>
      node.kind === 'source' ? topics.some((topic) => reads(node, topic)) : has('closing')(node)
    // No watermark passes a cycle, `suppress` or the buffer of a join with a table.
    const buffers = nodes.filter(
      (node) => ofKinds(node, 'buffer').length > 0 && windowStores(node).length === 0,
    )
    const cycles = subtopologies.filter((part) => this.unorderedTopics(part).length > 0)
    const unreached = this.#after([...buffers, ...cycles.flatMap(sourcesOf)]).flatMap(storesOf)
    return this.#after(nodes.filter(holdsResults))
      .flatMap((node) => ofKinds(node, 'window', 'session', 'buffer'))
      .filter((store) => !unreached.includes(store))
  }

  /** The nodes that get the results of these, also through repartition topics. */
  #after(origins: readonly TopologyNode[]): TopologyNode[] {
    const nodes = this.#plan.subtopologies.flatMap((subtopology) => subtopology.nodes)
    const next = (node: TopologyNode): TopologyNode[] =>
      node.kind === 'sink'
        ? this.#readersOf([node])
        : nodes.filter(({ name }) => node.children.includes(name))
    const found = new Set(origins.flatMap(next))
    for (const node of found) for (const later of next(node)) found.add(later)
    return [...found]
  }

  /** The sub-topologies that get records from these nodes, directly or through others. */
  #downstream(nodes: readonly TopologyNode[]): Subtopology[] {
    const found = new Set(this.#readersOf(nodes).map((reader) => this.#homeOf(reader)))
    for (const subtopology of found)
      for (const reader of this.#readersOf(subtopology.nodes)) found.add(this.#homeOf(reader))
    return [...found]
  }

  #readersOf(nodes: readonly TopologyNode[]): SourceNode[] {
    return nodes.flatMap((node) => (node.kind === 'sink' && this.#readers.get(node.topic)) || [])
  }

  #homeOf(source: SourceNode): Subtopology {
    return present(this.#homes.get(source), source.name)
  }

  #pathOf(source: SourceNode): TopologyNode[] {
    return present(this.#paths.get(source), source.name)
  }
}

function pathFrom(source: SourceNode, { nodes }: Subtopology): TopologyNode[] {
  const names = new Set([source.name])
  for (const node of nodes)
    if (names.has(node.name) && node.kind !== 'sink')
      for (const child of node.children) names.add(child)
  return nodes.filter(({ name }) => names.has(name))
}

function has(timing: Timing): (node: TopologyNode) => boolean {
  return (node) => node.kind === 'processor' && node.create.timing === timing
}

function storesOf(node: TopologyNode): readonly string[] {
  return node.kind === 'processor' ? node.stores : []
}

function timedStores({ stores }: Subtopology): string[] {
  return stores.flatMap(({ builder }) => (TIMED_STORES.includes(builder.kind) ? builder.name : []))
}

function dependsOnTime(subtopology: Subtopology): boolean {
  return timedStores(subtopology).length > 0 || subtopology.nodes.some(has('lookup'))
}
