import type { Scenario } from '@samsa/sim'
import { runCluster, WORKLOADS } from './cluster.sim.ts'
import type { Variant } from './cluster.sim.ts'
import type { Fault } from './cluster/fault-schedule.ts'
import { shareGroup } from './cluster/share-members.ts'
import { tiered, TIERED_WORKLOADS } from './tiered.sim.ts'

/** The calls that take a file descriptor. */
const OPENING = ['open', 'list', 'syncDirectory']
/** A call that has failed on a slow disk may be reported after the fault has ended. */
const REPORT_MS = 500
/** The other faults of a seed are about six. */
const WEIGHT = 10

/**
 * A node runs out of descriptors, for all or some of its calls. It must continue by itself
 * afterwards. It is restarted only if it has exited, or has taken a directory offline.
 */
const fewDescriptors: Fault = (schedule, id, machine) => {
  const { cluster, prng } = schedule
  if (!schedule.claim(id, 'none')) return undefined
  // The node may exit, but it need not.
  if (!schedule.harm(id, 'crash')) return void schedule.release(id)
  const share = prng.pick([0.05, 0.3, 1]) ?? 1
  cluster.badDisks.add(id)
  machine.volume.fault = (action) =>
    OPENING.includes(action) && prng.chance(share) ? 'EMFILE' : undefined
  return () => {
    machine.volume.fault = undefined
    cluster.simulation.after(REPORT_MS, () => {
      if (cluster.hasOfflineDirectory(id)) machine.kill()
      cluster.badDisks.delete(id)
      schedule.release(id)
    })
  }
}

const plain: Variant = { plan: (plan) => plan, workloads: [], faults: [], finish: async () => {} }

function withFewDescriptors(variant: Variant): Variant {
  const faults: Variant['faults'] = Array.from({ length: WEIGHT }, () => [
    'few descriptors',
    fewDescriptors,
  ])
  return { ...variant, faults: [...variant.faults, ...faults] }
}

/** The cluster of `cluster.sim.ts` with one more fault. Every third seed is tiered. */
export const scenario: Scenario = {
  name: 'descriptors',
  run: (seed, print) =>
    seed % 3 === 0
      ? runCluster(seed, print, TIERED_WORKLOADS, (prng) => withFewDescriptors(tiered(prng)))
      : runCluster(seed, print, [...WORKLOADS, shareGroup], () => withFewDescriptors(plain)),
}
