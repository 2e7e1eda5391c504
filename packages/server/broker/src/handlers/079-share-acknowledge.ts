import { apis } from '@samsa/protocol'
import { handleInTurns } from '../requests/respond-in-turns.ts'
import { eachOf, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { acknowledge, isMemberId, shareResponse } from '../coordinators/share/share-requests.ts'
import { FINAL_EPOCH } from '../coordinators/share/share-sessions.ts'

/** 1 KIP-932 · 2 renewal of locks (KIP-1222) */
export const shareAcknowledge = brokerHandler(apis.ShareAcknowledge, {
  needs: [one('Group', 'Read', ({ groupId }) => groupId), eachOf('Topic', 'Read')],
  inPlace: true,
  handle(context, request, call) {
    const { sessions, isEnabled } = context.shares
    const { groupId, memberId, shareSessionEpoch } = request
    if (!isEnabled) return { errorCode: code.UNSUPPORTED_VERSION }
    if (groupId === null || !isMemberId(memberId)) return { errorCode: code.INVALID_REQUEST }
    const session = sessions.resume(groupId, memberId, shareSessionEpoch)
    if (typeof session === 'number') return { errorCode: session }
    const steps = acknowledge(context, call, session, request, (results) => {
      if (shareSessionEpoch === FINAL_EPOCH) sessions.close(session)
      call.reply(shareResponse(context.metadata, call, session, results))
    })
    return handleInTurns(context, call, steps)
  },
})
