// What a shard tells its host about rebalances, for the timeline.
import { counted } from '@samsa/stdx'

export interface Rebalance {
  readonly groupId: string
  readonly summary: string
  readonly cause: string | undefined
  /** The coordinator has removed a member that was too slow or silent. */
  readonly isExpulsion: boolean
}

interface Reporting {
  readonly onRebalance: (rebalance: Rebalance) => void
}

const ACTIONS = {
  joined: 'joined',
  rejoined: 'joined again, with another subscription or to get a new assignment',
  changed: 'changed its subscription or settings',
  left: 'left',
  replaced: 'replaced a static member',
  silent: 'sent no heartbeat within its session timeout',
  slow: 'did not finish a rebalance within its rebalance timeout (max.poll.interval.ms)',
}
const MAX_ID_LENGTH = 100

/** What a member has done, or another cause as a phrase. */
export type RebalanceCause =
  | {
      readonly member: { readonly memberId: string; readonly clientId?: string }
      readonly action: keyof typeof ACTIONS
    }
  | string

export const TOPICS_CHANGED = 'its topics or its configuration changed'

/** Reports that a group of any kind needs a new assignment. It counts when it is decided. */
export function reportRebalance(
  { onRebalance }: Reporting,
  { groupId }: { readonly groupId: string },
  cause: RebalanceCause,
): void {
  const summary = 'A rebalance began.'
  if (typeof cause === 'string') return onRebalance({ groupId, summary, cause, isExpulsion: false })
  const {
    member: { memberId, clientId = '' },
    action,
  } = cause
  // The id of a classic member begins with that of its client.
  const name = memberId.startsWith(clientId) ? memberId : `${memberId} (${clientId})`
  const isExpulsion = action === 'silent' || action === 'slow'
  onRebalance({
    groupId,
    summary,
    cause: `the member ${name.slice(0, MAX_ID_LENGTH)} ${ACTIONS[action]}`,
    isExpulsion,
  })
}

/** Reports that the members of a classic group have their assignments. */
export function reportGeneration(
  { onRebalance }: Reporting,
  {
    groupId,
    generationId,
    members,
  }: {
    readonly groupId: string
    readonly generationId: number
    readonly members: ReadonlyMap<string, unknown>
  },
): void {
  const summary = `The rebalance ended with ${counted(members.size, 'member')}, in generation ${generationId}.`
  onRebalance({ groupId, summary, cause: undefined, isExpulsion: false })
}
