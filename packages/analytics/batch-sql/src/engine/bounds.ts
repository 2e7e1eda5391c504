import type { Comparison, Condition } from '../calls.ts'

/** The records of a partition that can meet a condition. All limits are inclusive. */
export interface Bounds {
  readonly minOffset: number
  readonly maxOffset: number
  readonly minTimeMs: number
  readonly maxTimeMs: number
}

const UNBOUNDED: Bounds = {
  minOffset: 0,
  maxOffset: Infinity,
  minTimeMs: -Infinity,
  maxTimeMs: Infinity,
}

/** Undefined if no record of the partition can meet the condition. */
export function computeBounds(condition: Condition, partition: number): Bounds | undefined {
  if ('column' in condition) return boundsOfComparison(condition, partition)
  const isAll = 'all' in condition
  const parts = (isAll ? condition.all : condition.any).map((part) =>
    computeBounds(part, partition),
  )
  const possible = parts.filter((part) => part !== undefined)
  if (isAll ? possible.length < parts.length : possible.length === 0) return undefined
  const [ofMinima, ofMaxima] = isAll ? [Math.max, Math.min] : [Math.min, Math.max]
  return possible.reduce(
    (left, right) => ({
      minOffset: ofMinima(left.minOffset, right.minOffset),
      maxOffset: ofMaxima(left.maxOffset, right.maxOffset),
      minTimeMs: ofMinima(left.minTimeMs, right.minTimeMs),
      maxTimeMs: ofMaxima(left.maxTimeMs, right.maxTimeMs),
    }),
    possible[0] ?? UNBOUNDED,
  )
}

function boundsOfComparison(
  { column, operator, value }: Comparison,
  partition: number,
): Bounds | undefined {
  const number = Number(value)
  const min = operator.startsWith('<') ? -Infinity : operator === '>' ? number + 1 : number
  const max = operator.startsWith('>') ? Infinity : operator === '<' ? number - 1 : number
  if (column === '_partition') return min <= partition && partition <= max ? UNBOUNDED : undefined
  if (column === '_offset') return { ...UNBOUNDED, minOffset: min, maxOffset: max }
  return column === '_timestamp'
    ? { ...UNBOUNDED, minTimeMs: Math.floor(min / 1000), maxTimeMs: Math.ceil(max / 1000) }
    : UNBOUNDED
}
