import { apis } from '@samsa/protocol'
import type { DeleteGroupsResponse, Input } from '@samsa/protocol'
import { gatherInTurns } from '../requests/respond-in-turns.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

type Results = NonNullable<Input<typeof DeleteGroupsResponse>['results']>

/**
 * 1 throttled after responding · 2 flexible · 3 message for GROUP_DELETION_FAILED, which only
 * streams groups have (KIP-1331)
 */
export const deleteGroups = brokerHandler(apis.DeleteGroups, {
  needs: [eachOf('Group', 'Delete')],
  handle(context, request, call) {
    const { allowed = [], denied = [] } = Object.groupBy(new Set(request.groupsNames), (groupId) =>
      call.access.allows('Delete', 'Group', groupId) ? 'allowed' : 'denied',
    )
    const rejected: Results = denied.map((groupId) => ({
      groupId,
      errorCode: code.GROUP_AUTHORIZATION_FAILED,
    }))
    const deleteOfShard = (groupIds: string[], done: (results: Results) => void): void => {
      const [first = ''] = groupIds
      const errorCode = context.groups.ask(first, (shard, nowMs) =>
        shard.deleteGroups(nowMs, groupIds, done),
      )
      if (errorCode !== 0) done(groupIds.map((groupId) => ({ groupId, errorCode })))
    }
    const byShard = Map.groupBy(allowed, (groupId) => context.groups.partitionOf(groupId))
    return gatherInTurns(context, call, byShard.values(), deleteOfShard, (results) =>
      call.reply({ results: [rejected, ...results].flat() }),
    )
  },
})
