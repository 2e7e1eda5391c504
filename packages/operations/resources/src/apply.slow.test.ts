import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setTimeout as sleep } from 'node:timers/promises'
import { Admin, Cluster, clusterOptionsOf } from '@samsa/client'
import { testConnect } from '@samsa/connect'
import { ConnectClient } from '@samsa/connect-client'
import { createNodeWorld } from '@samsa/node-runtime'
import { expandToAcls, Lease, StateTopic } from '@samsa/operations'
import { parseSchema } from '@samsa/schema'
import { RegistryError, SchemaRegistryClient } from '@samsa/serde'
import { MARKS_TOPIC } from '@samsa/stdx/inventory'
import { startKafka } from '@samsa/testing'
import { applyResources, importResources, planResources, planText } from './index.ts'
import type { ApplyOptions, Resources } from './index.ts'

const kafka = await startKafka({
  registry: true,
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
})
const cluster = new Cluster(
  clusterOptionsOf(createNodeWorld(), new Map([['bootstrap.servers', kafka.bootstrapServers]])),
)
const admin = new Admin(cluster)
after(async () => {
  await cluster.close()
  await kafka[Symbol.asyncDispose]()
})

const plan = async (resources: Resources): Promise<string> =>
  planText(await planResources({ cluster }, resources))
const apply = async (resources: Resources, options?: ApplyOptions): Promise<string> =>
  planText(await applyResources({ cluster }, resources, options))
const exists = async (topic: string): Promise<boolean> =>
  (await admin.listTopics()).some(({ name }) => name === topic)

test('all kinds of the cluster are created, changed and deleted', async () => {
  const shop = (value: number): Resources => ({
    owner: 'shop',
    topics: [
      {
        name: 'orders',
        partitions: value,
        configs: { 'min.cleanable.dirty.ratio': `0.${value}0`, 'retention.bytes': '-01' },
      },
    ],
    configs: [{ type: 'BROKER', entity: '', key: 'log.retention.ms', value: `${value}000000` }],
    users: [{ name: 'ann', mechanism: 'SCRAM-SHA-512', password: `sesame${value}` }],
    acls: expandToAcls({
      principal: 'User:ann',
      role: 'reader',
      host: '*',
      topics: `orders${value}*`,
    }),
    quotas: [{ entity: { user: 'ann', 'client-id': null }, key: 'producer_byte_rate', value }],
  })
  assert.match(await plan(shop(1)), /^\+ create topic orders\n {4}partitions: 1\n/)
  assert.equal(await exists(MARKS_TOPIC), false)
  assert.doesNotMatch(await apply(shop(1)), /sesame|invalid/)
  assert.equal(await plan(shop(1)), '')
  const changed = await apply(shop(2))
  assert.match(
    changed,
    /partitions: 1 -> 2[^]*1000000 -> 2000000[^]*change user ann[^]*create acl[^]*1 -> 2[^]*delete acl/,
  )
  assert.equal(await plan(shop(2)), '')
  assert.match(
    await apply({ owner: 'shop' }),
    /delete quota[^]*delete user[^]*delete config[^]*\? keep topic orders/,
  )
  assert.deepEqual(
    [await admin.describeAcls(), await admin.describeClientQuotas(), await exists('orders')],
    [[], [], true],
  )
  assert.equal(await apply({ owner: 'shop' }, { removal: 'delete' }), '- delete topic orders\n')
  assert.equal(await exists('orders'), false)
})

test('what others have created or set is never deleted', async () => {
  await admin.createTopics([{ name: 'old', configs: { 'retention.ms': '5' } }])
  const mine = {
    owner: 'a',
    topics: [{ name: 'old', configs: { 'segment.ms': '70000' } }, { name: 'replaced' }],
  }
  assert.match(
    await apply(mine),
    /change topic old\n.*adopted[^]*retention.ms: 5 is set, but not declared/,
  )
  assert.match(await apply({ ...mine, owner: 'b' }), /^! invalid topic old\n {4}It belongs to a/)
  assert.match(
    await apply({ owner: 'a', topics: [{ name: 'old' }, { name: 'replaced' }] }),
    /segment.ms: 70000 -> \(not set\)\n\? keep/,
  )
  await admin.deleteTopics(['replaced'])
  await admin.createTopics([{ name: 'replaced' }])
  assert.match(await apply({ owner: 'a' }, { removal: 'delete' }), /^< release topic old\n.*\n$/)
  assert.deepEqual([await exists('old'), await exists('replaced')], [true, true])
})

test('one problem prevents all changes', async () => {
  const topics = [
    { name: 'good' },
    { name: 'bad', configs: { 'retension.ms': '1' }, source: 'file:3' },
  ]
  assert.match(
    await apply({ owner: 'c', topics }),
    /! invalid topic bad \(file:3\)\n.*retension.ms/,
  )
  assert.equal(await exists('good'), false)
})

test('a plan finds what would stop it halfway', async () => {
  const topics = [{ name: 'twin.a' }, { name: 'twin_a' }]
  assert.match(await plan({ owner: 'twins', topics }), /twin\.a.*\n.*collides with twin_a/)

  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  await registry.setMode('READONLY', 'frozen')
  const schemas = [{ subject: 'frozen', schema: parseSchema({ type: 'AVRO', text: '"int"' }) }]
  const { problems } = await planResources({ cluster, registry }, { owner: 'twins', schemas })
  assert.match(problems[0]?.message ?? '', /has the mode READONLY/)
})

test('a new password names the credential that keeps the old one', async () => {
  const old = {
    user: 'rotated',
    mechanism: 'SCRAM-SHA-256',
    password: 'old',
    iterations: 4096,
  } as const
  ;(await admin.alterUserScramCredentials([old])).all()
  const users = [{ name: 'rotated', mechanism: 'SCRAM-SHA-512', password: 'new' } as const]
  assert.match(await plan({ owner: 'rotation', users }), /SCRAM-SHA-256 credential is not declared/)
})

test('of two owners that run at once, one gets the topic', async () => {
  const texts = await Promise.all(
    ['d', 'e'].map((owner) => apply({ owner, topics: [{ name: 'contested' }] })),
  )
  assert.deepEqual(texts.map((text) => text.slice(0, 9)).sort(), ['! invalid', '+ create '])
})

test('after a kill, a topic counts as created only if it is as declared', async () => {
  const marks = new StateTopic(cluster, MARKS_TOPIC)
  await marks.create()
  await marks.write('lease/killed', { holder: 'f', durationMs: 300 })
  for (const name of ['same', 'other'])
    await marks.write(`topic/{"name":"${name}"}`, { owner: 'f', origin: 'creating', memo: {} })
  await marks.close()
  await admin.createTopics(['same', 'other'].map((name, at) => ({ name, partitions: 2 - at })))
  await apply(
    { owner: 'f', topics: ['same', 'other'].map((name) => ({ name, partitions: 2 })) },
    { lease: { durationMs: 2000 } },
  )
  await apply({ owner: 'f' }, { removal: 'delete' })
  assert.deepEqual([await exists('same'), await exists('other')], [false, true])
})

test('a subject or a connector that others have put in the place of ours is not deleted', async () => {
  await using connect = await testConnect(kafka)
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  const target = {
    cluster,
    registry,
    connect: new ConnectClient({ url: new URL(connect.worker.url), world: cluster.world }),
  }
  const run = async (resources: Resources): Promise<string> =>
    planText(await applyResources(target, resources, { removal: 'delete' }))
  const config = { 'connector.class': 'FileStreamSink', topics: 'none', file: '/dev/null' }
  const declared = (names: string[], secret: object): Resources => ({
    owner: 'g',
    schemas: names.map((subject) => ({
      subject,
      schema: parseSchema({ type: 'AVRO', text: '"int"' }),
    })),
    connectors: names.map((name) => ({
      name,
      config: { ...config, ...secret },
      secretKeys: Object.keys(secret),
      state: 'STOPPED',
    })),
  })
  await run(declared(['ours', 'theirs'], { pin: 'sesame' }))
  assert.match(
    await run(declared(['ours', 'theirs'], {})),
    /^~ change connector ours\n {4}pin: \[hidden\] -> \(not set\)/,
  )

  await target.connect.delete('theirs')
  await connect.worker.putConnector('theirs', { ...config, topics: 'other' }, 'STOPPED')
  await registry.deleteSubject('theirs')
  await registry.register('theirs', { schema: '"string"' })
  const removed = await run({ owner: 'g' })
  assert.match(
    removed,
    /delete connector ours\n< release connector theirs\n.*replaced.*\n- delete schema ours\n< release schema theirs/,
  )
  assert.deepEqual(
    [await registry.subjects(), await target.connect.names()],
    [['theirs'], ['theirs']],
  )
})

test('a secret that the worker hides is no difference until it changes', async () => {
  await using connect = await testConnect(kafka, {
    authenticate: async () => ({ access: () => ({ allows: () => true }) }),
    properties: { 'connector.file.directories': '/unused' },
  })
  const target = {
    cluster,
    connect: new ConnectClient({ url: new URL(connect.worker.url), world: cluster.world }),
  }
  const config = { 'connector.class': 'FileStreamSink', topics: 'none', file: '/unused/out' }
  const run = async (...passwords: string[]): Promise<string> => {
    const connectors = passwords.map((password) => ({
      name: 'c',
      config: { ...config, password },
      initialState: 'STOPPED' as const,
    }))
    return planText(
      await applyResources(target, { owner: 'hidden', connectors }, { removal: 'delete' }),
    )
  }
  await run('first')
  assert.match(await run('first'), /^! warning connector c\n +The key password has no effect.*\n$/)
  assert.match(await run('second'), /password: \[hidden\] -> \[hidden\]/)
  assert.equal(connect.worker.config('c')?.['password'], 'second')
  assert.match(await run(), /^- delete connector c/)
})

test('a DENY exists before and after the ALLOW that it limits', async () => {
  const [allow] = expandToAcls({ principal: 'User:bob', role: 'reader', host: '*', topics: 'pay*' })
  assert.ok(allow)
  const deny = {
    ...allow,
    permissionType: 'DENY',
    patternType: 'LITERAL',
    resourceName: 'payroll',
  } as const
  assert.match(
    await apply({ owner: 'h', acls: [allow, deny] }),
    /^\+ create acl DENY.*\n\+ create acl ALLOW/,
  )
  assert.match(await apply({ owner: 'h' }), /^- delete acl ALLOW.*\n- delete acl DENY/)
})

test('an ACL without a name and a DENY that matches nothing are problems of the plan', async () => {
  const deny = {
    principal: 'User:eve',
    host: '*',
    permissionType: 'DENY',
    operation: 'READ',
    resourceType: 'TOPIC',
    patternType: 'PREFIXED',
    resourceName: 'pay.',
  } as const
  for (const [wrong, expected] of [
    [{ resourceName: '' }, /needs a name/],
    [{ resourceName: 'pay.*' }, /denies nothing/],
    [{ resourceName: '*' }, /denies nothing/],
    [{ resourceName: 'a,b', patternType: 'LITERAL' }, /denies nothing/],
    [{ host: 'laptop.example' }, /matches no client/],
  ] as const)
    assert.match(await plan({ owner: 'void', acls: [{ ...deny, ...wrong }] }), expected)
  const all = { ...deny, resourceName: '*', patternType: 'LITERAL' } as const
  const stored = { ...deny, resourceName: 'old.*' }
  await admin.createAcls([stored])
  assert.doesNotMatch(await apply({ owner: 'void', acls: [deny, all, stored] }), /invalid/)
  await apply({ owner: 'void' })
  await admin.deleteAcls([stored])
})

test('the rejection of a secret does not quote it', async () => {
  const config = {
    type: 'BROKER',
    entity: '',
    key: 'log.retention.ms',
    value: 'sesame',
    isSecret: true,
  } as const
  assert.match(await plan({ owner: 'i', configs: [config] }), /^! invalid config(?![^]*sesame)/)
})

test('an export has each DENY entry once, in the long form of its address', async () => {
  const acl = {
    principal: 'User:eve',
    operation: 'READ',
    resourceType: 'TOPIC',
    patternType: 'LITERAL',
    resourceName: 'forms',
  } as const
  const denied = ['fd00::1', 'fd00::2', 'fd00:0:0:0:0:0:0:2']
  await admin.createAcls([
    ...denied.map((host) => ({ ...acl, permissionType: 'DENY', host }) as const),
    { ...acl, permissionType: 'ALLOW', host: 'fd00::3' },
  ])
  const skipped: string[] = []
  const { acls } = await importResources({ cluster }, 'k', 'forms', (line) => skipped.push(line))
  assert.deepEqual(acls.map(({ host }) => host).sort(), [
    'fd00:0:0:0:0:0:0:1',
    'fd00:0:0:0:0:0:0:2',
  ])
  assert.deepEqual(skipped, ['Skipping an ACL of User:eve: its host fd00::3 matches no client'])
})

test('a throttle of a topic is compared only if it is declared', async () => {
  const throttled = {
    owner: 'j',
    topics: [{ name: 'slow', configs: { 'leader.replication.throttled.replicas': '*' } }],
  }
  await admin.createTopics([
    { name: 'slow', configs: { 'follower.replication.throttled.replicas': '0:1' } },
  ])
  await apply(throttled)
  assert.equal(await plan(throttled), '')
  assert.deepEqual((await importResources({ cluster }, 'j', 'slow')).topics[0]?.configs, {})
})

test('an export does not point a schema at another version of its import', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  for (const version of [1, 2]) {
    const fields = [{ name: `f${version}`, type: 'int', default: 0 }]
    await registry.register('two-address', {
      schema: JSON.stringify({ type: 'record', name: 'A', fields }),
    })
    await registry.register(`two-user${version}`, {
      schema: JSON.stringify({ type: 'record', name: 'U', fields: [{ name: 'a', type: 'A' }] }),
      references: [{ name: 'A', subject: 'two-address', version }],
    })
  }
  const skipped: string[] = []
  const { schemas } = await importResources({ cluster, registry }, 'two', 'two-', (line) =>
    skipped.push(line),
  )
  assert.deepEqual(
    schemas.map(({ subject }) => subject),
    ['two-address', 'two-user2'],
  )
  assert.match(schemas[0]?.schema.text ?? '', /f2/)
  assert.match(skipped.join(), /two-user1: it imports version 1/)
})

test('an export leaves out the reservations of services, and removed users', async () => {
  const configs = [
    { name: 'reserved.topic.state', operation: 'SET', value: 'User:a' },
    { name: 'user.removed.bob', operation: 'SET', value: '{"removals":[{"atMs":1}]}' },
  ] as const
  ;(await admin.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  const exported = await importResources({ cluster }, 'everything')
  assert.doesNotMatch(exported.configs.map(({ key }) => key).join(), /reserved|removed/)
})

test('the config of a broker that has left the cluster is a problem, and can be removed from the declaration', async () => {
  const ref = { type: 'BROKER', entity: '99', key: 'log.cleaner.threads' } as const
  await using impatient = new Cluster({
    world: cluster.world,
    bootstrapServers: kafka.bootstrapServers,
    apiTimeoutMs: 5000,
  })
  const marks = new StateTopic(cluster, MARKS_TOPIC)
  await marks.create()
  await marks.write(`config/${JSON.stringify(ref)}`, { owner: 'k', origin: 'created', memo: {} })
  await marks.close()
  const declared = await planResources(
    { cluster: impatient },
    { owner: 'k', configs: [{ ...ref, value: '2' }] },
  )
  assert.match(planText(declared), /^! invalid config .*\n {4}There is no broker 99\n$/)
  assert.equal(planText(await applyResources({ cluster: impatient }, { owner: 'k' })), '')
})

test('a state topic that was created again has none of its old entries', async () => {
  const [state, other] = [new StateTopic(cluster, 'state'), new StateTopic(cluster, 'state')]
  await state.create()
  for (const key of ['a', 'b']) await state.write(key, true)
  await admin.deleteTopics(['state'])
  while (await exists('state'));
  await other.create()
  await other.write('c', true)
  await state.read()
  await state.write('d', true)
  await Promise.all([state.close(), other.close()])
  assert.deepEqual([...state.entries.keys()], ['c', 'd'])
})

test('the holder of a lease loses it when its topic is created again', async () => {
  const [first, second] = [new StateTopic(cluster, 'lock'), new StateTopic(cluster, 'lock')]
  await first.create()
  for (let index = 0; index < 100; index++) await first.write('earlier', index)
  const old = await Lease.acquire(first, { holder: 'old', waitMs: 0, durationMs: 6000 })
  await admin.deleteTopics(['lock'])
  while (await exists('lock'));
  const next = await Lease.acquire(second, { holder: 'next', waitMs: 0 })
  for (let round = 0; round < 100 && old.isHeld; round++) await sleep(100)
  const held = [old.isHeld, next.isHeld]
  await Promise.all([old.release(), next.release()])
  await Promise.all([first.close(), second.close()])
  assert.deepEqual(held, [false, true])
})

test('a quota that rejects the validation of a topic is no problem of the file', async () => {
  kafka.faults.fail('CreateTopics', { error: 'THROTTLING_QUOTA_EXCEEDED' })
  const text = await plan({ owner: 'busy', topics: [{ name: 'throttled' }] })
  assert.match(text, /^\+ create topic throttled/)
})

test('a schema is not deleted while another owner declares it', async () => {
  const target = { cluster, registry: new SchemaRegistryClient({ url: kafka.registryUrl }) }
  const run = async (resources: Resources): Promise<string> =>
    planText(await applyResources(target, resources, { removal: 'delete' }))
  const schemas = [{ subject: 'common', schema: parseSchema({ type: 'AVRO', text: '"int"' }) }]
  for (const owner of ['first', 'second']) await run({ owner, schemas })
  assert.match(await run({ owner: 'first' }), /^\? keep schema common\n.*second declares it\n$/)
  assert.equal(await run({ owner: 'second' }), '')
  assert.equal(await run({ owner: 'first' }), '- delete schema common\n')
})

test('a plan fails if the mode cannot be read, unless the registry hides it', async () => {
  const schemas = [{ subject: 'unsure', schema: parseSchema({ type: 'AVRO', text: '"int"' }) }]
  const planWith = (status: number) => {
    const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    registry.mode = () => Promise.reject(new RegistryError(status, status, 'no mode'))
    return planResources({ cluster, registry }, { owner: 'unsure', schemas })
  }
  assert.deepEqual((await planWith(403)).problems, [])
  await assert.rejects(planWith(500), /no mode/)
})

test('a file neither sets nor deletes a reservation or a removed user', async () => {
  const ref = { type: 'BROKER', entity: '', key: 'reserved.topic.held' } as const
  const configs = [{ name: ref.key, operation: 'SET', value: 'User:a;User:b' }] as const
  ;(await admin.incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])).all()
  const marks = new StateTopic(cluster, MARKS_TOPIC)
  await marks.create()
  await marks.write(`config/${JSON.stringify(ref)}`, { owner: 'l', origin: 'created', memo: {} })
  await marks.close()
  for (const key of [ref.key, 'user.removed.eve'])
    assert.match(await plan({ owner: 'l', configs: [{ ...ref, key, value: 'User:a' }] }), /itself/)
  assert.equal(await apply({ owner: 'l' }), '')
})

test('the keys of a broker are validated, changed and deleted together', async () => {
  const DAY_MS = 86_400_000
  const retention = (days: number, localDays: number): Resources => ({
    owner: 'tiers',
    configs: Object.entries({ 'log.retention.ms': days, 'log.local.retention.ms': localDays }).map(
      ([key, value]) => ({ type: 'BROKER', entity: '', key, value: `${value * DAY_MS}` }),
    ),
  })
  const isRetention = ({ key }: { key: string }): boolean => key.endsWith('retention.ms')
  assert.match(await apply(retention(1, 2)), /! invalid config[^]*must not be more than/)
  assert.deepEqual((await importResources({ cluster }, 'tiers')).configs.filter(isRetention), [])
  for (const valid of [retention(90, 60), retention(30, 14)]) {
    assert.doesNotMatch(await apply(valid), /invalid/)
    assert.equal(await plan(valid), '')
  }
  await apply({ owner: 'tiers' })
  assert.deepEqual((await importResources({ cluster }, 'tiers')).configs.filter(isRetention), [])
})
