import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { encodeSchemaId } from '@samsa/protocol'
import { SchemaRegistryClient } from '@samsa/serde'
import { startKafka } from '@samsa/testing'
import { samsa } from '../../test/command-line.ts'

const kafka = await startKafka({
  registry: true,
  config: { 'group.initial.rebalance.delay.ms': 0 },
})
after(() => kafka.close())
const at = `-b ${kafka.bootstrapServers}`
const withRegistry = `${at} --registry ${kafka.registryUrl}`
const ALL = '--from-beginning --until-end'

test('JSON is written with the latest schema, and each record is printed with its own', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl ?? '' })
  const register = (...fields: object[]) =>
    registry.register('trips-value', {
      schema: JSON.stringify({ type: 'record', name: 'Trip', fields }),
    })
  const produce = (input: string) =>
    samsa(`produce trips --value-format schema ${withRegistry}`, { input })
  await register({ name: 'id', type: 'long' })
  await produce('{"id": 9007199254740993}\n')
  await register({ name: 'id', type: 'long' }, { name: 'tip', type: 'int', default: 3 })
  await produce('{"id": 2}\n')
  await assert.rejects(
    produce('{"id": "x"}\n'),
    /The value '{"id": "x"}' cannot be written as schema: \$\.id/,
  )

  const decoded = '{"id":9007199254740993}\n{"id":2,"tip":3}\n'
  assert.equal((await samsa(`consume trips ${ALL} ${withRegistry}`, { isTty: true })).out, decoded)
  assert.equal(
    (await samsa(`consume trips ${ALL} --group readers --value-format schema ${withRegistry}`)).out,
    decoded,
  )

  const piped = await samsa(`consume trips --until-end --from 1 ${withRegistry}`)
  assert.equal(piped.out, '\0\0\0\0\x02\x04\x06\n')
  assert.match(piped.err, /--value-format schema decodes them/)

  // The registry on the default port may belong to another cluster.
  const unknown = await samsa(`consume trips ${ALL} -q ${at}`, { isTty: true })
  assert.match(
    unknown.err,
    /^The value at offset 0 of trips-0 cannot be read as schema: .* name it with --registry.*\n$/,
  )
  await assert.rejects(
    samsa(`consume trips ${ALL} --value-format schema ${at}`),
    /name it with --registry/,
  )
})

test('counts are printed as numbers', async () => {
  await samsa(`produce counts -k : --value-format int64 ${at}`, { input: 'be:2\nnot:-1\n' })
  assert.deepEqual(
    Buffer.from((await kafka.records('counts'))[0]?.valueBytes ?? []).toString('hex'),
    '0000000000000002',
  )
  assert.equal((await samsa(`consume counts ${ALL} -n 1 --format key-value ${at}`)).out, 'be\t2\n')
  assert.equal(
    (
      await samsa(
        `consume counts ${ALL} --format key-value --key-format hex --value-format int64 ${at}`,
      )
    ).out,
    '6265\t2\n6e6f74\t-1\n',
  )
  await assert.rejects(
    samsa(`consume counts ${ALL} --value-format int32 ${at}`),
    /it has 8 bytes instead of 4/,
  )
  await assert.rejects(
    samsa(`produce counts --value-format int32 ${at}`, { input: '1.5\n' }),
    /expected a whole number/,
  )
})

test('commands that wait state what they wait for', async () => {
  assert.match(
    (await samsa(`produce typed ${at}`, { input: 'a\n', isTty: true })).err,
    /^Each line that you type/,
  )
  assert.match(
    (await samsa(`consume typed --until-end ${at}`)).err,
    /^Only new records of typed are printed/,
  )
})

test('a record that is too large to decode is reported, and the next one is printed', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  const { id } = await registry.register('lists-value', {
    schema: '{"type":"array","items":"null"}',
  })
  // Arrays of 262,144 items, and of one.
  const lists = ['80802000', '0200'].map((hex) => ({
    value: Buffer.concat([encodeSchemaId(id), Buffer.from(hex, 'hex')]),
  }))
  const headers = Object.fromEntries(Array.from({ length: 10_001 }, (_, index) => [index, '']))
  await kafka.createTopic('lists')
  await kafka.produce('lists', [{ value: null, headers }, ...lists])
  const { code, out, err } = await samsa(
    `consume lists ${ALL} --value-format schema ${withRegistry}`,
  )
  assert.match(err, /Offset 0 of lists-0 is skipped.*headers.*\n.*offset 1 .*250000 elements/)
  assert.deepEqual([code, out.split('\n')[1]], [1, '[null]'])
})

test("by default keys and values are written with the topic's schemas", async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  await registry.register('fares-key', { schema: '"int"' })
  await registry.register('fares-value', { schema: '"string"' })
  const produce = (flags: string, input: string) => samsa(`produce fares ${flags}`, { input })
  await produce(`-k : ${withRegistry}`, '7:"low"\n')
  assert.match((await produce(withRegistry, '"high"\n')).err, /fares-key.*--key-separator/)
  const formats = '--format key-value --key-format schema --value-format schema'
  const { out } = await samsa(`consume fares ${ALL} ${formats} ${withRegistry}`)
  assert.equal(out, '7\t"low"\nnull\t"high"\n')

  await assert.rejects(produce(`-k : ${withRegistry}`, 'x:"a"\n'), /fares-key. --key-format bytes/)
  await assert.rejects(produce(withRegistry, '1\n'), /fares-value. --value-format bytes/)
  await assert.rejects(produce(at, '"a"\n'), /name it with --registry. --value-format bytes/)
  await produce(`--value-format bytes ${withRegistry}`, 'raw\n')
  assert.equal((await kafka.records('fares'))[2]?.value, 'raw')
})

test('a topic without a subject gets bytes, unless the named registry cannot tell', async () => {
  for (const flags of [withRegistry, at]) await samsa(`produce bare ${flags}`, { input: 'a\n' })
  await assert.rejects(
    samsa(`produce bare ${withRegistry}/wrong`, { input: 'b\n' }),
    /bare-value cannot be looked up/,
  )
  assert.equal((await samsa(`consume bare ${ALL} ${at}`)).out, 'a\na\n')
})

test('bytes that are not UTF-8 are printed without loss', async () => {
  const hex = '--key-format hex --value-format hex'
  await samsa(`produce binary -k : ${hex} ${at}`, { input: '61ff:efbfbd\n61:fe\n' })
  const { out } = await samsa(`consume binary ${ALL} --format json ${at}`)
  assert.match(out, /"key":{"base64":"Yf8="},"value":"\uFFFD".*\n.*"a","value":{"base64":"\/g=="}/)
  const pairs = await samsa(`consume binary ${ALL} --format key-value ${at}`, { encoding: 'hex' })
  assert.equal(pairs.out, '61ff09efbfbd0a6109fe0a')
})

test('each message of a Protobuf schema can be written', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  const schema = 'syntax = "proto3"; message A { int32 a = 1; } message B { int32 b = 1; }'
  for (const subject of ['pair-key', 'pair-value'])
    await registry.register(subject, { schemaType: 'PROTOBUF', schema })
  await registry.register('single-value', { schema: '"int"' })
  const produce = (flags: string, input = '{"b":1}\n') =>
    samsa(`produce ${flags} ${withRegistry}`, { input })
  await produce('pair -k = --value-message B', '{"a":1}={"b":2}\n')
  await produce('pair -k = --key-message B', '{"b":3}={"a":4}\n')
  const { out } = await samsa(`consume pair ${ALL} --format key-value ${withRegistry}`)
  assert.equal(out, '{"a":1}\t{"b":2}\n{"b":3}\t{"a":4}\n')

  await assert.rejects(produce('pair'), /\$\.b: .*--value-message chooses one of A, B/)
  await assert.rejects(produce('pair --value-message C'), /no message C, only A, B/)
  await assert.rejects(produce('pair --key-message B'), /needs --key-separator/)
  for (const flags of ['single', 'unknown', 'pair --value-format hex'])
    await assert.rejects(produce(`${flags} --value-message B`), /needs a Protobuf schema/)
})

test('a record that cannot be decoded hides neither those before it nor those after it', async () => {
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl ?? '' })
  const { id } = await registry.register('mixed-value', { schema: '"int"' })
  const values = [id, 999, id].map((each) => Buffer.concat([encodeSchemaId(each), Buffer.of(2)]))
  await kafka.produce(
    'mixed',
    values.map((value) => ({ value })),
  )
  const guessed = await samsa(`consume mixed ${ALL} ${withRegistry}`, { isTty: true })
  assert.match(guessed.out, /^1\n.+\n1\n$/s)
  await assert.rejects(
    samsa(`consume mixed ${ALL} -g strict --value-format schema ${withRegistry}`),
    /offset 1 of mixed-0 cannot be read/,
  )
  assert.equal(await kafka.groups.lag('strict', 'mixed'), 2)
})
