import { present } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import { Summary } from '../metrics/meters.ts'
import type { PunctuationType } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import { readOnlyStore } from '../state/read-only-store.ts'
import type { Expiring } from '../state/kinds/timed-rows.ts'
import type { StoreHost } from '../state/store-builder.ts'
import type { SourceNode, Subtopology } from '../topology/plan.ts'
import type { PassedWatermarks } from '../watermarks/progress.ts'
import type { Stage } from '../watermarks/stages.ts'
import { processingFailed } from './failures.ts'
import { ProcessorStep } from './processor-step.ts'
import type { Step } from './processor-step.ts'
import { RecordQueue } from './record-queue.ts'
import type { RawRecord } from './record-queue.ts'
import { SinkStep } from './sink-step.ts'
import { reads, sourcesOf } from './source-topics.ts'
import { parseTaskId } from './task-id.ts'
import type { TaskId } from './task-id.ts'
import { TaskInput } from './task-input.ts'
import type { LagOf } from './task-input.ts'
import { TaskScope, withoutInput } from './task-scope.ts'
import type { ScopeOptions } from './task-scope.ts'

/** The stores of a task. */
interface Stores {
  readonly directory: string | undefined
  attach(host: StoreHost): void
  store(name: string): unknown
  flushCache(name: string): void
  flushCaches(): void
}

export interface StreamTaskOptions extends ScopeOptions {
  readonly subtopology: Pick<Subtopology, 'nodes'>
  readonly state: Stores
  /** Returns undefined if there is no global store with this name. */
  readonly globalStore?: (name: string) => unknown
  /** Without it the task never waits for an empty input. */
  readonly lagOf?: LagOf
}

/**
 * Runs the nodes of one sub-topology for one partition. It knows no client: a stream thread or the
 * test driver gives it records and takes its output.
 */
export class StreamTask {
  readonly id: TaskId
  readonly subtopology: number
  readonly scope: TaskScope
  input: TaskInput
  /** Parents before their children. */
  readonly processors: ProcessorStep[] = []
  readonly sinks: SinkStep[] = []
  readonly meters = { punctuations: 0, latenessMs: new Summary() }
  readonly #state: Stores
  readonly #sources: readonly SourceNode[]
  readonly #steps = new Map<string, Step>()
  /** The source of the last record; undefined after a punctuator. */
  #lastSource: SourceNode | undefined

  constructor(options: StreamTaskOptions) {
    const { subtopology, state, globalStore = () => undefined, lagOf = () => 0 } = options
    this.id = options.id
    this.subtopology = parseTaskId(options.id).subtopology
    this.scope = new TaskScope(options)
    this.input = new TaskInput(this.scope, options.lagOf)
    this.scope.isCaughtUp = () =>
      this.scope.inFlight === 0 &&
      !this.input.hasUpstreamLag &&
      this.input.queues.every((queue) => queue.size === 0 && lagOf(queue) === 0)
    this.#state = state
    this.#sources = sourcesOf(subtopology)
    const stores = {
      directory: state.directory,
      local: (name: string) => state.store(name),
      global: (name: string) =>
        state.store(name) === undefined ? readOnlyStore(name, globalStore(name)) : undefined,
    }
    for (const node of subtopology.nodes.toReversed()) {
      if (node.kind === 'source') continue
      const step =
        node.kind === 'sink'
          ? new SinkStep(node, this.scope)
          : new ProcessorStep(node, this.#named(node.children), this.scope, stores)
      this.#steps.set(node.name, step)
      if (step instanceof SinkStep) this.sinks.unshift(step)
      else this.processors.unshift(step)
    }
  }

  /** The number of asynchronous calls whose results have not been passed on. */
  get inFlight(): number {
    return this.scope.inFlight
  }

  /** Creates the processors. The stores must have been restored. */
  initialize(): void {
    this.#state.attach(this.scope)
    for (const store of this.scope.delayedStores) this.#expire(store, -1)
    this.#withoutInput(() => this.processors.forEach((step) => step.initialize()))
  }

  /** The queue of an input partition. Throws a StreamsError if no source reads the topic. */
  queue(topic: string, partition = this.scope.partition): RecordQueue {
    const known = this.input.queues.find(
      (queue) => queue.topic === topic && queue.partition === partition,
    )
    if (known !== undefined) return known
    const source = this.#sources.find((candidate) => reads(candidate, topic))
    if (source === undefined)
      throw new StreamsError(
        `Task ${this.id} has no source for topic ${topic}. All instances must run the same topology`,
      )
    const queue = new RecordQueue(
      topic,
      partition,
      source,
      this.#named(source.children),
      this.scope,
    )
    this.input.queues.push(queue)
    return queue
  }

  /** Adds a record to its queue. */
  add(record: RawRecord & { readonly topic: string; readonly partition?: number }): void {
    this.queue(record.topic, record.partition).add(record)
  }

  /**
   * Processes up to `limit` records, oldest first, and calls the punctuators of stream time between
   * them. Returns their number. It stops early if the input is empty or asynchronous steps are
   * busy. Throws a StreamsError if the task cannot continue.
   */
  process(limit: number): number {
    const { scope, input } = this
    if (scope.failure !== undefined) throw scope.failure
    scope.nowMs = scope.clock.nowMs()
    input.refresh()
    const punctuations = scope.punctuations['stream-time']
    for (let count = 0; ; count++) {
      if (
        punctuations.dueMs <= scope.streamTimeMs &&
        !this.#punctuate('stream-time', scope.streamTimeMs)
      )
        return count
      const queue = count < limit ? input.next() : undefined
      if (queue?.head === undefined) return count
      for (const store of queue.flushedStores) this.#flushCache(store)
      if (scope.inFlight > 0 && !this.#admits(queue.source)) return count
      if (!scope.supervisor.admits()) return count
      this.#processHead(queue, queue.head)
    }
  }

  /**
   * Calls the punctuators of the wall clock that are due. Returns false if one of them still waits
   * for asynchronous steps.
   */
  punctuateWallClock(): boolean {
    this.scope.nowMs = this.scope.clock.nowMs()
    return this.#punctuate('wall-clock-time', this.scope.nowMs)
  }

  /**
   * Moves each operator of a stage to a watermark, once the records before that have reached it.
   * The caches must be empty, and nothing in flight.
   */
  async advanceTo(
    watermarkMs: number,
    { nodes, sinksToWindows }: Stage,
  ): Promise<PassedWatermarks> {
    const timesMs = new Map(nodes.values().map((name) => [name, watermarkMs]))
    const storeTimesMs = new Map<string, number>()
    for (const step of this.processors.filter(({ name }) => nodes.has(name))) {
      this.#withoutInput(() => step.advance(timesMs, storeTimesMs))
      for (this.flush(); this.inFlight > 0; this.flush()) await this.settle()
    }
    for (const [store, timeMs] of storeTimesMs) this.#expire(store, timeMs)
    const lowestAt = (names: readonly string[]): number =>
      Math.max(-1, Math.min(watermarkMs, ...names.map((name) => timesMs.get(name) ?? -1)))
    return { allMs: lowestAt([...nodes]), toWindowsMs: lowestAt(sinksToWindows) }
  }

  /** Empties the record caches. Their entries may start asynchronous steps. */
  flush(): void {
    this.#withoutInput(() => this.#state.flushCaches())
  }

  /** Resolves when nothing is in flight. Rejects if an asynchronous step has failed. */
  async settle(): Promise<void> {
    await this.scope.settle()
  }

  /**
   * Closes the processors in turn. What one writes or forwards meanwhile passes the caches and the
   * steps after it before these are closed.
   */
  async finish(): Promise<void> {
    for (const step of this.processors) {
      this.#withoutInput(() => step.close())
      for (this.flush(); this.inFlight > 0; this.flush()) await this.settle()
    }
    this.close()
  }

  /**
   * Closes all processors, then throws the first error. The results of calls that are still in
   * flight are discarded. `flushes` empties the caches after each.
   */
  close({ flushes = false } = {}): void {
    const errors: unknown[] = []
    for (const step of this.processors) {
      try {
        this.#withoutInput(() => step.close())
        if (flushes) this.flush()
      } catch (error) {
        errors.push(error)
      }
    }
    this.scope.isClosed = true
    if (errors.length > 0) throw errors[0]
  }

  #flushCache(store: string): void {
    this.#withoutInput(() => this.#state.flushCache(store))
  }

  #expire(name: string, watermarkMs: number): void {
    const store = this.#state.store(name) as Partial<Expiring> | undefined
    store?.expireBy?.(watermarkMs)
  }

  #processHead(queue: RecordQueue, record: StreamRecord): void {
    const { scope } = this
    const { timestamp } = record
    const { writtenAtMs } = queue
    if (timestamp > scope.streamTimeMs && !scope.isFarAhead(timestamp, writtenAtMs))
      scope.streamTimeMs = timestamp
    this.meters.latenessMs.add(Math.max(0, scope.streamTimeMs - timestamp))
    this.#lastSource = queue.source
    scope.rawInput = queue.rawInput
    scope.current = queue.take(record)
    try {
      if (scope.followsWatermarks && scope.output.isCluster === true)
        scope.checkTimestamp(timestamp, writtenAtMs)
      for (const child of queue.children) child.receive(record)
    } catch (error) {
      processingFailed(scope, error, queue.source.name, record)
    } finally {
      scope.current = undefined
    }
  }

  /**
   * Whether a record may follow those in flight. One from another source would overtake them, which
   * a join downstream would notice.
   */
  #admits(source: SourceNode): boolean {
    if (this.#lastSource === undefined || this.sinks.some((sink) => sink.unprepared > 0))
      return false
    for (const { calls, leadsToState } of this.processors) {
      if (calls?.busySinceMs === undefined) continue
      const mayOvertake = leadsToState && source !== this.#lastSource
      if (calls.isFull || mayOvertake) return false
    }
    return true
  }

  /** A punctuator runs alone: after the records before it, and before those after it. */
  #punctuate(type: PunctuationType, nowMs: number): boolean {
    const punctuations = this.scope.punctuations[type]
    while (punctuations.dueMs <= nowMs) {
      this.#lastSource = undefined
      if (this.scope.inFlight > 0) return false
      if (punctuations.fireNext(nowMs)) this.meters.punctuations++
    }
    return true
  }

  #withoutInput(work: () => void): void {
    this.scope.nowMs = this.scope.clock.nowMs()
    this.scope.within(withoutInput(this.scope.nowMs), work)
  }

  #named(names: readonly string[]): Step[] {
    return names.map((name) => present(this.#steps.get(name), `the node ${name}`))
  }
}
