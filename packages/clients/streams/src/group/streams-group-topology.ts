import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupTopologyDescriptionUpdateRequest,
} from '@samsa/protocol'

import { internalTopics } from '../assignment/internal-topics.ts'
import { inputTopics } from '../assignment/task-layout.ts'
import type { Application } from '../runtime/application.ts'
import { sourcesOf } from '../task/source-topics.ts'
import type { TopologyNode, TopologyPlan } from '../topology/plan.ts'

const NODE_TYPES = { source: 1, processor: 2, sink: 3 }

/**
 * What the broker needs to derive the tasks and to create the internal topics (KIP-1071). All
 * members must send the same, so everything is sorted.
 */
export function groupTopology({
  plan,
  config,
}: Application): StreamsGroupHeartbeatRequest['topology'] {
  const internal = internalTopics(plan, config)
  const isRepartition = (topic: unknown): topic is string =>
    typeof topic === 'string' && plan.repartitionTopics.has(topic)
  const describeTopic = (name: string) => ({
    name,
    partitions: plan.repartitionTopics.get(name) ?? 0,
    replicationFactor: config.replicationFactor,
    topicConfigs: keyValues(internal.get(name) ?? {}),
  })
  const subtopologies = plan.subtopologies.map((subtopology) => {
    const inputs = inputTopics(subtopology).sort()
    const [sources, repartitions] = [
      inputs.filter((topic) => !plan.repartitionTopics.has(topic)),
      inputs.filter(isRepartition),
    ]
    const indexes = (topics: readonly string[], group: readonly unknown[]): number[] =>
      topics.flatMap((topic, index) => (group.includes(topic) ? [index] : []))
    return {
      subtopologyId: String(subtopology.id),
      sourceTopics: sources,
      sourceTopicRegex: sourcesOf(subtopology).flatMap(({ topics }) =>
        topics instanceof RegExp ? [topics.source] : [],
      ),
      stateChangelogTopics: subtopology.stores
        .flatMap((store) => (store.isSourceChangelog ? [] : (store.changelogTopic ?? [])))
        .sort()
        .map(describeTopic),
      repartitionSinkTopics: [
        ...new Set(
          subtopology.nodes.map((node) => (node.kind === 'sink' ? node.topic : undefined)),
        ),
      ]
        .filter(isRepartition)
        .sort(),
      repartitionSourceTopics: repartitions.map(describeTopic),
      copartitionGroups: plan.copartitionGroups
        .filter((group) => inputs.some((topic) => group.includes(topic)))
        .map((group) => ({
          sourceTopics: indexes(sources, group),
          sourceTopicRegex: [],
          repartitionSourceTopics: indexes(repartitions, group),
        })),
    }
  })
  return {
    epoch: 0,
    subtopologies: subtopologies.sort((a, b) => (a.subtopologyId < b.subtopologyId ? -1 : 1)),
  }
}

export function keyValues(
  values: Readonly<Record<string, string>>,
): { key: string; value: string }[] {
  return Object.keys(values)
    .sort()
    .map((key) => ({ key, value: values[key] ?? '' }))
}

/** The nodes of the topology, for `kafka-streams-groups --describe --topology` (KIP-1331). */
export function groupDescription(
  plan: TopologyPlan,
): StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription'] {
  const describe = (node: TopologyNode) => ({
    name: node.name,
    nodeType: NODE_TYPES[node.kind],
    sourceTopics:
      node.kind === 'source' && !(node.topics instanceof RegExp) ? [...node.topics] : [],
    sinkTopic: node.kind === 'sink' && typeof node.topic === 'string' ? node.topic : null,
    stores: node.kind === 'processor' ? [...node.stores] : [],
    successors: node.kind === 'sink' ? [] : [...node.children],
  })
  return {
    subtopologies: plan.subtopologies.map(({ id, nodes }) => ({
      subtopologyId: String(id),
      nodes: nodes.map(describe),
    })),
    globalStores: plan.globalStores.map(({ source, processor }) => ({
      source: describe(source),
      processor: describe(processor),
    })),
  }
}
