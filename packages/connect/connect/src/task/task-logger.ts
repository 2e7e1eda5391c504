import type { LogFields, Logger, LogLevel } from '@samsa/ports'
import { mapValues, messageOf } from '@samsa/stdx'
import { printJson } from '@samsa/values'

export const LOG_LEVELS = ['TRACE', 'DEBUG', 'INFO', 'WARN', 'ERROR', 'FATAL', 'OFF'] as const

export type WriteLine = (level: LogLevel, message: string, fields: LogFields) => void

/**
 * A logger for plugins. It turns objects into text, so that lines can cross threads and keep no
 * large objects alive.
 */
export function loggerOver(name: string, enabled: Logger['enabled'], write: WriteLine): Logger {
  const at =
    (level: LogLevel) =>
    (message: string, fields: LogFields = {}): void => {
      if (enabled(level))
        write(
          level,
          message,
          mapValues(fields, (value) => plain(value)),
        )
    }
  return {
    name,
    enabled,
    trace: at('TRACE'),
    debug: at('DEBUG'),
    info: at('INFO'),
    warn: at('WARN'),
    error: at('ERROR'),
  }
}

function plain(value: unknown): unknown {
  if (value === undefined || typeof value === 'number' || typeof value === 'boolean') return value
  try {
    return typeof value === 'object' && !(value instanceof Error)
      ? printJson(value)
      : messageOf(value)
  } catch {
    return '[circular]'
  }
}
