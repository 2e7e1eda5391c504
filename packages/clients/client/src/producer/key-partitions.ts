import { crc32 } from 'node:zlib'
import { murmur2 } from '@samsa/stdx'

/**
 * The partitioners that place a record by a hash of its key. `default` is that of Java's client and
 * of kafkajs 2. The others are the defaults of the clients that they are named after.
 */
export const keyPartitioners = ['default', 'librdkafka', 'sarama', 'platformatic'] as const
/** One of {@link keyPartitioners}. */
export type KeyPartitioner = (typeof keyPartitioners)[number]

const hashes: Readonly<Record<KeyPartitioner, (key: Uint8Array) => number>> = {
  default: (key) => murmur2(key) & 0x7fffffff,
  librdkafka: (key) => crc32(key),
  sarama: (key) => Math.abs(fnv1a(key)),
  platformatic: (key) => murmur2(key) >>> 0,
}

/**
 * The partition of a record with this serialized key, from 0: a hash modulo the number of
 * partitions. By default the hash is murmur2 without its sign bit, as in Java.
 */
export function partitionForKey(
  key: Uint8Array,
  partitionCount: number,
  partitioner: KeyPartitioner = 'default',
): number {
  return hashes[partitioner](key) % partitionCount
}

/** FNV-1a with 32 bits, as a signed number. */
function fnv1a(bytes: Uint8Array): number {
  let hash = 0x811c9dc5 | 0
  for (const byte of bytes) hash = Math.imul(hash ^ byte, 0x01000193)
  return hash
}
