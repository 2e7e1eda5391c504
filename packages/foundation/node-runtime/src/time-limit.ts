import { createContext, Script } from 'node:vm'
import type { Context } from 'node:vm'

import { hasFreeDescriptors } from './descriptors.ts'

/** For the event loop of the timer's thread, and a few to spare. */
const TIMER_DESCRIPTORS = 8

/** The work has not begun. */
export class NoTimerError extends Error {
  override readonly name = 'NoTimerError'
}

let runner: { readonly script: Script; readonly context: Context } | undefined

/**
 * Runs synchronous work, and returns undefined if V8 had to stop it after `timeoutMs`. Its
 * `finally` blocks then do not run, so it must not leave shared state half changed. A call costs
 * about 0.1 ms.
 * @throws NoTimerError if the process lacks the descriptors for the timer.
 */
export function runWithin<T>(timeoutMs: number, work: () => T): { readonly result: T } | undefined {
  if (!hasFreeDescriptors(TIMER_DESCRIPTORS))
    throw new NoTimerError('The process has too many open files to time this work. Raise ulimit -n')
  const { script, context } = (runner ??= {
    script: new Script('work()'),
    context: createContext(),
  })
  context['work'] = work
  try {
    return { result: script.runInContext(context, { timeout: timeoutMs, displayErrors: false }) }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return undefined
    throw error
  } finally {
    context['work'] = undefined
  }
}

/**
 * The CPU time that this thread has used, in milliseconds; where a runtime cannot tell, that of the
 * process. A call costs about a microsecond.
 */
export function threadCpuMs(): number {
  const { user, system } = process.threadCpuUsage?.() ?? process.cpuUsage()
  return (user + system) / 1000
}
