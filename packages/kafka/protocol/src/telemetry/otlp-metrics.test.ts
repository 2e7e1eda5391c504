import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { decodeMetricPoints, encodeMetricPoints } from './otlp-metrics.ts'
import type { MetricPoint } from './otlp-metrics.ts'

function decode(data: Buffer): MetricPoint[] {
  const points: MetricPoint[] = []
  Array.from(decodeMetricPoints(data, (point) => points.push(point)))
  return points
}

const anyPoints = fc.array(
  fc.record(
    {
      name: fc.string({ maxLength: 200, size: 'max' }),
      kind: fc.constantFrom('gauge', 'delta', 'total'),
      attributes: fc
        .array(fc.tuple(fc.string(), fc.string({ unit: 'grapheme' })))
        .map((pairs) => new Map(pairs)),
      value: fc.double(),
    },
    { noNullPrototype: true },
  ),
)

test('OTLP metrics are read as they were written', async () => {
  await fc.assert(
    fc.property(anyPoints, (points) =>
      assert.deepEqual(decode(encodeMetricPoints(points, 1, 1_800_000_000_000)), points),
    ),
  )
})

test('OTLP metrics that are cut off are a RangeError', () => {
  const data = encodeMetricPoints(
    [{ name: 'a', kind: 'delta', attributes: new Map([['b', 'c']]), value: 1 }],
    1,
    2,
  )
  for (let length = 1; length < data.length; length++)
    assert.throws(() => decode(data.subarray(0, length)), RangeError)
})
