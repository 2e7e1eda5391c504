import { isRetriable, KafkaClientError } from '@samsa/client'
import type { OperationOptions } from '@samsa/client'
import { KafkaJSError, KafkaJSRequestTimeoutError } from '../errors/errors.ts'
import { retriesExceeded, translateAttempt } from '../errors/translation.ts'
import { lookupRetry, NO_TIMEOUT_MS, outageRetry, retriesOf, retryDurationMs } from '../retry.ts'
import type { RetryOptions } from '../retry.ts'
import { clock } from '../world.ts'

/**
 * Applies `retry` to the calls that wait for a transaction coordinator. The native producer must
 * learn the outcome of a request before it sends the next, so it keeps trying after a call has
 * given up, and the next call waits for that.
 */
export class TransactionCalls {
  readonly #retry: RetryOptions
  readonly #timeoutMs: number
  readonly #waiting = new Set<{ failures: number; readonly reject: (error: Error) => void }>()
  #last: Promise<unknown> = Promise.resolve()
  #end = new AbortController()

  constructor(retry: RetryOptions, requestTimeoutMs: number) {
    this.#retry = outageRetry(retry)
    // An attempt looks the coordinator up, and then asks it.
    this.#timeoutMs = retryDurationMs(retry, 2 * requestTimeoutMs)
  }

  /** Starts `call` when the earlier ones have ended in the native producer. */
  async run(call: (options: OperationOptions) => Promise<void>): Promise<void> {
    const { signal } = this.#end
    const running = this.#last.then(async () => {
      signal.throwIfAborted()
      await call({ timeoutMs: NO_TIMEOUT_MS, signal }).catch((error: unknown) => {
        throw translateAttempt(error)
      })
    })
    this.#last = running.catch(() => undefined)
    const { promise, reject } = Promise.withResolvers<never>()
    const timer = clock.after(this.#timeoutMs, () => {
      const message = `The transaction coordinator was not ready within ${this.#timeoutMs} ms`
      reject(retriesExceeded(new KafkaJSRequestTimeoutError(message), this.#retry))
    })
    await this.limited(Promise.race([running, promise])).finally(() => timer.cancel())
  }

  /** Settles like `work`, unless the requests to the coordinator use up its retries first. */
  async limited<T>(work: Promise<T>): Promise<T> {
    const { promise, reject } = Promise.withResolvers<never>()
    const waiter = { failures: 0, reject }
    this.#waiting.add(waiter)
    return await Promise.race([work, promise]).finally(() => this.#waiting.delete(waiter))
  }

  /** A request to the coordinator has failed. */
  failed(error: unknown): void {
    if (!isRetriable(error)) return
    // kafkajs has its default retries for a coordinator that loads, whatever the options say.
    const retry = error instanceof KafkaClientError ? lookupRetry({}, this.#retry) : this.#retry
    for (const waiter of this.#waiting)
      if (waiter.failures++ >= retriesOf(retry))
        waiter.reject(retriesExceeded(translateAttempt(error), retry))
  }

  /** Ends the calls of a native producer that was closed. */
  stop(): void {
    this.#end.abort(new KafkaJSError('The producer is disconnected'))
    this.#end = new AbortController()
  }
}
