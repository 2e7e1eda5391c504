import { asJavaError } from '../cluster/kafka-error.ts'
import type { ToolIo } from '../tool-io.ts'
import { stackTrace } from './java-error.ts'

/** A log line of Kafka's tools. They log WARN and ERROR to standard error. */
export function logLine(
  io: ToolIo,
  level: 'WARN' | 'ERROR',
  logger: string,
  message: string,
): void {
  const now = new Date(io.clock.nowMs())
  const two = (value: number): string => String(value).padStart(2, '0')
  const date = `${now.getFullYear()}-${two(now.getMonth() + 1)}-${two(now.getDate())}`
  const time = `${two(now.getHours())}:${two(now.getMinutes())}:${two(now.getSeconds())},${String(now.getMilliseconds()).padStart(3, '0')}`
  io.err(`[${date} ${time}] ${level} ${message} (${logger})\n`)
}

/** As Java's `log.error(message, error)`. */
export function logError(io: ToolIo, logger: string, message: string, error: unknown): void {
  logLine(io, 'ERROR', logger, `${message}:  ${stackTrace(asJavaError(error))}`)
}
