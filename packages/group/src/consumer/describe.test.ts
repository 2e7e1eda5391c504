import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ConsumerScript } from '../../test/consumer-script.ts'
import { Values } from '../../test/script-values.ts'
import { ScriptedHost } from '../../test/scripted-host.ts'
import { defaultGroupSettings } from '../group-settings.ts'
import type { DescribedConsumerGroup } from './describe.ts'

const settings = {
  ...defaultGroupSettings,
  consumer: {
    ...defaultGroupSettings.consumer,
    timesOf: () => ({ sessionTimeoutMs: 45_000, heartbeatIntervalMs: 5000, assignmentIntervalMs: 0 }),
  },
}

function describe(host: ScriptedHost, groupId: string): DescribedConsumerGroup | undefined {
  let found: DescribedConsumerGroup | undefined
  host.perform(host.shard.describeConsumerGroups(host.nowMs, [groupId], ([group]) => (found = group)))
  return found
}

/** `has u:0 wants t:0,1`: what members own, with what they have yet to give up, and their targets. */
function assignments(group: DescribedConsumerGroup | undefined): string[] {
  const text = (assignment: NonNullable<DescribedConsumerGroup['members']>[number]['assignment']): string =>
    (assignment?.topicPartitions ?? []).map(({ topicName, partitions }) => `${topicName}:${partitions?.toSorted().join()}`).join(' ')
  return (group?.members ?? []).map(({ memberId, assignment, targetAssignment }) =>
    `${memberId} has ${text(assignment)} wants ${text(targetAssignment)}`.trimEnd(),
  )
}

test('a described consumer group shows current and target assignments, without deleted topics', () => {
  const host = new ScriptedHost(settings)
  const consumers = new ConsumerScript()
  host.setTopic('t', 2)
  host.setTopic('u', 1)
  const topics = new Values(new Map([['topics', 't,u']]))
  consumers.join(host, 'a', topics, () => {})
  consumers.join(host, 'b', topics, () => {})
  // The first member owns the revoked partitions until it confirms the revocation.
  consumers.beat(host, 'a', new Values(new Map()), () => {})
  assert.deepEqual(assignments(describe(host, 'g')), ['b has  wants t:1', 'a has u:0 t:0,1 wants u:0 t:0'])
  host.setTopic('u', 0)
  assert.deepEqual(assignments(describe(host, 'g')), ['b has  wants t:1', 'a has t:0,1 wants t:0'])
})

test('only consumer groups are described', () => {
  const host = new ScriptedHost(settings)
  const { errorCode, errorMessage } = describe(host, 'g') ?? {}
  assert.deepEqual([errorCode, errorMessage], [69, 'Group g not found.'])
})
