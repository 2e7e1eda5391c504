import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { streamsGroupSettings } from '../coordinators/group/group-settings.ts'
import { code } from '../base/error-codes.ts'
import { isStreamsProtocolEnabled } from './streams-protocol.ts'

/** 0 KIP-1331 */
export const streamsGroupTopologyDescriptionUpdate = brokerHandler(
  apis.StreamsGroupTopologyDescriptionUpdate,
  {
    needs: [one('Group', 'Read', ({ groupId }) => groupId)],
    handle(context, request, call) {
      if (!isStreamsProtocolEnabled(context)) return { errorCode: code.UNSUPPORTED_VERSION }
      if (!streamsGroupSettings(context.config, context.metadata).keepsDescriptions) {
        return {
          errorCode: code.UNSUPPORTED_VERSION,
          errorMessage: 'The broker has no streams group topology description plugin configured.',
        }
      }
      const errorCode = context.groups.ask(request.groupId, (shard, nowMs) =>
        shard.storeTopologyDescription(nowMs, request, (body) => call.reply(body)),
      )
      return errorCode === 0 ? LATER : { errorCode }
    },
  },
)
