import { messageOf } from '@samsa/stdx'
import { ConsumerStateError } from './consumer/consumer-errors.ts'
import { Consumer } from './consumer/consumer.ts'

/**
 * Anything that must be closed before the process exits: a `Kafka`, one of its clients, a server, a
 * connection pool.
 */
export interface Closeable {
  /** Releases the resource. If it returns a promise, the next resource waits for it. */
  close(): unknown
}

const SIGNALS = ['SIGINT', 'SIGTERM'] as const
/** Each call of `closeOnSignals` closes on its own, and the last one ends the process. */
let closings = 0

/**
 * Closes these one after another when the process receives SIGINT (Ctrl-C) or SIGTERM; then the
 * signal terminates the process. If a consumer is not closed, it remains a member of its group for
 * `session.timeout.ms`, and a consumer that is started after it receives no records until then. A
 * second signal terminates the process at once. If there are other listeners for the signal, they
 * decide when the process exits. Disposing of the result removes the signal listeners. Until all
 * are closed, an uncaught error is only a warning.
 */
export function closeOnSignals(...closeables: readonly Closeable[]): Disposable {
  const stop = (): void => {
    for (const signal of SIGNALS) process.off(signal, heard)
  }
  const close = async (signal: NodeJS.Signals): Promise<void> => {
    stop()
    closings++
    process.on('uncaughtException', survive)
    for (const closeable of closeables) {
      try {
        // The program may be working on the records of its last poll.
        await (closeable instanceof Consumer ? closeable[Symbol.asyncDispose]() : closeable.close())
      } catch (error) {
        process.emitWarning(`Closing failed: ${messageOf(error)}`, 'SamsaCloseWarning')
      }
    }
    process.off('uncaughtException', survive)
    if (--closings === 0 && process.listenerCount(signal) === 0) process.kill(process.pid, signal)
  }
  const heard = (signal: NodeJS.Signals): void => void close(signal)
  for (const signal of SIGNALS) process.on(signal, heard)
  return { [Symbol.dispose]: stop }
}

/**
 * A loop that goes on polling or sending fails at its closed client. That must not terminate the
 * process before the commits and the last records are sent.
 */
function survive(error: unknown): void {
  if (!(error instanceof ConsumerStateError))
    process.emitWarning(`Uncaught while closing: ${messageOf(error)}`, 'SamsaCloseWarning')
}
