import type { Clock, Disk } from '@samsa/ports'
import { DiskError } from '@samsa/ports'
import type { StoreCompaction } from '../cleaning/store-compaction.ts'
import type { LogDirectory } from './log-directory.ts'
import { oneByOne, runSliced } from './sliced-work.ts'
import type { StoredLog } from '../partition/stored-log.ts'

/** With at least this many logs in a directory, a stop syncs its volume instead of their files. */
const MANY_LOGS = 64

export interface ClosingDirectory {
  readonly clock: Clock
  readonly disk: Disk
  readonly directory: LogDirectory
  /** Its logs that are online. */
  readonly logs: readonly StoredLog[]
  readonly compaction: StoreCompaction
  /** Whether it may get new checkpoints and the mark of a clean stop. */
  readonly mayBeMarked: () => boolean
  /** Calls back when nothing is queued for the directory. */
  readonly whenWritten: (done: () => void) => void
  readonly fail: (error: DiskError) => void
}

/**
 * A clean stop of one directory, which waits for no other: flushes and closes the logs, writes the
 * checkpoints and the mark of a clean stop, and releases the lock.
 */
export function closeDirectory(
  closing: ClosingDirectory,
  brokerEpoch: number,
  done: () => void,
): void {
  const { clock, directory, logs } = closing
  const release = (): void =>
    closing.whenWritten(() => {
      directory.release()
      done()
    })
  let flushing = logs.length + 2
  const oneFlushed = (): void => {
    if (--flushing === 0) runSliced(clock, closeLogs(closing, brokerEpoch), release)
  }
  const flushAll = (): void => {
    runSliced(
      clock,
      oneByOne(logs, (log) => log.flush(oneFlushed)),
      () => {
        closing.compaction.whenIdle(directory.path, oneFlushed)
        oneFlushed()
      },
    )
  }
  runSliced(
    clock,
    oneByOne(logs, (log) => log.settle()),
    () => syncVolume(closing, flushAll),
  )
}

/**
 * Syncs the whole volume of a directory with many logs. Syncing the files of ten thousand logs one
 * by one took a minute.
 */
function syncVolume({ disk, directory, logs }: ClosingDirectory, done: () => void): void {
  if (directory.isOffline || logs.length < MANY_LOGS) return done()
  disk.syncVolumeLater(directory.path, (error) => {
    // After an error each log is flushed by itself, and it shows which file is concerned.
    if (error === undefined) for (const log of logs) log.flushQueue.volumeSynced()
    done()
  })
}

function* closeLogs(
  { directory, logs, mayBeMarked, fail }: ClosingDirectory,
  brokerEpoch: number,
): Generator<void, void> {
  let areFlushed = true
  for (const log of logs) {
    if (!log.close()) areFlushed = false
    yield
  }
  const current = logs.filter(({ isFuture }) => !isFuture)
  try {
    if (!directory.isOffline && areFlushed && mayBeMarked()) directory.finish(current, brokerEpoch)
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    fail(error)
  }
}
