import { CLUSTER_NAME } from '@samsa/auth'
import type { ListedGroup } from '@samsa/group'
import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'

/**
 * 1 throttle time · 2 throttled after responding · 3 flexible · 4 states (KIP-518) · 5 types
 * (KIP-848)
 */
export const listGroups = brokerHandler(apis.ListGroups, {
  needs: [found('Group', 'Describe', 'Describe')],
  handle(context, request, call) {
    const seesAll = call.access.has('Describe', 'Cluster', CLUSTER_NAME)
    const isVisible = ({ groupId = '' }: ListedGroup): boolean =>
      seesAll || call.access.has('Describe', 'Group', groupId)
    context.groups.list<ListedGroup>(
      (shard, nowMs, to) => shard.list(nowMs, request, to),
      (groups) =>
        call.reply(
          typeof groups === 'number' ? { errorCode: groups } : { groups: groups.filter(isVisible) },
        ),
    )
    return LATER
  },
})
