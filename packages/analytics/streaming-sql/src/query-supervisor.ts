// `time-limit.ts` bounds one step for one row. This bounds all that a record causes, also through
// joins and windows, and stops a function of a user that does not return (ADR 0083).
import { threadCpuMs } from '@samsa/node-runtime'
import { inMicrotask } from '@samsa/stdx'
import type { Supervisor } from '@samsa/streams'
import { LimitError } from './sql-error.ts'
import { costlyWork, endStep, spend, timeLimitMs, withWatchdog } from './time-limit.ts'

/** A run of costly records ends after this much CPU time. */
const RUN_CPU_MS = 10
/** A run also ends after this much output. */
const RUN_BYTES = 1024 * 1024
const COPIES_PER_CHECK = 16
/** Nothing is known of a user's function, so a few calls are enough to read the CPU time. */
const USER_WORK = 2000
/** The watchdog goes by the clock, which on a busy machine is ahead of the CPU time. */
const WATCHDOG_FACTOR = 3

/** The work is synchronous, so only one query runs at a time. */
let running: QuerySupervisor | undefined
let isWatched = false
let lastUserFunction = ''

/** One for each running query. It is the `supervisor` in the configuration of Streams. */
export class QuerySupervisor implements Supervisor {
  /** Set at the first call. A watchdog costs 0.1 ms, so from then on each run has one, not each call. */
  hasUserFunctions = false
  readonly #maxWrittenBytes: number
  #isNested = false
  #seenWork = 0
  #runEndMs = Infinity
  #recordEndMs = Infinity
  /** Since the query has last let other work run. */
  #writtenBytes = 0
  #runBytes = 0
  #copies = 0
  readonly #paused = (): void => void (this.#writtenBytes = 0)

  /** What one record or one flush of the caches writes is in memory at once: `maxWrittenBytes`. */
  constructor(maxWrittenBytes = Infinity) {
    this.#maxWrittenBytes = maxWrittenBytes
  }

  run<Result>(work: () => Result): Result {
    const outer = running
    const wasNested = this.#isNested
    this.#isNested = outer === this
    if (!this.#isNested) {
      this.#runEndMs = threadCpuMs() + RUN_CPU_MS
      this.#seenWork = costlyWork.count
      this.#runBytes = this.#copies = 0
    }
    // oxlint-disable-next-line typescript/no-this-alias -- expressions do not know their query
    running = this
    try {
      return this.hasUserFunctions ? watched(work) : work()
    } finally {
      running = outer
      this.#isNested = wasNested
    }
  }

  admits(): boolean {
    if (this.#isNested) return true
    if (this.#runBytes > RUN_BYTES) return false
    this.#copies = 0
    if (this.#seenWork === costlyWork.count) return true
    // Only a record that may have been slow pays for reading the time.
    if (threadCpuMs() > this.#runEndMs) return false
    this.#seenWork = costlyWork.count
    return true
  }

  writes(bytes: number): void {
    if (this.#writtenBytes === 0) inMicrotask(this.#paused)
    this.#runBytes += bytes
    this.#writtenBytes += bytes
    if (this.#writtenBytes <= this.#maxWrittenBytes) return
    throw new LimitError(
      `The query makes more than ${this.#maxWrittenBytes} bytes of results at once.`,
      {
        suggestion:
          "Let a record join, explode into or close fewer rows, or lower 'statestore.cache.max.bytes'. A server has the setting memory.max.bytes.",
      },
    )
  }

  countCopy(what: string): void {
    if (++this.#copies % COPIES_PER_CHECK !== 0) return
    const nowMs = threadCpuMs()
    costlyWork.count++
    if (this.#copies === COPIES_PER_CHECK) this.#recordEndMs = nowMs + timeLimitMs()
    if (nowMs <= this.#recordEndMs) return
    throw new LimitError(
      `The query needs more than ${timeLimitMs()} ms for one record, which has over ${this.#copies} ${what}.`,
      { suggestion: 'Use a shorter window. A server has the setting max.step.cpu.ms.' },
    )
  }
}

/** Notes that the current record is processed once more. Throws a LimitError. */
export function countCopy(what: 'partners in joins' | 'windows'): void {
  running?.countCopy(what)
}

/** Returns `call()`, which runs the function of a user. Throws a LimitError. */
export function callUserFunction<Result>(name: string, call: () => Result): Result {
  if (running !== undefined) running.hasUserFunctions = true
  lastUserFunction = name
  costlyWork.count++
  spend(USER_WORK)
  return watched(call)
}

function watched<Result>(work: () => Result): Result {
  if (isWatched) return work()
  const timeoutMs = WATCHDOG_FACTOR * timeLimitMs()
  isWatched = true
  try {
    const finished = withWatchdog(timeoutMs, work)
    if (finished !== undefined) return finished.result
  } finally {
    isWatched = false
  }
  endStep()
  throw new LimitError(
    `The query was stopped after ${timeoutMs} ms for one record. The last function of a user that it called was ${lastUserFunction}.`,
    { suggestion: 'Make that function faster. A server has the setting max.step.cpu.ms.' },
  )
}
