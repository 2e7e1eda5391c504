import { elapsedMs } from '@samsa/coordinator'
import type { Result } from '@samsa/coordinator'
import { Rejection } from '@samsa/protocol'
import type { GroupRecord } from '../record.ts'
import type { Scope } from '../scope.ts'

/** A failed write of a timer is retried after this time, as in Kafka. */
export const RETRY_MS = 500

/** Sends the body when the records are committed, or only an error code if they are not. */
export function respondWith<Body>(
  { decision }: Pick<Scope, 'decision'>,
  records: readonly GroupRecord[],
  to: Result<Body | { readonly errorCode: number }>,
  body: Body,
): void {
  if (records.length === 0) decision.reply(to, body)
  else
    decision.append(
      records,
      (later, errorCode) =>
        later.reply<Body | { errorCode: number }>(to, errorCode === 0 ? body : { errorCode }),
      {
        mayTimeOut: true,
      },
    )
}

/**
 * Whether a target assignment of this time may be replaced. Timestamp 0 means unknown, interval 0
 * no limit.
 */
export function isOldEnough(timestampMs: number, intervalMs: number, nowMs: number): boolean {
  return timestampMs === 0 || elapsedMs(timestampMs, nowMs) >= intervalMs
}

export function unknownMember(
  { groupId }: { readonly groupId: string },
  memberId: string,
): Rejection {
  return new Rejection(
    'UNKNOWN_MEMBER_ID',
    `Member ${memberId} is not a member of group ${groupId}.`,
  )
}

/** The member with this id. With an instance id it must be the static member of that id. */
export function knownMember<Member extends { readonly memberId: string }>(
  group: {
    readonly groupId: string
    readonly members: ReadonlyMap<string, Member>
    staticMember(instanceId: string): Member | undefined
  },
  memberId: string,
  instanceId: string | null,
): Member | Rejection {
  if (instanceId === null) return group.members.get(memberId) ?? unknownMember(group, memberId)
  const member = group.staticMember(instanceId)
  if (member === undefined)
    return new Rejection('UNKNOWN_MEMBER_ID', `Instance id ${instanceId} is unknown.`)
  if (member.memberId === memberId) return member
  return new Rejection(
    'FENCED_INSTANCE_ID',
    `Static member ${memberId} with instance id ${instanceId} was fenced by member ${member.memberId}.`,
  )
}

export function unreleasedInstance(
  memberId: string,
  instanceId: string,
  ownerId: string,
): Rejection {
  return new Rejection(
    'UNRELEASED_INSTANCE_ID',
    `Static member ${memberId} with instance id ${instanceId} cannot join the group because the instance id is owned by ${ownerId} member.`,
  )
}

/** In the place of another member it would lose its own target, which then nobody gets. */
export function takenMemberId(memberId: string, instanceId: string): Rejection {
  return invalid(
    `Member ${memberId} is in the group already, so it cannot replace the member with instance id ${instanceId}.`,
  )
}

export function fencedEpoch(
  type: 'consumer' | 'streams',
  epoch: number,
  knownEpoch: number,
): Rejection {
  return new Rejection(
    'FENCED_MEMBER_EPOCH',
    `The ${type} group member has a ${epoch > knownEpoch ? 'greater' : 'smaller'} member epoch (${epoch}) than the one known by the group ` +
      `coordinator (${knownEpoch}). The member must abandon all its partitions and rejoin.`,
  )
}

export function assignorFailed(groupEpoch: number, reason: string): Rejection {
  return new Rejection(
    'UNKNOWN_SERVER_ERROR',
    `Failed to compute a new target assignment for epoch ${groupEpoch}: ${reason}`,
  )
}

export function isBlank(text: string | null): boolean {
  return text !== null && text.trim() === ''
}

export function invalid(message: string): Rejection {
  return new Rejection('INVALID_REQUEST', message)
}
