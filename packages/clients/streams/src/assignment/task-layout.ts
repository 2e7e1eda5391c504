import type { TopicPartition } from '@samsa/client'

import { TopologyError } from '../errors.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import { taskId } from '../task/task-id.ts'
import type { TaskId } from '../task/task-id.ts'
import type { Subtopology, TopologyPlan } from '../topology/plan.ts'
import { MissingSourceTopicError } from './assignment-errors.ts'

export interface PlannedTask {
  readonly id: TaskId
  readonly subtopology: number
  readonly inputs: readonly TopicPartition[]
  readonly changelogs: readonly (TopicPartition & { readonly isSource: boolean })[]
}

export interface TaskLayout {
  readonly tasks: readonly PlannedTask[]
  /** The number of partitions of every source, repartition and changelog topic. */
  readonly partitions: ReadonlyMap<string, number>
}

/**
 * The topics that the sources of a sub-topology name, and those of `candidates` that match their
 * patterns.
 */
export function inputTopics(
  subtopology: Subtopology,
  candidates: readonly string[] = [],
): string[] {
  return sourcesOf(subtopology).flatMap((source) =>
    source.topics instanceof RegExp
      ? candidates.filter((topic) => reads(source, topic))
      : source.topics,
  )
}

/**
 * Derives the tasks and the sizes of the internal topics from the partition counts of the existing
 * topics. Throws a MissingSourceTopicError, or a TopologyError if joined topics are not
 * co-partitioned or two patterns match one topic.
 */
export function layOut(plan: TopologyPlan, existing: ReadonlyMap<string, number>): TaskLayout {
  const partitions = new Map([...existing].filter(([topic]) => !plan.repartitionTopics.has(topic)))
  const ownChangelogs = plan.subtopologies
    .flatMap(({ stores }) => stores)
    .flatMap((store) => (store.isSourceChangelog ? [] : store.changelogTopic))
  const candidates = [...partitions.keys()].filter((topic) => !ownChangelogs.includes(topic))
  const inputs = new Map(
    plan.subtopologies.map((subtopology) => [subtopology, inputTopics(subtopology, candidates)]),
  )
  checkOneSourceEach(plan, candidates)
  const missing = [...inputs.values()]
    .flat()
    .filter((topic) => !partitions.has(topic) && !plan.repartitionTopics.has(topic))
  if (missing.length > 0) throw new MissingSourceTopicError(missing)
  sizeRepartitionTopics(plan, inputs, partitions)
  const matching = (topics: string | RegExp): string | string[] =>
    topics instanceof RegExp ? candidates.filter((topic) => reads({ topics }, topic)) : topics
  for (const group of plan.copartitionGroups) copartition(group.flatMap(matching), plan, partitions)
  const tasks = [...inputs].flatMap(([{ id, stores }, topics]) => {
    const count = Math.max(0, ...topics.map((topic) => partitions.get(topic) ?? 0))
    const changelogs = stores.flatMap(({ changelogTopic: topic, isSourceChangelog: isSource }) =>
      topic === undefined ? [] : [{ topic, isSource }],
    )
    for (const { topic, isSource } of changelogs) if (!isSource) partitions.set(topic, count)
    const exists = ({ topic, partition }: TopicPartition): boolean =>
      partition < (partitions.get(topic) ?? 0)
    return Array.from({ length: count }, (_, partition) => ({
      id: taskId(id, partition),
      subtopology: id,
      inputs: topics.map((topic) => ({ topic, partition })).filter(exists),
      changelogs: changelogs.map((changelog) => ({ ...changelog, partition })).filter(exists),
    }))
  })
  return { tasks, partitions }
}

function checkOneSourceEach(plan: TopologyPlan, topics: readonly string[]): void {
  const sources = plan.subtopologies.flatMap(sourcesOf)
  for (const topic of topics)
    if (sources.filter((source) => reads(source, topic)).length > 1)
      throw new TopologyError(
        `The topic ${topic} matches the patterns of two sources, and only one would get its records. Read it once, and split that stream`,
      )
}

/**
 * A repartition topic is as wide as the widest known input of the sub-topologies that write it. A
 * foreign-key join forms a cycle, so this takes rounds.
 */
function sizeRepartitionTopics(
  plan: TopologyPlan,
  inputs: ReadonlyMap<Subtopology, string[]>,
  partitions: Map<string, number>,
): void {
  for (const [topic, count] of plan.repartitionTopics)
    if (count !== undefined) partitions.set(topic, count)
  for (let known = -1; known < partitions.size;) {
    known = partitions.size
    for (const topic of [...inputs.values()].flat().filter((input) => !partitions.has(input))) {
      const writers = [...inputs].filter(([{ nodes }]) =>
        nodes.some((node) => node.kind === 'sink' && node.topic === topic),
      )
      const count = Math.max(
        0,
        ...writers.flatMap(([, topics]) => topics.map((name) => partitions.get(name) ?? 0)),
      )
      if (count > 0) partitions.set(topic, count)
    }
  }
}

function copartition(
  group: readonly string[],
  plan: TopologyPlan,
  partitions: Map<string, number>,
): void {
  const countOf = (topic: string): number => partitions.get(topic) ?? 0
  const fixed = group.filter(
    (topic) =>
      !plan.repartitionTopics.has(topic) || plan.repartitionTopics.get(topic) !== undefined,
  )
  if (new Set(fixed.map(countOf)).size > 1) {
    const counts = fixed.toSorted().map((topic) => `${topic} has ${countOf(topic)}`)
    throw new TopologyError(
      `Topics that are joined need the same number of partitions, but ${counts.join(' and ')}. Use repartition() on one side`,
    )
  }
  const count = Math.max(...(fixed.length > 0 ? fixed : group).map(countOf))
  for (const topic of group) partitions.set(topic, count)
}
