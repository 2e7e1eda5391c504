// A validator returns new objects, which lack what a decoder has kept under the symbol KEPT.
import { KEPT, withKeptOf } from '../json/lossless-json.ts'
import { isLiteral, mapProperties } from './plain-data.ts'
import { findDifference } from './typed-json.ts'

/** The format of the first hidden content in a value; undefined if it has none. */
export function findHiddenFormat(value: unknown): string | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  let format = (value as { [KEPT]?: { format: string } })[KEPT]?.format
  if (Array.isArray(value)) for (const item of value) format ??= findHiddenFormat(item)
  else if (isLiteral(value)) for (const name in value) format ??= findHiddenFormat(value[name])
  return format
}

/** `made`, or a copy of it with the content that `original` hides at the same places. */
export function withHiddenContentOf(original: unknown, made: unknown): unknown {
  if (original === made || findHiddenFormat(original) === undefined) return made
  if (Array.isArray(original) && Array.isArray(made)) {
    const unused = new Set(original.keys())
    // A transform may have sorted or filtered the items.
    const partners = made.map((item, index) => {
      const isEqual = (at: number): boolean =>
        unused.has(at) && findDifference(original[at], item, true) === undefined
      const partner = isEqual(index) ? index : findIn(unused, isEqual)
      if (partner !== undefined) unused.delete(partner)
      return partner
    })
    const isInPlace =
      original.length === made.length && partners.every((at, index) => (at ?? index) === index)
    const items = made.map((item, index) =>
      withHiddenContentOf(original[isInPlace ? index : (partners[index] ?? -1)], item),
    )
    return isInPlace ? withKeptOf(original, items) : items
  }
  if (!isLiteral(original) || !isLiteral(made)) return made
  const copy = mapProperties(made, (member, name) => withHiddenContentOf(original[name], member))
  return withKeptOf(original, copy)
}

/** The console's page is checked with this package, and without the helpers of iterators. */
function findIn(indexes: Set<number>, matches: (index: number) => boolean): number | undefined {
  for (const index of indexes) if (matches(index)) return index
  return undefined
}
