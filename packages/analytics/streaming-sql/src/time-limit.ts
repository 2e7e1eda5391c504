// All queries of a server share a thread, and a short statement can ask for any amount of work.
// So planning a statement, and each step for one row, has a limit on its CPU time. Unlike the time
// on the clock, that does not grow on a busy machine.
import { NoTimerError, runWithin, threadCpuMs } from '@samsa/node-runtime'
import { LimitError } from './sql-error.ts'

let maxCpuMs = 1000
/** In characters and items. Most rows need less, and so never read the CPU time. */
const WORK_PER_CHECK = 20_000
/** Less than this takes milliseconds, and does not pay for a watchdog. */
export const WATCHED_WORK = 1_000_000
const MAX_CONSTANT_BYTES = 256 * 1024 * 1024

class TimeLimitError extends LimitError {
  constructor() {
    super(`The query needs more than ${maxCpuMs} ms for its constants or for one record.`, {
      suggestion:
        'Use simpler expressions, or shorter values. A server has the setting max.step.cpu.ms.',
    })
  }
}

/** Changes the limit for all queries of this thread. */
export function setTimeLimit(cpuMs: number): void {
  maxCpuMs = cpuMs
}

export function timeLimitMs(): number {
  return maxCpuMs
}

/** It grows with all work that may have taken long. */
export const costlyWork = { count: 0 }

/** The limited work is synchronous, so there is only one at a time. */
const current = {
  isRunning: false,
  isOver: false,
  uncheckedWork: 0,
  endMs: Infinity,
  constantBytes: 0,
}

/**
 * Returns `work(input)`. Throws a TimeLimitError if that took too long, even if `work` has caught
 * the error. Nested calls share the limit of the outermost.
 */
export function withTimeLimit<Input, Result>(work: (input: Input) => Result, input: Input): Result {
  const isOutermost = !current.isRunning
  current.isRunning = true
  try {
    const result = work(input)
    if (current.isOver) throw new TimeLimitError()
    return result
  } finally {
    if (isOutermost) endStep()
  }
}

/** Also call it after V8 has stopped a step, which skips its `finally`. */
export function endStep(): void {
  current.isRunning = current.isOver = false
  current.uncheckedWork = current.constantBytes = 0
  current.endMs = Infinity
}

/** Notes a constant that planning has computed. A second is enough to fill the heap with them. */
export function keepConstant(bytes: number): void {
  if (current.isRunning) current.constantBytes += bytes
  if (current.constantBytes > MAX_CONSTANT_BYTES)
    throw new LimitError(`The constants of the query need more than ${MAX_CONSTANT_BYTES} bytes.`)
}

/** Notes work of about this many characters or items. Throws a TimeLimitError. */
export function spend(work: number): void {
  if (!current.isRunning || (current.uncheckedWork += work) < WORK_PER_CHECK) return
  const nowMs = threadCpuMs()
  costlyWork.count++
  current.endMs = Math.min(current.endMs, nowMs + maxCpuMs)
  current.isOver = nowMs > current.endMs
  if (current.isOver) throw new TimeLimitError()
  current.uncheckedWork = 0
}

/** As `runWithin`. Without a timer the query fails, since any other error would become a NULL. */
export function withWatchdog<Result>(
  timeoutMs: number,
  work: () => Result,
): { readonly result: Result } | undefined {
  try {
    return runWithin(timeoutMs, work)
  } catch (error) {
    throw error instanceof NoTimerError ? new LimitError(error.message) : error
  }
}

/** For one operation that may take long. It may be stopped, and started again. */
export function spendOn<Result>(work: number, operation: () => Result): Result {
  spend(work)
  if (!current.isRunning || work < WATCHED_WORK) return operation()
  // The watchdog goes by the clock, so it can stop an operation that has had little of the CPU.
  for (let timeoutMs = Math.ceil(maxCpuMs / 4); ; timeoutMs *= 2) {
    const finished = withWatchdog(timeoutMs, operation)
    if (finished !== undefined) return finished.result
    spend(work)
  }
}
