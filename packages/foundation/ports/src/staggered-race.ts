import type { Clock, Timer } from './clock.ts'

/** The delay of RFC 8305 between two attempts to connect. */
const FIRST_DELAY_MS = 250
const LONGEST_DELAY_MS = 1000

export interface RaceOptions {
  /**
   * The time before the second attempt; 250 ms by default. It doubles up to a second. With Infinity
   * each attempt waits until the one before has failed.
   */
  readonly delayMs?: number
  /** Whether an error ends the race at once. */
  readonly isFatal?: (error: unknown) => boolean
}

/**
 * Starts the attempts in order, and resolves with the first result. The next attempt starts when
 * one fails, or when the last one has taken some time; the earlier ones continue. Their signal is
 * aborted when the race is over.
 *
 * @throws an AggregateError with the errors in the order of the attempts, if all have failed.
 */
export function staggeredRace<T>(
  clock: Clock,
  attempts: readonly ((signal: AbortSignal) => Promise<T>)[],
  { delayMs = FIRST_DELAY_MS, isFatal }: RaceOptions = {},
): Promise<T> {
  const { promise, resolve, reject } = Promise.withResolvers<T>()
  const over = new AbortController()
  const errors: unknown[] = []
  let [started, failed] = [0, 0]
  let timer: Timer | undefined
  const end = (): void => {
    timer?.cancel()
    over.abort()
  }
  const fail = (error: unknown): void => {
    reject(error)
    end()
  }
  const startNext = (): void => {
    timer?.cancel()
    if (over.signal.aborted) return
    if (failed === attempts.length) return fail(new AggregateError(errors, 'all attempts failed'))
    const index = started
    const attempt = attempts[index]
    if (attempt === undefined) return
    if (++started < attempts.length && delayMs !== Infinity)
      timer = clock.after(
        Math.min(delayMs * 2 ** index, Math.max(delayMs, LONGEST_DELAY_MS)),
        startNext,
      )
    attempt(over.signal).then(
      (result) => {
        resolve(result)
        end()
      },
      (error: unknown) => {
        if (isFatal?.(error) === true) return fail(error)
        errors[index] = error
        failed++
        startNext()
      },
    )
  }
  startNext()
  return promise
}
