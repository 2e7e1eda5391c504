import { Rejection } from '@samsa/protocol'
import { messageOf } from '@samsa/stdx'
import type { StreamsGroupConfig } from '../group-settings.ts'
import { assignorFailed, isOldEnough } from '../modern/heartbeats.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance, TOPICS_CHANGED } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import { layOut } from './layout.ts'
import type { Layout } from './layout.ts'
import type { MemberTarget } from './reconcile.ts'
import { nextEpochRecord, targetEpochRecord, targetRecord } from './records.ts'
import { status } from './status.ts'
import type { Status } from './status.ts'
import { assignSticky } from './sticky-assignor.ts'
import type { StreamsGroup } from './streams-group.ts'
import { sameData } from './streams-member.ts'
import type { StreamsMember } from './streams-member.ts'
import { checkAssignment } from './task-assignor.ts'
import type { AssignableGroup, TaskAssignment } from './task-assignor.ts'
import { NO_TASKS, sameTasks, taskId } from './tasks.ts'
import { collectRequiredTopics } from './topology.ts'
import type { Topology } from './topology.ts'

/**
 * A decision about a group while it is made. Its steps add records, and statuses for the response.
 */
export interface GroupChange {
  readonly group: StreamsGroup
  readonly config: StreamsGroupConfig
  readonly topology: Topology
  readonly layout: Layout & { readonly metadataHash: bigint }
  readonly records: GroupRecord[]
  readonly statuses: Status[]
}

/** Lays the topology out again if its topics have changed. */
export function beginChange(
  scope: Scope,
  group: StreamsGroup,
  topology: Topology,
  records: GroupRecord[],
): GroupChange | Rejection {
  const metadataHash = scope.hashes.hashOf(scope.topics, collectRequiredTopics(topology))
  let { layout } = group.unlogged
  if (layout?.metadataHash !== metadataHash) {
    const fresh = layOut(topology, scope.topics)
    if (fresh instanceof Rejection) return fresh
    layout = group.unlogged.layout = { ...fresh, metadataHash }
  }
  return {
    group,
    config: scope.settings.streams.configOf(group.groupId),
    topology,
    layout,
    records,
    statuses: [],
  }
}

/**
 * The group epoch rises when an input of the assignor changes: a member, a topic or the
 * configuration.
 */
export function updateGroupEpoch(
  scope: Scope,
  { group, config, topology, layout, records }: GroupChange,
  hasMemberChanged: boolean,
): number {
  const { metadata } = group
  const { metadataHash } = layout
  const validatedTopologyEpoch = layout.problem === undefined ? topology.epoch : -1
  const lastAssignmentConfigs = [
    { key: 'num.standby.replicas', value: `${config.standbyReplicas}` },
    { key: 'rack.aware.assignment.tags', value: config.rackAwareTags.join() },
  ].filter(({ value }) => value !== '')
  const isCurrent =
    metadataHash === metadata.metadataHash &&
    validatedTopologyEpoch === metadata.validatedTopologyEpoch &&
    sameData(lastAssignmentConfigs, metadata.lastAssignmentConfigs)
  if (isCurrent && !hasMemberChanged) return metadata.epoch
  scope.counters.streamsRebalances++
  reportRebalance(scope, group, hasMemberChanged ? 'a member joined or changed' : TOPICS_CHANGED)
  records.push(
    nextEpochRecord(group, { metadataHash, validatedTopologyEpoch, lastAssignmentConfigs }),
  )
  return metadata.epoch + 1
}

/**
 * The target of a member. A new one is computed for a new group epoch, unless the group still waits
 * for more members.
 */
export function updateTarget(
  { decision, timers }: Scope,
  change: GroupChange,
  groupEpoch: number,
  member: StreamsMember,
): MemberTarget | Rejection {
  const { group, config, statuses } = change
  const { target } = group
  const stored = group.staticMember(member.metadata.instanceId) ?? member
  const last = { epoch: target.epoch, tasks: target.tasks.get(stored.memberId) ?? NO_TASKS }
  const delayedBy = (setting: string): MemberTarget => {
    statuses.push(
      status('ASSIGNMENT_DELAYED', `Assignment delayed due to the configured ${setting}.`),
    )
    return last
  }
  const timer = { on: 'initialAssignment', groupId: group.groupId } as const
  if (group.members.size === 0 && config.initialRebalanceDelayMs > 0)
    timers.setIfAbsent(decision, timer, config.initialRebalanceDelayMs)
  if (timers.has(timer)) return delayedBy('initial rebalance delay')
  if (target.epoch >= groupEpoch) return last
  if (!isOldEnough(target.timestampMs, config.assignmentIntervalMs, decision.nowMs))
    return delayedBy('assignment interval')
  const members = new Map(group.members)
  members.delete(stored.memberId)
  members.set(member.memberId, member)
  const computed = computeTarget(change, groupEpoch, decision.nowMs, members)
  return computed instanceof Rejection
    ? computed
    : { epoch: groupEpoch, tasks: new Map(computed.get(member.memberId)) }
}

/**
 * The initial delay is over. If the assignor or the write fails, the next heartbeat computes the
 * target.
 */
export function assignAfterDelay(scope: Scope, groupId: string): void {
  const group = scope.groups.streams(groupId)
  // A group that has had a single heartbeat has no layout, and gets its target with the second.
  if (
    group?.topology === undefined ||
    group.members.size === 0 ||
    group.unlogged.layout === undefined
  )
    return
  const change = beginChange(scope, group, group.topology, [])
  if (change instanceof Rejection) return
  const target = computeTarget(
    change,
    updateGroupEpoch(scope, change, false),
    scope.decision.nowMs,
    group.members,
  )
  if (!(target instanceof Rejection)) scope.decision.append(change.records, () => {})
}

function computeTarget(
  change: GroupChange,
  groupEpoch: number,
  nowMs: number,
  members: ReadonlyMap<string, StreamsMember>,
): TaskAssignment | Rejection {
  const { group, config, records } = change
  const target = assign(config, assignableGroup(change, members), groupEpoch)
  if (target instanceof Rejection) return target
  for (const memberId of members.keys()) {
    const [before, own] = [group.target.tasks.get(memberId), target.get(memberId) ?? NO_TASKS]
    if (before === undefined || !sameTasks(before, own))
      records.push(targetRecord(group.groupId, memberId, own))
  }
  records.push(targetEpochRecord(group.groupId, groupEpoch, nowMs))
  return target
}

function assignableGroup(
  { group, config, topology, layout }: GroupChange,
  members: ReadonlyMap<string, StreamsMember>,
): AssignableGroup {
  return {
    members: Array.from(
      members.values(),
      ({ memberId, assigned, metadata: { processId, instanceId, rackId, clientTags } }) => ({
        memberId,
        processId,
        instanceId,
        rackId,
        clientTags: new Map(clientTags.map(({ key, value }) => [key, value])),
        // A custom assignor must not be able to change the group's state.
        assigned: new Map(assigned),
        taskOffsets: group.unlogged.offsets.get(memberId)?.taskOffsets ?? [],
        taskEndOffsets: group.unlogged.offsets.get(memberId)?.taskEndOffsets ?? [],
      }),
    ),
    tasks: topology.subtopologies.flatMap(({ subtopologyId, stateChangelogTopics }) =>
      Array.from({ length: layout.taskCounts.get(subtopologyId) ?? 0 }, (_, partition) => ({
        id: taskId(subtopologyId, partition),
        subtopologyId,
        partition,
        isStateful: stateChangelogTopics.length > 0,
      })),
    ),
    standbyReplicas: config.standbyReplicas,
    rackAwareTags: config.rackAwareTags,
  }
}

function assign(
  { customAssignor }: StreamsGroupConfig,
  group: AssignableGroup,
  groupEpoch: number,
): TaskAssignment | Rejection {
  if (customAssignor === undefined) return assignSticky(group)
  try {
    const assignment = customAssignor.assign(group, assignSticky)
    checkAssignment(group, assignment)
    return assignment
  } catch (error) {
    return assignorFailed(groupEpoch, `assignor ${customAssignor.name}: ${messageOf(error)}`)
  }
}
