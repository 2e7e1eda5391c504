import type { Mirror, MirrorPartitionStatus, Truncation } from '@samsa/config'
import type { ActiveProducer, PartitionLog } from '@samsa/log'
import type { Clock, Logger } from '@samsa/ports'
import { BatchReader, buildEndTxnMarker } from '@samsa/protocol'
import { FIRST_MIRRORED_PRODUCER_ID, MirrorLog } from '@samsa/replication'
import { present } from '@samsa/stdx'
import { code } from '../base/error-codes.ts'
import type { Partition } from '../replicas/partitions/partition.ts'
import { GapWatch } from './gap-watch.ts'

/** Fetches pause while so much waits for the followers, which would otherwise leave the ISR. */
const MAX_UNCOMMITTED_BYTES = 16 * 1024 * 1024

/** A partition of a mirror topic, in one epoch in which this broker leads it. */
export class MirrorPartition {
  readonly partition: Partition
  readonly leaderEpoch: number
  readonly log: MirrorLog
  mirror: Mirror
  /** Why the source's leader does not serve the partition. */
  sourceProblem: string | undefined
  /** The source has another topic with this name now. */
  isReplaced = false
  copiedBytes = 0
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #gaps: GapWatch
  /** Whether this leader began before the cutover, so that it knows where local records begin. */
  readonly #hasMirrored: boolean
  #copiedAtCutover: number | undefined
  /** The transactions that began before this offset are not the source's, but end in its log. */
  readonly #truncatedAt: number
  #truncationProblem: string | undefined
  #uncommittedBytes = 0
  #abortedTransactions = 0
  /** The end of the log after `takeOver`; -1 before. */
  #takenOverAt = -1
  #loggedProblem: string | undefined
  /** Monotonic. */
  #failingSinceMs: number | undefined

  constructor(
    partition: Partition,
    mirror: Mirror,
    truncation: Truncation | undefined,
    clock: Clock,
    logger: Logger,
  ) {
    this.partition = partition
    this.mirror = mirror
    this.leaderEpoch = partition.leaderEpoch
    this.#clock = clock
    this.#logger = logger
    this.#gaps = new GapWatch(clock, mirror.createdAtMs)
    this.#hasMirrored = mirror.state !== 'promoted'
    this.log = new MirrorLog({
      leaderEpoch: this.leaderEpoch,
      log: () => this.#local,
      append: (records) => this.#append(records),
      restartAt: (offset) => this.#restartAt(offset),
      unfinishedProducers: () => this.#unfinishedProducers(),
    })
    this.#truncatedAt = truncation?.offset ?? 0
    if (truncation !== undefined && this.#hasMirrored) this.#truncate(truncation)
  }

  /** False if the log has records that a truncation has to remove first. */
  get mayFetch(): boolean {
    return this.#truncationProblem === undefined
  }

  get mustWait(): boolean {
    return this.#uncommittedBytes > MAX_UNCOMMITTED_BYTES
  }

  /**
   * Aborts the source's open transactions, whose markers will never come, and opens the partition
   * for writes. Every new leader does so, since the markers may not have reached it.
   */
  takeOver(): void {
    if (this.#isTakenOver) return
    const { partition, leaderEpoch } = this
    const nowMs = this.#clock.nowMs()
    if (this.#hasMirrored) this.#copiedAtCutover ??= this.#copiedBefore(this.#local.logEndOffset)
    for (const { producerId, producerEpoch, coordinatorEpoch } of this.#openTransactions()) {
      const marker = buildEndTxnMarker({
        type: 'ABORT',
        producerId,
        producerEpoch,
        coordinatorEpoch: Math.max(0, coordinatorEpoch),
        timestampMs: nowMs,
      })
      const outcome = partition.leader.append(marker, { origin: 'coordinator', leaderEpoch, nowMs })
      // The next check tries again.
      if (outcome.errorCode !== 0) return
      this.#abortedTransactions++
    }
    this.#takenOverAt = this.#local.logEndOffset
    if (this.#abortedTransactions > 0)
      this.#logger.warn('aborted the transactions that the source had left open', {
        partition: partition.name,
        count: this.#abortedTransactions,
      })
  }

  status(): MirrorPartitionStatus {
    const { partition, log } = this
    const nowMs = this.#clock.monotonicMs()
    return {
      topic: partition.topic,
      partition: partition.index,
      state: this.#state,
      endOffset: this.#local.highWatermark,
      isReplicated: partition.leader.isReplicated,
      sourceEndOffset: log.sourceEndOffset,
      hasOpenTransaction: this.#isTakenOver
        ? this.#local.highWatermark < this.#takenOverAt
        : this.#local.firstUnstableOffset !== undefined,
      abortedTransactions: this.#abortedTransactions,
      missedOffsets: log.missedOffsets,
      mayLackDeletions: this.#gaps.isSuspect || undefined,
      copiedOffset:
        this.mirror.state === 'promoted'
          ? this.#copiedAtCutover
          : this.#copiedBefore(this.#local.highWatermark),
      problem: this.#problem,
      failingForMs:
        this.#problem === undefined ? undefined : nowMs - (this.#failingSinceMs ?? nowMs),
    }
  }

  /** Call it every second. Notes when a problem begins, and logs each divergence once. */
  watch(): void {
    this.#gaps.check(this.#local)
    if (this.#problem === undefined) this.#failingSinceMs = undefined
    else this.#failingSinceMs ??= this.#clock.monotonicMs()
    const problem = this.#state === 'diverged' ? this.#problem : undefined
    if (problem !== undefined && this.#loggedProblem === undefined)
      this.#logger.error('a mirror has stopped, and keeps its records: see samsa link status', {
        partition: this.partition.name,
        problem,
      })
    this.#loggedProblem = problem
  }

  get #problem(): string | undefined {
    if (this.#isTakenOver) return undefined
    if (this.#awaitsMark) return 'It pauses until the link has stored that it may lack deletions.'
    return this.#truncationProblem ?? this.sourceProblem ?? this.log.problem
  }

  /** The next leader would not see a gap that this one has appended. */
  get #awaitsMark(): boolean {
    return this.#gaps.isSuspect && this.mirror.mayLackDeletions !== true
  }

  get #isTakenOver(): boolean {
    return this.#takenOverAt >= 0
  }

  get #state(): MirrorPartitionStatus['state'] {
    const { history } = this.log
    if (this.#isTakenOver) return 'promoted'
    if (this.isReplaced || !this.mayFetch || history === 'diverged') return 'diverged'
    return history === 'same' ? 'mirroring' : 'starting'
  }

  get #local(): PartitionLog {
    return present(this.partition.log, 'a mirror partition has a log')
  }

  /** The source may commit a transaction that is open here. */
  #copiedBefore(endOffset: number): number {
    if (this.#state === 'diverged') return 0
    return Math.min(endOffset, this.#local.firstUnstableOffset ?? endOffset)
  }

  /** Every new leader does so, since the truncation may not have reached it. */
  #truncate(truncation: Truncation): void {
    if (this.#hasApplied(truncation)) return
    const { offset, endOffset, leaderEpoch } = truncation
    const log = this.#local
    const { logEndOffset } = log
    if (logEndOffset > endOffset || this.leaderEpoch <= leaderEpoch) {
      this.#truncationProblem = 'It has changed since samsa link reverse compared it.'
      return
    }
    this.#logger.warn('removing the records that the source of a reversed link lacks', {
      partition: this.partition.name,
      fromOffset: offset,
      toOffset: logEndOffset,
    })
    this.partition.leader.truncateTo(log, offset)
  }

  #hasApplied({ offset, endOffset, leaderEpoch }: Truncation): boolean {
    const log = this.#local
    const formerEnd = log.endOffsetForEpoch(leaderEpoch)?.endOffset ?? log.logEndOffset
    const fromOffset = Math.max(offset, log.logStartOffset)
    if (formerEnd <= fromOffset) return true
    // The epochs still show the records to remove, even if the local cleaner has left none of them.
    if (formerEnd >= endOffset && log.epochForOffset(formerEnd - 1) >= 0) return false
    // On a follower an epoch begins with its first batch. So a gap that the source's cleaner has left
    // before that batch counts for the former epoch.
    return this.#nextBatchEpoch(fromOffset) > leaderEpoch
  }

  /** The leader epoch of the first batch from this offset on; -1 if none can be read. */
  #nextBatchEpoch(offset: number): number {
    const read = this.#local.read(offset, 1, { isolation: 'logEnd', minOneMessage: true })
    const batch = 'records' in read ? new BatchReader(read.records.bytes()).next() : undefined
    return batch?.partitionLeaderEpoch ?? -1
  }

  /** Those whose markers can only come from the source. */
  #openTransactions(): ActiveProducer[] {
    if (this.#local.firstUnstableOffset === undefined) return []
    return this.#local
      .activeProducers()
      .filter(
        ({ producerId, currentTransactionStartOffset: start }) =>
          start >= 0 && (producerId >= FIRST_MIRRORED_PRODUCER_ID || start < this.#truncatedAt),
      )
      .toArray()
  }

  #unfinishedProducers(): number[] {
    if ((this.#local.firstUnstableOffset ?? Infinity) >= this.#truncatedAt) return []
    return this.#openTransactions()
      .filter(({ currentTransactionStartOffset: start }) => start < this.#truncatedAt)
      .map(({ producerId }) => producerId)
  }

  #append(records: Uint8Array): number {
    const { leader } = this.partition
    const { byteLength } = records
    this.#gaps.inspect(records, this.#local)
    if (this.#awaitsMark) return code.INVALID_RECORD
    const outcome = leader.appendMirrored(records, this.leaderEpoch, this.#clock.nowMs())
    if (!('baseOffset' in outcome)) return outcome.errorCode
    this.copiedBytes += byteLength
    this.#uncommittedBytes += byteLength
    leader.whenCommitted(outcome.lastOffset + 1, () => (this.#uncommittedBytes -= byteLength))
    return 0
  }

  #restartAt(offset: number): void {
    const { logEndOffset } = this.#local
    if (logEndOffset > 0)
      this.#logger.warn('the source has deleted records before they were mirrored', {
        partition: this.partition.name,
        fromOffset: logEndOffset,
        toOffset: offset,
      })
    this.partition.leader.restartAt(this.#local, offset)
  }
}
