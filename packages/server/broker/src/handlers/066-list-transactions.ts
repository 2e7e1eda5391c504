import { apis } from '@samsa/protocol'
import { transactionFilter } from '@samsa/txn'
import type { ListedTransaction } from '@samsa/txn'
import { LATER } from '../requests/api-handler.ts'
import { found } from '../security/authorization/needs.ts'
import { brokerHandler } from './broker-context.ts'
import { code } from '../base/error-codes.ts'

/** 1 duration (KIP-994) · 2 pattern of transactional ids (KIP-1152) */
export const listTransactions = brokerHandler(apis.ListTransactions, {
  needs: [found('TransactionalId', 'Describe')],
  handle(context, request, call) {
    const read = transactionFilter(request)
    const isVisible = ({ transactionalId = '' }: ListedTransaction): boolean =>
      call.access.has('Describe', 'TransactionalId', transactionalId)
    context.transactions.list<ListedTransaction>(
      (shard, nowMs, to) => {
        if (read !== undefined) return shard.list(nowMs, read.filter, to)
        to([])
        return []
      },
      (listed) => {
        if (typeof listed === 'number') call.reply({ errorCode: listed })
        else if (read === undefined) call.reply({ errorCode: code.INVALID_REGULAR_EXPRESSION })
        else
          call.reply({
            transactionStates: listed.filter(isVisible),
            unknownStateFilters: read.unknownStates,
          })
      },
    )
    return LATER
  },
})
