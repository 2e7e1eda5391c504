import type { Clock } from '@samsa/ports'
import { Heap, inJavaOrder, messageOf, present, Ring, topicPartitionHashCode } from '@samsa/stdx'

import type { StreamsValues } from '../config/streams-config.ts'
import { StreamsError } from '../errors.ts'
import { TaskState } from '../state/task-state.ts'
import { ThreadState } from '../state/thread-state.ts'
import { prepareRepartitionSerdes } from '../task/prepare-serdes.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskOutput } from '../task/task-output.ts'
import type { PlannedStore, SourceNode, TopologyNode, TopologyPlan } from '../topology/plan.ts'
import type { BytesRecord } from './test-topics.ts'

/** Kafka's ProcessorStateException: a step has failed on an update that left a record cache. */
export class ProcessorStateError extends StreamsError {
  override name = 'ProcessorStateError'
}

/**
 * Work that yields a promise where it has to wait, so that it is synchronous if it never has to.
 */
export type Work = Generator<Promise<unknown>, void>

type SentRecord = BytesRecord & { readonly topic: string }

interface LocalTask {
  readonly task: StreamTask
  readonly state: TaskState
  readonly sources: readonly SourceNode[]
}

interface LocalTopic {
  readonly name: string
  readonly reader: StreamTask | undefined
  /** What the topology has written and the test has not read. */
  readonly written: Ring<BytesRecord>
  readonly unprocessed: Ring<BytesRecord>
  nextOffset: number
  emptySinceMs?: number | undefined
}

/**
 * Java's driver skips a record of a global topic that it cannot deserialize, whatever the
 * configuration says.
 */
const SKIP_UNREADABLE: Partial<StreamsValues> = {
  deserializationExceptionHandler: () => ({ result: 'continue', deadLetters: [] }),
}

/**
 * Runs a plan in memory with one partition for each topic: one task for the global stores, and one
 * for everything else.
 */
export class LocalApplication {
  readonly main: LocalTask
  readonly global: LocalTask
  readonly producedTopics = new Set<string>()
  readonly #plan: TopologyPlan
  readonly #topics = new Map<string, LocalTopic>()
  readonly #ready = new Heap<LocalTopic>((one, other) => headTime(one) - headTime(other))
  readonly #clock: Clock
  readonly #maxIdleMs: number
  /** The named topics of the main task, in the order in which Java checks them. */
  readonly #inputs: readonly LocalTopic[]
  readonly #uncommitted: SentRecord[] = []
  /** Records on their way to a source. They arrive after the current record has been committed. */
  readonly #inTransit: SentRecord[] = []
  /** False while work is in progress, and after it has failed. */
  #isCommitted = false

  constructor(plan: TopologyPlan, config: StreamsValues, clock: Clock, isCluster: boolean) {
    const thread = new ThreadState({
      clock,
      cacheMaxBytes: config.statestoreCacheMaxBytes,
      timesStores: config.metricsRecordingLevel !== 'INFO',
    })
    const output: TaskOutput = {
      isCluster,
      partitionCount: () => 1,
      send: (topic, _partition, key, value, timestamp, headers) => {
        const record = {
          topic,
          key: key && Buffer.from(key),
          value: value && Buffer.from(value),
          timestamp,
          headers,
        }
        this.#uncommitted.push(record)
        if (!config.isExactlyOnce) this.#publish()
      },
    }
    const globalStore = (name: string): unknown => this.global.state.store(name)
    const open = (
      id: string,
      nodes: readonly TopologyNode[],
      stores: readonly PlannedStore[],
      overrides = {},
    ): LocalTask => {
      const state = new TaskState({
        applicationId: config.applicationId,
        taskId: id,
        partition: 0,
        stores,
        thread,
        exactlyOnce: false,
      })
      return {
        state,
        sources: sourcesOf({ nodes }),
        task: new StreamTask({
          id,
          subtopology: { nodes },
          config: { ...config, ...overrides },
          clock,
          output,
          state,
          globalStore,
        }),
      }
    }
    const stores = plan.subtopologies.flatMap((subtopology) => subtopology.stores)
    this.global = open(
      '-1_0',
      plan.globalStores.flatMap(({ source, processor }) => [source, processor]),
      plan.globalStores,
      SKIP_UNREADABLE,
    )
    this.main = open(
      '0_0',
      plan.subtopologies.flatMap((subtopology) => subtopology.nodes),
      stores,
    )
    this.#plan = plan
    this.#clock = clock
    this.#maxIdleMs = config.maxTaskIdleMs
    const inputs = this.main.sources.flatMap(({ topics }) =>
      topics instanceof RegExp ? [] : topics.map((name) => this.#topic(name)),
    )
    this.#inputs = inJavaOrder(inputs, ({ name }) => topicPartitionHashCode(name, 0))
  }

  output(topic: string): Ring<BytesRecord> {
    return this.#topic(topic).written
  }

  *start(): Work {
    const loading = this.#plan.subtopologies.flatMap(({ nodes }) => prepareRepartitionSerdes(nodes))
    if (loading.length > 0) yield Promise.all(loading)
    for (const { task, state } of [this.global, this.main]) {
      if (state.stores.values().some((store) => store.needsSchemas)) yield state.prepare()
      task.initialize()
    }
    this.#isCommitted = true
  }

  *pipe(topic: string, record: BytesRecord): Work {
    if (this.#topic(topic).reader === undefined)
      throw new RangeError(`Unknown topic: no source of the topology reads ${topic}`)
    this.#isCommitted = false
    this.#inTransit.push({ ...record, topic })
    yield* this.#drain()
    this.#isCommitted = true
  }

  *punctuate(): Work {
    const { task } = this.main
    this.#isCommitted = false
    while (!task.punctuateWallClock()) yield task.settle()
    yield* commit(task)
    yield* this.#drain()
    this.#isCommitted = true
  }

  /**
   * Commits what the processors write while they close, unless the last work has failed or is
   * unfinished.
   */
  close(): void {
    const isClean = this.#isCommitted
    this.#isCommitted = false
    for (const { task, state } of [this.main, this.global]) {
      task.close({ flushes: isClean })
      state.close()
    }
    if (isClean) this.#publish()
  }

  #topic(name: string): LocalTopic {
    let topic = this.#topics.get(name)
    if (topic === undefined) {
      const reader = [this.global, this.main].find(({ sources }) =>
        sources.some((source) => reads(source, name)),
      )?.task
      this.#topics.set(
        name,
        (topic = { name, reader, written: new Ring(), unprocessed: new Ring(), nextOffset: 0 }),
      )
    }
    return topic
  }

  #publish(): void {
    for (const record of this.#uncommitted.splice(0)) {
      this.producedTopics.add(record.topic)
      this.output(record.topic).push(record)
      this.#inTransit.push(record)
    }
  }

  /**
   * With `max.task.idle.ms`, an empty input holds the others up until the wall clock has advanced
   * that far.
   */
  #waitsFor(input: LocalTopic): boolean {
    const nowMs = this.#clock.nowMs()
    input.emptySinceMs = input.unprocessed.length > 0 ? undefined : (input.emptySinceMs ?? nowMs)
    return input.emptySinceMs !== undefined && nowMs < input.emptySinceMs + this.#maxIdleMs
  }

  /**
   * Processes the oldest record first. Equal timestamps are in the order of a binary heap, as in
   * Java's driver.
   */
  *#drain(): Work {
    for (;;) {
      this.#publish()
      for (const record of this.#inTransit.splice(0)) {
        const topic = this.#topic(record.topic)
        if (topic.reader === this.global.task) yield* process(topic, record)
        if (topic.reader !== this.main.task) continue
        topic.unprocessed.push(record)
        if (topic.unprocessed.length === 1) this.#ready.push(topic)
      }
      if (this.#ready.size > 0 && this.#inputs.some((input) => this.#waitsFor(input))) return
      const topic = this.#ready.pop()
      const record = topic?.unprocessed.shift()
      if (topic === undefined || record === undefined) return
      if (topic.unprocessed.length > 0) this.#ready.push(topic)
      yield* process(topic, record)
    }
  }
}

function headTime({ unprocessed }: LocalTopic): number {
  return unprocessed.at(0)?.timestamp ?? Infinity
}

function* process(topic: LocalTopic, record: BytesRecord): Work {
  const task = present(topic.reader, `the source of ${topic.name}`)
  task.add({ ...record, topic: topic.name, offset: topic.nextOffset++ })
  // After each wait the task runs again: for a record that needed its schema, or for the
  // punctuators that follow the record.
  for (let count = task.process(1); task.inFlight > 0; count += task.process(1 - count))
    yield task.settle()
  yield* commit(task)
}

function* commit(task: StreamTask): Work {
  do {
    if (task.inFlight > 0) yield task.settle()
    try {
      task.flush()
    } catch (cause) {
      throw new ProcessorStateError(`Cannot flush the record caches. ${messageOf(cause)}`, {
        cause,
      })
    }
  } while (task.inFlight > 0)
}
