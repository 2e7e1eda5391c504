import { CommitTimeoutError, KafkaClientError, KafkaTimeoutError } from './kafka-client-error.ts'
import { isTransportError } from './retry.ts'

const MOST_CAUSES = 10

/**
 * Whether work has failed because a broker, a token provider or a schema registry is away, so that
 * it can be repeated and no record is at fault. Waiting for a missing topic is not an outage.
 */
export function isOutage(error: unknown): boolean {
  // The transaction may still be committed. Repeating its work would write the records twice.
  if (error instanceof CommitTimeoutError) return false
  const chain: Error[] = []
  for (let cause = error; cause instanceof Error && chain.length < MOST_CAUSES; cause = cause.cause)
    chain.push(cause)
  const lacksTopic = chain.some((cause) => KafkaClientError.is(cause, 'UNKNOWN_TOPIC_OR_PARTITION'))
  return !lacksTopic && chain.some(isAway)
}

/** Repeats `attempt` during an outage. `pause` logs and backs off, or rejects to give up. */
export async function waitOutOutage<T>(
  attempt: () => Promise<T>,
  pause: (error: unknown, failures: number) => Promise<void>,
): Promise<T> {
  for (let failures = 0; ; failures++) {
    try {
      return await attempt()
    } catch (error) {
      if (!isOutage(error)) throw error
      await pause(error, failures)
    }
  }
}

function isAway(error: Error): boolean {
  // By its name, because `@samsa/serde` depends on this package.
  if (error.name === 'RegistryUnavailableError') return true
  return error instanceof KafkaTimeoutError || isTransportError(error)
}
