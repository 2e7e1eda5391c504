import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { KafkaStreams, StreamsBuilder } from '@samsa/streams'
import { startKafka } from '@samsa/testing'
import { consumerGroupCommand } from '../src/groups/consumer-group-command.ts'
import { streamsGroupCommand } from '../src/streams/group-command.ts'
import { run } from './tool-run.ts'

const broker = await startKafka({ topics: ['in', 'out'] })
after(() => broker.close())
const { bootstrapServers } = broker
const GROUP = [`--bootstrap-server=${bootstrapServers}`, '--group=app']
await broker.produce('in', 'a')
const builder = new StreamsBuilder()
builder.stream('in').to('out')
const app = new KafkaStreams(builder.build(), {
  applicationId: 'app',
  bootstrapServers,
  groupProtocol: 'streams',
  commitIntervalMs: 50,
})
await app.start()
await broker.groups.caughtUp('app', 'in')
await app.close({ groupMembershipOperation: 'leave_group' })
await broker.produce('in', 'b')

test('kafka-streams-groups describes the offsets of a group without members', async () => {
  const { out, err } = await run(streamsGroupCommand, [...GROUP, '--describe', '--verbose'])
  assert.match(out, /^app +in +0 +1 +\S+ +2 +1 *$/m)
  assert.match(err, /'app' has no active members/)
})

test('kafka-consumer-groups does not reset a streams group', async () => {
  const reset = ['--reset-offsets', '--topic=in', '--to-earliest', '--execute']
  const { out } = await run(consumerGroupCommand, [...GROUP, ...reset])
  assert.equal((await broker.groups.offsets('app'))[0]?.offset, 1)
  assert.match(out, /kafka-streams-groups/)
})
