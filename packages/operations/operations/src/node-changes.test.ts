import assert from 'node:assert/strict'
import { test } from 'node:test'
import { broker, cluster, controller, partition, withDirectory } from '../test/cluster-state.ts'
import type { ClusterState, ControllerState } from './cluster-state.ts'
import {
  obstacleToRestart,
  outageWithout,
  rejectRemoval,
  restartOrder,
  restartOrderByHost,
} from './node-changes.ts'

const quorum = (third: Partial<ControllerState>) => ({
  controllers: [controller(1), controller(2), controller(3, third)],
})

test('the active controller restarts last', () => {
  assert.deepEqual(
    restartOrder(cluster()).map(({ id }) => id),
    [2, 3, 4, 1],
  )
})

test('no node restarts while another node or a replica is missing', () => {
  const earlier = cluster({
    controllers: [0, 5000].map((caughtUpAtMs) => controller(1, { caughtUpAtMs })),
  })
  const obstacle = (changes: Partial<ClusterState>) => obstacleToRestart(earlier, cluster(changes))
  assert.equal(obstacle({}), undefined)
  assert.equal(obstacle(quorum({ caughtUpAtMs: 5601 })), undefined)
  for (const [changes, expected] of [
    [{ controllers: undefined }, /No active controller/],
    [quorum({ state: 'down' }), /Controller 3 .* is down. The quorum does not survive/],
    [quorum({ state: 'behind' }), /Controller 3 is behind/],
    [quorum({ caughtUpAtMs: 5600 }), /Controller 3 has not caught up/],
    [{ brokers: [broker(4, { state: 'down' })] }, /Broker 4 .* is down/],
    [{ brokers: [broker(4, { state: 'unreachable' })] }, /Broker 4 does not respond/],
    [{ brokers: [withDirectory(4, { error: new Error('full') })] }, /directory .* has failed/],
    [{ partitions: [partition({ isr: [1, 2] })] }, /broker 3 are out of sync/],
  ] as const)
    assert.match(obstacle(changes) ?? '', expected)
})

test('a node is removed only if the quorum and all replicas can do without it', () => {
  const rejection = (changes: Partial<ClusterState>, id = 2) => rejectRemoval(cluster(changes), id)
  const three = [1, 2, 3].map((id) => broker(id))
  for (const [changes, expected] of [
    [{ controllers: undefined }, /no active controller/],
    [{ brokers: [broker(1)], controllers: [controller(1)] }, /no such node/],
    [{ controllers: [controller(2, { directoryId: 'A'.repeat(22) })] }, /quorum is static/],
    [quorum({ state: 'down' }), /no majority without it/],
    [{ controllers: [controller(1), controller(2)] }, /no majority without it/],
    [{ brokers: [broker(1, { state: 'unreachable' }), broker(2)] }, /no other broker/],
    [
      { brokers: [...three, withDirectory(4, { replicas: [{ topic: 'hidden' }] })] },
      /describe hidden/,
    ],
    [{ partitions: [partition({ leaderId: -1 })] }, /without a leader/],
    [{ brokers: three }, /2 running brokers cannot hold all replicas of orders/],
  ] as const)
    assert.match(rejection(changes) ?? '', expected)
  for (const changes of [
    {},
    { partitions: [partition({ leaderId: 0 })] },
    { partitions: [partition({ replicas: [1, 3], leaderId: -1 })] },
    { brokers: three, partitions: [partition({ removing: [3] })] },
    { brokers: three, partitions: [partition({ topic: '_samsa_balance' })] },
  ])
    assert.equal(rejection(changes), undefined)
  assert.equal(rejection(quorum({ state: 'down' }), 4), undefined, 'it has no vote')
})

test('the nodes of a host restart together, those beside the active controller last', () => {
  const brokers = [1, 2, 3, 1001, 1002].map((id) => broker(id, { host: `node-${id % 1000}` }))
  assert.deepEqual(
    restartOrderByHost(cluster({ brokers })).map((members) => members.map(({ id }) => id)),
    [[3], [2, 1002], [1001, 1]],
  )
})

test('nodes restart together only if that stops no more than one of them would', () => {
  const withReplicas = (...isr: number[]) => cluster({ partitions: [partition({ isr })] })
  assert.equal(outageWithout(withReplicas(1, 2, 3), [1, 4]), undefined)
  assert.equal(outageWithout(withReplicas(1, 4), [1, 4]), undefined)
  assert.match(outageWithout(withReplicas(1, 2, 4), [1, 4]) ?? '', /left of orders-0/)
  assert.match(outageWithout(cluster({ partitions: [] }), [1, 2]) ?? '', /lose its majority/)
})
