import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseSettings, testConnect, toJsonText } from '@samsa/connect'
import type { Properties } from '@samsa/connect'
import { parseSchema } from '@samsa/schema'
import type { AvroSchema } from '@samsa/schema'
import { Prng } from '@samsa/stdx'
import { startKafka } from '@samsa/testing'
import { buildGenerator } from './generator.ts'
import { datagen } from './index.ts'
import { matchingText } from './matching-text.ts'
import { quickstarts } from './quickstarts.ts'
import { findProblems } from './task.ts'

const hinted = (type: string, hints: object, more = {}) => ({
  type,
  'arg.properties': hints,
  ...more,
})

function generateValues(type: unknown): string {
  const { schema, generate } = buildGenerator(
    (parseSchema({ type: 'AVRO', text: JSON.stringify(type) }) as AvroSchema).root,
  )
  const values = Array.from({ length: 50 }, (_, index) =>
    toJsonText(schema, generate({ random: new Prng(index), index, nowMs: 9e7 })),
  )
  return [...new Set(values)].sort().join(' ')
}

test('values follow their hints', () => {
  assert.equal(
    generateValues(['null', hinted('int', { range: { min: -1, max: 2 } })]),
    '-1 0 1 null',
  )
  assert.equal(
    generateValues(hinted('string', { iteration: { start: 2, step: 2, restart: 8 }, prefix: 'n' })),
    '"n2" "n4" "n6"',
  )
  assert.equal(
    generateValues(hinted('array', { length: 2 }, { items: hinted('boolean', { odds: 1 }) })),
    '[true,true]',
  )
  assert.equal(
    generateValues(
      hinted('map', { keys: { options: ['k'] } }, { values: { type: 'int', logicalType: 'date' } }),
    ),
    '{"k":1}',
  )
  assert.equal(
    generateValues(
      hinted(
        'record',
        { options: [{ a: 1 }] },
        { name: 'R', fields: [{ name: 'a', type: 'double' }] },
      ),
    ),
    '{"a":1.0}',
  )
  for (const type of Object.values(quickstarts))
    for (const { name } of type.fields) assert.ok(generateValues(type).includes(`"${name}":`))
  for (const name of ['orders', 'users', 'pageviews', 'stock_trades'] as const)
    assert.match(generateValues(quickstarts[name]), /"userid":"user-\d\d"/)
})

test('a string matches its regular expression', () => {
  const random = new Prng(1)
  for (const pattern of ['^a(b|c\\d+|)?\\.$', '[^a-z]{2,}(?:é|[üx-z\\]]*){3}.'])
    for (let round = 0; round < 50; round++)
      assert.match(matchingText(pattern)(random), new RegExp(`^(?:${pattern})$`))
  for (const pattern of ['(a', 'a)', '(?=a)', 'a{3,1}', '\\b', '[a'])
    assert.throws(() => matchingText(pattern), /Cannot generate text/)
})

test('validation explains a schema that cannot be used', () => {
  const problem = (given: Properties): string =>
    JSON.stringify(findProblems(parseSettings(datagen.settings, { 'kafka.topic': 't', ...given })))
  assert.match(problem({}), /exactly one of/)
  assert.match(problem({ quickstart: 'users', 'schema.keyfield': 'nope' }), /no field nope/)
  for (const [hints, message] of [
    [{ rang: {} }, /by rang/],
    [{ range: { min: 2, max: 1 } }, /from 2 to below 1/],
    [{ options: ['a'] }, /INT32.*options/],
  ] as const)
    assert.match(problem({ 'schema.string': JSON.stringify(hinted('int', hints)) }), message)
})

test('tasks share one series, and continue it after a restart', async () => {
  await using kafka = await startKafka({ topics: ['once', 'twice'] })
  await using connect = await testConnect(kafka, { plugins: [datagen] })
  const run = async (topic: string, iterations: number): Promise<string[]> => {
    await connect.run(topic, {
      'connector.class': 'Datagen',
      'kafka.topic': topic,
      quickstart: 'orders',
      'max.interval': 0,
      'random.seed': 7,
      'tasks.max': 2,
      iterations,
    })
    return (await kafka.records(topic, { atLeast: 2 * iterations }))
      .map(({ key, value }) => `${key} ${value?.replace(/"ordertime.*/, '')}`)
      .sort()
  }
  await run('twice', 1)
  const expected = await run('once', 3)
  assert.equal(expected.map((line) => line[0]).join(''), '123456')
  assert.deepEqual(await run('twice', 3), expected)
})
