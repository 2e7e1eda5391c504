// When a partition without records stops holding others back. All times of arrival and completion
// are on the monotonic clock.
import type { StreamsValues } from '../config/streams-config.ts'
import type { OutputProgress } from './progress.ts'

/** A record is of the present if its time is this close to the clock. */
const PRESENT_MS = 1000
/** Closing a window cannot be undone and is rarely urgent, so it waits longer than a record does. */
const QUIET_FACTOR = 10
const RECENT_MS = 5000

/**
 * How long after its arrival a record waits for new records of other partitions. One that was not of
 * the present may be part of a load, which fills one partition after the other.
 */
export function patienceMs(ageAtArrivalMs: number, config: StreamsValues): number {
  const idleMs = Math.abs(ageAtArrivalMs) > PRESENT_MS ? config.watermarkIdleMs : 0
  return Math.max(idleMs, config.maxTaskIdleMs)
}

/** Whether an input has no backlog upstream, as far as surveys once a second can tell. */
export function isRecent(completeAtMs: number, nowMs: number): boolean {
  return nowMs - completeAtMs < RECENT_MS
}

/**
 * The watermark of a task: the lowest of its inputs, without source partitions that have been quiet
 * for long. If all are quiet, it is the highest.
 */
export class Watermark {
  /** The candidate counts once nothing earlier has come up to this time. */
  confirmableAtMs = -Infinity
  readonly #idleMs: number
  readonly #changes = new Map<string, { readonly watermarkMs: number; readonly atMs: number }>()
  #candidateMs = -1

  constructor(idleMs: number) {
    this.#idleMs = idleMs
  }

  /** Returns -1 while none is confirmed. A part must have the same key in each call. */
  take(parts: ReadonlyMap<string, OutputProgress>, nowMs: number): number {
    let lowestMs = Infinity
    let highestMs = -1
    for (const [key, part] of parts) {
      if (part.watermarkMs === Infinity) continue
      highestMs = Math.max(highestMs, part.watermarkMs)
      if (!this.#isQuiet(key, part, nowMs)) lowestMs = Math.min(lowestMs, part.watermarkMs)
    }
    if (parts.values().some(({ completeAtMs }) => completeAtMs < this.confirmableAtMs)) return -1
    const currentMs = Math.min(lowestMs, highestMs)
    const confirmedMs = Math.min(currentMs, this.#candidateMs)
    if (currentMs !== this.#candidateMs) this.confirmableAtMs = nowMs + this.#idleMs
    this.#candidateMs = currentMs
    return confirmedMs
  }

  #isQuiet(key: string, part: OutputProgress, nowMs: number): boolean {
    const { watermarkMs, completeAtMs, isSource } = part
    const change = this.#changes.get(key)
    if (change?.watermarkMs === watermarkMs)
      return isSource && completeAtMs >= change.atMs + QUIET_FACTOR * this.#idleMs
    this.#changes.set(key, { watermarkMs, atMs: nowMs })
    return false
  }
}

/** The part of a source partition that the task reads itself. */
export function ownPart(partitionTimeMs: number, completeAtMs: number): OutputProgress {
  return {
    watermarkMs: partitionTimeMs < 0 ? Infinity : partitionTimeMs,
    completeAtMs,
    isSource: true,
  }
}

/** The same if another application may write the topic. Its time also moves without results. */
export function sourcePart(partitionTimeMs: number, writer: OutputProgress): OutputProgress {
  const { watermarkMs, completeAtMs, isSource } = writer
  if (watermarkMs === Infinity) return ownPart(partitionTimeMs, completeAtMs)
  return isSource ? { ...writer, watermarkMs: Math.max(watermarkMs, partitionTimeMs) } : writer
}
