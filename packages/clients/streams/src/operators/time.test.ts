import assert from 'node:assert/strict'
import { test } from 'node:test'
import { TopologyTestDriver } from '../driver/topology-test-driver.ts'
import type { KStream } from '../dsl/api/kstream.ts'
import { StreamsBuilder } from '../dsl/streams-builder.ts'

type Text = KStream<string, string, never>
type Job = (left: Text, right: Text) => KStream<string, string>

const counting =
  (windows: { sizeMs: number } | { timeDifferenceMs: number } | { inactivityGapMs: number }): Job =>
  (left) =>
    left
      .groupByKey()
      .windowedBy({ ...(windows as { sizeMs: number }), graceMs: 2000 })
      .emitStrategy('on-window-close')
      .count()
      .toStream(({ key }) => key)
      .mapValues(String)

const pair = (left: string, right: string | null): string => `${left}-${right}`

function start(job: Job, windowCloseIdleMs: number) {
  const builder = new StreamsBuilder()
  job(builder.stream('left'), builder.stream('right')).to('out')
  const driver = new TopologyTestDriver(builder.build(), { windowCloseIdleMs })
  const out = driver.createOutputTopic('out')
  return {
    left: driver.createInputTopic('left'),
    right: driver.createInputTopic('right'),
    resultsAfter(seconds: number) {
      for (let passed = 0; passed < seconds; passed++) driver.advanceWallClockTime(1000)
      return out.readValuesToList()
    },
    [Symbol.dispose]: () => driver.close(),
  }
}

const JOBS: [string, Job, string][] = [
  ['a tumbling window', counting({ sizeMs: 10_000 }), '1'],
  ['a sliding window', counting({ timeDifferenceMs: 10_000 }), '1'],
  ['a session', counting({ inactivityGapMs: 10_000 }), '1'],
  [
    'a left join',
    (left, right) => left.leftJoin(right, pair, { timeDifferenceMs: 10_000 }),
    'a-null',
  ],
]

for (const [name, job, result] of JOBS)
  test(`${name} closes on a quiet topic, once, and only with window.close.idle.ms`, () => {
    using closing = start(job, 15_000)
    using waiting = start(job, -1)
    for (const { left } of [closing, waiting]) left.pipeInput('k', 'a', 100_000)
    assert.deepEqual(closing.resultsAfter(14), [])
    assert.deepEqual(closing.resultsAfter(4), [result])
    assert.deepEqual(closing.resultsAfter(60), [])
    assert.deepEqual(waiting.resultsAfter(80), [])
  })

test('the time of a quiet topic goes no faster than the clock, and stops when all is closed', () => {
  using job = start(counting({ sizeMs: 10_000 }), 1000)
  job.left.pipeInput('k', 'a', 100_000)
  assert.deepEqual(job.resultsAfter(8), [])
  job.left.pipeInput('k', 'b', 101_000)
  assert.deepEqual(job.resultsAfter(600), ['2'])
  job.left.pipeInput('k', 'c', 121_000)
  assert.deepEqual(job.resultsAfter(20), ['1'])
})

test('emitsUnmatchedAtOnce gives a result without a partner, and another with it', () => {
  const options = { timeDifferenceMs: 10, emitsUnmatchedAtOnce: true }
  using job = start((left, right) => left.leftJoin(right, pair, options), -1)
  job.left.pipeInput('k', 'a', 100)
  job.right.pipeInput('k', 'b', 105)
  assert.deepEqual(job.resultsAfter(0), ['a-null', 'a-b'])
})
