import { listSteps } from './plan.ts'
import type { Step } from './plan.ts'

/**
 * Whether some results of a step come after newer ones, because an outer join has waited for their
 * partners. `isDelayedTopic` says the same of a source.
 */
export function isDelayed(last: Step, isDelayedTopic: (topic: string) => boolean): boolean {
  return listSteps(last).some((step) => {
    if (step.kind === 'read') return isDelayedTopic(step.source.topic)
    return step.kind === 'join' && step.type !== 'INNER' && step.within?.graceMs !== undefined
  })
}
