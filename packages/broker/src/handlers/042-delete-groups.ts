import { DeleteGroupsRequest, DeleteGroupsResponse } from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { pushAll } from '@samsa/stdx'
import { eachInTurns } from '../answer-in-turns.ts'
import { apiHandler } from '../api-handler.ts'
import { eachOf } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { code } from '../error-codes.ts'

type Results = NonNullable<Input<typeof DeleteGroupsResponse>['results']>

/** 1 throttled after answering · 2 flexible · 3 message for GROUP_DELETION_FAILED, which only streams groups have (KIP-1331) */
export const deleteGroups = apiHandler<BrokerParts, typeof DeleteGroupsRequest, typeof DeleteGroupsResponse>({
  request: DeleteGroupsRequest,
  response: DeleteGroupsResponse,
  needs: [eachOf('Group', 'Delete')],
  handle(parts, request, call) {
    const answers: Results[number][] = []
    const byPartition = new Map<number, string[]>()
    for (const groupId of new Set(request.groupsNames)) {
      if (!call.access.allows('Delete', 'Group', groupId)) {
        answers.push({ groupId, errorCode: code.GROUP_AUTHORIZATION_FAILED })
        continue
      }
      const partition = parts.groups.partitionOf(groupId)
      const others = byPartition.get(partition)
      if (others === undefined) byPartition.set(partition, [groupId])
      else others.push(groupId)
    }
    let missing = byPartition.size
    if (missing === 0) return { results: answers }
    const answered = (results: Results): void => {
      pushAll(answers, results)
      missing--
      if (missing === 0) call.reply({ results: answers })
    }
    return eachInTurns(parts, call, byPartition.values(), (groupIds) => {
      const [first = ''] = groupIds
      const error = parts.groups.ask(first, (shard, nowMs) => shard.deleteGroups(nowMs, groupIds, answered))
      if (error !== 0) answered(groupIds.map((groupId) => ({ groupId, errorCode: error })))
    })
  },
})
