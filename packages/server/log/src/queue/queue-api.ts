import type { Compute, DiskError } from '@samsa/ports'

/**
 * The changes of one directory that its thread has not made yet (docs/internals/adr/0095). The
 * directory's `Disk` shows them at once, but a killed process loses them, and a flush among them
 * has not happened. So whoever tells another process about a change waits here first.
 */
export interface DirectoryQueue {
  /** Counts the changes. */
  readonly added: number
  /** The count of the last change that is a flush. */
  readonly lastFlush: number
  /** Whether that many changes are made. Never true for one that has failed, or a later one. */
  isDone(count: number): boolean
  /** Calls back when that many changes, by default all so far, are made: at once if they are. */
  whenDone(done: (error: DiskError | undefined) => void, count?: number): void
  /** Work that can wait should, so that appends do not queue behind it. False while stalled. */
  readonly isBusy: boolean
  /** Nothing more should be added. */
  readonly isFull: boolean
  /** The thread has made no progress for a noticeable time. */
  readonly isStalled: boolean
  /** Calls have recently taken seconds. */
  readonly isSlow: boolean
  /** Reads a range into the page cache in the background, and ignores errors. */
  prefetch?(path: string, position: number, length: number, done: () => void): void
}

/** For a disk that makes each change before it returns. */
export const NO_QUEUE: DirectoryQueue = {
  added: 0,
  lastFlush: 0,
  isDone: () => true,
  whenDone: (done) => done(undefined),
  isBusy: false,
  isFull: false,
  isStalled: false,
  isSlow: false,
}

/** Workers use files past the queue, so these jobs start when the earlier changes are made. */
export function behind(queue: DirectoryQueue, compute: Compute): Compute {
  return { submit: (...job) => queue.whenDone(() => compute.submit(...job)) }
}
