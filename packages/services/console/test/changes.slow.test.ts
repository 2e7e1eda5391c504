// An operation changes what it names, and nothing beside it.
import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setting, sinkConnector, sourceConnector, testConnect } from '@samsa/connect'
import { startKafka } from '@samsa/testing'

import { typed } from './console-user.ts'
import { visit } from './running-console.ts'

const kafka = await startKafka({ registry: true })
const page = await visit(
  kafka,
  { 'mask.a.topics': 'cards', 'mask.a.fields': 'pin' },
  { registryUrl: kafka.registryUrl },
)
const admin = kafka.client().admin()
after(async () => {
  await page[Symbol.asyncDispose]()
  await kafka.close()
})

/** Creates a topic with `abc` in one partition and `def` in the other. */
async function fill(topic: string, configs = {}): Promise<void> {
  await page.call('createTopic', { topic, partitions: 2, configs })
  await kafka.produce(
    topic,
    Array.from('abcdef', (value, at) => ({ value, partition: at < 3 ? 0 : 1 })),
  )
}

const valuesIn = async (topic: string): Promise<string> =>
  (await kafka.records(topic)).map(({ value }) => value).join('')

test('no operation changes the audit log', async () => {
  await fill('kept')
  const topic = '_console-audit'
  const inputs = {
    createTopic: { topic },
    deleteTopics: { topics: ['kept', topic] },
    recreateTopic: { topic },
    deleteRecords: { topic },
    alterConfigs: { type: 'TOPIC', name: topic, changes: { 'retention.ms': '1' } },
    setDelays: { topic, isEnabled: true },
    produce: { topic, key: null, value: typed('forged') },
    produceCopy: { topic: 'kept', partition: 0, offset: 0, to: topic },
    importRecords: { topic, records: [{ keyBase64: null, valueBase64: '' }] },
  }
  for (const [name, input] of Object.entries(inputs))
    await assert.rejects(page.post(name, input), /403/, name)
  assert.equal(await valuesIn('kept'), 'abcdef')
})

test('records are deleted only in the named partition and before the named offset', async () => {
  const topic = 'trimmed'
  await fill(topic)
  await assert.rejects(page.call('deleteRecords', { topic, partition: 2 }), /404/)
  await assert.rejects(page.call('deleteRecords', { topic, beforeOffset: 4 }))
  for (const [choice, left] of [
    [{ beforeOffset: 0 }, 'abcdef'],
    [{ partition: 0, beforeOffset: 1 }, 'bcdef'],
    [{ partition: 1 }, 'bc'],
  ] as const) {
    await page.call('deleteRecords', { topic, ...choice })
    assert.equal(await valuesIn(topic), left)
  }
})

test('a topic that a client creates first gets its settings back', async () => {
  const topic = 'raced'
  await fill(topic, { 'retention.ms': '-1' })
  let requests = 0
  // The first request only validates.
  kafka.faults.delay('CreateTopics', {
    at: 'request',
    ms: 1000,
    when() {
      if (++requests === 2) void kafka.createTopic(topic)
      return requests === 2
    },
  })
  await assert.rejects(page.call('recreateTopic', { topic }), /A client has created raced again/)
  assert.equal((await page.call('topic', { topic })).partitionCount, 2)
  const configs = await page.call('configs', { type: 'TOPIC', name: topic })
  assert.equal(configs.find(({ name }) => name === 'retention.ms')?.value, '-1')
})

test('a topic is created again with its settings, and stays if it could not be', async () => {
  const topic = 'again'
  await fill(topic, { 'retention.ms': '-1', 'segment.ms': '70000' })
  kafka.faults.fail('CreateTopics', { error: 'TOPIC_AUTHORIZATION_FAILED' })
  await assert.rejects(page.call('recreateTopic', { topic }), /403/)
  assert.equal(await valuesIn(topic), 'abcdef')
  await page.call('recreateTopic', { topic })
  await page.call('createTopic', {
    topic: 'alike',
    like: topic,
    configs: { 'segment.ms': '80000' },
  })
  const configs = await page.call('configs', { type: 'TOPIC', name: 'alike' })
  const own = configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG')
  assert.deepEqual(new Set(own.map(({ value }) => value)), new Set(['-1', '80000']))
  assert.equal((await page.call('topic', { topic })).partitionCount, 2)
  await assert.rejects(
    page.call('deleteTopics', { topics: ['alike', 'absent'] }),
    /Deleted 1 of 2, but not absent/,
  )
})

test('a password is set and deleted for both mechanisms', async () => {
  await page.call('saveUser', { user: 'ann', password: 'secret' })
  assert.deepEqual(await page.call('users'), [
    { user: 'ann', mechanisms: ['SCRAM-SHA-256', 'SCRAM-SHA-512'] },
  ])
  await page.call('deleteUser', { user: 'ann' })
  assert.deepEqual(await page.call('users'), [])
})

test("a group's offsets change only in the named topic and partitions", async () => {
  const group = 'readers'
  for (const topic of ['one', 'two']) {
    await fill(topic)
    await admin.alterConsumerGroupOffsets(group, [{ topic, partition: 0, offset: 2 }])
  }
  for (const [choice, expected] of [
    [{ partitions: Array.of(1), to: { kind: 'offset', offset: 9 } }, 'two-1 3'],
    [{ to: { kind: 'shift', by: -1 } }, 'two-0 1'],
    [{ to: { kind: 'group', group } }, 'two-0 2'],
    [{ to: { kind: 'time', timeMs: Date.now() + 60_000 } }, 'two-0 3,two-1 3'],
  ] as const) {
    const { offsets } = await page.call('previewReset', { group, topic: 'two', ...choice })
    const places = offsets.map(({ topic, partition, offset }) => `${topic}-${partition} ${offset}`)
    assert.equal(places.join(), expected)
  }
  await page.call('deleteOffsets', { group, topic: 'two' })
  assert.equal((await kafka.groups.offsets(group)).map(({ topic }) => topic).join(), 'one')
})

test('a masked record behind an open one is not copied, exported or replayed', async () => {
  const topic = 'mixed'
  const headers = { 'samsa-original-topic': 'cards' }
  await kafka.produce(topic, [{ value: 'open' }, { value: '{"pin":4711}', headers }])
  await kafka.createTopic('leak')
  const inputs = {
    produceCopy: { topic, partition: 0, offset: 1, to: 'leak' },
    exportRecords: { topic },
    replay: { topic, to: 'leak' },
  }
  for (const [name, input] of Object.entries(inputs)) {
    const outcome = await page.post(name, input).then((response) => response.text(), String)
    assert.match(outcome, /offset 1 of mixed-0 is masked/, name)
  }
  assert.doesNotMatch(await valuesIn('leak'), /4711/)
})

test('a deletion of schemas is for the named version, and permanent only on request', async () => {
  const subject = 'prices'
  await page.call('setCompatibility', { subject, compatibility: 'NONE' })
  for (const schema of ['"int"', '"string"', '"null"'])
    await page.call('registerSchema', { subject, schema, schemaType: 'AVRO' })
  await assert.rejects(page.call('deleteSchema', { subject, version: 0 }))
  await page.call('deleteSchema', { subject, version: 1 })
  await page.call('deleteSchema', { subject, version: 2, permanent: true })
  await page.call('setSchemaMode', { subject, mode: 'READONLY' })
  const { versions } = await page.call('subject', { subject })
  assert.deepEqual(
    versions.map(({ version, isDeleted }) => (isDeleted ? -version : version)),
    [-1, 3],
  )
  assert.partialDeepStrictEqual(await page.call('subjects'), {
    compatibility: 'BACKWARD',
    mode: 'READWRITE',
  })
})

test('a schema is shown with the digits of its numbers, so it can be registered again', async () => {
  const schema = '{"type":"number","maximum":99999999999999.9999,"multipleOf":0.010,"default":1.0}'
  const given = { subject: 'amounts', schemaType: 'JSON' } as const
  const registered = await page.call('registerSchema', { ...given, schema })
  const shown = (await page.call('subject', { subject: given.subject })).versions[0]?.schema ?? ''
  assert.equal(shown.replace(/\s/g, ''), schema)
  assert.deepEqual(await page.call('registerSchema', { ...given, schema: shown }), registered)
})

test('a connector is changed only in its own cluster, and keeps the secret that is not shown', async () => {
  const settings = { word: setting.password({ doc: '' }) }
  const plugins = [sinkConnector({ className: 'Sink', settings, task: () => ({ put() {} }) })]
  await using first = await testConnect(kafka, { plugins })
  await using second = await testConnect(kafka, { plugins })
  const connectUrls = new Map(Object.entries({ a: first.worker.url, ab: second.worker.url }))
  await using own = await visit(kafka, {}, { connectUrls })
  const config = { 'connector.class': 'Sink', topics: 'idle', word: 'hunter2' }
  const name = 'ab:c'
  for (const named of ['a:c', name])
    await own.call('saveConnector', { name: named, config, isNew: true })
  await assert.rejects(own.call('saveConnector', { name, config, isNew: true }), /409/)

  const shown = await own.call('connector', { name })
  await own.call('saveConnector', { name, config: shown.config, isNew: false })
  assert.equal(second.worker.config('c')?.['word'], 'hunter2')
  assert.doesNotMatch(JSON.stringify([shown, await own.call('audit')]), /hunter2/)

  for (const unclear of [{ name: 'c' }, { name: 'a:..' }, { name, task: 0 }])
    await assert.rejects(own.call('operateConnector', { ...unclear, action: 'delete' }), /400/)
  await own.call('operateConnector', { name, action: 'delete' })
  assert.deepEqual(
    [first, second].map(({ worker }) => worker.config('c')?.['name']),
    ['c', undefined],
  )
})

test("a connector's offsets are shown with all their digits", async () => {
  const task = () => ({ poll: () => Promise.resolve([]) })
  const plugins = [sourceConnector({ className: 'Source', settings: {}, task })]
  await using connect = await testConnect(kafka, { plugins })
  const { url } = connect.worker
  const send = async (method: string, path: string, body: string): Promise<void> => {
    const headers = { 'content-type': 'application/json' }
    const response = await fetch(url + path, { method, headers, body })
    assert.ok(response.ok, await response.text())
  }
  const config = { 'connector.class': 'Source' }
  await send('POST', '/connectors', JSON.stringify({ name: 's', config, initial_state: 'STOPPED' }))
  const [partition, offset] = ['{"table":"a"}', '{"id":202201180000000014}']
  const offsets = `{"offsets":[{"partition":${partition},"offset":${offset}}]}`
  await send('PATCH', '/connectors/s/offsets', offsets)
  await using own = await visit(kafka, {}, { connectUrls: new Map([['default', url]]) })
  assert.deepEqual((await own.call('connector', { name: 's' })).offsets, [{ partition, offset }])
})
