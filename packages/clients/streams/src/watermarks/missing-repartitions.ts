// A stage can only feed itself if the results of one node take two ways, of which one has a
// repartition. Another repartition, at the end of the other way, divides the stage (ADR 0081).
import { Serdes } from '../serdes/serdes.ts'
import type { SourceNode, Subtopology, TopologyNode } from '../topology/plan.ts'
import { has, PlanGraph, storesOf } from './plan-graph.ts'
import { Stages } from './stages.ts'

/** The input that the node `to` gets from the node `from`, by their names. */
export interface Edge {
  readonly from: string
  readonly to: string
}

/**
 * The inputs that need a repartition so that no stage feeds itself. None of them can be left out.
 * Empty if no stage does, or if repartitions cannot help.
 */
export function missingRepartitions(planned: readonly Subtopology[]): Edge[] {
  const subtopologies = planned.map(withLookupsAsChildren)
  const suffice = (edges: readonly Edge[]): boolean => {
    const changed = subtopologies.map((subtopology) => edges.reduce(withRepartition, subtopology))
    return new Stages(new PlanGraph(changed), changed).unordered.length === 0
  }
  let edges = candidates(subtopologies)
  if (!suffice(edges)) return []
  for (const edge of edges) {
    const others = edges.filter((other) => other !== edge)
    if (suffice(others)) edges = others
  }
  return edges
}

/** What the application must change, as the second part of a warning. */
export function describeRemedy(subtopologies: readonly Subtopology[]): string {
  const inputs = missingRepartitions(subtopologies).map(
    ({ from, to }) => `the input that ${to} gets from ${from}`,
  )
  if (inputs.length === 0)
    return 'The processors before and after that topic must not share a window store or a table'
  return (
    `Repartition ${inputs.join(', and ')}. ` +
    'For a stream, call repartition({ keepsNullKeys: true }). ' +
    'For a table, call toStream().repartition().toTable() with the same historyRetentionMs, ' +
    'and set caching: false on the stores before it'
  )
}

/** The ends of all ways that fork within the stages that feed themselves. */
function candidates(subtopologies: readonly Subtopology[]): Edge[] {
  const graph = new PlanGraph(subtopologies)
  const stages = new Stages(graph, subtopologies)
  const sources = stages.unordered.flatMap((source) => stages.partnersOf(source))
  const nodes = [...new Set(sources.flatMap((source) => graph.pathOf(source)))]
  const children = nodes.flatMap((node) => graph.childrenOf(node))
  const endOf = (from: TopologyNode, to: TopologyNode): Edge => {
    const [next, ...others] = graph.childrenOf(to)
    const hasOneInput = children.filter((child) => child === to).length === 1
    const passesOn = hasOneInput && others.length === 0 && storesOf(to).length === 0
    return passesOn && next !== undefined ? endOf(to, next) : { from: from.name, to: to.name }
  }
  return nodes.flatMap((from) => {
    const ways = graph.childrenOf(from)
    return ways.length > 1 ? ways.map((to) => endOf(from, to)) : []
  })
}

/** A lookup reads the stores behind its table. Which those are changes with each repartition. */
function withLookupsAsChildren(subtopology: Subtopology): Subtopology {
  const lookupsOf = (table: string): string[] =>
    subtopology.nodes
      .filter((node) => node.kind === 'processor' && node.create.table === table)
      .map(({ name }) => name)
  const nodes = subtopology.nodes.map((node) => {
    if (node.kind !== 'processor') return node
    const children = [...node.children, ...lookupsOf(node.name)]
    return { ...node, children, stores: has('lookup')(node) ? [`${node.name} table`] : node.stores }
  })
  return { ...subtopology, nodes }
}

/** Only for the analysis: the new nodes cannot run, and the sub-topology is not divided. */
function withRepartition(subtopology: Subtopology, { from, to }: Edge): Subtopology {
  if (!subtopology.nodes.some(({ name }) => name === to)) return subtopology
  const topic = `${from} > ${to}`
  const common = { key: Serdes.bytes, value: Serdes.bytes, isInternal: true }
  const sink = { ...common, kind: 'sink', name: topic, topic, partitioner: undefined } as const
  const source: SourceNode = {
    ...common,
    kind: 'source',
    name: `${topic} source`,
    children: [to],
    topics: [topic],
    timestampExtractor: undefined,
    offsetReset: undefined,
  }
  const nodes = subtopology.nodes.map((node) =>
    node.name === from && node.kind !== 'sink'
      ? { ...node, children: [...node.children.filter((name) => name !== to), sink.name] }
      : node,
  )
  return { ...subtopology, nodes: [source, ...nodes, sink] }
}
