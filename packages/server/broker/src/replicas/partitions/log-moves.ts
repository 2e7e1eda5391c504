import type { LogDirectoryState, LogStore, PartitionLog } from '@samsa/log'
import type { Clock, Logger } from '@samsa/ports'
import { batchHeader, Rejection } from '@samsa/protocol'
import { divergingEpoch } from '@samsa/replication'
import { code } from '../../base/error-codes.ts'
import type { ReplicationThrottle } from '../replication/throttles.ts'
import type { Partition } from './partition.ts'

/** The bytes that are copied in one turn, so that a move does not block the event loop. */
const SLICE_BYTES = 1024 * 1024
const RETRY_MS = 100
const TO_THE_END = { isolation: 'logEnd', minOneMessage: true } as const

/**
 * Moves replicas between log directories (KIP-113, Kafka's ReplicaAlterLogDirsThread). Copies the
 * current log batch by batch to a future log, while the current one is still written. When the
 * future log has caught up, it replaces the current one.
 */
export class LogMoves {
  readonly #store: LogStore
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #throttle: ReplicationThrottle
  readonly #moving = new Map<Partition, PartitionLog>()
  readonly #moved: (partition: Partition) => void
  /** The directory ids that were requested for replicas before these existed. */
  readonly #preferred = new Map<string, string>()
  #stopped = false

  /** `moved` is called when a replica is in another directory. */
  constructor(
    store: LogStore,
    clock: Clock,
    logger: Logger,
    throttle: ReplicationThrottle,
    moved: (partition: Partition) => void,
  ) {
    this.#store = store
    this.#clock = clock
    this.#logger = logger
    this.#throttle = throttle
    this.#moved = moved
  }

  stop(): void {
    this.#stopped = true
  }

  /** Starts a move, or cancels it if the directory is the current one. Returns an error code. */
  start(partition: Partition, current: PartitionLog, directory: LogDirectoryState): number {
    const future = this.#store.futureLog(partition.topic, partition.index)
    if (future !== undefined && future.directory !== directory.path) {
      this.#moving.delete(partition)
      this.#store.deleteLog(partition.topic, partition.index, true)
    }
    if (current.directory === directory.path) return 0
    if (this.#store.directories.some((candidate) => candidate.isOffline))
      return code.KAFKA_STORAGE_ERROR
    const created = this.#store.createLog(partition.topic, partition.index, {
      topicId: partition.topicId,
      config: current.config,
      directoryId: directory.directoryId,
      future: true,
    })
    if (created instanceof Rejection) return created.errorCode
    this.#begin(partition, current, created)
    return 0
  }

  /** Sets the directory for a replica that does not exist yet. */
  prefer(topic: string, index: number, directory: LogDirectoryState): void {
    this.#preferred.set(`${topic}-${index}`, directory.directoryId)
  }

  /** Returns and removes the directory that was requested for a new replica. */
  takePreferred(topic: string, index: number): string | undefined {
    const key = `${topic}-${index}`
    const directoryId = this.#preferred.get(key)
    this.#preferred.delete(key)
    return directoryId
  }

  /** Continues a move that was interrupted by a restart. */
  resume(partition: Partition): void {
    const future = this.#store.futureLog(partition.topic, partition.index)
    if (future !== undefined && partition.log !== undefined)
      this.#begin(partition, partition.log, future)
  }

  #begin(partition: Partition, current: PartitionLog, future: PartitionLog): void {
    if (this.#moving.get(partition) === future) return
    this.#moving.set(partition, future)
    // The configuration may have changed since the future log was loaded.
    future.updateConfig(current.config)
    this.#logger.info('moving a replica to another directory', {
      partition: partition.name,
      from: current.directory,
      to: future.directory,
    })
    this.#clock.after(0, () => this.#step(partition, future))
  }

  /** Copies the next slice. `isDurable`: all records except the newest ones were flushed. */
  #step(partition: Partition, future: PartitionLog, isDurable = false): void {
    const { log } = partition
    const copy = (): void => this.#copy(partition, future, isDurable)
    if (log === undefined || this.#throttle.isExceeded()) copy()
    else warmUp(log, future.logEndOffset, copy)
  }

  #copy(partition: Partition, future: PartitionLog, isDurable: boolean): void {
    if (this.#stopped || this.#moving.get(partition) !== future) return
    const current = partition.log
    if (current === undefined || current.isOffline || future.isOffline) {
      this.#moving.delete(partition)
      return
    }
    const hasCopied = !this.#throttle.isExceeded() && this.#copySlice(partition, current, future)
    if (!hasCopied || future.logEndOffset < current.logEndOffset) {
      future.whenWritten(() =>
        this.#clock.after(hasCopied ? 0 : RETRY_MS, () => this.#step(partition, future, isDurable)),
      )
      return
    }
    // The old log will be deleted, so the future log must be durable first. Most of it is flushed
    // in the background, and the last records directly before the replacement.
    if (!isDurable) {
      future.whenFlushed(future.logEndOffset, (durable) => {
        if (durable) this.#step(partition, future, true)
        else this.#clock.after(RETRY_MS, () => this.#step(partition, future))
      })
      return
    }
    // Writes that wait for a flush of the old log would fail with it.
    if (partition.leader.awaitsFlush) {
      current.whenFlushed(current.logEndOffset, (durable) =>
        this.#clock.after(durable ? 0 : RETRY_MS, () => this.#step(partition, future, true)),
      )
      return
    }
    this.#finish(partition, current, future)
  }

  /**
   * Copies uncommitted records too: the high watermark of a busy partition with other replicas
   * never reaches its end. False after an error.
   */
  #copySlice(partition: Partition, current: PartitionLog, future: PartitionLog): boolean {
    if (!isPrefix(future, current)) future.truncateTo(future.highWatermark)
    if (!isPrefix(future, current) && !restart(future, current)) return false
    const read = current.read(future.logEndOffset, SLICE_BYTES, TO_THE_END)
    if (!('records' in read)) return false
    const records = read.records.bytes()
    if (records.byteLength > 0) {
      // After DeleteRecords a log may start within a batch.
      const baseOffset = batchHeader.baseOffset(records, 0)
      if (baseOffset < future.logEndOffset && baseOffset < current.logStartOffset)
        future.truncateFullyAndStartAt(baseOffset)
      const { errorCode } = future.appendAsFollower(
        records,
        partition.leaderEpoch,
        this.#clock.nowMs(),
      )
      if (errorCode !== 0) {
        this.#logger.warn('cannot fill a future log', { partition: partition.name, errorCode })
        return false
      }
      this.#throttle.record(records.byteLength)
    }
    future.updateHighWatermark(Math.min(current.highWatermark, future.logEndOffset))
    return records.byteLength > 0 || future.logEndOffset === current.logEndOffset
  }

  #finish(partition: Partition, current: PartitionLog, future: PartitionLog): void {
    this.#moving.delete(partition)
    if (partition.isLeader && future.latestEpoch < partition.leaderEpoch)
      future.assignEpochStartOffset(partition.leaderEpoch, future.logEndOffset)
    future.maybeIncrementLogStartOffset(current.logStartOffset, 'leader offset increment')
    if (!this.#store.replaceCurrentWithFuture(partition.topic, partition.index)) {
      // The last move of this replica may still be renaming folders.
      if (!future.isOffline) this.#clock.after(RETRY_MS, () => this.resume(partition))
      return
    }
    partition.log = this.#store.log(partition.topic, partition.index)
    this.#logger.info('moved a replica to another directory', {
      partition: partition.name,
      directory: partition.log?.directory,
    })
    this.#moved(partition)
    partition.disturb()
    future.whenWritten(() => {
      if (this.#stopped || this.#store.log(partition.topic, partition.index) !== current) return
      // The old directory has failed first. The controller must learn that the replica is offline.
      partition.log = current
      this.#moved(partition)
    })
  }
}

/** Has a thread read a slice into the page cache. Calls back at once if it is there. */
function warmUp(log: PartitionLog, offset: number, done: () => void): void {
  const start = log.warmUp(offset)
  if (start !== undefined) return start.whenDone(() => warmUp(log, offset, done))
  const read = log.read(offset, SLICE_BYTES, TO_THE_END)
  if (!('records' in read) || read.records.hot) return done()
  read.records.readCold(Buffer.allocUnsafe(read.records.sizeBytes), 0, done)
}

/** Lets the future log begin where the current one begins on its disk. False if a disk fails. */
function restart(future: PartitionLog, current: PartitionLog): boolean {
  const state = current.tier.startState()
  return state !== undefined && future.tier.restart(state) === undefined
}

/**
 * False if the current log has deleted records that were not copied yet, or has truncated records
 * that were.
 */
function isPrefix({ logEndOffset, latestEpoch }: PartitionLog, current: PartitionLog): boolean {
  if (logEndOffset < current.localLogStartOffset || logEndOffset > current.logEndOffset)
    return false
  return latestEpoch < 0 || divergingEpoch(current, logEndOffset, latestEpoch) === undefined
}
