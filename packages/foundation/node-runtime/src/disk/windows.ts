import { closeSync, fsyncSync, openSync } from 'node:fs'
import { systemCode } from './disk-error.ts'

export const IS_WINDOWS = process.platform === 'win32'

const IN_USE: ReadonlySet<unknown> = new Set(['EPERM', 'EACCES', 'EBUSY', 'ENOTEMPTY'])
const CANNOT_FLUSH: ReadonlySet<unknown> = new Set(['EPERM', 'EISDIR', 'EINVAL', 'ENOTSUP'])
const PAUSE_MS = 20
/** Long enough for the log cleaner to finish a segment. */
const PATIENCE_MS = 30_000

/**
 * Runs a rename or a removal. Windows rejects it while another thread or program, such as a virus
 * scanner, has the file open. There it is repeated for up to 30 s, which blocks this thread.
 */
export function whenNotInUse(change: () => void): void {
  if (!IS_WINDOWS) return change()
  const deadlineMs = performance.now() + PATIENCE_MS
  for (;;) {
    try {
      return change()
    } catch (cause) {
      if (!IN_USE.has(systemCode(cause)) || performance.now() > deadlineMs) throw cause
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, PAUSE_MS)
    }
  }
}

/**
 * Windows flushes a directory only with write access, and not on every file system. Where it cannot,
 * nothing happens, as in Apache Kafka. Errors of the device are always thrown.
 */
export function flushDirectory(path: string): void {
  try {
    const descriptor = openSync(path, IS_WINDOWS ? 'r+' : 'r')
    try {
      fsyncSync(descriptor)
    } finally {
      closeSync(descriptor)
    }
  } catch (cause) {
    if (!IS_WINDOWS || !CANNOT_FLUSH.has(systemCode(cause))) throw cause
  }
}
