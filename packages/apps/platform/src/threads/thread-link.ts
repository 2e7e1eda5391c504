import type { MessagePort, Worker } from 'node:worker_threads'
import { CallLink } from '@samsa/stdx'
import type { CallErrors } from '@samsa/stdx'
import { TooManyAttemptsError } from '@samsa/wire'

/** A TooManyAttemptsError crosses as its number of seconds, and other errors are cloned. */
const ERRORS: CallErrors = {
  encode: (error) => (error instanceof TooManyAttemptsError ? error.retryAfterSeconds : error),
  decode: (encoded) => (typeof encoded === 'number' ? new TooManyAttemptsError(encoded) : encoded),
  unobserved(error) {
    throw error
  },
}

/** The link between the broker's thread and one of services, from either side. */
export function linkThread<Remote extends Record<string, (...args: never[]) => unknown>>(
  port: MessagePort | Worker,
): CallLink<Remote> {
  const link = new CallLink<Remote>((message) => port.postMessage(message, []), ERRORS)
  port.on('message', link.receive)
  return link
}
