import { sleep } from '@samsa/ports'
import { asError } from '@samsa/stdx'

import type { Application } from '../runtime/application.ts'
import { isTransient } from '../runtime/thread-clients.ts'
import type { ThreadClients } from '../runtime/thread-clients.ts'
import { Flow } from './flow.ts'
import type { MergedInput } from './merged-input.ts'
import { describeRemedy } from './missing-repartitions.ts'
import { NO_PROGRESS } from './progress.ts'
import type { OutputProgress } from './progress.ts'
import { Spool } from './spool.ts'
import { Survey } from './survey.ts'

/** The time between two surveys grows from the first of these to the second while a wait lasts. */
const SHORTEST_INTERVAL_MS = 40
const LONGEST_INTERVAL_MS = 1000
const WARNING_INTERVAL_MS = 30_000

/** Takes surveys for the tasks of one stream thread, while they need them. */
export class ThreadWatermarks {
  readonly flow: Flow
  readonly spool: Spool
  /** A paused thread still commits, but closes no windows. */
  isPaused = false
  readonly #app: Application
  readonly #signal: AbortSignal
  readonly #survey: Survey
  readonly #wake: () => void
  /** Each with whether it needs watermarks while none of its records waits. */
  readonly #inputs = new Map<MergedInput, boolean>()
  #surveying: Promise<void> | undefined
  #surveyedAtMs = -Infinity
  #warnedAtMs = -Infinity
  #output: OutputProgress = NO_PROGRESS

  constructor(app: Application, clients: ThreadClients, wake: () => void) {
    const { plan, config, world } = app
    const path = `${config.stateDir}/waiting-${clients.processId}`
    this.flow = new Flow(plan, config)
    this.spool = new Spool(
      world.disk,
      path,
      clients.prefetchMaxBytes / 8,
      config.sharedMemory?.spools,
    )
    this.#app = app
    this.#signal = clients.signal
    this.#survey = new Survey(app, clients, this.flow)
    this.#wake = wake
    const topics = this.flow.stages.unordered.map((source) => String(source.topics))
    if (topics.length > 0 && config.watermarks !== 'none')
      app.logger.warn(
        `A window or a join cannot wait for a topic that its own sub-topology feeds, so its results depend on timing. ${describeRemedy(plan.subtopologies)}`,
        { topics },
      )
  }

  add(input: MergedInput, closesWindows: boolean): void {
    this.#inputs.set(input, closesWindows)
  }

  remove(input: MergedInput): void {
    this.#inputs.delete(input)
  }

  /** Call it after a rebalance. */
  forgetLayout(): void {
    this.#survey.isLayoutStale = true
  }

  /** Starts a survey if one is due. Call it after the tasks have processed what they can. */
  attend(): void {
    if (this.dueInMs <= 0) void this.#takeSurvey()
  }

  get dueInMs(): number {
    if (this.#surveying !== undefined) return Infinity
    let intervalMs = Infinity
    for (const [{ wait, confirmableAtMs }, closesWindows] of this.#inputs) {
      if (wait === undefined && !closesWindows) continue
      intervalMs = Math.min(intervalMs, LONGEST_INTERVAL_MS, (wait?.waitMs ?? Infinity) / 16)
      for (const atMs of confirmableAtMs)
        if (atMs > this.#surveyedAtMs) intervalMs = Math.min(intervalMs, atMs - this.#surveyedAtMs)
    }
    if (intervalMs === Infinity) return Infinity
    // While queries wait for their turns, most surveys would find no progress.
    const crowdMs = SHORTEST_INTERVAL_MS * (this.#app.config.sharedMemory?.prefetch.waiting ?? 0)
    intervalMs = Math.max(intervalMs, Math.min(crowdMs, 4 * LONGEST_INTERVAL_MS))
    return this.#surveyedAtMs + Math.max(SHORTEST_INTERVAL_MS, intervalMs) - this.#nowMs
  }

  /** See `KafkaStreams.outputProgress`. */
  async outputProgress(): Promise<OutputProgress> {
    await this.#takeSurvey()
    return this.#output
  }

  get #nowMs(): number {
    return this.#app.world.clock.monotonicMs()
  }

  async #takeSurvey(): Promise<void> {
    this.#surveying ??= this.#surveyOnce().finally(() => {
      this.#surveying = undefined
      if (this.#inputs.size > 0) this.#wake()
    })
    await this.#surveying
  }

  async #surveyOnce(): Promise<void> {
    const { world, logger } = this.#app
    try {
      const delayMs = this.#surveyedAtMs + SHORTEST_INTERVAL_MS - this.#nowMs
      if (delayMs > 0) await sleep(world.clock, delayMs, this.#signal)
      this.#surveyedAtMs = this.#nowMs
      const result = await this.#survey.take()
      this.#output = result.output
      for (const input of this.#inputs.keys()) input.learn(result)
    } catch (error) {
      this.forgetLayout()
      // An outage of the brokers is reported by the clients.
      if (this.#signal.aborted || isTransient(error)) return
      if (this.#nowMs < this.#warnedAtMs + WARNING_INTERVAL_MS) return
      this.#warnedAtMs = this.#nowMs
      logger.warn('Records wait, because the progress of their upstream tasks cannot be read', {
        error: asError(error).message,
      })
    }
  }
}
