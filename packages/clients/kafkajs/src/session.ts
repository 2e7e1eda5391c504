import { Admin, isRetriable, SslAuthenticationError } from '@samsa/client'
import type { Cluster } from '@samsa/client'
import { endsWithin, sleep } from '@samsa/ports'
import type { ClientEnvironment } from './client-environment.ts'
import { KafkaJSNonRetriableError } from './errors/errors.ts'
import { retriesExceeded, translateAttempt, translating } from './errors/translation.ts'
import type { ClusterNeeds } from './native-cluster.ts'
import { outageRetry, RetryTimes } from './retry.ts'
import { translateAuthenticationFailure } from './sasl.ts'
import { clock } from './world.ts'

/** How long `disconnect` waits for calls that retry, unless `requestTimeout` is longer. */
export const DISCONNECT_MS = 30_000

/**
 * The connections of a client between `connect` and `disconnect`. These calls take effect in their
 * order, and a repeated one shares the work of the one before.
 */
export class Session {
  readonly #environment: ClientEnvironment
  readonly #needs: ClusterNeeds
  readonly #calls = new Set<Promise<unknown>>()
  #cluster: Promise<Cluster> | undefined
  /** The last call, while it runs. */
  #last:
    | { readonly kind: string; readonly done: Promise<void>; readonly overtaken: AbortController }
    | undefined

  constructor(environment: ClientEnvironment, needs: ClusterNeeds) {
    this.#environment = environment
    this.#needs = needs
  }

  /** It connects when it is used, so admins and consumers also work without `connect`. */
  cluster(): Promise<Cluster> {
    return (this.#cluster ??= this.#environment
      .createCluster(this.#needs)
      .catch((error: unknown) => {
        this.#cluster = undefined
        throw error
      }))
  }

  /** Calls `use` with a native admin, and converts its errors. */
  async ask<T>(use: (admin: Admin) => Promise<T>): Promise<T> {
    const call = async (): Promise<T> => await use(new Admin(await this.cluster()))
    return await this.track(translating(call, this.#needs.retry))
  }

  /** Makes `disconnect` wait for a call, as kafkajs does for its requests. */
  async track<T>(call: Promise<T>): Promise<T> {
    this.#calls.add(call)
    try {
      return await call
    } finally {
      this.#calls.delete(call)
    }
  }

  /** Sends nothing if a connection is open. A later `disconnect` ends its retries. */
  async connect(): Promise<void> {
    await this.#inTurn('connect', async (signal) => {
      const cluster = await this.cluster().catch((error: unknown) => {
        throw translateAttempt(error)
      })
      try {
        await this.#reach(cluster, signal)
      } catch (error) {
        // Programs do not disconnect a client that has never connected.
        if (cluster.brokers.size === 0) await this.#close()
        throw error
      }
      this.#environment.cluster.brokerPool.metadata.clusterId = cluster.clusterId ?? undefined
    })
  }

  /** Waits for the calls in progress, runs `finish` in the time that is left, and closes. */
  async disconnect(finish?: (timeoutMs: number) => Promise<void>): Promise<void> {
    await this.#inTurn('disconnect', async () => {
      const limitMs = Math.max(this.#environment.requestTimeoutMs, DISCONNECT_MS)
      const deadlineMs = clock.monotonicMs() + limitMs
      await endsWithin(clock, limitMs, Promise.allSettled(this.#calls))
      await finish?.(Math.max(0, deadlineMs - clock.monotonicMs()))
      await this.#close()
    })
  }

  #inTurn(kind: string, work: (overtaken: AbortSignal) => Promise<void>): Promise<void> {
    const before = this.#last
    if (before?.kind === kind) return before.done
    before?.overtaken.abort(
      new KafkaJSNonRetriableError('disconnect() was called before a broker could be reached'),
    )
    const overtaken = new AbortController()
    const start = (): Promise<void> => work(overtaken.signal)
    const done: Promise<void> = (before?.done.then(start, start) ?? start()).finally(() => {
      if (this.#last?.done === done) this.#last = undefined
    })
    this.#last = { kind, done, overtaken }
    return done
  }

  async #reach(cluster: Cluster, signal: AbortSignal): Promise<void> {
    const { retry, saslMechanism, hasSaslProvider, logger } = this.#environment
    const times = new RetryTimes(hasSaslProvider ? outageRetry(retry) : retry)
    for (;;) {
      try {
        await (cluster.brokers.size === 0 ? cluster.refresh([]) : cluster.anyNode())
        return
      } catch (thrown) {
        const error =
          translateAuthenticationFailure(thrown, saslMechanism) ?? translateAttempt(thrown)
        const attempt = { retryCount: times.count, retryTime: times.currentMs }
        logger.namespace('BrokerPool').error(`Failed to connect: ${error.message}`, attempt)
        // kafkajs retries a rejected certificate in vain, and ends with this error.
        if (thrown instanceof SslAuthenticationError) throw retriesExceeded(error, retry)
        if (!isRetriable(thrown)) throw error
        const waitMs = times.next()
        if (waitMs === undefined) throw retriesExceeded(error, retry)
        await sleep(clock, waitMs, signal)
      }
    }
  }

  async #close(): Promise<void> {
    const closing = this.#cluster
    this.#cluster = undefined
    await (await closing?.catch(() => undefined))?.close()
  }
}
