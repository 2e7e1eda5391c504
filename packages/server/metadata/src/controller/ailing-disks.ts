import { directoryOf, isReassigning, preferredReplica } from '../image/partition-registration.ts'
import { because } from '../records/make-record.ts'
import type { MetadataRecord } from '../records/metadata-record.ts'
import type { ControllerState } from './controller-state.ts'
import type { DiskReport } from './disk-reports.ts'
import { MAX_ELECTIONS } from './elect-leaders.ts'
import { partitionContext, partitionsWhere } from './leader-changes.ts'
import type { PartitionRef } from './leader-changes.ts'
import { changePartition } from './partition-change.ts'

/**
 * Takes the slow and hung directories from the heartbeat of an active broker (ADR 0095). Moves
 * leaders away from them, and back when they have recovered. If most brokers report some, the cause
 * is their load or a storage that they share, and no leader moves away.
 */
export function avoidAilingDisks(
  state: ControllerState,
  brokerId: number,
  report: DiskReport,
): MetadataRecord[] {
  const { disks } = state
  const before = disks.report(brokerId, report)
  if (report.slowLogDirs.length === 0 && before.moved.size === 0) return []
  const active = [...state.image.cluster.brokers.keys()].filter((id) => state.isActive(id))
  const mayMove = 2 * active.filter((id) => disks.hasSlow(id)).length <= active.length
  const { moved } = disks.of(brokerId)
  const away: MetadataRecord[] = []
  const back: MetadataRecord[] = []
  for (const ref of partitionsWhere(state, ({ replicas }) => replicas.includes(brokerId))) {
    const { topic, partitionId, partition } = ref
    const key = `${topic.id}-${partitionId}`
    const isHung = report.hungLogDirs.includes(directoryOf(partition, brokerId) ?? '')
    const mayChange = away.length + back.length < MAX_ELECTIONS && !isReassigning(partition)
    if (before.moved.has(key) && partition.leader !== brokerId) moved.add(key)
    if (!mayChange) continue
    if (disks.isSlow(partition, brokerId)) {
      const record = mayMove ? moveAway(state, ref, brokerId, isHung) : undefined
      if (record === undefined) continue
      away.push(record)
      if (partition.leader === brokerId) moved.add(key)
    } else if (moved.has(key) && partition.isr.includes(brokerId)) {
      moved.delete(key)
      if (preferredReplica(partition) !== brokerId) continue
      const record = changePartition(partition, partitionContext(state, ref), {
        election: 'preferred',
      })
      if (record !== undefined) back.push(record)
    }
  }
  return away.length > 0
    ? because(`a disk of broker ${brokerId} is slow`, [...away, ...back])
    : because(`the disk of broker ${brokerId} is fast again`, back)
}

/**
 * Elects an in-sync replica on a sound disk. A replica that writes nothing also leaves the ISR if
 * that keeps `min.insync.replicas`, since producers with acks=all would wait for it.
 */
function moveAway(
  state: ControllerState,
  ref: PartitionRef,
  brokerId: number,
  leavesIsr: boolean,
): ReturnType<typeof changePartition> {
  const { partition, topic } = ref
  const { leader } = partition
  const mayLead = (replica: number): boolean =>
    state.isActive(replica) &&
    (leader === brokerId ? !state.disks.isSlow(partition, replica) : replica === leader)
  const context = partitionContext(state, ref, mayLead)
  if (!partition.isr.some(context.isAcceptableLeader)) return undefined
  const others = partition.isr.filter((replica) => replica !== brokerId)
  const isr = leavesIsr && others.length >= state.minIsr(topic) ? others : partition.isr
  return changePartition(partition, context, { isr })
}
