import type { TaskContext } from './connector.ts'

const LONG_WAIT_MS = 15_000

/**
 * Waits for `work`. From `afterMs` on and until it ends, the status of the task has a warning with
 * this subject. `what` continues the words "The task has waited over 15 s for".
 */
export async function warnWhileWaiting<T>(
  context: Pick<TaskContext, 'warning'> & { readonly world: Pick<TaskContext['world'], 'clock'> },
  subject: string,
  what: string,
  work: Promise<T>,
  afterMs = LONG_WAIT_MS,
): Promise<T> {
  let hasWarned = false
  const timer = context.world.clock.after(afterMs, () => {
    hasWarned = true
    context.warning(subject, `The task has waited over ${afterMs / 1000} s for ${what}.`)
  })
  try {
    return await work
  } finally {
    timer.cancel()
    if (hasWarned) context.warning(subject, undefined)
  }
}
