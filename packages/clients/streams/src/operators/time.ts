import type { OperatorContext } from '../processor/processor.ts'
import { NO_HEADERS } from '../processor/record.ts'
import type { StreamRecord } from '../processor/record.ts'

const IDLE_CHECK_INTERVAL_MS = 250

/**
 * The highest timestamp that one operator has seen. It is committed with the offsets, so a closed
 * window stays closed after a restart.
 */
export class ObservedTime {
  readonly #metadata: Map<string, number>
  readonly #key: string
  ms: number
  #isAdvanced = false

  constructor(context: OperatorContext, operatorName: string) {
    this.#metadata = context.processorMetadata
    // The metadata of an offset is limited to 4 KiB, so a generated name is reduced to its number.
    this.#key = `@${operatorName.replace(/^[A-Z-]+-(?=\d{10}$)0*/, '#')}`
    this.ms = this.#metadata.get(this.#key) ?? -1
  }

  advance(timestamp: number): number {
    this.#isAdvanced = true
    if (timestamp > this.ms) this.#metadata.set(this.#key, (this.ms = timestamp))
    return this.ms
  }

  /**
   * With `window.close.idle.ms`, lets the time follow the wall clock while no record comes, and
   * calls `emitClosed`. It stops `lifeMs` after the last record, when no window is open any more.
   */
  followWhileIdle(
    context: OperatorContext,
    lifeMs: number,
    emitClosed: (trigger: StreamRecord) => void,
  ): void {
    const idleMs = context.windowCloseIdleMs
    if (idleMs < 0) return
    let last = { atMs: context.currentSystemTimeMs(), timeMs: this.ms }
    context.schedule(IDLE_CHECK_INTERVAL_MS, 'wall-clock-time', (nowMs) => {
      if (this.#isAdvanced) last = { atMs: nowMs, timeMs: this.ms }
      const quietMs = nowMs - last.atMs
      const isIdle = last.timeMs >= 0 && quietMs >= idleMs && context.isCaughtUp()
      if (isIdle) {
        const timestamp = this.advance(last.timeMs + Math.min(quietMs, lifeMs + 1))
        emitClosed({ key: null, value: null, timestamp, headers: NO_HEADERS })
      }
      this.#isAdvanced = false
    })
  }
}

/** Java's internal settings for the least wall-clock time between two scans for closed windows. */
export const WINDOW_EMIT_INTERVAL = '__emit.interval.ms.kstreams.windowed.aggregation__'
export const JOIN_EMIT_INTERVAL = '__emit.interval.ms.kstreams.outer.join.spurious.results.fix__'

/** Returns a function that returns true at most once in each interval. */
export function throttle(
  context: OperatorContext,
  setting: string,
  defaultMs = 1000,
): () => boolean {
  const intervalMs = Number(context.appConfigs[setting] ?? defaultMs)
  let nextMs = 0
  return () => {
    const nowMs = context.currentSystemTimeMs()
    if (nowMs < nextMs) return false
    nextMs = nowMs + intervalMs
    return true
  }
}
