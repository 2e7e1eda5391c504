import assert from 'node:assert/strict'
import { describe, test } from 'node:test'

import type { Random } from '@samsa/ports'

import { seededRandom } from '../testing/scripted-controller.ts'
import { placeReplicas } from './striped-replica-placer.ts'
import type { UsableBroker } from './striped-replica-placer.ts'

const inOrder: Random = { bytes: (length: number) => new Uint8Array(length), below: () => 0 }
const broker = (id: number, rack: string | null = null, fenced = false): UsableBroker => ({
  id,
  rack,
  fenced,
})

function placed(
  brokers: readonly UsableBroker[],
  count: number,
  replicationFactor: number,
  random = inOrder,
): number[][] {
  const replicas = placeReplicas(brokers, count, replicationFactor, random)
  assert(typeof replicas !== 'string', String(replicas))
  return replicas
}

describe('replicas', () => {
  test('start at the next broker for each partition', () => {
    assert.deepEqual(placed([broker(2), broker(0), broker(1)], 3, 2), [
      [0, 1],
      [1, 2],
      [2, 0],
    ])
  })

  test('alternate between racks, and so do the leaders', () => {
    const brokers = [
      broker(0, 'a'),
      broker(1, 'b'),
      broker(2, 'a'),
      broker(3, 'b'),
      broker(4, 'c'),
      broker(5, 'c'),
    ]
    assert.deepEqual(placed(brokers, 4, 3), [
      [0, 1, 4],
      [3, 5, 2],
      [4, 0, 1],
      [2, 3, 5],
    ])
  })

  test('are placed on fenced brokers only if there are no others, and never as the leader', () => {
    const brokers = [broker(0, null, true), broker(1), broker(2, null, true), broker(3)]
    for (const [leader = -1, second = -1, third = -1] of placed(brokers, 20, 3, seededRandom(3))) {
      assert.deepEqual(
        [leader, second].toSorted((a, b) => a - b),
        [1, 3],
      )
      assert([0, 2].includes(third))
    }
  })

  test('are on different brokers, in as many racks as possible', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const random = seededRandom(seed)
      const racks = 1 + random.below(4)
      const brokers = Array.from({ length: racks * 3 }, (_, id) => broker(id, `rack${id % racks}`))
      const replicationFactor = 1 + random.below(brokers.length)
      for (const replicas of placed(brokers, brokers.length * 4, replicationFactor, random)) {
        assert.equal(new Set(replicas).size, replicationFactor)
        assert.equal(
          new Set(replicas.map((id) => id % racks)).size,
          Math.min(racks, replicationFactor),
          `seed ${seed}`,
        )
      }
    }
  })
})

test('an impossible placement is rejected with the messages of Kafka', () => {
  assert.equal(
    placeReplicas([broker(0)], 1, 0, inOrder),
    'Invalid replication factor 0: the replication factor must be positive.',
  )
  assert.match(
    String(placeReplicas([broker(0, null, true)], 1, 1, inOrder)),
    /^All brokers are currently fenced/,
  )
  assert.match(
    String(placeReplicas([broker(0)], 1, 2, inOrder)),
    /^The target replication factor of 2 .* only 1 broker/,
  )
})

test('replicas are on different machines if these run several brokers, and every broker gets its share', () => {
  const twelve = Array.from({ length: 12 }, (_, id) => ({
    id,
    rack: null,
    fenced: false,
    machine: `machine${id >> 2}`,
  }))
  const all = placed(twelve, 600, 3, seededRandom(1))
  for (const replicas of all) assert.equal(new Set(replicas.map((id) => id >> 2)).size, 3)
  for (const { id } of twelve)
    assert.ok(Math.abs(all.filter((replicas) => replicas.includes(id)).length - 150) < 25)
})

test('a machine that is down gets its replicas, so that no other machine gets two', () => {
  const six = Array.from({ length: 6 }, (_, id) => ({
    ...broker(id, null, id >= 3),
    machine: `machine${id >> 1}`,
  }))
  for (const replicas of placed(six, 100, 3, seededRandom(1))) {
    assert.equal(new Set(replicas.map((id) => id >> 1)).size, 3)
    assert.ok(!replicas.includes(3) && (replicas[0] ?? 3) < 3, String(replicas))
  }
})
