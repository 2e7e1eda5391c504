import type { MetadataView } from '../../base/metadata-view.ts'
import type { Partition } from '../partitions/partition.ts'

/** The value of `replica.selector.class` for `preferredReplica`. */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector'

/** A consumer that may read from another replica than the leader (KIP-392). */
export interface RackedConsumer {
  readonly rack: string
  readonly listenerName: string
}

/** Whether the consumer reads from this node, however far the other replicas are. */
export function staysHere(
  { isLeader, leader, registration }: Partition,
  { rack }: RackedConsumer,
  metadata: MetadataView,
): boolean {
  if (!isLeader || leader.replicas === undefined) return true
  return rack === '' || metadata.broker(registration.leader)?.rack === rack
}

/**
 * The replica in the consumer's rack that the leader sends it to; undefined if it shall read here.
 * Replicas that are not in sync are left out, since the consumer might wait there for ever, and so
 * are those that do not have the offset. The most caught up one is chosen.
 */
export function preferredReplica(
  { leader: { replicas } }: Partition,
  fetchOffset: number,
  { rack, listenerName }: RackedConsumer,
  metadata: MetadataView,
): number | undefined {
  if (replicas === undefined) return undefined
  const near = replicas.followers.filter(
    ({ brokerId, logStartOffset, logEndOffset }) =>
      replicas.isr.includes(brokerId) &&
      logEndOffset >= fetchOffset &&
      logStartOffset <= fetchOffset &&
      metadata.address(brokerId, listenerName)?.rack === rack,
  )
  near.sort(
    (a, b) =>
      b.logEndOffset - a.logEndOffset ||
      b.lastCaughtUpMs - a.lastCaughtUpMs ||
      b.brokerId - a.brokerId,
  )
  return near[0]?.brokerId
}
