import assert from 'node:assert/strict'
import { test } from 'node:test'
import * as msgpack from '@msgpack/msgpack'
import { compileDecoder, compileEncoder, parseSchema, valueOfJson } from '@samsa/schema'
import { parseJson, printJson } from '@samsa/values'
import { formatDetector, isDetectedFormat, readerLoaders } from './detected-formats.ts'
import { generateExample } from './examples.ts'
import { decode, encode, guess } from './formats.ts'

test('formats have their standard bytes', () => {
  const cases = [
    ['int32', '-2', 'fffffffe'],
    ['uint32', '4294967294', 'fffffffe'],
    ['int64', '9007199254740993', '0020000000000001'],
    ['uint64', '18446744073709551615', 'ffffffffffffffff'],
    ['double', '1.5', '3ff8000000000000'],
    ['uuid', '00112233-4455-6677-8899-aabbccddeeff', '00112233445566778899aabbccddeeff'],
    ['msgpack', '{"a":[1]}', '81a1619101'],
    ['base64', '/wA=', 'ff00'],
  ] as const
  for (const [format, text, hex] of cases) {
    assert.deepEqual(
      [encode(format, text).toString('hex'), decode(format, Buffer.from(hex, 'hex'), null).text],
      [hex, text],
    )
    assert.throws(() => encode(format, '?'))
  }
  assert.equal(
    decode('protobuf', Buffer.from('089601120268691a020801', 'hex'), null).text,
    '{"1":150,"2":"hi","3":{"1":1}}',
  )
  assert.throws(() => decode('protobuf', Buffer.from('1205', 'hex'), null))
  assert.deepEqual(
    ['{"a":1}', '{a', 'é', '\0'].map((text) => guess(Buffer.from(text)).format),
    ['json', 'string', 'string', 'hex'],
  )
})

test('text is not taken for base64', () => {
  assert.throws(() => encode('base64', 'hello world'), /not valid base64/)
})

test('MessagePack writes an integer as an integer, or rejects it', () => {
  const cases = [
    ['4294967295', 'ceffffffff'],
    ['4294967296', 'cf0000000100000000'],
    ['-2147483648', 'd280000000'],
    ['[-2147483649]', '91d3ffffffff7fffffff'],
    ['18446744073709551615', 'cfffffffffffffffff'],
    ['-9223372036854775808', 'd38000000000000000'],
    ['4294967296.0', 'cb41f0000000000000'],
  ] as const
  for (const [text, hex] of cases) assert.equal(encode('msgpack', text).toString('hex'), hex)
  for (const text of ['18446744073709551616', '-9223372036854775809'])
    assert.throws(() => encode('msgpack', text), /64 bits/)
})

test('MessagePack is decoded only if it has all its items', () => {
  const sized = [0, 1, 2, 4, 8, 16, 40, 300].flatMap((length) => {
    const bytes = Buffer.alloc(length, 0x9f)
    return [
      'é'.repeat(length),
      bytes,
      [...bytes],
      Object.fromEntries(bytes.entries()),
      new msgpack.ExtData(1, bytes),
    ]
  })
  for (const item of [
    null,
    true,
    1.5,
    -1,
    -100,
    -1000,
    -100_000,
    1000,
    100_000,
    2n ** 60n,
    -(2n ** 60n),
    ...sized,
  ]) {
    const bytes = Buffer.from(msgpack.encode([item, 0], { useBigInt64: true }))
    assert.deepEqual(decode('msgpack', bytes, null).data, [item, 0])
    assert.throws(() => decode('msgpack', bytes.subarray(0, -1), null), /incomplete/)
  }
})

test('internal topics are recognised by their names', async () => {
  const [two, three] = ['0000000000000002', '0000000000000003']
  const cases = [
    [
      'a.checkpoints.internal',
      '00016700017400000001',
      `0000${two}${three}00016d`,
      [{ group: 'g' }, { downstream: 3, metadata: 'm' }],
    ],
    [
      'mm2-offset-syncs.b.internal',
      '00017400000001',
      two + three,
      [
        { topic: 't', partition: 1 },
        { upstream: 2, downstream: 3 },
      ],
    ],
    ['a.heartbeats', '000161000162', `0000${two}`, [{ sourceClusterAlias: 'a' }, { timestamp: 2 }]],
    [
      '__share_group_state',
      `0000000167${two}${three}00000001`,
      '',
      [{ groupId: 'g', partition: 1 }],
    ],
  ] as const
  for (const [topic, keyHex, valueHex, expected] of cases) {
    const record = {
      key: Buffer.from(keyHex, 'hex'),
      value: valueHex === '' ? null : Buffer.from(valueHex, 'hex'),
    }
    const format = formatDetector(topic)(record, 'key')
    assert.ok(isDetectedFormat(format))
    const read = await readerLoaders[format]()
    assert.partialDeepStrictEqual(
      [
        read(record.key, 'key', record).data,
        record.value && read(record.value, 'value', record).data,
      ],
      expected,
    )
  }
})

test('an example is valid, and its decoded text gives the same bytes again', () => {
  const logical = (type: string, logicalType: string) => ({
    type,
    logicalType,
    precision: 4,
    scale: 2,
  })
  const types = [
    ['null', 'Node'],
    ['null', logical('long', 'timestamp-millis')],
    logical('long', 'timestamp-micros'),
    logical('int', 'date'),
    logical('bytes', 'decimal'),
    logical('string', 'uuid'),
    { type: 'map', values: { type: 'array', items: { type: 'fixed', name: 'F', size: 2 } } },
    ['A', 'B'].map((name) => ({ type: 'record', name, fields: [{ name, type: 'bytes' }] })),
  ]
  const properties = {
    a: { $ref: '#/definitions/a' },
    b: { type: 'array', items: { $ref: '#' } },
    c: { type: 'string', format: 'date-time' },
  }
  const schemas = [
    parseSchema({
      type: 'AVRO',
      text: JSON.stringify({
        type: 'record',
        name: 'Node',
        fields: types.map((type, at) => ({ name: `f${at}`, type })),
      }),
    }),
    parseSchema({
      type: 'JSON',
      text: JSON.stringify({
        properties,
        required: ['a', 'b', 'c'],
        definitions: { a: { type: 'integer', minimum: 3 } },
      }),
    }),
    parseSchema({
      type: 'PROTOBUF',
      text: `syntax = "proto3"; import "google/protobuf/timestamp.proto";
        message M { repeated M m = 1; map<int32, bytes> b = 2; oneof o { string s = 3; int64 n = 4; } google.protobuf.Timestamp t = 5; }`,
    }),
  ]
  for (const schema of schemas) {
    const encoder = compileEncoder(schema)
    const encodeBytes = (value: unknown): Buffer =>
      encoder.encode(valueOfJson(schema, parseJson(printJson(value)), undefined), encoder.indexes)
    const bytes = encodeBytes(generateExample(schema, 1_700_000_000_123))
    assert.deepEqual(encodeBytes(compileDecoder(schema)(bytes, 0)), bytes)
  }
})
