import type { Logger } from '@samsa/ports'
import type { GroupMembershipOperation } from '../group/group-member.ts'

export interface ConsumerExtras {
  /** Receives warnings. Without a logger they are emitted as warnings of the Node.js process. */
  readonly logger?: Pick<Logger, 'warn'>
  /** Whether `close()` also closes the cluster. */
  readonly ownsCluster?: boolean
}

export interface PollOptions {
  /** How long to wait for records; the default is 1000. */
  readonly timeoutMs?: number
  /** Replaces `max.poll.records` for this call. */
  readonly maxRecords?: number | undefined
  /** Aborts the wait: `poll` rejects with the reason of the signal and can be called again. */
  readonly signal?: AbortSignal
}

export interface CloseOptions {
  /**
   * How long to wait for the current poll, the commit and the response to LeaveGroup, in all; the
   * default is 30000. If the poll or a handler uses it up, the other two get one more second.
   */
  readonly timeoutMs?: number
  /** Ends these waits. The consumer closes nevertheless, perhaps without its last commit. */
  readonly signal?: AbortSignal
  /**
   * Whether the consumer leaves its group (KIP-1092). By default static members remain and others
   * leave.
   */
  readonly groupMembershipOperation?: GroupMembershipOperation
}
