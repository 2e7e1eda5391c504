import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Rejection, StreamsGroupTopologyValue } from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { ScriptedTopics } from '../../test/scripted-topics.ts'
import { complete } from '../../test/streams-client.ts'
import { layOut } from './layout.ts'
import { status, withCreationFailure } from './status.ts'
import { topologyProblem } from './topology.ts'

type Subtopology = NonNullable<Input<typeof StreamsGroupTopologyValue>['subtopologies']>[number]

/** The sizes of the topics to create, or else the problem. Subtopologies are numbered. */
function layout(sizes: Record<string, number>, ...parts: Subtopology[]): unknown {
  const subtopologies = parts.map((part, index) => ({ subtopologyId: `${index}`, ...part }))
  const topology = complete(StreamsGroupTopologyValue, { subtopologies }, 0)
  const topics = new ScriptedTopics()
  for (const [name, count] of Object.entries(sizes)) topics.set(name, count)
  const result = topologyProblem(topology) ?? layOut(topology, topics)
  if (result instanceof Rejection) return result.errorMessage
  const { missingTopics, problem } = result
  if (missingTopics.length === 0) return problem?.statusDetail
  return Object.fromEntries(missingTopics.map(({ name, partitions }) => [name, partitions]))
}

/** Repartition topics by name. Size 0 leaves it open. */
function reading(sizes: Record<string, number>): Subtopology {
  const entries = Object.entries(sizes)
  return { repartitionSourceTopics: entries.map(([name, partitions]) => ({ name, partitions })) }
}

/** A subtopology that joins all its inputs, after one that writes `r` and `s` from `in`. */
function joining(sourceTopics: string[], sizes: Record<string, number>): Subtopology[] {
  const group = {
    sourceTopics: [...sourceTopics.keys()],
    repartitionSourceTopics: [...Object.keys(sizes).keys()],
  }
  return [
    { sourceTopics: ['in'], repartitionSinkTopics: ['r', 's'] },
    { sourceTopics, ...reading(sizes), copartitionGroups: [group] },
  ]
}

test('a repartition topic gets its own size, or the largest input of its writer, in any order', () => {
  const chain = (size: number): Subtopology[] => [
    { ...reading({ s: 0 }), stateChangelogTopics: [{ name: 'log' }] },
    { ...reading({ r: size }), repartitionSinkTopics: ['s'] },
    { sourceTopics: ['a', 'b'], repartitionSinkTopics: ['r'] },
  ]
  assert.deepEqual(layout({ a: 2, b: 3 }, ...chain(0)), { r: 3, s: 3, log: 3 })
  assert.deepEqual(layout({ a: 2, b: 3 }, ...chain(5)), { r: 5, s: 5, log: 5 })
})

test('a topology that could never run is rejected with the reason', () => {
  const source = { sourceTopics: ['in'] }
  const cases: [RegExp, ...Subtopology[]][] = [
    [/loops in the topology/, { ...reading({ r: 0 }), repartitionSinkTopics: ['r'] }],
    [/never used as a sink/, reading({ r: 0 })],
    [/No source topics found for subtopology 1/, source, {}],
    [/Subtopology 0 is listed twice/, source, { ...source, subtopologyId: '0' }],
    [/r has a negative partition count/, reading({ r: -1 })],
    [/it is set to 2/, { ...source, stateChangelogTopics: [{ name: 'log', partitions: 2 }] }],
    [/not among its sources/, { ...source, copartitionGroups: [{ sourceTopics: [1] }] }],
    [/more than 1000 subtopologies/, ...Array.from({ length: 1001 }, () => source)],
  ]
  for (const [reason, ...parts] of cases) assert.match(String(layout({ in: 1 }, ...parts)), reason)
  assert.equal(layout({ in: 1 }, ...Array.from({ length: 1000 }, () => source)), undefined)
})

test('joined repartition topics get the size of the source, or else of a fixed one', () => {
  const sizes = { in: 5, a: 2 }
  assert.deepEqual(layout(sizes, ...joining(['a'], { r: 0, s: 2 })), { r: 2, s: 2 })
  assert.deepEqual(layout(sizes, ...joining([], { r: 0, s: 3 })), { r: 3, s: 3 })
  assert.deepEqual(layout(sizes, ...joining([], { r: 0, s: 0 })), { r: 5, s: 5 })
})

test('joined topics of different sizes are named', () => {
  const problem = (...parts: Subtopology[]): string =>
    String(layout({ in: 5, a: 2, b: 3 }, ...parts))
  assert.match(problem(...joining(['b', 'a'], {})), /\[\{a=2, b=3\}\]/)
  assert.match(problem(...joining([], { r: 1, s: 4 })), /\[\{r=1, s=4\}\]/)
  assert.match(problem(...joining(['a'], { r: 4 })), /\[4\] of repartition topic \[r\] .* \[2\]/)
})

test('at most three missing topics are named', () => {
  const topics = { sourceTopics: ['d', 'c', 'b', 'a'] }
  assert.equal(layout({ a: 1 }, topics), 'Source topics b, c, d are missing.')
  assert.equal(layout({}, topics), 'Source topics a, b, c and 1 additional topics are missing.')
})

test('the failure of a creation is added only to the status of the internal topics', () => {
  const statuses = [status('STALE_TOPOLOGY', 'old'), status('MISSING_INTERNAL_TOPICS', 'missing')]
  assert.deepEqual(
    withCreationFailure(statuses, 'denied').map(({ statusDetail }) => statusDetail),
    ['old', 'missing; denied'],
  )
})
