import assert from 'node:assert/strict'
import { test } from 'node:test'

import {
  MockProcessorContext,
  Serdes,
  Stores,
  StreamsBuilder,
  TopologyTestDriver,
} from '../index.ts'
import type { ProcessorSupplier } from '../index.ts'

function counting(step: (value: string) => string | Promise<string> = String): TopologyTestDriver {
  const builder = new StreamsBuilder()
  builder
    .stream('in')
    .mapValues(step)
    .groupByKey()
    .count({ store: 'counts' })
    .suppress({ untilTimeLimitMs: 0 })
    .toStream()
    .to('out')
  return new TopologyTestDriver(builder.build(), {}, 100)
}

test('an input topic has a clock of its own', () => {
  using driver = counting()
  const input = driver.createInputTopic('in', { autoAdvanceMs: 10 })
  input.pipeKeyValueList(Object.entries({ a: '', b: '' }))
  input.advanceTime(5)
  input.pipeRecordList([
    { key: 'c', value: '', timestamp: 7 },
    { key: 'd', value: '' },
  ])
  assert.deepEqual(
    driver
      .createOutputTopic('out')
      .readRecordsToList()
      .map(({ timestamp }) => timestamp),
    [100, 110, 7, 125],
  )
  assert.equal(driver.metrics().find(({ name }) => name === 'suppression-emit-total')?.value, 4)
})

test('a test can fill and read stores without their timestamps', () => {
  using driver = counting()
  const counts = driver.getKeyValueStore<string, number>('counts')
  counts.put('a', 41)
  counts.putAll([{ key: 'b', value: 1 }])
  driver.createInputTopic('in').pipeInput('a', '', 5)
  assert.deepEqual(
    Array.from(counts.all(), ({ value }) => value),
    [42, 1],
  )
  assert.deepEqual(driver.getTimestampedKeyValueStore('counts').get('a'), {
    value: 42,
    timestamp: 5,
  })
})

test('input is queued behind an asynchronous step, and settle reports its failure', async () => {
  using driver = counting(async (value) => value || assert.fail('empty'))
  const out = driver.createOutputTopic('out', { value: Serdes.long })
  for (const value of ['1', '2', '', '4']) driver.createInputTopic('in').pipeInput('k', value)
  assert.throws(() => out.readValue(), /await driver.settle/)
  await assert.rejects(driver.settle(), /offset 2 of in-0: empty/)
  assert.deepEqual(out.readKeyValuesToMap(), new Map([['k', 2]]))
})

test('no output and no store can be read while work is pending', async () => {
  using driver = counting(async (value) => value)
  const out = driver.createOutputTopic('out', { value: Serdes.long })
  const counts = driver.getKeyValueStore('counts')
  const reads = [
    () => out.isEmpty(),
    () => out.getQueueSize(),
    () => out.readValuesToList(),
    () => out.readKeyValuesToMap(),
    () => counts.get('k'),
    () => [...driver.getTimestampedKeyValueStore('counts').all()],
    () => driver.producedTopicNames(),
    () => driver.metrics(),
  ]
  for (const count of [1, 2]) {
    driver.createInputTopic('in').pipeInput('k', 'v')
    for (const read of reads) assert.throws(read, /await driver.settle/)
    await driver.settle()
    assert.deepEqual([out.readValue(), counts.get('k')], [count, count])
  }
  driver.createInputTopic('in').pipeInput('k', 'v')
  driver.close()
  assert.throws(() => out.isEmpty(), /await driver.settle/)
  await assert.rejects(driver.settle(), /closed before/)
})

test('with max.task.idle.ms an input waits for an empty one, so that the older record comes first', () => {
  const builder = new StreamsBuilder()
  builder.stream(['a', 'b']).to('out')
  using driver = new TopologyTestDriver(builder.build(), { maxTaskIdleMs: 10 })
  const out = driver.createOutputTopic('out')
  driver.createInputTopic('a').pipeInput('k', 'newer', 2)
  driver.createInputTopic('b').pipeInput('k', 'older', 1)
  driver.advanceWallClockTime(9)
  assert.deepEqual(out.readValuesToList(), ['older'])
  driver.advanceWallClockTime(1)
  assert.deepEqual(out.readValuesToList(), ['newer'])
})

test('with exactly-once the output of a failed record is not visible', () => {
  const builder = new StreamsBuilder()
  builder.stream('in').to('out')
  builder.stream('in').foreach((_key, value) => assert.equal(value, 'good'))
  using driver = new TopologyTestDriver(builder.build(), { processingGuarantee: 'exactly_once_v2' })
  assert.throws(() => driver.createInputTopic('in').pipeValueList(['good', 'bad']))
  driver.close()
  assert.deepEqual(driver.createOutputTopic('out').readValuesToList(), ['good'])
})

test('what a processor writes while it closes leaves the cache', () => {
  const last = Stores.keyValue('last', { key: Serdes.string, value: Serdes.string, caching: true })
  const builder = new StreamsBuilder()
  builder.addStateStore(last)
  builder
    .stream('in')
    .process(
      (context) => ({ process() {}, close: () => context.getStateStore(last).put('k', 'closed') }),
      { stores: [last] },
    )
  const driver = new TopologyTestDriver(builder.build(), { processingGuarantee: 'exactly_once_v2' })
  driver.close()
  assert.deepEqual(driver.createOutputTopic('test-last-changelog').readValuesToList(), ['closed'])
})

test('misuse is reported', () => {
  using driver = counting()
  assert.throws(
    () => driver.createInputTopic('inn').pipeInput('k', 'v'),
    /no source of the topology reads inn/,
  )
  assert.throws(
    () => driver.getKeyValueStore('count'),
    /no store count. The topology has \[counts,/,
  )
  assert.throws(() => driver.getWindowStore('counts'), /counts is a key-value store/)
  assert.throws(() => driver.advanceWallClockTime(-1), RangeError)
  driver.close()
  assert.throws(() => driver.advanceWallClockTime(1), /closed/)
})

test('a mock context records what one processor does', () => {
  const last = Stores.keyValue('last', { key: Serdes.string, value: Serdes.string })
  const supplier: ProcessorSupplier<string, string> = (context) => {
    const store = context.getStateStore(last)
    const timer = context.schedule(10, 'wall-clock-time', (timestamp) => {
      for (const row of store.all()) context.forward({ ...row, timestamp, headers: [] }, 'child')
      context.sensor('rows').record(3)
      context.commit()
      timer.cancel()
    })
    return { process: ({ key, value }) => store.put(key, value) }
  }
  const context = new MockProcessorContext([last])
  void supplier(context).process({ key: 'k', value: 'v', timestamp: 1, headers: [] })
  context.punctuators[0]?.punctuate(10)
  assert.deepEqual(context.forwarded, [
    { record: { key: 'k', value: 'v', timestamp: 10, headers: [] }, childName: 'child' },
  ])
  assert.deepEqual(context.sensors.values(), {
    'rows-total': 1,
    'rows-avg': 3,
    'rows-min': 3,
    'rows-max': 3,
  })
  assert.ok(context.committed && context.punctuators[0]?.isCancelled)
})
