import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { hasStored } from './commit-result.ts'
import { code } from '../base/error-codes.ts'
import { withMessage } from '../coordinators/share/share-requests.ts'

/** 0 KIP-932 */
export const alterShareGroupOffsets = brokerHandler(apis.AlterShareGroupOffsets, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId), eachOf('Topic', 'Read')],
  errorResponse: (_request, { errorCode }) => withMessage(errorCode),
  handle(context, { groupId, topics }, call) {
    if (!context.shares.isEnabled) return withMessage(code.UNSUPPORTED_VERSION)
    if (groupId === '') return withMessage(code.INVALID_GROUP_ID)
    const { allowed = [], denied = [] } = Object.groupBy(topics, ({ topicName }) =>
      call.access.allows('Read', 'Topic', topicName) ? 'allowed' : 'denied',
    )
    const rejected = denied.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        ...withMessage(code.TOPIC_AUTHORIZATION_FAILED),
      })),
    }))
    const error = context.groups.ask(groupId, (shard, nowMs) =>
      shard.alterShareOffsets(nowMs, { groupId, topics: allowed }, (body) => {
        if (hasStored(body.responses)) call.access.movedOffsets?.(groupId)
        call.reply(
          body.responses === undefined ? body : { responses: [...rejected, ...body.responses] },
        )
      }),
    )
    return error === 0 ? LATER : withMessage(error)
  },
})
