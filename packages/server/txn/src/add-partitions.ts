import { errors } from '@samsa/protocol'
import type { Result } from '@samsa/coordinator'
import { has, hasAll } from './partition-set.ts'
import { confirmCoordinator, write } from './scope.ts'
import type { Scope } from './scope.ts'
import type { Transaction } from './transaction.ts'
import { canFollow } from './transaction-state.ts'

export interface PartitionsOfTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly topics: ReadonlyMap<string, readonly number[]>
}

export interface AddPartitions extends PartitionsOfTransaction {
  /** transaction.version that the client speaks: 2 or 0. */
  readonly clientTransactionVersion: number
  readonly to: Result<number>
}

/** Adds partitions to the transaction; the first ones begin it. */
export function addPartitions(scope: Scope, add: AddPartitions): void {
  const { decision } = scope
  const transaction = scope.transactions.get(add.transactionalId)
  // Check this first: after an epoch overflow, the producer may use an id whose record is still
  // being written.
  const isPending = transaction?.pendingState !== undefined
  const problem = isPending ? errors.CONCURRENT_TRANSACTIONS.code : findProblem(transaction, add)
  if (transaction === undefined || problem !== 0) {
    if (isAhead(add, transaction)) replyIfCoordinator(scope, transaction, add.to, problem)
    else decision.reply(add.to, problem, asItIs)
  } else if (
    transaction.metadata.state === 'Ongoing' &&
    hasAll(transaction.metadata.partitions, add.topics)
  ) {
    decision.reply(add.to, 0, asItIs)
  } else if (
    transaction.metadata.producerEpoch < 0 ||
    !canFollow('Ongoing', transaction.metadata.state)
  ) {
    // Its first epoch was never written, or the log holds a state that no coordinator writes.
    decision.reply(add.to, errors.UNKNOWN_SERVER_ERROR.code, asItIs)
  } else {
    const next = transaction.prepareAddPartitions(
      add.topics,
      add.clientTransactionVersion,
      decision.nowMs,
    )
    write(scope, transaction, next, {
      respond: (later, errorCode) => later.decision.reply(add.to, errorCode, asItIs),
    })
  }
}

/** Whether partitions are part of the transaction: an error code for all, or one per partition. */
export function verifyPartitions(
  scope: Scope,
  asked: PartitionsOfTransaction,
  to: Result<number | ReadonlyMap<string, readonly number[]>>,
): void {
  const transaction = scope.transactions.get(asked.transactionalId)
  const problem = findProblem(transaction, asked)
  if (transaction === undefined || problem !== 0) {
    if (isAhead(asked, transaction)) replyIfCoordinator(scope, transaction, to, problem)
    else scope.decision.reply(to, problem, asItIs)
    return
  }
  const { partitions } = transaction.metadata
  const codes = new Map<string, readonly number[]>()
  for (const [topic, indexes] of asked.topics) {
    codes.set(
      topic,
      indexes.map((index) =>
        has(partitions, topic, index) ? 0 : errors.TRANSACTION_ABORTABLE.code,
      ),
    )
  }
  if (hasAll(partitions, asked.topics)) scope.decision.reply(to, codes, asItIs)
  else replyIfCoordinator(scope, transaction, to, codes)
}

/** Whether the producer has a later epoch than this coordinator has given to it. */
function isAhead(
  { producerId, producerEpoch }: PartitionsOfTransaction,
  transaction: Transaction | undefined,
): transaction is Transaction {
  const metadata = transaction?.metadata
  return metadata?.producerId === producerId && producerEpoch > metadata.producerEpoch
}

function replyIfCoordinator<Value>(
  scope: Scope,
  transaction: Transaction,
  to: Result<Value | number>,
  rejection: Value | number,
): void {
  confirmCoordinator(scope, transaction, (later, errorCode) =>
    later.decision.reply(to, errorCode === 0 ? rejection : errorCode, asItIs),
  )
}

function asItIs(errorCode: number): number {
  return errorCode
}

function findProblem(
  transaction: Transaction | undefined,
  { producerId, producerEpoch }: PartitionsOfTransaction,
): number {
  const metadata = transaction?.metadata
  if (metadata?.producerId !== producerId) return errors.INVALID_PRODUCER_ID_MAPPING.code
  if (metadata.producerEpoch !== producerEpoch) return errors.PRODUCER_FENCED.code
  const { state } = metadata
  return state === 'PrepareCommit' || state === 'PrepareAbort'
    ? errors.CONCURRENT_TRANSACTIONS.code
    : 0
}
