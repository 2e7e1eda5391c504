import assert from 'node:assert/strict'

import { buildTopology, simulated } from './simulated.ts'

simulated(
  'a key that is deleted in two cached tables at once leaves their join',
  async (cluster) => {
    const topology = buildTopology((builder) => {
      const changes = builder.stream('in').mapValues((value) => (value === 'gone' ? null : value))
      const left = changes.toTable({ store: 'left' })
      const right = changes.toTable({ store: 'right' }).mapValues((value) => value.toUpperCase())
      left
        .join(right, (one, other) => one + other)
        .toStream()
        .mapValues((value) => value ?? 'deleted')
        .to('out')
    })
    await cluster.start(topology, { commitIntervalMs: 100 })
    await cluster.send('in', 'a=x')
    assert.deepEqual(await cluster.read('out', 1), ['a=xX'])
    await cluster.send('in', 'a=gone')
    assert.deepEqual(await cluster.read('out', 2), ['a=xX', 'a=deleted'])
  },
)
