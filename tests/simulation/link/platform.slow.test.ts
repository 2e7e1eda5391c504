// What follows a link besides records, consumer groups and delays, and what it reports instead.
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Admin, Kafka } from '@samsa/client'
import { splitLosses } from '@samsa/link'
import type { Links } from '@samsa/link'
import { aclsOfAnn, allow, everyone, on, ORDERS, withLink } from './stage.ts'

const WORKERS = { type: 'GROUP', name: 'workers' } as const
const ALL_BROKERS = { type: 'BROKER', name: '' } as const
const COMMANDS = '_samsa-sql-default_commands'

async function losses(links: Links): Promise<string> {
  return (await links.view('old')).losses.map(({ text }) => text).join('\n')
}

async function stateOf(links: Links): Promise<string> {
  return (await links.view('old')).mirrors.map(({ state }) => state).join()
}

type Resource = typeof WORKERS | typeof ALL_BROKERS

async function set(admin: Admin, resource: Resource, name: string, value: string): Promise<void> {
  const configs = [{ name, operation: 'SET', value }] as const
  ;(await admin.incrementalAlterConfigs([{ ...resource, configs }])).all()
}

async function valueOf(admin: Admin, resource: Resource, key: string) {
  const [entries = []] = (await admin.describeConfigs([resource])).all().values()
  return entries.find(({ name }) => name === key)?.value
}

/** No wildcard covers the state of SQL. */
async function openSql(admin: Admin): Promise<void> {
  const ofQueries = [on('_samsa-sql-'), on('_samsa-sql-', 'GROUP')].map(
    (resource) => ({ ...resource, patternType: 'PREFIXED' }) as const,
  )
  await admin.createAcls([on(COMMANDS), ...ofQueries].map((acl) => ({ ...everyone, ...acl })))
}

/** Takes what the group delivers at once, and releases the records at these offsets. */
async function work(kafka: Kafka, released: readonly number[] = []) {
  const worker = kafka.shareConsumer({ groupId: 'workers', shareAcknowledgementMode: 'explicit' })
  worker.subscribe(['orders'])
  const records = await worker.poll({ timeoutMs: 20_000 })
  for (const record of records) record[released.includes(record.offset) ? 'release' : 'accept']()
  await worker.commit()
  return { offsets: records.map(({ offset }) => offset), stop: () => worker.close() }
}

test('a share group continues with its waiting records, after its workers have stopped', () =>
  withLink(async ({ source, target, theirs, ours, links, round, write }) => {
    await set(theirs, WORKERS, 'share.auto.offset.reset', 'earliest')
    await theirs.createAcls([everyone, allow].map((acl) => ({ ...on('workers', 'GROUP'), ...acl })))
    const { offsets, stop } = await work(source)
    assert.deepEqual(offsets, [0, 1, 2])
    await links.setState('old', [], { state: 'promoting' })
    await round()
    assert.match(String((await links.view('old')).report?.obstacle), /workers has members/)
    await links.setState('old', [], { state: 'mirroring' })
    await stop()
    await write(2)
    await links.setState('old', [], { state: 'promoting' })
    await round()
    assert.equal(await stateOf(links), 'promoted')
    assert.equal(await valueOf(ours, WORKERS, 'share.auto.offset.reset'), 'earliest')
    assert.deepEqual(await aclsOfAnn(ours), ['READ workers'])
    assert.deepEqual((await work(target)).offsets, [3, 4])
  }))

test('a share group follows a reset, and reports what it would deliver again', () =>
  withLink(async ({ source, theirs, ours, links, round }) => {
    const startHere = async () =>
      (await ours.listShareGroupOffsets({ workers: null })).one('workers').one('orders-0')
    for (const offset of [2, 0]) {
      await theirs.alterShareGroupOffsets('workers', [{ ...ORDERS, offset }])
      await round()
      assert.equal((await startHere())?.startOffset, offset)
    }
    await (await work(source, [0])).stop()
    await set(theirs, WORKERS, 'errors.deadletterqueue.topic.name', 'own')
    await round()
    assert.match(await losses(links), /workers would get 2 finished records of orders-0 again/)
    assert.match(await losses(links), /lacks its dead letter topic own/)
    assert.equal(await valueOf(ours, WORKERS, 'errors.deadletterqueue.topic.name'), '')
  }))

test('a promotion that ignores the workers of a share group reports what it would deliver again', () =>
  withLink(async ({ source, theirs, links, round }) => {
    await set(theirs, WORKERS, 'share.auto.offset.reset', 'earliest')
    await work(source, [1])
    await links.setState('old', [], { state: 'promoting', ignoresConsumers: true })
    await round()
    assert.equal(await stateOf(links), 'promoting')
    assert.match(await losses(links), /workers would get \d finished records? of orders-0 again/)
  }))

test('a share group that has never read gets the waiting records here too', () =>
  withLink(async ({ source, target, theirs, ours, links, round }) => {
    const reset = 'share.auto.offset.reset'
    await set(theirs, WORKERS, reset, 'by_duration:PT1H')
    await round()
    assert.equal(await valueOf(ours, WORKERS, reset), 'by_duration:PT1H')
    // With a member it exists, but has no offsets.
    const idle = source.shareConsumer({ groupId: 'workers' })
    idle.subscribe(['missing'])
    await idle.poll({ timeoutMs: 2000 }).catch(() => {})
    assert.equal((await theirs.listGroups()).groups.length, 1)
    await set(theirs, WORKERS, reset, 'earliest')
    await round()
    await links.setState('old', [], { state: 'promoted' })
    assert.deepEqual((await work(target)).offsets, [0, 1, 2])
  }))

test('a rule goes when the source removes it, unless this cluster has set it', () =>
  withLink(async ({ theirs, ours, round }) => {
    const [copied, own] = ['schema.validation.key.orders', 'schema.validation.value.orders']
    await set(theirs, ALL_BROKERS, copied, 'id')
    await set(ours, ALL_BROKERS, own, 'id')
    await round()
    assert.equal(await valueOf(ours, ALL_BROKERS, copied), 'id')
    const configs = [{ name: copied, operation: 'DELETE' }] as const
    await theirs.incrementalAlterConfigs([{ ...ALL_BROKERS, configs }])
    await round()
    assert.equal(await valueOf(ours, ALL_BROKERS, copied), undefined)
    assert.equal(await valueOf(ours, ALL_BROKERS, own), 'id')
  }))

test('an application and SQL are cut over with their inputs, state and sinks', () =>
  withLink(async ({ source, theirs, ours, links, round, update }) => {
    const names = ['shop-totals-changelog', COMMANDS, 'words', 'counts', 'other']
    for (const admin of [theirs, ours]) await openSql(admin)
    await theirs.createTopics(names.map((name) => ({ name })))
    await theirs.alterConsumerGroupOffsets('shop', [{ ...ORDERS, offset: 1 }])
    const words = { topic: 'words', partition: 0, offset: 0 }
    await theirs.alterConsumerGroupOffsets('_samsa-sql-default_query_Q_1', [words])
    const query = { id: 'Q', plan: { sink: { topic: 'counts' } } }
    const value = JSON.stringify({ change: { edits: [{ kind: 'put-query', query }] } })
    await source.producer().send({ topic: COMMANDS, value })
    await update({ trustsSql: true, without: ['connectors'] })
    await round()
    const view = await links.view('old')
    const split = async (...topics: string[]): Promise<string> =>
      (await splitLosses(ours, view, topics)).map(({ text }) => text).join()
    assert.match(await split('orders'), /^The application shop .* over shop-totals-changelog\.$/)
    assert.match(await split('shop-totals-changelog'), /over orders\.$/)
    assert.match(await split('counts', COMMANDS), /^SQL would be split. Also cut over words\.$/)
    assert.match(await split('words', COMMANDS), /over counts\.$/)
    assert.equal(await split('other', 'orders', 'shop-totals-changelog'), '')
  }))

test('the source does not reconfigure a group that reads a topic of this cluster', () =>
  withLink(async ({ theirs, ours, links, round }) => {
    const letters = 'errors.deadletterqueue.topic.name'
    await ours.alterShareGroupOffsets('workers', [{ topic: 'own', partition: 0, offset: 0 }])
    await set(ours, WORKERS, letters, 'dlq.own')
    await theirs.alterShareGroupOffsets('workers', [{ ...ORDERS, offset: 0 }])
    await set(theirs, WORKERS, letters, 'orders')
    await round()
    assert.equal(await valueOf(ours, WORKERS, letters), 'dlq.own')
    assert.match(await losses(links), /workers differs in errors.*: the group reads own here/)
  }))

test('a permission on all transactional ids is a loss until it is here, and a denial is none', () =>
  withLink(async ({ theirs, ours, links, round }) => {
    const onIds = { ...on('*', 'TRANSACTIONAL_ID'), ...allow, operation: 'WRITE' } as const
    await theirs.createAcls([everyone, allow].map((acl) => ({ ...on('orders'), ...acl })))
    await theirs.createAcls([onIds, { ...onIds, principal: 'User:eve', permissionType: 'DENY' }])
    await round()
    assert.match(await losses(links), /^The ACL of User:ann on all transactional ids[^\n]*$/)
    await ours.createAcls([onIds])
    await round()
    assert.equal(await losses(links), '')
  }))

test('users and quotas are named until they are here, and rules follow for mirrors', () =>
  withLink(async ({ theirs, ours, links, round, update }) => {
    const ann = { user: 'ann', mechanism: 'SCRAM-SHA-256', password: 'secret' } as const
    const cluster = on('kafka-cluster', 'CLUSTER')
    const removal = JSON.stringify({ removals: [{ atMs: 1 }], isBlocked: true })
    await theirs.alterUserScramCredentials([ann])
    await set(theirs, ALL_BROKERS, 'user.removed.eve', removal)
    await theirs.alterClientQuotas([{ entity: { user: 'ann' }, ops: { producer_byte_rate: 9 } }])
    await theirs.createAcls([everyone, allow].map((acl) => ({ ...on('orders'), ...acl })))
    const onCluster = [everyone, { ...allow, operation: 'DESCRIBE' } as const]
    await theirs.createAcls(onCluster.map((acl) => ({ ...cluster, ...acl })))
    for (const topic of ['orders', 'own'])
      await set(theirs, ALL_BROKERS, `schema.validation.key.${topic}`, 'id')
    await round()
    const found = await losses(links)
    for (const name of [
      /ann \(SCRAM-SHA-256\)/,
      /has removed these users.*User:eve/,
      /quotas.*user=ann/,
      /User:ann DESCRIBE on CLUSTER/,
    ])
      assert.match(found, name)
    assert.equal(await valueOf(ours, ALL_BROKERS, 'schema.validation.key.orders'), 'id')
    assert.equal(await valueOf(ours, ALL_BROKERS, 'schema.validation.key.own'), undefined)
    assert.deepEqual(await ours.describeClientQuotas({ components: [] }), [])
    await ours.alterUserScramCredentials([ann])
    await set(ours, ALL_BROKERS, 'user.removed.eve', removal)
    await ours.createAcls(onCluster.map((acl) => ({ ...cluster, ...acl })))
    await update({ copiesQuotas: true })
    assert.equal(await losses(links), '')
    const [copied] = await ours.describeClientQuotas({ components: [] })
    assert.equal(copied?.quotas.get('producer_byte_rate'), 9)
  }))

test('an application holds up a failover while it runs, and any cutover without its state', () =>
  withLink(async ({ source, target, theirs, links, round, update }) => {
    await update({ topics: ['orders'] })
    await theirs.createTopics([{ name: 'shop-totals-changelog' }])
    await theirs.alterConsumerGroupOffsets('shop', [{ ...ORDERS, offset: 1 }])
    await round()
    assert.match(await losses(links), /shop would lose the state .*: shop-totals-changelog/)
    await update({ topics: ['*'], excludedGroups: ['shop'] })
    assert.match(await losses(links), /shop follows without its offsets/)
    await update({ excludedGroups: [] })
    assert.equal(await losses(links), '')
    const early = target.consumer({ groupId: 'shop' })
    early.subscribe(['orders'])
    await early.poll({ timeoutMs: 10_000 })
    await round()
    assert.match(await losses(links), /shop runs here/)
    await early.close()
    const member = source.consumer({ groupId: 'shop' })
    member.subscribe(['orders'])
    await member.poll({ timeoutMs: 10_000 })
    await round()
    assert.match(await losses(links), /last input twice.*: shop/)
    await links.setState('old', [], { state: 'promoting', ignoresConsumers: true })
    await round()
    assert.equal(await stateOf(links), 'promoted,promoted')
  }))

test('the state of services is named, also if it is hidden, and no ACL opens it here', () =>
  withLink(async ({ source, theirs, ours, links, round, update }) => {
    await update({ without: [] })
    assert.match(await losses(links), /SQL queries are unknown.*\nConnectors are unknown/)
    const [configs, state] = ['_samsa-connect-configs', '_samsa-sql-default_query_Q_1-a-changelog']
    const opened = [configs, '_samsa-connect_java-configs', '*']
    await openSql(theirs)
    await theirs.createAcls(opened.map((name) => ({ ...on(name), ...everyone })))
    await theirs.createAcls([{ ...on('*'), ...allow }])
    await theirs.createTopics([configs, COMMANDS, state, '_schemas'].map((name) => ({ name })))
    const producer = source.producer()
    await producer.send({ topic: configs, key: 'connector-tap', value: '{"properties":{}}' })
    const encrypted = JSON.stringify({
      properties: { 'samsa.encrypted': `${btoa('{"kid":"k12"}')}.` },
    })
    await producer.send({ topic: configs, key: 'connector-safe', value: encrypted })
    await producer.send({ topic: '_schemas', key: '{"keytype":"SCHEMA"}', value: '{}' })
    await round()
    const found = await losses(links)
    assert.match(found, /connector safe cannot be copied.*with the key k12.*samsa keys import/)
    for (const name of [/--trust-sql/, /connectors do not follow.*: tap/, /has schemas/])
      assert.match(found, name)
    assert.equal(await stateOf(links), 'mirroring')
    await openSql(ours)
    await update({ trustsSql: true, without: ['connectors', 'schemas'] })
    await round()
    assert.match(await losses(links), /^No node is known to run the SQL queries [^\n]*$/)
    assert.equal(await stateOf(links), 'mirroring,mirroring,mirroring')
    assert.deepEqual(await aclsOfAnn(ours), ['READ orders'])
    await theirs.deleteTopics([state])
    await round()
    await round()
    assert.equal(await stateOf(links), 'mirroring,mirroring')
  }))
