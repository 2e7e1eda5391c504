import assert from 'node:assert/strict'
import { test } from 'node:test'
import { partitionName, Prng } from '@samsa/stdx'
import * as fc from 'fast-check'
import type { BalancePlan, BrokerLoad, BrokerModel, ClusterModel, PartitionModel } from './model.ts'
import { planBalance } from './plan.ts'

const GIB = 1024 ** 3
const MIB = 1024 ** 2
const brokersIn = (...racks: (string | null)[]): BrokerModel[] =>
  racks.map((rack, at) => ({ id: at + 1, rack, role: 'open' }))
const plain = (count: number): BrokerModel[] =>
  brokersIn(...Array.from({ length: count }, () => null))
const topicOf = (
  count: number,
  of: (partition: number) => Partial<PartitionModel>,
): PartitionModel[] =>
  Array.from({ length: count }, (_, partition) => ({
    topic: 't',
    partition,
    replicas: [1],
    sizeBytes: 0,
    trafficIn: 0,
    trafficOut: 0,
    ...of(partition),
  }))
const after = ({ brokers }: BalancePlan, key: keyof BrokerLoad): number[] =>
  brokers.map((broker) => broker.after[key])

function applied(model: ClusterModel, { moves }: BalancePlan): ClusterModel {
  const targets = new Map(moves.map((move) => [partitionName(move), move.replicas]))
  return {
    ...model,
    partitions: model.partitions.map((partition) => ({
      ...partition,
      replicas: targets.get(partitionName(partition)) ?? partition.replicas,
    })),
  }
}

test('one broker grows to three with even leaders, and a fourth copies only its share', () => {
  const one = {
    brokers: plain(3),
    partitions: topicOf(12, () => ({ replicaCount: 3, sizeBytes: GIB })),
  }
  assert.deepEqual(after(planBalance(one), 'leaders'), [4, 4, 4])
  const four = planBalance({ ...applied(one, planBalance(one)), brokers: plain(4) })
  assert.deepEqual(
    [after(four, 'replicas'), after(four, 'leaders')],
    [
      [9, 9, 9, 9],
      [3, 3, 3, 3],
    ],
  )
  assert.equal(
    four.moves.reduce((sum, move) => sum + move.bytesToCopy, 0),
    9 * GIB,
  )
})

test('a second broker on a machine gets only replicas of the first, and crowded ones are separated', () => {
  const brokers = brokersIn(null, null, null, null).map((broker) => ({
    ...broker,
    machine: `m${broker.id % 3}`,
  }))
  const partitions = Array.from({ length: 12 }, (_, partition) => {
    const replicas = partition === 0 ? [1, 4, 2] : [1, 2, 3]
    return { topic: 't', partition, replicas, sizeBytes: 0, trafficIn: 0, trafficOut: 0 }
  })
  const plan = planBalance({ brokers, partitions })
  assert.deepEqual(
    plan.brokers.map(({ after }) => after.replicas),
    [6, 12, 12, 6],
  )
  assert.equal(plan.moves[0]?.reasons[0]?.text, '2 of its replicas are on machine m1')
})

test('a leaving broker is replaced in its rack, and other partitions stay', () => {
  const brokers: BrokerModel[] = [...brokersIn('a', 'a', 'b'), { id: 9, rack: 'c', role: 'closed' }]
  const partitions = topicOf(2, (at) => ({ replicas: at === 0 ? [1, 4] : [3, 9] }))
  const { moves } = planBalance({ brokers, partitions }, { isMinimal: true })
  assert.deepEqual(
    moves.map(({ replicas, reasons }) => [replicas, reasons]),
    [[[1, 3], [{ goal: 'leaving', text: 'broker 4 is leaving' }]]],
  )
})

test('equal counts with unequal bytes lead to exchanges, and each move is explained', () => {
  const plan = planBalance({
    brokers: plain(2),
    partitions: topicOf(4, (at) =>
      at < 2 ? { sizeBytes: 9 * GIB } : { replicas: [2], sizeBytes: GIB },
    ),
  })
  assert.deepEqual(after(plan, 'diskBytes'), [10 * GIB, 10 * GIB])
  const [first, second] = plan.moves.map(
    ({ reasons }) => `${reasons[0]?.goal}: ${reasons[0]?.text}`,
  )
  assert.match(first ?? '', /^disk: broker 1 has 18.* GiB \(share 10.* GiB\), broker 2 has 2/)
  assert.equal(second, 'disk: in exchange for t-0')
})

test('outgoing traffic is balanced by leaders alone', () => {
  const partitions = topicOf(4, (at) =>
    at < 2 ? { replicas: [1, 2], trafficOut: 9 * MIB } : { replicas: [2, 1] },
  )
  const plan = planBalance({ brokers: plain(2), partitions })
  assert.deepEqual(
    [after(plan, 'networkOut'), after(plan, 'leaders')],
    [
      [9 * MIB, 9 * MIB],
      [2, 2],
    ],
  )
})

test('a broker is not emptied into a full disk, and larger disks get more', () => {
  const partitions = topicOf(40, () => ({ sizeBytes: GIB }))
  const full = planBalance({
    brokers: [{ id: 2, rack: null, role: 'open', diskCapacity: 10 * GIB }],
    partitions,
  })
  assert.deepEqual([after(full, 'replicas'), full.unmet[0]?.goal], [[32, 8], 'leaving'])
  const brokers = plain(2).map((broker) => ({
    ...broker,
    diskCapacity: (broker.id === 1 ? 100 : 300) * GIB,
  }))
  assert.deepEqual(
    after(planBalance({ brokers, partitions }, { goals: ['disk'] }), 'replicas'),
    [10, 30],
  )
})

const models = fc.integer({ min: 2, max: 7 }).chain((count) => {
  const ids = Array.from({ length: count }, (_, at) => at + 1)
  const amount = (unit: number) =>
    fc.oneof(fc.constant(0), fc.nat(10), fc.nat(100)).map((units) => units * unit)
  const broker = fc.record({
    rack: fc.constantFrom('a', 'b', 'c', null),
    machine: fc.constantFrom('x', 'y', undefined),
    role: fc.constantFrom('open', 'open', 'open', 'leaving' as const),
    diskCapacity: fc.constantFrom(undefined, 200 * GIB, 1000 * GIB),
    networkCapacity: fc.constantFrom(undefined, 300 * MIB),
  })
  const partition = fc.record({
    topic: fc.constantFrom('a', 'b', 'c'),
    replicas: fc.shuffledSubarray(ids, { minLength: 1, maxLength: Math.min(4, count) }),
    replicaCount: fc.constantFrom(undefined, undefined, undefined, 2, 3),
    sizeBytes: amount(GIB),
    trafficIn: amount(MIB),
    trafficOut: amount(MIB),
    isPinned: fc.constantFrom(false, false, false, true),
  })
  return fc.record({
    brokers: fc
      .array(broker, { minLength: count, maxLength: count })
      .map((all) => all.map((item, at) => ({ ...item, id: at + 1 }))),
    partitions: fc
      .array(partition, { maxLength: 30, size: 'max' })
      .map((all) => all.map((item, at) => ({ ...item, partition: at }))),
  })
})
const runs = { numRuns: Number(process.env['PLANNER_RUNS'] ?? 50) }

test('no plan overloads a broker, loses a replica or moves a pinned partition for a soft goal, and a second plan is empty', async () => {
  await fc.assert(
    fc.property(models, (model) => {
      const plan = planBalance(model)
      for (const {
        before,
        after: load,
        role,
        diskCapacity = Infinity,
        networkCapacity = Infinity,
      } of plan.brokers) {
        assert.ok(load.diskBytes <= Math.max(before.diskBytes, 0.8 * diskCapacity))
        assert.ok(load.networkIn <= Math.max(before.networkIn, 0.8 * networkCapacity))
        if (role === 'leaving')
          assert.ok(
            load.replicas === 0 || (load.replicas <= before.replicas && plan.unmet[0]?.isHard),
          )
      }
      for (const { partition, from, replicas, reasons } of plan.moves) {
        const { replicaCount = from.length, isPinned } = model.partitions[partition] ?? {}
        assert.equal(new Set(replicas).size, replicas.length)
        assert.ok(
          replicas.length >= Math.min(from.length, replicaCount) &&
            replicas.length <= Math.max(from.length, replicaCount),
        )
        assert.ok(
          reasons.length > 0 &&
            (!isPinned || reasons.every(({ goal }) => /leaving|racks|count|capacity/.test(goal))),
        )
      }
      assert.deepEqual(planBalance(applied(model, plan)).moves, [])
    }),
    runs,
  )
})

test('with enough room, leaving brokers are emptied and each partition is in as many racks as possible', async () => {
  await fc.assert(
    fc.property(models, ({ brokers: limited, partitions }) => {
      const brokers = limited.map(({ id, rack, role }) => ({ id, rack, role }))
      const open = brokers.filter(({ role }) => role === 'open')
      const racksOf = (ids: readonly number[]): number =>
        new Set(ids.map((id) => brokers[id - 1]?.rack ?? id)).size
      for (const { replicas, replicaCount = replicas.length } of applied(
        { brokers, partitions },
        planBalance({ brokers, partitions }),
      ).partitions) {
        if (replicaCount > open.length) continue
        assert.equal(replicas.filter((id) => brokers[id - 1]?.role === 'open').length, replicaCount)
        assert.equal(racksOf(replicas), Math.min(replicaCount, racksOf(open.map(({ id }) => id))))
      }
    }),
    runs,
  )
})

test('traffic that wavers by 5 % stops causing moves, also beside a partition that is too large to balance', () => {
  for (let seed = 0; seed < 4; seed++) {
    const prng = new Prng(seed)
    const rates = Array.from(
      { length: 40 },
      (_, at) => (at < seed % 2 ? 300 : prng.between(1, 20)) * MIB,
    )
    let model: ClusterModel = {
      brokers: plain(5),
      partitions: topicOf(40, () => ({ replicas: [1, 2] })),
    }
    const counts = Array.from({ length: 30 }, () => {
      const partitions = model.partitions.map((partition, at) => ({
        ...partition,
        trafficIn: (rates[at] ?? 0) * (0.95 + prng.float() / 10),
      }))
      const plan = planBalance({ ...model, partitions })
      model = applied(model, plan)
      return plan.moves.length
    })
    assert.ok(
      counts.slice(15).filter((count) => count > 0).length <= 1,
      `seed ${seed}: ${counts.join(' ')}`,
    )
  }
})
