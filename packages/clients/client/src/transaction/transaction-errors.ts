import { errors } from '@samsa/protocol'
import { KafkaClientError } from '../kafka-client-error.ts'

/**
 * The call is not allowed in the current state of the transaction; the message states what to call
 * first. The transaction is unchanged.
 */
export class TransactionStateError extends Error {
  constructor(message: string) {
    super(message)
    this.name = 'TransactionStateError'
  }
}

/**
 * The transaction cannot be committed any more: abort it, then begin a new one. `code` and `cause`
 * contain the reason.
 */
export class AbortableTransactionError extends KafkaClientError {
  constructor(code: number, message: string | undefined, cause?: unknown) {
    super(code, message, { cause })
    this.name = 'AbortableTransactionError'
  }
}

/** The producer cannot be used any more: close it. `code` and `cause` contain the reason. */
export class FatalTransactionError extends KafkaClientError {
  constructor(code: number, message: string | undefined, cause?: unknown) {
    super(code, message, { cause })
    this.name = 'FatalTransactionError'
  }
}

/**
 * Kafka's ProducerFencedException: another producer with the same `transactional.id` was started,
 * or the transaction took longer than `transaction.timeout.ms`.
 */
export class ProducerFencedError extends FatalTransactionError {
  constructor(cause?: unknown) {
    super(
      errors.PRODUCER_FENCED.code,
      'The producer is fenced: there is a newer producer with the same transactional id, or the transaction took longer than transaction.timeout.ms',
      cause,
    )
    this.name = 'ProducerFencedError'
  }
}

/** The record was not sent because its transaction was aborted. */
export class TransactionAbortedError extends Error {
  constructor(cause?: unknown) {
    super('The record was not sent because its transaction was aborted', { cause })
    this.name = 'TransactionAbortedError'
  }
}

/** The brokers' own codes for this name an epoch or a state, and not the cause. */
export const ABORTED_BY_BROKER =
  'The broker has aborted the transaction: it took longer than transaction.timeout.ms, or a newer producer has its transactional.id.'
