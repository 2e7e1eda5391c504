import type { TopicPartition } from '@samsa/client'

/** What is known about the records that a task, or a whole application, has yet to write. */
export interface OutputProgress {
  /** None stems from a record that a source topic had at this time, on the monotonic clock. */
  readonly completeAtMs: number
  /** The time of its slowest source partition; -1 if unknown, and Infinity if all are empty. */
  readonly watermarkMs: number
  /** Whether that is just the time of source partitions, and no window holds results back. */
  readonly isSource: boolean
}

export interface Progress extends OutputProgress {
  /** None has a lower partition time. */
  readonly timeMs: number
  /** The partition that keeps `completeAtMs` back. */
  readonly slowest?: TopicPartition | undefined
}

/** What is left of a task's watermark behind the operators that hold results back; -1 if unknown. */
export interface PassedWatermarks {
  /** That of all its results. */
  readonly allMs: number
  /** That of its results for later windows, which need not wait for the task's other branches. */
  readonly toWindowsMs: number
}

export const NONE_PASSED: PassedWatermarks = { allMs: -1, toWindowsMs: -1 }
export const NO_PROGRESS: Progress = {
  timeMs: -1,
  completeAtMs: -Infinity,
  watermarkMs: -1,
  isSource: false,
}
export const ENDED: Progress = {
  timeMs: Infinity,
  completeAtMs: Infinity,
  watermarkMs: Infinity,
  isSource: true,
}

export function slower(one: Progress, other: Progress): Progress {
  return {
    timeMs: Math.min(one.timeMs, other.timeMs),
    completeAtMs: Math.min(one.completeAtMs, other.completeAtMs),
    watermarkMs: Math.min(one.watermarkMs, other.watermarkMs),
    isSource: one.isSource && other.isSource,
    slowest: (other.completeAtMs < one.completeAtMs ? other : one).slowest,
  }
}
