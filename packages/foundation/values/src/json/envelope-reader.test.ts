import assert from 'node:assert/strict'
import { test } from 'node:test'
import { EnvelopeReader } from './envelope-reader.ts'

function createReader(cacheSize: number) {
  const compiled: string[] = []
  const envelopes = new EnvelopeReader({
    dialect: {},
    cacheSize,
    compile(schema) {
      compiled.push(schema)
      if (schema === '0') return undefined
      return (json) =>
        json.kind() === 'NUMBER' ? `${schema}: ${json.numberText()}` : json.fail('a number')
    },
  })
  // Like the memory of batches, it is used again.
  const bytes = Buffer.alloc(100)
  return { compiled, read: (text: string) => envelopes.read(bytes, 3, 3 + bytes.write(text, 3)) }
}

test('each record is read with its own schema, whatever came before it', () => {
  const { read, compiled } = createReader(10)
  const records: [string, string | RegExp | undefined][] = [
    ['{"schema":1,"payload":7,"more":1}', undefined],
    ['{"schema":1,"payload":true,"more":1}', undefined],
    ['{"schema":1,"payload":true}', /expected a number/],
    ['{"schema":1,"payload":7}{}', /expected the end/],
    ['{"schema":1,"payload":', /expected a value/],
    ['{"schema":1,"payload":7}', '1: 7'],
    ['{"schema":2,"payload":8}', '2: 8'],
    ['{"payload":9,"schema":2}', '2: 9'],
    ['{"payload":9}', undefined],
    ['{"schema":1}', undefined],
    ['{"schema":0,"payload":7}', undefined],
    ['[]', undefined],
  ]
  for (const [text, expected] of [...records, ...records])
    if (expected instanceof RegExp) assert.throws(() => read(text), expected)
    else assert.equal(read(text), expected, text)
  assert.deepEqual(compiled, ['1', '2', '0'])
})

test('the cache of schemas is limited', () => {
  const { read, compiled } = createReader(2)
  for (const schema of [1, 2, 1, 3, 1]) read(`{"payload":7,"schema":${schema}}`)
  assert.deepEqual(compiled, ['1', '2', '3', '1'])
})
