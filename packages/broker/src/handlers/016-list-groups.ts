import { CLUSTER_NAME } from '@samsa/auth'
import type { ListedGroup } from '@samsa/group'
import { ListGroupsRequest, ListGroupsResponse } from '@samsa/protocol'
import { apiHandler, LATER } from '../api-handler.ts'
import { found } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { code } from '../error-codes.ts'

/** 1 throttle time · 2 throttled after answering · 3 flexible · 4 states (KIP-518) · 5 types (KIP-848) */
export const listGroups = apiHandler<BrokerParts, typeof ListGroupsRequest, typeof ListGroupsResponse>({
  request: ListGroupsRequest,
  response: ListGroupsResponse,
  needs: [found('Group', 'Describe', 'Describe')],
  handle(parts, request, call) {
    const seesAll = call.access.has('Describe', 'Cluster', CLUSTER_NAME)
    const groups: ListedGroup[] = []
    // One more than the number of shards, so that the response is not sent before all shards got the request.
    let missing = parts.groups.shardCount + 1
    let failure = 0
    const answered = (): void => {
      missing--
      if (missing === 0) call.reply(failure === 0 ? { groups } : { errorCode: failure })
    }
    const errors = parts.groups.askAll((shard, nowMs) =>
      shard.list(nowMs, request, (listed) => {
        for (const group of listed) if (seesAll || call.access.has('Describe', 'Group', group.groupId ?? '')) groups.push(group)
        answered()
      }),
    )
    for (const error of errors) {
      // A shard that is being unloaded is left out. One that is loading causes an error, because it may have groups.
      if (error !== code.NOT_COORDINATOR) failure = error
      answered()
    }
    answered()
    return LATER
  },
})
