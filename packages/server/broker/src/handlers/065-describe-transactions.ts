import type { Access } from '@samsa/auth'
import { apis } from '@samsa/protocol'
import type { DescribedTransaction } from '@samsa/txn'
import { eachOf, found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import type { BrokerContext } from './broker-context.ts'
import { code } from '../base/error-codes.ts'
import { gatherInTurns } from '../requests/respond-in-turns.ts'

/** 0 first version (KIP-664). */
export const describeTransactions = brokerHandler(apis.DescribeTransactions, {
  needs: [eachOf('TransactionalId', 'Describe'), found('Topic', 'Describe')],
  handle(context, request, call) {
    const ask = (transactionalId: string, done: (described: DescribedTransaction) => void): void =>
      describe(context, call.access, transactionalId, (described) => {
        const topics = (described.topics ?? []).filter(({ topic = '' }) =>
          call.access.has('Describe', 'Topic', topic),
        )
        done({ ...described, topics })
      })
    return gatherInTurns(context, call, request.transactionalIds, ask, (transactionStates) =>
      call.reply({ transactionStates }),
    )
  },
})

function describe(
  context: BrokerContext,
  access: Access,
  transactionalId: string,
  done: (described: DescribedTransaction) => void,
): void {
  if (!access.allows('Describe', 'TransactionalId', transactionalId)) {
    return done({ transactionalId, errorCode: code.TRANSACTIONAL_ID_AUTHORIZATION_FAILED })
  }
  const { transactions } = context
  const isNamed = transactionalId !== '' || transactions.isStopped
  const error = isNamed
    ? transactions.ask(transactionalId, (shard, nowMs) =>
        shard.describe(nowMs, transactionalId, done),
      )
    : code.INVALID_REQUEST
  if (error !== 0) done({ transactionalId, errorCode: error })
}
