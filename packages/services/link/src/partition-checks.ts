import { linkKeys } from '@samsa/config'
import type { MirrorPartitionStatus } from '@samsa/config'
import { partitionKey } from '@samsa/stdx'
import { readStatus, store } from './definitions.ts'
import { backlogLosses, deletionsLoss, divergenceLoss } from './losses.ts'
import { activeMirrors } from './round.ts'
import type { Round } from './round.ts'

/** A partition without a leader at the source must not hold up the round. */
const LIST_TIMEOUT_MS = 2000

/** Reports what the leaders of the mirrors cannot find out or remember by themselves. */
export async function checkPartitions(round: Round): Promise<void> {
  const active = activeMirrors(round)
  if (active.size === 0) return
  const { partitions } = await readStatus(round.target)
  const statuses = [...partitions.values()].filter(({ topic }) => active.has(topic))
  // A leader that restarts needs the source to find that again.
  const diverged = statuses.filter(({ state }) => state === 'diverged')
  for (const status of new Map(diverged.map((one) => [one.topic, one])).values())
    round.lose(divergenceLoss(status))
  await markIncomplete(round, statuses)
  await findBacklog(
    round,
    statuses.filter(({ state, problem }) => state !== 'diverged' && problem !== undefined),
  )
}

/** A leader that may have missed tombstones waits until that is stored. */
async function markIncomplete(
  round: Round,
  statuses: readonly MirrorPartitionStatus[],
): Promise<void> {
  const suspects = new Set(statuses.filter((s) => s.mayLackDeletions).map(({ topic }) => topic))
  const marks = new Map<string, string>()
  for (const [topic, { mayLackDeletions = false, topicId = '' }] of activeMirrors(round)) {
    if (mayLackDeletions || suspects.has(topic)) round.lose(deletionsLoss(topic))
    if (!mayLackDeletions && suspects.has(topic)) marks.set(linkKeys.incomplete(topic), topicId)
  }
  await store(round.target, marks)
}

/** A leader that cannot fetch does not learn of new records. */
async function findBacklog(round: Round, stalled: readonly MirrorPartitionStatus[]): Promise<void> {
  if (stalled.length === 0) return
  const ends = await round.source.listOffsets(
    stalled.map(({ topic, partition }) => ({ topic, partition, offset: 'latest' })),
    { timeoutMs: LIST_TIMEOUT_MS },
  )
  const withSourceEnd = (status: MirrorPartitionStatus): MirrorPartitionStatus => {
    const end = ends.get(partitionKey(status.topic, status.partition))
    return end === undefined || end instanceof Error
      ? status
      : { ...status, sourceEndOffset: end.offset }
  }
  for (const loss of backlogLosses(stalled.map(withSourceEnd))) round.lose(loss)
}
