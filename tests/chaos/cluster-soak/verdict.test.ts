import assert from 'node:assert/strict'
import { test } from 'node:test'
import { describeSteal, judge, SAMPLE_EVERY_S } from './verdict.ts'
import type { Gauge, Parts, Sample } from './verdict.ts'

const LENGTH_S = 7200

/** `gaugesAt` gets the share of the run that is over, and the number of the sample. */
function samplesOf(gaugesAt: (share: number, index: number) => Sample['gauges']): Sample[] {
  return Array.from({ length: LENGTH_S / SAMPLE_EVERY_S }, (_, index) => {
    const atS = index * SAMPLE_EVERY_S
    return { atS, gauges: gaugesAt(atS / LENGTH_S, index) }
  })
}

function judgeSeries(gauge: Gauge, partsAt: (share: number, index: number) => Parts) {
  const samples = samplesOf((share, index) => ({ [gauge]: partsAt(share, index) }))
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

/** The p99 rises within each quarter. The hypervisor withholds a core from one minute to another. */
function withSteal(fromMinute: number, toMinute: number, slowdown: number): Sample[] {
  return samplesOf((share, index) => {
    const minute = (index * SAMPLE_EVERY_S) / 60
    const isStarved = minute >= fromMinute && minute < toMinute
    const p99 = (20 + (minute % 30)) * (share < 0.5 ? 1 : slowdown)
    return { p99: { all: isStarved ? 2000 : p99 }, stolenCpu: { all: isStarved ? 1.1 : 0.01 } }
  })
}

for (const [name, samples, holds] of [
  ['in the second quarter does not hide a slowdown', withSteal(30, 42, 1.15), false],
  ['in the last quarter does not look like a slowdown', withSteal(90, 102, 1), true],
  ['in most of a quarter fails the run', withSteal(30, 46, 1), false],
] as const)
  test(`a lack of CPU ${name}`, () => {
    assert.equal(judge(samples, LENGTH_S).find(({ gauge }) => gauge === 'p99')?.holds, holds)
  })

test('the samples that lacked CPU are counted', () => {
  assert.match(
    describeSteal(withSteal(58, 91, 1), LENGTH_S),
    /6 of 90 samples of the second .* 3 of 90 of the last.* leaves 81 of each/,
  )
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
