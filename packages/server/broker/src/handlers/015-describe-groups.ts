import type { DescribedGroup } from '@samsa/group'
import { apis } from '@samsa/protocol'
import { authorizedOperations } from '../security/authorization/authorized-operations.ts'
import { eachOf } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { gatherInTurns } from '../requests/respond-in-turns.ts'
import { code } from '../base/error-codes.ts'

/**
 * 1 throttle time · 2 throttled after responding · 3 authorized operations · 4 static members · 5
 * flexible · 6 missing groups are an error (KIP-1043)
 */
export const describeGroups = brokerHandler(apis.DescribeGroups, {
  needs: [eachOf('Group', 'Describe')],
  handle(context, request, call) {
    const describe = (groupId: string, done: (described: DescribedGroup[]) => void): void => {
      if (!call.access.allows('Describe', 'Group', groupId))
        return done([{ groupId, errorCode: code.GROUP_AUTHORIZATION_FAILED }])
      const shown = (group: DescribedGroup): DescribedGroup =>
        request.includeAuthorizedOperations && (group.errorCode ?? 0) === 0
          ? { ...group, authorizedOperations: authorizedOperations(call.access, 'Group', groupId) }
          : group
      const errorCode = context.groups.ask(groupId, (shard, nowMs) =>
        shard.describe(nowMs, [groupId], call.apiVersion, (described) =>
          done(described.map(shown)),
        ),
      )
      if (errorCode !== 0) done([{ groupId, errorCode }])
    }
    return gatherInTurns(context, call, request.groups, describe, (groups) =>
      call.reply({ groups: groups.flat() }),
    )
  },
})
