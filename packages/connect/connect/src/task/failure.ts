import { messageOf } from '@samsa/stdx'
import { DataError, RetriableError } from '../data/errors.ts'

const MAX_CAUSES = 5
/** A status record has to fit into its topic, also if the error quotes a large value. */
const MAX_TRACE_CHARACTERS = 32_768
/** Errors of the Kafka clients, by name, because the thread of a task does not load them. */
const RETRIABLE_NAMES = new Set([
  'AbortableTransactionError',
  'BootstrapResolutionError',
  'CommitFailedError',
  'KafkaTimeoutError',
  'NetworkError',
  'ProducerFencedError',
  'RebalanceInProgressError',
  'RpcError',
  'TimeoutError',
  'TransactionAbortedError',
  'UnreachableError',
])
/**
 * These end a transactional producer, but not the next one: its transaction has timed out, the
 * brokers have forgotten it while the source was quiet, or a worker that was cut off has fenced it.
 */
const LOST_TRANSACTION = new Set<unknown>([
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'PRODUCER_FENCED',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
])
/** The broker will reject this record again, also in a new transaction. */
const REJECTED_RECORD = new Set<unknown>([
  'MESSAGE_TOO_LARGE',
  'RECORD_LIST_TOO_LARGE',
  'INVALID_RECORD',
  'INVALID_TIMESTAMP',
])
/** The network has failed, or the machine lacks space or file descriptors. */
const RETRIABLE_CODES =
  /^E(CONN\w+|TIMEDOUT|PIPE|(HOST|NET)(UNREACH|DOWN)|NOTFOUND|AI_AGAIN|AGAIN|BUSY|NOSPC|[MN]FILE)$/

/**
 * An error as it crosses threads. Its other properties are left out, since they can hold a driver's
 * credentials.
 */
export interface Failure {
  readonly message: string
  readonly stack: string
  /** Whether a restart can cure it. */
  readonly retriable: boolean
}

/**
 * Whether a restart can cure an error: it, or one of its causes, is known to pass. An unknown error
 * counts as permanent, since each restart would repeat what the task did before it.
 */
export function isRetriable(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error) || error instanceof DataError) return false
  if (error instanceof RetriableError) return true
  if (isRejectedRecord(error)) return false
  if (RETRIABLE_NAMES.has(error.name)) return true
  if ('retriable' in error && error.retriable === true) return true
  if ('errorName' in error && LOST_TRANSACTION.has(error.errorName)) return true
  if ('code' in error && RETRIABLE_CODES.test(String(error.code))) return true
  return depth < MAX_CAUSES && isRetriable(error.cause, depth + 1)
}

function isRejectedRecord(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error)) return false
  if ('errorName' in error && REJECTED_RECORD.has(error.errorName)) return true
  return depth < MAX_CAUSES && isRejectedRecord(error.cause, depth + 1)
}

/** The stack of an error, followed by those of its causes. */
export function formatTrace(error: unknown, depth = 0): string {
  const { stack = messageOf(error), cause } = error instanceof Error ? error : {}
  return (
    cause === undefined || depth === MAX_CAUSES
      ? stack
      : `${stack}\nCaused by: ${formatTrace(cause, depth + 1)}`
  ).slice(0, MAX_TRACE_CHARACTERS)
}

/**
 * Whether a trace is that of an invalid configuration, with which Apache Connect could not have
 * created the task.
 */
export function isConfigFailure(trace: string | null | undefined): boolean {
  return /^Config(Exception|Error):/.test(trace ?? '')
}

export function toFailure(error: unknown): Failure {
  return { message: messageOf(error), stack: formatTrace(error), retriable: isRetriable(error) }
}

export function errorOf(failure: Failure): Error {
  return Object.assign(new Error(failure.message), failure)
}
