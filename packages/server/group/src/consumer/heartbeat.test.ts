import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ConsumerScript } from '../../test/consumer-script.ts'
import { Values } from '../../test/script-values.ts'
import { ScriptedHost } from '../../test/scripted-host.ts'
import { defaultGroupSettings } from '../group-settings.ts'

test('a heartbeat without changes reads no other member', () => {
  const timesOf = () => ({
    sessionTimeoutMs: 45_000,
    heartbeatIntervalMs: 5000,
    assignmentIntervalMs: 0,
  })
  const host = new ScriptedHost({
    ...defaultGroupSettings,
    consumer: { ...defaultGroupSettings.consumer, timesOf },
  })
  host.setTopic('t', 6)
  const consumers = new ConsumerScript()
  const results: string[] = []
  const say = (line: string): void => void results.push(line)
  const names = ['a', 'b', 'c']
  for (const name of names) consumers.join(host, name, new Values(new Map(), new Set()), say)
  // Each takes its steps: gives up, acknowledges, gets more.
  for (let round = 0; round < 6; round++) {
    for (const name of names)
      consumers.beat(host, name, new Values(new Map(), new Set(['acknowledge'])), say)
  }
  const group = host.shard.group('g')
  assert(group?.type === 'consumer' && group.state === 'Stable')
  for (const walk of ['entries', 'values', 'keys', 'forEach', Symbol.iterator]) {
    Object.defineProperty(group.members, walk, {
      value: () => assert.fail('the members are walked through'),
    })
  }
  results.length = 0
  consumers.beat(host, 'a', new Values(new Map(), new Set()), say)
  assert.deepEqual(results, [`a epoch=${group.groupEpoch}`])
})

test('the partitions of a member that has left are assigned without the tombstone of its target', () => {
  const host = new ScriptedHost(defaultGroupSettings)
  host.setTopic('t', 2)
  const consumers = new ConsumerScript()
  const results: string[] = []
  const say = (line: string): void => void results.push(line)
  const none = new Values(new Map(), new Set())
  consumers.join(host, 'a', none, say)
  consumers.leave(host, 'a', none, say)
  host.dropTombstones('ConsumerGroupTargetAssignmentMember')
  host.restart()
  host.advance(1000)
  consumers.join(host, 'b', none, say)
  assert.equal(results.at(-1), 'b epoch=4 has t:0,1')
})

test('if the assignor fails, the member gets an error and nothing is written', () => {
  const host = new ScriptedHost(defaultGroupSettings)
  host.setTopic('t', 2)
  const consumers = new ConsumerScript()
  const results: string[] = []
  const say = (line: string): void => void results.push(line)
  const none = new Values(new Map(), new Set())
  consumers.join(host, 'a', none, say)
  const group = host.shard.group('g')
  assert(group?.type === 'consumer')
  // Samsa writes no target with a partition that does not exist, but it may load one.
  group.target.set('a', new Map([[host.topics.topic('t')?.id ?? '', new Set([0, 1, 2])]]))
  host.advance(1000)
  const written = host.log.length
  consumers.join(host, 'b', none, say)
  assert.equal(
    results.at(-1),
    'b UNKNOWN_SERVER_ERROR: Failed to compute a new target assignment for epoch 3: Partitions were left unassigned',
  )
  assert.deepEqual([host.log.length, [...group.members.keys()]], [written, ['a']])
  consumers.beat(host, 'a', none, say)
  assert.equal(results.at(-1), 'a epoch=2')
})
