import { ListTransactionsRequest, ListTransactionsResponse } from '@samsa/protocol'
import { transactionFilter } from '@samsa/txn'
import type { ListedTransaction } from '@samsa/txn'
import { apiHandler, LATER } from '../api-handler.ts'
import { found } from '../authorization/needs.ts'
import type { BrokerParts } from '../broker-parts.ts'
import { code } from '../error-codes.ts'

/** 1 duration (KIP-994) · 2 pattern of transactional ids (KIP-1152) */
export const listTransactions = apiHandler<BrokerParts, typeof ListTransactionsRequest, typeof ListTransactionsResponse>({
  request: ListTransactionsRequest,
  response: ListTransactionsResponse,
  needs: [found('TransactionalId', 'Describe')],
  handle(parts, request, call) {
    const read = transactionFilter(request)
    const transactionStates: ListedTransaction[] = []
    // One more than the number of shards, so that the response is not sent before all shards got the request.
    let missing = parts.transactions.shardCount + 1
    let failure = 0
    const answered = (): void => {
      missing--
      if (missing > 0) return
      if (failure !== 0) call.reply({ errorCode: failure })
      else if (read === undefined) call.reply({ errorCode: code.INVALID_REGULAR_EXPRESSION })
      else call.reply({ transactionStates, unknownStateFilters: read.unknownStates })
    }
    const errors = parts.transactions.askAll((shard, nowMs) => {
      if (read === undefined) return [{ do: 'reply', send: answered, refuse: answered }]
      return shard.list(nowMs, read.filter, (listed) => {
        for (const each of listed)
          if (call.access.has('Describe', 'TransactionalId', each.transactionalId ?? '')) transactionStates.push(each)
        answered()
      })
    })
    for (const error of errors) {
      // A shard that is being unloaded is left out. One that is loading causes an error, because it may have transactions.
      if (error !== code.NOT_COORDINATOR) failure = error
      answered()
    }
    answered()
    return LATER
  },
})
