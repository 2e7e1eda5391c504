import {
  closeSync,
  constants,
  fdatasyncSync,
  fstatSync,
  openSync,
  statSync,
  writeSync,
} from 'node:fs'
import { isatty } from 'node:tty'
import { isMainThread } from 'node:worker_threads'
import { retry } from '@samsa/ports'
import type { RetryPolicy } from '@samsa/ports'
import { setting } from '../api/settings.ts'
import { sinkConnector } from '../api/sink.ts'
import type { SinkTaskContext } from '../api/sink.ts'
import type { SinkRecord } from '../data/record.ts'
import { displayText } from '../text/display.ts'

/** A named pipe must not block the thread, which other tasks may share. */
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | constants.O_NONBLOCK
const MAX_PAUSE_MS = 250
const STDOUT = 1
/** On Linux a pipe takes a write of this size as a whole or not at all; see pipe(7). */
const PIPE_BUF = 4096

/**
 * Appends the value of each record to a file, as one line. Its file calls are synchronous: one that
 * hangs then holds the thread of the task, and not one of libuv's four, which a broker needs too.
 */
export const fileSink = sinkConnector({
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  settings: {
    file: setting.string({
      default: null,
      importance: 'HIGH',
      doc: 'The file to append to. Standard output by default. In a pipe, lines of over 4 KiB from several tasks can mix.',
    }),
  },
  // The offsets are only in Kafka, so every change is valid.
  alterOffsets() {},

  async task({ file }, context) {
    if (!file) return { put: (records) => print(formatLines(records), context) }
    let descriptor = await openWhenRead(file, context)
    const isFile = fstatSync(descriptor).isFile()
    // A file takes a batch in one write, so the lines of several tasks do not mix.
    const write = isFile ? append : appendLines
    return {
      put: (records) => write(descriptor, Buffer.from(formatLines(records)), context),
      flush() {
        try {
          if (isFile) fdatasyncSync(descriptor)
        } catch (error) {
          // A task that continued would append the same lines again without end.
          context.raiseError(error)
          throw error
        }
      },
      stop() {
        if (descriptor >= 0) closeSync(descriptor)
        // Another file of the process may get the number.
        descriptor = -1
      },
    }
  },
})

/** Opens a file, or a named pipe as soon as it has a reader. */
async function openWhenRead(file: string, context: SinkTaskContext): Promise<number> {
  const policy: RetryPolicy = {
    isRetriable: (error) => hasCode(error, 'ENXIO') && statSync(file).isFIFO(),
    backoff: () => MAX_PAUSE_MS,
    signal: context.signal,
    onRetry: () => context.warning('file', `The task waits for a reader of the pipe ${file}`),
  }
  return await retry(context.world, policy, () => {
    context.checkPath(file)
    const descriptor = openSync(file, FLAGS, 0o600)
    context.warning('file', undefined)
    return descriptor
  })
}

/** Rejects if standard output does not take the text, so that its offsets are not committed. */
function print(text: string, context: SinkTaskContext): Promise<void> {
  // A thread's `process.stdout` reports no errors. A console of Windows needs it for its encoding.
  if (!isMainThread && !isatty(STDOUT)) return appendLines(STDOUT, Buffer.from(text), context)
  return new Promise((resolve, reject) => {
    process.stdout.write(text, (error) => (error ? reject(error) : resolve()))
  })
}

/** Writes a few whole lines at a time, so that other tasks cannot write into a line in a full pipe. */
async function appendLines(
  descriptor: number,
  lines: Buffer,
  context: SinkTaskContext,
): Promise<void> {
  for (let rest = lines; rest.length > 0;) {
    const length = 1 + Math.max(rest.lastIndexOf('\n', PIPE_BUF - 1), rest.indexOf('\n'))
    await append(descriptor, rest.subarray(0, length), context)
    rest = rest.subarray(length)
  }
}

/** Writes all bytes. Waits while a pipe is full. */
async function append(descriptor: number, bytes: Buffer, context: SinkTaskContext): Promise<void> {
  let pauseMs = 1
  for (let written = 0; written < bytes.length;) {
    try {
      written += writeSync(descriptor, bytes, written)
      pauseMs = 1
    } catch (error) {
      if (!hasCode(error, 'EAGAIN')) throw error
      await context.sleep(pauseMs)
      context.signal.throwIfAborted()
      pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)
    }
  }
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code
}

function formatLines(records: readonly SinkRecord[]): string {
  let text = ''
  for (const { value } of records) text += `${displayText(value)}\n`
  return text
}
