import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeSteal, judge, SAMPLE_EVERY_S } from './verdict.ts'
import type { Gauge, Parts } from './verdict.ts'

const LENGTH_S = 7200

/** `partsAt` gets the share of the run that is over, and the number of the sample. */
function judgeSeries(gauge: Gauge, partsAt: (share: number, index: number) => Parts) {
  const samples = Array.from({ length: LENGTH_S / SAMPLE_EVERY_S }, (_, index) => {
    const atS = index * SAMPLE_EVERY_S
    return { atS, gauges: { [gauge]: partsAt(atS / LENGTH_S, index) } }
  })
  return judge(samples, LENGTH_S).find((finding) => finding.gauge === gauge)
}

const teeth = (index: number): number => 4 * (index % 9)

const SERIES: Record<string, [holds: boolean, valueAt: (share: number, index: number) => number]> =
  {
    'a warm-up in the first quarter': [true, (share) => Math.min(100, 500 * share)],
    'the teeth of retention': [true, (_, index) => 100 + teeth(index)],
    'peaks at faults': [true, (share, index) => (index % 9 < 2 ? 9000 * share : 100)],
    'a fall': [true, (share) => 100 - 50 * share],
    'a step of 9 %': [true, (share) => (share < 0.6 ? 100 : 109)],
    'a step of 11 %': [false, (share) => (share < 0.6 ? 100 : 111)],
    'a steady leak': [false, (share) => 100 + 25 * share],
    'a leak that is smaller than the teeth': [
      false,
      (share, index) => 100 + teeth(index) + 28 * share,
    ],
    'a leak at each fault': [false, (_, index) => 100 + Math.floor(index / 9)],
    'a gauge that is always 0': [false, () => 0],
  }

for (const [name, [holds, valueAt]] of Object.entries(SERIES))
  test(`${name} ${holds ? 'passes' : 'fails'}`, () => {
    const finding = judgeSeries('nodeDisk', (share, index) => ({ all: valueAt(share, index) }))
    assert.equal(finding?.holds, holds)
  })

test('a gauge fails if most of its last samples are missing', () => {
  assert.equal(judgeSeries('p99', (share) => (share < 0.85 ? { all: 5 } : {}))?.holds, false)
})

test('steal time in a minority of the samples is reported', () => {
  const samples = Array.from({ length: 40 }, (_, atS) => ({
    atS,
    gauges: { stolenCpu: { all: atS === 15 || atS >= 37 ? 1.1 : 0.01 } },
  }))
  assert.match(describeSteal(samples, 40), /1 of 10 samples of the second .* 3 of 10 of the last/)
})

test('the load must not fall', () => {
  const holds = (last: number) =>
    judgeSeries('entries', (at) => ({ all: at < 0.5 ? 100 : last }))?.holds
  assert.deepEqual([holds(90), holds(70)], [true, false])
})

test('the part that leaks is named first', () => {
  const finding = judgeSeries('nodeDisk', (share) => ({ large: 100, leaking: 40 * share }))
  assert.equal(finding?.changes[0]?.[0], 'leaking')
})
