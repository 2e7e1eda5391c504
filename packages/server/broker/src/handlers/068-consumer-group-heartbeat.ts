import { consumerHeartbeatProblem } from '@samsa/group'
import { randomUuid } from '@samsa/metadata'
import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { consumerGroupSettings } from '../coordinators/group/group-settings.ts'
import { code } from '../base/error-codes.ts'
import { isConsumerProtocolEnabled } from './consumer-protocol.ts'
import { MEMBER_SHED, shedsMember } from './load-shedding.ts'

/** 0 KIP-848 · 1 regular expressions, member ids made by clients (KIP-1082) */
export const consumerGroupHeartbeat = brokerHandler(apis.ConsumerGroupHeartbeat, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId), eachOf('Topic', 'Describe')],
  handle(context, request, call) {
    if (!isConsumerProtocolEnabled(context)) return { errorCode: code.UNSUPPORTED_VERSION }
    if (
      request.subscribedTopicNames?.some(
        (topic) => !call.access.allows('Describe', 'Topic', topic),
      ) === true
    ) {
      return { errorCode: code.TOPIC_AUTHORIZATION_FAILED }
    }
    if (request.memberEpoch === 0 && shedsMember(context, request.groupId)) return MEMBER_SHED
    const error = context.groups.ask(request.groupId, (shard, nowMs) =>
      shard.heartbeatOfConsumer(nowMs, {
        apiVersion: call.apiVersion,
        request,
        clientId: call.clientId,
        clientHost: `/${call.session.clientHost}`,
        mayDescribe: (topic) => call.access.has('Describe', 'Topic', topic),
        uuid: request.memberId === '' ? randomUuid(context.world.random) : '',
        to: (body) => call.reply(body),
      }),
    )
    if (error === 0) return LATER
    // An invalid request gets its error from any broker, not only from the coordinator.
    const { assignors } = consumerGroupSettings(context.config, context.metadata)
    const problem = consumerHeartbeatProblem(request, call.apiVersion, assignors)
    return problem === undefined
      ? { errorCode: error }
      : { errorCode: problem.errorCode, errorMessage: problem.errorMessage }
  },
})
