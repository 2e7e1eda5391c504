import { displayedDate } from '@samsa/node-runtime'

/**
 * The log levels of kafkajs. An entry is written if its level is not higher than that of the
 * logger.
 */
export const logLevel = { NOTHING: 0, ERROR: 1, WARN: 2, INFO: 4, DEBUG: 5 } as const
export type logLevel = (typeof logLevel)[keyof typeof logLevel]

export interface LoggerEntryContent {
  readonly timestamp: string
  readonly message: string
  // oxlint-disable-next-line typescript/no-explicit-any -- as in kafkajs, whose programs must compile
  [key: string]: any
}

export interface LogEntry {
  namespace: string
  level: logLevel
  label: string
  log: LoggerEntryContent
}

export type LogFunction = (entry: LogEntry) => void
export type logCreator = (level: logLevel) => LogFunction

export interface Logger {
  /** Logs if the level is INFO or DEBUG. The fields of `extra` are added to the entry. */
  info(message: string, extra?: object): void
  /** Logs unless the level is NOTHING. The fields of `extra` are added to the entry. */
  error(message: string, extra?: object): void
  /** Logs if the level is WARN, INFO or DEBUG. The fields of `extra` are added to the entry. */
  warn(message: string, extra?: object): void
  /** Logs only if the level is DEBUG. The fields of `extra` are added to the entry. */
  debug(message: string, extra?: object): void
  /** Creates a logger for a part of the client, optionally with its own level. */
  namespace(namespace: string, level?: logLevel): Logger
  /** Sets the level of this logger and of its namespaces without their own level. */
  setLogLevel(level: logLevel): void
}

/**
 * Writes one JSON object per line: errors and warnings to standard error, other entries to standard
 * output.
 */
export function consoleLogCreator(): LogFunction {
  return ({ namespace, level, label, log }) => {
    const line = JSON.stringify({
      level: label,
      ...log,
      message: namespace === '' ? log.message : `[${namespace}] ${log.message}`,
    })
    if (level === logLevel.ERROR) console.error(line)
    else if (level === logLevel.WARN) console.warn(line)
    else if (level === logLevel.INFO) console.info(line)
    else console.log(line)
  }
}

/** As in kafkajs, the environment variable `KAFKAJS_LOG_LEVEL` overrides the level. */
export function createLogger(
  level: logLevel = logLevel.INFO,
  creator: logCreator = consoleLogCreator,
): Logger {
  const shared = { level: environmentLevel() ?? level }
  const write = creator(shared.level)
  const make = (namespace: string, ownLevel: logLevel | undefined): Logger => {
    const entry =
      (label: 'INFO' | 'ERROR' | 'WARN' | 'DEBUG') =>
      (message: string, extra: object = {}): void => {
        if (logLevel[label] > (ownLevel ?? shared.level)) return
        const log = {
          timestamp: displayedDate().toISOString(),
          logger: 'kafkajs',
          message,
          ...extra,
        }
        write({ namespace, level: logLevel[label], label, log })
      }
    return {
      info: entry('INFO'),
      error: entry('ERROR'),
      warn: entry('WARN'),
      debug: entry('DEBUG'),
      namespace: (name, partLevel) => make(name, environmentLevel() ?? partLevel),
      setLogLevel: (now) => {
        shared.level = now
      },
    }
  }
  return make('', undefined)
}

function environmentLevel(): logLevel | undefined {
  const name = process.env['KAFKAJS_LOG_LEVEL']?.toUpperCase() ?? ''
  return Object.entries(logLevel).find(([label]) => label === name)?.[1]
}
