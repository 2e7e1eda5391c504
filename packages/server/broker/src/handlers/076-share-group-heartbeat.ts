import { apis } from '@samsa/protocol'
import { shareHeartbeatProblem } from '@samsa/group'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { isMemberId } from '../coordinators/share/share-requests.ts'
import { MEMBER_SHED, shedsMember } from './load-shedding.ts'

/** 1 KIP-932 */
export const shareGroupHeartbeat = brokerHandler(apis.ShareGroupHeartbeat, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId), eachOf('Topic', 'Describe')],
  handle(context, request, call) {
    if (!context.shares.isEnabled) return { errorCode: code.UNSUPPORTED_VERSION }
    if (!isMemberId(request.memberId)) return { errorCode: code.INVALID_REQUEST }
    if (
      request.subscribedTopicNames?.some(
        (topic) => !call.access.allows('Describe', 'Topic', topic),
      ) === true
    ) {
      return { errorCode: code.TOPIC_AUTHORIZATION_FAILED }
    }
    const problem = shareHeartbeatProblem(request)
    if (problem !== undefined)
      return { errorCode: problem.errorCode, errorMessage: problem.errorMessage }
    if (request.memberEpoch === 0 && shedsMember(context, request.groupId)) return MEMBER_SHED
    const sender = { clientId: call.clientId, clientHost: `/${call.session.clientHost}` }
    const errorCode = context.groups.ask(request.groupId, (shard, nowMs) =>
      shard.heartbeatOfShareMember(nowMs, { ...sender, request, to: (body) => call.reply(body) }),
    )
    return errorCode === 0 ? LATER : { errorCode }
  },
})
