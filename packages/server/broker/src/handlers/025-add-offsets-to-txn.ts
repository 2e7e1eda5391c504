import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { OFFSETS_TOPIC } from '../coordinators/group/group-coordinator.ts'
import { code } from '../base/error-codes.ts'

/** The first version that supports PRODUCER_FENCED. */
const FENCED_VERSION = 2

/**
 * 1 throttled after responding · 2 PRODUCER_FENCED · 3 flexible · 4 TRANSACTION_ABORTABLE
 * (KIP-890). Clients with transaction.version 2 do not send it.
 */
export const addOffsetsToTxn = brokerHandler(apis.AddOffsetsToTxn, {
  needs: [
    one('TransactionalId', 'Write', ({ transactionalId }) => transactionalId),
    one('Group', 'Read', ({ groupId }) => groupId),
  ],
  handle(context, request, call) {
    context.transactions.addOffsets(
      request,
      OFFSETS_TOPIC,
      context.groups.partitionOf(request.groupId),
      (errorCode) => {
        const isOld = call.apiVersion < FENCED_VERSION && errorCode === code.PRODUCER_FENCED
        call.reply({ errorCode: isOld ? code.INVALID_PRODUCER_EPOCH : errorCode })
      },
    )
    return LATER
  },
})
