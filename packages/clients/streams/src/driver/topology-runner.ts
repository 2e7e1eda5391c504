import { partitionForKey } from '@samsa/client'
import type { Metric } from '@samsa/client'
import { present } from '@samsa/stdx'

import { layOut } from '../assignment/task-layout.ts'
import type { StreamsConfig } from '../config/streams-config.ts'
import { TopologyError } from '../errors.ts'
import { storeMetrics } from '../metrics/store-metrics.ts'
import { taskMetrics } from '../metrics/task-metrics.ts'
import { createApplication, createThreadState } from '../runtime/application.ts'
import type { Application } from '../runtime/application.ts'
import { TaskState } from '../state/task-state.ts'
import { prepareRepartitionSerdes } from '../task/prepare-serdes.ts'
import type { RecordQueue } from '../task/record-queue.ts'
import { StreamTask } from '../task/stream-task.ts'
import { writtenBytes } from '../task/supervisor.ts'
import type { Supervisor } from '../task/supervisor.ts'
import type { TaskOutput } from '../task/task-output.ts'
import type { Topology } from '../topology/topology.ts'
import { isRecent } from '../watermarks/idleness.ts'
import type { OutputProgress } from '../watermarks/progress.ts'
import { QueueInput } from './runner-input.ts'
import type { RunnerInput } from './runner-input.ts'
import { RunnerWatermarks } from './runner-watermarks.ts'

interface Queued {
  readonly task: StreamTask
  readonly queue: RecordQueue
}

interface External extends Queued {
  readonly input: QueueInput
}

/**
 * Runs a topology in this process, on records that its caller reads. It has a task for each
 * partition, and so the stream times of a real application, but no group and no internal topics.
 * Records are processed in the order of their timestamps. What sinks write to other topics is
 * discarded, so results must leave through a step such as `foreach`. Stores are files below
 * `state.dir`, which `close` deletes.
 */
export class TopologyRunner implements Disposable {
  /** The partitions of the source topics. Of equal timestamps, that of an earlier one goes first. */
  readonly inputs: readonly RunnerInput[]
  readonly #app: Application
  readonly #directory: string
  readonly #tasks: { readonly task: StreamTask; readonly state: TaskState }[] = []
  readonly #external: External[] = []
  readonly #internal: Queued[] = []
  readonly #watermarks: RunnerWatermarks
  #isHeld = false

  /**
   * `partitionCounts` has each source topic, and determines the order of `inputs`. Throws a
   * ConfigError, a MissingSourceTopicError, or a TopologyError, also for a global store.
   */
  constructor(
    topology: Topology,
    config: StreamsConfig,
    partitionCounts: ReadonlyMap<string, number>,
  ) {
    this.#app = createApplication(topology, config)
    const { plan, config: values } = this.#app
    if (plan.globalStores.length > 0) throw new TopologyError('A runner has no global stores')
    this.#directory = `${values.stateDir}/${values.applicationId}`
    this.#openTasks(partitionCounts)
    const topics = [...partitionCounts.keys()]
    this.#external.sort((a, b) => topics.indexOf(a.queue.topic) - topics.indexOf(b.queue.topic))
    this.inputs = this.#external.map(({ input }) => input)
    this.#watermarks = new RunnerWatermarks(
      this.#app,
      this.#tasks.map(({ task }) => task),
    )
  }

  /** Whether the next record waits for a call of `noteEnd` on an input without records. */
  get isHeld(): boolean {
    return this.#isHeld
  }

  /** Loads the schemas of the stores, and creates the processors. */
  async start(): Promise<void> {
    for (const { nodes } of this.#app.plan.subtopologies)
      await Promise.all(prepareRepartitionSerdes(nodes))
    for (const { task, state } of this.#tasks) {
      await state.prepare()
      task.initialize()
    }
  }

  /**
   * Processes one record. Returns false if it cannot, because it needs input or `settle`. Throws a
   * StreamsError if a task has failed.
   */
  step(): boolean {
    if (this.#isWaiting) return false
    const next = this.#internal.find(({ queue }) => queue.size > 0) ?? this.#oldest()
    next?.task.process(1)
    return next !== undefined
  }

  /**
   * Waits for schemas and asynchronous steps, calls the punctuators of the wall clock and empties
   * the caches. Resolves to whether that has made further steps possible.
   */
  async settle(): Promise<boolean> {
    const wasWaiting = this.#isWaiting
    for (const { task, state } of this.#tasks) {
      await task.settle()
      task.punctuateWallClock()
      task.flush()
      await task.settle()
      // Files that a store has replaced are deleted at its next checkpoint.
      state.checkpoint()
    }
    if (this.#isCaughtUp)
      await this.#watermarks.advance(this.#completeAtMs, (queue) => this.#progressOf(queue))
    return wasWaiting || this.#internal.some(({ queue }) => queue.size > 0)
  }

  /** The metrics of the tasks, processor nodes and stores, with Kafka's names. */
  metrics(): Metric[] {
    return this.#tasks.flatMap(({ task, state }) => [
      ...taskMetrics(task, 'runner'),
      ...storeMetrics(state, 'runner'),
    ])
  }

  /** Closes the processors, and deletes the stores. */
  close(): void {
    const { disk } = this.#app.world
    const errors: unknown[] = []
    for (const part of this.#tasks.splice(0).flatMap(({ task, state }) => [task, state]))
      try {
        part.close()
      } catch (error) {
        errors.push(error)
      }
    if (disk.stat(this.#directory)) disk.removeTree(this.#directory)
    if (errors.length > 0) throw errors[0]
  }

  /** Calls {@link close} at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.close()
  }

  get #isWaiting(): boolean {
    return this.#tasks.some(({ task }) => task.inFlight > 0)
  }

  #progressOf(queue: RecordQueue): OutputProgress | undefined {
    return this.#external.find((candidate) => candidate.queue === queue)?.input.progress
  }

  get #completeAtMs(): number {
    return Math.min(...this.#external.map(({ input }) => input.progress.completeAtMs))
  }

  get #isCaughtUp(): boolean {
    const isEmpty = ({ queue }: Queued): boolean => queue.size === 0
    const hasEnded = this.#external.every((queued) => isEmpty(queued) && !queued.input.hasMore)
    return hasEnded && this.#internal.every(isEmpty)
  }

  #oldest(): Queued | undefined {
    let oldest: External | undefined
    let oldestMs = Infinity
    this.#isHeld = false
    for (const candidate of this.#external) {
      const { queue, input } = candidate
      const head = queue.peek()
      if (head === undefined && (queue.size > 0 || input.hasMore)) return undefined
      const timeMs = head === undefined ? Infinity : queue.timeAfter(head.timestamp)
      if (timeMs >= oldestMs) continue
      oldest = candidate
      oldestMs = timeMs
    }
    if (oldest === undefined || this.#app.config.watermarks === 'none') return oldest
    const dueMs = oldest.input.dueMs(oldestMs)
    for (const { queue, input } of this.#external) {
      const mayBringEarlier = queue.size === 0 && queue.partitionTimeMs <= oldestMs
      this.#isHeld =
        mayBringEarlier && input.progress.completeAtMs < Math.max(dueMs, input.activeUntilMs)
      if (this.#isHeld) return undefined
    }
    if (oldestMs > oldest.queue.partitionTimeMs) oldest.input.activeUntilMs = dueMs
    return oldest
  }

  #openTasks(partitionCounts: ReadonlyMap<string, number>): void {
    const { plan, config, world } = this.#app
    const { tasks, partitions } = layOut(plan, partitionCounts)
    const thread = createThreadState(this.#app, config.statestoreCacheMaxBytes)
    const repartitioned = new Map(plan.repartitionTopics.keys().map((topic) => [topic, []]))
    const output = routeTo(repartitioned, partitions, config.supervisor)
    const topics = [...partitionCounts.keys()]
    for (const { id, subtopology: subtopologyId, inputs } of tasks) {
      const subtopology = present(
        plan.subtopologies.find((candidate) => candidate.id === subtopologyId),
        'a task has a sub-topology',
      )
      const state = new TaskState({
        applicationId: config.applicationId,
        taskId: id,
        partition: inputs[0]?.partition ?? 0,
        stores: subtopology.stores,
        thread,
        directory: `${this.#directory}/${id}`,
        exactlyOnce: false,
      })
      const task = new StreamTask({ id, subtopology, config, clock: world.clock, output, state })
      task.scope.isCaughtUp = () =>
        this.#isCaughtUp && isRecent(this.#completeAtMs, world.clock.monotonicMs())
      this.#tasks.push({ task, state })
      const ordered = inputs.toSorted((a, b) => topics.indexOf(a.topic) - topics.indexOf(b.topic))
      for (const { topic, partition } of ordered) {
        const queue = task.queue(topic, partition)
        const readers: RecordQueue[] | undefined = repartitioned.get(topic)
        if (readers === undefined)
          this.#external.push({ task, queue, input: new QueueInput(queue, task.scope) })
        else {
          readers[partition] = queue
          this.#internal.push({ task, queue })
        }
      }
    }
  }
}

/** The objects of a record in a queue. */
const QUEUED_RECORD_BYTES = 300

/** Passes the records of repartition topics to their queues, which are listed by partition. */
function routeTo(
  queues: ReadonlyMap<string, readonly RecordQueue[]>,
  partitionCounts: ReadonlyMap<string, number>,
  supervisor: Supervisor,
): TaskOutput {
  let offset = 0
  return {
    partitionCount: (topic) => partitionCounts.get(topic) ?? 1,
    send(topic, partition, key, value, timestamp, headers, partitionTimeMs) {
      const readers = queues.get(topic)
      if (readers === undefined) return
      supervisor.writes(QUEUED_RECORD_BYTES + writtenBytes(key, value, headers))
      readers[partition ?? (key === null ? 0 : partitionForKey(key, readers.length))]?.add({
        key: key && Buffer.from(key),
        value: value && Buffer.from(value),
        timestamp,
        headers,
        offset: offset++,
        partitionTimeMs,
      })
    },
  }
}
