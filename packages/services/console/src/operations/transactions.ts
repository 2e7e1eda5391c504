import { rejectWith } from '@samsa/http'
import { findOpenTransactions, hasOpenTransaction } from '@samsa/operations'
import type { OffsetRange, OpenTransaction } from '@samsa/operations'
import { compareText, partitionName } from '@samsa/stdx'
import type { Input, TransactionsApi } from '../api/api.ts'
import { allLogs } from './lookups.ts'
import type { AllLogs } from './lookups.ts'
import { fields, int32, int64, name, nothing } from './operation.ts'
import type { Call, Operations } from './operation.ts'

export const transactionOperations: Operations<keyof TransactionsApi> = {
  transactions: {
    summary: 'Lists the open transactions and the transactional producers',
    kind: 'read',
    input: nothing,
    async run(call) {
      const [open, producers] = await Promise.all([
        allLogs(call).then((logs) => transactionsOf(call, logs)),
        call.admin.listTransactions(),
      ])
      return {
        open: open.sort((a, b) => a.sinceMs - b.sinceMs),
        producers: producers.sort((a, b) => compareText(a.transactionalId, b.transactionalId)),
      }
    },
  },
  abortTransaction: {
    summary: 'Aborts an open transaction',
    kind: 'change',
    input: fields({ topic: name, partition: int32, startOffset: int64 }),
    run: abort,
  },
}

/** For a view that is about something else, and must also work while a coordinator is down. */
export function transactionsIn(
  { admin }: Call,
  logs: Iterable<OffsetRange>,
): Promise<OpenTransaction[]> {
  return findOpenTransactions(admin, [...logs].filter(hasOpenTransaction)).catch(() => [])
}

/** A broker logs each denial, so only the partitions that have a transaction are described. */
export async function transactionsOf(
  { admin }: Call,
  { logs }: AllLogs,
): Promise<OpenTransaction[]> {
  return await findOpenTransactions(admin, [...logs.values()].filter(hasOpenTransaction))
}

async function abort({ admin, site }: Call, place: Input<'abortTransaction'>): Promise<void> {
  const key = partitionName(place)
  const isChosen = ({ startOffset }: OpenTransaction): boolean => startOffset === place.startOffset
  // This rejects with the reason if the user may not read the partition.
  ;(await admin.describeProducers([place])).one(key)
  const transaction =
    (await findOpenTransactions(admin, [place])).find(isChosen) ??
    rejectWith(404, `${key} has no open transaction that begins at offset ${place.startOffset}`)
  if (transaction.transactionalId !== null)
    return await admin.forceTerminateTransaction(transaction.transactionalId)
  // A marker in one partition would split a transaction whose id is only hidden from this user.
  const seenByConsole = (await findOpenTransactions(site.ownAdmin, [place])).find(isChosen)
  if (seenByConsole?.transactionalId)
    rejectWith(
      403,
      'The transaction is still running. Its abort needs Write on its transactional id',
    )
  await admin.abortTransaction(transaction)
}
