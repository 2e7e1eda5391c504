import { writeSync } from 'node:fs'

import type { LogFields, LoggerLevels, LogLevel } from '@samsa/ports'

import { systemCode } from '../disk/disk-error.ts'
import { jsonLine, textLine } from './log-line.ts'
import type { LogLine } from './log-line.ts'
import { NodeLoggerLevels } from './logger-levels.ts'

export interface LoggingOptions {
  /** The initial level of `root`; INFO by default. */
  readonly level?: LogLevel
  /** `json` writes one object per line. The default is `SAMSA_LOG_FORMAT`, or `text`. */
  readonly format?: 'json' | 'text'
  /**
   * The file descriptor for the lines. The default is 2, standard error, because commands use
   * standard output.
   */
  readonly descriptor?: number
  /** Fields for each line on the file descriptor, if several processes write to it. */
  readonly fields?: LogFields | undefined
  /** Receives the lines instead of the file descriptor. */
  readonly sink?: (line: LogLine) => void
}

/** Creates the loggers of the process. They write synchronously, so that a crash loses no lines. */
export function createLogging(options: LoggingOptions = {}): LoggerLevels {
  const format = options.format ?? (process.env['SAMSA_LOG_FORMAT'] === 'json' ? 'json' : 'text')
  const { fields } = options
  const formatLine = format === 'json' ? jsonLine : textLine
  const write = (line: LogLine): string =>
    formatLine(fields === undefined ? line : { ...line, fields: { ...line.fields, ...fields } })
  const descriptor = options.descriptor ?? 2
  const sink =
    options.sink ?? ((line: LogLine): void => writeFully(descriptor, Buffer.from(write(line))))
  return new NodeLoggerLevels(sink, Date.now, options.level ?? 'INFO')
}

/**
 * Writes all bytes. If a pipe is full (EAGAIN), retries for a short time and then drops the rest,
 * so that the node is not blocked.
 */
function writeFully(descriptor: number, bytes: Uint8Array): void {
  let at = 0
  for (let tries = 0; at < bytes.length && tries < 100;) {
    try {
      at += writeSync(descriptor, bytes, at)
    } catch (cause) {
      const code = systemCode(cause)
      // The reader has closed the pipe. The broker continues without a log.
      if (code !== 'EAGAIN' && code !== 'EINTR') return
      tries += 1
      if (code === 'EAGAIN') Atomics.wait(pause, 0, 0, 1)
    }
  }
}

const pause = new Int32Array(new SharedArrayBuffer(4))
