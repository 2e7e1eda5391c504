import type { DescribedGroup } from '@samsa/group'
import { DescribeGroupsRequest, DescribeGroupsResponse } from '@samsa/protocol'
import { apiHandler } from '../api-handler.ts'
import { authorizedOperations } from '../authorization/authorized-operations.ts'
import { eachOf } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { eachInTurns } from '../answer-in-turns.ts'
import { code } from '../error-codes.ts'

/** 1 throttle time · 2 throttled after answering · 3 authorized operations · 4 static members · 5 flexible · 6 missing groups are an error (KIP-1043) */
export const describeGroups = apiHandler<BrokerParts, typeof DescribeGroupsRequest, typeof DescribeGroupsResponse>({
  request: DescribeGroupsRequest,
  response: DescribeGroupsResponse,
  needs: [eachOf('Group', 'Describe')],
  handle(parts, request, call) {
    const answers: DescribedGroup[][] = request.groups.map(() => [])
    let missing = answers.length
    if (missing === 0) return {}
    const answered = (index: number, described: DescribedGroup[]): void => {
      answers[index] = described.map((group) =>
        request.includeAuthorizedOperations && (group.errorCode ?? 0) === 0
          ? { ...group, authorizedOperations: authorizedOperations(call.access, 'Group', group.groupId ?? '') }
          : group,
      )
      missing--
      if (missing === 0) call.reply({ groups: answers.flat() })
    }
    return eachInTurns(parts, call, request.groups.entries(), ([index, groupId]) => {
      if (!call.access.allows('Describe', 'Group', groupId))
        return answered(index, [{ groupId, errorCode: code.GROUP_AUTHORIZATION_FAILED }])
      const error = parts.groups.ask(groupId, (shard, nowMs) =>
        shard.describe(nowMs, [groupId], call.apiVersion, (described) => answered(index, described)),
      )
      if (error !== 0) answered(index, [{ groupId, errorCode: error }])
    })
  },
})
