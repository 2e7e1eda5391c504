import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { Cluster } from '@samsa/client'
import { KafkaApplication } from '@samsa/listeners'
import { encodeSchemaId } from '@samsa/protocol'
import { compileEncoder, unionBranch } from '@samsa/schema'
import { parseStored, SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import type { Analysis, Search } from '../src/index.ts'
import { PartitionWindow } from '../src/messages/partition-window.ts'
import { visit, world } from './running-console.ts'
import { typed, valueOf } from './console-user.ts'
import type { ConsoleUser } from './console-user.ts'

const COUNT = 900
const startMs = Date.now()
const upTo = (count: number): number[] => [...Array(count).keys()]
const origin = (topic: string) => ({
  'samsa-original-topic': topic,
  'samsa-original-partition': '1',
  'samsa-error-message': 'bad card 4111',
})

const sharedFrom = (topic: string) => ({
  '__dlq.errors.topic': topic,
  '__dlq.errors.partition': '0',
  '__dlq.errors.offset': '0',
})

describe('messages', () => {
  let kafka: TestKafka
  let page: ConsoleUser & AsyncDisposable
  const numbers = async (search: Partial<Search>): Promise<number[]> =>
    (await page.values('orders', search)).map((text = '') => JSON.parse(text).n)
  const newTopic = (name: string, partitions = 1): Promise<string> =>
    kafka.createTopic(name, { partitions }).then(() => name)

  before(async () => {
    kafka = await startKafka({ registry: true, topics: [{ name: 'orders', partitions: 3 }] })
    const masks = {
      'mask.a.topics': 'cards*',
      'mask.a.fields': 'number',
      'mask.b.topics': 'cards',
      'mask.b.fields': '*name',
      'mask.b.action': 'mask',
    }
    page = await visit(kafka, masks, { registryUrl: kafka.registryUrl })
    const producer = kafka.client().producer({ batchSize: 8000 })
    const buildRecord = (n: number) => ({
      topic: 'orders',
      key: `k${n}`,
      value: JSON.stringify({ n, pad: 'x'.repeat(300) }),
      timestampMs: startMs + n,
      headers: [{ key: 'parity', value: n % 2 ? 'odd' : 'even' }],
    })
    await Promise.all(upTo(COUNT).map((n) => producer.send(buildRecord(n))))
  })
  after(async () => {
    await page[Symbol.asyncDispose]()
    await kafka.close()
  })

  test('pages return every hit once, in the order of time', async () => {
    for (const order of ['oldest', 'newest'] as const) {
      const found: number[] = []
      for (let cursor: string | null = ''; cursor !== null;) {
        const result = await page.search('orders', {
          order,
          limit: 170,
          text: 'ODD',
          ...(cursor && { cursor }),
        })
        found.push(...result.messages.map(({ timestampMs }) => timestampMs - startMs))
        cursor = result.cursor
      }
      assert.deepEqual(
        order === 'newest' ? found.reverse() : found,
        upTo(COUNT).filter((n) => n % 2),
      )
    }
  })

  test('a window that is smaller than a batch loses nothing', async () => {
    await using cluster = new Cluster({ world, bootstrapServers: kafka.bootstrapServers })
    for (const order of ['oldest', 'newest'] as const) {
      const window = new PartitionWindow(
        cluster,
        { topic: 'orders', order },
        { partition: 0, start: 0, end: 30 },
        { firstSpan: 30, maxBytes: 4000 },
      )
      const offsets: number[] = []
      while (window.range.start < window.range.end) {
        const limit = offsets.length + 13
        for (await window.fill(); window.next !== undefined; window.take())
          assert.ok(offsets.push(window.next.offset) <= limit)
      }
      assert.deepEqual(order === 'newest' ? offsets.reverse() : offsets, upTo(30))
    }
  })

  test('a schema with rules is only read with the setting for that', async () => {
    const topic = await newTopic('ruled')
    const domainRules = [{ name: 'hide', type: 'WASM' }]
    const { registryUrl } = kafka
    const ruled = { schema: '"int"', ruleSet: { domainRules } }
    const { id } = await new SchemaRegistryClient({ url: registryUrl }).register(
      'ruled-value',
      ruled,
    )
    await kafka.produce(topic, { value: Buffer.of(0, 0, 0, 0, id, 14) })
    await using ignoring = await visit(kafka, { 'schema.ignore.rules': 'true' }, { registryUrl })
    const [rejected] = (await page.search(topic, {})).messages
    assert.match(rejected?.value?.error ?? '', /hide has the type WASM/)
    assert.deepEqual(await ignoring.values(topic, {}), ['7'])
  })

  test('a record is shown after the rules of its schema', async () => {
    const topic = await newTopic('doubled')
    const domainRules = [{ name: 'twice', type: 'CEL', expr: 'message * 2' }]
    const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    const { id } = await registry.register('doubled-value', {
      schema: '"int"',
      ruleSet: { domainRules },
    })
    await kafka.produce(topic, { value: Buffer.of(0, 0, 0, 0, id, 14) })
    assert.deepEqual(await page.values(topic, {}), ['14'])
  })

  test('an edit of an Avro value leaves its unions in their branches', async () => {
    const topic = await newTopic('unions')
    const record = (name: string, types: object) => ({
      type: 'record',
      name,
      fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
    })
    const [integer, time] = [['int', 'long'], { type: 'long', logicalType: 'timestamp-millis' }]
    const schema = record('Order', {
      note: 'string',
      count: integer,
      ratio: ['float', 'double'],
      state: ['string', { type: 'enum', name: 'State', symbols: ['NEW'] }],
      data: ['null', { type: 'array', items: ['string', 'bytes'] }],
      paid: ['string', time],
      extra: [record('Size', { n: 'int' }), { type: 'map', values: integer }],
      buyer: [record('Firm', { id: 'int' }), record('Person', { id: integer, born: time })],
      lines: { type: 'array', items: record('Line', { name: 'string', n: integer }) },
    })
    const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    const { id } = await registry.register('unions-value', { schema: JSON.stringify(schema) })
    const { encode } = compileEncoder(
      await parseStored(registry, await registry.version('unions-value')),
    )
    const [first, second] = [
      { name: 'first', n: 1 },
      { name: 'second', n: 1n },
    ]
    const order = {
      note: 'old',
      count: 5n,
      ratio: unionBranch('double', 0.5),
      state: unionBranch('State', 'NEW'),
      data: ['AQ==', Buffer.of(1)],
      paid: new Date(7),
      extra: unionBranch('map', { n: 3n }),
      buyer: { $type: 'Person', id: 4n, born: new Date(0) },
      lines: [first, second],
    }
    const bytesOf = (changes: object): Buffer =>
      encode({ ...order, ...changes }, encodeSchemaId(id))
    await kafka.produce(topic, { value: bytesOf({}) })
    const source = { topic, partition: 0, offset: 0 }
    const shown = JSON.parse((await page.call('message', source)).value?.text ?? '')
    const check = async (edits: object, expected = edits): Promise<void> => {
      const text = JSON.stringify({ ...shown, ...edits })
      const value = { format: 'schema', schemaId: id, text } as const
      const { offset } = await page.call('produceCopy', { ...source, to: topic, value })
      const copies = await page.values(topic, { valueFormat: 'hex', order: 'oldest' })
      assert.equal(copies[offset], bytesOf(expected).toString('hex'), text)
    }
    await check({ note: 'new' })
    await check({ count: 6, ratio: 2 }, { count: 6n, ratio: unionBranch('double', 2) })
    await check(
      { state: 'other', data: ['x', 'AQ=='] },
      { state: 'other', data: ['x', Buffer.of(1)] },
    )
    await check({ extra: { n: 4 } }, { extra: unionBranch('map', { n: 4n }) })
    await check({ extra: { $type: 'Size', n: 3 }, buyer: { $type: 'Firm', id: 4 } })
    await check(
      { buyer: { ...shown.buyer, born: new Date(1) } },
      { buyer: { ...order.buyer, born: new Date(1) } },
    )
    await check({ lines: shown.lines.slice(1) }, { lines: [second] })
    await check(
      { lines: [{ name: 'third', n: 1 }, first] },
      { lines: [{ name: 'third', n: 1n }, first] },
    )
  })

  test('a key that is not stored as text is searched in all partitions', async () => {
    const topic = await newTopic('binary-keys', 2)
    await kafka.produce(
      topic,
      upTo(2).map((partition) => ({ partition, key: Buffer.of(0xff, 0xfe), value: 'v' })),
    )
    const key = (await page.search(topic, {})).messages[0]?.key?.text ?? ''
    assert.equal((await page.search(topic, { key, onlyKeyPartition: true })).messages.length, 2)
  })

  test('a search reads only what its bounds and its limit need', async () => {
    assert.ok((await page.search('orders', { order: 'newest', limit: 5 })).bytesRead < 50_000)
    const times = { fromTimeMs: startMs + 500, toTimeMs: startMs + 502 }
    assert.deepEqual(
      [await numbers(times), (await page.search('orders', { ...times, order: 'newest' })).total],
      [[500, 501, 502], 3],
    )
    const byKey = await page.search('orders', { key: 'k77', onlyKeyPartition: true })
    assert.ok(byKey.messages.length === 1 && byKey.total < COUNT / 2)
    assert.deepEqual(
      (await page.search('orders', { partitions: [2], fromOffset: 4, toOffset: 5 })).messages.map(
        ({ offset }) => offset,
      ),
      [4, 5],
    )
    await assert.rejects(numbers({ partitions: [3] }), /orders has no partition 3/)
  })

  test('a text is found where JSON has escaped it', async () => {
    const topic = await newTopic('escapes')
    await kafka.produce(topic, [
      { value: String.raw`{"city":"M\u00DCnchen \ud83d\ude00"}` },
      { key: String.raw`{"url":"https:\/\/a\u0026b"}`, value: '' },
      { value: '', headers: { said: String.raw`"a \"b\""` } },
      { value: String.raw`{"path":"C:\\u00dc"}` },
    ])
    const texts = { 'münchen 😀': 0, '://a&b': 1, 'a "b"': 2, 'M\\u00dc': 0, Ü: 0, 'C:\\u': 3 }
    for (const [text, expected] of Object.entries(texts)) {
      const { messages } = await page.search(topic, { text })
      assert.deepEqual([text, ...messages.map(({ offset }) => offset)], [text, expected])
    }
  })

  test('filters are typed, and their failures are reported', async () => {
    const first = { toOffset: 9 }
    assert.deepEqual(
      await numbers({
        ...first,
        filter: 'value.n < 4 && headers.parity == "odd" || value.n == 6 || key.matches("^k8$")',
      }),
      [1, 3, 6, 8],
    )
    assert.equal(
      (await page.search('orders', { ...first, filter: 'value.missing > 1' })).filterErrors?.count,
      30,
    )
    for (const filter of [
      'value.n >',
      'offset + 1',
      'process.pid > 0',
      'offset == "1"',
      '[1].map(x, x) == []',
    ])
      await assert.rejects(numbers({ filter }), /filter/)
  })

  test('a slow filter is stopped', async () => {
    await kafka.produce(await newTopic('list'), { value: JSON.stringify(upTo(400)) })
    assert.equal((await page.values('list', { filter: 'value.exists(n, n == 399)' })).length, 1)
    await assert.rejects(
      page.values('list', { filter: 'value.all(a, value.all(b, value.all(c, a >= 0)))' }),
      /takes too long/,
    )
  })

  test('aborted records are hidden, and a live search follows without a gap', async () => {
    const topic = await newTopic('live')
    const producer = kafka.client().producer({ transactionalId: 'live' })
    await assert.rejects(
      producer.transaction((open) =>
        open.send({ topic, value: 'aborted' }).then(() => assert.fail()),
      ),
    )
    await producer.transaction((open) => open.send({ topic, value: 'committed' }))
    await kafka.records(topic, { atLeast: 1, isolation: 'read_committed' })
    assert.deepEqual(await page.values(topic, { uncommitted: true }), ['aborted', 'committed'])
    const { messages, liveCursor: cursor = '' } = await page.search(topic, {
      order: 'newest',
      limit: 2,
    })
    await kafka.produce(topic, { value: 'between' })
    for await (const event of page.events('search', { topic, order: 'live', cursor, limit: 2 })) {
      messages.push(...event.messages)
      if (event.messages.map(valueOf).includes('between'))
        await kafka.produce(topic, { value: 'later' })
    }
    assert.deepEqual(messages.map(valueOf), ['committed', 'between', 'later'])
  })

  test('a live search leaves out new records before its first offset', async () => {
    const topic = await newTopic('live-from')
    const events = page.events('search', { topic, order: 'live', fromOffset: 1, limit: 1 })
    await events.next()
    await kafka.produce(topic, [{ value: 'before' }, { value: 'first' }])
    const messages = (await Array.fromAsync(events)).flatMap((event) => event.messages)
    assert.deepEqual(messages.map(valueOf), ['first'])
  })

  test('a search closes its connections when the page leaves', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    await using own = await visit(
      kafka,
      {},
      { own: { world, bootstrapServers: kafka.bootstrapServers, closed: resolve } },
    )
    for await (const event of own.events('search', { topic: 'orders', order: 'live' }))
      if (event.liveCursor) break
    await promise
  })

  test('an analysis counts records, keys and sizes', async () => {
    const last = (await Array.fromAsync(page.events<Analysis>('analyze', { topic: 'orders' }))).at(
      -1,
    )
    assert.deepEqual(
      [last?.records, last?.keys.sizeBytes.min, last?.keys.sizeBytes.p50, last?.firstTimestampMs],
      [COUNT, 2, 4, startMs],
    )
    assert.ok(Math.abs((last?.keys.distinct ?? 0) - COUNT) < 20)
  })

  test("an import and a replay give JSON the target's schema", async () => {
    const topic = await newTopic('fares')
    for (const subject of ['fares-key', 'fares-value'])
      await page.call('registerSchema', { subject, schemaType: 'AVRO', schema: '"int"' })
    const load = (texts: string[], keepsBytes = false) => {
      const records = texts.map((text) => ({ keyBase64: btoa('1'), valueBase64: btoa(text) }))
      return page.call('importRecords', { topic, records, keepsBytes, keepsPartitions: true })
    }
    await assert.rejects(load(['2', '"x"']), /400 .*fares-value.*keepsBytes/)
    await load(['2'])
    await load(['3'], true)
    await (await page.post('replay', { topic, to: topic })).text()
    const stored = (await kafka.records(topic)).map(
      ({ key, value }) => `${key?.at(-1)}${value?.at(-1)}`,
    )
    assert.deepEqual(stored.sort(), ['\x02\x04', '\x02\x04', '\x02\x06', '13'])
  })

  test('a record is written and found with its schema', async () => {
    const topic = await newTopic('typed')
    const schema = JSON.stringify({
      type: 'record',
      name: 'T',
      fields: [{ name: 'id', type: 'long' }],
    })
    const { id: schemaId } = await page.call('registerSchema', {
      subject: 'typed-value',
      schemaType: 'AVRO',
      schema,
    })
    const send = (text = '') =>
      page.call('produce', { topic, key: null, value: { format: 'schema', schemaId, text } })
    await send((await page.call('produceHelp', { topic })).value?.example)
    await send('{"id": 9007199254740993}')
    await assert.rejects(send('{"id": "x"}'), /400 The value cannot be encoded.*id/)
    assert.deepEqual(await page.values(topic, { filter: 'value.id > 9007199254740992' }), [
      '{"id":9007199254740993}',
    ])
    await kafka.produce(topic, { value: Buffer.from([0, 0, 0, 0, 99, 1]) })
    assert.match(
      (await page.call('message', { topic, partition: 0, offset: 2 })).value?.error ?? '',
      /Schema 99 is not available/,
    )
  })

  test('a plugin encodes and decodes the records of its topics', async () => {
    const topic = await newTopic('forms')
    await using own = await visit(kafka, {
      'serde.q.topics': topic,
      'serde.q.module': fileURLToPath(new URL('./query-serde.ts', import.meta.url)),
    })
    await own.call('produce', { topic, key: null, value: { format: 'json', text: '{"a":"b"}' } })
    assert.deepEqual(
      [await page.values(topic), await own.values(topic, { filter: 'value.a == "b"' })],
      [['a=b'], ['{"a":"b"}']],
    )
  })

  test('the Avro containers of fastavro are recognised, masked and limited', async () => {
    const files = JSON.parse(
      readFileSync(new URL('../testdata/avro-containers.json', import.meta.url), 'utf8'),
    )
    const record = (name: string) => ({ value: Buffer.from(files[name], 'base64') })
    const [topic, masked] = [await newTopic('embedded'), await newTopic('cards-embedded')]
    const truncated = { value: record('null').value.subarray(0, -1) }
    await kafka.produce(topic, [
      ...['null', 'deflate', 'snappy', 'zstandard', 'twoBlocks', 'bzip2', 'repetitive'].map(record),
      truncated,
    ])
    await kafka.produce(masked, [record('null'), truncated])
    const one = '{"number":4111,"shop":"é"}'
    const shown = (await page.search(topic)).messages.map(
      ({ value }) => value?.error ?? value?.text,
    )
    assert.deepEqual(shown.slice(0, 5), [one, one, one, one, `[${one},${one}]`])
    assert.match(shown.slice(5).join('\n'), /bzip2 is not supported\n.*larger than.*\n.*ends early/)
    assert.deepEqual(await page.values(masked), ['{"number":"********","shop":"é"}', '********'])
  })

  test('with .proto files a record has the bytes of protoc', async () => {
    const topic = await newTopic('bare')
    const folder = fileURLToPath(new URL('../testdata/proto', import.meta.url))
    await using own = await visit(kafka, {
      'serde.a.topics': topic,
      'serde.a.proto.dir': folder,
      'serde.a.key.message': 'shop.Order.Id',
      'serde.a.value.message': 'shop.Order',
    })
    const [key, value] = ['{"id":7}', '{"item":"tea","price":{"cents":-250}}']
    await own.call('produce', {
      topic,
      key: { format: 'json', text: key },
      value: { format: 'json', text: value },
    })
    assert.deepEqual(await own.values(topic, { valueFormat: 'hex' }), ['0a03746561120308f303'])
    assert.partialDeepStrictEqual((await own.search(topic)).messages, [
      { key: { text: key }, value: { text: value } },
    ])
    await assert.rejects(
      own.call('produce', { topic, key: null, value: { format: 'json', text: '{"item":1}' } }),
      /400.*item/,
    )
  })

  test('no format, search or redrive shows a masked field', async () => {
    const [topic, dead] = [await newTopic('cards'), await newTopic('rejected')]
    const value = '{"cards":[{"number":4111}],"lastName":"Åb 1","shop":"a"}'
    await kafka.produce(topic, [
      { key: value, value, headers: { Number: '4111' } },
      { value: value.slice(1) },
    ])
    const ofSpring = ['kafka_dlt-exception-message', 'kafka_exception-stacktrace'].map((name) => [
      name,
      'bad card 4111',
    ])
    await kafka.produce(dead, {
      value,
      headers: { ...origin(topic), ...Object.fromEntries(ofSpring) },
    })
    const masked = '{"cards":[{"number":"********"}],"lastName":"Xx n","shop":"a"}'
    assert.deepEqual(await page.values(topic, { valueFormat: 'hex' }), [masked, '********'])
    assert.deepEqual(await page.values(dead), [masked])
    for (const search of [
      { text: '4111' },
      { filter: 'value.cards[0].number == 4111' },
      { key: value },
    ])
      assert.deepEqual(
        [...(await page.values(topic, search)), ...(await page.values(dead, search))],
        [],
      )
    await assert.rejects(
      page.call('redrive', { topic: dead, to: 'orders', letters: [{ partition: 0, offset: 0 }] }),
      /403 A masked record/,
    )
  })

  test('a dead letter of a dead letter keeps the masks of the first topic', async () => {
    const [first, topic] = [await newTopic('failed-once'), await newTopic('failed-twice')]
    await kafka.produce(first, { value: '{"number":4111}', headers: origin('cards') })
    await kafka.produce(topic, { value: null, headers: sharedFrom(first) })
    for (const to of [topic, first])
      await assert.rejects(
        page.call('redrive', {
          topic,
          to,
          confirmedTargets: [first],
          letters: [{ partition: 0, offset: 0 }],
        }),
        /403 A masked record/,
      )
  })

  test('a redrive sends the copy in a dead letter if its offset now has another record', async () => {
    const [target, topic] = [await newTopic('recreated'), await newTopic('recreated-dlq')]
    await kafka.produce(target, { value: 'other' })
    await kafka.produce(topic, { value: 'copy', headers: sharedFrom(target) })
    await page.call('redrive', { topic, letters: [{ partition: 0, offset: 0 }] })
    assert.deepEqual(await page.values(target), ['other', 'copy'])
  })

  test('a letter without a copy is not redriven from a record that is newer than the letter', async () => {
    const [target, topic] = [await newTopic('refilled'), await newTopic('refilled-dlq')]
    await kafka.produce(target, { value: 'other' })
    const headers = Object.entries(sharedFrom(target)).map(([key, value]) => ({ key, value }))
    await kafka
      .client()
      .producer()
      .send({ topic, value: null, headers, timestampMs: startMs - 120_000 })
    assert.match(
      JSON.stringify(await page.call('redrive', { topic, letters: [{ partition: 0, offset: 0 }] })),
      /newer than its dead letter/,
    )
    assert.deepEqual(await page.values(target), ['other'])
  })

  test('a redrive restores the record, and is remembered', async () => {
    const [target, topic] = [await newTopic('jobs', 2), await newTopic('parked')]
    const letter = { key: 'k', value: 'old', headers: { trace: 't', ...origin(target) } }
    await kafka.produce(target, { partition: 1, value: 'shared' })
    const ofShareGroup = {
      value: null,
      headers: {
        '__dlq.errors.topic': target,
        '__dlq.errors.partition': '1',
        '__dlq.errors.offset': '0',
      },
    }
    await kafka.produce(topic, [letter, letter, ofShareGroup, letter])
    assert.equal(
      (await page.call('deadLetterTopics')).find((entry) => entry.topic === topic)?.last
        .errorMessage,
      'bad card 4111',
    )
    const letters = [
      { offset: 0 },
      { offset: 1, value: typed('new') },
      { offset: 9 },
      { offset: 2 },
    ].map((edit) => ({
      partition: 0,
      ...edit,
    }))
    assert.deepEqual(
      (await page.call('redrive', { topic, letters, confirmedTargets: [target] }))[2],
      {
        error: 'parked-0 has no record at offset 9',
      },
    )
    const { messages } = await page.search(target, { partitions: [1], fromOffset: 1 })
    assert.deepEqual(messages.map(valueOf), ['old', 'new', 'shared'])
    assert.deepEqual(messages[0]?.headers, [{ key: 'trace', value: 't' }])
    assert.deepEqual(
      (await page.search(topic)).messages.map(
        ({ deadLetter }) => deadLetter?.redrivenAtMs !== undefined,
      ),
      [true, true, true, false],
    )
  })

  test('the warning stays until every letter is redriven', async () => {
    const [target, topic] = [await newTopic('parcels'), await newTopic('parcels-dead')]
    await kafka.produce(
      topic,
      ['first', 'second'].map((reason) => ({
        value: 'v',
        headers: { ...origin(target), 'samsa-error-message': reason },
      })),
    )
    const becomes = async (expected: RegExp): Promise<void> => {
      let text = ''
      // The overview returns the result of an earlier check if the present one is slow.
      for (let n = 0; n < 200 && !expected.test(text); n++)
        text =
          (await page.call('overview')).problems.find(({ about }) => about?.name === topic)
            ?.problem ?? 'none'
      assert.match(text, expected)
    }
    await becomes(/2 dead letters. The last reason: second/)
    await page.call('redrive', { topic, letters: [{ partition: 0, offset: 1 }] })
    await becomes(/not all have been redriven. The last reason: first/)
    await page.call('redrive', { topic, letters: [{ partition: 0, offset: 0 }] })
    await becomes(/^none$/)
  })

  test("the headers to edit are the original's, and those of a masked letter are not shown", async () => {
    const [target, topic] = [await newTopic('tasks'), await newTopic('tasks-dead')]
    await kafka.produce(target, { value: 'v', headers: { trace: 't', tenant: 'wrong' } })
    await kafka.produce(topic, [
      { value: null, headers: sharedFrom(target) },
      { value: '{}', headers: { number: '4111', ...origin('cards') } },
    ])
    const place = { partition: 0, offset: 0 }
    const shown = (await page.call('redriveHeaders', { topic, ...place })) ?? []
    await page.call('redrive', {
      topic,
      letters: [{ ...place, headers: shown.with(1, { key: 'tenant', value: 'right' }) }],
    })
    assert.deepEqual((await kafka.records(target))[1]?.headers, { trace: 't', tenant: 'right' })
    assert.equal(await page.call('redriveHeaders', { topic, partition: 0, offset: 1 }), null)
  })

  test('the dead letter of a listener goes back to its first topic, and has all its attempts again', async () => {
    const topic = await newTopic('payments')
    const logger = { warn: () => undefined, error: () => undefined }
    await using app = new KafkaApplication({
      client: { bootstrapServers: kafka.bootstrapServers },
      groupId: 'payments',
      logger,
    })
    const attempts: number[] = []
    const handled = Promise.withResolvers<unknown>()
    app.listen(
      { topics: topic, retryTopics: { attempts: 2, delayMs: 1 }, springHeaders: true },
      ({ value }, { attempt }) => {
        if (attempts.push(attempt) < 4) throw new Error('declined')
        handled.resolve(value)
      },
    )
    await app.start()
    await kafka.createTopic('payments-dlt')
    await app.template.send({ topic, value: 7, headers: { trace: 't' } })
    await kafka.records('payments-dlt', { atLeast: 1 })
    await page.call('redrive', { topic: 'payments-dlt', letters: [{ partition: 0, offset: 0 }] })
    assert.deepEqual([await handled.promise, attempts], [7, [1, 2, 1, 2]])
    assert.deepEqual((await kafka.records(topic))[1]?.headers, { trace: 't' })
  })

  test('a reset does what its preview says', async () => {
    const group = 'billing'
    await kafka
      .client()
      .admin()
      .alterConsumerGroupOffsets(group, [{ topic: 'orders', partition: 0, offset: 10 }])
    const { offsets, repeated, skipped } = await page.call('previewReset', {
      group,
      to: { kind: 'shift', by: -25 },
    })
    assert.deepEqual(
      [repeated, skipped, (await page.call('group', { group })).partitions[0]?.committedOffset],
      [10, 0, 10],
    )
    await page.call('resetOffsets', { group, offsets })
    assert.equal((await page.call('group', { group })).lag, offsets[0]?.lagAfter)
    assert.equal(
      (
        await page.call('previewReset', {
          group,
          topic: 'orders',
          to: { kind: 'time', timeMs: startMs + 899 },
        })
      ).skipped,
      899,
    )
  })
})
