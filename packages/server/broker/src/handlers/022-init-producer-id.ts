import { apis } from '@samsa/protocol'
import type { InitProducerIdResponse, Input } from '@samsa/protocol'
import { LATER } from '../requests/api-handler.ts'
import { cluster, one } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { shedsTransactionalId } from './load-shedding.ts'

const NO_PRODUCER = -1
const NO_EPOCH = -1
/** The first version that supports PRODUCER_FENCED. */
const FENCED_VERSION = 4

/**
 * 1 throttled after responding · 2 flexible · 3 current producer id and epoch (KIP-360) · 4
 * PRODUCER_FENCED · 5 transactions (KIP-890) 6 two-phase commit (unstable).
 */
export const initProducerId = brokerHandler(apis.InitProducerId, {
  needs: [
    one('TransactionalId', 'Write', ({ transactionalId }) => transactionalId),
    one('TransactionalId', 'TwoPhaseCommit', ({ transactionalId, enable2Pc }) =>
      enable2Pc ? transactionalId : null,
    ),
    cluster('IdempotentWrite', {
      when: ({ transactionalId }) => transactionalId === null,
      or: { operation: 'Write', resource: 'Topic' },
    }),
  ],
  errorResponse: (_request, { errorCode }) => failed(errorCode),
  handle(context, request, call) {
    const { transactionalId, producerId, producerEpoch } = request
    if ((producerId === NO_PRODUCER) !== (producerEpoch === NO_EPOCH))
      return failed(code.INVALID_REQUEST)
    if (transactionalId === null) {
      context.producerIds.take((errorCode, freshId) => {
        context.turn.run(() =>
          call.reply(
            errorCode === 0 ? { producerId: freshId, producerEpoch: 0 } : failed(errorCode),
          ),
        )
      })
      return LATER
    }
    if (shedsTransactionalId(context, transactionalId))
      return failed(code.COORDINATOR_LOAD_IN_PROGRESS)
    context.transactions.initProducerId({
      transactionalId,
      timeoutMs: request.transactionTimeoutMs,
      enable2Pc: request.enable2Pc,
      keepPreparedTxn: request.keepPreparedTxn,
      expected: producerId === NO_PRODUCER ? undefined : { producerId, producerEpoch },
      to: (result) => {
        const isOld = call.apiVersion < FENCED_VERSION && result.errorCode === code.PRODUCER_FENCED
        call.reply(isOld ? { ...result, errorCode: code.INVALID_PRODUCER_EPOCH } : result)
      },
    })
    return LATER
  },
})

function failed(errorCode: number): Input<typeof InitProducerIdResponse> {
  return { errorCode, producerId: NO_PRODUCER, producerEpoch: NO_EPOCH }
}
