import type { BrokerConfig } from '@samsa/config'
import { backoffMs } from '@samsa/ports'
import type { Clock, Logger, Random, Timer } from '@samsa/ports'
import { AssertionFailure, Ring } from '@samsa/stdx'

/** The timers of tiered storage, so that none outlives the node. */
export class Timers {
  isStopped = false
  readonly #clock: Clock
  readonly #pending = new Map<Timer, (() => void) | undefined>()

  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** After `stop` it calls `cancelled` instead. */
  after(delayMs: number, fire: () => void, cancelled?: () => void): Timer {
    const timer = this.#clock.after(delayMs, () => {
      this.#pending.delete(timer)
      fire()
    })
    this.#pending.set(timer, cancelled)
    if (this.isStopped) this.stop()
    return { cancel: () => void (this.#pending.delete(timer) && timer.cancel()) }
  }

  every(delayMs: number, fire: () => void): void {
    this.after(delayMs, () => {
      fire()
      this.every(delayMs, fire)
    })
  }

  /** Rejects if the node stops. */
  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve, reject) =>
      this.after(delayMs, resolve, () => reject(new Error('the node stops'))),
    )
  }

  stop(): void {
    this.isStopped = true
    for (const [timer, cancelled] of this.#pending) {
      timer.cancel()
      cancelled?.()
    }
    this.#pending.clear()
  }
}

/**
 * Limits how many tasks run at a time, in place of one of Kafka's thread pools. The others wait in
 * order.
 */
export class Pool {
  readonly #size: () => number
  readonly #waiting = new Ring<() => void>()
  #running = 0

  constructor(size: () => number) {
    this.#size = size
  }

  get waitingCount(): number {
    return this.#waiting.length
  }

  /** From 0 to 1. */
  get idleShare(): number {
    return Math.max(0, 1 - this.#running / this.#size())
  }

  async run<Result>(task: () => Promise<Result>): Promise<Result> {
    if (this.#running < this.#size()) this.#running++
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    try {
      return await task()
    } finally {
      for (
        this.#running--;
        this.#running < this.#size() && this.#waiting.length > 0;
        this.#running++
      )
        this.#waiting.shift()?.()
    }
  }
}

export interface TaskDependencies {
  readonly timers: Timers
  readonly logger: Logger
  readonly config: { readonly static: BrokerConfig }
  readonly world: { readonly random: Random }
}

/**
 * Work that is repeated on request, never twice at a time. After a failure it is repeated with
 * `remote.log.manager.task.retry.*`.
 */
export class Task {
  readonly #dependencies: TaskDependencies
  readonly #pool: Pool
  readonly #failure: string
  readonly #work: () => Promise<void>
  #isRequested = false
  #isRunning = false

  /** `failure` is the log line if the work rejects. */
  constructor(
    dependencies: TaskDependencies,
    pool: Pool,
    failure: string,
    work: () => Promise<void>,
  ) {
    this.#dependencies = dependencies
    this.#pool = pool
    this.#failure = failure
    this.#work = work
  }

  request(): void {
    this.#isRequested = true
    if (!this.#isRunning) void this.#run()
  }

  async #run(): Promise<void> {
    const { timers, logger } = this.#dependencies
    this.#isRunning = true
    let failures = 0
    while (this.#isRequested) {
      try {
        if (failures > 0) await timers.sleep(this.#backoffMs(failures))
        await this.#pool.run(async () => {
          // Thousands of tasks with nothing to do must not run in one turn.
          await timers.sleep(0)
          this.#isRequested = false
          await this.#work()
        })
        failures = 0
      } catch (error) {
        if (timers.isStopped) return
        logFailure(logger, this.#failure, error)
        this.#isRequested = true
        failures++
      }
    }
    this.#isRunning = false
  }

  #backoffMs(failures: number): number {
    const { config, world } = this.#dependencies
    const firstMs = config.static.get('remote.log.manager.task.retry.backoff.ms')
    const largestMs = config.static.get('remote.log.manager.task.retry.backoff.max.ms')
    const jitter = config.static.get('remote.log.manager.task.retry.jitter')
    return backoffMs(failures - 1, world.random, { firstMs, largestMs, jitter })
  }
}

/**
 * Failures of the store, the disk or another broker are warnings. A bug is an error with its stack.
 */
export function logFailure(logger: Logger, message: string, error: unknown): void {
  const isBug =
    error instanceof AssertionFailure || error instanceof TypeError || error instanceof RangeError
  if (isBug || !(error instanceof Error)) logger.error(message, { error })
  else logger.warn(message, { reason: error.message })
}
