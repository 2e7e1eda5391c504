import { Timers } from '@samsa/coordinator'
import type { Decision } from './effect.ts'
import type { Group } from './group.ts'

/** The events of a shard's timers. */
export type TimerEvent =
  | { readonly on: 'heartbeat'; readonly groupId: string; readonly memberId: string }
  | { readonly on: 'join'; readonly groupId: string }
  | {
      readonly on: 'initialJoin'
      readonly groupId: string
      readonly delayMs: number
      readonly remainingMs: number
    }
  | { readonly on: 'sync'; readonly groupId: string }
  /** `remaining` are the groups that a check has not reached yet. */
  | { readonly on: 'expiration'; readonly remaining?: Iterator<Group, unknown> }
  // Of consumer groups, whose members may change to the classic protocol and back while timers run.
  | { readonly on: 'session'; readonly groupId: string; readonly memberId: string }
  | {
      readonly on: 'revocation'
      readonly groupId: string
      readonly memberId: string
      readonly memberEpoch: number
    }
  /** A member of the classic protocol has not joined, or not asked for its assignment. */
  | { readonly on: 'rejoin'; readonly groupId: string; readonly memberId: string }
  | { readonly on: 'resync'; readonly groupId: string; readonly memberId: string }
  | { readonly on: 'regexes'; readonly groupId: string }
  | { readonly on: 'shareSession'; readonly groupId: string; readonly memberId: string }
  | { readonly on: 'streamsSession'; readonly groupId: string; readonly memberId: string }
  | {
      readonly on: 'streamsRevocation'
      readonly groupId: string
      readonly memberId: string
      readonly memberEpoch: number
    }
  /** A streams group has waited long enough for its first members. */
  | { readonly on: 'initialAssignment'; readonly groupId: string }

/** The timers of a shard of `__consumer_offsets`. */
export class GroupTimers extends Timers<TimerEvent> {
  constructor() {
    super(keyOf)
  }

  cancelHeartbeat(decision: Decision, groupId: string, memberId: string): void {
    this.cancel(decision, { on: 'heartbeat', groupId, memberId })
  }

  cancelJoin(decision: Decision, groupId: string): void {
    this.cancel(decision, { on: 'join', groupId })
  }

  cancelSync(decision: Decision, groupId: string): void {
    this.cancel(decision, { on: 'sync', groupId })
  }
}

function keyOf(event: TimerEvent): string {
  switch (event.on) {
    case 'heartbeat':
    case 'session':
    case 'shareSession':
    case 'streamsSession':
    case 'streamsRevocation':
    case 'revocation':
    case 'rejoin':
    case 'resync':
      // The length prefix keeps different pairs of group id and member id distinct.
      return `${event.on}:${event.groupId.length}:${event.groupId}:${event.memberId}`
    case 'join':
    case 'initialJoin':
      return `join:${event.groupId}`
    case 'sync':
    case 'regexes':
    case 'initialAssignment':
      return `${event.on}:${event.groupId}`
    case 'expiration':
      return 'expiration'
  }
}
