import { DiskError } from './disk.ts'

/**
 * Classifies the operating system's error codes.
 * `passing`: the process or the machine temporarily lacks a resource. Only the current operation
 * fails, with an error that clients retry. `broken`: the disk and the state in memory may now
 * differ, so the directory goes offline, as in Apache Kafka.
 */
const FAULTS: ReadonlyMap<string, 'passing' | 'broken'> = new Map([
  // No descriptors left, in the process or the machine.
  ['EMFILE', 'passing'],
  ['ENFILE', 'passing'],
  // No memory for the call, or a limit of the kernel.
  ['ENOMEM', 'passing'],
  ['ENOBUFS', 'passing'],
  ['EAGAIN', 'passing'],
  // Interrupted calls are repeated where that is safe; the others had no effect.
  ['EINTR', 'passing'],
  // The disk is full. As in Kafka, the first failed write takes the directory offline, even that of
  // an index or a checkpoint.
  ['ENOSPC', 'broken'],
  ['EDQUOT', 'broken'],
  // The disk is missing, inaccessible or failing.
  ['EIO', 'broken'],
  ['EROFS', 'broken'],
  ['ENODEV', 'broken'],
  ['ESTALE', 'broken'],
  ['ENOENT', 'broken'],
  ['EACCES', 'broken'],
  ['EPERM', 'broken'],
])

/** Whether the disk is healthy and a retry may succeed. Unknown codes count as a broken disk. */
export function isPassing(error: Pick<DiskError, 'code'>): boolean {
  return FAULTS.get(error.code) === 'passing'
}

/**
 * The error for a change that can be neither undone nor repeated, such as `A truncation`. Even a
 * passing fault then counts as a broken disk.
 */
export function incomplete(change: string, error: DiskError): DiskError {
  return isPassing(error)
    ? new DiskError('EIO', error.path, `${change} is incomplete: ${error.message}`)
    : error
}

/** Runs such a change, and throws each DiskError of it as `incomplete`. */
export function orIncomplete<Result>(change: string, run: () => Result): Result {
  try {
    return run()
  } catch (error) {
    throw error instanceof DiskError ? incomplete(change, error) : error
  }
}
