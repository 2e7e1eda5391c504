import { toolkit } from '@samsa/client'
import type { Clock } from '@samsa/ports'
import { Ring } from '@samsa/stdx'

import type { StreamsValues } from '../config/streams-config.ts'
import { StreamsError } from '../errors.ts'
import { TaskState } from '../state/task-state.ts'
import { ThreadState } from '../state/thread-state.ts'
import { reads, sourcesOf } from '../task/source-topics.ts'
import { StreamTask } from '../task/stream-task.ts'
import type { TaskOutput } from '../task/task-output.ts'
import type { PlannedStore, SourceNode, TopologyNode, TopologyPlan } from '../topology/plan.ts'
import type { BytesRecord } from './test-topics.ts'

/** Kafka's ProcessorStateException: a step has failed on an update that left a record cache. */
export class ProcessorStateError extends StreamsError {
  override name = 'ProcessorStateError'
}

/** Work that yields a promise where it has to wait, so that it is synchronous if it never has to. */
export type Work = Generator<Promise<unknown>, void>

interface LocalTask {
  readonly task: StreamTask
  readonly state: TaskState
  readonly sources: readonly SourceNode[]
}

/** Runs a plan in memory with one partition for each topic: one task for the global stores, and one for everything else. */
export class LocalApplication {
  readonly main: LocalTask
  readonly global: LocalTask
  readonly producedTopics = new Set<string>()
  readonly #needsSchemas: boolean
  readonly #outputs = new Map<string, Ring<BytesRecord>>()
  readonly #nextOffsets = new Map<string, number>()
  readonly #readers = new Map<string, LocalTask | undefined>()
  /** Records on their way to a source. They arrive after the current record has been committed. */
  readonly #inTransit = new Ring<BytesRecord & { readonly topic: string }>()

  constructor(plan: TopologyPlan, config: StreamsValues, clock: Clock) {
    const thread = new ThreadState({ clock, cacheMaxBytes: config.statestoreCacheMaxBytes })
    const output: TaskOutput = {
      partitionCount: () => 1,
      send: (topic, _partition, key, value, timestamp, headers) => {
        const record = { topic, key: key && Buffer.from(key), value: value && Buffer.from(value), timestamp, headers }
        this.producedTopics.add(topic)
        this.output(topic).push(record)
        this.#inTransit.push(record)
      },
    }
    const globalStore = (name: string): unknown => this.global.state.store(name)
    const open = (id: string, nodes: readonly TopologyNode[], stores: readonly PlannedStore[]): LocalTask => {
      const state = new TaskState({ applicationId: config.applicationId, taskId: id, partition: 0, stores, thread, exactlyOnce: false })
      return {
        state,
        sources: sourcesOf({ nodes }),
        task: new StreamTask({ id, subtopology: { nodes }, config, clock, output, state, globalStore }),
      }
    }
    const stores = plan.subtopologies.flatMap((each) => each.stores)
    this.global = open(
      '-1_0',
      plan.globalStores.flatMap(({ source, processor }) => [source, processor]),
      plan.globalStores,
    )
    this.main = open(
      '0_0',
      plan.subtopologies.flatMap((each) => each.nodes),
      stores,
    )
    const serdes = [...[...stores, ...plan.globalStores].map(({ builder }) => builder), ...this.main.sources].flatMap(({ key, value }) => [
      key,
      value,
    ])
    this.#needsSchemas = serdes.some((serde) => serde?.prepareTopic !== undefined)
  }

  output(topic: string): Ring<BytesRecord> {
    const records = this.#outputs.get(topic) ?? new Ring()
    this.#outputs.set(topic, records)
    return records
  }

  *start(): Work {
    for (const { task, state } of [this.global, this.main]) {
      if (this.#needsSchemas) yield state.prepare()
      task.initialize()
    }
  }

  *pipe(topic: string, record: BytesRecord): Work {
    if (this.#readerOf(topic) === undefined) throw new RangeError(`Unknown topic: no source of the topology reads ${topic}`)
    this.#inTransit.push({ ...record, topic })
    yield* this.#drain()
  }

  *punctuate(): Work {
    const { task } = this.main
    while (!task.punctuateWallClock()) yield task.settle()
    yield* commit(task)
    yield* this.#drain()
  }

  close(): void {
    for (const { task, state } of [this.main, this.global]) {
      task.close()
      state.close()
    }
  }

  #readerOf(topic: string): LocalTask | undefined {
    if (!this.#readers.has(topic))
      this.#readers.set(
        topic,
        [this.global, this.main].find(({ sources }) => sources.some((source) => reads(source, topic))),
      )
    return this.#readers.get(topic)
  }

  *#drain(): Work {
    do {
      for (let record = this.#inTransit.shift(); record !== undefined; record = this.#inTransit.shift()) {
        const reader = this.#readerOf(record.topic)
        const offset = this.#nextOffsets.get(record.topic) ?? 0
        this.#nextOffsets.set(record.topic, offset + 1)
        reader?.task.add({ ...record, offset })
        if (reader === this.global) yield* processNext(reader.task)
      }
      yield* processNext(this.main.task)
    } while (this.#inTransit.length > 0 || this.main.task.input.queues.some((queue) => queue.size > 0))
  }
}

function* processNext(task: StreamTask): Work {
  // After each wait the task runs again: for a record that needed its schema, or for the punctuators that follow the record.
  for (let count = task.process(1); task.inFlight > 0; count += task.process(1 - count)) yield task.settle()
  yield* commit(task)
}

function* commit(task: StreamTask): Work {
  do {
    if (task.inFlight > 0) yield task.settle()
    try {
      task.flush()
    } catch (cause) {
      throw new ProcessorStateError(`Cannot flush the record caches. ${toolkit.asError(cause).message}`, { cause })
    }
  } while (task.inFlight > 0)
}
