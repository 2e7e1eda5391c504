import { Rejection } from '@samsa/protocol'
import type { StreamsGroupHeartbeatRequest } from '@samsa/protocol'
import type { Result } from '@samsa/coordinator'
import { LEAVE_STATIC_EPOCH } from '../consumer/consumer-member.ts'
import { respondWith, invalid, knownMember } from '../modern/heartbeats.ts'
import type { GroupRecord } from '../record.ts'
import { reportRebalance } from '../rebalance-reports.ts'
import type { Scope } from '../scope.ts'
import { reportProblem, streamsHeartbeatProblem } from './heartbeat-checks.ts'
import { heartbeatResult } from './heartbeat-result.ts'
import type { StreamsHeartbeatResult } from './heartbeat-result.ts'
import {
  currentMember,
  joiningMember,
  knownGroup,
  openGroup,
  removalRecords,
  startTimers,
} from './membership.ts'
import { beginChange, updateGroupEpoch, updateTarget } from './rebalance.ts'
import { reconcile } from './reconcile.ts'
import { currentAssignmentRecord, memberRecord } from './records.ts'
import type { StreamsGroup } from './streams-group.ts'
import { sameData } from './streams-member.ts'
import type { StreamsMember } from './streams-member.ts'
import { NO_TASKS, toTasks } from './tasks.ts'
import { sameTopology } from './topology.ts'
import type { Topology } from './topology.ts'

export interface StreamsHeartbeat {
  readonly apiVersion: number
  readonly request: StreamsGroupHeartbeatRequest
  readonly clientId: string
  readonly clientHost: string
  readonly to: Result<StreamsHeartbeatResult>
}

/**
 * StreamsGroupHeartbeat: a member joins with its topology, renews its session and reports its
 * tasks, or leaves.
 */
export function heartbeatStreamsGroup(scope: Scope, heartbeat: StreamsHeartbeat): void {
  const { decision } = scope
  const { request, to } = heartbeat
  const records: GroupRecord[] = []
  const result =
    streamsHeartbeatProblem(request) ??
    (request.memberEpoch < 0 ? leave(scope, request, records) : beat(scope, heartbeat, records))
  if (result instanceof Rejection)
    decision.reply(to, { errorCode: result.errorCode, errorMessage: result.errorMessage })
  else respondWith(scope, records, to, result)
}

function beat(
  scope: Scope,
  heartbeat: StreamsHeartbeat,
  records: GroupRecord[],
): StreamsHeartbeatResult | Rejection {
  const { request } = heartbeat
  const { groupId, activeTasks, standbyTasks, warmupTasks } = request
  const owned =
    activeTasks && standbyTasks && warmupTasks
      ? toTasks({ activeTasks, standbyTasks, warmupTasks })
      : undefined
  const group = openGroup(scope, request, records)
  if (group instanceof Rejection) return group
  const before =
    request.memberEpoch === 0
      ? joiningMember(scope, group, request, records)
      : currentMember(group, request, owned)
  if (before instanceof Rejection) return before
  const member = withRequest(before, heartbeat)
  if (member !== before) records.push(memberRecord(groupId, member))
  const topology = agreeOnTopology(group, request.topology, records)
  if (topology instanceof Rejection) return topology
  const change = beginChange(scope, group, topology, records)
  if (change instanceof Rejection) return change
  const problem = reportProblem(request, change.layout)
  if (problem !== undefined) return problem

  noteReports(group, request)
  const groupEpoch = updateGroupEpoch(scope, change, needsNewTarget(before, member))
  const target = updateTarget(scope, change, groupEpoch, member)
  if (target instanceof Rejection) return target
  const after = reconcile(group, member, target, owned)
  if (after !== member) records.push(currentAssignmentRecord(groupId, after))
  startTimers(scope, groupId, after, after !== member)
  return heartbeatResult(scope, change, heartbeat, { before, after }, owned)
}

/** Applies the request's fields to the member. Returns the same member if nothing changes. */
function withRequest(
  member: StreamsMember,
  { request, clientId, clientHost }: StreamsHeartbeat,
): StreamsMember {
  const known = member.metadata
  const tagsOf = (tags: typeof known.clientTags): string[] =>
    tags.map((tag) => JSON.stringify(tag)).sort()
  const { clientTags } = request
  const metadata = {
    ...known,
    instanceId: request.instanceId ?? known.instanceId,
    rackId: request.rackId ?? (request.memberEpoch === 0 ? null : known.rackId),
    clientId,
    clientHost,
    rebalanceTimeoutMs:
      request.rebalanceTimeoutMs === -1 ? known.rebalanceTimeoutMs : request.rebalanceTimeoutMs,
    topologyEpoch: request.topology?.epoch ?? known.topologyEpoch,
    processId: request.processId ?? known.processId,
    userEndpoint: request.userEndpoint ?? (request.memberEpoch === 0 ? null : known.userEndpoint),
    clientTags:
      clientTags === null || sameData(tagsOf(clientTags), tagsOf(known.clientTags))
        ? known.clientTags
        : clientTags,
  }
  return sameData(metadata, known) ? member : { ...member, metadata }
}

/**
 * A static member returns with another client id or address, which does not concern the assignor.
 */
function needsNewTarget(before: StreamsMember, after: StreamsMember): boolean {
  if (after.metadata.instanceId === null) return after !== before
  return (['topologyEpoch', 'rackId', 'clientTags', 'processId'] as const).some(
    (key) => before.metadata[key] !== after.metadata[key],
  )
}

/** The first member defines the topology. Later ones must have the same, or an older epoch. */
function agreeOnTopology(
  { groupId, topology }: StreamsGroup,
  offered: Topology | null,
  records: GroupRecord[],
): Topology | Rejection {
  if (topology === undefined) {
    records.push({ type: 'StreamsGroupTopology', key: { groupId }, value: offered })
    return (
      offered ??
      new Rejection('FENCED_MEMBER_EPOCH', 'The group has no topology. The member must rejoin.')
    )
  }
  const isAccepted =
    offered === null || offered.epoch < topology.epoch || sameTopology(offered, topology)
  return isAccepted ? topology : invalid('Topology updates are not supported yet.')
}

function noteReports({ unlogged }: StreamsGroup, request: StreamsGroupHeartbeatRequest): void {
  const { memberId } = request
  if (request.shutdownApplication) unlogged.shutdownRequester ??= memberId
  const known = unlogged.offsets.get(memberId)
  unlogged.offsets.set(memberId, {
    taskOffsets: request.taskOffsets ?? known?.taskOffsets ?? [],
    taskEndOffsets: request.taskEndOffsets ?? known?.taskEndOffsets ?? [],
  })
}

function leave(
  scope: Scope,
  request: StreamsGroupHeartbeatRequest,
  records: GroupRecord[],
): StreamsHeartbeatResult | Rejection {
  const { groupId, memberId, memberEpoch } = request
  const group = knownGroup(scope, groupId)
  if (group instanceof Rejection) return group
  // Also a member that has been removed may stop the others.
  if (request.shutdownApplication && group.members.size > 0)
    group.unlogged.shutdownRequester ??= memberId
  const member = knownMember(group, memberId, request.instanceId)
  if (member instanceof Rejection) return member
  if (memberEpoch === LEAVE_STATIC_EPOCH) {
    // Its tasks are kept for its return, with their assignment epochs reset.
    records.push(
      currentAssignmentRecord(groupId, {
        ...member,
        memberEpoch,
        revoking: NO_TASKS,
        activeSince: new Map(),
      }),
    )
  } else {
    reportRebalance(scope, group, { member, action: 'left' })
    records.push(...removalRecords(group, member))
  }
  return { memberId, memberEpoch }
}
