import { RESTORE_MARK } from '@samsa/config'
import { RejectedBatch } from '@samsa/log'
import type {
  AppendedBatch,
  AppendOptions,
  AppendOutcome,
  CheckedRecords,
  PartitionLog,
} from '@samsa/log'
import type { Clock } from '@samsa/ports'
import { batchHeader, errorByCode, readBatches, Rejection } from '@samsa/protocol'
import type { ReplyTurn } from '@samsa/wire'
import { code } from '../../base/error-codes.ts'
import type { IsrUpdates } from '../replication/isr-updates.ts'
import type { LedReplicas } from '../replication/led-replicas.ts'
import type { TopicMeters } from '../../metrics/topic-meters.ts'
import { CommitWaiters } from './commit-waiters.ts'
import type { Partition } from './partition.ts'
import { RejectedSequences } from './rejected-sequences.ts'

/** What the leaders of all partitions share. */
export interface LeaderDependencies {
  readonly clock: Clock
  readonly turn: ReplyTurn
  /** The counters for all topics together. */
  readonly allMeters: TopicMeters
  readonly isrUpdates: Pick<IsrUpdates, 'begin'>
}

/** Kafka does not count these errors as failures, and returns them without the log start offset. */
const ORDINARY_REJECTIONS: ReadonlySet<number> = new Set([
  code.NOT_LEADER_OR_FOLLOWER,
  code.CORRUPT_MESSAGE,
  code.MESSAGE_TOO_LARGE,
  code.RECORD_LIST_TOO_LARGE,
  code.KAFKA_STORAGE_ERROR,
])

const FLUSH_RETRY_MS = 50

const BEING_RESTORED = 'The topic is being restored, and takes other records when that has ended.'

/** Any other record or marker would take an offset of the backup (docs/internals/adr/0092). */
export function isBeingRestored({ config }: PartitionLog): boolean {
  return config.messageTimestampBeforeMaxMs === RESTORE_MARK.valueMs
}

/**
 * Writes to a partition that this broker leads (the leader's part of Kafka's Partition). All writes
 * go through this class: those of producers, transaction markers and coordinators. It advances the
 * high watermark, and runs the callbacks that wait for committed offsets.
 */
export class PartitionLeader {
  readonly #partition: Partition
  readonly #dependencies: LeaderDependencies
  /**
   * The end of the records that are written, and as durable as `flush.messages` requires; -1 until
   * this replica leads.
   */
  #safeEndOffset = -1
  /**
   * The end of a batch whose flush failed before `append` returned. A later `whenCommitted` for it
   * must fail.
   */
  #lostEndOffset = -1
  /** Created when it is first needed, because most partitions never need it. */
  #waiters: CommitWaiters | undefined
  /** The same for producers with acks 1, where a commit needs more than this replica. */
  #localWaiters: CommitWaiters | undefined
  #replicas: LedReplicas | undefined
  #resignations = 0
  #flushes = 0
  /** The end of the records whose flush will be repeated; -1 if there are none. */
  #unflushedEndOffset = -1
  #rejectedSequences: RejectedSequences | undefined

  constructor(partition: Partition, dependencies: LeaderDependencies) {
    this.#partition = partition
    this.#dependencies = dependencies
  }

  /** The other replicas, while this node leads; undefined if there are none. */
  get replicas(): LedReplicas | undefined {
    return this.#replicas
  }

  /**
   * Called when this node becomes the leader, when its leader epoch changes (`isNewEpoch`), and
   * when the ISR changes.
   */
  lead(log: PartitionLog, isNewEpoch: boolean): void {
    const { logEndOffset } = log
    if (isNewEpoch) {
      this.#partition.epochStartOffset = logEndOffset
      log.assignEpochStartOffset(this.#partition.leaderEpoch, logEndOffset)
    }
    if (this.#partition.registration.replicas.length > 1) {
      this.#replicas ??= this.#dependencies.isrUpdates.begin(this.#partition)
      this.#replicas.assign(log)
    } else this.#endReplication()
    if (this.#safeEndOffset >= 0) this.#moveHighWatermark(log, this.#safeEndOffset)
    else if (log.isWritten) this.#moveHighWatermark(log, logEndOffset)
    else {
      this.#moveHighWatermark(log, log.highWatermark)
      this.#commitOnceSafe(log, logEndOffset, false)
    }
  }

  /**
   * Moves the high watermark as far as it may go now: the replicas, or `min.insync.replicas`,
   * changed.
   */
  advance(): void {
    const { log, isLeader } = this.#partition
    const mayAdvance = isLeader && log !== undefined && !log.isOffline && this.#safeEndOffset >= 0
    if (mayAdvance) this.#moveHighWatermark(log, this.#safeEndOffset)
  }

  #endReplication(): void {
    this.#replicas?.end(code.NOT_LEADER_OR_FOLLOWER)
    this.#replicas = undefined
  }

  /**
   * Called when another node leads or the partition was deleted. All waiting callbacks fail,
   * because this node does not know whether their records will be committed.
   */
  resign(): void {
    this.#resignations++
    this.#safeEndOffset = -1
    this.#unflushedEndOffset = -1
    this.#endReplication()
    this.#waiters?.lost(0, code.NOT_LEADER_OR_FOLLOWER)
    this.#localWaiters?.lost(0, code.NOT_LEADER_OR_FOLLOWER)
  }

  /** Appends a batch of a coordinator: a transaction marker or the coordinator's records. */
  append(records: Uint8Array, options: AppendOptions): AppendOutcome {
    this.countRequest()
    const log = this.#writableLog(options.leaderEpoch, -1)
    if (typeof log === 'number') return this.#reject(log, records)
    const isClogged = log.queue.isFull && log.queue.isStalled
    const outcome = isClogged ? undefined : log.append(records, options)
    // Unlike a storage error, this one makes a coordinator and its clients try again here.
    if (outcome === undefined || (outcome.errorCode === code.KAFKA_STORAGE_ERROR && !log.isOffline))
      return this.#reject(code.NOT_ENOUGH_REPLICAS, records)
    return this.#appended(log, outcome, records)
  }

  /**
   * Appends a batch of a producer. The caller has called `countRequest` before. Returns undefined
   * if the records take long to check: the caller then lets a worker check them, and calls this
   * again with the result.
   */
  produce(
    records: Uint8Array,
    checked: CheckedRecords | undefined,
    options: AppendOptions,
    acks: number,
  ): AppendOutcome | undefined {
    const log = this.#writableLog(options.leaderEpoch, acks)
    if (typeof log === 'number') return this.#rejectForNow(log, records, options)
    if (this.#partition.mirrorLink !== undefined) return this.#rejectAtMirror(log, records)
    if (isBeingRestored(log))
      return this.#rejectForNow(code.NOT_ENOUGH_REPLICAS, records, options, BEING_RESTORED)
    const isClogged = log.queue.isFull && log.queue.isStalled
    if (isClogged || this.#partition.remote?.isOutOfSpace === true)
      return this.#rejectForNow(code.KAFKA_STORAGE_ERROR, records, options)
    const earlier = this.#rejectedSequences?.before(records, options.nowMs)
    if (earlier?.wasFirst === true) return this.#rejectForNow(earlier.errorCode, records, options)
    const outcome =
      checked === undefined
        ? log.appendBriefly(records, options)
        : log.appendChecked(checked, options)
    if (outcome === undefined) return undefined
    if (earlier !== undefined && outcome.errorCode === code.OUT_OF_ORDER_SEQUENCE_NUMBER) {
      return this.#rejectForNow(earlier.errorCode, records, options)
    }
    return this.#appended(log, outcome, records)
  }

  /** Appends batches of a link's source at their offsets. They have this leader's epoch. */
  appendMirrored(records: Uint8Array, leaderEpoch: number, nowMs: number): AppendOutcome {
    const log = this.#writableLog(leaderEpoch, 1)
    if (typeof log === 'number') return this.#reject(log, records)
    if (this.#partition.remote?.isOutOfSpace === true)
      return this.#reject(code.KAFKA_STORAGE_ERROR, records)
    return this.#appended(log, log.appendAsFollower(records, leaderEpoch, nowMs), records)
  }

  /** The log if a restore may append to it now. */
  restorableLog(): PartitionLog | Rejection {
    const { topic, leaderEpoch, mirrorLink } = this.#partition
    const log = this.#writableLog(leaderEpoch, -1)
    if (typeof log === 'number') return new Rejection(log)
    if (mirrorLink !== undefined)
      return new Rejection('INVALID_REQUEST', `${topic} is a mirror of the link ${mirrorLink}.`)
    if (isBeingRestored(log)) return log
    return new Rejection('POLICY_VIOLATION', `${topic} is not marked as being restored.`)
  }

  /**
   * Appends the validated batches of a restore at their offsets. They must continue the log, but a
   * log that never had a record begins where they do.
   */
  appendRestored(records: Uint8Array, nowMs: number): AppendedBatch | Rejection {
    const { leaderEpoch } = this.#partition
    const log = this.restorableLog()
    if (log instanceof Rejection) return log
    this.countRequest()
    const baseOffset = batchHeader.baseOffset(records, 0)
    if (log.logEndOffset === 0 && baseOffset > 0) this.restartAt(log, baseOffset)
    if (log.isOffline) return new Rejection('KAFKA_STORAGE_ERROR')
    if (baseOffset !== log.logEndOffset)
      return new Rejection('OFFSET_OUT_OF_RANGE', `The log ends at offset ${log.logEndOffset}.`)
    for (const batch of readBatches(records)) batch.setPartitionLeaderEpoch(leaderEpoch)
    return this.appendMirrored(records, leaderEpoch, nowMs)
  }

  /**
   * Empties a mirror whose source now begins behind its end. Its followers are then out of range,
   * and do the same.
   */
  restartAt(log: PartitionLog, offset: number): void {
    log.truncateFullyAndStartAt(offset)
    log.assignEpochStartOffset(this.#partition.leaderEpoch, offset)
    this.#safeEndOffset = offset
    this.#waiters?.committed(offset)
    this.#partition.disturb()
  }

  /**
   * Removes the end of a log that becomes a mirror. It must be committed, and of earlier epochs: the
   * followers then find that their logs diverge, as after an unclean election.
   */
  truncateTo(log: PartitionLog, offset: number): void {
    log.truncateTo(offset)
    const endOffset = log.logEndOffset
    log.assignEpochStartOffset(this.#partition.leaderEpoch, endOffset)
    this.#partition.epochStartOffset = endOffset
    this.#safeEndOffset = endOffset
    this.#replicas?.truncated(log)
    this.#partition.disturb()
  }

  /** Whether all in-sync replicas have the whole log. After `restartAt` no high watermark shows that. */
  get isReplicated(): boolean {
    const endOffset = this.#partition.log?.logEndOffset
    return (
      this.#safeEndOffset === endOffset &&
      (this.#replicas === undefined || this.#replicas.highWatermark(endOffset) === endOffset)
    )
  }

  #rejectAtMirror({ logStartOffset }: PartitionLog, records: Uint8Array): RejectedBatch {
    const { topic, mirrorLink } = this.#partition
    const reason = `${topic} is a read-only mirror of the link ${mirrorLink}. samsa link promote makes it writable.`
    const problem = { errorCode: code.INVALID_REQUEST, errorMessage: reason, reason }
    return this.rejected(new RejectedBatch(problem, logStartOffset), records)
  }

  #rejectForNow(
    errorCode: number,
    records: Uint8Array,
    { nowMs }: AppendOptions,
    errorMessage?: string,
  ): RejectedBatch {
    this.#rejectedSequences ??= new RejectedSequences()
    this.#rejectedSequences.add(records, errorCode, nowMs)
    return this.#reject(errorCode, records, errorMessage)
  }

  /** The appends that wait for replicas or for a flush. */
  get waitingAppends(): number {
    return (this.#waiters?.size ?? 0) + (this.#localWaiters?.size ?? 0)
  }

  /** Whether appends wait for a flush, which only the present log can complete. */
  get awaitsFlush(): boolean {
    return this.#flushes > 0
  }

  countRequest(): void {
    this.#partition.meters.produceRequests.count++
    this.#dependencies.allMeters.produceRequests.count++
  }

  isCommitted(endOffset: number): boolean {
    return (this.#partition.log?.highWatermark ?? -1) >= endOffset
  }

  /**
   * Whether a producer with these acks can get a response: with acks 1 it waits for this replica
   * only.
   */
  isAcknowledged(endOffset: number, acks: number): boolean {
    return this.isCommitted(endOffset) || (acks === 1 && this.#safeEndOffset >= endOffset)
  }

  /** Responds as `whenCommitted` does, but with acks 1 without waiting for other replicas. */
  whenAcknowledged(
    endOffset: number,
    acks: number,
    respond: (errorCode: number) => void,
    owner: object,
  ): void {
    if (acks !== 1 || this.#replicas === undefined || endOffset <= this.#lostEndOffset) {
      this.whenCommitted(endOffset, respond, owner)
      return
    }
    this.#localWaiters ??= new CommitWaiters(this.#dependencies.turn)
    this.#localWaiters.add(endOffset, respond, owner)
  }

  /**
   * Calls `respond` with 0 when all records below `endOffset` are committed, immediately if they
   * are; with an error code if this will not happen on this node. `dismiss` fails all callbacks of
   * an `owner`.
   */
  whenCommitted(endOffset: number, respond: (errorCode: number) => void, owner?: object): void {
    if (this.isCommitted(endOffset)) respond(0)
    else if (!this.#partition.isLeader) respond(code.NOT_LEADER_OR_FOLLOWER)
    else if (endOffset <= this.#lostEndOffset) respond(code.KAFKA_STORAGE_ERROR)
    else
      (this.#waiters ??= new CommitWaiters(this.#dependencies.turn)).add(endOffset, respond, owner)
  }

  /** Fails all waiting callbacks of an owner before it returns. */
  dismiss(owner: object, errorCode: number): void {
    this.#waiters?.dismiss(owner, errorCode)
    this.#localWaiters?.dismiss(owner, errorCode)
  }

  /**
   * Returns the log if a batch of this leader epoch can be written now, otherwise an error code.
   */
  #writableLog(leaderEpoch: number, acks: number): PartitionLog | number {
    const partition = this.#partition
    const log = partition.leaderLog(leaderEpoch)
    if (typeof log === 'number')
      return log === code.KAFKA_STORAGE_ERROR ? log : code.NOT_LEADER_OR_FOLLOWER
    return acks === -1 && partition.isr.length < partition.effectiveMinInSyncReplicas
      ? code.NOT_ENOUGH_REPLICAS
      : log
  }

  #appended(log: PartitionLog, outcome: AppendOutcome, records: Uint8Array): AppendOutcome {
    if (!('baseOffset' in outcome)) return this.rejected(outcome, records)
    const endOffset = outcome.lastOffset + 1
    if (!outcome.duplicate) {
      const { meters } = this.#partition
      const { allMeters } = this.#dependencies
      const count = endOffset - outcome.baseOffset
      meters.bytesIn.count += records.byteLength
      meters.messagesIn.count += count
      allMeters.bytesIn.count += records.byteLength
      allMeters.messagesIn.count += count
      this.#partition.appended(outcome.sizeBytes)
    }
    // A repeated batch may still wait for its flush.
    const needsFlush = outcome.awaitsFlush || (outcome.duplicate && endOffset > this.#safeEndOffset)
    if (needsFlush || !log.isWritten) this.#commitOnceSafe(log, endOffset, needsFlush)
    else this.#moveHighWatermark(log, endOffset)
    return outcome
  }

  /**
   * Advances the high watermark only after the write or the flush, so that consumers and producers
   * do not see a batch that a kill or a loss of power could remove.
   */
  #commitOnceSafe(log: PartitionLog, endOffset: number, needsFlush: boolean): void {
    this.#lostEndOffset = -1
    const resignations = this.#resignations
    const ended = (isSafe: boolean): void => {
      if (needsFlush) this.#flushes--
      // The high watermark of a follower is its leader's, and the batch may have been truncated
      // since.
      if (resignations !== this.#resignations) return
      if (!isSafe && needsFlush && !log.isOffline) return this.#flushAgainLater(endOffset)
      // The replica may have moved to another directory, with this batch.
      const current = this.#partition.log ?? log
      this.#dependencies.turn.run(() => {
        if (isSafe && !current.isOffline) {
          // One flush covers many batches. All of them are committed in this turn.
          this.#moveHighWatermark(current, Math.max(endOffset, needsFlush ? log.recoveryPoint : 0))
          return
        }
        this.#lostEndOffset = endOffset
        this.#waiters?.lost(endOffset, code.KAFKA_STORAGE_ERROR)
        this.#localWaiters?.lost(endOffset, code.KAFKA_STORAGE_ERROR)
      })
    }
    if (needsFlush) this.#flushes++
    log.whenWritten((isWritten) =>
      isWritten && needsFlush ? log.whenFlushed(endOffset, ended) : ended(isWritten),
    )
  }

  /** After a passing fault. Without it, an idle partition would never commit these records. */
  #flushAgainLater(endOffset: number): void {
    const isScheduled = this.#unflushedEndOffset >= 0
    this.#unflushedEndOffset = Math.max(this.#unflushedEndOffset, endOffset)
    if (isScheduled) return
    this.#dependencies.clock.after(FLUSH_RETRY_MS, () => {
      const [{ log }, offset] = [this.#partition, this.#unflushedEndOffset]
      this.#unflushedEndOffset = -1
      if (log !== undefined && offset >= 0) this.#commitOnceSafe(log, offset, true)
    })
  }

  /**
   * The high watermark is the lowest end offset of the in-sync replicas. Without other replicas it
   * is the end offset of this one.
   */
  #moveHighWatermark(log: PartitionLog, safeEndOffset: number): void {
    if (safeEndOffset > this.#safeEndOffset) this.#safeEndOffset = safeEndOffset
    this.#localWaiters?.committed(this.#safeEndOffset)
    const offset =
      this.#replicas === undefined
        ? this.#safeEndOffset
        : this.#replicas.highWatermark(this.#safeEndOffset)
    if (offset === undefined || !log.maybeIncrementHighWatermark(offset)) return
    this.#partition.announce()
    this.#waiters?.committed(log.highWatermark)
  }

  #reject(
    errorCode: number,
    records: Uint8Array,
    errorMessage: string | null = null,
  ): RejectedBatch {
    const logStartOffset = this.#partition.log?.logStartOffset ?? -1
    return this.rejected(
      new RejectedBatch(
        { errorCode, errorMessage, reason: errorByCode(errorCode).name },
        logStartOffset,
      ),
      records,
    )
  }

  /** Counts a rejection in the topic's meters, and returns it as the client gets it. */
  rejected(rejection: RejectedBatch, records: Uint8Array): RejectedBatch {
    if (rejection.errorCode === code.CORRUPT_MESSAGE)
      this.#dependencies.allMeters.invalidChecksums?.mark()
    this.#dependencies.allMeters.missingKeys?.mark(
      rejection.recordErrors.filter(({ message }) => message?.includes('without key')).length,
    )
    for (const meters of [this.#partition.meters, this.#dependencies.allMeters]) {
      if (
        rejection.errorCode === code.MESSAGE_TOO_LARGE ||
        rejection.errorCode === code.RECORD_LIST_TOO_LARGE
      ) {
        meters.bytesRejected.count += records.byteLength
      } else if (!ORDINARY_REJECTIONS.has(rejection.errorCode)) meters.failedProduceRequests.count++
    }
    return ORDINARY_REJECTIONS.has(rejection.errorCode)
      ? new RejectedBatch(rejection, -1)
      : rejection
  }
}
