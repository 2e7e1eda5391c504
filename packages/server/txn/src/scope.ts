import { once } from '@samsa/coordinator'
import type { Timers } from '@samsa/coordinator'
import type { Decision } from './effect.ts'
import type { TransactionRecord } from './record.ts'
import type { TimerEvent } from './timers.ts'
import type { Transaction, TransactionMetadata } from './transaction.ts'
import type { TransactionSettings } from './transaction-settings.ts'
import type { TransactionState } from './transaction-state.ts'

/** A transaction whose end is in the log and whose markers are being written. */
export interface Completion {
  /** The transaction's state after the markers are written. */
  readonly next: TransactionMetadata
  /** Attempts that failed one after another. */
  failures: number
}

/** The context of a decision about a transaction. */
export interface Scope {
  readonly decision: Decision
  readonly timers: Timers<TimerEvent>
  readonly settings: TransactionSettings
  readonly transactions: Map<string, Transaction>
  readonly completions: Map<string, Completion>
  readonly apply: (record: TransactionRecord) => void
}

/**
 * What follows a write. The error code is a coordinator's error, or 0 when the transition is made.
 */
interface AfterWrite {
  /**
   * Responds to the request, once: before `done`, or with an error if the commit takes longer than
   * the timeout of the transaction.
   */
  readonly respond?: (later: Scope, errorCode: number) => void
  readonly done?: (later: Scope, errorCode: number) => void
  /** Whether the transition stays pending after this error. */
  readonly isRetried?: (errorCode: number) => boolean
}

/**
 * Writes a transition that has been prepared. It is applied when it is committed, and given up
 * after an error. After a timeout it stays pending, because its record may still be committed.
 */
export function write(
  scope: Scope,
  transaction: Transaction,
  metadata: TransactionMetadata,
  after: AfterWrite,
): void {
  const record = { transactionalId: transaction.transactionalId, metadata }
  const respond = once((decision: Decision, errorCode) =>
    after.respond?.({ ...scope, decision }, errorCode),
  )
  const written = (decision: Decision, errorCode: number): void => {
    if (errorCode === 0) scope.apply(record)
    else if (after.isRetried?.(errorCode) !== true) transaction.pendingState = undefined
    respond(decision, errorCode)
    after.done?.({ ...scope, decision }, errorCode)
  }
  scope.decision.persist([record], written, { overdue: respond, timeoutMs: metadata.timeoutMs })
}

const SETTLED: ReadonlySet<TransactionState> = new Set([
  'Empty',
  'Ongoing',
  'CompleteCommit',
  'CompleteAbort',
])

/**
 * Before a final response that writes nothing, to a producer that may know more than this shard. A
 * coordinator that was replaced does not learn of it at once, and is still asked. So the state is
 * written again, which only the real one can commit. Apache Kafka does not do this.
 */
export function confirmCoordinator(
  scope: Scope,
  { transactionalId, metadata, pendingState, hasFailedEpochFence }: Transaction,
  respond: (later: Scope, errorCode: number) => void,
): void {
  // Otherwise the metadata differs from the log, or a pending record must stay the last one.
  const isLogged =
    SETTLED.has(metadata.state) &&
    pendingState === undefined &&
    !hasFailedEpochFence &&
    metadata.producerEpoch >= 0
  if (!isLogged) return respond(scope, 0)
  scope.decision.persist([{ transactionalId, metadata }], (decision, errorCode) =>
    respond({ ...scope, decision }, errorCode),
  )
}
