import { backoffMs, sleep, Wakeup } from '@samsa/ports'
import type { Cluster } from '../cluster.ts'
import { Deadline } from '../deadline.ts'
import type { Limits } from '../deadline.ts'
import { GroupCoordinator } from '../group/group-coordinator.ts'
import { GroupMembership } from '../group/group-membership.ts'
import type { GroupMember, GroupMembershipOperation } from '../group/group-member.ts'
import { GroupOffsets } from '../group/group-offsets.ts'
import { Commits, LAST_COMMIT_MS } from './positions/commits.ts'
import {
  CommitFailedError,
  ConsumerStateError,
  RebalanceInProgressError,
} from './consumer-errors.ts'
import type { ConsumerValues } from './consumer-config.ts'
import { buildStatus } from './consumer-status.ts'
import type { Warn } from './consumer-warnings.ts'
import { DeserializerGate } from './records/deserializer-gate.ts'
import { FetchMeters } from './fetch/fetch-meters.ts'
import { Fetcher } from './fetch/fetcher.ts'
import type { TakenRecords } from './fetch/fetch-buffer.ts'
import type { FetchSettings } from './fetch/fetcher.ts'
import type { TopicPartitionOffset } from './offset-and-metadata.ts'
import { Ownership } from './ownership.ts'
import type { PartitionState } from './positions/partition-state.ts'
import { Positions } from './positions/positions.ts'
import { CurrentRun } from './running-records.ts'
import { StallWatch } from './stall-watch.ts'
import { SubscriptionState } from './positions/subscription-state.ts'
import { TopicWatch } from './topic-watch.ts'

export interface EngineOptions {
  readonly isAutoCommit: boolean
  readonly warn: Warn
  /** Called after every commit that succeeded. */
  readonly committed: (offsets: readonly TopicPartitionOffset[]) => void
}

export interface CollectOptions {
  readonly limit: number
  readonly maxPartitions: number
  readonly advance: boolean
  readonly timeoutMs: number
  readonly signal: AbortSignal | undefined
  /** Returns whether the caller no longer needs records. The wait then ends without any. */
  readonly isOver?: () => boolean
}

/**
 * An iteration that has taken records from the fetcher and not returned all of them to the caller.
 */
export interface Reader {
  leave(): void
}

const LONGEST_WAIT_MS = 60_000
/**
 * While there are buffered records, a loop never waits, and timers and sockets do not run. After
 * this time the engine yields to them, so that heartbeats continue.
 */
const TURN_MS = 4
/**
 * Reading the clock costs more than a fast record does. While records take less than
 * `FAST_RECORD_MS`, it is read once for up to this many.
 */
const MAX_STRIDE = 32
const FAST_RECORD_MS = 0.01

/**
 * Kafka's ClassicKafkaConsumer: creates the components of a consumer and drives them with each
 * poll: process rebalances, find positions, commit, fetch, return records. Each part receives its
 * dependencies in its constructor; `close` closes all of them.
 */
export class ConsumerEngine {
  readonly cluster: Cluster
  readonly settings: ConsumerValues
  readonly warn: Warn
  readonly subscription = new SubscriptionState()
  readonly currentRun = new CurrentRun()
  readonly wakeup: Wakeup
  readonly meters = new FetchMeters()
  readonly fetcher: Fetcher
  readonly positions: Positions
  readonly offsets: GroupOffsets | undefined
  readonly commits: Commits | undefined
  readonly ownership: Ownership
  readonly watch: TopicWatch
  readonly #membership: GroupMembership | undefined
  readonly #stalls: StallWatch
  readonly #ignoreMetadata: () => void
  /** The current poll. */
  #active: Promise<unknown> | undefined
  /** The iteration that was used last. */
  #reader: Reader | undefined
  #isClosing = false
  #unsubscribes = 0
  readonly startedAtMs: number
  #lastPollAtMs = -1
  /** When timers and sockets could run last. */
  #turnAtMs: number
  /**
   * The records between two readings of the clock: how many, how many of them are left, and when
   * the first began.
   */
  readonly #stride = { length: 1, left: 1, startMs: 0 }
  /** When records were returned last, on the monotonic clock. */
  #idleSinceMs: number

  constructor(
    cluster: Cluster,
    settings: ConsumerValues,
    { isAutoCommit, warn, committed }: EngineOptions,
  ) {
    const { clock } = cluster.world
    this.cluster = cluster
    this.settings = settings
    this.warn = warn
    this.startedAtMs = clock.monotonicMs()
    this.#idleSinceMs = this.startedAtMs
    this.#turnAtMs = this.startedAtMs
    const { subscription, currentRun } = this
    const wakeup = new Wakeup(clock)
    this.wakeup = wakeup
    const prepares =
      (settings.keyDeserializer?.prepare ?? settings.valueDeserializer?.prepare) !== undefined
    const gate = prepares ? new DeserializerGate(settings, clock, wakeup, warn) : undefined
    this.fetcher = new Fetcher(
      cluster,
      subscription,
      { ...fetchSettings(settings, warn), gate },
      wakeup,
      this.meters,
    )
    const { groupId } = settings
    if (groupId !== undefined) {
      const coordinator = new GroupCoordinator(cluster, groupId)
      this.#membership = new GroupMembership(cluster, coordinator, settings)
      this.offsets = new GroupOffsets(
        cluster,
        coordinator,
        this.#membership,
        ({ topic, partition }) => subscription.state(topic, partition)?.isDeleted === true,
      )
      const commitSettings = {
        isAutomatic: isAutoCommit,
        intervalMs: settings.autoCommitIntervalMs,
        timeoutMs: settings.defaultApiTimeoutMs,
        backoffMs: (failures: number) =>
          backoffMs(failures, cluster.world.random, cluster.retryBackoff),
      }
      this.commits = new Commits(
        this.offsets,
        subscription,
        currentRun,
        commitSettings,
        clock,
        wakeup,
        { committed, warn },
      )
    }
    const positionSettings = {
      resetStrategy: settings.autoOffsetReset,
      readCommitted: isReadCommitted(settings),
      commitSoon: () => this.commits?.makeDue(),
      hasCommitted: () => (this.commits?.meters.commits ?? 0) > 0,
      warn,
    }
    this.positions = new Positions(cluster, subscription, positionSettings, wakeup, this.offsets)
    const commitTimeoutMs = Math.min(settings.maxPollIntervalMs, settings.defaultApiTimeoutMs)
    this.ownership = new Ownership(
      subscription,
      currentRun,
      this.commits,
      commitTimeoutMs,
      clock,
      wakeup,
      warn,
    )
    const topicSettings = {
      maxAgeMs: settings.metadataMaxAgeMs,
      autoCreate: settings.allowAutoCreateTopics,
      excludeInternal: settings.excludeInternalTopics,
      refreshed: () => this.positions.noteCounts(subscription.topics),
    }
    this.watch = new TopicWatch(cluster, subscription, topicSettings, wakeup, this.#membership)
    this.#stalls = new StallWatch(clock, () => buildStatus(this).waitsFor, warn)
    this.#ignoreMetadata = cluster.onMetadata((response) => {
      this.watch.noteMetadata(response)
      const replaced = this.positions.followTopics(response)
      for (const state of replaced) this.sought(state)
      // The new topic may have more partitions, or fewer.
      if (replaced.length > 0) this.member?.topicsChanged()
    })
  }

  get member(): GroupMember | undefined {
    return this.#membership?.member
  }

  get isClosing(): boolean {
    return this.#isClosing
  }

  /** On the monotonic clock; -1 before the first poll. */
  get lastPollAtMs(): number {
    return this.#lastPollAtMs
  }

  get idleMs(): number {
    return this.nowMs - this.#idleSinceMs
  }

  get nowMs(): number {
    return this.cluster.world.clock.monotonicMs()
  }

  /** The subscription has changed: joins the group, or sends it the new subscription. */
  subscribed(): void {
    if (this.#membership === undefined) {
      throw new ConsumerStateError(
        'To use the group management or offset commit APIs, you must provide a valid group.id in the consumer configuration.',
      )
    }
    this.watch.start()
    this.commits?.start()
    this.#membership.subscribed(this.ownership)
    this.wakeup.ring()
  }

  /** An `unsubscribe` that is under way would erase a new subscription. */
  mustTakeSubscription(): void {
    this.mustBeOpen()
    if (this.#unsubscribes > 0)
      throw new ConsumerStateError(
        'unsubscribe() has not finished, and cannot while a handler runs. subscribe() alone replaces the subscription',
      )
  }

  /** A loop that is stopped by abort() and close() ends alike, whether or not it was in a poll. */
  mustBeOpen(signal?: AbortSignal): void {
    if (!this.#isClosing) return
    signal?.throwIfAborted()
    throw new ConsumerStateError('This consumer has already been closed.')
  }

  /**
   * Allows one poll or iteration at a time. If the caller changes to another iteration, the
   * previous one returns its remaining records, which are then fetched again.
   */
  async exclusively<T>(reader: Reader | undefined, work: () => Promise<T>): Promise<T> {
    this.mustBeOpen()
    if (this.#active !== undefined)
      throw new ConsumerStateError(
        'The consumer is already being polled: use one poll or iteration at a time',
      )
    if (this.#reader !== reader) {
      this.#reader?.leave()
      this.#reader = reader
    }
    this.finishPoll()
    const active = work()
    this.#active = active
    try {
      return await active
    } catch (error) {
      // A caller that retries in a loop must not block timers and sockets.
      await this.turn()
      throw error
    } finally {
      this.#active = undefined
    }
  }

  /** The position was moved, so the records that were taken before do not count any more. */
  sought(state: PartitionState): void {
    state.seeks++
    this.currentRun.records?.sought(state)
    this.wakeup.ring()
  }

  /** Counts the records of the last `poll` as processed. */
  finishPoll(): void {
    for (const state of this.subscription.assigned.values()) state.polledOffset = -1
  }

  /** Whether timers and sockets must run before more records are returned. */
  get isTurnDue(): boolean {
    return this.nowMs - this.#turnAtMs > TURN_MS
  }

  /** Counts a record and returns `isTurnDue`. It is cheap enough for every record. */
  isTurnDueAfterRecord(): boolean {
    const stride = this.#stride
    if (--stride.left > 0) return false
    const { nowMs } = this
    const isFast = nowMs - stride.startMs < stride.length * FAST_RECORD_MS
    stride.left = stride.length = isFast ? Math.min(2 * stride.length, MAX_STRIDE) : 1
    stride.startMs = nowMs
    return nowMs - this.#turnAtMs > TURN_MS
  }

  /** See `Consumer.keepAlive`. */
  keepAlive(): Promise<void> | undefined {
    this.ownership.activity++
    const { member } = this
    if (member === undefined) return undefined
    return this.isTurnDueAfterRecord() || needsPoll(member)
      ? this.#checkMembership(member)
      : undefined
  }

  async #checkMembership(member: GroupMember): Promise<void> {
    await this.turn()
    await member.heartbeatIfDue()
    if (!needsPoll(member)) return
    throw member.isMember
      ? new RebalanceInProgressError(
          'The group is rebalancing. Commit the records that are processed, and poll.',
        )
      : new CommitFailedError(
          'The consumer is no longer a member of its group. Poll to join again.',
        )
  }

  /** Lets timers and sockets run. */
  async turn(): Promise<void> {
    await sleep(this.cluster.world.clock, 0)
    const catchingUp = this.member?.backup.catchUp()
    if (catchingUp !== undefined) {
      await catchingUp
      await this.member?.heartbeatIfDue()
    }
    this.#turnAtMs = this.nowMs
  }

  /**
   * Does the work of a poll besides fetching records: rebalances, positions and auto
   * commit. Returns undefined if it did not have to wait.
   */
  attend(): Promise<void> | undefined {
    this.wakeup.hasRung = false
    this.#lastPollAtMs = this.nowMs
    this.watch.check()
    const attention =
      this.watch.isReady || this.subscription.subscription.by !== 'regex'
        ? this.member?.attend()
        : undefined
    if (attention === undefined) {
      this.#proceed()
      return undefined
    }
    return attention.then(() => this.#proceed())
  }

  /**
   * Waits for records. Returns an empty list after the timeout, or if the consumer is closed
   * meanwhile.
   */
  async collect(options: CollectOptions): Promise<TakenRecords[]> {
    const { limit, maxPartitions, advance, timeoutMs, signal, isOver } = options
    const untilMs = this.nowMs + timeoutMs
    this.ownership.pollSignal = signal
    for (;;) {
      signal?.throwIfAborted()
      if (this.isTurnDue) await this.turn()
      const attention = this.attend()
      if (attention !== undefined) await attention
      if (this.#isClosing || isOver?.() === true) return []
      const taken = this.fetcher.take(limit, maxPartitions, advance)
      if (taken.length > 0) {
        this.#idleSinceMs = this.#lastPollAtMs
        this.#stalls.gotRecords(this.#lastPollAtMs)
        for (const fetched of taken) this.meters.records += fetched.count
        return taken
      }
      // `take` has moved the positions past markers and aborted records.
      if (isOver?.() === true) return []
      const leftMs = untilMs - this.nowMs
      if (leftMs <= 0) {
        // A caller that polls with a timeout of 0 in a loop must not block the sockets.
        await this.turn()
        return taken
      }
      this.#stalls.check()
      if (this.wakeup.hasRung) continue
      await this.wakeup.wait(Math.min(leftMs, this.#nextWakeMs()), signal)
      this.#turnAtMs = this.nowMs
      if (this.#isClosing) return []
    }
  }

  /** Ends the current poll, leaves the group and closes the fetch sessions. */
  async close(
    operation: GroupMembershipOperation,
    timeoutMs: number,
    signal?: AbortSignal,
  ): Promise<void> {
    const { clock } = this.cluster.world
    const whole = new Deadline(clock, { timeoutMs, signal })
    this.#isClosing = true
    this.wakeup.ring()
    // Without a limit, a listener that closes its consumer would wait for itself.
    await whole.allow(this.#active)
    // A run that still waits in a rebalance or an interruption has not begun to end.
    this.currentRun.records?.beginEnd()
    const restMs = Math.max(whole.rest.timeoutMs, Math.min(timeoutMs, LAST_COMMIT_MS))
    const deadline = new Deadline(clock, { timeoutMs: restMs, signal })
    await this.#release(operation, deadline)
    // Only after the last commit, since a handler may return as if it had finished.
    this.currentRun.records?.abandon()
    this.#ignoreMetadata()
    await deadline.allow(this.fetcher.close())
  }

  /** Releases all partitions, and leaves the group if there is one. */
  async unsubscribe({
    timeoutMs = this.settings.defaultApiTimeoutMs,
    signal,
  }: Limits): Promise<void> {
    const deadline = new Deadline(this.cluster.world.clock, { timeoutMs, signal })
    if (this.subscription.usesGroup || this.currentRun.records !== undefined) {
      this.#unsubscribes++
      await this.#release('default', deadline).finally(() => this.#unsubscribes--)
    } else {
      const commit = this.commits?.beforeLeaving(timeoutMs)
      this.watch.stop()
      this.subscription.clear()
      await deadline.allow(commit)
    }
    this.wakeup.ring()
  }

  /** Commits, calls the rebalance listener, leaves the group and clears the subscription. */
  async #release(operation: GroupMembershipOperation, deadline: Deadline): Promise<void> {
    this.watch.stop()
    const { member, commits } = this
    if (commits !== undefined) commits.releaseDeadline = deadline
    await commits?.beforeLeaving(deadline.rest.timeoutMs)
    const owned = this.ownership.owned()
    if (member === undefined || member.ownsPartitions) await this.ownership.revoke(owned)
    else await this.ownership.lose(owned)
    // The coordinator rejects the commits of a member that has left.
    await commits?.settled(deadline)
    if (member !== undefined) await this.#membership?.leave(operation, deadline)
    commits?.stop()
    this.subscription.clear()
  }

  #proceed(): void {
    this.positions.update()
    this.commits?.automatic()
  }

  #nextWakeMs(): number {
    // The member only knows that the caller is still polling when the wait ends.
    const longestMs = Math.min(LONGEST_WAIT_MS, this.settings.maxPollIntervalMs / 2)
    return Math.max(1, Math.min(longestMs, (this.member?.wakeAtMs() ?? Infinity) - this.nowMs))
  }
}

function needsPoll(member: GroupMember): boolean {
  return member.wantsAttention || member.isRebalancing
}

function isReadCommitted(settings: ConsumerValues): boolean {
  return settings.isolationLevel === 'read_committed'
}

function fetchSettings(settings: ConsumerValues, warn: Warn): FetchSettings {
  return {
    minBytes: settings.fetchMinBytes,
    maxBytes: settings.fetchMaxBytes,
    maxWaitMs: settings.fetchMaxWaitMs,
    maxPartitionBytes: settings.maxPartitionFetchBytes,
    prefetchMaxBytes: settings.prefetchMaxBytes,
    readCommitted: isReadCommitted(settings),
    checkCrcs: settings.checkCrcs,
    rack: settings.clientRack,
    resetStrategy: settings.autoOffsetReset,
    metadataMaxAgeMs: settings.metadataMaxAgeMs,
    warn,
  }
}
