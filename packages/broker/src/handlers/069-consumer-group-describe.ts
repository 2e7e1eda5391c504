import type { Access } from '@samsa/auth'
import type { DescribedConsumerGroup } from '@samsa/group'
import { ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse } from '@samsa/protocol'
import { apiHandler } from '../api-handler.ts'
import { authorizedOperations } from '../authorization/authorized-operations.ts'
import { eachOf } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { code } from '../error-codes.ts'
import { eachInTurns } from '../answer-in-turns.ts'
import { speaksConsumerProtocol } from './consumer-protocol.ts'

/** 0 KIP-848 · 1 the type of each member (KIP-1099) */
export const consumerGroupDescribe = apiHandler<BrokerParts, typeof ConsumerGroupDescribeRequest, typeof ConsumerGroupDescribeResponse>({
  request: ConsumerGroupDescribeRequest,
  response: ConsumerGroupDescribeResponse,
  needs: [eachOf('Group', 'Describe'), eachOf('Topic', 'Describe')],
  handle(parts, request, call) {
    const { groupIds, includeAuthorizedOperations } = request
    if (!speaksConsumerProtocol(parts)) {
      return { groups: groupIds.map((groupId) => ({ groupId, errorCode: code.UNSUPPORTED_VERSION })) }
    }
    const answers: DescribedConsumerGroup[][] = groupIds.map(() => [])
    let missing = answers.length
    if (missing === 0) return {}
    const answered = (index: number, described: DescribedConsumerGroup[]): void => {
      answers[index] = described.map((group) => shown(group, call.access, includeAuthorizedOperations))
      missing--
      if (missing === 0) call.reply({ groups: answers.flat() })
    }
    return eachInTurns(parts, call, groupIds.entries(), ([index, groupId]) => {
      if (!call.access.allows('Describe', 'Group', groupId))
        return answered(index, [{ groupId, errorCode: code.GROUP_AUTHORIZATION_FAILED }])
      const error =
        groupId === ''
          ? code.INVALID_GROUP_ID
          : parts.groups.ask(groupId, (shard, nowMs) =>
              shard.describeConsumerGroups(nowMs, [groupId], (described) => answered(index, described)),
            )
      if (error !== 0) answered(index, [{ groupId, errorCode: error }])
    })
  },
})

/** A client sees a group only if it may describe all topics in the assignments. */
function shown(group: DescribedConsumerGroup, access: Access, withOperations: boolean): DescribedConsumerGroup {
  const { groupId = '', errorCode = 0, members = [] } = group
  const assigned = members.flatMap((member) => [member.assignment, member.targetAssignment].flatMap((each) => each?.topicPartitions ?? []))
  const topics = new Set(assigned.map(({ topicName = '' }) => topicName))
  if (topics.values().some((topic) => !access.allows('Describe', 'Topic', topic))) {
    const errorMessage = 'The group has described topic(s) that the client is not authorized to describe.'
    return { groupId, errorCode: code.TOPIC_AUTHORIZATION_FAILED, errorMessage }
  }
  return withOperations && errorCode === 0 ? { ...group, authorizedOperations: authorizedOperations(access, 'Group', groupId) } : group
}
