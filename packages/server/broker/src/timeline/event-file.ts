import { DiskError } from '@samsa/ports'
import type { Disk, Logger } from '@samsa/ports'
import type { ClusterEvent } from '@samsa/health'

export interface JournalEntry {
  /** Counts the events of this node. */
  readonly position: number
  /** Of its batch, for an event of the metadata log. */
  readonly offset?: number | undefined
  /** On the first entry of a file: the time of the last event that was dropped to make room. */
  readonly droppedUntilMs?: number | undefined
  readonly event: ClusterEvent
}

export interface EventFileOptions {
  readonly disk: Disk
  readonly logger: Pick<Logger, 'warn'>
  readonly path: string
  /** At this size the file replaces `PATH.1`. */
  readonly maxBytes: number
}

/**
 * The newest events, in memory and as lines of JSON in two files. They are not flushed: the loss of
 * a machine costs its last seconds, which the other brokers have too. An error of the disk is
 * logged, and fails nothing else.
 */
export class EventFile {
  readonly #options: EventFileOptions
  #older: JournalEntry[]
  #newer: JournalEntry[]
  #sizeBytes = 0
  #hasFailed = false

  constructor(options: EventFileOptions) {
    this.#options = options
    this.#older = this.#read(`${options.path}.1`)
    this.#newer = this.#read(options.path)
  }

  /** The oldest first. */
  get entries(): JournalEntry[] {
    return this.#older.concat(this.#newer)
  }

  /** The time of the last event that was dropped; -1 if none was. */
  get droppedUntilMs(): number {
    return this.#newer[0]?.droppedUntilMs ?? -1
  }

  append(entries: readonly JournalEntry[]): void {
    const { disk, path, maxBytes } = this.#options
    let added = entries
    if (this.#sizeBytes >= maxBytes) {
      const droppedUntilMs = this.#older.at(-1)?.event.timeMs
      added = entries.map((entry, index) => (index === 0 ? { ...entry, droppedUntilMs } : entry))
      this.#older = this.#newer
      this.#newer = []
      this.#sizeBytes = 0
      this.#onDisk(() => disk.rename(path, `${path}.1`))
    }
    for (const entry of added) this.#newer.push(entry)
    // A line begins with its separator, so that half a line before it spoils no other.
    const bytes = Buffer.from(added.map((entry) => `\n${JSON.stringify(entry)}`).join(''))
    this.#sizeBytes += bytes.length
    this.#onDisk(() => {
      const file = disk.open(path, { create: true })
      try {
        file.write([bytes], file.size())
      } finally {
        file.close()
      }
    })
  }

  #read(path: string): JournalEntry[] {
    const { disk } = this.#options
    const bytes = this.#onDisk(() => disk.stat(path) && disk.readFile(path))
    this.#sizeBytes = bytes?.length ?? 0
    return new TextDecoder().decode(bytes).split('\n').flatMap(parseEntry)
  }

  #onDisk<Result>(work: () => Result): Result | undefined {
    try {
      return work()
    } catch (error) {
      if (!(error instanceof DiskError)) throw error
      if (!this.#hasFailed)
        this.#options.logger.warn('The timeline may lose events at a restart', {
          error: error.message,
        })
      this.#hasFailed = true
      return undefined
    }
  }
}

/** Skips a line that a crash has damaged. */
function parseEntry(line: string): JournalEntry[] {
  try {
    const entry: JournalEntry = JSON.parse(line)
    return Number.isInteger(entry.position) && typeof entry.event.summary === 'string'
      ? [entry]
      : []
  } catch {
    return []
  }
}
