// The compatibility of `allOf`, `anyOf` and `oneOf`.
import { printJson, sortedJson } from '../json-text.ts'
import { problem } from './problem.ts'
import type { Compare, Problem } from './problem.ts'
import type { Combination, DirectShape, Shape } from './shape.ts'

/** Decides for two shapes of which only one is a combination. */
export function readsThroughMember(
  reader: DirectShape,
  writer: DirectShape,
  compare: Compare,
): boolean {
  const isChoice = 'members' in reader && (reader.kind !== 'allOf' || reader.members.length === 1)
  if (isChoice) return reader.members.some((member) => compare(member, writer).length === 0)
  const isIntersection =
    'members' in writer && (writer.kind === 'allOf' || writer.members.length === 1)
  if (isIntersection) return writer.members.some((member) => compare(reader, member).length === 0)
  return false
}

export function* combinationProblems(
  reader: Combination,
  writer: Combination,
  compare: Compare,
): Generator<Problem> {
  if (!isComparable(reader, writer)) {
    yield problem(
      'COMBINED_TYPE_CHANGED',
      '',
      `has ${reader.kind} where the other has ${writer.kind}`,
    )
    return
  }
  const [readers, writers] = [distinctMembers(reader), distinctMembers(writer)]
  if (reader.kind === 'allOf' && readers.length > writers.length)
    yield problem('PRODUCT_TYPE_EXTENDED', '', 'has more constraints than the other')
  if (writer.kind !== 'allOf' && readers.length < writers.length)
    yield problem('SUM_TYPE_NARROWED', '', 'has fewer alternatives than the other')
  const pairs = maximumMatching(
    readers,
    writers,
    (read, written) => compare(read, written).length === 0,
  )
  const paired = new Set(pairs.values())
  const [read, written] = [
    readers.find((member) => !pairs.has(member)),
    writers.find((member) => !paired.has(member)),
  ]
  if (read === undefined || written === undefined) return
  const [cause] = compare(read, written)
  yield problem(
    'COMBINED_TYPE_SUBSCHEMAS_CHANGED',
    '',
    `${cause?.words} (in a part${cause?.path === '' ? '' : `, at ${cause?.path}`})`,
  )
}

/** With a single member, the three kinds mean the same. */
function isComparable(reader: Combination, writer: Combination): boolean {
  if (reader.kind === writer.kind || reader.kind === 'anyOf') return true
  if (writer.members.length === 1) return reader.members.length === 1 || reader.kind === 'oneOf'
  return reader.members.length === 1 && writer.kind === 'allOf'
}

function distinctMembers({ node, members }: Combination): Shape[] {
  return [
    ...new Map(
      members.map((member) => [
        member.node === node ? member : printJson(sortedJson(member.node)),
        member,
      ]),
    ).values(),
  ]
}

/**
 * Pairs as many readers with writers as possible, by augmenting paths (Kuhn's algorithm). Returns
 * the writers by reader.
 */
function maximumMatching<T>(
  readers: readonly T[],
  writers: readonly T[],
  fits: (reader: T, writer: T) => boolean,
): Map<T, T> {
  const pairs = new Map<T, T>()
  const free = new Set(readers)
  const place = (writer: T, tried: Set<T>): boolean => {
    const canMove = ([reader, holder]: [T, T]): boolean => {
      if (tried.has(reader) || !fits(reader, writer)) return false
      tried.add(reader)
      return place(holder, tried)
    }
    const reader =
      free.values().find((candidate) => fits(candidate, writer)) ??
      pairs.entries().find(canMove)?.[0]
    if (reader === undefined) return false
    free.delete(reader)
    pairs.set(reader, writer)
    return true
  }
  for (const writer of writers) place(writer, new Set())
  return pairs
}
