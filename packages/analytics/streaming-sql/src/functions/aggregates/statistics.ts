// Variance and correlation, from sums of products of the distances to the means. Unlike sums of
// plain squares, those keep their digits when values are large and close together (Chan, Golub and
// LeVeque, "Updating formulae and a pairwise algorithm for computing sample variances", 1979).
import { DOUBLE } from '../../types/sql-type.ts'
import type { AggregateFunction, Aggregation } from '../definition.ts'

type Moments = readonly [count: number, x: number, y: number, xx: number, yy: number, xy: number]

const NONE: Moments = [0, 0, 0, 0, 0, 0]
const FIELDS = ['COUNT', 'X', 'Y', 'XX', 'YY', 'XY'].map((name) => ({ name, type: DOUBLE }))

/** A negative count takes rows out. */
function merge(left: Moments, right: Moments): Moments {
  const [leftCount, rightCount] = [left[0], right[0]]
  if (leftCount === 0 || rightCount === 0) return leftCount === 0 ? right : left
  const count = leftCount + rightCount
  if (count === 0) return NONE
  const [x, y] = [left[1] + right[1], left[2] + right[2]]
  if (count === 1) return [1, x, y, 0, 0, 0]
  const dx = right[1] * count - x * rightCount
  const dy = right[2] * count - y * rightCount
  const weight = leftCount * rightCount * count
  return [
    count,
    x,
    y,
    Math.max(0, left[3] + right[3] + (dx * dx) / weight),
    Math.max(0, left[4] + right[4] + (dy * dy) / weight),
    left[5] + right[5] + (dx * dy) / weight,
  ]
}

function fromMoments(result: (moments: Moments) => number): () => Aggregation {
  return () => ({
    stateType: { kind: 'STRUCT', fields: FIELDS },
    initial: NONE,
    add: (state: Moments, x: number, y: number = 0) => merge(state, [1, x, y, 0, 0, 0]),
    subtract: (state: Moments, x: number, y: number = 0) => merge(state, [-1, -x, -y, 0, 0, 0]),
    merge,
    result,
  })
}

function variance([count, , , xx]: Moments): number {
  return count < 2 ? 0 : xx / (count - 1)
}

function correlation([count, , , ...products]: Moments): number {
  const [xx, yy, xy] = products.map((product) => product * count) as [number, number, number]
  return xx * yy === 0 ? NaN : Math.max(-1, Math.min(1, xy / Math.sqrt(xx * yy)))
}

export const STATISTICS: readonly AggregateFunction[] = [
  {
    kind: 'AGGREGATE',
    name: 'STDDEV_SAMPLE',
    description: 'The standard deviation of a sample. It is 0 for fewer than two values.',
    signatures: { '(value DOUBLE) -> DOUBLE': fromMoments((state) => Math.sqrt(variance(state))) },
  },
  {
    kind: 'AGGREGATE',
    name: 'STDDEV_SAMP',
    description: 'Despite its name the variance of a sample, as in ksqlDB. See STDDEV_SAMPLE.',
    signatures: { '(value DOUBLE) -> DOUBLE': fromMoments(variance) },
  },
  {
    kind: 'AGGREGATE',
    name: 'CORRELATION',
    description:
      "Pearson's coefficient of the pairs without NULL. It is NaN if x or y never varies.",
    signatures: { '(x DOUBLE, y DOUBLE) -> DOUBLE': fromMoments(correlation) },
  },
]
