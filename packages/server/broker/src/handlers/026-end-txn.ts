import { apis } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

/** The first version that supports PRODUCER_FENCED. */
const FENCED_VERSION = 2
/** From this version on, the client uses the new epoch of the response (KIP-890). */
const EPOCH_BUMP_VERSION = 5

/**
 * 1 throttled after responding · 2 PRODUCER_FENCED · 3 flexible · 4 TRANSACTION_ABORTABLE · 5 the
 * producer's next id and epoch (KIP-890)
 */
export const endTxn = brokerHandler(apis.EndTxn, {
  needs: [one('TransactionalId', 'Write', ({ transactionalId }) => transactionalId)],
  handle(context, request, call) {
    const { transactionalId, producerId, producerEpoch, committed } = request
    context.transactions.endTransaction({
      transactionalId,
      producerId,
      producerEpoch,
      commit: committed,
      transactionVersion: call.apiVersion < EPOCH_BUMP_VERSION ? 0 : 2,
      to: (result) => {
        const isOld = call.apiVersion < FENCED_VERSION && result.errorCode === code.PRODUCER_FENCED
        call.reply(isOld ? { ...result, errorCode: code.INVALID_PRODUCER_EPOCH } : result)
      },
    })
    return LATER
  },
})
