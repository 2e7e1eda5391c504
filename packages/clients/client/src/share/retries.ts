import { backoffMs } from '@samsa/ports'
import type { Timer } from '@samsa/ports'
import { counted, setNewest } from '@samsa/stdx'
import type { Backoff } from '@samsa/stdx'
import { GroupProgress } from './group-progress.ts'
import type { ShareEngine } from './share-engine.ts'
import { placeOf } from './share-record.ts'
import type { ShareRecord } from './share-record.ts'

/** An outage leaves a record this many deliveries, for restarts of its consumer. */
const SPARE_DELIVERIES = 2
/** This many failed records may be an outage, even if others have succeeded. */
const MANY = 10
/** They are not one if this many have succeeded for each of them. */
const SUCCESSES_PER_FAILURE = 4
/** The largest multiple of `outageMs` that a record waits. */
const MAX_OUTAGE_FACTOR = 30
const MAX_HISTORIES = 10_000

/** What is known about a record that has failed. */
interface History {
  /** The latest attempt at the time of its first failure. */
  readonly failedAfter: number
  /** The number of records that had failed until then. */
  readonly failedRecords: number
  /** The latest attempt at the time when one that began after that failure succeeded. */
  overtakenAfter: number
  /** The time and the number of successes at the later of these two events. */
  sinceMs: number
  successes: number
  retries: number
  /** The most records that were kept when it failed. */
  mostKept: number
}

/**
 * The failed records of one run. Each stays locked during a back-off, and is then released. But its
 * last deliveries are spent only if the fault is its own, which shows when other records succeed.
 * Until then it is retried within its delivery (ADR 0077).
 */
export class Retries<K, V> {
  readonly #engine: ShareEngine<K, V>
  readonly #progress: GroupProgress
  readonly #backoff: Backoff
  readonly #outageMs: number
  readonly #histories = new Map<string, History>()
  /** The failures that no success has followed, oldest first. */
  readonly #streak = new Set<History>()
  /** All records that are kept here, with the timers of their back-off. */
  readonly #kept = new Map<ShareRecord<K, V>, Timer>()
  /** Those whose back-off has ended without a success. They take turns as probes. */
  readonly #parked = new Map<ShareRecord<K, V>, History>()
  #probeTimer: Timer | undefined
  #probes = 0
  #attempts = 0
  #successes = 0
  #failedRecords = 0
  /** The number of first deliveries that have failed since the last success. */
  #firstFailures = 0

  constructor(engine: ShareEngine<K, V>, backoff: Backoff, outageMs: number) {
    this.#engine = engine
    this.#progress = new GroupProgress(engine.cluster, engine.identity.groupId)
    this.#backoff = backoff
    this.#outageMs = outageMs
  }

  /** Returns the number of the attempt that begins. */
  begin(): number {
    return ++this.#attempts
  }

  succeeded(attempt: number): void {
    this.#firstFailures = 0
    this.#successes++
    if (this.#streak.size === 0 && this.#parked.size === 0) return
    for (const history of this.#streak) {
      if (attempt <= history.failedAfter) break
      history.overtakenAfter = this.#attempts
      history.sinceMs = this.#nowMs
      history.successes = this.#successes
      this.#streak.delete(history)
    }
    this.#probes = 0
    this.#retry([...this.#parked.keys()])
  }

  /** Takes over a record whose handler has thrown. */
  async failed(record: ShareRecord<K, V>, attempt: number): Promise<void> {
    const { limits, cluster } = this.#engine
    const { deliveryCount } = record
    const history = this.#historyOf(record)
    const isOutage = this.#firstFailures >= MANY
    const holdsUp = !isOutage && deliveryCount > 1 && (await this.#holdsUpPartition(record))
    if (!record.isLocked) return
    const isAtFault = holdsUp || (!isOutage && this.#failsAlone(history, attempt))
    if (isAtFault) this.#streak.delete(history)
    const rest = limits.deliveries - deliveryCount
    const isReleased = rest > SPARE_DELIVERIES || isAtFault || this.#isOverdue(history)
    if (isReleased && rest <= 0) {
      this.#streak.delete(history)
      return record.release()
    }
    const doublings = holdsUp ? 0 : deliveryCount - 1 + history.retries
    if (!isReleased) history.retries++
    const successes = this.#successes
    const kept = record.handOver()
    this.#keep(kept, backoffMs(doublings, cluster.world.random, this.#backoff), () => {
      if (isReleased) this.#remove(kept).release()
      else if (this.#successes > successes) this.#retry([kept])
      else {
        this.#parked.set(kept, history)
        this.#scheduleProbe()
      }
    })
  }

  /** Releases the records. One in its last delivery stays for the next run or poll. */
  stop(): void {
    this.#probeTimer?.cancel()
    for (const record of this.#kept.keys()) {
      if (record.deliveryCount < this.#engine.limits.deliveries) this.#remove(record).release()
      else this.#retry([record])
    }
  }

  get #nowMs(): number {
    return this.#engine.cluster.world.clock.monotonicMs()
  }

  #historyOf(record: ShareRecord<K, V>): History {
    const place = placeOf(record)
    let history = this.#histories.get(place)
    if (history === undefined) {
      history = {
        failedAfter: this.#attempts,
        failedRecords: this.#failedRecords++,
        overtakenAfter: Infinity,
        sinceMs: this.#nowMs,
        successes: this.#successes,
        retries: 0,
        mostKept: 0,
      }
      if (this.#streak.size < MAX_HISTORIES) this.#streak.add(history)
      if (record.deliveryCount === 1) this.#firstFailures++
    }
    history.mostKept = Math.max(history.mostKept, this.#kept.size)
    setNewest(this.#histories, place, history, MAX_HISTORIES)
    return history
  }

  /** Whether it has failed before and after the success of another record, as one of few. */
  #failsAlone(
    { overtakenAfter, successes, mostKept, failedRecords }: History,
    attempt: number,
  ): boolean {
    const failures = Math.max(mostKept, this.#failedRecords - failedRecords)
    const isRare =
      failures < MANY || this.#successes - successes >= SUCCESSES_PER_FAILURE * failures
    return attempt > overtakenAfter && isRare
  }

  /**
   * Whether the group has finished most of what it may deliver ahead of this record. No further
   * success can then show whose fault it is. That does not count if its neighbours fail too.
   */
  async #holdsUpPartition({ topic, partition, offset }: ShareRecord<K, V>): Promise<boolean> {
    const { recordLocks } = this.#engine.limits
    const progress = await this.#progress.read({ topic, partition })
    if (progress === undefined || progress.completeCount < 0.75 * recordLocks) return false
    let failures = 0
    for (let near = offset - MANY; near < offset + MANY; near++)
      if (this.#histories.has(placeOf({ topic, partition, offset: near }))) failures++
    return failures < MANY / 2 && offset < progress.startOffset + progress.completeCount
  }

  /** The more records have failed in a row, the less likely it is that all of them are bad. */
  #isOverdue({ sinceMs }: History): boolean {
    const factor = Math.min(Math.max(1, this.#streak.size), MAX_OUTAGE_FACTOR)
    return this.#nowMs - sinceMs >= factor * this.#outageMs
  }

  #scheduleProbe(): void {
    const { clock, random } = this.#engine.cluster.world
    this.#probeTimer ??= clock.after(backoffMs(this.#probes, random, this.#backoff), () => {
      this.#probeTimer = undefined
      this.#probe()
    })
  }

  #probe(): void {
    const { queue, identity, warn } = this.#engine
    for (const record of this.#parked.keys()) if (!record.isLocked) this.#remove(record)
    if (this.#parked.size === 0) return
    if (this.#probes++ === 0)
      warn(
        `No handler of this member of share group ${identity.groupId} succeeds. It keeps ${counted(this.#kept.size, 'record')} locked, and retries one at a time`,
      )
    // Slow probes must leave time to fetch other records.
    const isIdle = queue.demand !== undefined || queue.running === 0
    const due = [...this.#parked].filter(
      ([, history], index) => (index === 0 && isIdle) || this.#isOverdue(history),
    )
    this.#retry(due.map(([record]) => record))
    this.#scheduleProbe()
  }

  #keep(record: ShareRecord<K, V>, delayMs: number, ended: () => void): void {
    const { queue, cluster } = this.#engine
    record.lock.keep()
    queue.failed.count++
    queue.failed.bytes += record.sizeBytes
    this.#kept.set(record, cluster.world.clock.after(delayMs, ended))
  }

  #retry(records: readonly ShareRecord<K, V>[]): void {
    if (records.length === 0) return
    const { queue, member } = this.#engine
    queue.add(records.map((record) => this.#remove(record)))
    queue.keepOnly(member.topics)
  }

  #remove(record: ShareRecord<K, V>): ShareRecord<K, V> {
    const { failed } = this.#engine.queue
    this.#kept.get(record)?.cancel()
    this.#kept.delete(record)
    this.#parked.delete(record)
    record.lock.endKeep()
    failed.count--
    failed.bytes -= record.sizeBytes
    return record
  }
}
