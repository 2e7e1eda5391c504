import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import * as fc from 'fast-check'
import { parsePartitionKey, partitionKey } from '../../topic-partition.ts'
import type { TopicPartition } from '../../topic-partition.ts'
import type { AssignableTopics, Assignor, MemberSubscription } from './assignor.ts'
import { decodeSubscription, encodeSubscription } from '../consumer-protocol.ts'
import { assignors } from './assignors.ts'

interface Round {
  readonly assignor: string
  readonly run: number
  readonly round: number
  /** The racks of each partition. */
  readonly topics: Record<string, string[][]>
  readonly members: {
    readonly memberId: string
    readonly instance: string | null
    readonly topics: string[]
    readonly had: string[]
    readonly generation: number
    readonly rack: string | null
    readonly subscription: string
  }[]
  readonly assignment: Record<string, string[]>
}

const rounds = readFileSync(new URL('../../../testdata/assignors.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Round)

function assignorNamed(name: string): Assignor {
  const found = assignors.find((assignor) => assignor.name === name)
  assert.ok(found !== undefined)
  return found
}

function buildTopics(round: Round): AssignableTopics {
  return new Map(
    Object.entries(round.topics).map(([topic, racks]) => [
      topic,
      racks.map((rack, partition) => ({ partition, racks: rack })),
    ]),
  )
}

for (const name of ['range', 'roundrobin', 'sticky', 'cooperative-sticky']) {
  test(`${name} returns the same assignment as Java's assignor, with racks and generations`, async () => {
    const assignor = assignorNamed(name)
    const mine = rounds.filter((round) => round.assignor === name)
    assert.ok(mine.length >= 90)
    for (const round of mine) {
      const members = new Map(
        round.members.map((member) => [
          member.memberId,
          decodeSubscription(Buffer.from(member.subscription, 'base64'), member.instance),
        ]),
      )
      const assignment = await assignor.assign(buildTopics(round), members)
      const got = Object.fromEntries(
        [...assignment].map(([memberId, all]) => [
          memberId,
          all.map((partition) => partitionKey(partition.topic, partition.partition)).sort(),
        ]),
      )
      const expected = Object.fromEntries(
        Object.entries(round.assignment).map(([memberId, all]) => [memberId, all.toSorted()]),
      )
      assert.deepEqual(got, expected, `run ${round.run} round ${round.round}`)
    }
  })
}

test('a subscription is encoded as in Java, with the user data of the assignor', () => {
  for (const round of rounds) {
    const assignor = assignorNamed(round.assignor)
    for (const { memberId, topics, had, generation, rack, subscription } of round.members) {
      const owned = had.map(parsePartitionKey)
      const bytes = encodeSubscription({
        topics,
        userData: assignor.userData?.(owned, generation) ?? null,
        ownedPartitions: assignor.isCooperative ? owned : [],
        generationId: generation,
        rackId: rack ?? undefined,
      })
      assert.equal(
        bytes.toString('base64'),
        subscription,
        `${round.assignor} run ${round.run} round ${round.round} ${memberId}`,
      )
    }
  }
})

const group = fc.record({
  topics: fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd'), fc.integer({ min: 1, max: 12 }), {
    minKeys: 1,
  }),
  members: fc.uniqueArray(
    fc.record({
      id: fc.integer({ min: 0, max: 99 }),
      wants: fc.subarray(['a', 'b', 'c', 'd']),
    }),
    {
      selector: (member) => member.id,
      minLength: 1,
      maxLength: 8,
    },
  ),
})

for (const assignor of assignors) {
  test(`${assignor.name}: each subscribed partition has one subscribed owner, and a second rebalance changes nothing`, async () => {
    await fc.assert(
      fc.property(group, async ({ topics, members }) => {
        const assignable: AssignableTopics = new Map(
          Object.entries(topics).map(([topic, count]) => [
            topic,
            Array.from({ length: count }, (_, partition) => ({ partition, racks: [] })),
          ]),
        )
        const subscribed = (
          owned: ReadonlyMap<string, readonly TopicPartition[]>,
          generationId: number,
        ): Map<string, MemberSubscription> =>
          new Map(
            members.map(({ id, wants }) => {
              const mine = owned.get(`m${id}`) ?? []
              const userData = assignor.userData?.(mine, generationId) ?? null
              const ownedPartitions = assignor.isCooperative ? mine : []
              return [
                `m${id}`,
                {
                  topics: wants,
                  userData,
                  ownedPartitions,
                  generationId,
                  rackId: undefined,
                  groupInstanceId: undefined,
                },
              ]
            }),
          )
        const first = await assignor.assign(assignable, subscribed(new Map(), -1))
        const owners = new Map<string, string>()
        for (const [memberId, partitions] of first) {
          for (const { topic, partition } of partitions) {
            assert.ok(!owners.has(partitionKey(topic, partition)))
            owners.set(partitionKey(topic, partition), memberId)
            assert.ok(members.find((member) => `m${member.id}` === memberId)?.wants.includes(topic))
          }
        }
        for (const [topic, partitions] of assignable) {
          if (!members.some((member) => member.wants.includes(topic))) continue
          for (const { partition } of partitions)
            assert.ok(owners.has(partitionKey(topic, partition)))
        }
        const second = await assignor.assign(assignable, subscribed(first, 1))
        const sorted = (assignment: ReadonlyMap<string, readonly TopicPartition[]>): string =>
          JSON.stringify(
            [...assignment]
              .map(([memberId, all]) => [
                memberId,
                all.map((partition) => partitionKey(partition.topic, partition.partition)).sort(),
              ])
              .sort(),
          )
        assert.equal(sorted(second), sorted(first))
      }),
    )
  })
}

for (const name of ['sticky', 'cooperative-sticky']) {
  test(`${name} gives nothing to a member whose pattern matches no topic`, async () => {
    const topics = new Map([['t', [0, 1].map((partition) => ({ partition, racks: [] }))]])
    const member = {
      userData: null,
      ownedPartitions: [],
      generationId: -1,
      rackId: undefined,
      groupInstanceId: undefined,
    }
    for (const idle of ['a', 'b']) {
      const members = new Map(
        ['a', 'b'].map((id) => [id, { ...member, topics: id === idle ? [] : ['t'] }]),
      )
      const assignment = await assignorNamed(name).assign(topics, members)
      assert.deepEqual(assignment.get(idle), [])
      assert.equal([...assignment.values()].flat().length, 2)
    }
  })
}
