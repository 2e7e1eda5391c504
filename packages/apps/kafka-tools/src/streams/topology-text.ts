import type { StreamsGroupDescription } from '@samsa/client'

type Topology = NonNullable<StreamsGroupDescription['topologyDescription']>
type Node = Topology['subtopologies'][number]['nodes'][number]

const SOURCE = 1
const PROCESSOR = 2

/**
 * A topology as Kafka Streams describes its own: every node with what comes before and after it.
 */
export function topologyText({ subtopologies, globalStores }: Topology): string {
  // The description has no numbers for global stores. They are counted with the subtopologies.
  const free = Array.from(
    { length: subtopologies.length + globalStores.length },
    (_, id) => `${id}`,
  ).filter((id) => !subtopologies.some(({ subtopologyId }) => subtopologyId === id))
  const parts = [
    ...subtopologies.map(({ subtopologyId, nodes }) => subtopology(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, at) =>
      subtopology(`${free[at]} for global store (will not generate tasks)`, [source, processor]),
    ),
  ]
  return `Topologies:\n${parts.join('')}`
}

function subtopology(title: string, nodes: readonly Node[]): string {
  return `   Sub-topology: ${title}\n${nodes.map((node) => `    ${nodeText(node, nodes)}\n`).join('')}\n`
}

function nodeText(node: Node, all: readonly Node[]): string {
  const after = `\n      --> ${names(node.successors)}`
  const before = `\n      <-- ${names(all.filter(({ successors }) => successors.includes(node.name)).map(({ name }) => name))}`
  const sorted = (values: readonly string[]): string => `[${values.toSorted().join(', ')}]`
  if (node.nodeType === SOURCE)
    return `Source: ${node.name} (topics: ${sorted(node.sourceTopics)})${after}`
  if (node.nodeType === PROCESSOR)
    return `Processor: ${node.name} (stores: ${sorted(node.stores)})${after}${before}`
  return `Sink: ${node.name} (topic: ${node.sinkTopic})${before}`
}

const names = (values: readonly string[]): string =>
  values.length === 0 ? 'none' : values.toSorted().join(', ')
