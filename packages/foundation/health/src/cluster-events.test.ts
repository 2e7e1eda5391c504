import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isCleanElection } from './cluster-events.ts'

test('an election is clean from the ISR, from the ELR, and at the end of a reassignment', () => {
  const before = { leader: 1, replicas: [1, 2, 3, 4], isr: [1, 2], elr: [3] }
  const elect = (leader: number, replicas = before.replicas): boolean =>
    isCleanElection(before, { leader, replicas, isr: [leader] })
  assert.deepEqual([elect(2), elect(3), elect(4), elect(4, [4])], [true, true, false, true])
})
