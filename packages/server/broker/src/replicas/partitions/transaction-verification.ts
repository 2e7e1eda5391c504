import type { DynamicBrokerConfig } from '@samsa/config'
import type { PartitionLog, VerificationGuard } from '@samsa/log'
import type { Histogram, Meter, MetricRegistry } from '@samsa/metrics'
import type { Clock } from '@samsa/ports'
import { Rejection } from '@samsa/protocol'
import type { ReplyTurn } from '@samsa/wire'
import type { AddPartitionsResult, Transactions } from './transactions.ts'
import { code } from '../../base/error-codes.ts'
import type { Partition } from './partition.ts'

/**
 * How transactions work with the client's version of Produce or TxnOffsetCommit (KIP-890).
 * `verify`: the client adds partitions to the transaction, and the broker verifies that.
 * `verifyAbortable`: the same, and the client supports TRANSACTION_ABORTABLE. `add`: the broker
 * adds the partitions.
 */
export type TransactionSupport = 'verify' | 'verifyAbortable' | 'add'

export function produceSupport(apiVersion: number): TransactionSupport {
  if (apiVersion > 11) return 'add'
  return apiVersion > 10 ? 'verifyAbortable' : 'verify'
}

export function commitSupport(apiVersion: number): TransactionSupport {
  if (apiVersion > 4) return 'add'
  return apiVersion > 3 ? 'verifyAbortable' : 'verify'
}

/** Batches of one producer before they are written, one per partition. */
export interface UnverifiedBatches {
  readonly transactionalId: string
  readonly producerId: number
  readonly producerEpoch: number
  readonly support: TransactionSupport
  readonly batches: readonly {
    readonly partition: Partition
    readonly log: PartitionLog
    readonly baseSequence: number
  }[]
  /**
   * Retries if the producer's previous transaction has not ended yet, so that the client does not
   * have to.
   */
  readonly retriesConcurrent: boolean
}

/**
 * For each partition the guard that the append needs, or an error code. Partitions that are not in
 * the map need no verification.
 */
export type Verdicts = ReadonlyMap<Partition, VerificationGuard | number>

export interface TransactionVerificationOptions {
  readonly clock: Clock
  readonly turn: ReplyTurn
  readonly config: DynamicBrokerConfig
  readonly registry: MetricRegistry
  readonly transactions: Transactions
}

const NO_VERDICTS: Verdicts = new Map()
const BEAN = 'kafka.server:type=AddPartitionsToTxnManager'

/**
 * Verifies partitions with the transaction coordinator, or adds them, before the first batch is
 * written (Kafka's AddPartitionsToTxnManager).
 */
export class TransactionVerification {
  readonly #options: TransactionVerificationOptions
  readonly #failures: Meter
  readonly #times: Histogram

  constructor(options: TransactionVerificationOptions) {
    this.#options = options
    this.#failures = options.registry.meter(`${BEAN},name=VerificationFailureRate`)
    this.#times = options.registry.histogram(`${BEAN},name=VerificationTimeMs`)
  }

  /** Calls `done` within a turn, possibly before this returns. */
  verify(batches: UnverifiedBatches, done: (verdicts: Verdicts) => void): void {
    const { clock, config } = this.#options
    const isEnabled =
      batches.support === 'add' || config.current.get('transaction.partition.verification.enable')
    if (!isEnabled) {
      done(NO_VERDICTS)
      return
    }
    if (!batches.retriesConcurrent || batches.support !== 'add') {
      this.#once(batches, done)
      return
    }
    const retryForMs = Math.min(
      config.current.get('add.partitions.to.txn.retry.backoff.max.ms'),
      config.current.get('request.timeout.ms'),
    )
    this.#retrying(batches, clock.monotonicMs() + retryForMs, done)
  }

  #retrying(
    batches: UnverifiedBatches,
    deadlineMs: number,
    done: (verdicts: Verdicts) => void,
  ): void {
    const { clock, config, turn } = this.#options
    this.#once(batches, (verdicts) => {
      const isConcurrent = verdicts
        .values()
        .some((verdict) => verdict === code.CONCURRENT_TRANSACTIONS)
      if (!isConcurrent || clock.monotonicMs() >= deadlineMs) {
        done(verdicts)
        return
      }
      const backoffMs = config.current.get('add.partitions.to.txn.retry.backoff.ms')
      clock.after(backoffMs, () => turn.run(() => this.#retrying(batches, deadlineMs, done)))
    })
  }

  #once(
    { transactionalId, producerId, producerEpoch, support, batches }: UnverifiedBatches,
    done: (verdicts: Verdicts) => void,
  ): void {
    const { clock, transactions } = this.#options
    const verdicts = new Map<Partition, VerificationGuard | number>()
    const asked = new Map<string, Partition[]>()
    for (const { partition, log, baseSequence } of batches) {
      const guard = log.maybeStartTransactionVerification({
        producerId,
        producerEpoch,
        sequence: baseSequence,
        supportsEpochBump: support === 'add',
        nowMs: clock.nowMs(),
      })
      if (guard === undefined) continue
      if (guard instanceof Rejection) {
        verdicts.set(partition, guard.errorCode)
        continue
      }
      verdicts.set(partition, guard)
      const ofTopic = asked.get(partition.topic)
      if (ofTopic === undefined) asked.set(partition.topic, [partition])
      else ofTopic.push(partition)
    }
    if (asked.size === 0) {
      done(verdicts)
      return
    }
    const startedMs = clock.monotonicMs()
    const topics = new Map(
      Array.from(asked, ([topic, partitions]) => [topic, partitions.map(({ index }) => index)]),
    )
    transactions.addPartitions(
      { transactionalId, producerId, producerEpoch, topics, verifyOnly: support !== 'add' },
      (result) => {
        this.#times.update(Math.round(clock.monotonicMs() - startedMs))
        // A log that was moved meanwhile has lost the guard. It would respond with INVALID_TXN_STATE,
        // which ends the transaction.
        for (const { partition, log } of batches)
          if (partition.openedLog !== log) verdicts.set(partition, code.NOT_LEADER_OR_FOLLOWER)
        for (const [topic, partitions] of asked) {
          partitions.forEach((partition, at) => {
            const errorCode = errorAt(result, topic, at)
            if (errorCode === 0) return
            this.#failures.mark()
            verdicts.set(partition, errorForProducer(errorCode, support))
          })
        }
        done(verdicts)
      },
    )
  }
}

function errorAt(result: AddPartitionsResult, topic: string, at: number): number {
  return typeof result === 'number'
    ? result
    : (result.get(topic)?.[at] ?? code.UNKNOWN_SERVER_ERROR)
}

/**
 * Converts an error for a producer. After INVALID_PRODUCER_EPOCH it can abort the transaction and
 * continue; only the coordinator returns PRODUCER_FENCED.
 */
function errorForProducer(errorCode: number, support: TransactionSupport): number {
  if (errorCode === code.PRODUCER_FENCED) return code.INVALID_PRODUCER_EPOCH
  return errorCode === code.TRANSACTION_ABORTABLE && support === 'verify'
    ? code.INVALID_TXN_STATE
    : errorCode
}
