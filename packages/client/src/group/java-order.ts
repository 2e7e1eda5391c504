import { inJavaOrder, javaBucketCount } from '@samsa/stdx'

/**
 * Sorts keys like a java.util.HashMap into which they were inserted one by one. Kafka's assignors iterate over such maps, and a
 * leader with this client must compute the same assignment as one with the Java client.
 */
export function inHashMapOrder<T>(keys: readonly T[], hashOf: (key: T) => number, filledBy: 'put' | 'computeIfAbsent' = 'put'): T[] {
  return inJavaOrder(keys, hashOf, javaBucketCount(keys.length), filledBy)
}
