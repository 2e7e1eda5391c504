import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { camelName, ConfigError } from '@samsa/settings'
import type { Definition } from '@samsa/settings'
import * as fc from 'fast-check'
import { adminKeys } from './admin-keys.ts'
import { consumerKeys } from './consumer-keys.ts'
import { producerKeys } from './producer-keys.ts'
import { readConfig } from './reading.ts'
import { settingComment, settingsSources, typedKeys } from './settings-source.ts'

const kafka: Readonly<
  Record<
    string,
    Readonly<
      Record<string, readonly [type: string, initial: string | null, allowed: string | null]>
    >
  >
> = JSON.parse(
  readFileSync(new URL('../../testdata/kafka-client-configs.json', import.meta.url), 'utf8'),
)

/** The recorded tables have only public keys. */
const INTERNAL_IN_JAVA = new Set(['buffer.memory.allocation.strategy'])

const tables: readonly (readonly [string, Definition])[] = [
  ['ProducerConfig', producerKeys],
  ['ConsumerConfig', consumerKeys],
  ['AdminClientConfig', adminKeys],
]

for (const [name, keys] of tables) {
  test(`the keys are those of Kafka 4.4's ${name}`, () => {
    const ours = Object.keys(keys).filter(
      (key) => keys[key]?.isOwn !== true && !INTERNAL_IN_JAVA.has(key),
    )
    // Share consumers have a table of their own.
    assert.deepEqual(
      ours.sort(),
      Object.keys(kafka[name] ?? {})
        .filter((key) => !key.startsWith('share.'))
        .sort(),
    )
  })

  test(`numbers and flags have the defaults of ${name}`, () => {
    for (const [key, [type, initial]] of Object.entries(kafka[name] ?? {})) {
      if (!['int', 'long', 'short', 'boolean', 'double'].includes(type) || initial === null)
        continue
      assert.equal(String(keys[key]?.initial), initial, key)
    }
  })
}

test('both spellings of keys are accepted, with values as their type or as a string', () => {
  const { values, given } = readConfig(producerKeys, {
    'linger.ms': '7',
    batchSize: 100,
    acks: 'all',
    'compression.type': 'zstd',
  })
  assert.deepEqual(
    [values.lingerMs, values.batchSize, values.acks, values.compressionType, values.bufferMemory],
    [7, 100, -1, 'zstd', 33554432],
  )
  assert.deepEqual([...given].sort(), ['acks', 'batch.size', 'compression.type', 'linger.ms'])
})

test('the error for an invalid value states what is allowed', () => {
  const wrong = (
    config: Parameters<typeof readConfig<typeof producerKeys>>[1],
    text: RegExp,
  ): void => {
    assert.throws(
      () => readConfig(producerKeys, config),
      (error: unknown) => error instanceof ConfigError && text.test(error.message),
    )
  }
  wrong(
    { 'linger.ms': 'soon' },
    /'soon' for configuration linger\.ms: expected an integer, 0 or more/,
  )
  wrong({ 'batch.size': -1 }, /-1 for configuration batch\.size: expected an integer, 0 or more/)
  wrong({ 'compression.type': 'lzma' }, /expected none, gzip, snappy, lz4, zstd/)
  wrong({ 'enable.idempotence': 'yes' }, /expected true or false/)
  wrong({ lingerMs: 1, 'linger.ms': 2 }, /contains linger\.ms twice/)
})

test('a secret is not shown', () => {
  const given: Record<string, unknown> = { 'ssl.key.password': 5 }
  assert.throws(
    () => readConfig(producerKeys, given),
    /Invalid value \[hidden\] for configuration ssl\.key\.password/,
  )
})

test('an unknown name causes a warning that suggests a known one', () => {
  const given: Record<string, unknown> = { lingerMS: 5, 'compresion.type': 'gzip', zzz: 1 }
  assert.deepEqual(readConfig(producerKeys, given).warnings, [
    "The configuration 'lingerMS' is not known: did you mean 'lingerMs'?",
    "The configuration 'compresion.type' is not known: did you mean 'compression.type'?",
    "The configuration 'zzz' is not known",
  ])
})

test('no two keys have the same name in camel case', () => {
  for (const [, keys] of tables) {
    const names = Object.keys(keys)
    assert.equal(new Set(names.map(camelName)).size, names.length)
  }
})

test('integers are returned unchanged', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 - 1 }), fc.boolean(), (number, asText) => {
      const { values } = readConfig(producerKeys, {
        'batch.size': asText ? String(number) : number,
      })
      assert.equal(values.batchSize, number)
    }),
  )
})

test('an editor shows what each setting does and its default', () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), 'utf8')
  for (const [name, text] of settingsSources())
    assert.equal(read(`settings/${name}`), text, 'run node scripts/settings-reference.ts')
  const typed = [
    [producerKeys, typedKeys['producer'], read('../producer/producer-config.ts')],
    [consumerKeys, typedKeys['consumer'], read('../consumer/consumer-config.ts')],
  ] as const
  for (const [keys, names, source] of typed) {
    for (const [name, key] of Object.entries<Definition[string]>(keys).filter(([keyName]) =>
      names?.includes(keyName),
    ))
      assert.ok(
        source
          .replaceAll(/\n {3}\*(\/?)/g, (_, end) => (end ? ' */' : ''))
          .includes(`${settingComment(name, key)}\n  readonly ${camelName(name)}?: `),
        name,
      )
  }
})
