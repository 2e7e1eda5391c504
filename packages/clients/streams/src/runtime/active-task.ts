import type { TopicPartitionOffset } from '@samsa/client'

import { StreamsError } from '../errors.ts'
import type { TaskState } from '../state/task-state.ts'
import { isOutage } from '../task/outage.ts'
import type { WaitOutOutage } from '../task/outage.ts'
import { prepareNode, prepareRepartitionSerdes } from '../task/prepare-serdes.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskId } from '../task/task-id.ts'
import type { Subtopology } from '../topology/plan.ts'
import { TaskWatermarks } from '../watermarks/task-watermarks.ts'
import { decodeOffsetMetadata, encodeOffsetMetadata } from './offset-metadata.ts'
import { RecordCollector } from './record-collector.ts'
import { isFirstCount, withFirstCount } from './start-offsets.ts'
import type { StartOffset } from './start-offsets.ts'
import type { ThreadContext } from './thread-context.ts'

/** The number of records in one step adapts so that a step takes about this long. */
const STEP_MS = 1
const MOST_RECORDS_PER_STEP = 512

/** Connects a task to the consumer and the producer of its thread. */
export class ActiveTask {
  readonly task: StreamTask
  readonly watermarks: TaskWatermarks
  /** By input topic. */
  readonly committed = new Map<string, TopicPartitionOffset>()
  readonly #thread: ThreadContext
  readonly #state: TaskState
  readonly #subtopology: Subtopology
  readonly #collector: RecordCollector
  #isFetching = false
  #recordsPerStep = 1

  constructor(
    thread: ThreadContext,
    id: TaskId,
    subtopology: Subtopology,
    state: TaskState,
    starts: readonly StartOffset[],
    waitOutOutage: WaitOutOutage,
  ) {
    const { app, consumer, globalStore, wake } = thread
    const { config, logger, world } = app
    const output = new RecordCollector(thread.producer)
    const lagOf = consumer.currentLag.bind(consumer)
    this.task = output.task = new StreamTask({
      id,
      subtopology,
      state,
      config,
      logger,
      clock: world.clock,
      output,
      globalStore,
      wake,
      lagOf,
      waitOutOutage,
    })
    this.#thread = thread
    this.#state = state
    this.#subtopology = subtopology
    this.#collector = output
    for (const start of starts) this.#continueAt(start)
    this.watermarks = new TaskWatermarks(thread, this.task, subtopology, starts)
  }

  /** Loads the metadata of the topics that the task writes. */
  async prepare(): Promise<void> {
    const { nodes, stores } = this.#subtopology
    const topics = [
      ...nodes.map((node) => (node.kind === 'sink' ? node.topic : undefined)),
      this.#thread.app.config.errorsDeadLetterQueueTopicName,
    ]
    for (const topic of topics) if (typeof topic === 'string') await this.#collector.prepare(topic)
    // The producer may know a changelog from before it grew.
    for (const { changelogTopic, isSourceChangelog } of stores)
      if (changelogTopic !== undefined && !isSourceChangelog)
        await this.#collector.prepare(changelogTopic, this.task.scope.partition + 1)
  }

  /** Loads the schemas of stores and sinks, so that an outage does not interrupt a transaction. */
  async loadSchemas(): Promise<void> {
    const { nodes } = this.#subtopology
    await Promise.all(prepareRepartitionSerdes(nodes))
    await this.#state.prepare()
    for (const node of nodes) {
      if (node.kind !== 'sink' || typeof node.topic !== 'string') continue
      // The sink reports any other error at its first record.
      await prepareNode(node, node.topic)?.catch((error: unknown) => {
        if (isOutage(error)) throw error
      })
    }
  }

  start(): void {
    for (const queue of this.task.input.queues) this.#thread.consumer.seek(queue, queue.nextOffset)
    this.watermarks.start()
    this.task.initialize()
  }

  /** Resumes the inputs before the task's first poll, and frees the batches that it has finished. */
  beforePoll(): void {
    const { input, inFlight } = this.task
    if (!this.#isFetching) this.#thread.consumer.resume(input.queues)
    this.#isFetching = true
    if (inFlight === 0) for (const queue of input.queues) queue.trim()
  }

  /** Processes records for a short time and returns their number. */
  step(): number {
    const { clock } = this.#thread.app.world
    const startedAtMs = clock.monotonicMs()
    const count = this.task.process(this.#recordsPerStep)
    if (clock.monotonicMs() - startedAtMs > STEP_MS)
      this.#recordsPerStep = Math.ceil(this.#recordsPerStep / 2)
    else if (count === this.#recordsPerStep)
      this.#recordsPerStep = Math.min(2 * count, MOST_RECORDS_PER_STEP)
    return count
  }

  /** Fails the task if an asynchronous call has taken longer than `task.timeout.ms`. */
  checkCalls(): void {
    const { scope, processors, id } = this.task
    const { taskTimeoutMs } = scope.config
    const stuck = processors.find(
      ({ calls }) => scope.clock.monotonicMs() - (calls?.busySinceMs ?? Infinity) > taskTimeoutMs,
    )
    if (stuck !== undefined && taskTimeoutMs > 0)
      scope.fail(
        new StreamsError(
          `A promise of ${stuck.name} in task ${id} has not settled within task.timeout.ms (${taskTimeoutMs} ms)`,
        ),
      )
  }

  /**
   * The offsets to commit. Nothing may be in flight. `skipsMarkers` moves them beyond the markers
   * of transactions, which would count as lag. That alone is not worth a commit during a rebalance,
   * which may fail.
   */
  offsets(skipsMarkers: boolean): TopicPartitionOffset[] {
    return this.task.input.queues.map((queue) => {
      const { topic, partition, partitionTimeMs } = queue
      if (skipsMarkers && queue.size === 0)
        queue.nextOffset = this.#thread.consumer.currentPosition(queue) ?? queue.nextOffset
      const offset = queue.processedOffset
      const metadata = encodeOffsetMetadata({
        partitionTimeMs,
        processors: withFirstCount(this.#thread.app, queue, this.task.scope.processorMetadata),
        merge: this.watermarks.stateOf(queue, offset),
      })
      return { topic, partition, offset, metadata }
    })
  }

  isCommitted({ topic, offset, metadata }: TopicPartitionOffset): boolean {
    const last = this.committed.get(topic)
    return last?.offset === offset && last.metadata === metadata
  }

  /** The offsets were committed, so the stores may be checkpointed. */
  afterCommit(offsets: readonly TopicPartitionOffset[]): void {
    this.task.scope.isCommitRequested = false
    for (const offset of offsets) this.committed.set(offset.topic, offset)
    for (const changelog of this.#state.changelogs) {
      const { store, changelogTopic: topic } = changelog
      changelog.offset =
        (store.isSourceChangelog
          ? this.committed.get(topic)?.offset
          : this.#collector.nextOffsets.get(topic)) ?? changelog.offset
    }
    this.#state.checkpoint()
  }

  #continueAt({ topic, partition, offset, metadata }: StartOffset): void {
    const { scope } = this.task
    const queue = this.task.queue(topic, partition)
    queue.nextOffset = offset
    if (metadata === undefined) return
    this.committed.set(topic, { topic, partition, offset, metadata })
    const { partitionTimeMs, processors } = decodeOffsetMetadata(metadata)
    queue.partitionTimeMs = partitionTimeMs
    scope.streamTimeMs = Math.max(scope.streamTimeMs, partitionTimeMs)
    const { processorMetadata } = scope
    for (const [name, value] of processors)
      if (!isFirstCount(name))
        processorMetadata.set(name, Math.max(value, processorMetadata.get(name) ?? value))
  }
}
