import { constants, fdatasync, statSync, writeSync } from 'node:fs'
import { open } from 'node:fs/promises'
import type { FileHandle } from 'node:fs/promises'
import { promisify } from 'node:util'
import { setting } from '../api/settings.ts'
import { sinkConnector } from '../api/sink.ts'
import type { SinkTaskContext } from '../api/sink.ts'
import type { SinkRecord } from '../data/record.ts'
import { displayText } from '../text/display.ts'

/**
 * A named pipe must not block: `open` would hold one of the four threads that do the file work of
 * the whole process, and a write would hold the thread of other tasks.
 */
const FLAGS = constants.O_WRONLY | constants.O_CREAT | constants.O_APPEND | constants.O_NONBLOCK
const MAX_PAUSE_MS = 250

/** Appends the value of each record to a file, as one line. */
export const fileSink = sinkConnector({
  className: 'org.apache.kafka.connect.file.FileStreamSinkConnector',
  settings: {
    file: setting.string({
      default: null,
      importance: 'HIGH',
      doc: 'The file to append to. Standard output by default.',
    }),
  },
  // The offsets are only in Kafka, so every change is valid.
  alterOffsets() {},

  async task({ file }, context) {
    if (!file)
      return {
        put: (records) =>
          new Promise((resolve) => process.stdout.write(formatLines(records), () => resolve())),
      }
    const handle = await openWhenRead(file, context)
    const canSync = (await handle.stat()).isFile()
    return {
      // One write for each batch, so that the lines of several tasks do not mix.
      put: (records) => append(handle.fd, Buffer.from(formatLines(records)), context),
      // By the descriptor, because of findings/yarn-pnp-file-handle.sh.
      flush: () => (canSync ? promisify(fdatasync)(handle.fd) : undefined),
      stop: () => handle.close(),
    }
  },
})

/** Opens a file, or a named pipe as soon as it has a reader. */
async function openWhenRead(file: string, context: SinkTaskContext): Promise<FileHandle> {
  for (;;) {
    context.checkPath(file)
    try {
      const handle = await open(file, FLAGS, 0o600)
      context.warning('file', undefined)
      return handle
    } catch (error) {
      if (!hasCode(error, 'ENXIO') || !statSync(file).isFIFO()) throw error
    }
    context.warning('file', `The task waits for a reader of the pipe ${file}`)
    await context.sleep(MAX_PAUSE_MS)
    context.signal.throwIfAborted()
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
