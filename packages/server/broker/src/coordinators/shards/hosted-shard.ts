import type { AppendOptions } from '@samsa/log'
import { ProtocolError } from '@samsa/protocol'
import type { BatchOptions } from '@samsa/protocol'
import { throttledLogger } from '@samsa/ports'
import type { Clock, Logger, Timer } from '@samsa/ports'
import type { AppendEffect, CoordinatorEffect } from '@samsa/coordinator'
import type { ReplyTurn } from '@samsa/wire'
import { code } from '../../base/error-codes.ts'
import { endMarkerBatch } from './end-marker.ts'
import type { EndMarker } from './end-marker.ts'
import type { Partition } from '../../replicas/partitions/partition.ts'
import { toCoordinatorError } from './coordinator-error.ts'
import type { CoordinatorShard, RecordFormat } from './coordinator-shard.ts'
import { LoadTurns } from './load-turns.ts'
import { RecordBatches } from './record-batches.ts'
import { ShardLoader } from './shard-loader.ts'
import { ShardTimers } from './shard-timers.ts'

export interface HostedShardOptions<Record, Outside, Shard> {
  readonly clock: Clock
  readonly logger: Logger
  readonly turn: ReplyTurn
  readonly shard: Shard
  readonly format: RecordFormat<Record>
  /** The options of all batches. */
  readonly batches: Pick<BatchOptions, 'compression' | 'baseSequence'>
  /** How long a reply waits for other replicas; without a limit if absent. */
  readonly commitTimeoutMs?: number
  /** The name of the shard's objects in log lines, for example `groups`, and their number. */
  readonly subject: string
  readonly count: () => number
  /**
   * Carries out an effect that needs other parts of the broker. `perform` carries out the resulting
   * effects; it returns an error code if the shard was unloaded.
   */
  readonly outside: (
    request: Outside,
    perform: (next: (nowMs: number) => readonly CoordinatorEffect<Record, Outside>[]) => number,
  ) => void
  /** Called after loading, with its duration. */
  readonly loaded?: (durationMs: number) => void
}

export type ShardState = 'loading' | 'active' | 'failed' | 'closed'

/**
 * Runs a shard of a coordinator on the partition that contains its log (Kafka's
 * CoordinatorRuntime): loads it, writes its records, runs its timers, and delays its replies until
 * the records before them are committed.
 */
export class HostedShard<Record, Outside, Shard extends CoordinatorShard<Record, Outside>> {
  readonly partition: Partition
  leaderEpoch: number
  readonly #options: HostedShardOptions<Record, Outside, Shard>
  readonly #shard: Shard
  readonly #timers: ShardTimers
  readonly #batches: RecordBatches<Record>
  /** Each request of a client may fail in the same way. */
  readonly #writeLogger: Logger
  #state: ShardState = 'loading'
  #loader: ShardLoader<Record> | undefined
  /** The end of the log after the last record of this shard. */
  #writtenOffset = 0
  /** The error code if written records were lost or this broker no longer leads; otherwise 0. */
  #loss = 0

  constructor(partition: Partition, options: HostedShardOptions<Record, Outside, Shard>) {
    this.partition = partition
    this.leaderEpoch = partition.leaderEpoch
    this.#options = options
    this.#shard = options.shard
    this.#writeLogger = throttledLogger(options.logger, options.clock)
    this.#batches = new RecordBatches(options.format, options.batches)
    this.#timers = new ShardTimers(options.clock, (key) =>
      options.turn.run(() => this.#put((shard, nowMs) => shard.wake(nowMs, key))),
    )
  }

  get state(): ShardState {
    return this.#state
  }

  /** For metrics. */
  get shard(): Shard {
    return this.#shard
  }

  /** Loads the log. Until this is complete, requests get COORDINATOR_LOAD_IN_PROGRESS. */
  load(turns = new LoadTurns()): void {
    const { clock, logger, turn, format, subject, count } = this.#options
    const startedMs = clock.monotonicMs()
    const loader = new ShardLoader(
      this.#shard,
      format,
      () => this.partition.log,
      clock,
      turns,
      (problem) => {
        this.#loader = undefined
        const partition = this.partition.name
        if (problem !== undefined) {
          this.#state = 'failed'
          logger.error(`cannot load ${subject}`, { partition, problem })
          return
        }
        const ms = Math.round(clock.monotonicMs() - startedMs)
        const records = loader.recordCount
        if (records > 0)
          logger.info(`loaded ${subject}`, { partition, [subject]: count(), records, ms })
        this.#options.loaded?.(ms)
        turn.run(() => this.#activateWhenCommitted())
      },
    )
    this.#loader = loader
    loader.start()
  }

  /**
   * The end of the loaded log may not be committed, and a later leader could still decide
   * otherwise. So the shard acts on it, for example with transaction markers, only when it is.
   */
  #activateWhenCommitted(): void {
    this.#writtenOffset = this.partition.log?.logEndOffset ?? 0
    this.#whenCommitted(this.#writtenOffset, (error) => {
      if (this.#state !== 'loading') return
      this.#state = error === 0 ? 'active' : 'failed'
      this.ask((shard, nowMs) => shard.loaded(nowMs))
    })
  }

  /**
   * Stops the shard because another broker leads or the node stops. All waiting requests get an
   * error.
   */
  unload(): void {
    const wasActive = this.#state === 'active'
    this.#state = 'closed'
    this.#loader?.cancel()
    this.#timers.cancelAll()
    if (!wasActive) return
    // The next leader may still commit the written records. Requests that wait for them get
    // NOT_COORDINATOR and are repeated there.
    this.partition.leader.dismiss(this, code.NOT_LEADER_OR_FOLLOWER)
    this.#loss ||= code.NOT_LEADER_OR_FOLLOWER
    for (const effect of this.#shard.unloaded(this.#options.clock.nowMs()))
      if (effect.do === 'reply') effect.send()
  }

  /**
   * Passes a request to the shard and carries out the effects. Returns 0, or an error code if the
   * shard is not active.
   */
  ask(
    shardCall: (shard: Shard, nowMs: number) => readonly CoordinatorEffect<Record, Outside>[],
  ): number {
    this.#timers.fireDue()
    return this.#put(shardCall)
  }

  #put(
    shardCall: (shard: Shard, nowMs: number) => readonly CoordinatorEffect<Record, Outside>[],
  ): number {
    const error = this.#rejection()
    if (error === 0)
      this.#perform(shardCall(this.#shard, this.#options.clock.nowMs()), this.#writtenOffset)
    return error
  }

  /**
   * Writes the marker that ends a producer's transaction in this log, and applies it to the shard.
   * Calls `done` when it is committed.
   */
  endTransaction(marker: EndMarker, done: (errorCode: number) => void): void {
    const { transactionVersion } = marker
    const nowMs = this.#options.clock.nowMs()
    const options = {
      origin: 'coordinator',
      leaderEpoch: this.leaderEpoch,
      nowMs,
      transactionVersion,
    } as const
    const error = this.#rejection() || this.#writeBatch(endMarkerBatch(marker, nowMs), options)
    if (error !== 0) {
      done(error)
      return
    }
    this.#shard.endTransaction?.(marker.producerId, marker.commit)
    this.#whenCommitted(this.#writtenOffset, done)
  }

  #rejection(): number {
    if (this.#state === 'loading') return code.COORDINATOR_LOAD_IN_PROGRESS
    return this.#state === 'active' && this.#loss === 0 ? 0 : code.NOT_COORDINATOR
  }

  /**
   * Carries out effects that depend on the records below `endOffset`. Replies wait until those
   * records, and all that earlier effects append, are committed.
   */
  #perform(effects: readonly CoordinatorEffect<Record, Outside>[], endOffset: number): void {
    let restsOn = endOffset
    for (const effect of effects) {
      if (effect.do === 'reply') {
        this.#whenCommittedInTime(restsOn, (error) =>
          error === 0 ? effect.send() : effect.reject(toCoordinatorError(error)),
        )
      } else if (effect.do === 'append') {
        restsOn = this.#append(effect, restsOn)
      } else if (effect.do === 'outside')
        this.#options.outside(effect.request, (next) => this.ask((_shard, nowMs) => next(nowMs)))
      else if (effect.afterMs === undefined) this.#timers.cancel(effect.key)
      else if (this.#state === 'active') this.#timers.set(effect.key, effect.afterMs)
    }
  }

  /** Appends records. Returns the end offset on which the following effects depend. */
  #append(effect: AppendEffect<Record, Outside>, restsOn: number): number {
    const nowMs = this.#options.clock.nowMs()
    // After a loss nothing more is written, because the shard's state contains records that the log
    // does not have.
    const error = this.#loss === 0 ? this.#write(effect, nowMs) : this.#loss
    if (error !== 0) {
      this.#perform(effect.done(nowMs, toCoordinatorError(error)), restsOn)
      return restsOn
    }
    const endOffset = this.#writtenOffset
    const { clock } = this.#options
    const { overdue, timeoutMs } = effect
    const limit =
      overdue &&
      this.#limit(
        endOffset,
        (late) => this.#perform(overdue(clock.nowMs(), toCoordinatorError(late)), 0),
        timeoutMs,
      )
    this.#whenCommitted(endOffset, (later) => {
      limit?.cancel()
      this.#perform(effect.done(clock.nowMs(), toCoordinatorError(later)), endOffset)
    })
    return endOffset
  }

  #write(effect: AppendEffect<Record, Outside>, nowMs: number): number {
    const { isSplittable, producer } = effect
    const maxBytes = this.partition.log?.config.maxMessageBytes ?? 0
    const options: AppendOptions = {
      origin: 'coordinator',
      leaderEpoch: this.leaderEpoch,
      nowMs,
      ...(producer?.verificationGuard === undefined
        ? {}
        : { verificationGuard: producer.verificationGuard }),
    }
    try {
      for (const { bytes, records } of this.#batches.of(effect.records, {
        nowMs,
        maxBytes,
        isSplittable,
        producer,
      })) {
        const error = this.#writeBatch(bytes, options)
        if (error !== 0) return error
        if (!effect.isApplied) continue
        const baseOffset = this.#writtenOffset - records.length
        records.forEach((record, index) =>
          this.#shard.apply(record, baseOffset + index, producer?.producerId ?? -1),
        )
      }
      return 0
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error
      // A string from a client is too long for a record. This must not stop the node, since a timer
      // may have caused the write.
      this.#writeLogger.warn(`cannot write records of ${this.#options.subject}`, {
        partition: this.partition.name,
        error: error.message,
      })
      return code.UNKNOWN_SERVER_ERROR
    }
  }

  #writeBatch(bytes: Uint8Array, options: AppendOptions): number {
    const { leader, name } = this.partition
    const outcome = leader.append(bytes, options)
    if ('baseOffset' in outcome) {
      this.#writtenOffset = outcome.lastOffset + 1
      return 0
    }
    this.#writeLogger.warn(`cannot write records of ${this.#options.subject}`, {
      partition: name,
      error: outcome.reason,
    })
    return outcome.errorCode
  }

  /**
   * Calls `run` when all records below `endOffset` are committed, or with an error code if they are
   * lost.
   */
  #whenCommitted(endOffset: number, run: (errorCode: number) => void): void {
    if (this.#loss !== 0) {
      run(this.#loss)
      return
    }
    const settled = (error: number): void => {
      if (error !== 0 && this.#loss === 0) this.#lose(error)
      run(error)
    }
    this.partition.leader.whenCommitted(endOffset, settled, this)
  }

  /** The same, but with REQUEST_TIMED_OUT if other replicas take too long. */
  #whenCommittedInTime(endOffset: number, run: (errorCode: number) => void): void {
    let waiting: typeof run | undefined = run
    const finish = (errorCode: number): void => {
      const first = waiting
      waiting = undefined
      limit?.cancel()
      first?.(errorCode)
    }
    const limit = this.#limit(endOffset, finish)
    this.#whenCommitted(endOffset, finish)
  }

  /** Sets a timer if the records below `endOffset` wait for other replicas. */
  #limit(
    endOffset: number,
    expire: (errorCode: number) => void,
    timeoutMs = this.#options.commitTimeoutMs,
  ): Timer | undefined {
    if (
      timeoutMs === undefined ||
      !this.partition.isReplicated ||
      this.partition.leader.isCommitted(endOffset)
    )
      return undefined
    const { clock, turn } = this.#options
    return clock.after(timeoutMs, () => turn.run(() => expire(code.REQUEST_TIMED_OUT)))
  }

  /**
   * Written records were lost, although the shard has applied them. From now on all requests get an
   * error.
   */
  #lose(error: number): void {
    this.#loss = error
    const { subject, logger } = this.#options
    if (error === code.KAFKA_STORAGE_ERROR)
      logger.error(`cannot flush records of ${subject}`, { partition: this.partition.name })
  }
}
