import type { FetchedGroup } from '@samsa/group'
import { apis, ZERO_UUID } from '@samsa/protocol'
import type { Input, OffsetFetchRequest, OffsetFetchResponse } from '@samsa/protocol'
import { eachOf, found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import type { Call } from '../requests/call.ts'
import { code } from '../base/error-codes.ts'
import { packedList } from '../requests/packed-list.ts'
import { gatherInTurns } from '../requests/respond-in-turns.ts'

/**
 * 2 all topics, error at the top · 3 throttle time · 5 leader epoch · 6 flexible · 7 stable offsets
 * (KIP-447) · 8 several groups (KIP-709) 9 member epoch (KIP-848) · 10 topic ids
 */
const TOP_ERROR_VERSION = 2
const GROUPS_VERSION = 8
const TOPIC_ID_VERSION = 10

type AskedGroup = OffsetFetchRequest['groups'][number]
type FetchedTopic = NonNullable<FetchedGroup['topics']>[number]
type FetchedPartitions = NonNullable<FetchedTopic['partitions']>

const NUMBERS = ['partitionIndex', 'committedOffset', 'committedLeaderEpoch', 'errorCode'] as const

export const offsetFetch = brokerHandler(apis.OffsetFetch, {
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe'), found('Topic', 'Describe')],
  handle(context, request, call) {
    const asked = requestedGroups(request, call.apiVersion)
    const ask = (group: AskedGroup, done: (fetched: FetchedGroup) => void): void =>
      fetchGroup(context, group, request.requireStable, call, (fetched) =>
        done(asked.length > 1 ? packGroup(fetched) : fetched),
      )
    return gatherInTurns(context, call, asked, ask, (groups) =>
      call.reply(buildResponse(groups, call.apiVersion)),
    )
  },
})

function requestedGroups(request: OffsetFetchRequest, apiVersion: number): readonly AskedGroup[] {
  if (apiVersion >= GROUPS_VERSION) return request.groups
  const topics = request.topics?.map((topic) => ({ ...topic, topicId: ZERO_UUID })) ?? null
  return [{ groupId: request.groupId, memberId: null, memberEpoch: -1, topics }]
}

function fetchGroup(
  context: BrokerContext,
  asked: AskedGroup,
  requireStable: boolean,
  call: Call<typeof OffsetFetchResponse>,
  done: (fetched: FetchedGroup) => void,
): void {
  const { groupId } = asked
  const { access } = call
  if (!access.allows('Describe', 'Group', groupId))
    return done(failedGroup(asked, code.GROUP_AUTHORIZATION_FAILED, call.apiVersion))
  const byId = call.apiVersion >= TOPIC_ID_VERSION
  const rejected: FetchedTopic[] = []
  const topics: NonNullable<AskedGroup['topics']> = []
  for (const topic of asked.topics ?? []) {
    const name = byId ? context.metadata.topicById(topic.topicId)?.name : topic.name
    if (name === undefined) rejected.push(failedTopic(topic, code.UNKNOWN_TOPIC_ID))
    else if (!access.allows('Describe', 'Topic', name))
      rejected.push(failedTopic(topic, code.TOPIC_AUTHORIZATION_FAILED))
    else topics.push({ ...topic, name })
  }
  const request = { ...asked, topics: asked.topics === null ? null : topics }
  const error = context.groups.ask(groupId, (shard, nowMs) =>
    shard.fetchOffsets(nowMs, request, requireStable, (fetched) => {
      if ((fetched.errorCode ?? 0) !== 0) done(fetched)
      else if (asked.topics !== null)
        done({ ...fetched, topics: [...(fetched.topics ?? []), ...rejected] })
      else {
        const visible = (fetched.topics ?? []).filter(({ name = '' }) =>
          access.has('Describe', 'Topic', name),
        )
        done({ ...fetched, topics: byId ? withTopicIds(context, visible) : visible })
      }
    }),
  )
  if (error !== 0) done(failedGroup(asked, error, call.apiVersion))
}

/** A request for several groups can ask for all offsets that this coordinator has. */
function packGroup(group: FetchedGroup): FetchedGroup {
  const topics = (group.topics ?? []).map((topic) => ({
    ...topic,
    partitions: packPartitions(topic.partitions ?? []),
  }))
  return { ...group, topics }
}

function packPartitions(partitions: FetchedPartitions): FetchedPartitions {
  const items = partitions.map((partition) => ({
    partitionIndex: partition.partitionIndex ?? 0,
    committedOffset: partition.committedOffset ?? -1,
    committedLeaderEpoch: partition.committedLeaderEpoch ?? -1,
    metadata: partition.metadata ?? '',
    errorCode: partition.errorCode ?? 0,
  }))
  const hasMetadata = items.some(({ metadata }) => metadata !== '')
  const texts = hasMetadata ? items.map(({ metadata }) => metadata) : []
  return packedList(NUMBERS, items.length, items, (index) => ({ metadata: texts[index] ?? '' }))
}

function failedGroup(
  { groupId, topics }: AskedGroup,
  errorCode: number,
  apiVersion: number,
): FetchedGroup {
  // Before version 2 only partitions have error codes.
  if (apiVersion >= TOP_ERROR_VERSION) return { groupId, errorCode }
  return { groupId, topics: (topics ?? []).map((topic) => failedTopic(topic, errorCode)) }
}

/** Adds the topic ids. Topics that were deleted have none, and are left out. */
function withTopicIds(context: BrokerContext, fetched: readonly FetchedTopic[]): FetchedTopic[] {
  const topics: FetchedTopic[] = []
  for (const topic of fetched) {
    const topicId = context.metadata.topic(topic.name ?? '')?.id
    if (topicId !== undefined) topics.push({ ...topic, topicId })
  }
  return topics
}

function failedTopic(
  topic: NonNullable<AskedGroup['topics']>[number],
  errorCode: number,
): FetchedTopic {
  const { name, topicId, partitionIndexes } = topic
  return {
    name,
    topicId,
    partitions: partitionIndexes.map((partitionIndex) => ({
      partitionIndex,
      committedOffset: -1,
      errorCode,
    })),
  }
}

function buildResponse(
  groups: readonly FetchedGroup[],
  apiVersion: number,
): Input<typeof OffsetFetchResponse> {
  if (apiVersion >= GROUPS_VERSION) return { groups }
  const [group] = groups
  const topics = (group?.topics ?? []).map(({ name, partitions }) => ({
    ...(name === undefined ? {} : { name }),
    partitions: partitions ?? [],
  }))
  return { topics, errorCode: group?.errorCode ?? 0 }
}
