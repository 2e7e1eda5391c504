import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import type { Definition } from './definition.ts'
import {
  brokerDefinition,
  clientMetricsDefinition,
  dynamicBrokerDefinition,
  groupDefinition,
  topicDefinition,
} from './definitions.ts'
import { topicSynonyms } from './synonyms.ts'

const fixture = new URL('../../../../tests/fixtures/kafka/configs.json', import.meta.url)
const facts = JSON.parse(readFileSync(fixture, 'utf8'))

/** A key in the form of Kafka's data: type, default, validator, importance, and `internal`. */
function asRecorded(definition: Definition, name: string): readonly unknown[] {
  const key = definition.keys.get(name)
  assert.ok(key !== undefined, `${name} is missing`)
  let initial: unknown = key.default === undefined ? '(required)' : key.default
  if (key.type === 'DOUBLE') initial = Number(initial)
  return [
    key.type,
    initial,
    key.valid?.text ?? '',
    key.importance,
    ...(key.internal ? ['internal'] : []),
  ]
}

const kinds: readonly (readonly [string, Definition])[] = [
  ['broker', brokerDefinition],
  ['topic', topicDefinition],
  ['group', groupDefinition],
  ['clientMetrics', clientMetricsDefinition],
]

for (const [kind, definition] of kinds) {
  test(`${kind} keys are those of Kafka 4.4.0, with type, default, validator and importance`, () => {
    const expected = facts[kind]
    assert.deepEqual([...definition.keys.keys()].sort(), Object.keys(expected).sort())
    for (const name of Object.keys(expected))
      assert.deepEqual(asRecorded(definition, name), expected[name], name)
  })
}

test('the same keys can be changed dynamically as in Kafka', () => {
  const modes = Object.fromEntries(
    [...dynamicBrokerDefinition.keys.values()].map((key) => [key.name, key.update]),
  )
  assert.deepEqual(modes, facts.brokerDynamic)
})

test('topic keys have the same broker keys as defaults as in Kafka', () => {
  const ours = Object.fromEntries(
    [...topicSynonyms].map(([name, list]) => [
      name,
      list.map((one) => [one.name, String(one.factor)]),
    ]),
  )
  assert.deepEqual(ours, facts.topicSynonyms)
})

test('every key has its own documentation of one or two sentences', () => {
  for (const [kind, definition] of kinds) {
    for (const key of definition.keys.values()) {
      assert.match(key.documentation, /^[A-Z`0-9][^]*[.]$/, `${kind} ${key.name}`)
      assert.ok(
        key.documentation.length >= 20 && key.documentation.length <= 260,
        `${kind} ${key.name}: ${key.documentation.length}`,
      )
    }
  }
})
