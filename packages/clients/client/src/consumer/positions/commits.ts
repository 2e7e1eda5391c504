import type { Clock, Timer, Wakeup } from '@samsa/ports'
import { messageOf } from '@samsa/stdx'
import { Deadline } from '../../deadline.ts'
import type { GroupOffsets } from '../../group/group-offsets.ts'
import { copyOffset, requireOffsets } from '../../required-offsets.ts'
import { mayPass } from '../../retry.ts'
import type { OperationOptions } from '../../retry.ts'
import { partitionKey } from '../../topic-partition.ts'
import { RebalanceInProgressError } from '../consumer-errors.ts'
import type { TopicPartitionOffset } from '../offset-and-metadata.ts'
import type { CurrentRun } from '../running-records.ts'
import { CommitQueue } from './commit-queue.ts'
import type { SubscriptionState } from './subscription-state.ts'

export interface CommitSettings {
  readonly isAutomatic: boolean
  readonly intervalMs: number
  /** `default.api.timeout.ms` */
  readonly timeoutMs: number
  /** The backoff after this number of consecutive failures, counted from 0. */
  backoffMs(failures: number): number
}

/** Calls of `commitAsync` that are sent as one commit. */
interface MergedCommit {
  readonly offsets: Map<string, TopicPartitionOffset>
  readonly callbacks: ((error: unknown) => void)[]
}

/** What a last commit gets when the caller's time is over, or its signal is aborted. */
export const LAST_COMMIT_MS = 1000
/** From this length of the queue on, a `commitAsync` joins the one before it. */
const MERGE_LENGTH = 100

export type CommitCallback = (error: unknown, offsets: readonly TopicPartitionOffset[]) => void

/** Counts of commits, for `metrics()`. */
export interface CommitMeters {
  commits: number
  failures: number
  latencyMs: number
  latencyMaxMs: number
}

/**
 * The commits of Kafka's ConsumerCoordinator. They run one after another, so that an earlier commit
 * cannot overwrite a later one.
 */
export class Commits {
  readonly #offsets: GroupOffsets
  readonly #subscription: SubscriptionState
  readonly #currentRun: CurrentRun
  readonly #settings: CommitSettings
  readonly #clock: Clock
  readonly #wakeup: Wakeup
  readonly #committed: (offsets: readonly TopicPartitionOffset[]) => void
  readonly #warn: (message: string) => void
  readonly #queue = new CommitQueue()
  /** The last commit of the queue, if it is of `commitAsync` and has not begun. */
  #mergeable: MergedCommit | undefined
  /** While the consumer releases its partitions: also limits the commits of its listener. */
  releaseDeadline: Deadline | undefined
  #timer: Timer | undefined
  #isDue = false
  #isBusy = false
  /** Of auto commit, since a commit last succeeded. */
  #failures = 0
  #retryAtMs = 0
  readonly meters: CommitMeters = { commits: 0, failures: 0, latencyMs: 0, latencyMaxMs: 0 }

  constructor(
    offsets: GroupOffsets,
    subscription: SubscriptionState,
    currentRun: CurrentRun,
    settings: CommitSettings,
    clock: Clock,
    wakeup: Wakeup,
    report: {
      committed(offsets: readonly TopicPartitionOffset[]): void
      warn(message: string): void
    },
  ) {
    this.#offsets = offsets
    this.#subscription = subscription
    this.#currentRun = currentRun
    this.#settings = settings
    this.#clock = clock
    this.#wakeup = wakeup
    this.#committed = (all) => report.committed(all)
    this.#warn = (message) => report.warn(message)
  }

  /**
   * The offsets that are committed if the caller does not specify any: those after the processed
   * records, during a run those of the handled records. A run also commits the positions of
   * partitions without records so far, or their next owner would start at the end and skip what is
   * written meanwhile.
   */
  committable(): TopicPartitionOffset[] {
    const { records } = this.#currentRun
    const all = records?.committable() ?? []
    for (const state of this.#subscription.assigned.values()) {
      const { topic, partition, position, positionEpoch, polledOffset } = state
      const isOfRun = records !== undefined && (state.hasReturned || records.isInterrupted)
      const hasNothingToCommit = !state.hasPosition || position < 0 || isOfRun
      if (hasNothingToCommit) continue
      if (polledOffset >= 0) all.push({ topic, partition, offset: polledOffset })
      else
        all.push({
          topic,
          partition,
          offset: position,
          ...(positionEpoch >= 0 ? { leaderEpoch: positionEpoch } : {}),
        })
    }
    return all
  }

  /**
   * Counts the records that the program commits as processed, by default all that it has. Returns
   * the offsets to commit.
   */
  finish(offsets: readonly TopicPartitionOffset[] | undefined): readonly TopicPartitionOffset[] {
    if (offsets !== undefined) {
      requireOffsets('A commit', offsets, 'offset')
      const current = this.withoutReplaced(offsets).map(copyOffset)
      for (const { topic, partition, offset } of current)
        this.#subscription.state(topic, partition)?.finishBefore(offset)
      return current
    }
    // A rebalance listener also commits when the consumer closes after an error.
    for (const state of this.#subscription.assigned.values()) if (!state.isRevoking) state.finish()
    return this.committable()
  }

  /** The offsets of a deleted topic would skip records of its successor. */
  withoutReplaced(offsets: readonly TopicPartitionOffset[]): TopicPartitionOffset[] {
    return offsets.filter(({ topic, partition, offset }) => {
      const state = this.#subscription.state(topic, partition)
      return state?.isReplaced !== true || offset <= (state.hasPosition ? state.position : 0)
    })
  }

  async sync(offsets: readonly TopicPartitionOffset[], options: OperationOptions): Promise<void> {
    await this.#enqueue(options, (deadline) => this.#offsets.commit(offsets, deadline.rest))
    this.#done(offsets)
  }

  /** Commits in the background, without retries. The callback receives the outcome. */
  async(offsets: readonly TopicPartitionOffset[], callback?: CommitCallback): void {
    const earlier = this.#queue.length >= MERGE_LENGTH ? this.#mergeable : undefined
    const commit: MergedCommit = earlier ?? { offsets: new Map(), callbacks: [] }
    for (const offset of offsets)
      commit.offsets.set(partitionKey(offset.topic, offset.partition), offset)
    if (callback !== undefined) commit.callbacks.push((error) => callback(error, offsets))
    if (earlier !== undefined) return
    void this.#sendMerged(commit)
    if (this.#queue.length > 1) this.#mergeable = commit
  }

  async #sendMerged(commit: MergedCommit): Promise<void> {
    const seal = (): TopicPartitionOffset[] => {
      if (this.#mergeable === commit) this.#mergeable = undefined
      return [...commit.offsets.values()]
    }
    const error = await this.#once(seal).catch(unwrapped)
    const offsets = seal()
    if (error === undefined) this.#done(offsets)
    else if (commit.callbacks.length === 0)
      this.#warn(`Commit of ${offsets.length} offsets failed: ${messageOf(error)}`)
    for (const callback of commit.callbacks) callback(error)
  }

  #once(offsets: () => readonly TopicPartitionOffset[]): Promise<void> {
    return this.#enqueue({}, (deadline) =>
      deadline.race('commit of offsets', this.#offsets.commitOnce(offsets())),
    )
  }

  #enqueue(
    options: OperationOptions,
    commit: (deadline: Deadline) => Promise<void>,
  ): Promise<void> {
    const limits = { ...this.releaseDeadline?.rest, ...options }
    const { timeoutMs = this.#settings.timeoutMs, signal } = limits
    const deadline = new Deadline(this.#clock, { timeoutMs, signal })
    this.#mergeable = undefined
    return this.#queue.run(deadline, () => this.#measured(() => commit(deadline)))
  }

  /** Starts the timer of auto commit. */
  start(): void {
    if (!this.#settings.isAutomatic) return
    this.#timer?.cancel()
    this.#timer = this.#clock.after(this.#settings.intervalMs, () => {
      this.#isDue = true
      this.#wakeup.ring()
      this.start()
    })
  }

  stop(): void {
    this.#timer?.cancel()
    this.#timer = undefined
    this.releaseDeadline = undefined
    this.#isDue = false
  }

  /** Lets the next auto commit happen without waiting for the timer. */
  makeDue(): void {
    this.#isDue = this.#settings.isAutomatic
  }

  /**
   * Commits if auto commit is due. Called by a poll: all records that earlier polls returned have
   * been processed then.
   */
  automatic(): void {
    if (!this.#isDue || this.#isBusy) return
    if (this.#failures > 0 && this.#clock.monotonicMs() < this.#retryAtMs) return
    this.#isDue = false
    // Unchanged offsets too: `offsets.retention.minutes` may count from the last commit.
    const offsets = this.committable()
    if (offsets.length === 0) return
    this.#isBusy = true
    this.#once(() => offsets)
      .then(
        () => this.#done(offsets),
        (error: unknown) => {
          const reason = unwrapped(error)
          if (mayPass(reason))
            this.#retryAtMs = this.#clock.monotonicMs() + this.#settings.backoffMs(this.#failures++)
          // During a rebalance commits fail. Revoked partitions have already been committed.
          if (mayPass(reason) || reason instanceof RebalanceInProgressError) this.#isDue = true
          else this.#warn(`Auto commit failed: ${messageOf(reason)}`)
        },
      )
      .finally(() => {
        this.#isBusy = false
      })
  }

  /**
   * Commits before partitions are revoked and when the consumer closes, if auto commit is on. Never
   * rejects.
   */
  async beforeLeaving(timeoutMs: number): Promise<void> {
    if (!this.#settings.isAutomatic) return
    const offsets = this.committable().filter(
      ({ topic, partition, offset }) =>
        this.#subscription.state(topic, partition)?.committedOffset !== offset,
    )
    if (offsets.length === 0) return
    try {
      await this.sync(offsets, { timeoutMs })
    } catch (error) {
      this.#warn(
        `Auto commit before the revocation of partitions failed: ${messageOf(unwrapped(error))}`,
      )
    }
  }

  /** Resolves when all commits have finished, or at the deadline. */
  async settled(deadline: Deadline): Promise<void> {
    await deadline.allow(this.#queue.run(deadline, async () => undefined))
  }

  #done(offsets: readonly TopicPartitionOffset[]): void {
    this.#failures = 0
    for (const { topic, partition, offset } of offsets) {
      const state = this.#subscription.state(topic, partition)
      if (state !== undefined) state.committedOffset = offset
    }
    this.#committed(offsets)
  }

  async #measured(commit: () => Promise<void>): Promise<void> {
    const startedAtMs = this.#clock.monotonicMs()
    try {
      await commit()
      this.meters.commits++
    } catch (error) {
      this.meters.failures++
      throw error
    } finally {
      const latencyMs = this.#clock.monotonicMs() - startedAtMs
      this.meters.latencyMs += latencyMs
      this.meters.latencyMaxMs = Math.max(this.meters.latencyMaxMs, latencyMs)
    }
  }
}

/** A PermanentError only wraps the error for the caller. */
function unwrapped(error: unknown): unknown {
  return error instanceof Error && 'reason' in error && error.reason instanceof Error
    ? error.reason
    : error
}
