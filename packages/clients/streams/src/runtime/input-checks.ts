import { partitionName } from '@samsa/stdx'

import { inputTopics } from '../assignment/task-layout.ts'
import type { TaskState } from '../state/task-state.ts'
import { KEY_SCHEMA, PartitioningCheck } from '../task/partitioning-check.ts'
import type { StreamTask } from '../task/stream-task.ts'
import { decodeOffsetMetadata } from './offset-metadata.ts'
import type { StartOffset } from './start-offsets.ts'
import type { ThreadContext } from './thread-context.ts'
import type { TopicIdentities } from './topic-identity.ts'

/** Lets the queues of a task check their keys against what all tasks have committed. */
export async function checkPartitioning(
  { app: { plan }, clients, keySchemas }: ThreadContext,
  { input, scope }: StreamTask,
  topics: TopicIdentities,
): Promise<void> {
  for (const queue of input.queues) {
    const { topic, source } = queue
    const partitionCount = topics.get(topic)?.partitions.length ?? 1
    const name = KEY_SCHEMA + topic
    queue.partitioning = PartitioningCheck.create(queue, scope, {
      plan,
      partitionCount,
      keySchemas,
    })
    const hasSchemas = source.isInternal !== true && source.key.prepareBytes !== undefined
    const mustLookUp = queue.partitioning !== undefined && hasSchemas && !keySchemas.has(name)
    if (!mustLookUp) continue
    const partitions = Array.from({ length: partitionCount }, (_, partition) => ({
      topic,
      partition,
    }))
    const [latest] = [...(await clients.committed(partitions, false)).values()]
      .flatMap(({ metadata }) => decodeOffsetMetadata(metadata).processors.get(name) ?? [])
      .sort((one, other) => other - one)
    if (latest !== undefined) keySchemas.set(name, latest)
  }
}

/**
 * The offsets of a topic are deleted with it, but the changelogs of its readers stay. So state
 * without a committed offset may be that of an earlier topic. A pattern may gain topics at any
 * time, so those count only if no input has an offset.
 */
export function warnOfOrphanedState(
  { app: { plan, logger } }: ThreadContext,
  { changelogs, taskId }: TaskState,
  starts: readonly StartOffset[],
): void {
  const stores = changelogs.filter(
    ({ store, offset = 0 }) => !store.isSourceChangelog && offset > 0,
  )
  const sources = starts.filter(({ topic }) => !plan.repartitionTopics.has(topic))
  const lacking = sources.filter(({ metadata }) => metadata === undefined)
  const named = plan.subtopologies.flatMap((subtopology) => inputTopics(subtopology))
  const inputs =
    lacking.length === sources.length
      ? lacking
      : lacking.filter(({ topic }) => named.includes(topic))
  if (stores.length === 0 || inputs.length === 0) return
  logger.warn(
    `Task ${taskId} has state but no committed offset for ${inputs.map(partitionName).join(', ')}. ` +
      'If the offset has expired (offsets.retention.minutes), records may be processed twice. ' +
      'If that topic was deleted and created again, the stores keep the rows of the old one: ' +
      'reset the application with kafka-streams-application-reset to remove them',
    { task: taskId, stores: stores.map(({ name }) => name) },
  )
}
