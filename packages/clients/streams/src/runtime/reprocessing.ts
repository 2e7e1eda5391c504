import type { RecordSlice, TopicPartition } from '@samsa/client'

import { StreamsError } from '../errors.ts'
import type { TaskState } from '../state/task-state.ts'
import type { WaitOutOutage } from '../task/outage.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskOutput } from '../task/task-output.ts'
import type { ProcessorNode, SourceNode } from '../topology/plan.ts'
import type { Application } from './application.ts'

const NO_OUTPUT: TaskOutput = {
  onlyFillsStores: true,
  partitionCount: () => 0,
  send: (topic) => {
    throw new StreamsError(
      `Records cannot be sent to ${topic} while a store is filled from its topic`,
    )
  },
}

/**
 * A task that only fills stores from their topics: global stores, and read-only stores during a
 * restore (KIP-813). It sends no dead letters.
 */
export function fillingTask(
  app: Application,
  id: string,
  state: TaskState,
  fillers: readonly { source: SourceNode; processor: ProcessorNode }[],
  waitOutOutage: WaitOutOutage,
): StreamTask {
  const nodes = fillers.flatMap(({ source, processor }) => [
    { ...source, children: [processor.name] },
    { ...processor, children: [] },
  ])
  const config = { ...app.config, errorsDeadLetterQueueTopicName: undefined }
  const task = new StreamTask({
    id,
    subtopology: { nodes },
    state,
    config,
    clock: app.world.clock,
    logger: app.logger,
    output: NO_OUTPUT,
    waitOutOutage,
  })
  task.initialize()
  return task
}

/** Processes the records and empties the caches. */
export async function fill(
  task: StreamTask,
  { topic, partition }: TopicPartition,
  slices: readonly RecordSlice[],
): Promise<void> {
  const queue = task.queue(topic, partition)
  for (const slice of slices) queue.add(slice)
  while (queue.size > 0 && !task.scope.isClosed) {
    task.process(Infinity)
    if (task.inFlight > 0) await task.settle()
    if (task.scope.inputLoads.size > 0) await Promise.race(task.scope.inputLoads)
  }
  if (!task.scope.isClosed) task.flush()
}
