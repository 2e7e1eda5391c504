import assert from 'node:assert/strict'
import { test } from 'node:test'
import { FailureDomains, machinesByHost } from './failure-domains.ts'

const brokers = ['a/1', 'a/1', 'a/2', 'b/3', '/4', '/4'].map((place, id) => {
  const [rack, machine] = place.split('/')
  return { id, rack: rack || null, machine }
})

test('replicas are crowded only if the usable brokers allow a better spread, racks first', () => {
  const all = new FailureDomains(brokers, [0, 1, 2, 3, 4, 5])
  assert.equal(all.avoidablyShared([0, 3, 4]), undefined)
  assert.deepEqual(all.avoidablyShared([0, 2, 3]), { level: 'rack', name: 'a', replicas: [0, 2] })
  assert.equal(all.avoidablyShared([3, 4, 5])?.level, 'machine')
  assert.ok(all.crowding([4, 5]) < all.crowding([0, 2]))
  const few = new FailureDomains(brokers, [0, 1, 2, 3])
  assert.deepEqual(
    [few.excess([0, 2, 3]), few.excess([0, 1, 2, 3, 4]), few.excess([0, 9])],
    [0, 0, 0],
  )
  assert.deepEqual(few.avoidablyShared([0, 1, 3]), {
    level: 'machine',
    name: '1',
    replicas: [0, 1],
  })
})

test('a machine is named by the host that its brokers share, and not by that of a load balancer', () => {
  const named = (...hosts: string[][]) => [...machinesByHost(new Map(hosts.entries())).values()]
  assert.deepEqual(named(['lb', 'b0', 'm1'], ['lb', 'b1', 'M1'], ['lb', 'm2']), ['m1', 'm1', 'm2'])
  assert.deepEqual(named(['localhost'], ['127.0.0.1']), ['localhost', 'localhost'])
})
