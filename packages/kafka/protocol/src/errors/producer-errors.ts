import { defineErrors } from './kafka-error.ts'

/** Errors of producer ids, sequences and transactions. */
export const producerErrors = defineErrors({
  OUT_OF_ORDER_SEQUENCE_NUMBER: {
    code: 45,
    exception: 'OutOfOrderSequenceException',
    message: 'The broker received an out of order sequence number.',
  },
  DUPLICATE_SEQUENCE_NUMBER: {
    code: 46,
    exception: 'DuplicateSequenceException',
    message: 'The broker received a duplicate sequence number.',
  },
  INVALID_PRODUCER_EPOCH: {
    code: 47,
    exception: 'InvalidProducerEpochException',
    message: 'Producer attempted to produce with an old epoch.',
  },
  INVALID_TXN_STATE: {
    code: 48,
    exception: 'InvalidTxnStateException',
    message: 'The producer attempted a transactional operation in an invalid state.',
  },
  INVALID_PRODUCER_ID_MAPPING: {
    code: 49,
    exception: 'InvalidPidMappingException',
    message:
      'The producer attempted to use a producer id which is not currently assigned to its transactional id.',
  },
  INVALID_TRANSACTION_TIMEOUT: {
    code: 50,
    exception: 'InvalidTxnTimeoutException',
    message:
      'The transaction timeout is larger than the maximum value allowed by the broker (as configured by transaction.max.timeout.ms).',
  },
  CONCURRENT_TRANSACTIONS: {
    code: 51,
    exception: 'ConcurrentTransactionsException',
    retriable: true,
    message:
      'The producer attempted to update a transaction while another concurrent operation on the same transaction was ongoing.',
  },
  TRANSACTION_COORDINATOR_FENCED: {
    code: 52,
    exception: 'TransactionCoordinatorFencedException',
    message:
      'Indicates that the transaction coordinator sending a WriteTxnMarker is no longer the current coordinator for a given producer.',
  },
  UNKNOWN_PRODUCER_ID: {
    code: 59,
    exception: 'UnknownProducerIdException',
    message:
      "This exception is raised by the broker if it could not locate the producer metadata associated with the producerId in question. This could happen if, for instance, the producer's records were deleted because their retention time had elapsed. Once the last records of the producerId are removed, the producer's metadata is removed from the broker, and future appends by the producer will return this exception.",
  },
  PRODUCER_FENCED: {
    code: 90,
    exception: 'ProducerFencedException',
    message:
      'There is a newer producer with the same transactionalId which fences the current one.',
  },
  TRANSACTIONAL_ID_NOT_FOUND: {
    code: 105,
    exception: 'TransactionalIdNotFoundException',
    message: 'The transactionalId could not be found.',
  },
  TRANSACTION_ABORTABLE: {
    code: 120,
    exception: 'TransactionAbortableException',
    message:
      'The server encountered an error with the transaction. The client can abort the transaction to continue using this transactional ID.',
  },
})
