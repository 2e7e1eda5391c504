import { murmur2 } from '@samsa/client'
import type { ICustomPartitioner, Message, PartitionerArgs } from './types.ts'
import { random } from '../world.ts'

function toPositive(hash: number): number {
  return hash & 0x7fffffff
}

/**
 * Chooses the partition by key. Messages without a key go in turn to the partitions that have a
 * leader.
 */
function partitioner(hash: (key: Uint8Array) => number): ICustomPartitioner {
  return () => {
    const turns = new Map<string, number>()
    return ({ topic, partitionMetadata, message }: PartitionerArgs): number => {
      if (message.partition !== undefined && message.partition !== null) return message.partition
      const key = keyBytes(message)
      if (key !== undefined) return toPositive(hash(key)) % partitionMetadata.length
      const turn = (turns.get(topic) ?? random.below(0x7fffffff)) + 1
      turns.set(topic, turn)
      const available = partitionMetadata.filter(({ leader }) => leader >= 0)
      const among = available.length > 0 ? available : partitionMetadata
      return among[toPositive(turn) % among.length]?.partitionId ?? 0
    }
  }
}

function keyBytes({ key }: Message): Uint8Array | undefined {
  if (key === null || key === undefined) return undefined
  return typeof key === 'string' ? Buffer.from(key) : key
}

/**
 * The hash function of kafkajs 1: murmur2 with floating-point numbers, which rounds instead of
 * overflowing, and uses the last bytes twice. It is needed so that keys stay on their partitions.
 */
export function legacyMurmur2(key: Uint8Array): number {
  const multiplier = 0x5bd1e995
  const at = (index: number): number => key[index] ?? 0
  let hash = 0x9747b28c ^ key.length
  for (let word = 0; word < key.length; word += 4) {
    let mixed =
      (at(word) + (at(word + 1) << 8) + (at(word + 2) << 16) + (at(word + 3) << 24)) * multiplier
    mixed = (mixed ^ (mixed >>> 24)) * multiplier
    hash = (hash * multiplier) ^ mixed
  }
  const whole = key.length & ~3
  const rest = key.length - whole
  if (rest === 3) hash ^= at(whole + 2) << 16
  if (rest >= 2) hash ^= at(whole + 1) << 8
  if (rest >= 1) hash = (hash ^ at(whole)) * multiplier
  hash = (hash ^ (hash >>> 13)) * multiplier
  return hash ^ (hash >>> 15)
}

const DefaultPartitioner = partitioner(murmur2)

/**
 * The built-in partitioners, for `createPartitioner` of a producer. They hash the key; messages
 * without one go in turn to the partitions that have a leader.
 */
export const Partitioners = {
  /** Chooses the same partitions as the Java client. */
  DefaultPartitioner,
  /** The partitioner of kafkajs before version 2. */
  LegacyPartitioner: partitioner(legacyMurmur2),
  /** The older name of `DefaultPartitioner`: murmur2 of the key, as in the Java client. */
  JavaCompatiblePartitioner: DefaultPartitioner,
} as const
