import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

/** 1 throttle time · 2 throttled after responding · 3 static members · 4 flexible */
export const heartbeat = brokerHandler(apis.Heartbeat, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId)],
  handle(context, request, call) {
    if (request.groupId === '') return { errorCode: code.INVALID_GROUP_ID }
    const error = context.groups.ask(request.groupId, (shard, nowMs) =>
      shard.heartbeat(nowMs, request, (body) => call.reply(body)),
    )
    if (error === 0) return LATER
    // While the group is loading its sessions cannot expire, so the heartbeat succeeds.
    return { errorCode: error === code.COORDINATOR_LOAD_IN_PROGRESS ? 0 : error }
  },
})
