import assert from 'node:assert/strict'
import { test } from 'node:test'
import { errorCodes as code, StreamsGroupTopologyDescriptionUpdateRequest } from '@samsa/protocol'
import type { Input } from '@samsa/protocol'
import { present } from '@samsa/stdx'
import type { ScriptedHost } from '../../test/scripted-host.ts'
import { complete, hostWith, settle, StreamsClient } from '../../test/streams-client.ts'
import type { DescribedStreamsGroup } from './describe.ts'

function describe(host: ScriptedHost): DescribedStreamsGroup {
  const groups: DescribedStreamsGroup[] = []
  host.perform(
    host.shard.describeStreamsGroups(host.nowMs, ['app'], true, (all) => groups.push(...all)),
  )
  return present(groups[0], 'the request gets a response')
}

/** Returns the error message, or null. */
function store(
  host: ScriptedHost,
  fields: Input<typeof StreamsGroupTopologyDescriptionUpdateRequest>,
): unknown {
  const body = { groupId: 'app', memberId: 'a', ...fields }
  const request = complete(StreamsGroupTopologyDescriptionUpdateRequest, body, 0)
  let message: unknown
  host.perform(
    host.shard.storeTopologyDescription(
      host.nowMs,
      request,
      ({ errorMessage }) => (message = errorMessage),
    ),
  )
  return message
}

test('a streams group is described with the sizes of its topics once it is ready', () => {
  const host = hostWith({}, 0)
  assert.equal(describe(host).errorCode, code.GROUP_ID_NOT_FOUND)
  const changelogs = (): unknown =>
    describe(host).topology?.subtopologies?.[0]?.stateChangelogTopics?.map(
      ({ name, partitions }) => `${name}:${partitions}`,
    )
  const stateChangelogTopics = [{ name: 'y' }, { name: 'x' }]
  const subtopologies = [{ subtopologyId: '0', sourceTopics: ['in'], stateChangelogTopics }]
  const a = new StreamsClient(host, 'a')
  for (const topic of ['in', 'x']) host.setTopic(topic, 2)
  a.beat({ topology: { subtopologies } })
  a.beat()
  assert.deepEqual(changelogs(), ['x:0', 'y:0'])
  host.setTopic('y', 2)
  settle(a)
  assert.deepEqual(changelogs(), ['x:2', 'y:2'])
})

test('a streams member is described with the offsets that it has last reported', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  const taskOffsets = [1, 0].map((partition) => ({ subtopologyId: '1', partition, offset: 5 }))
  a.beat()
  a.beat({ taskOffsets })
  a.beat()
  assert.deepEqual(describe(host).members?.[0]?.taskOffsets, taskOffsets.toReversed())
})

test('only a valid description of the current topology is stored', () => {
  const host = hostWith()
  const a = new StreamsClient(host, 'a')
  settle(a)
  const nodes = (...types: number[]) => ({
    topologyDescription: { subtopologies: [{ nodes: types.map((nodeType) => ({ nodeType })) }] },
  })
  const globalStore = (source: number, processor: number) => ({
    topologyDescription: {
      globalStores: [{ source: { nodeType: source }, processor: { nodeType: processor } }],
    },
  })
  assert.match(String(store(host, { memberId: 'b' })), /b is not a member/)
  assert.match(String(store(host, { topologyEpoch: 1 })), /epoch 1 does not match/)
  for (const type of [0, 4]) assert.match(String(store(host, nodes(type))), /Unknown .* node type/)
  for (const type of [1, 2]) assert.match(String(store(host, globalStore(type, type))), /Global/)
  assert.equal(describe(host).topologyDescriptionStatus, 1)
  host.advance(29_999)
  assert.equal(a.beat().topologyDescriptionRequired, false)
  host.advance(1)
  assert.equal(a.beat().topologyDescriptionRequired, true)

  assert.deepEqual([store(host, globalStore(1, 2)), store(host, nodes(1, 2, 3))], [null, null])
  const { topologyDescription, topologyDescriptionStatus } = describe(host)
  assert.equal(topologyDescriptionStatus, 3)
  assert.equal(topologyDescription?.subtopologies?.[0]?.nodes?.length, 3)
})
