export type {
  Effect,
  MarkerResult,
  MarkersRequest,
  OutsideRequest,
  ProducerIdRequest,
} from './effect.ts'
export { initProducerIdProblem } from './init-producer-id.ts'
export type { InitProducerId } from './init-producer-id.ts'
export { transactionFilter } from './listing.ts'
export type { DescribedTransaction, ListedTransaction } from './listing.ts'
export { decodeTransactionRecord, encodeTransactionRecord } from './record.ts'
export type { TransactionRecord } from './record.ts'
export { TransactionShard } from './shard.ts'
export type { EndTxn } from './shard.ts'
export type { TransactionMetadata } from './transaction.ts'
export { defaultTransactionSettings } from './transaction-settings.ts'
export type { TransactionSettings } from './transaction-settings.ts'
export type { TransactionState } from './transaction-state.ts'
export { EPOCH_BUMP_VERSION } from './transaction-version.ts'
