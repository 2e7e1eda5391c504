import { DiskError } from '@samsa/ports'
import {
  batchHeader,
  errorCodes,
  Rejection,
  validateBriefly,
  validateProducedBatch,
} from '@samsa/protocol'
import type { ProduceValidation } from '@samsa/protocol'
import { analyzeBatches, analyzeProducers } from './append-analysis.ts'
import type { AppendSummary, ProducerUpdates } from './append-analysis.ts'
import { assignChecked, validationOptions } from './append-validation.ts'
import { joinedBytes } from './joined-bytes.ts'
import type { LeaderEpochs } from './leader-epochs.ts'
import type { AppendedBatch, AppendOptions, AppendOutcome } from '../partition-log-api.ts'
import type { ProducerState } from '../producers/producer-state.ts'
import type { CheckedRecords } from './records-check.ts'
import { RejectedBatch } from './rejected-batch.ts'
import type { SegmentedLog } from '../segments/segmented-log.ts'

const { INVALID_RECORD, KAFKA_STORAGE_ERROR, OFFSET_OUT_OF_RANGE, RECORD_LIST_TOO_LARGE } =
  errorCodes

export interface LogAppenderOptions {
  /** `topic-partition`, for texts. */
  readonly name: string
  readonly log: SegmentedLog
  readonly producers: ProducerState
  readonly epochs: LeaderEpochs
  readonly isVerificationEnabled: () => boolean
  readonly isOffline: () => boolean
  readonly logStartOffset: () => number
  readonly rollAt: (baseOffset: number, nowMs: number) => void
  /** Starts a flush of all that is written. */
  readonly flush: () => void
  /** Transactions began or ended. */
  readonly transactionsChanged: () => void
  readonly failed: (error: DiskError) => void
}

type Placed = Pick<AppendSummary, 'firstOffset' | 'lastOffset' | 'maxTimestampMs'>

/**
 * Appends a batch: validates it, assigns offsets, writes it with one call, and updates producer
 * state, epochs and the transaction index.
 */
export class LogAppender {
  readonly #options: LogAppenderOptions

  constructor(options: LogAppenderOptions) {
    this.#options = options
  }

  append(records: Uint8Array | readonly Uint8Array[], options: AppendOptions): AppendOutcome {
    if (this.#options.isOffline()) return this.#offline()
    const bytes = joinedBytes(records)
    if (options.origin === 'raftLeader') return this.#appendAsIs(bytes, options)
    return this.#place(validateProducedBatch(bytes, this.#validation(options)), options)
  }

  /** Undefined where it would take long. */
  appendBriefly(records: Uint8Array, options: AppendOptions): AppendOutcome | undefined {
    if (this.#options.isOffline()) return this.#offline()
    const outcome = validateBriefly(records, this.#validation(options))
    return outcome === undefined ? undefined : this.#place(outcome, options)
  }

  appendChecked(checked: CheckedRecords, options: AppendOptions): AppendOutcome {
    const { log, isOffline, logStartOffset } = this.#options
    if (isOffline()) return this.#offline()
    if ('reason' in checked) return new RejectedBatch(checked, logStartOffset())
    const firstOffset = log.logEndOffset
    const { bytes, ...assigned } = assignChecked(checked, firstOffset, options.leaderEpoch)
    return this.#write(bytes, { firstOffset, ...assigned }, assigned.logAppendTimeMs, options)
  }

  #validation(options: AppendOptions): ReturnType<typeof validationOptions> {
    const { log, name } = this.#options
    return validationOptions(log.logEndOffset, log.config, options, name)
  }

  #place(outcome: ProduceValidation, options: AppendOptions): AppendOutcome {
    if (outcome.errorCode !== 0) return new RejectedBatch(outcome, this.#options.logStartOffset())
    const { records, lastOffset, maxTimestampMs, logAppendTimeMs } = outcome
    return this.#write(
      records,
      { firstOffset: this.#options.log.logEndOffset, lastOffset, maxTimestampMs },
      logAppendTimeMs,
      options,
    )
  }

  appendAsFollower(
    records: Uint8Array | readonly Uint8Array[],
    leaderEpoch: number,
    nowMs: number,
  ): AppendOutcome {
    if (this.#options.isOffline()) return this.#offline()
    return this.#appendAsIs(joinedBytes(records), { origin: 'replication', leaderEpoch, nowMs })
  }

  /** Batches whose offsets the leader or KRaft has already assigned. */
  #appendAsIs(bytes: Uint8Array, options: AppendOptions): AppendOutcome {
    const { log, name, logStartOffset } = this.#options
    const { maxMessageBytes } = log.config
    const summary = analyzeBatches(
      bytes,
      options.origin,
      options.leaderEpoch,
      maxMessageBytes,
      name,
    )
    if (summary instanceof Rejection)
      return this.#reject(summary.errorCode, summary.errorMessage ?? '')
    const { firstOffset, lastOffset, validBytes } = summary
    if (validBytes === 0)
      return this.#appended(log.logEndOffset, log.logEndOffset - 1, -1, false, 0)
    if (!summary.monotonic)
      return this.#reject(INVALID_RECORD, `Out of order offsets found in append to ${name}`)
    if (firstOffset < log.logEndOffset) {
      return this.#reject(
        OFFSET_OUT_OF_RANGE,
        `Unexpected offset in append to ${name}. First offset ${firstOffset} is less than the next offset ${log.logEndOffset}. ` +
          `Last offset in append: ${lastOffset}. Log start offset = ${logStartOffset()}`,
      )
    }
    return this.#write(
      validBytes === bytes.length ? bytes : bytes.subarray(0, validBytes),
      summary,
      -1,
      options,
    )
  }

  #write(
    bytes: Uint8Array,
    placed: Placed,
    logAppendTimeMs: number,
    options: AppendOptions,
  ): AppendOutcome {
    const { log, name, producers, isVerificationEnabled, failed } = this.#options
    const { segmentBytes } = log.config
    // A follower may fetch from a segment that was written with a larger `segment.bytes`.
    if (bytes.length > segmentBytes && options.origin !== 'replication') {
      return this.#reject(
        RECORD_LIST_TOO_LARGE,
        `Message batch size is ${bytes.length} bytes in append to partition ${name}, which exceeds the maximum configured segment size of ${segmentBytes}.`,
      )
    }
    const updates = analyzeProducers(bytes, producers, options, isVerificationEnabled)
    if (updates instanceof Rejection)
      return this.#reject(updates.errorCode, updates.errorMessage ?? '')
    if ('duplicate' in updates) {
      const { lastOffset, offsetDelta, timestampMs } = updates.duplicate
      return this.#appended(lastOffset - offsetDelta, lastOffset, timestampMs, true, 0)
    }
    try {
      return this.#commit(bytes, placed, logAppendTimeMs, options.nowMs, updates)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      failed(error)
      this.#dropUnwrittenEpochs()
      return this.#reject(KAFKA_STORAGE_ERROR, `Cannot append to ${name}: ${error.code}`)
    }
  }

  #commit(
    bytes: Uint8Array,
    placed: Placed,
    logAppendTimeMs: number,
    nowMs: number,
    updates: ProducerUpdates,
  ): AppendedBatch {
    const { log, rollAt, flush } = this.#options
    const { firstOffset, lastOffset, maxTimestampMs } = placed
    this.#assignEpochs(bytes)
    if (log.shouldRoll(bytes.length, maxTimestampMs, lastOffset, nowMs)) rollAt(firstOffset, nowMs)
    // Reading the index can fail, which must happen before the marker is written.
    if (updates.completed.length > 0) log.active.transactionIndex.entries()
    log.append(bytes, lastOffset)
    this.#applyProducers(updates, lastOffset + 1)
    const awaitsFlush = log.logEndOffset - log.recoveryPoint >= log.config.flushMessages
    if (awaitsFlush) flush()
    return this.#appended(
      firstOffset,
      lastOffset,
      logAppendTimeMs,
      false,
      bytes.length,
      awaitsFlush,
    )
  }

  #assignEpochs(bytes: Uint8Array): void {
    const { epochs } = this.#options
    for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
      const epoch = batchHeader.leaderEpoch(bytes, at)
      if (epoch >= 0) epochs.assign(epoch, batchHeader.baseOffset(bytes, at))
    }
  }

  /**
   * After a failed append. The next one would otherwise begin with an older epoch than the latest,
   * and move the start of that epoch. One that starts at the end of the log may be the leader's.
   */
  #dropUnwrittenEpochs(): void {
    const { epochs, log, failed } = this.#options
    try {
      epochs.truncateFromEnd(log.logEndOffset + 1)
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      failed(error)
    }
  }

  #applyProducers({ appends, completed }: ProducerUpdates, endOffset: number): void {
    const { log, producers, transactionsChanged } = this.#options
    producers.apply(appends)
    for (const append of appends)
      if (append.usesUpVerification) producers.clearVerification(append.producerId)
    for (const transaction of completed) {
      if (transaction.aborted) {
        log.active.transactionIndex.append({
          ...transaction,
          lastStableOffset: producers.stableOffsetAfter(transaction),
        })
      }
      producers.complete(transaction)
    }
    producers.mapEndOffset = endOffset
    if (appends.length > 0) transactionsChanged()
  }

  #appended(
    baseOffset: number,
    lastOffset: number,
    logAppendTimeMs: number,
    duplicate: boolean,
    sizeBytes: number,
    awaitsFlush = false,
  ): AppendedBatch {
    const logStartOffset = this.#options.logStartOffset()
    return {
      errorCode: 0,
      baseOffset,
      lastOffset,
      logAppendTimeMs,
      logStartOffset,
      duplicate,
      sizeBytes,
      awaitsFlush,
    }
  }

  #reject(errorCode: number, reason: string): RejectedBatch {
    return new RejectedBatch({ errorCode, reason }, this.#options.logStartOffset())
  }

  #offline(): RejectedBatch {
    return this.#reject(KAFKA_STORAGE_ERROR, `Log for partition ${this.#options.name} is offline`)
  }
}
