import { apis } from '@samsa/protocol'
import type { Input, JoinGroupResponse } from '@samsa/protocol'
import { javaUuid } from '@samsa/stdx'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { MEMBER_SHED, shedsMember } from './load-shedding.ts'

const NULLABLE_PROTOCOL_VERSION = 7

/**
 * 1 rebalance timeout · 2 throttle time · 3 throttled after responding · 4 member id required
 * (KIP-394) · 5 static members (KIP-345) 6 flexible · 7 protocol type, nullable protocol · 8 reason
 * (KIP-800) · 9 the leader may skip its assignment (KIP-814)
 */
export const joinGroup = brokerHandler(apis.JoinGroup, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId)],
  errorResponse: (_request, { errorCode }, apiVersion) => respond({ errorCode }, apiVersion),
  handle(context, request, call) {
    const { groupId, memberId } = request
    if (groupId === '')
      return respond({ memberId, errorCode: code.INVALID_GROUP_ID }, call.apiVersion)
    if (memberId === '' && shedsMember(context, groupId))
      return respond({ errorCode: MEMBER_SHED.errorCode }, call.apiVersion)
    // Version 0 has only one timeout.
    const join =
      call.apiVersion === 0 ? { ...request, rebalanceTimeoutMs: request.sessionTimeoutMs } : request
    const error = context.groups.ask(groupId, (shard, nowMs) =>
      shard.join(nowMs, {
        apiVersion: call.apiVersion,
        request: join,
        clientId: call.clientId,
        clientHost: `/${call.session.clientHost}`,
        mayDescribe: (topic) => call.access.has('Describe', 'Topic', topic),
        uuid: memberId === '' ? javaUuid(context.world.random) : '',
        to: (body) => call.reply(respond(body, call.apiVersion)),
      }),
    )
    return error === 0 ? LATER : respond({ errorCode: error }, call.apiVersion)
  },
})

/** Without a protocol its name is null, or empty before version 7. */
function respond(
  body: Input<typeof JoinGroupResponse>,
  apiVersion: number,
): Input<typeof JoinGroupResponse> {
  const name = body.protocolName ?? ''
  return {
    ...body,
    protocolName: apiVersion >= NULLABLE_PROTOCOL_VERSION && name === '' ? null : name,
  }
}
