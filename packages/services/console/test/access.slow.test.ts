import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { exchange } from '@samsa/http'
import { Monitor } from '@samsa/monitor'
import { ServiceSettings } from '@samsa/service-kit'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { ConsoleServer } from '../src/index.ts'
import { Sessions } from '../src/login/sessions.ts'
import { operations } from '../src/operations/catalogue.ts'
import { readSettings } from '../src/server/settings.ts'
import { logger, visit, WITH_AUTHENTICATION, world } from './running-console.ts'
import { typed, ConsoleUser } from './console-user.ts'

const alice = { user: 'alice', password: 'looking-glass' }

describe('access', () => {
  const running = new AsyncDisposableStack()
  let kafka: TestKafka
  let monitor: Monitor
  let root: ConsoleUser
  let page: ConsoleUser
  let skippedMs = 0

  before(async () => {
    kafka = running.use(await startKafka({ ...WITH_AUTHENTICATION, topics: ['shop', 'salaries'] }))
    for (const topic of ['shop', 'salaries'])
      await kafka
        .client()
        .admin()
        .alterConsumerGroupOffsets(topic, [{ topic, partition: 0, offset: 0 }])
    monitor = running.adopt(
      new Monitor({ cluster: { world, bootstrapServers: kafka.bootstrapServers } }),
      (opened) => opened.close(),
    )
    const login = {
      world,
      bootstrapServers: kafka.bootstrapServersOf('PEOPLE'),
      mechanisms: ['SCRAM-SHA-256'],
    }
    const clock = {
      nowMs: Date.now,
      after: world.clock.after.bind(world.clock),
      monotonicMs: () => performance.now() + skippedMs,
    }
    root = running.use(await visit(kafka, {}, { monitor }))
    page = running.use(await visit(kafka, {}, { monitor, login, clock }))
    await root.call('saveUser', alice)
    await root.call('alterAcls', {
      create: await root.call('roleAcls', { principal: 'alice', role: 'reader', topics: 'shop*' }),
    })
    await page.call('logIn', alice)
  })
  after(() => running.disposeAsync())

  test('every operation needs a login to its own cluster', async () => {
    const unauthenticated = new ConsoleUser(page.url)
    await assert.rejects(
      unauthenticated.call('logIn', { ...alice, password: 'wrong' }),
      /401 The user or the password is wrong/,
    )
    for (const name of Object.keys(operations))
      await assert.rejects(unauthenticated.post(name, {}), /401/)
    assert.match(
      (await unauthenticated.post('logIn', alice)).headers.getSetCookie().join(),
      /HttpOnly; SameSite=Lax/,
    )
    const copy = new ConsoleUser(page.url)
    for (const [name, value] of unauthenticated.cookies) copy.cookies.set(name, value)
    assert.equal((await copy.call('session')).user, 'alice')
    await assert.rejects(Object.assign(copy, { cluster: 'second' }).call('topics'), /401/)
    await unauthenticated.call('logOut')
    await assert.rejects(Object.assign(copy, { cluster: 'first' }).call('topics'), /401/)
  })

  test("the user's ACLs decide, also about the monitor's data", async () => {
    await root.call('silence', { group: 'salaries', durationMs: 60_000 })
    await page.call('silence', { group: 'shop', durationMs: 60_000 })
    for (const view of ['topics', 'groups', 'alerts'] as const)
      assert.match(JSON.stringify(await page.call(view)), /^(?!.*salaries).*shop/)
    assert.equal((await page.call('overview')).counts.topics, 1)
    assert.equal((await page.call('brokers'))[0]?.state, 'unknown')
    assert.deepEqual(await page.values('shop'), [])
    await assert.rejects(page.values('salaries'), /authoriz/i)
    await assert.rejects(page.call('lagHistory', { group: 'salaries' }), /404/)
    await assert.rejects(page.call('topicClients', { topic: 'salaries' }), /403/)
    await assert.rejects(page.call('silence', { group: '*', durationMs: 1000 }), /403/)
    for (const view of ['acls', 'users', 'audit', 'metrics'] as const)
      await assert.rejects(page.call(view), /403/)
  })

  test("a topic's page does not ask for the links if the user may not see them", async () => {
    const fault = kafka.faults.delay('DescribeConfigs', { ms: 1, listener: 'PEOPLE' })
    await page.call('topic', { topic: 'shop' })
    kafka.faults.clear()
    assert.equal(fault.hits, 0)
  })

  test('changes and rejections are in the audit log, without secrets', async () => {
    await assert.rejects(
      page.call('produce', { topic: 'shop', key: null, value: typed(alice.password) }),
      /403/,
    )
    const entries = await root.call('audit')
    assert.partialDeepStrictEqual(entries[0], {
      user: 'alice',
      operation: 'produce',
      outcome: 'denied',
      details: { topic: 'shop' },
    })
    assert.partialDeepStrictEqual(entries.at(-1), {
      user: null,
      operation: 'saveUser',
      outcome: 'done',
    })
    assert.ok(!JSON.stringify(entries).includes(alice.password))
    await assert.rejects(root.call('deleteRecords', { topic: '_console-audit' }), /403/)
  })

  test('a denied search is audited as denied, and a validation without its values', async () => {
    const login = {
      world,
      bootstrapServers: kafka.bootstrapServersOf('PEOPLE'),
      mechanisms: ['SCRAM-SHA-256'],
    }
    await using watched = await visit(kafka, { 'audit.reads': 'true' }, { login })
    await watched.call('logIn', alice)
    await watched.values('shop')
    await assert.rejects(watched.values('salaries'))
    await assert.rejects(watched.call('validateConnector', { config: { password: 'hunter2' } }))
    const entries = (await root.call('audit')).slice(0, 3)
    assert.deepEqual(
      entries.map(({ operation, outcome }) => `${operation} ${outcome}`),
      ['validateConnector failed', 'search denied', 'search done'],
    )
    assert.doesNotMatch(JSON.stringify(entries), /hunter2/)
  })

  test('a change is in the audit log before it happens, and once afterwards', async (t) => {
    const outcomes = async (text: string) =>
      (await root.call('audit', { text })).map(({ outcome }) => outcome)
    const during = Promise.withResolvers<string[]>()
    t.mock.method(operations.silence, 'run', async () =>
      during.resolve(await outcomes('interrupted')),
    )
    await root.call('silence', { group: 'interrupted', durationMs: 1 })
    assert.deepEqual(
      [await during.promise, await outcomes('interrupted'), await outcomes('"started"')],
      [['started'], ['done'], []],
    )
  })

  test('after five wrong passwords the right one has to wait', async () => {
    const unauthenticated = Object.assign(new ConsoleUser(page.url), { cluster: 'second' })
    for (let n = 0; n < 5; n++)
      await assert.rejects(unauthenticated.call('logIn', { ...alice, password: 'wrong' }), /401/)
    await assert.rejects(
      unauthenticated.call('logIn', alice),
      /429 Too many authentications have failed. Try again in \d+ seconds/,
    )
    skippedMs += 60_000
    await unauthenticated.call('logIn', alice)
  })

  test('unauthenticated clients cannot fill the audit log', async () => {
    for (let n = 0; n < 42; n++)
      await assert.rejects(root.call('logIn', { user: 'stranger', password: 'x' }))
    const minutes = Map.groupBy(await root.call('audit', { text: 'stranger' }), ({ atMs }) =>
      Math.floor(atMs / 60_000),
    )
    assert.equal(Math.max(...minutes.values().map(({ length }) => length)), 20)
  })

  test('nor can a user without permissions', async () => {
    const mallory = { user: 'mallory', password: 'no-grant' }
    await root.call('saveUser', mallory)
    const user = new ConsoleUser(page.url)
    await user.call('logIn', mallory)
    const create = await root.call('roleAcls', {
      principal: 'flood'.repeat(40),
      role: 'reader',
      topics: 'a,b,c,d,e,f,g,h',
    })
    const grant = (): Promise<unknown> => user.call('alterAcls', { create }).catch(String)
    const errors = await Promise.all(Array.from({ length: 102 }, grant))
    assert.equal(
      errors.filter((error) => String(error).includes('429 Too many of your operations')).length,
      2,
    )
    const entries = await root.call('audit', { text: 'floodflood' })
    assert.equal(entries.length, 100)
    assert.ok(entries.every((entry) => JSON.stringify(entry).length < 2500))
  })

  test('the logins of one host leave room for those of others', async () => {
    const login = {
      world,
      bootstrapServers: kafka.bootstrapServersOf('PEOPLE'),
      mechanisms: ['SCRAM-SHA-256'],
    }
    const sessions = new Sessions(
      { name: 'c', own: login, login, web: world.web ?? assert.fail() },
      readSettings(new ServiceSettings()),
      world,
    )
    running.defer(() => sessions.close())
    const guesses = Array.from({ length: 32 }, () =>
      assert.rejects(sessions.open({ user: 'stranger', password: 'x' }, '10.0.0.1')),
    )
    await Promise.all([...guesses, sessions.open(alice, '10.0.0.2')])
  })

  test('an import of ACLs is compared with the cluster', async () => {
    const { csv, acls } = await root.call('acls')
    const plan = await root.call('planAclImport', {
      csv: csv.replace('User:alice', '"User:CN=a,O=b"'),
    })
    assert.deepEqual(plan, {
      create: [{ ...acls[0], principal: 'User:CN=a,O=b' }],
      delete: [acls[0]],
    })
    await assert.rejects(
      root.call('planAclImport', { csv: csv.replace('READ', 'ANY') }),
      /400 .*row 1, operation/,
    )
  })

  test('a second import keeps an ACL whose IPv6 host has the short form', async () => {
    const csv = `${(await root.call('acls')).csv}User:eve,TOPIC,LITERAL,a,READ,DENY,2001:db8::1`
    const { create } = await root.call('planAclImport', { csv })
    await root.call('alterAcls', { create })
    const second = await root.call('planAclImport', { csv })
    await root.call('alterAcls', {
      delete: create.map((acl) => ({ ...acl, host: '2001:db8:0:0:0:0:0:1' })),
    })
    assert.deepEqual(second, { create: [], delete: [] })
  })

  test('a role keeps its host, and no ACL is deleted unless all new ones are created', async () => {
    const role = { principal: 'eve', role: 'reader', topics: 'a', host: '192.0.2.1' } as const
    const create = await root.call('roleAcls', role)
    assert.deepEqual(new Set(create.map(({ host }) => host)), new Set([role.host]))
    const { acls } = await root.call('acls')
    const invalid = create.map((acl) => ({ ...acl, principal: 'untyped' }))
    await assert.rejects(root.call('alterAcls', { create: [...create, ...invalid], delete: acls }))
    await root.call('alterAcls', { delete: create })
    assert.deepEqual((await root.call('acls')).acls, acls)
  })

  test('an alert does not name a hidden topic', async (t) => {
    await kafka
      .client()
      .admin()
      .alterConsumerGroupOffsets('shop-bonus', [{ topic: 'salaries', partition: 0, offset: 0 }])
    await monitor.refresh()
    t.mock.method(monitor, 'alerts', () => [
      { groupId: 'shop-bonus', reason: 'Stopped in salaries-0', recoveredAtMs: null },
    ])
    for (const view of ['alerts', 'overview'] as const)
      assert.match(JSON.stringify(await page.call(view)), /^(?!.*salaries).*shop-bonus/)
    assert.equal((await root.call('alerts')).alerts[0]?.text, 'Stopped in salaries-0')
  })

  test('only a user who may read a topic sees its clients', async () => {
    const csv = `${(await root.call('acls')).csv}User:alice,TOPIC,LITERAL,salaries,DESCRIBE,ALLOW,*`
    await root.call('alterAcls', { create: (await root.call('planAclImport', { csv })).create })
    assert.equal((await page.call('topicClients', { topic: 'salaries' })).writers, null)
    assert.deepEqual((await page.call('topicClients', { topic: 'shop' })).writers, [])
  })

  test('a transaction whose id is hidden is not aborted as if it hung', async () => {
    const place = { topic: 'shop', partition: 0 }
    await using producer = kafka.client().producer({ transactionalId: 'payroll' })
    await producer.initTransactions()
    producer.beginTransaction()
    const { offset: startOffset } = await producer.send({ ...place, value: 'open' })
    assert.partialDeepStrictEqual(await page.call('transactions'), {
      open: [{ startOffset, transactionalId: null }],
    })
    await assert.rejects(
      page.call('abortTransaction', { ...place, startOffset }),
      /403.*still running/,
    )
    await producer.commitTransaction()
  })

  test('a read-only console rejects changes', async () => {
    await using reader = await visit(kafka, { 'read.only': 'true' })
    await assert.rejects(
      reader.call('deleteTopics', { topics: ['shop'] }),
      /403 The console is read-only/,
    )
    assert.equal((await reader.call('topic', { topic: 'shop' })).partitionCount, 1)
    const isVerb =
      /^(abort|add|alter|cancel|clear|(re)?create|delete|elect|end|import|move|operate|register|run|(re)?set|save)[A-Z]|^(produce(Copy)?|reassign|redrive|replay|silence)$/
    for (const [name, { kind }] of Object.entries(operations))
      assert.equal(kind === 'change', isVerb.test(name), name)
  })

  test('other sites and invalid inputs are rejected', async () => {
    const address = { host: '127.0.0.1', port: Number(new URL(root.url).port) }
    const statusWith = async (headers: Record<string, string>): Promise<number> =>
      (
        await exchange(world.network, world.clock, address, {
          method: 'POST',
          path: '/api/session',
          body: '{}',
          headers,
        })
      ).status
    const cases = [
      { origin: root.url },
      { origin: 'http://127.0.0.1:1' },
      { origin: 'null' },
      { host: 'example.com' },
      { 'content-type': 'text/plain' },
    ]
    assert.deepEqual(await Promise.all(cases.map(statusWith)), [200, 403, 403, 403, 415])
    await assert.rejects(root.call('audit', { text: 'x'.repeat(257) }), /400 text is invalid/)
    await assert.rejects(root.post('constructor', {}), /404/)
    await assert.rejects(
      root.post('deleteRecords', { topic: 'shop', partitions: [1] }),
      /400 partitions is invalid/,
    )
  })

  test('a removed user loses the session and its live search', async () => {
    const live = page.events('search', { topic: 'shop', order: 'live' })
    await live.next()
    await root.call('deleteUser', { user: 'alice' })
    skippedMs += 30_000
    await assert.rejects(Array.fromAsync(live), /session has ended/)
    await assert.rejects(page.call('topics'), /401/)
  })
})

test('settings that would expose data are rejected', () => {
  const create =
    (settings: Record<string, string>, isLoopback = true, lendsIdentity = false) =>
    () => {
      const clusters = [
        { name: 'c', own: { world, bootstrapServers: 'localhost:1' }, lendsIdentity },
      ]
      void new ConsoleServer({
        world,
        logger,
        scheme: 'http',
        isLoopback,
        settings: new ServiceSettings(Object.entries(settings)),
        clusters,
      }).close()
    }
  assert.throws(create({}, false), /open c to the network/)
  assert.throws(create({}, true, true), /lend its permissions/)
  assert.throws(create({ readonly: 'true' }), /did you mean read.only/)
  assert.throws(create({ 'mask.a.fields': 'x' }), /mask.a.topics/)
  assert.throws(
    create({ 'oidc.issuer': 'https://id', 'oidc.client.id': 'c', url: 'https://c' }),
    /oidc.allowed.users/,
  )
  create({ 'authentication.method': 'NONE' }, false)()
})
