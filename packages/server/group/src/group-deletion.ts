import { errors } from '@samsa/protocol'
import type { DeleteGroupsResponse, Input } from '@samsa/protocol'
import { pushAll, sumOf } from '@samsa/stdx'
import { groupTombstones } from './consumer/records.ts'
import type { Result } from '@samsa/coordinator'
import type { Group } from './group.ts'
import { offsetTombstone } from './offsets/offset-delete.ts'
import { expireOffsets } from './offsets/offset-expiration.ts'
import type { OffsetStore } from './offsets/offset-store.ts'
import type { GroupRecord } from './record.ts'
import type { Scope } from './scope.ts'
import { shareGroupTombstones } from './share/records.ts'
import { deleteState, topicsWithState } from './share/state-partitions.ts'
import { streamsGroupTombstones } from './streams/records.ts'
import { classicGroupTombstone } from './classic/classic-group.ts'

/**
 * A step of the check for expired offsets ends after so many groups and offsets. The shards of a
 * broker are loaded together, so their steps often fall into the same turn of the event loop.
 */
const EXPIRATION_STEP = { entries: 500, pauseMs: 50 }

export type DeletedGroups = NonNullable<Input<typeof DeleteGroupsResponse>['results']>[number][]

/**
 * Deletes groups without members, with their offsets, all in one batch. The state of share groups
 * is deleted first.
 */
export function deleteGroups(
  scope: Scope,
  offsets: OffsetStore,
  groupIds: readonly string[],
  to: Result<DeletedGroups>,
): void {
  const withState = groupIds
    .flatMap((id) => scope.groups.share(id) ?? [])
    .filter((group) => group.state === 'Empty' && topicsWithState(group).size > 0)
  const stateErrors = new Map<string, number | undefined>()
  let missing = withState.length
  if (missing === 0) writeTombstones(scope, offsets, groupIds, stateErrors, to)
  for (const group of withState) {
    deleteState(scope, group, topicsWithState(group), (later, [failure]) => {
      stateErrors.set(group.groupId, failure?.errorCode)
      if (--missing === 0) writeTombstones(later, offsets, groupIds, stateErrors, to)
    })
  }
}

function writeTombstones(
  { decision, groups }: Scope,
  offsets: OffsetStore,
  groupIds: readonly string[],
  stateErrors: ReadonlyMap<string, number | undefined>,
  to: Result<DeletedGroups>,
): void {
  const records: GroupRecord[] = []
  const results: DeletedGroups = groupIds.map((groupId) => {
    const group = groups.get(groupId)
    if (group === undefined || group.state === 'Dead')
      return { groupId, errorCode: errors.GROUP_ID_NOT_FOUND.code }
    if (group.state !== 'Empty') return { groupId, errorCode: errors.NON_EMPTY_GROUP.code }
    if (group.type === 'share' && topicsWithState(group).size > 0) {
      // Without an error, a member has come and gone while the state was deleted.
      return { groupId, errorCode: stateErrors.get(groupId) ?? errors.NON_EMPTY_GROUP.code }
    }
    pushAll(records, offsets.keysOf(groupId).map(offsetTombstone))
    pushAll(records, buildTombstones(group))
    return { groupId, errorCode: 0 }
  })
  const rejected = (errorCode: number): DeletedGroups =>
    groupIds.map((groupId) => ({ groupId, errorCode }))
  if (records.length === 0) {
    decision.reply(to, results, rejected)
    return
  }
  decision.append(
    records,
    (later, errorCode) =>
      later.reply(to, errorCode === 0 ? results : rejected(errorCode), rejected),
    {
      mayTimeOut: true,
    },
  )
}

/**
 * Deletes expired offsets, and groups that have neither members nor offsets. Share groups do not
 * expire. A large shard is checked in steps, each of which continues with the `remaining` groups.
 */
export function expireGroups(
  { decision, settings, counters, groups, timers }: Scope,
  offsets: OffsetStore,
  remaining: Iterator<Group, unknown> = groups.all.values(),
): void {
  const records: GroupRecord[] = []
  let checked = 0
  while (checked < EXPIRATION_STEP.entries) {
    const { done, value: group } = remaining.next()
    if (done === true) break
    checked +=
      1 + sumOf(offsets.committed.ofGroup(group.groupId)?.values() ?? [], ({ size }) => size)
    if (group.type === 'share') continue
    const before = records.length
    const isNoneLeft = expireOffsets(
      offsets,
      group,
      decision.nowMs,
      settings.offsetsRetentionMs,
      records,
    )
    counters.offsetExpirations += records.length - before
    if (isNoneLeft && group.state === 'Empty') records.push(...buildTombstones(group))
  }
  if (checked < EXPIRATION_STEP.entries)
    timers.set(decision, { on: 'expiration' }, settings.offsetsRetentionCheckIntervalMs)
  else timers.set(decision, { on: 'expiration', remaining }, EXPIRATION_STEP.pauseMs)
  if (records.length > 0) decision.append(records, () => {}, { isSplittable: true })
}

export function buildTombstones(group: Group): GroupRecord[] {
  if (group.type === 'streams') return streamsGroupTombstones(group)
  if (group.type === 'share') return shareGroupTombstones(group.groupId)
  return group.type === 'consumer' ? groupTombstones(group) : [classicGroupTombstone(group.groupId)]
}
