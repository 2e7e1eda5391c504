import { isRetriable, KafkaTimeoutError } from '@samsa/client'
import type { Consumer as NativeConsumer, TopicPartitionOffset } from '@samsa/client'
import { endsWithin, unlessAborted } from '@samsa/ports'
import { DISCONNECT_MS } from '../session.ts'
import { clock } from '../world.ts'
import { translateMembership } from './rejoin-errors.ts'

/** Limits the waits of commits, which the native consumer sends one after another. */
export class CommitCalls {
  readonly #native: NativeConsumer
  readonly #stopped: AbortSignal
  #queued = new AbortController()

  constructor(native: NativeConsumer, stopped: AbortSignal) {
    this.#native = native
    this.#stopped = stopped
  }

  async commit(offsets: readonly TopicPartitionOffset[]): Promise<void> {
    // A consumer that stops gives up only once.
    if (this.#stopped.aborted) this.#queued.signal.throwIfAborted()
    const queued = this.#queued
    const committed = this.#native.commitSync(offsets, { signal: queued.signal })
    try {
      // However many retries it has, a commit must not keep the consumer from stopping.
      await unlessAborted(committed, this.#stopped).catch(async () => {
        if (!(await endsWithin(clock, DISCONNECT_MS, committed)))
          throw new KafkaTimeoutError('The consumer has stopped before it could commit')
      })
    } catch (error) {
      // The commits behind this one have waited through its retries, and fail with it.
      const hasGivenUp = isRetriable(error) || error instanceof KafkaTimeoutError
      if (hasGivenUp && queued === this.#queued) {
        queued.abort(error)
        if (!this.#stopped.aborted) this.#queued = new AbortController()
      }
      throw translateMembership(error)
    }
  }
}
