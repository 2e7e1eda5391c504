import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { Admin, Cluster, clusterOptionsOf } from '@samsa/client'
import { createNodeWorld } from '@samsa/node-runtime'
import { aclsOf, StateTopic } from '@samsa/operations'
import { startKafka } from '@samsa/testing'
import { applyResources, MARKS_TOPIC, planResources, planText } from './index.ts'
import type { ApplyOptions, Resources } from './index.ts'

const kafka = await startKafka({
  config: { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer', 'super.users': 'User:ANONYMOUS' },
})
const cluster = new Cluster(clusterOptionsOf(createNodeWorld(), new Map([['bootstrap.servers', kafka.bootstrapServers]])))
const admin = new Admin(cluster)
after(async () => {
  await cluster.close()
  await kafka[Symbol.asyncDispose]()
})

const plan = async (resources: Resources): Promise<string> => planText(await planResources({ cluster }, resources))
const apply = async (resources: Resources, options?: ApplyOptions): Promise<string> =>
  planText(await applyResources({ cluster }, resources, options))
const exists = async (topic: string): Promise<boolean> => (await admin.listTopics()).some(({ name }) => name === topic)

test('all kinds of the cluster are created, changed and deleted', async () => {
  const shop = (value: number): Resources => ({
    owner: 'shop',
    topics: [{ name: 'orders', partitions: value, configs: { 'min.cleanable.dirty.ratio': `0.${value}0` } }],
    configs: [{ type: 'BROKER', entity: '', key: 'log.retention.ms', value: `${value}000000` }],
    users: [{ name: 'ann', mechanism: 'SCRAM-SHA-512', password: `sesame${value}` }],
    acls: aclsOf({ principal: 'User:ann', role: 'reader', host: '*', topics: `orders${value}*` }),
    quotas: [{ entity: { user: 'ann', 'client-id': null }, key: 'producer_byte_rate', value }],
  })
  assert.match(await plan(shop(1)), /^\+ create topic orders\n {4}partitions: 1\n/)
  assert.equal(await exists(MARKS_TOPIC), false)
  assert.doesNotMatch(await apply(shop(1)), /sesame|invalid/)
  assert.equal(await plan(shop(1)), '')
  const changed = await apply(shop(2))
  assert.match(changed, /partitions: 1 -> 2[^]*1000000 -> 2000000[^]*change user ann[^]*create acl[^]*1 -> 2[^]*delete acl/)
  assert.equal(await plan(shop(2)), '')
  assert.match(await apply({ owner: 'shop' }), /delete quota[^]*delete user[^]*delete config[^]*\? keep topic orders/)
  assert.deepEqual([await admin.describeAcls(), await admin.describeClientQuotas(), await exists('orders')], [[], [], true])
  assert.equal(await apply({ owner: 'shop' }, { removal: 'delete' }), '- delete topic orders\n')
  assert.equal(await exists('orders'), false)
})

test('what others have created or set is never deleted', async () => {
  await admin.createTopics([{ name: 'old', configs: { 'retention.ms': '5' } }])
  const mine = { owner: 'a', topics: [{ name: 'old', configs: { 'segment.ms': '70000' } }, { name: 'replaced' }] }
  assert.match(await apply(mine), /change topic old\n.*adopted[^]*retention.ms: 5 is set, but not declared/)
  assert.match(await apply({ ...mine, owner: 'b' }), /^! invalid topic old\n {4}It belongs to a/)
  assert.match(await apply({ owner: 'a', topics: [{ name: 'old' }, { name: 'replaced' }] }), /segment.ms: 70000 -> \(not set\)\n\? keep/)
  await admin.deleteTopics(['replaced'])
  await admin.createTopics([{ name: 'replaced' }])
  assert.match(await apply({ owner: 'a' }, { removal: 'delete' }), /^< release topic old\n.*\n$/)
  assert.deepEqual([await exists('old'), await exists('replaced')], [true, true])
})

test('one problem prevents all changes', async () => {
  const topics = [{ name: 'good' }, { name: 'bad', configs: { 'retension.ms': '1' }, source: 'file:3' }]
  assert.match(await apply({ owner: 'c', topics }), /! invalid topic bad \(file:3\)\n.*retension.ms/)
  assert.equal(await exists('good'), false)
})

test('of two owners that run at once, one gets the topic', async () => {
  const texts = await Promise.all(['d', 'e'].map((owner) => apply({ owner, topics: [{ name: 'contested' }] })))
  assert.deepEqual(texts.map((text) => text.slice(0, 9)).sort(), ['! invalid', '+ create '])
})

test('after a kill, a topic counts as created only if it is as declared', async () => {
  const marks = new StateTopic(cluster, MARKS_TOPIC)
  await marks.create()
  await marks.write('lease/killed', { holder: 'f', durationMs: 300 })
  for (const name of ['same', 'other']) await marks.write(`topic/{"name":"${name}"}`, { owner: 'f', origin: 'creating', memo: {} })
  await marks.close()
  await admin.createTopics(['same', 'other'].map((name, at) => ({ name, partitions: 2 - at })))
  await apply({ owner: 'f', topics: ['same', 'other'].map((name) => ({ name, partitions: 2 })) }, { lease: { durationMs: 2000 } })
  await apply({ owner: 'f' }, { removal: 'delete' })
  assert.deepEqual([await exists('same'), await exists('other')], [false, true])
})
