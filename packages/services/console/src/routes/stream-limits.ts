import { rejectWith } from '@samsa/http'
import type { Session } from '../login/session.ts'

/** Each can hold tens of megabytes of records. */
const MAX_STREAMS = 32
const MAX_STREAMS_OF_USER = 8

/** Limits the number of streamed responses, and ends each with its session. */
export class StreamLimits {
  /** The user of each running stream. */
  readonly #streams = new Map<AsyncIterable<unknown>, string | null>()

  async *guard(events: AsyncIterable<unknown>, session: Session): AsyncGenerator {
    const ofUser = [...this.#streams.values()].filter(
      (user) => user !== null && user === session.user,
    )
    if (this.#streams.size >= MAX_STREAMS || ofUser.length >= MAX_STREAMS_OF_USER)
      rejectWith(429, 'Too many searches are running. Stop one of them.')
    this.#streams.set(events, session.user)
    try {
      for await (const event of events)
        yield (await session.isValid()) ? event : rejectWith(401, 'The session has ended')
    } finally {
      this.#streams.delete(events)
    }
  }
}
