import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ClusterState } from './cluster-state.ts'
import { diagnose } from './diagnosis.ts'

/** Broker N runs on the machine with the Nth letter. The first three are controllers. */
function findingsOf(machines: string, replicas: number[], removing: number[] = []): string {
  const nodes = Array.from(machines, (machine, id) => ({ id, host: `host${id}`, port: 1, machine }))
  const state: ClusterState = {
    clusterId: 'id',
    brokers: nodes.map((node) => ({ ...node, rack: null, state: 'up', directories: [] })),
    controllers: nodes.slice(0, 3).map((node) => ({
      ...node,
      directoryId: '',
      caughtUpAtMs: 0,
      state: node.id === 0 ? 'active' : 'standby',
    })),
    partitions: [
      {
        topic: 't',
        partition: 0,
        leaderId: 0,
        replicas,
        isr: replicas,
        eligible: [],
        minIsr: 2,
        adding: [],
        removing,
      },
    ],
  }
  return diagnose(state)
    .map(({ severity, problem }) => `${severity} ${problem}`)
    .join('\n')
}

test('replicas and controllers that fail together are named, but not those of a single machine', () => {
  assert.equal(findingsOf('abca', [0, 1, 2]) + findingsOf('aaa', [0, 1, 2]), '')
  assert.match(
    findingsOf('abca', [0, 1, 3]),
    /^warning The machine a has more than one .*\(t-0\).*$/,
  )
  assert.doesNotMatch(findingsOf('abca', [0, 1, 2, 3], [3]), /machine/)
  assert.match(
    findingsOf('aba', [0, 1, 2]),
    /^note The machine a .* stop without it.\nnote The controllers 0, 2 /,
  )
})
