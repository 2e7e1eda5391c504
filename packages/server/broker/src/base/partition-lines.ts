import type { Clock, LogFields, Logger, Timer } from '@samsa/ports'

const INTERVAL_MS = 500
const MAX_LINES = 50
const MAX_NAMES = 20

interface Line {
  readonly level: 'info' | 'warn'
  readonly message: string
  readonly fields: LogFields
  readonly partitions: string[]
  count: number
}

/**
 * Logs changes of partitions, of which thousands may happen at once. Equal changes share a line, with
 * their number and the first names. Lines are written at most twice a second, 50 at a time. At DEBUG
 * each partition also has a line of its own.
 */
export class PartitionLines {
  readonly #logger: Logger
  readonly #clock: Clock
  readonly #lines = new Map<string, Line>()
  #timer: Timer | undefined
  #nextAtMs = -Infinity

  constructor(logger: Logger, clock: Clock) {
    this.#logger = logger
    this.#clock = clock
  }

  add(level: Line['level'], message: string, fields: LogFields, partition: string): void {
    if (this.#logger.enabled('DEBUG')) this.#logger.debug(message, { partition, ...fields })
    const key = message + JSON.stringify(fields)
    const line = this.#lines.get(key) ?? { level, message, fields, partitions: [], count: 0 }
    this.#lines.set(key, line)
    if (line.count++ < MAX_NAMES) line.partitions.push(partition)
    const delayMs = Math.max(0, this.#nextAtMs - this.#clock.monotonicMs())
    this.#timer ??= this.#clock.after(delayMs, () => this.#write())
  }

  /** Writes the lines that wait. */
  stop(): void {
    this.#timer?.cancel()
    this.#write()
  }

  #write(): void {
    this.#timer = undefined
    this.#nextAtMs = this.#clock.monotonicMs() + INTERVAL_MS
    const isWarning = (line: Line): number => Number(line.level === 'warn')
    const lines = [...this.#lines.values()].sort((a, b) => isWarning(b) - isWarning(a))
    this.#lines.clear()
    for (const { level, message, fields, count, partitions } of lines.splice(0, MAX_LINES))
      this.#logger[level](message, { ...fields, count, partitions: partitions.join() })
    const count = lines.reduce((sum, line) => sum + line.count, 0)
    if (count > 0)
      this.#logger.info('more changes of partitions are logged only at DEBUG', { count })
  }
}
