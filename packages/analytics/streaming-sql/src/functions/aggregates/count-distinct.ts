// Estimates the number of distinct values from their smallest hashes: the more values there are,
// the closer those are to zero (Beyer and others, "On synopses for distinct-value estimation under
// multiset operations", 2007). The state is those hashes in order. Up to KEPT values it has them
// all, and after that few records change it.
import { identity } from '../../types/compare.ts'
import { BYTES } from '../../types/sql-type.ts'
import type { Value } from '../../types/value.ts'
import type { AggregateFunction, Aggregation, CallSite } from '../definition.ts'

/** The standard error is 1 / sqrt(KEPT), which is 2 %. */
const KEPT = 2500
const HASH_BYTES = 6
const HASH_RANGE = 2 ** (8 * HASH_BYTES)

/** States outlive releases, so this must never change. */
function hash(text: string): number {
  let high = 0x9e3779b9
  let low = 0x7f4a7c15
  for (let at = 0; at < text.length; at++) {
    high = mix(high ^ text.charCodeAt(at))
    low = mix(low + high)
  }
  return (mix(high + low) >>> 16) * 2 ** 32 + (low >>> 0)
}

/** The finalizer of MurmurHash3. */
function mix(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
  return second ^ (second >>> 16)
}

const sizeOf = (hashes: Buffer) => hashes.length / HASH_BYTES
const hashAt = (hashes: Buffer, index: number) => hashes.readUIntBE(index * HASH_BYTES, HASH_BYTES)

function insert(hashes: Buffer, added: number): Buffer {
  const size = sizeOf(hashes)
  if (size === KEPT && added >= hashAt(hashes, KEPT - 1)) return hashes
  let low = 0
  for (let high = size; low < high;) {
    const middle = (low + high) >>> 1
    if (hashAt(hashes, middle) < added) low = middle + 1
    else high = middle
  }
  if (low < size && hashAt(hashes, low) === added) return hashes
  const grown = Buffer.allocUnsafe(Math.min(size + 1, KEPT) * HASH_BYTES)
  const offset = low * HASH_BYTES
  hashes.copy(grown, 0, 0, offset)
  hashes.copy(grown, grown.writeUIntBE(added, offset, HASH_BYTES), offset)
  return grown
}

function merge(left: Buffer, right: Buffer): Buffer {
  if (left.length < right.length) return merge(right, left)
  let merged = left
  for (let index = 0; index < sizeOf(right); index++) merged = insert(merged, hashAt(right, index))
  return merged
}

function estimate(hashes: Buffer): number {
  if (sizeOf(hashes) < KEPT) return sizeOf(hashes)
  return Math.max(KEPT, Math.round(((KEPT - 1) * HASH_RANGE) / hashAt(hashes, KEPT - 1)))
}

function countDistinct({ types }: CallSite): Aggregation {
  const identify = identity(types[0]!)
  return {
    stateType: BYTES,
    initial: Buffer.alloc(0),
    add: (hashes: Buffer, value: Value) => insert(hashes, hash(String(identify(value)))),
    merge,
    result: estimate,
  }
}

export const COUNT_DISTINCT: AggregateFunction = {
  kind: 'AGGREGATE',
  name: 'COUNT_DISTINCT',
  description:
    'The number of different values that are not NULL: exact below 2,500, and then an estimate ' +
    'with a standard error of 2 %. Only for streams.',
  signatures: { '(value ANY) -> BIGINT': countDistinct },
}
