import type { Timer } from '@samsa/ports'
import { asError } from '@samsa/stdx'
import type { Cluster } from '../../cluster.ts'
import { timedOut, within } from '../../deadline.ts'
import { BufferExhaustedError } from '../../kafka-client-error.ts'
import type { OperationOptions } from '../../retry.ts'
import { Unfinished } from '../unfinished.ts'
import type { CallContext, SendCall, Wait } from './send-call.ts'
import { TopicLine } from './topic-line.ts'
import type { LineOwner } from './topic-line.ts'

export interface SendQueueOptions {
  readonly maxBlockMs: number
  /** A call has failed before the outcome of its records. */
  readonly failed: (error: Error) => void
}

/** What a waiting call holds besides its records: a promise, a timer and its state. */
const CALL_BYTES = 600
const LEAST_LIMIT_BYTES = 32 * 1024 * 1024
/** A loop that awaits nothing is ahead of any broker, so a queue that moves may be longer. */
const BURST_FACTOR = 8
const TICK_MS = 1000
/** Counted in ticks, so that a blocked event loop does not look like a stall. */
const STALL_TICKS = 5

/**
 * The calls that wait for metadata, a serializer or `buffer.memory`. Java blocks their threads.
 * Here the program can go on calling, so each call has its own deadline, and their memory a limit.
 */
export class SendQueue implements LineOwner {
  readonly #cluster: Cluster
  readonly #context: CallContext
  readonly #options: SendQueueOptions
  readonly #limitBytes: number
  readonly #lines = new Map<string, TopicLine>()
  readonly calls = new Unfinished<SendCall>()
  #bytes = 0
  #ticker: Timer | undefined
  #idleTicks = 0
  #admitsAll = false
  /** Shared by all calls: a stack for each would take more memory than its record. */
  #exhausted: Error | undefined

  constructor(cluster: Cluster, context: CallContext, options: SendQueueOptions) {
    this.#cluster = cluster
    this.#context = context
    this.#options = options
    this.#limitBytes = Math.max(context.room.totalBytes, LEAST_LIMIT_BYTES)
  }

  get isEmpty(): boolean {
    return this.calls.isEmpty
  }

  /** Throws if too much waits for another call. A topic that is stuck does not stop others. */
  admit(topic: string): void {
    const { room } = this.#context
    if (room.isFree && !this.#lines.has(topic)) return
    if (this.#admitsAll) return
    const limitBytes = this.#limitBytes * (this.#isStalled ? 1 : BURST_FACTOR)
    if (this.#bytes + room.excessBytes > limitBytes) throw this.#exhaustedError()
  }

  /** For `sendAll`: if the queue is short now, it admits all calls that `send` makes. */
  together<T>(send: () => T): T {
    this.#admitsAll = this.#bytes <= this.#limitBytes && !this.#isStalled
    try {
      return send()
    } finally {
      this.#admitsAll = false
    }
  }

  /** Adds the call's records to batches, now or later. Returns `outcome`, limited by `options`. */
  submit<T>(call: SendCall, outcome: Promise<T>, options: OperationOptions): Promise<T> {
    try {
      const wait = this.#lines.has(call.topic) ? 'turn' : call.advance()
      if (wait === undefined) call.hasEnded = true
      else this.#add(call, wait, options)
    } catch (error) {
      this.end(call, asError(error))
    }
    const hasLimits = options.timeoutMs !== undefined || options.signal !== undefined
    return hasLimits ? this.#limit(call, outcome, options) : outcome
  }

  failAll(error: Error): void {
    for (const call of this.calls.toArray()) this.end(call, error)
  }

  /** A `sendBatch` may be many times as large as the buffer: its time starts again. */
  progressed(call: SendCall): void {
    this.#idleTicks = 0
    if (call.timer !== undefined && !call.hasEnded) this.#startTimer(call)
  }

  end(call: SendCall, error?: Error): void {
    if (call.hasEnded) return
    call.hasEnded = true
    if (call.queuedBytes > 0) this.#removed(call)
    if (error === undefined) return
    call.fail(error)
    this.#options.failed(error)
  }

  get #isStalled(): boolean {
    return this.#idleTicks >= STALL_TICKS || this.#cluster.isMetadataFailing
  }

  #add(call: SendCall, wait: Wait | 'turn', { timeoutMs }: OperationOptions): void {
    call.detach()
    // One huge call must leave room for others.
    call.queuedBytes = Math.min(CALL_BYTES + call.estimateBytes(), this.#limitBytes / 2)
    this.#bytes += call.queuedBytes
    this.calls.opened(call)
    if (timeoutMs === undefined) this.#startTimer(call)
    this.#ticker ??= this.#context.clock.after(TICK_MS, () => this.#tick())
    const line = this.#lines.get(call.topic)
    if (wait === 'turn' || line !== undefined) line?.calls.add(call)
    else this.#lines.set(call.topic, new TopicLine(this.#context, this, call, wait))
  }

  #removed(call: SendCall): void {
    call.timer?.cancel()
    this.#bytes -= call.queuedBytes
    const line = this.#lines.get(call.topic)
    line?.remove(call)
    if (line?.calls.size === 0) this.#lines.delete(call.topic)
    this.calls.settled(call)
    if (!this.isEmpty) return
    this.#ticker?.cancel()
    this.#ticker = undefined
    this.#idleTicks = 0
  }

  async #limit<T>(call: SendCall, outcome: Promise<T>, options: OperationOptions): Promise<T> {
    let hasOutcome = false
    const watched = outcome.finally(() => (hasOutcome = true))
    const late = (timeoutMs: number): Error => this.#timedOut(call, timeoutMs)
    try {
      return await within(this.#context.clock, options, late, watched)
    } catch (error) {
      if (!call.hasEnded) this.end(call, asError(error))
      else if (!hasOutcome) this.#options.failed(asError(error))
      throw error
    }
  }

  #startTimer(call: SendCall): void {
    call.timer?.cancel()
    call.timer = this.#context.clock.after(
      this.#options.maxBlockMs,
      () => this.end(call, this.#timedOut(call, this.#options.maxBlockMs)),
      'timeout',
    )
  }

  #timedOut(call: SendCall, timeoutMs: number): Error {
    const line = call.hasEnded ? undefined : this.#lines.get(call.topic)
    return (
      line?.timedOut(call, timeoutMs) ??
      timedOut(`a send to topic ${call.topic}, which may still be written`, timeoutMs)
    )
  }

  /** A burst that does not move is cut back to the limit, from its end. */
  #tick(): void {
    this.#ticker = this.#context.clock.after(TICK_MS, () => this.#tick())
    this.#idleTicks++
    if (!this.#isStalled || this.#bytes <= this.#limitBytes) return
    let keptBytes = 0
    for (const call of this.calls.toArray()) {
      if (keptBytes > this.#limitBytes) this.end(call, this.#exhaustedError())
      keptBytes += call.queuedBytes
    }
  }

  #exhaustedError(): Error {
    return (this.#exhausted ??= new BufferExhaustedError(this.#limitBytes))
  }
}
