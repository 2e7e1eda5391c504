import { KafkaJSNonRetriableError, KafkaJSProtocolError } from '../errors/errors.ts'

/** Errors that a retry of the handler cannot fix. */
const UNRECOVERABLE: readonly string[] = [
  'RangeError',
  'ReferenceError',
  'SyntaxError',
  'TypeError',
]

/** The error with which the consumer crashes, or undefined if this one is retried. */
export function finalError(error: Error, hasJoined: boolean): Error | undefined {
  if (error.name === 'KafkaJSNotImplemented') return error
  // Programs read the `type` of a broker's rejection. kafkajs reports that of the first join
  // itself, and a later one as the cause.
  if (error instanceof KafkaJSProtocolError && !error.retriable)
    return hasJoined ? new KafkaJSNonRetriableError(error, { cause: error }) : error
  const isMarkedFinal = 'retriable' in error && error.retriable === false
  if (!UNRECOVERABLE.includes(error.name) && !isMarkedFinal) return undefined
  return new KafkaJSNonRetriableError(error, { cause: error.cause ?? error })
}
