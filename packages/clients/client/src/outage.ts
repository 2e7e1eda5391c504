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

function isAway(error: Error): boolean {
  // By its name, because `@samsa/serde` depends on this package.
  if (error.name === 'RegistryUnavailableError') return true
  return error instanceof KafkaTimeoutError || isTransportError(error)
}
