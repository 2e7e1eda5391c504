import { Lease } from '@samsa/operations'
import type { LeaseOptions } from '@samsa/operations'
import { sleep } from '@samsa/ports'
import { mapInGroups } from './concurrency.ts'
import { marksTopicOf } from './marks.ts'
import { draftPlan } from './plan.ts'
import type { Plan, PlanOptions } from './plan.ts'
import { ResourceError } from './resources.ts'
import type { Resources, Target } from './resources.ts'
import type { Stage } from './steps.ts'

export interface ApplyOptions extends PlanOptions {
  /** Gets the final plan before anything is changed. If it throws, nothing is. */
  readonly onPlan?: (plan: Plan) => Promise<void> | void
  /** By default a run waits for others for two minutes. */
  readonly lease?: Partial<LeaseOptions>
}

const SETTLE_MS = 10_000
const PAUSE_MS = 100

/**
 * Makes the cluster match the resources, and resolves to the plan. If that has `problems`, nothing
 * was changed. Only one run changes a cluster at a time, and it plans again when it is its turn.
 * Rejects with a LeaseError if its turn does not come, and with a ResourceError if a change fails;
 * the next run continues there, as it does after a kill.
 */
export async function applyResources(
  target: Target,
  resources: Resources,
  options: ApplyOptions = {},
): Promise<Plan> {
  const marks = marksTopicOf(target)
  const draft = () => draftPlan(target, marks, resources, options)
  let lease: Lease | undefined
  try {
    await marks.read()
    let { plan, stages } = await draft()
    if (plan.problems.length === 0 && stages.some(({ steps }) => steps.length > 0)) {
      lease = await Lease.acquire(marks, {
        holder: resources.owner,
        waitMs: 120_000,
        ...options.lease,
      })
      ;({ plan, stages } = await draft())
    }
    await options.onPlan?.(plan)
    if (lease === undefined || plan.problems.length > 0) return plan
    for (const stage of stages) await runStage(stage, lease)
    // Brokers learn of a change a moment after the controller. The next run must not plan with the
    // old state.
    const { clock } = target.cluster.world
    const endMs = clock.monotonicMs() + SETTLE_MS
    // The credentials of this run may be among the changes, so an error here is no failure of it.
    const isVisible = () =>
      draft()
        .then((next) => next.plan.changes.length === 0)
        .catch(() => true)
    while (plan.changes.length > 0 && !(await isVisible()) && clock.monotonicMs() < endMs)
      await sleep(clock, PAUSE_MS)
    return plan
  } finally {
    await lease?.release()
    await marks.close()
  }
}

async function runStage({ steps, isOrdered }: Stage, lease: Lease): Promise<void> {
  const run = async (step: Stage['steps'][number]): Promise<void> => {
    lease.check()
    try {
      await step.run(() => lease.check())
    } catch (cause) {
      if (step.change === undefined || !(cause instanceof Error)) throw cause
      const { source, action, kind, name } = step.change
      throw new ResourceError(
        `${source === undefined ? '' : `${source}: `}Cannot ${action} ${kind} ${name}: ${cause.message}`,
        { cause },
      )
    }
  }
  await mapInGroups(steps, run, isOrdered ? 1 : undefined)
}
