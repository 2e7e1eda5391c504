import type { KafkaOptions, StartOptions, TestTopicMap } from './kafka-options.ts'
import { TestKafka } from './test-kafka.ts'

/**
 * Starts a broker with a schema registry, and with the topics of a map of `@samsa/serde`.
 * `produce` and `records` then have the types of each topic, and other names do not compile.
 */
export function startKafka<const Topics extends TestTopicMap>(
  options: Omit<KafkaOptions, 'topics' | 'registry'> & {
    readonly topics: Topics
    readonly registry?: true
  },
): Promise<TestKafka<Topics>>
/**
 * Starts a broker in this process, or with `brokers` a cluster, on free ports of the loopback
 * interface. Any Kafka client can use it.
 *
 * Resolves when clients can connect and the `topics` exist. It runs on the test's event loop, so
 * synchronous code must not wait for it. Close it, or use `await using`. If the start fails,
 * everything is released before the call rejects.
 *
 * @example
 * ```ts
 * await using kafka = await startKafka({ topics: ['orders'] })
 * await kafka.client().producer().send({ topic: 'orders', value: 'a lamp' })
 * const [record] = await kafka.records('orders', { atLeast: 1 })
 * ```
 */
export function startKafka(options?: KafkaOptions): Promise<TestKafka>
export async function startKafka(options: StartOptions = {}): Promise<object> {
  const kafka = new TestKafka(options)
  try {
    await kafka.start()
  } catch (error) {
    await kafka.close()
    throw error
  }
  return kafka
}
