import assert from 'node:assert/strict'
import { test } from 'node:test'
import { topologyText } from './topology-text.ts'

test('a topology is printed node by node, with predecessors and successors', () => {
  const node = { sourceTopics: [], sinkTopic: null, stores: [], successors: [] }
  const nodes = [
    { ...node, name: 'in', nodeType: 1, sourceTopics: ['b', 'a'], successors: ['count'] },
    { ...node, name: 'count', nodeType: 2, stores: ['counts'], successors: ['out'] },
    { ...node, name: 'out', nodeType: 3, sinkTopic: 'c' },
  ]
  assert.equal(
    topologyText({ subtopologies: [{ subtopologyId: '0', nodes }], globalStores: [] }),
    `Topologies:
   Sub-topology: 0
    Source: in (topics: [a, b])
      --> count
    Processor: count (stores: [counts])
      --> out
      <-- in
    Sink: out (topic: c)
      <-- count

`,
  )
})

test('global stores have the numbers that no subtopology has', () => {
  const node = {
    name: 'n',
    nodeType: 1,
    sourceTopics: [],
    sinkTopic: null,
    stores: [],
    successors: [],
  }
  const store = { source: node, processor: node }
  const text = topologyText({
    subtopologies: ['1', '2'].map((subtopologyId) => ({ subtopologyId, nodes: [] })),
    globalStores: [store, store],
  })
  assert.deepEqual(text.match(/\d+(?= for global store)/g), ['0', '3'])
})
