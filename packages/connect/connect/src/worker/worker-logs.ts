import type { ConnectorLogLine } from '@samsa/connect-client'
import type { Clock, LogFields, Logger, LoggerLevels, LogLevel } from '@samsa/ports'
import { compareText, mapValues, redactText, setNewest } from '@samsa/stdx'
import { CONNECTOR } from '../group/work.ts'
import { LOG_LEVELS, loggerOver } from '../task/task-logger.ts'
import type { WriteLine } from '../task/task-logger.ts'
import type { Secrets } from './secrets.ts'

const KEPT_LINES = 500
const KEPT_CONNECTORS = 1000
const METHODS = {
  TRACE: 'trace',
  DEBUG: 'debug',
  INFO: 'info',
  WARN: 'warn',
  ERROR: 'error',
  FATAL: 'error',
  OFF: 'error',
} as const

/** Log4j's name of a level, in any case. */
export function logLevelNamed(name: string): LogLevel | undefined {
  return LOG_LEVELS.find((level) => level === name.toUpperCase().replace(/^ALL$/, 'TRACE'))
}

/** The levels of the worker's loggers (KIP-495), and the recent lines of each connector. */
export class WorkerLogs {
  readonly #logging: LoggerLevels
  readonly #clock: Clock
  readonly #secrets: Secrets
  readonly #modifiedAtMs = new Map<string, number>()
  readonly #recent = new Map<string, ConnectorLogLine[]>()
  #sequence = 0

  constructor(logging: LoggerLevels, clock: Clock, secrets: Secrets) {
    this.#secrets = secrets
    this.#logging = logging
    this.#clock = clock
  }

  /**
   * The logger `samsa.connector.NAME`, or `samsa.connector.NAME.task-N`. It hides the connector's
   * secrets, and `moreSecrets`.
   */
  createLogger(
    connector: string,
    task = CONNECTOR,
    moreSecrets: readonly string[] = [],
  ): Logger & { readonly write: WriteLine } {
    const target = this.#logging.logger(
      `samsa.connector.${connector}${task === CONNECTOR ? '' : `.task-${task}`}`,
    )
    const redact = (text: string): string =>
      this.#secrets.redact(connector, redactText(text, moreSecrets))
    const write: WriteLine = (level, text, given) => {
      const message = redact(text)
      const fields = mapValues(given, (value) =>
        typeof value === 'string' ? redact(value) : value,
      )
      target[METHODS[level]](message, fields)
      this.#keep(connector, {
        sequence: this.#sequence++,
        atMs: this.#clock.nowMs(),
        level,
        message,
        fields: task === CONNECTOR ? fields : { task, ...fields },
      })
    }
    return { ...loggerOver(target.name, (level) => target.enabled(level), write), write }
  }

  /** A line that belongs to no connector. */
  write(logger: string, level: LogLevel, message: string, fields: LogFields): void {
    this.#logging.logger(logger)[METHODS[level]](message, fields)
  }

  /** They outlast the connector, since its deletion may have something to report. */
  recentLines(connector: string): readonly ConnectorLogLine[] {
    return this.#recent.get(connector) ?? []
  }

  levels(): Map<string, { level: LogLevel; last_modified: number | null }> {
    const sorted = [...this.#logging.levels()].sort(([a], [b]) => compareText(a, b))
    return new Map(
      sorted.map(([name, level]) => [
        name,
        { level, last_modified: this.#modifiedAtMs.get(name) ?? null },
      ]),
    )
  }

  /**
   * Sets all loggers whose names start with `namespace`, as Log4j does. Returns the names of those
   * that have changed.
   */
  setLevel(namespace: string, level: LogLevel): string[] {
    const isRoot = namespace.toLowerCase() === 'root'
    if (!isRoot) this.#logging.logger(namespace)
    const below = [...this.levels()].filter(([name]) => isRoot || name.startsWith(namespace))
    const changed = below.filter(([, before]) => before.level !== level).map(([name]) => name)
    for (const [name] of below) this.#logging.setLevel(name, level)
    for (const name of changed) this.#modifiedAtMs.set(name, this.#clock.nowMs())
    return changed
  }

  #keep(connector: string, line: ConnectorLogLine): void {
    const lines = this.#recent.get(connector) ?? []
    if (lines.push(line) > KEPT_LINES) lines.shift()
    setNewest(this.#recent, connector, lines, KEPT_CONNECTORS)
  }
}
