import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import * as fc from 'fast-check'
import type { Partitions } from '../consumer/partitions.ts'
import type { Assignor, AssignorInput, AssignorMember } from './assignor.ts'
import * as range from './range.ts'
import * as uniform from './uniform.ts'

const succeeding = (assignor: Assignor) => (input: AssignorInput) => {
  const made = assignor(input)
  return typeof made === 'string' ? assert.fail(made) : made
}
const assignRanges = succeeding(range.assignRanges)
const assignUniformly = succeeding(uniform.assignUniformly)

// Sequences of groups, each step with what Kafka's own assignors made of it
// (test/golden/Assignors.java).

interface Step {
  readonly sequence: number
  readonly assignor: 'uniform' | 'range'
  readonly homogeneous: boolean
  readonly topics: readonly (readonly [id: string, partitionCount: number])[]
  readonly members: readonly (readonly [
    memberId: string,
    instanceId: string | null,
    topics: readonly number[],
    assignment: readonly (readonly [topic: number, partitions: readonly number[]])[],
  ])[]
}

const golden: readonly Step[] = readFileSync(
  new URL('../../testdata/assignors.jsonl', import.meta.url),
  'utf8',
)
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line))

function buildInput(step: Step, targets: ReadonlyMap<string, Partitions>): AssignorInput {
  const idOf = (topic: number): string => step.topics[topic]?.[0] ?? ''
  const members = new Map<string, AssignorMember>(
    step.members.map(([memberId, instanceId, topics]) => [
      memberId,
      {
        instanceId,
        topicIds: new Set(topics.map(idOf)),
        target: targets.get(memberId) ?? new Map(),
      },
    ]),
  )
  const counts = new Map(step.topics)
  const isAssigned = (topicId: string, partition: number): boolean =>
    [...members.values()].some(({ target }) => target.get(topicId)?.has(partition) === true)
  return {
    members,
    isHomogeneous: step.homogeneous,
    partitionCount: (topicId) => counts.get(topicId) ?? 0,
    isAssigned,
  }
}

test('the assignors return the same assignments as those of Apache Kafka', () => {
  let targets = new Map<string, Partitions>()
  let sequence = -1
  for (const step of golden) {
    if (step.sequence !== sequence) targets = new Map()
    sequence = step.sequence
    const made = (step.assignor === 'range' ? assignRanges : assignUniformly)(
      buildInput(step, targets),
    )
    for (const topics of made.values())
      for (const partitions of topics.values()) assert.ok(partitions.size > 0)
    const shown = step.members.map(([memberId]) => [
      memberId,
      step.topics
        .map(
          ([id], topic) =>
            [topic, [...(made.get(memberId)?.get(id) ?? [])].sort((a, b) => a - b)] as const,
        )
        .filter(([, partitions]) => partitions.length > 0),
    ])
    assert.deepEqual(
      shown,
      step.members.map(([memberId, , , assignment]) => [memberId, assignment]),
      `sequence ${sequence}`,
    )
    targets = new Map(
      step.members.map(([memberId, , , assignment]) => [
        memberId,
        new Map(
          assignment.map(([topic, partitions]) => [
            step.topics[topic]?.[0] ?? '',
            new Set(partitions),
          ]),
        ),
      ]),
    )
  }
})

interface Scene {
  readonly counts: readonly number[]
  readonly members: readonly (readonly number[])[]
}

const scene: fc.Arbitrary<Scene> = fc.integer({ min: 1, max: 5 }).chain((topics) =>
  fc.record({
    counts: fc.array(fc.integer({ min: 1, max: 12 }), { minLength: topics, maxLength: topics }),
    members: fc.array(fc.subarray(Array.from({ length: topics }, (_, topic) => topic)), {
      minLength: 1,
      maxLength: 9,
    }),
  }),
)

function stepOf({ counts, members }: Scene, isAlike: boolean): Step {
  const all = counts.map((_, topic) => topic)
  return {
    sequence: 0,
    assignor: 'uniform',
    homogeneous: isAlike,
    topics: counts.map((count, topic) => [
      Buffer.alloc(16, topic + 1).toString('base64url'),
      count,
    ]),
    members: members.map((topics, index) => [`m${index}`, null, isAlike ? all : topics, []]),
  }
}

function load(partitions: Partitions | undefined): number {
  return [...(partitions?.values() ?? [])].reduce((sum, partition) => sum + partition.size, 0)
}

/** Every partition of a subscribed topic has one owner, which subscribes to it. */
function checkComplete(step: Step, made: ReadonlyMap<string, Partitions>): void {
  const input = buildInput(step, new Map())
  const { members } = input
  const owners = new Map<string, string>()
  for (const [memberId, topics] of made) {
    for (const [topicId, partitions] of topics) {
      assert.ok(
        members.get(memberId)?.topicIds.has(topicId),
        `${memberId} does not want ${topicId}`,
      )
      for (const partition of partitions) {
        assert.ok(
          !owners.has(`${topicId}/${partition}`),
          `${topicId}/${partition} is assigned twice`,
        )
        owners.set(`${topicId}/${partition}`, memberId)
      }
    }
  }
  const wanted = new Set([...members.values()].flatMap(({ topicIds }) => [...topicIds]))
  const expected = [...wanted].reduce((sum, topicId) => sum + input.partitionCount(topicId), 0)
  assert.equal(owners.size, expected)
}

test('every partition has one owner, which subscribes to its topic', async () => {
  await fc.assert(
    fc.property(
      scene,
      scene,
      fc.boolean(),
      fc.constantFrom(assignUniformly, assignRanges),
      (before, after, isAlike, assign) => {
        const first = assign(buildInput(stepOf(before, isAlike), new Map()))
        checkComplete(stepOf(before, isAlike), first)
        const grown = {
          counts: before.counts.map((count) => count + 1),
          members: after.members.map((member) =>
            member.filter((topic) => topic < before.counts.length),
          ),
        }
        checkComplete(stepOf(grown, isAlike), assign(buildInput(stepOf(grown, isAlike), first)))
      },
    ),
  )
})

test('uniform: with equal subscriptions loads differ by at most one, and no partition moves unnecessarily', async () => {
  await fc.assert(
    fc.property(scene, fc.integer({ min: 1, max: 9 }), (before, memberCount) => {
      const step = stepOf(before, true)
      const first = assignUniformly(buildInput(step, new Map()))
      assert.deepEqual(assignUniformly(buildInput(step, first)), first)
      const after = stepOf(
        { ...before, members: Array.from({ length: memberCount }, () => []) },
        true,
      )
      const targets = new Map(
        after.members.map(([memberId]) => [memberId, first.get(memberId) ?? new Map()]),
      )
      const second = assignUniformly(buildInput(after, targets))
      const loads = after.members.map(([memberId]) => load(second.get(memberId)))
      assert.ok(Math.max(...loads) - Math.min(...loads) <= 1, `loads ${loads.join()}`)
      // A remaining member keeps its partitions, up to its fair share.
      const least = Math.min(...loads)
      for (const [memberId] of after.members) {
        const kept = [...(second.get(memberId) ?? [])].reduce(
          (sum, [topicId, partitions]) =>
            sum +
            [...partitions].filter(
              (partition) => targets.get(memberId)?.get(topicId)?.has(partition) === true,
            ).length,
          0,
        )
        assert.ok(kept >= Math.min(least, load(targets.get(memberId))), `${memberId} kept ${kept}`)
      }
    }),
  )
})
