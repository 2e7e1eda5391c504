import { Rejection } from '@samsa/protocol'
import type { StreamsGroupTopologyValue } from '@samsa/protocol'
import { sameData } from './streams-member.ts'
import { bySubtopology } from './tasks.ts'

/** What the coordinator knows of an application: its subtopologies and their topics. */
export type Topology = StreamsGroupTopologyValue
export type Subtopology = Topology['subtopologies'][number]
/** `partitions` and `replicationFactor` are 0 if the application leaves them open. */
export type InternalTopic = Subtopology['stateChangelogTopics'][number]

/** Kafka has no limit. Ours bounds the work of one heartbeat. */
const MAX_SUBTOPOLOGIES = 1000

export function inputsOf({ sourceTopics, repartitionSourceTopics }: Subtopology): string[] {
  return [...sourceTopics, ...repartitionSourceTopics.map(({ name }) => name)]
}

export function internalTopicsOf({ subtopologies }: Topology): InternalTopic[] {
  return subtopologies.flatMap((subtopology) => [
    ...subtopology.repartitionSourceTopics,
    ...subtopology.stateChangelogTopics,
  ])
}

/** The topics that must exist before tasks are assigned. */
export function collectRequiredTopics(topology: Topology): Set<string> {
  return new Set([
    ...topology.subtopologies.flatMap((subtopology) => subtopology.sourceTopics),
    ...internalTopicsOf(topology).map(({ name }) => name),
  ])
}

export function sameTopology(a: Topology, b: Topology): boolean {
  return a.epoch === b.epoch && sameData(inFixedOrder(a), inFixedOrder(b))
}

/** Instances of one application can list the topics of a join in different orders (KAFKA-21302). */
function inFixedOrder({ subtopologies }: Topology): unknown[] {
  return subtopologies.toSorted(bySubtopology).map((subtopology) => ({
    ...subtopology,
    copartitionGroups: subtopology.copartitionGroups
      .map(({ sourceTopics, sourceTopicRegex, repartitionSourceTopics }) =>
        [sourceTopics, sourceTopicRegex, repartitionSourceTopics]
          .map((indexes) => indexes.toSorted((a, b) => a - b).join())
          .join('/'),
      )
      .sort(),
  }))
}

/** The checks of a topology that do not depend on the topics that exist. */
export function topologyProblem({ epoch, subtopologies }: Topology): Rejection | undefined {
  if (epoch < 0) return invalidTopology(`The topology epoch is ${epoch}, but must not be negative.`)
  if (subtopologies.length > MAX_SUBTOPOLOGIES)
    return invalidTopology(`The topology has more than ${MAX_SUBTOPOLOGIES} subtopologies.`)
  const ids = new Set<string>()
  for (const {
    subtopologyId: id,
    stateChangelogTopics,
    sourceTopics,
    repartitionSourceTopics,
    copartitionGroups,
  } of subtopologies) {
    if (ids.has(id)) return invalidTopology(`Subtopology ${id} is listed twice.`)
    ids.add(id)
    const sized = stateChangelogTopics.find(({ partitions }) => partitions !== 0)
    if (sized !== undefined) {
      return invalidTopology(
        `Changelog topic ${sized.name} must have an undefined partition count, but it is set to ${sized.partitions}.`,
      )
    }
    const negative = repartitionSourceTopics.find(({ partitions }) => partitions < 0)
    if (negative !== undefined)
      return invalidTopology(`Repartition topic ${negative.name} has a negative partition count.`)
    const areKnown = copartitionGroups.every(
      (group) =>
        group.sourceTopics.every((at) => at in sourceTopics) &&
        group.repartitionSourceTopics.every((at) => at in repartitionSourceTopics),
    )
    if (!areKnown)
      return invalidTopology(
        `A copartition group of subtopology ${id} refers to a topic that is not among its sources.`,
      )
  }
  return undefined
}

export function invalidTopology(message: string): Rejection {
  return new Rejection('STREAMS_INVALID_TOPOLOGY', message)
}
