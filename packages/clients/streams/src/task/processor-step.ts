import { isThenable, messageOf } from '@samsa/stdx'

import { StreamsError } from '../errors.ts'
import { Sensors } from '../metrics/sensors.ts'
import type {
  Cancellable,
  OperatorContext,
  Processor,
  PunctuationType,
  RecordContext,
  Sensor,
} from '../processor/processor.ts'
import type { RecordMetadata, StreamRecord } from '../processor/record.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import type { ProcessorNode } from '../topology/plan.ts'
import { AsyncCalls } from './async-calls.ts'
import { processingFailed } from './failures.ts'
import { nextAfter } from './punctuations.ts'
import { TaskFailure } from './task-errors.ts'
import { withoutInput } from './task-scope.ts'
import type { TaskScope } from './task-scope.ts'

/** A processor or a sink in one task. */
export interface Step {
  readonly name: string
  /** The number of records that it has received. */
  readonly received: number
  /** Whether it, or a step after it, has a store. */
  readonly leadsToState: boolean
  receive(record: StreamRecord): void
}

export interface StoreLookup {
  readonly directory: string | undefined
  local(name: string): unknown
  /** Undefined if there is no global store with this name. */
  global(name: string): unknown
}

/** Runs one processor in one task, and is its context. */
export class ProcessorStep implements Step, OperatorContext {
  readonly name: string
  readonly leadsToState: boolean
  readonly applicationId: string
  readonly taskId: string
  readonly stateDir: string | undefined
  readonly appConfigs: Readonly<Record<string, unknown>>
  readonly processorMetadata: Map<string, number>
  readonly shared: Map<string, unknown>
  readonly sensors = new Sensors()
  received = 0
  /** Undefined until the processor returns a promise for the first time. */
  calls: AsyncCalls | undefined
  readonly #node: ProcessorNode
  readonly #children: readonly Step[]
  readonly #scope: TaskScope
  readonly #stores: StoreLookup
  readonly #watermarkListeners: ((watermarkMs: number) => number)[] = []
  #processor: Processor | undefined

  constructor(
    node: ProcessorNode,
    children: readonly Step[],
    scope: TaskScope,
    stores: StoreLookup,
  ) {
    this.name = node.name
    this.leadsToState = node.stores.length > 0 || children.some((child) => child.leadsToState)
    this.applicationId = scope.config.applicationId
    this.taskId = scope.id
    this.stateDir = stores.directory
    this.appConfigs = scope.config.given
    this.processorMetadata = scope.processorMetadata
    this.shared = scope.shared
    this.#node = node
    this.#children = children
    this.#scope = scope
    this.#stores = stores
  }

  get runsOnCluster(): boolean {
    return this.#scope.output.isCluster === true
  }

  get windowCloseIdleMs(): number {
    return this.#scope.config.windowCloseIdleMs
  }

  isCaughtUp(): boolean {
    return this.#scope.isCaughtUp()
  }

  get followsWatermarks(): boolean {
    return this.#scope.followsWatermarks
  }

  get isDelayed(): boolean {
    return this.#delayedStores.length > 0
  }

  get #delayedStores(): string[] {
    return this.#node.stores.filter((store) => this.#scope.delayedStores.has(store))
  }

  onWatermark(listener: (watermarkMs: number) => number): void {
    this.#watermarkListeners.push(listener)
  }

  /**
   * Takes its watermark from `timesMs`, and lowers those of its children to that of its results.
   * Through `storeTimesMs`, each side of a join also waits for the input of the other.
   */
  advance(timesMs: Map<string, number>, storeTimesMs: Map<string, number>): void {
    const stores = this.#delayedStores
    const sharedMs = stores.map((store) => storeTimesMs.get(store) ?? Infinity)
    let timeMs = Math.min(timesMs.get(this.name) ?? -1, ...sharedMs)
    for (const store of stores) storeTimesMs.set(store, timeMs)
    for (const listener of this.#watermarkListeners)
      if (timeMs >= 0) this.#punctuate(() => (timeMs = listener(timeMs)))
    for (const { name } of this.#children)
      timesMs.set(name, Math.min(timeMs, timesMs.get(name) ?? -1))
  }

  checkTimestamp(timestamp: number): void {
    this.#scope.checkTimestamp(timestamp)
  }

  initialize(): void {
    try {
      this.#processor = this.#node.create(this)
    } catch (cause) {
      throw new StreamsError(
        `Task ${this.taskId} cannot create the processor ${this.name}: ${messageOf(cause)}`,
        { cause },
      )
    }
  }

  close(): void {
    const processor = this.#processor
    this.#processor = undefined
    const fail = (cause: unknown): never => {
      throw new TaskFailure(
        `Task ${this.taskId} cannot close the processor ${this.name}: ${messageOf(cause)}`,
        { cause },
      )
    }
    try {
      const result = processor?.close?.()
      if (isThenable(result)) this.#adopt(undefined, result.then(undefined, fail))
    } catch (cause) {
      fail(cause)
    }
  }

  receive(record: StreamRecord): void {
    this.received++
    if (this.calls !== undefined) return this.calls.add(record)
    if (this.#processor === undefined)
      throw new StreamsError(`The processor ${this.name} is closed, or has not been created yet`)
    try {
      const result = this.#processor.process(record)
      if (result !== undefined) this.#adopt(record, result)
    } catch (error) {
      processingFailed(this.#scope, error, this.name, record)
    }
  }

  forward(record: StreamRecord, childName?: string): void {
    if (record.key === undefined || record.value === undefined)
      record = { ...record, key: record.key ?? null, value: record.value ?? null }
    if (this.calls === undefined) return this.#emit(record, childName)
    const call = this.calls.current
    if (call === undefined) this.#emit(record, childName)
    else call.forwarded.push([record, childName])
  }

  forwardFrom(origin: RecordContext, record: StreamRecord): void {
    const scope = this.#scope
    const outer = scope.current
    scope.current = origin
    try {
      this.#emit(record, undefined)
    } finally {
      scope.current = outer
    }
  }

  attempt(origin: RecordContext | undefined, record: StreamRecord, work: () => void): void {
    try {
      work()
    } catch (error) {
      this.#scope.within(origin ?? withoutInput(record.timestamp), () =>
        processingFailed(this.#scope, error, this.name, record),
      )
    }
  }

  getStateStore<S>(store: StoreBuilder<S> | string): S {
    const name = typeof store === 'string' ? store : store.name
    const found =
      this.#stores.global(name) ??
      (this.#node.stores.includes(name) ? this.#stores.local(name) : undefined)
    if (found !== undefined) return found as S
    throw new StreamsError(
      `The store ${name} is not connected to the processor ${this.name}: list it among the processor's stores`,
    )
  }

  schedule(
    intervalMs: number,
    type: PunctuationType,
    punctuator: (timestamp: number) => unknown,
    startMs?: number,
  ): Cancellable {
    const scope = this.#scope
    if (scope.output.onlyFillsStores === true)
      throw new StreamsError(
        `${this.name} fills a store from its topic, so it cannot have punctuators`,
      )
    if (!Number.isInteger(intervalMs) || intervalMs < 1)
      throw new RangeError(
        `The interval of a punctuator must be a whole number of milliseconds, 1 or more, not ${intervalMs}`,
      )
    if (startMs !== undefined && !(startMs >= 0))
      throw new RangeError(`The start of a punctuator must not be negative: ${startMs}`)
    if (!Object.hasOwn(scope.punctuations, type))
      throw new RangeError(`A punctuator follows 'stream-time' or 'wall-clock-time', not '${type}'`)
    const nowMs = type === 'stream-time' ? scope.streamTimeMs : scope.clock.nowMs()
    let firstMs = type === 'stream-time' ? 0 : nowMs + intervalMs
    if (startMs !== undefined)
      firstMs = startMs < nowMs ? nextAfter(nowMs, startMs, intervalMs) : startMs
    return scope.punctuations[type].add(firstMs, intervalMs, (timestamp) =>
      scope.within(withoutInput(timestamp), () => this.#punctuate(() => punctuator(timestamp))),
    )
  }

  sensor(name: string): Sensor {
    return this.sensors.named(name)
  }

  commit(): void {
    this.#scope.isCommitRequested = true
  }

  recordContext(): RecordContext {
    return this.#scope.current ?? this.calls?.current?.context ?? this.#scope.record
  }

  recordMetadata(): RecordMetadata | undefined {
    const { topic, partition, offset } = this.recordContext()
    return topic === null ? undefined : { topic, partition, offset }
  }

  currentSystemTimeMs(): number {
    return this.#scope.nowMs
  }

  currentStreamTimeMs(): number {
    return this.#scope.streamTimeMs
  }

  dropLate(reason: string): void {
    this.#scope.late++
    this.#scope.drop(reason)
  }

  drop(reason?: string): void {
    if (reason === undefined) this.#scope.dropped++
    else this.#scope.drop(reason)
  }

  #punctuate(punctuator: () => unknown): void {
    if (this.calls !== undefined) return this.calls.punctuate(punctuator)
    try {
      this.#adopt(undefined, punctuator())
    } catch (error) {
      processingFailed(this.#scope, error, this.name, undefined)
    }
  }

  #adopt(record: StreamRecord | undefined, result: unknown): void {
    if (!isThenable(result)) return
    this.calls ??= new AsyncCalls(this.#scope, {
      name: this.name,
      process: (stored) => this.#processor?.process(stored),
      emit: (stored, childName) => this.#emit(stored, childName),
    })
    this.calls.adopt(record, result)
  }

  /** The children see the record's timestamp and headers as those of the current input. */
  #emit(record: StreamRecord, childName: string | undefined): void {
    const scope = this.#scope
    const outer = scope.current
    if (outer === undefined)
      throw new StreamsError(
        `${this.name} has called forward() after its work had ended: return the promise of the work that forwards`,
      )
    const { timestamp, headers } = record
    if (timestamp === outer.timestamp && headers === outer.headers)
      return this.#toChildren(record, childName)
    if (!Number.isInteger(timestamp) || timestamp < 0)
      throw new StreamsError(
        `The timestamp of a record must be a whole number of milliseconds, 0 or more, not ${timestamp}`,
      )
    if (!Array.isArray(headers))
      throw new StreamsError('A record must have a list of headers, which may be empty')
    scope.current = {
      topic: outer.topic,
      partition: outer.partition,
      offset: outer.offset,
      timestamp,
      headers,
      partitionTimeMs: outer.partitionTimeMs,
    }
    try {
      this.#toChildren(record, childName)
    } finally {
      scope.current = outer
    }
  }

  #toChildren(record: StreamRecord, childName: string | undefined): void {
    const children = this.#children
    if (children.length === 1 && childName === undefined) return children[0]?.receive(record)
    for (const child of children) {
      if (childName === undefined) child.receive(record)
      else if (child.name === childName) return child.receive(record)
    }
    if (childName !== undefined)
      throw new StreamsError(`The processor ${this.name} has no child ${childName}`)
  }
}
