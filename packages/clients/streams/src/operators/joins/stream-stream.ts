import type { OperatorContext } from '../../processor/processor.ts'
import type { StreamRecord } from '../../processor/record.ts'
import type { Unmatched, UnmatchedRecords } from '../../state/buffers/unmatched-records.ts'
import type { Expiring } from '../../state/kinds/timed-rows.ts'
import type { ValueTimestampHeaders, WindowStore } from '../../state/store.ts'
import { derived, timed } from '../operator.ts'
import type { Callback, Operator } from '../operator.ts'
import { forwardHeld, isIdleTrigger, JOIN_EMIT_INTERVAL, ObservedTime, throttle } from '../time.ts'

export type JoinKind = 'inner' | 'left' | 'outer'

/** A left record at time t matches the right records from t - `beforeMs` to t + `afterMs`. */
export interface StreamJoin {
  readonly name: string
  readonly kind: JoinKind
  readonly joiner: Callback
  readonly beforeMs: number
  readonly afterMs: number
  readonly graceMs: number
  /** Whether a record of an outer join waits for a partner until its window closes. */
  readonly waitsForPartner: boolean
  readonly leftStore: string
  readonly rightStore: string
  readonly unmatchedStore: string
}

type Store = WindowStore<unknown, ValueTimestampHeaders<unknown>> & Expiring

/**
 * Stores the records of one side after they have been joined, so that a record does not find
 * itself.
 */
export function joinWindow(name: string): Operator {
  return (context) => {
    const store = context.getStateStore<Store>(name)
    if (context.runsOnCluster) store.showOldest()
    return {
      process(record) {
        context.checkTimestamp(record.timestamp)
        context.forward(record)
        if (record.key !== null)
          store.put(record.key, record.value === null ? null : record, record.timestamp)
      },
    }
  }
}

function around(
  store: Store,
  { key, timestamp }: StreamRecord,
  backMs: number,
  aheadMs: number,
): ReturnType<Store['fetch']> {
  return store.fetch(key, Math.max(0, timestamp - backMs), Math.max(0, timestamp + aheadMs))
}

/**
 * The records of a left or outer join that wait for a partner until their window closes (KIP-633).
 * Both sides of a task share it.
 */
class Waiting {
  readonly time: ObservedTime
  readonly records: UnmatchedRecords
  readonly #join: StreamJoin
  readonly #isDue: () => boolean
  /**
   * No scan starts before the window of a record with this timestamp has closed. Infinity if the
   * last scan found nothing.
   */
  #markMs: number

  constructor(context: OperatorContext, join: StreamJoin) {
    this.time = new ObservedTime(context, join.name)
    this.records = context.getStateStore(join.unmatchedStore)
    this.#join = join
    this.#isDue = throttle(context, JOIN_EMIT_INTERVAL)
    const [oldest] = this.records.all()
    this.#markMs = oldest?.timestamp ?? Infinity
  }

  static of(context: OperatorContext, join: StreamJoin): Waiting {
    const known = context.shared.get(join.name)
    const waiting = known instanceof Waiting ? known : new Waiting(context, join)
    context.shared.set(join.name, waiting)
    return waiting
  }

  add({ key, value, timestamp }: StreamRecord, isLeft: boolean): void {
    this.#markMs = Math.min(this.#markMs, timestamp)
    this.records.add(timestamp, isLeft, key, value)
  }

  /**
   * As in Java, the mark ends at the last record scanned, not at the first that still waits. That
   * decides which input releases a result.
   */
  emitClosed(context: OperatorContext, trigger: StreamRecord, isTriggerLeft: boolean): void {
    if (context.followsWatermarks) return this.#emitDue(context, trigger)
    const isMarkOpen = this.#markMs < Infinity && this.#isOpen(this.#markMs, isTriggerLeft)
    const mustScan = isIdleTrigger(trigger) || (!isMarkOpen && this.#isDue())
    if (!mustScan) return
    const openSides = new Set<boolean>()
    this.#markMs = Infinity
    for (const unmatched of this.records.all()) {
      const { timestamp, isLeft, values } = unmatched
      this.#markMs = timestamp
      if (openSides.size === 2) break
      if (this.#isOpen(timestamp, isLeft)) {
        openSides.add(isLeft)
        if (openSides.size === 2 && values.length > 1) break
        continue
      }
      this.#emit(context, trigger, unmatched)
    }
  }

  /** Emits each record as soon as its window has closed. Here the mark is the oldest that waits. */
  #emitDue(context: OperatorContext, trigger: StreamRecord): void {
    const isOpenOnAllSides = (timestamp: number): boolean =>
      this.#isOpen(timestamp, true) &&
      (this.#join.kind === 'left' || this.#isOpen(timestamp, false))
    if (isOpenOnAllSides(this.#markMs)) return
    this.#markMs = Infinity
    for (const unmatched of this.records.all()) {
      const { timestamp, isLeft } = unmatched
      if (this.#isOpen(timestamp, isLeft)) this.#markMs = Math.min(this.#markMs, timestamp)
      else this.#emit(context, trigger, unmatched)
      if (isOpenOnAllSides(timestamp)) return
    }
  }

  #emit(
    context: OperatorContext,
    trigger: StreamRecord,
    unmatched: Unmatched<unknown, unknown>,
  ): void {
    const { timestamp, isLeft, key, values } = unmatched
    const { joiner } = this.#join
    for (const value of values)
      context.attempt(undefined, derived(trigger, key, value, timestamp), () => {
        const result = isLeft ? joiner(value, null, key) : joiner(null, value, key)
        forwardHeld(context, derived(trigger, key, result, timestamp))
      })
    this.records.remove(timestamp, isLeft, key)
  }

  #isOpen(timestamp: number, isLeft: boolean): boolean {
    const { afterMs, beforeMs, graceMs } = this.#join
    return timestamp + (isLeft ? afterMs : beforeMs) + graceMs >= this.time.ms
  }
}

export function joinSide(join: StreamJoin, isLeft: boolean): Operator {
  const { kind, joiner } = join
  const [backMs, aheadMs] = isLeft ? [join.beforeMs, join.afterMs] : [join.afterMs, join.beforeMs]
  const keepsUnmatched = kind === 'outer' || (kind === 'left' && isLeft)
  return timed(join.waitsForPartner && 'closing', (context) => {
    // Java gives up on a record that is behind, although its partner may still come in time.
    const waitMs = aheadMs + (context.followsWatermarks ? join.graceMs : 0)
    const others = context.getStateStore<Store>(isLeft ? join.rightStore : join.leftStore)
    const waiting = join.waitsForPartner ? Waiting.of(context, join) : undefined
    if (isLeft)
      waiting?.time.followWhileIdle(context, Math.max(backMs, aheadMs) + join.graceMs, (trigger) =>
        waiting.emitClosed(context, trigger, isLeft),
      )
    const emit = (record: StreamRecord, other: unknown, timestamp: number): void => {
      const { key, value } = record
      context.forward(
        derived(
          record,
          key,
          isLeft ? joiner(value, other, key) : joiner(other, value, key),
          timestamp,
        ),
      )
    }
    return {
      process(record) {
        const { key, timestamp } = record
        waiting?.time.advance(timestamp)
        const lacksNeededKey = key === null && !keepsUnmatched
        if (record.value === null || lacksNeededKey) return context.drop('its key or value is null')
        if (key === null) return emit(record, null, timestamp)
        if (waiting?.time.ms === timestamp) waiting.emitClosed(context, record, isLeft)

        let isMatched = false
        for (const other of around(others, record, backMs, aheadMs)) {
          isMatched = true
          waiting?.records.remove(other.key, !isLeft, key)
          emit(record, other.value.value, Math.max(timestamp, other.key))
        }
        if (isMatched || !keepsUnmatched) return
        if (waiting === undefined || Math.max(0, timestamp + waitMs) < waiting.time.ms)
          emit(record, null, timestamp)
        else waiting.add(record, isLeft)
      },
    }
  })
}

/**
 * Joins a stream with itself from one store, with the results in the order that two stores would
 * give (KIP-862).
 */
export function selfJoin({
  name,
  joiner,
  beforeMs,
  afterMs,
  graceMs,
  leftStore,
}: StreamJoin): Operator {
  return (context) => {
    const store = context.getStateStore<Store>(leftStore)
    const time = new ObservedTime(context, name)
    return {
      process(record) {
        const { key, value, timestamp } = record
        if (key === null || value === null) return context.drop('its key or value is null')
        const emit = (left: unknown, right: unknown, otherMs: number): void =>
          context.forward(
            derived(record, key, joiner(left, right, key), Math.max(timestamp, otherMs)),
          )
        const isRetained = timestamp > time.advance(timestamp) - (beforeMs + afterMs + graceMs) + 1
        for (const right of around(store, record, beforeMs, afterMs))
          emit(value, right.value.value, right.key)
        const lefts = around(store, record, afterMs, beforeMs).toArray()
        if (isRetained)
          lefts.splice(lefts.findLastIndex((left) => left.key <= timestamp) + 1, 0, {
            key: timestamp,
            value: record,
          })
        for (const left of lefts) emit(left.value.value, value, left.key)
      },
    }
  }
}
