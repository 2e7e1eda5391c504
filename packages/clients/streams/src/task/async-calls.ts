import { inspect } from 'node:util'

import { Ring } from '@samsa/stdx'

import type { RecordContext } from '../processor/processor.ts'
import type { StreamRecord } from '../processor/record.ts'
import { processingFailed } from './failures.ts'
import { continuations } from './task-scope.ts'
import type { RawInput, TaskScope } from './task-scope.ts'

interface AsyncNode {
  readonly name: string
  process(record: StreamRecord): void | Promise<void>
  emit(record: StreamRecord, childName: string | undefined): void
}

/** The calls with one key that have not ended. Only the first of them may run. */
interface Lane {
  readonly key: unknown
  readonly calls: Call[]
}

/** One call of a processor, or of a punctuator, which has no record. */
class Call {
  readonly owner: AsyncCalls
  record: StreamRecord | undefined
  raw: RawInput | undefined
  readonly forwarded: [StreamRecord, childName: string | undefined][] = []
  context: RecordContext
  lane: Lane | undefined
  startedAtMs: number
  hasEnded = false
  failure: { readonly thrown: unknown } | undefined

  constructor(owner: AsyncCalls, record: StreamRecord | undefined, scope: TaskScope) {
    this.owner = owner
    this.record = record
    this.context = scope.record
    this.raw = scope.rawInput(this.context)
    this.startedAtMs = scope.clock.monotonicMs()
  }

  get bytes(): number {
    return (this.raw?.key?.length ?? 0) + (this.raw?.value?.length ?? 0)
  }

  /** The task keeps its first and its last call, and so does any timer or socket that one creates. */
  release(): void {
    this.record = this.raw = this.lane = undefined
    this.forwarded.length = 0
  }
}

/**
 * A commit waits for all calls, and a transaction must not time out meanwhile. So the input stops
 * when the calls of one key would take this long.
 */
const LONGEST_LANE_MS = 1000
/** The assumed duration of a call until one has ended. */
const FIRST_GUESS_MS = 100

/**
 * The calls of a processor that has returned a promise. Calls with different keys run concurrently,
 * calls with the same key one after the other. What they forward is passed on in the order of the
 * input, so that windows and joins downstream give the same results as after a synchronous step.
 */
export class AsyncCalls {
  readonly #scope: TaskScope
  readonly #node: AsyncNode
  /** In the order of the input, until their results have been passed on. */
  readonly #calls = new Ring<Call>()
  /** Calls that only wait for `async.max.in.flight`. */
  readonly #ready = new Ring<Call>()
  readonly #lanes = new Map<unknown, Lane>()
  #first: Call | undefined
  #running = 0
  #latencyMs = FIRST_GUESS_MS

  constructor(scope: TaskScope, node: AsyncNode) {
    this.#scope = scope
    this.#node = node
  }

  /** When the oldest call began, on the monotonic clock; undefined if there is none. */
  get busySinceMs(): number | undefined {
    return this.#calls.at(0)?.startedAtMs
  }

  /** Whether the task must wait before it reads more input. */
  get isFull(): boolean {
    const last = this.#calls.at(-1)
    if (last === undefined) return false
    const waiting = (last.lane?.calls.length ?? 1) - 1
    return (
      this.#calls.length >= this.#scope.config.asyncMaxInFlight ||
      waiting * this.#latencyMs >= LONGEST_LANE_MS
    )
  }

  /** The call to which the running code belongs; undefined if that call has ended. */
  get current(): Call | undefined {
    const stored = continuations.getStore()
    const call = stored instanceof Call && stored.owner === this ? stored : this.#first
    return call?.hasEnded === false ? call : undefined
  }

  /** Takes over the first call that has returned a promise. It runs already. */
  adopt(record: StreamRecord | undefined, result: PromiseLike<unknown>): void {
    const call = this.#append(record)
    this.#first = call
    this.#scope.untracked = call
    this.#running++
    this.#watch(call, result)
  }

  add(record: StreamRecord): void {
    const call = this.#append(record)
    if (call.lane === undefined || call.lane.calls.length === 1) this.#ready.push(call)
    this.#startReady()
  }

  punctuate(punctuator: () => unknown): void {
    this.#start(this.#append(undefined), punctuator)
  }

  #append(record: StreamRecord | undefined): Call {
    const key = laneKey(record?.key)
    const call = new Call(this, record, this.#scope)
    this.#calls.push(call)
    this.#scope.inFlight++
    this.#scope.inFlightBytes += call.bytes
    if (key === undefined) return call
    call.lane = this.#lanes.get(key) ?? { key, calls: [] }
    if (call.lane.calls.push(call) === 1) this.#lanes.set(key, call.lane)
    return call
  }

  #startReady(): void {
    while (this.#running < this.#scope.config.asyncMaxInFlight) {
      const call = this.#ready.shift()
      const record = call?.record
      if (call === undefined || record === undefined) return
      this.#start(call, () => this.#node.process(record))
    }
  }

  #start(call: Call, work: () => unknown): void {
    this.#running++
    call.startedAtMs = this.#scope.clock.monotonicMs()
    try {
      const result = this.#scope.within(call.context, () => continuations.run(call, work))
      this.#watch(call, result)
    } catch (thrown) {
      this.#watch(call, Promise.reject(thrown))
    }
  }

  #watch(call: Call, result: unknown): void {
    Promise.resolve(result).then(
      () => this.#ended(call, undefined),
      (thrown: unknown) => this.#ended(call, { thrown }),
    )
  }

  #ended(call: Call, failure: Call['failure']): void {
    const scope = this.#scope
    call.hasEnded = true
    call.failure = failure
    if (scope.isClosed || scope.failure !== undefined) return
    scope.nowMs = scope.clock.nowMs()
    this.#latencyMs += (scope.clock.monotonicMs() - call.startedAtMs - this.#latencyMs) / 4
    this.#running--
    // After an error the next call of the key waits until the exception handler has decided.
    if (failure === undefined) this.#leaveLane(call)
    const before = this.#calls.length
    try {
      for (let oldest = this.#calls.at(0); oldest?.hasEnded === true; oldest = this.#calls.at(0))
        this.#passOn(oldest)
      this.#startReady()
    } catch (error) {
      scope.fail(error)
    }
    scope.ended(before - this.#calls.length)
  }

  #leaveLane({ lane }: Call): void {
    if (lane === undefined) return
    lane.calls.shift()
    const [next] = lane.calls
    if (next === undefined) this.#lanes.delete(lane.key)
    else this.#ready.push(next)
  }

  #passOn(call: Call): void {
    const scope = this.#scope
    this.#calls.shift()
    scope.inFlightBytes -= call.bytes
    scope.rawInput = ({ topic, offset }) =>
      topic === call.context.topic && offset === call.context.offset ? call.raw : undefined
    scope.within(call.context, () => {
      let { failure } = call
      try {
        for (const [record, childName] of call.forwarded) this.#node.emit(record, childName)
      } catch (thrown) {
        // In a synchronous step, `forward` would have thrown it.
        failure = { thrown }
      }
      if (failure === undefined) return
      processingFailed(scope, failure.thrown, this.#node.name, call.record)
      if (call.failure !== undefined) this.#leaveLane(call)
    })
    call.release()
  }
}

const WHOLE = { depth: null, maxArrayLength: null, maxStringLength: null, sorted: true } as const

/** Equal keys give the same primitive value. Records without a key have no lane. */
function laneKey(key: unknown): unknown {
  if (key === null || typeof key !== 'object') return key ?? undefined
  return Buffer.isBuffer(key) ? key.toString('latin1') : inspect(key, WHOLE)
}
