import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Admin } from '@samsa/client'
import { startKafka } from '@samsa/testing'
import { HIDDEN, maskData, maskHeaders } from './masking.ts'
import { namePattern, readMaskRules } from './rules.ts'
import type { MaskRule } from './rules.ts'
import { TopicMasks } from './topic-masks.ts'

function buildRules(parts: Record<string, string>): MaskRule[] {
  const entries = Object.entries({ topics: 'cards', ...parts })
  return readMaskRules(new Map(entries.map(([part, value]) => [`mask.pci.${part}`, value])))
}

test('a misspelt mask is an error', () => {
  assert.throws(() => buildRules({ feilds: 'a' }), /did you mean mask.pci.fields/)
  assert.throws(() => buildRules({ topics: ' ' }), /needs the configuration mask.pci.topics/)
  assert.throws(() => buildRules({ action: 'hide' }), /Invalid value 'hide'/)
})

test('a list matches whole names, and only * is special', () => {
  const names = ['a.b', 'aXb', 'xa.b', 'a.bx', 'c', 'c\nd', 'C']
  assert.deepEqual(
    names.filter((name) => namePattern('a.b, c*').test(name)),
    ['a.b', 'c', 'c\nd'],
  )
})

test('a field is masked at any depth and in any case', () => {
  const value = { id: 1, cards: [{ PAN: 'Ab 12-é' }] }
  for (const [action, card] of [
    ['replace', { PAN: HIDDEN }],
    ['mask', { PAN: 'Xx nn-x' }],
    ['remove', {}],
  ] as const)
    assert.deepEqual(maskData(buildRules({ fields: 'pan', action }), value, 'value'), {
      id: 1,
      cards: [card],
    })
})

test('content that could hide a masked field is hidden', () => {
  const rules = buildRules({ fields: 'pan' })
  for (const value of [undefined, 'text', 5]) assert.equal(maskData(rules, value, 'value'), HIDDEN)
  const keys = [undefined, '{"pan', 'ann', 5].map((key) => maskData(rules, key, 'key'))
  assert.deepEqual(keys, [HIDDEN, HIDDEN, 'ann', 5])
  assert.equal(maskData(buildRules({ fields: '$key' }), 'ann', 'key'), HIDDEN)
  assert.equal(maskData(buildRules({}), { id: 1 }, 'value'), HIDDEN)
  const deep = JSON.parse(`${'['.repeat(200)}{"pan":"4111"}${']'.repeat(200)}`)
  assert.doesNotMatch(JSON.stringify(maskData(rules, deep, 'value')), /4111/)
})

test('headers are masked by name, and so are the texts of errors', () => {
  const names = [
    'pan',
    'samsa-error',
    '__connect.errors.exception.message',
    'kafka_dlt-exception-stacktrace',
    'trace',
  ]
  const masked = (parts: Record<string, string>) =>
    maskHeaders(
      buildRules(parts),
      names.map((key) => ({ key, value: '4111' })),
    ).map(({ value }) => value)
  assert.deepEqual(masked({ fields: 'pan' }), [HIDDEN, HIDDEN, HIDDEN, HIDDEN, '4111'])
  assert.deepEqual(masked({ fields: 'pan', action: 'remove' }), [HIDDEN, HIDDEN, HIDDEN, '4111'])
  assert.deepEqual(
    masked({}),
    names.map(() => HIDDEN),
  )
})

test('a mask follows its records', async (t) => {
  await using kafka = await startKafka({ topics: ['cards', 'news'] })
  const admin: Admin = kafka.client().admin()
  const rules = buildRules({ fields: 'pan', except: 'cards.retry, cards' })
  const kindOf = ([first]: readonly MaskRule[]): string =>
    first === undefined ? 'open' : first.fields === undefined ? 'hidden' : 'masked'
  const readKinds = async (masks: TopicMasks, ...topics: string[]): Promise<string[]> =>
    await Array.fromAsync(topics, async (topic) => kindOf(await masks.ofTopic(topic)))

  await t.test('into copies, unless they are excepted', async () => {
    const masks = new TopicMasks(rules, admin)
    const copies = ['cards', 'eu.cards', 'cards.DLT', 'cards-retry-2', 'cards.delayed']
    assert.deepEqual(
      await readKinds(masks, ...copies),
      copies.map(() => 'masked'),
    )
    assert.deepEqual(await readKinds(masks, 'cards.retry', 'postcards'), ['open', 'open'])
  })

  await t.test('by the origin in a header, which never removes a mask', async () => {
    const masks = new TopicMasks(rules, admin)
    const from = (origin: string) => [{ key: '__connect.errors.topic', value: Buffer.from(origin) }]
    assert.equal(kindOf(await masks.ofRecord('failed', from('cards'))), 'masked')
    assert.equal(kindOf(await masks.ofRecord('cards', from('news'))), 'masked')
    assert.equal(kindOf(await masks.ofRecord('failed', from('news'))), 'open')
    for (let count = 0; count < 1000; count++) await masks.ofTopic(`topic-${count}`)
    assert.deepEqual(await readKinds(masks, 'one-too-many'), ['hidden'])
  })

  await t.test('into the dead letters of a sink whose topics are masked or unknown', async () => {
    const sinks: Record<string, (string[] | undefined)[]> = {
      a: [['news'], ['cards']],
      b: [undefined],
      c: [['news', 'c']],
    }
    const masks = new TopicMasks(rules, admin, async (topic) => sinks[topic] ?? [])
    assert.deepEqual(await readKinds(masks, 'a', 'b', 'c'), ['masked', 'masked', 'open'])
  })

  await t.test('into the topics of an application that may have read them', async (sub) => {
    for (const [group, topic] of Object.entries({ pay: 'cards', feed: 'news' }))
      (await admin.alterConsumerGroupOffsets(group, [{ topic, partition: 0, offset: 0 }])).all()
    const changelogs = ['pay', 'feed', 'unknown'].map((group) => `${group}-store-changelog`)
    const kinds = () => readKinds(new TopicMasks(rules, admin), ...changelogs)
    assert.deepEqual(await kinds(), ['hidden', 'open', 'hidden'])
    const { groups } = await admin.listGroups()
    const partial = sub.mock.method(admin, 'listGroups', async () => ({
      groups,
      errors: [new Error('down')],
    }))
    assert.deepEqual(await kinds(), ['hidden', 'hidden', 'hidden'])
    partial.mock.restore()
    sub.mock.method(admin, 'describeConsumerGroups', () => Promise.reject(new Error('denied')))
    assert.deepEqual(await kinds(), ['hidden', 'hidden', 'hidden'])
  })
})

test('a later mask can hide all, and each header with an origin counts', async () => {
  const pan = buildRules({ fields: 'pan' })[0]!
  const all = buildRules({ topics: 'pay' })[0]!
  assert.equal(maskData([pan, all], 'ann', 'key'), HIDDEN)
  // Only the topics of applications are looked up at the cluster.
  const masks = new TopicMasks([pan, all], {} as Admin)
  for (const key of [
    'samsa-original-topic',
    '__streams.errors.topic',
    '__dlq.errors.topic',
    'kafka_original-topic',
    'kafka_dlt-original-topic',
  ]) {
    const headers = ['news', 'cards', 'pay'].map((topic) => ({ key, value: Buffer.from(topic) }))
    assert.deepEqual(await masks.ofRecord('failed', headers), [pan, all], key)
  }
  for (const topic of ['cards.delayed.refused', 'eu.cards.retry.1.dlq'])
    assert.deepEqual(await masks.ofTopic(topic), [pan], topic)
  for (const key of [
    'samsa-error-message',
    'samsa-error-stack',
    'samsa-reply-error',
    'delay-error',
    'kafka_nest-err',
    'kafka_dlt-key-exception-message',
    'springDeserializerExceptionValue',
  ])
    assert.deepEqual(maskHeaders([pan], [{ key, value: '4111' }]), [{ key, value: HIDDEN }])
})
