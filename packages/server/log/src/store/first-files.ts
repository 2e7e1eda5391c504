import { DiskError } from '@samsa/ports'
import type { Clock, Disk } from '@samsa/ports'
import {
  LOG_SUFFIX,
  OFFSET_INDEX_SUFFIX,
  offsetName,
  TIME_INDEX_SUFFIX,
} from '../files/file-name.ts'
import type { StoredLog } from '../partition/stored-log.ts'
import { runSliced, whileBusy } from './sliced-work.ts'
import type { Steps } from './sliced-work.ts'

/** The files that an empty partition has in Apache Kafka, beside `partition.metadata`. */
const FIRST_FILES = [
  ...[LOG_SUFFIX, OFFSET_INDEX_SUFFIX, TIME_INDEX_SUFFIX].map((suffix) => offsetName(0) + suffix),
  'leader-epoch-checkpoint',
]

/**
 * Creates the files of new partitions, a few per turn, after the response has been sent: they cost
 * more than the rest of a creation. The log does not depend on them, since its first append creates
 * missing files.
 */
export class FirstFiles {
  readonly #clock: Clock
  readonly #disk: Disk
  #waiting: StoredLog[] = []
  #isScheduled = false

  constructor(clock: Clock, disk: Disk) {
    this.#clock = clock
    this.#disk = disk
  }

  add(log: StoredLog): void {
    this.#waiting.push(log)
    if (this.#isScheduled) return
    this.#isScheduled = true
    // Start after the responses for the partitions that are created together.
    this.#clock.after(10, () => runSliced(this.#clock, this.#makeAll(), () => {}))
  }

  *#makeAll(): Steps {
    this.#isScheduled = false
    const waiting = this.#waiting
    this.#waiting = []
    for (const log of waiting) {
      yield* whileBusy(log.queue)
      this.#make(log)
      yield
    }
  }

  /**
   * A log that restarted at another offset gets none: an empty segment at 0 would move its start at
   * the next load.
   */
  #make(log: StoredLog): void {
    const { first } = log.log.segments
    if (log.isOffline || first.hasFiles || first.baseOffset > 0) return
    try {
      for (const name of FIRST_FILES)
        this.#disk.open(`${log.place.path}/${name}`, { create: true }).close()
      log.log.folderDirty = true
    } catch (error) {
      // The first append hits the same error and reports it.
      if (!(error instanceof DiskError)) throw error
    }
  }
}
