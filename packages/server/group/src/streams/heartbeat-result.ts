import type {
  Input,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '@samsa/protocol'
import type { Scope } from '../scope.ts'
import type { GroupChange } from './rebalance.ts'
import { status } from './status.ts'
import type { Status } from './status.ts'
import { sameData } from './streams-member.ts'
import type { StreamsMember } from './streams-member.ts'
import { sameTasks, taskList, taskLists } from './tasks.ts'
import type { TaskList, Tasks } from './tasks.ts'
import { requestDescription } from './topology-description.ts'
import { inputsOf } from './topology.ts'
import type { InternalTopic } from './topology.ts'

/**
 * The response to a heartbeat, and the topics that the broker should create with the member's
 * permissions.
 */
export type StreamsHeartbeatResult = Omit<Input<typeof StreamsGroupHeartbeatResponse>, 'status'> & {
  readonly status?: readonly Status[]
  readonly missingTopics?: readonly InternalTopic[]
}

/** Tasks and endpoints are included only if the member does not know them. */
export function heartbeatResult(
  scope: Scope,
  change: GroupChange,
  {
    request,
    apiVersion,
  }: { readonly request: StreamsGroupHeartbeatRequest; readonly apiVersion: number },
  { before, after }: Record<'before' | 'after', StreamsMember>,
  owned: Tasks | undefined,
): StreamsHeartbeatResult {
  const { group, config, layout, topology } = change
  const { unlogged } = group
  const { userEndpoint, topologyEpoch } = after.metadata
  const hasNewTasks = !sameTasks(before.assigned, after.assigned)
  const haveEndpointsChanged =
    !sameData(before.metadata.userEndpoint, userEndpoint) || (hasNewTasks && userEndpoint !== null)
  if (haveEndpointsChanged) unlogged.endpointEpoch++
  // The member may have missed a response. Apache Kafka does not repeat the tasks then.
  const wasBehind = unlogged.behind.delete(after.memberId)
  const reportsOthers = owned === undefined ? wasBehind : !sameTasks(owned, after.assigned)
  const isBehind =
    request.memberEpoch !== before.memberEpoch || (reportsOthers && change.statuses.length === 0)
  const needsTasks = hasNewTasks || request.memberEpoch === 0 || isBehind
  if (reportsOthers && !needsTasks) unlogged.behind.add(after.memberId)
  const isNewGroup = scope.groups.get(group.groupId) !== group
  return {
    memberId: after.memberId,
    memberEpoch: after.memberEpoch,
    heartbeatIntervalMs: config.heartbeatIntervalMs,
    taskOffsetIntervalMs: config.taskOffsetIntervalMs,
    acceptableRecoveryLag: config.acceptableRecoveryLag,
    status: [...listStatuses(change, after, apiVersion)],
    ...(needsTasks ? taskLists(after.assigned) : {}),
    topologyDescriptionRequired:
      apiVersion >= 1 && topologyEpoch === topology.epoch && requestDescription(scope, group),
    endpointInformationEpoch: isNewGroup ? 0 : unlogged.endpointEpoch,
    partitionsByUserEndpoint:
      unlogged.endpointEpoch === request.endpointInformationEpoch
        ? null
        : buildEndpoints(scope, change, after),
    missingTopics: layout.missingTopics,
  }
}

function* listStatuses(
  { group, config, topology, layout, statuses }: GroupChange,
  member: StreamsMember,
  apiVersion: number,
): Generator<Status> {
  const { topologyEpoch, clientTags } = member.metadata
  if (topologyEpoch < topology.epoch) {
    yield status(
      'STALE_TOPOLOGY',
      `The member's topology epoch ${topologyEpoch} is behind the group's topology epoch ${topology.epoch}.`,
    )
  }
  yield* statuses
  if (layout.problem !== undefined) yield layout.problem
  const { shutdownRequester } = group.unlogged
  if (shutdownRequester !== undefined) {
    const detail = `Streams group member ${shutdownRequester} encountered a fatal error and requested a shutdown for the entire application.`
    yield status('SHUTDOWN_APPLICATION', detail)
  }
  const missing = config.rackAwareTags.filter((tag) => !clientTags.some(({ key }) => key === tag))
  if (apiVersion >= 1 && missing.length > 0) {
    const advice = "Configure them via 'client.tag.<tagKey>' in your Streams config."
    yield status(
      'MISSING_CLIENT_TAGS',
      `Missing required client tags for rack-aware standby assignment: [${missing.join(', ')}]. ${advice}`,
    )
  }
}

/** The input partitions of each member that serves interactive queries. */
function buildEndpoints(
  { topics }: Scope,
  { group, topology }: GroupChange,
  sender: StreamsMember,
): StreamsGroupHeartbeatResponse['partitionsByUserEndpoint'] {
  const inputs = new Map(
    topology.subtopologies.map((subtopology) => [subtopology.subtopologyId, inputsOf(subtopology)]),
  )
  const listPartitions = (tasks: TaskList): { topic: string; partitions: number[] }[] =>
    tasks.flatMap(({ subtopologyId, partitions }) =>
      (inputs.get(subtopologyId) ?? [])
        .map((topic) => ({
          topic,
          partitions: partitions.filter(
            (partition) => partition < (topics.topic(topic)?.partitionCount ?? 0),
          ),
        }))
        .filter((entry) => entry.partitions.length > 0),
    )
  const stored =
    group.staticMember(sender.metadata.instanceId) ?? group.members.get(sender.memberId)
  return [...group.members.values().filter((member) => member !== stored), sender].flatMap(
    ({ assigned, metadata: { userEndpoint } }) => {
      if (userEndpoint === null) return []
      const activePartitions = listPartitions(taskList(assigned, 'active'))
      return {
        userEndpoint,
        activePartitions,
        standbyPartitions: listPartitions(taskList(assigned, 'standby', 'warmup')),
      }
    },
  )
}
