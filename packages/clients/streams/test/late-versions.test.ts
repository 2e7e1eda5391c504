// A table without a store is read from the versioned store upstream, where a late record has not
// replaced the row. So no later step may take that record for the row.
import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Serdes, TopologyTestDriver } from '../src/index.ts'
import type { KTable } from '../src/index.ts'
import { buildTopology } from './simulated.ts'

type Table = KTable<string, string>

const pair = (one: string, other: string): string => `${one} ${other}`
const STEPS: Record<string, (prices: Table, names: Table) => Table> = {
  groupBy: (prices) =>
    prices
      .groupBy((key, price) => [key, price])
      .reduce(
        (sum, price) => `${Number(sum) + Number(price)}`,
        (sum, price) => `${Number(sum) - Number(price)}`,
      ),
  suppress: (prices) => prices.suppress({ untilTimeLimitMs: 0 }),
  'a join': (prices, names) => prices.join(names, pair),
  'the left of a foreign-key join': (prices, names) =>
    prices.join(names, (price) => (price === '5' ? 'tea' : 'milk'), pair),
  'the right of a foreign-key join': (prices, names) => names.join(prices, () => 'tea', pair),
}

for (const [name, step] of Object.entries(STEPS))
  test(`${name} ignores a late version after mapValues with a serde`, () => {
    const topology = buildTopology((builder) => {
      const prices = builder
        .table('prices', { store: 'prices', historyRetentionMs: 1000 })
        .mapValues((price) => price.trim(), { value: Serdes.string })
      step(prices, builder.table('names')).toStream().to('out')
    })
    using driver = new TopologyTestDriver(topology, {}, 0, { joinsAsOnCluster: true })
    const [prices, out] = [driver.createInputTopic('prices'), driver.createOutputTopic('out')]
    driver.createInputTopic('names').pipeInput('tea', 'Assam', 0)
    prices.pipeInput('tea', '5', 200)
    assert.equal(out.readKeyValuesToList().length, 1)
    prices.pipeInput('tea', '3', 100)
    assert.deepEqual(out.readKeyValuesToList(), [])
    prices.pipeInput('tea', null, 300)
    assert.equal(out.readKeyValuesToList().length, 1)
  })

// Each result is the current one, although its timestamp may be that of the other, older table.
const RESULT = { store: 'result', historyRetentionMs: 1000 }
type Change = readonly [topic: string, key: string, value: string | null, timestampMs: number]
const FALLING: Record<string, { byKey?: true; changes: Change[]; last: string | null }> = {
  'the right row changes at a time before that of the left': {
    changes: [
      ['right', 'r', 'old', 0],
      ['left', 'l', 'r', 100],
      ['right', 'r', 'new', 50],
    ],
    last: 'r new',
  },
  'it does so before the history begins': {
    changes: [
      ['right', 'r', 'old', 0],
      ['left', 'l', 'r', 100],
      ['left', 'other', 'r', 5000],
      ['right', 'r', 'new', 200],
    ],
    last: 'r new',
  },
  'the left row is deleted at a time before that of the right': {
    changes: [
      ['right', 'r', 'old', 100],
      ['left', 'l', 'r', 0],
      ['left', 'l', null, 50],
    ],
    last: null,
  },
  'the left row returns at a time before its deletion': {
    changes: [
      ['left', 'l', 'r', 0],
      ['left', 'l', null, 100],
      ['left', 'l', 'r', 50],
    ],
    last: 'r null',
  },
  'a row of a versioned table changes at a time before the deletion of its partner': {
    byKey: true,
    changes: [
      ['right', 'l', 'old', 0],
      ['left', 'l', 'old', 0],
      ['right', 'l', null, 100],
      ['left', 'l', 'new', 50],
    ],
    last: 'new null',
  },
}

for (const [name, { byKey, changes, last }] of Object.entries(FALLING))
  test(`the versioned store of a join has the last result if ${name}`, () => {
    const topology = buildTopology((builder) => {
      const table = (topic: string): Table =>
        builder.table(topic, { store: topic, ...(byKey && { historyRetentionMs: 1000 }) })
      const joiner = (one: string, other: string | null): string => `${one} ${other}`
      if (byKey) table('left').leftJoin(table('right'), joiner, RESULT)
      else table('left').leftJoin(table('right'), (value) => value, joiner, RESULT)
    })
    using driver = new TopologyTestDriver(topology, {}, 0, { joinsAsOnCluster: true })
    for (const [topic, key, value, timestampMs] of changes)
      driver.createInputTopic(topic).pipeInput(key, value, timestampMs)
    assert.equal(driver.getVersionedKeyValueStore('result').get('l')?.value ?? null, last)
  })

test('the versioned store of a join of tables without versions takes a late record as late', () => {
  const topology = buildTopology((builder) =>
    builder.table('left').join(builder.table('right'), pair, RESULT),
  )
  using driver = new TopologyTestDriver(topology, {}, 0, { joinsAsOnCluster: true })
  const [left, store] = [
    driver.createInputTopic('left'),
    driver.getVersionedKeyValueStore('result'),
  ]
  driver.createInputTopic('right').pipeInput('k', 'r', 0)
  left.pipeInput('k', 'new', 100)
  left.pipeInput('k', 'late', 50)
  assert.deepEqual([store.get('k')?.value, store.get('k', 50)?.value], ['new r', 'late r'])
})
