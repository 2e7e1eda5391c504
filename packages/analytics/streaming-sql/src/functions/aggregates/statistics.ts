// Variance and correlation, from the distances to the means. Unlike sums of plain squares, those
// keep their digits when values are large and close together (Chan, Golub and LeVeque, "Updating
// formulae and a pairwise algorithm for computing sample variances", 1979).
//
// A row is added by merging the state of that one row, and taken out with a negative count.
import { DOUBLE } from '../../types/sql-type.ts'
import type { SqlType } from '../../types/sql-type.ts'
import type { AggregateFunction, Aggregation } from '../definition.ts'

/** `squares` is the sum of the squared distances to the mean. */
type Spread = readonly [count: number, sum: number, squares: number]

/** The last three are sums of products of distances, times `count`: exact for integers. */
type Pairs = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number]

const NO_SPREAD: Spread = [0, 0, 0]
const NO_PAIRS: Pairs = [0, 0, 0, 0, 0, 0]

function structOfDoubles(...names: string[]): SqlType {
  return { kind: 'STRUCT', fields: names.map((name) => ({ name, type: DOUBLE })) }
}

function mergeSpreads(left: Spread, right: Spread): Spread {
  if (left[0] === 0 || right[0] === 0) return left[0] === 0 ? right : left
  const [count, sum] = [left[0] + right[0], left[1] + right[1]]
  if (count <= 1) return count === 0 ? NO_SPREAD : [1, sum, 0]
  const gap = right[1] * count - sum * right[0]
  return [count, sum, Math.max(0, left[2] + right[2] + (gap * gap) / (left[0] * right[0] * count))]
}

function mergePairs(left: Pairs, right: Pairs): Pairs {
  if (left[0] === 0 || right[0] === 0) return left[0] === 0 ? right : left
  const [count, x, y] = [left[0] + right[0], left[1] + right[1], left[2] + right[2]]
  if (count <= 1) return count === 0 ? NO_PAIRS : [1, x, y, 0, 0, 0]
  const [xGap, yGap] = [right[1] * count - x * right[0], right[2] * count - y * right[0]]
  const join = (at: 3 | 4 | 5, gaps: number) =>
    (count * (right[0] * left[at] + left[0] * right[at]) + gaps) / (left[0] * right[0])
  return [count, x, y, join(3, xGap * xGap), join(4, yGap * yGap), join(5, xGap * yGap)]
}

function fromVariance(finish: (variance: number) => number): () => Aggregation {
  return () => ({
    stateType: structOfDoubles('COUNT', 'SUM', 'SQUARES'),
    initial: NO_SPREAD,
    add: (state: Spread, value: number) => mergeSpreads(state, [1, value, 0]),
    subtract: (state: Spread, value: number) => mergeSpreads(state, [-1, -value, 0]),
    merge: mergeSpreads,
    result: ([count, , squares]: Spread) => (count < 2 ? 0 : finish(squares / (count - 1))),
  })
}

const correlation = (): Aggregation => ({
  stateType: structOfDoubles('COUNT', 'X', 'Y', 'XX', 'YY', 'XY'),
  initial: NO_PAIRS,
  add: (state: Pairs, x: number, y: number) => mergePairs(state, [1, x, y, 0, 0, 0]),
  subtract: (state: Pairs, x: number, y: number) => mergePairs(state, [-1, -x, -y, 0, 0, 0]),
  merge: mergePairs,
  result: ([, , , xx, yy, xy]: Pairs) =>
    xx > 0 && yy > 0 ? Math.max(-1, Math.min(1, xy / Math.sqrt(xx * yy))) : NaN,
})

export const STATISTICS: readonly AggregateFunction[] = [
  {
    kind: 'AGGREGATE',
    name: 'STDDEV_SAMPLE',
    description: 'The standard deviation of a sample. It is 0 for fewer than two values.',
    signatures: { '(value DOUBLE) -> DOUBLE': fromVariance(Math.sqrt) },
  },
  {
    kind: 'AGGREGATE',
    name: 'STDDEV_SAMP',
    description: 'Despite its name the variance of a sample, as in ksqlDB. See STDDEV_SAMPLE.',
    signatures: { '(value DOUBLE) -> DOUBLE': fromVariance((variance) => variance) },
  },
  {
    kind: 'AGGREGATE',
    name: 'CORRELATION',
    description:
      "Pearson's coefficient of the pairs without NULL. It is NaN if x or y never varies.",
    signatures: { '(x DOUBLE, y DOUBLE) -> DOUBLE': correlation },
  },
]
