import { errors } from '@samsa/protocol'
import { complete } from './completion.ts'
import { takeProducerId } from './effect.ts'
import { confirmCoordinator, write } from './scope.ts'
import type { Scope } from './scope.ts'
import { NO_EPOCH, NO_PRODUCER_ID } from './transaction.ts'
import type { Transaction } from './transaction.ts'
import { bumpsEpoch, PLAIN_CLIENT } from './transaction-version.ts'

/** Id and epoch that the producer continues with under transaction.version 2; otherwise -1. */
export interface EndResult {
  readonly errorCode: number
  readonly producerId: number
  readonly producerEpoch: number
}

export function withoutId(errorCode: number): EndResult {
  return { errorCode, producerId: NO_PRODUCER_ID, producerEpoch: NO_EPOCH }
}

export interface EndTransaction {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly commit: boolean
  /**
   * False where the coordinator itself aborts: a new producer started, or the transaction timed
   * out. The epoch is then the one that fences.
   */
  readonly isFromClient: boolean
  readonly transactionVersion: number
  readonly done: (later: Scope, result: EndResult) => void
}

/** A producer id if one was found to be needed, for the second attempt. */
type FreshId = number | undefined

/** An error code (0 if nothing is left to do), or the next action. */
type Verdict = number | 'end' | 'abort nothing'

export function endTransaction(scope: Scope, end: EndTransaction): void {
  if (bumpsEpoch(end.transactionVersion)) endWithBump(scope, end, undefined)
  else endPlain(scope, end)
}

/**
 * Before transaction.version 2: the epoch stays, and a retry is recognized from the state alone.
 */
function endPlain(scope: Scope, end: EndTransaction): void {
  const transaction = scope.transactions.get(end.transactionalId)
  const metadata = transaction?.metadata
  if (transaction === undefined || metadata?.producerId !== end.producerId) {
    reject(scope, end, errors.INVALID_PRODUCER_ID_MAPPING.code)
  } else if (isFenced(metadata.producerEpoch, end)) {
    respondFromState(scope, transaction, end, errors.PRODUCER_FENCED.code)
  } else if (isBusy(transaction, end)) {
    reject(scope, end, errors.CONCURRENT_TRANSACTIONS.code)
  } else {
    const verdict = verdictFor(transaction, end, true)
    if (typeof verdict === 'number') {
      respondFromState(scope, transaction, end, verdict)
      return
    }
    const isEpochFence = transaction.pendingState === 'PrepareEpochFence'
    if (isEpochFence) {
      // The epoch takes effect at once. If the write fails, the producer stays fenced, as in Kafka.
      transaction.pendingState = undefined
      transaction.metadata = {
        ...metadata,
        producerEpoch: end.producerEpoch,
        lastProducerEpoch: NO_EPOCH,
      }
    }
    const how = {
      clientTransactionVersion: PLAIN_CLIENT,
      nextProducerId: NO_PRODUCER_ID,
      hasNoPartitions: false,
    }
    const next = transaction.prepareEnd(
      end.commit ? 'PrepareCommit' : 'PrepareAbort',
      how,
      scope.decision.nowMs,
    )
    write(scope, transaction, next, {
      respond: (later, errorCode) => end.done(later, withoutId(errorCode)),
      done: (later, errorCode) => {
        if (errorCode === 0) complete(later, transaction)
        else if (isEpochFence) transaction.hasFailedEpochFence = true
      },
    })
  }
}

/**
 * Since transaction.version 2, each commit or abort bumps the epoch. A request with the previous
 * epoch is a retry; one with the current epoch is new. At the second-to-last epoch the producer
 * gets a new id.
 */
function endWithBump(scope: Scope, end: EndTransaction, freshId: FreshId): void {
  const { decision } = scope
  const transaction = scope.transactions.get(end.transactionalId)
  if (transaction === undefined) {
    reject(scope, end, errors.INVALID_PRODUCER_ID_MAPPING.code)
    return
  }
  const { metadata } = transaction
  const isEpochFence = transaction.pendingState === 'PrepareEpochFence'
  // A retry after an overflow: the new id is already in effect.
  const isAgainAfterOverflow =
    !isEpochFence &&
    metadata.previousProducerId === end.producerId &&
    end.producerEpoch === LAST_CLIENT_EPOCH &&
    metadata.producerEpoch === 0
  const mayBeRetry =
    isAgainAfterOverflow || (!isEpochFence && metadata.producerEpoch === end.producerEpoch + 1)
  if (isBusy(transaction, end)) {
    reject(scope, end, errors.CONCURRENT_TRANSACTIONS.code)
  } else if (metadata.producerId !== end.producerId && !isAgainAfterOverflow) {
    reject(scope, end, errors.INVALID_PRODUCER_ID_MAPPING.code)
  } else if (
    isEpochFence
      ? isFenced(metadata.producerEpoch, end)
      : !isEpochInTime(transaction, end, mayBeRetry)
  ) {
    respondFromState(scope, transaction, end, errors.PRODUCER_FENCED.code)
  } else {
    const verdict = verdictFor(transaction, end, mayBeRetry)
    if (verdict === 0) {
      end.done(scope, {
        errorCode: 0,
        producerId: metadata.producerId,
        producerEpoch: metadata.producerEpoch,
      })
    } else if (typeof verdict === 'number') {
      respondFromState(scope, transaction, end, verdict)
    } else if (transaction.isEpochExhausted && freshId === undefined) {
      takeProducerId(decision, (later, errorCode, producerId) => {
        if (errorCode === 0) {
          endWithBump({ ...scope, decision: later }, end, producerId)
          return
        }
        if (transaction.pendingState === 'PrepareEpochFence') transaction.pendingState = undefined
        reject({ ...scope, decision: later }, end, errorCode)
      })
    } else {
      if (isEpochFence) transaction.pendingState = undefined
      const how = {
        clientTransactionVersion: end.transactionVersion,
        nextProducerId:
          transaction.isEpochExhausted && freshId !== undefined ? freshId : NO_PRODUCER_ID,
        hasNoPartitions: verdict === 'abort nothing',
      }
      const next = transaction.prepareEnd(
        end.commit ? 'PrepareCommit' : 'PrepareAbort',
        how,
        decision.nowMs,
      )
      write(scope, transaction, next, {
        respond: (later, errorCode) => {
          if (errorCode !== 0) {
            reject(later, end, errorCode)
            return
          }
          const isRotated = next.nextProducerId !== NO_PRODUCER_ID
          const producerId = isRotated ? next.nextProducerId : next.producerId
          end.done(later, {
            errorCode,
            producerId,
            producerEpoch: isRotated ? 0 : next.producerEpoch,
          })
        },
        done: (later, errorCode) => {
          if (errorCode === 0) complete(later, transaction)
        },
      })
    }
  }
}

/** The largest epoch that a client receives. */
const LAST_CLIENT_EPOCH = 32766

/** Only a pending fence may be overtaken, and only by an abort. */
function isBusy({ pendingState }: Transaction, { commit }: EndTransaction): boolean {
  return pendingState !== undefined && (pendingState !== 'PrepareEpochFence' || commit)
}

/** Clients have exactly the current epoch; the coordinator may be one ahead. */
function isFenced(currentEpoch: number, { isFromClient, producerEpoch }: EndTransaction): boolean {
  return (isFromClient && producerEpoch !== currentEpoch) || producerEpoch < currentEpoch
}

function isEpochInTime(
  { metadata }: Transaction,
  { producerEpoch }: EndTransaction,
  mayBeRetry: boolean,
): boolean {
  switch (metadata.state) {
    case 'PrepareCommit':
    case 'PrepareAbort':
      return metadata.producerEpoch === producerEpoch + 1
    case 'CompleteCommit':
    case 'CompleteAbort':
      return mayBeRetry || producerEpoch === metadata.producerEpoch
    default:
      return producerEpoch === metadata.producerEpoch
  }
}

/** `mayBeRetry`: the request may be a retry of the one that caused this state. */
function verdictFor(
  { metadata }: Transaction,
  { commit, transactionVersion }: EndTransaction,
  mayBeRetry: boolean,
): Verdict {
  const invalid = errors.INVALID_TXN_STATE.code
  const mayAbortNothing = bumpsEpoch(transactionVersion) && !commit && !mayBeRetry
  switch (metadata.state) {
    case 'Ongoing':
      return 'end'
    case 'CompleteCommit':
      if (mayAbortNothing) return 'abort nothing'
      return commit && mayBeRetry ? 0 : invalid
    case 'CompleteAbort':
      if (mayAbortNothing) return 'abort nothing'
      return !commit && mayBeRetry ? 0 : invalid
    case 'PrepareCommit':
      return commit ? errors.CONCURRENT_TRANSACTIONS.code : invalid
    case 'PrepareAbort':
      return commit ? invalid : errors.CONCURRENT_TRANSACTIONS.code
    case 'Empty':
      return bumpsEpoch(transactionVersion) && !commit ? 'abort nothing' : invalid
    default:
      return errors.UNKNOWN_SERVER_ERROR.code
  }
}

/** Unless its epoch is over, the producer may have begun a transaction at another coordinator. */
function respondFromState(
  scope: Scope,
  transaction: Transaction,
  end: EndTransaction,
  verdict: number,
): void {
  const isFinal = end.isFromClient && verdict !== errors.CONCURRENT_TRANSACTIONS.code
  if (!isFinal || end.producerEpoch < transaction.metadata.producerEpoch)
    return reject(scope, end, verdict)
  confirmCoordinator(scope, transaction, (later, error) => reject(later, end, error || verdict))
}

function reject(scope: Scope, end: EndTransaction, errorCode: number): void {
  end.done(scope, withoutId(errorCode))
}
