import { once } from '@samsa/coordinator'
import { downgrade, mayDowngradeWithout, undoDowngrade } from '../migration/downgrade.ts'
import type { Decision } from '../effect.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import { addCount, SmallMap } from '../small-map.ts'
import type { TimerEvent } from '../timers.ts'
import type { ConsumerGroup } from './consumer-group.ts'
import { regexOf } from './consumer-member.ts'
import type { ConsumerMember } from './consumer-member.ts'
import { groupEpochRecord, memberTombstones, regexRecord, targetEpochRecord } from './records.ts'
import { Subscriptions } from './subscriptions.ts'
import { RETRY_MS } from '../modern/heartbeats.ts'

/**
 * Removes members that left or timed out. The others get their partitions with the next heartbeat.
 * If only members of the classic protocol are left, it becomes a classic group.
 */
export function fenceMembers(
  scope: Scope,
  group: ConsumerGroup,
  members: readonly ConsumerMember[],
  done: (later: Decision, errorCode: number) => void,
  action: 'left' | 'silent' | 'slow' = 'left',
): void {
  const { decision, hashes, timers, topics } = scope
  const { groupId } = group
  if (members.length === 0) {
    done(decision, 0)
    return
  }
  const respond = once(done)
  if (mayDowngradeWithout(scope, group, members)) {
    const records: GroupRecord[] = []
    const classic = downgrade(scope, group, { leaving: members, isStale: true }, records)
    decision.persist(
      records,
      (later, errorCode) => {
        if (errorCode !== 0) {
          undoDowngrade(scope, later, classic, group)
          resumeSessions({ ...scope, decision: later }, group, group.members.values())
        }
        respond(later, errorCode)
      },
      { overdue: respond },
    )
    return
  }
  const records: GroupRecord[] = members.flatMap(({ memberId }) =>
    memberTombstones(groupId, memberId),
  )
  const subscriptions = new Subscriptions(group.subscribedTopics)
  const regexCounts = new SmallMap<string, number>()
  for (const member of members) {
    subscriptions.replaceNames(member.subscribedTopicNames, [])
    addCount(regexCounts, regexOf(member), 1)
  }
  for (const [regex, count] of regexCounts) {
    if (group.regexes.get(regex) !== count) continue
    records.push(regexRecord(groupId, regex, undefined))
    subscriptions.replaceMatches(group.resolvedRegexes.get(regex)?.topics ?? [], [])
  }
  for (const member of members) reportRebalance(scope, group, { member, action })
  const groupEpoch = group.groupEpoch + 1
  records.push(
    groupEpochRecord(groupId, groupEpoch, hashes.hashOf(topics, subscriptions.topics.keys())),
  )
  // The group is empty. With timestamp 0, as in a new group, the next member gets its assignment
  // without waiting.
  if (members.length === group.members.size) records.push(targetEpochRecord(groupId, groupEpoch, 0))
  for (const { memberId } of members) {
    for (const on of ['session', 'rejoin', 'resync'] as const)
      timers.cancel(decision, { on, groupId, memberId })
    timers.cancel(decision, { on: 'revocation', groupId, memberId, memberEpoch: 0 })
  }
  decision.append(
    records,
    (later, errorCode) => {
      // If the write fails they remain members, so their sessions must expire again.
      if (errorCode !== 0) resumeSessions({ ...scope, decision: later }, group, members)
      respond(later, errorCode)
    },
    { overdue: respond },
  )
}

function resumeSessions(
  { decision, settings, timers }: Scope,
  { groupId }: ConsumerGroup,
  members: Iterable<ConsumerMember>,
): void {
  const { sessionTimeoutMs } = settings.consumer.timesOf(groupId)
  for (const { memberId, classic } of members) {
    timers.set(
      decision,
      { on: 'session', groupId, memberId },
      classic?.sessionTimeoutMs ?? sessionTimeoutMs,
    )
  }
}

type MemberEvent = Extract<
  TimerEvent,
  { readonly on: 'session' | 'rejoin' | 'resync' | 'revocation' }
>

/** Removes a member whose timer expired, if it is still in the group. */
export function fenceMember(scope: Scope, event: MemberEvent): void {
  const group = scope.groups.consumer(event.groupId)
  const member = group?.members.get(event.memberId)
  if (group === undefined || member === undefined) return
  // It gave up its partitions in time, and moved on from that epoch.
  if (event.on === 'revocation' && member.memberEpoch !== event.memberEpoch) return
  const done = (later: Decision, errorCode: number): void => {
    if (errorCode !== 0) scope.timers.set(later, event, RETRY_MS)
  }
  fenceMembers(scope, group, [member], done, event.on === 'session' ? 'silent' : 'slow')
}
