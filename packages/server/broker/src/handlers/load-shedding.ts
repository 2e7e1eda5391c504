// Which requests a broker rejects when its heap is nearly full (base/heap-guard.ts). Only those
// that add state are, and each gets an error after which clients retry at the same broker.
import type { GroupShard } from '@samsa/group'
import { batchHeader, NO_PRODUCER_ID, Rejection } from '@samsa/protocol'
import type { Partition } from '../replicas/partitions/partition.ts'
import type { BrokerContext } from './broker-context.ts'

const MESSAGE = 'The heap of a broker is nearly full, so it accepts no new'

export const PRODUCER_SHED = new Rejection('NOT_ENOUGH_REPLICAS', `${MESSAGE} producers for now.`)
export const MEMBER_SHED = new Rejection(
  'COORDINATOR_LOAD_IN_PROGRESS',
  `${MESSAGE} members for now.`,
)

/** Twice the default of `request.timeout.ms`: a batch can wait that long on its connection. */
const IN_FLIGHT_MS = 60_000

/**
 * Whether this is the first batch of an idempotent producer in the partition, and the heap of one
 * of its replicas is full. The header of the batch must have been checked.
 */
export function shedsProducer(
  { heap }: BrokerContext,
  { openedLog, registration, isLeader }: Partition,
  batch: Uint8Array,
): boolean {
  const producerId = batchHeader.producerId(batch, 0)
  if (producerId <= NO_PRODUCER_ID || openedLog?.hasProducer(producerId) !== false) return false
  if (!isLeader) return false
  const isFull =
    heap.isShedding('producers') ||
    heap.fullBrokerIds.some((id) => registration.replicas.includes(id))
  if (isFull) heap.count('producers')
  // A log accepts any sequence number from a new producer, so a batch that was in flight behind a
  // rejected one would take its place.
  const mayOvertake =
    batchHeader.baseSequence(batch, 0) > 0 && heap.sinceShedMs('producers') < IN_FLIGHT_MS
  return isFull || mayOvertake
}

/** Whether a new member of the group must be rejected. */
export function shedsMember(context: BrokerContext, groupId: string): boolean {
  return shedsInGroup(context, groupId, () => context.heap.sheds('members'))
}

/** Whether a commit must be rejected, because it has the first offset of one of its partitions. */
export function shedsOffsets(
  context: BrokerContext,
  groupId: string,
  topics: readonly {
    readonly name: string
    readonly partitions: readonly { readonly partitionIndex: number }[]
  }[],
): boolean {
  return shedsInGroup(context, groupId, ({ offsets }) => {
    const isKnown = topics.every(({ name, partitions }) =>
      partitions.every(({ partitionIndex }) =>
        offsets.committed.get(groupId, name, partitionIndex),
      ),
    )
    return !isKnown && context.heap.sheds('offsets')
  })
}

/** False on another broker than the coordinator, which has its own error. */
function shedsInGroup(
  { groups, heap }: BrokerContext,
  groupId: string,
  shedsInExisting: (shard: GroupShard) => boolean,
): boolean {
  let isShed = false
  groups.ask(groupId, (shard) => {
    isShed = shard.group(groupId) === undefined ? heap.sheds('groups') : shedsInExisting(shard)
    return []
  })
  return isShed
}

/** Whether the coordinator does not know the transactional id, and must not add it. */
export function shedsTransactionalId({ transactions, heap }: BrokerContext, id: string): boolean {
  let isShed = false
  transactions.ask(id, (shard) => {
    isShed = !shard.transactions.has(id) && heap.sheds('transactional-ids')
    return []
  })
  return isShed
}
