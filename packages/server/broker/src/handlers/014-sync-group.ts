import { apis } from '@samsa/protocol'
import type { SyncGroupRequest } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

const PROTOCOL_VERSION = 5

/**
 * 1 throttle time · 2 throttled after responding · 3 static members · 4 flexible · 5 protocol type
 * and name, then mandatory (KIP-559)
 */
export const syncGroup = brokerHandler(apis.SyncGroup, {
  needs: [
    one('Group', 'Read', (request, version) =>
      lacksProtocol(request, version) ? null : request.groupId,
    ),
  ],
  handle(context, request, call) {
    if (lacksProtocol(request, call.apiVersion))
      return { errorCode: code.INCONSISTENT_GROUP_PROTOCOL }
    if (request.groupId === '') return { errorCode: code.INVALID_GROUP_ID }
    const error = context.groups.ask(request.groupId, (shard, nowMs) =>
      shard.sync(nowMs, { request, to: (body) => call.reply(body) }),
    )
    // Java's classic consumer does not retry this error here, and fails (KAFKA-21468).
    if (error === code.COORDINATOR_LOAD_IN_PROGRESS)
      return { errorCode: code.REBALANCE_IN_PROGRESS }
    return error === 0 ? LATER : { errorCode: error }
  },
})

/** Kafka checks this before the permission. */
function lacksProtocol(
  { protocolType, protocolName }: SyncGroupRequest,
  apiVersion: number,
): boolean {
  return apiVersion >= PROTOCOL_VERSION && (protocolType === null || protocolName === null)
}
