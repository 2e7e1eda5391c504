import { partitionKey } from '@samsa/client'
import { sleep } from '@samsa/ports'
import type { Clock } from '@samsa/ports'
import { OFFSET_REFRESH_MS } from '@samsa/service-kit/topics'
import { asError } from '@samsa/stdx'

import { inputTopics } from '../assignment/task-layout.ts'
import type { Membership } from '../group/membership.ts'
import { describeExisting } from '../group/topic-setup.ts'
import { isTransient } from './thread-clients.ts'
import type { ThreadContext } from './thread-context.ts'
import type { ThreadTasks } from './thread-tasks.ts'
import { IDENTITY_INTERVAL_MS, recreatedTopics } from './topic-identity.ts'

const SHORTEST_INTERVAL_MS = 100
const CHECK_INTERVAL_MS = 1000

/** Calls `work` with pauses of `intervalMs` until `signal` is aborted. */
export async function repeat(
  clock: Clock,
  intervalMs: number,
  signal: AbortSignal,
  work: () => unknown,
  failed: (error: Error) => void,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await sleep(clock, Math.max(intervalMs, SHORTEST_INTERVAL_MS), signal)
      await work()
    } catch (error) {
      if (!signal.aborted) failed(asError(error))
    }
  }
}

/** Starts the periodic work of a stream thread. It ends with the thread's clients. */
export function startHousekeeping(
  thread: ThreadContext,
  tasks: ThreadTasks,
  membership: Membership,
): void {
  const { app, clients, directory } = thread
  const { config, plan, logger, world } = app
  const every = (intervalMs: number, problem: string, work: () => unknown): void =>
    void repeat(world.clock, intervalMs, clients.signal, work, (error) =>
      logger.warn(problem, { thread: clients.name, error: error.message }),
    )

  every(CHECK_INTERVAL_MS, 'Cannot check the asynchronous steps', () =>
    tasks.running.forEach((task) => task.checkCalls()),
  )

  every(IDENTITY_INTERVAL_MS, 'Cannot check the ids of the topics', async () => {
    const assigned = [...tasks.all.values()]
    const restores = assigned.map((task) => task.restore)
    const known = restores.map((restore) => restore?.topics ?? new Map())
    // An outage of the brokers is reported by the clients.
    const recreated = await recreatedTopics(clients.admin, known).catch((error: unknown) => {
      if (isTransient(error)) return []
      throw error
    })
    for (const [index, task] of assigned.entries()) {
      const [topic] = recreated[index] ?? []
      if (topic !== undefined && task.restore === restores[index]) task.topicRecreated(topic)
    }
  })

  if (config.isExactlyOnce)
    every(IDENTITY_INTERVAL_MS, 'Cannot check the topics that match a pattern', async () => {
      const deleted = await deletedMatches(thread, tasks)
      for (const topic of deleted) thread.producer.topicDeleted(topic)
      // Its offsets cannot be committed, and the consumer can take minutes to notice it.
      if (deleted.length > 0 && !membership.isRebalancing)
        thread.consumer.enforceRebalance('a topic that matches a pattern was deleted')
    })

  every(OFFSET_REFRESH_MS, 'Cannot commit the stored offsets again', async () => {
    // During an outage this throws. A commit would instead end a thread that only has to wait.
    const inputs = tasks.withRole('active').flatMap((task) => task.inputs)
    if ((await clients.committed(inputs, false)).size > 0) tasks.refreshOffsets()
  })

  every(config.stateCleanupDelayMs, 'Cannot delete the state of former tasks', () =>
    directory.removeObsolete((id) => tasks.all.has(id), config.stateCleanupDelayMs),
  )

  const purged = new Map<string, number>()
  every(
    config.repartitionPurgeIntervalMs,
    'Cannot delete processed records from repartition topics',
    async () => {
      const due = tasks.running
        .flatMap((task) => [...task.committed.values()])
        .filter(
          ({ topic, partition, offset }) =>
            plan.repartitionTopics.has(topic) &&
            offset > (purged.get(partitionKey(topic, partition)) ?? 0),
        )
        .map(({ topic, partition, offset }) => ({ topic, partition, beforeOffset: offset }))
      if (due.length === 0) return
      for (const [key, { lowWatermark }] of (
        await clients.admin.deleteRecords(due, { signal: clients.signal })
      ).all())
        purged.set(key, lowWatermark)
    },
  )
}

/** The inputs of active tasks that only a pattern has chosen, and that no longer exist. */
async function deletedMatches(
  { app, clients }: ThreadContext,
  tasks: ThreadTasks,
): Promise<string[]> {
  const named = app.plan.subtopologies.flatMap((subtopology) => inputTopics(subtopology))
  const inputs = tasks.withRole('active').flatMap((task) => task.inputs.map(({ topic }) => topic))
  const matches = [...new Set(inputs).difference(new Set(named))]
  try {
    const existing = await describeExisting(clients.admin, matches)
    return matches.filter((topic) => !existing.has(topic))
  } catch (error) {
    if (isTransient(error)) return []
    throw error
  }
}
