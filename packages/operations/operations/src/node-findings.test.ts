import assert from 'node:assert/strict'
import { test } from 'node:test'
import { broker, cluster } from '../test/cluster-state.ts'
import { clockFindings, reportedFindings } from './node-findings.ts'

const skews = (offsetsS: readonly number[], errorMs = 10): string[] => {
  const clocks = offsetsS.map((offsetS, at) => ({
    nodeId: at + 1,
    offsetMs: offsetS * 1000,
    errorMs,
  }))
  return [...clockFindings(cluster({ clocks }))].map(
    ({ severity, problem }) => `${severity}: ${problem}`,
  )
}

test('the clock that differs from the others is named, unless a slow response explains it', () => {
  assert.deepEqual(skews([0, 1, -1]), [])
  assert.deepEqual(skews([0, -30, 0]), [
    'warning: The clock of node 2 is 30 s behind the other clocks.',
  ])
  assert.deepEqual(skews([0, 5, 0], 2000), [])
  assert.deepEqual(skews([9, 9, 9]), [
    'note: The clock of this machine is 9 s behind those of the cluster.',
  ])
  assert.match(skews([-90, -90, -90]).join(), /^warning: .*this machine is 90 s ahead/)
  assert.match(skews([90]).join(), /^warning: .*node 1 is 90 s ahead of that of this machine/)
})

test('a failed connection to a node that is down is not reported again', () => {
  const conditions = ['node-2:9092', 'node-3:9092'].map((peer) => ({
    cause: 'connection',
    severity: 'of a later version',
    problem: peer,
    advice: '',
    peer,
  }))
  const state = cluster({
    brokers: [broker(1), broker(2), broker(3, { state: 'down' })],
    reports: [{ nodeId: 1, clockMs: 0, conditions, version: '', voters: [] }],
  })
  assert.deepEqual(
    [...reportedFindings(state)],
    [{ severity: 'warning', problem: 'node-2:9092', advice: '' }],
  )
})
