import { isMoving, planReplicas, targetsOf } from '@samsa/operations'
import type { Assignment, ClusterState, Goal } from '@samsa/operations'
import { formatBytes } from '@samsa/stdx'
import { nameOf } from '../tools/reassign/plan.ts'
import { clearThrottles, throttleReplication } from '../tools/reassign/throttles.ts'
import { counted } from '../words.ts'
import type { ClusterSession } from './cluster-session.ts'

export interface MoveOptions {
  /** Bytes per second and broker. */
  readonly throttle?: number
  readonly dryRun?: boolean
}

/** A controller refuses requests that make too many records. */
const PARTITIONS_PER_REQUEST = 1000
const SILENT = { out() {} }

/** Moves replicas until the goal is reached. The controller continues if the command is interrupted, and a second call waits for the same moves. */
export async function moveReplicas(
  session: ClusterSession,
  state: ClusterState,
  goal: Goal,
  { throttle, dryRun }: MoveOptions,
): Promise<void> {
  const present = targetsOf(state)
  const plan = planReplicas(present, goal)
  if (plan.length > 0) session.say(`Reassigning ${counted(plan.length, 'partition')}: ${formatBytes(bytesToCopy(state, plan))} to copy.`)
  if (dryRun === true) return await session.terminal.out(`${JSON.stringify({ version: 1, partitions: plan })}\n`)
  await session.admin(async (admin) => {
    if (throttle !== undefined)
      await throttleReplication(SILENT, admin, { moving: await admin.listPartitionReassignments(), targets: plan, present }, throttle)
    for (let at = 0; at < plan.length; at += PARTITIONS_PER_REQUEST)
      (await admin.alterPartitionReassignments(plan.slice(at, at + PARTITIONS_PER_REQUEST))).all()
  })
  const planned = new Map(plan.map((each) => [nameOf(each), each.replicas.join()]))
  const after = await session.until((now) => {
    if (now.controllers === undefined) return 'No active controller answers.'
    const left = now.partitions.filter(
      (each) => isMoving(each) || (planned.get(nameOf(each)) ?? each.replicas.join()) !== each.replicas.join(),
    )
    return left.length === 0 ? undefined : `${counted(left.length, 'partition')} and ${formatBytes(bytesToCopy(now, left))} left.`
  })
  if (throttle !== undefined) await session.admin((admin) => clearThrottles(SILENT, admin, after.partitions))
  await session.electPreferredLeaders()
}

/** How much the replicas of `targets` lack, compared with the largest replica of their partition. */
function bytesToCopy({ brokers }: ClusterState, targets: readonly Assignment[]): number {
  const stored = Map.groupBy(
    brokers.flatMap(({ id, directories }) => directories.flatMap(({ replicas }) => replicas.map((replica) => ({ ...replica, id })))),
    nameOf,
  )
  let bytes = 0
  for (const target of targets) {
    const sizes = new Map(stored.get(nameOf(target))?.map(({ id, sizeBytes }) => [id, sizeBytes]))
    for (const id of target.replicas) bytes += Math.max(0, ...sizes.values()) - (sizes.get(id) ?? 0)
  }
  return bytes
}
