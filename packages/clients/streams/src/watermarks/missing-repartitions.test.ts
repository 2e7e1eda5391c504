import assert from 'node:assert/strict'
import { test } from 'node:test'

import { Serdes, Stores, StreamsBuilder } from '../index.ts'
import type { KTable } from '../index.ts'
import { describeRemedy, missingRepartitions } from './missing-repartitions.ts'

const first = (value: string): string => value

function plan(define: (builder: StreamsBuilder) => unknown) {
  const builder = new StreamsBuilder()
  define(builder)
  return builder.build().plan('app', {}).subtopologies
}

test('of two joins with one table by different keys, the second needs a copy', () => {
  const joinTwice = (forSecond: (table: KTable<string, string, never>) => typeof table) =>
    plan((builder) => {
      const people = builder.table('people', { name: 'people' })
      builder
        .stream('payments')
        .join(people, first, { name: 'payer' })
        .selectKey((_key, payee) => payee)
        .join(forSecond(people), first, { name: 'payee' })
        .join(builder.table('banks'), first)
    })
  assert.deepEqual(missingRepartitions(joinTwice((table) => table)), [
    { from: 'people', to: 'payee' },
  ])
  const copied = joinTwice((table) => table.toStream().repartition().toTable())
  assert.deepEqual(missingRepartitions(copied), [])
})

test('the repartition belongs before the merge, and not at the fork', () => {
  const subtopologies = plan((builder) => {
    const branches = builder
      .stream('in')
      .split()
      .branch((key) => key === 'a', { name: 'stays' })
      .defaultBranch({ name: 'moves' })
    branches.stays
      .mapValues(first, { name: 'mapped' })
      .merge(branches.moves.repartition(), { name: 'both' })
      .groupByKey()
      .windowedBy({ sizeMs: 100 })
      .count()
  })
  assert.deepEqual(missingRepartitions(subtopologies), [{ from: 'mapped', to: 'both' }])
})

test('no repartition helps processors that share a window store across one', () => {
  const subtopologies = plan((builder) => {
    const processor = () => ({ process() {} })
    builder
      .addStateStore(
        Stores.window('shared', {
          key: Serdes.string,
          value: Serdes.string,
          windowSizeMs: 1,
          retentionMs: 1,
        }),
      )
      .stream('in')
      .process(processor, { stores: ['shared'] })
      .repartition()
      .process(processor, { stores: ['shared'] })
  })
  assert.match(describeRemedy(subtopologies), /must not share/)
})
