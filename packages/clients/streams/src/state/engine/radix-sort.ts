import type { Arena } from './arena.ts'
import { compareBytes } from './bytes.ts'

const INSERTION_SORT_BELOW = 12

/**
 * The ids of an arena in the order of their keys, which are distinct: a radix sort, most
 * significant byte first.
 */
export function sortedIds(arena: Arena): Int32Array {
  const { bytes } = arena
  const ids = arena.ids()
  const moved = new Int32Array(ids.length)
  // 0 for a key that has ended, otherwise its byte plus 1.
  const digits = new Uint16Array(ids.length)
  const counts = new Int32Array(257)
  const ranges = [{ start: 0, end: ids.length, depth: 0 }]
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop()) {
    const { start, end } = range
    if (end - start < INSERTION_SORT_BELOW) {
      insertionSort(arena, ids, start, end, range.depth)
      continue
    }
    const depth = commonPrefixBytes(arena, ids, start, end, range.depth)
    let lowest = 256
    let highest = 0
    for (let index = start; index < end; index++) {
      const id = ids[index] as number
      const at = arena.keyAt(id) + depth
      const digit = at < arena.keyEnd(id) ? (bytes[at] as number) + 1 : 0
      digits[index] = digit
      counts[digit] = (counts[digit] as number) + 1
      lowest = Math.min(lowest, digit)
      highest = Math.max(highest, digit)
    }
    for (let digit = lowest, at = start; digit <= highest; digit++) {
      const count = counts[digit] as number
      if (count > 1) ranges.push({ start: at, end: at + count, depth: depth + 1 })
      counts[digit] = at
      at += count
    }
    for (let index = start; index < end; index++)
      moved[(counts[digits[index] as number] as number)++] = ids[index] as number
    for (let index = start; index < end; index++) ids[index] = moved[index] as number
    counts.fill(0, lowest, highest + 1)
  }
  return ids
}

/** The length of the prefix that the keys share, which is at least `depth`. */
function commonPrefixBytes(
  arena: Arena,
  ids: Int32Array,
  start: number,
  end: number,
  depth: number,
): number {
  const { bytes } = arena
  const firstAt = arena.keyAt(ids[start] as number)
  let common = arena.keyEnd(ids[start] as number) - firstAt
  for (let index = start + 1; index < end && common > depth; index++) {
    const at = arena.keyAt(ids[index] as number)
    const limit = Math.min(common, arena.keyEnd(ids[index] as number) - at)
    common = depth
    while (common < limit && bytes[at + common] === bytes[firstAt + common]) common++
  }
  return common
}

function insertionSort(
  arena: Arena,
  ids: Int32Array,
  start: number,
  end: number,
  depth: number,
): void {
  const { bytes } = arena
  for (let index = start + 1; index < end; index++) {
    const id = ids[index] as number
    let hole = index
    for (; hole > start; hole--) {
      const other = ids[hole - 1] as number
      if (
        compareBytes(
          bytes,
          arena.keyAt(other) + depth,
          arena.keyEnd(other),
          bytes,
          arena.keyAt(id) + depth,
          arena.keyEnd(id),
        ) < 0
      )
        break
      ids[hole] = other
    }
    ids[hole] = id
  }
}
