import type { Step } from '../plan/plan.ts'

/**
 * How much older than earlier results a result of this step can be, because it has waited for a
 * window to close. A later window adds this to its grace period.
 */
export function delayMs(step: Step): number {
  if (step.kind === 'read') return 0
  if (step.kind !== 'join') return delayMs(step.input)
  const earlierMs = Math.max(delayMs(step.left), delayMs(step.right))
  if (step.type === 'INNER' || step.within?.graceMs === undefined) return earlierMs
  const { beforeMs, afterMs, graceMs } = step.within
  return earlierMs + Math.max(beforeMs, afterMs) + graceMs
}
