import {
  errorByCode,
  errors,
  DescribeShareGroupOffsetsRequest,
  WITH_DROPPED_RECORDS,
} from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { handleInTurns } from '../requests/respond-in-turns.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import type { Call } from '../requests/call.ts'
import { Gather } from '../base/gather.ts'
import { describeShareOffset } from '../coordinators/share/share-offsets.ts'
import type { ShareOffset } from '../coordinators/share/share-offsets.ts'

const RESPONSE = WITH_DROPPED_RECORDS.offsetsResponse
const API = { request: DescribeShareGroupOffsetsRequest, response: RESPONSE }

type Group = NonNullable<Input<typeof RESPONSE>['groups']>[number]
type Topics = NonNullable<DescribeShareGroupOffsetsRequest['groups'][number]['topics']>

const DENIED = {
  errorCode: code.TOPIC_AUTHORIZATION_FAILED,
  errorMessage: errors.TOPIC_AUTHORIZATION_FAILED.message,
}

/** 0 KIP-932 · 1 lag (KIP-1226) */
export const describeShareGroupOffsets = brokerHandler(API, {
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe')],
  handle: (context, request, call) =>
    handleInTurns(context, call, describeGroups(context, call, request)),
})

function* describeGroups(
  context: BrokerContext,
  call: Call<typeof RESPONSE>,
  request: DescribeShareGroupOffsetsRequest,
): Generator<void, void> {
  const described = new Gather<Group>()
  for (const { groupId, topics } of request.groups) {
    const respond = described.add()
    if (!context.shares.isEnabled) respond({ groupId, errorCode: code.UNSUPPORTED_VERSION })
    else if (!call.access.allows('Describe', 'Group', groupId))
      respond({ groupId, errorCode: code.GROUP_AUTHORIZATION_FAILED })
    else if (topics === null) describeAllTopics(context, call, groupId, respond)
    else yield* describeTopics(context, call, groupId, topics, respond)
    yield
  }
  described.end((groups) => call.reply({ groups }))
}

function describeAllTopics(
  context: BrokerContext,
  call: Call,
  groupId: string,
  done: (group: Group) => void,
): void {
  const fail = (errorCode: number): void =>
    done({ groupId, errorCode, errorMessage: errorByCode(errorCode).message })
  const error = context.groups.ask(groupId, (shard, nowMs) =>
    shard.sharePartitions(nowMs, groupId, (found) => {
      if ('errorCode' in found) return fail(found.errorCode)
      const topics = [...found].flatMap(([topicId, partitions]) => {
        const topicName = context.metadata.topicById(topicId)?.name
        return topicName !== undefined && call.access.has('Describe', 'Topic', topicName)
          ? { topicName, partitions: [...partitions] }
          : []
      })
      handleInTurns(context, call, describeTopics(context, call, groupId, topics, done))
    }),
  )
  if (error !== 0) fail(error)
}

function* describeTopics(
  context: BrokerContext,
  call: Call,
  groupId: string,
  asked: Topics,
  done: (group: Group) => void,
): Generator<void, void> {
  const described = new Gather<NonNullable<Group['topics']>[number]>()
  for (const { topicName, partitions: indexes } of asked) {
    const denial = call.access.allows('Describe', 'Topic', topicName) ? undefined : DENIED
    const topic = denial === undefined ? context.metadata.topic(topicName) : undefined
    const offsets = new Gather<ShareOffset>()
    for (const partitionIndex of new Set(indexes)) {
      if (topic === undefined) offsets.add()({ partitionIndex, startOffset: -1, ...denial })
      else describeShareOffset(context, groupId, topic, partitionIndex, offsets.add())
      yield
    }
    const respond = described.add()
    offsets.end((partitions) => respond({ topicName, topicId: topic?.id, partitions }))
    yield
  }
  described.end((topics) => done({ groupId, topics }))
}
