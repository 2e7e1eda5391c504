import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Serdes, StreamsBuilder, TopologyTestDriver } from '../index.ts'
import type { KGroupedStream, KTable, Windowed } from '../index.ts'

type Count = (
  grouped: KGroupedStream<string, string, never>,
) => KTable<Windowed<string>, number, never>

/** The count, the last time at which the first window takes a record, and its final result. */
const CASES: Readonly<Record<string, readonly [Count, number, string]>> = {
  'a tumbling window': [(all) => all.windowedBy({ sizeMs: 10 }).count(), 109, '100-110: 2'],
  'a session': [(all) => all.windowedBy({ inactivityGapMs: 10 }).count(), 110, '100-110: 2'],
  'a sliding window': [(all) => all.windowedBy({ timeDifferenceMs: 10 }).count(), 100, '90-100: 2'],
  'a sliding window of a cogroup': [
    (all) =>
      all
        .cogroup((_key, _value, count: number) => count + 1)
        .windowedBy({ timeDifferenceMs: 10 })
        .aggregate(() => 0, { value: Serdes.json<number>() }),
    100,
    '90-100: 2',
  ],
}

for (const [name, [count, lastMs, result]] of Object.entries(CASES))
  test(`${name} has one final result, with the records of its last millisecond`, () => {
    const builder = new StreamsBuilder()
    const results: string[] = []
    count(builder.stream('in').groupByKey())
      .suppress({ untilWindowCloses: true })
      .toStream()
      .filter(({ key }) => key === 'a')
      .foreach(({ start, end }, total) => void results.push(`${start}-${end}: ${total}`))
    using driver = new TopologyTestDriver(builder.build(), {}, 0, { joinsAsOnCluster: true })
    const input = driver.createInputTopic('in')
    input.pipeInput('a', '', 100)
    input.pipeInput('other', '', lastMs)
    input.pipeInput('a', '', lastMs)
    // A session has grown by that record.
    input.pipeInput('other', '', lastMs + (name === 'a session' ? 11 : 1))
    assert.deepEqual(results, [result])
  })
