import { sleep } from '@samsa/ports'
import { KafkaJSNonRetriableError, KafkaJSNumberOfRetriesExceeded } from '../errors/errors.ts'
import { RetryTimes } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { clock } from '../world.ts'

/** `bail` rejects the whole operation with its error. `retryTime` is in milliseconds. */
type Attempt<T> = (
  bail: (error?: Error) => void,
  retryCount: number,
  retryTime: number,
) => Promise<T>

const PROGRAMMING_ERRORS = ['RangeError', 'ReferenceError', 'SyntaxError', 'TypeError']

/** `kafkajs/src/retry`: repeats an attempt, unless its error has `retriable: false` or is a bug. */
export function createRetrier(options?: RetryOptions): <T>(attempt: Attempt<T>) => Promise<T> {
  return async <T>(attempt: Attempt<T>) => {
    const times = new RetryTimes(options)
    const bailed = Promise.withResolvers<never>()
    const bail = (error?: Error): void => bailed.reject(error ?? new Error('Aborted'))
    const repeat = async (): Promise<T> => {
      const { count: retryCount, currentMs: retryTime } = times
      const outcome = attempt(bail, retryCount, retryTime).then(
        (value) => ({ value }),
        (error: Error & { retriable?: boolean }) => ({ error }),
      )
      const result = await Promise.race([bailed.promise, outcome])
      if ('value' in result) return result.value
      const { error } = result
      if (error.retriable === false || PROGRAMMING_ERRORS.includes(error.name))
        throw new KafkaJSNonRetriableError(error, { cause: error.cause ?? error })
      const waitMs = times.next()
      if (waitMs === undefined)
        throw new KafkaJSNumberOfRetriesExceeded(error, { retryCount, retryTime })
      await Promise.race([bailed.promise, sleep(clock, waitMs)])
      return await repeat()
    }
    return await repeat()
  }
}
