import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { apis } from './apis.ts'
import {
  groupRecordTypes,
  shareStateRecordTypes,
  transactionRecordTypes,
} from './coordinator/record-types.ts'
import type { CoordinatorRecordType } from './coordinator/record-types.ts'
import { errors } from './errors/errors.ts'
import { metadataRecordTypes } from './metadata/record-types.ts'
import { schemas } from './testing/schemas.ts'
import type { FieldSchema, FieldSchemas, MessageSchema } from './schema/message.ts'

const FIXTURES = new URL('../../../../tests/fixtures/kafka/', import.meta.url)

interface FieldDefinition {
  name: string
  type: string
  versions?: string
  fields?: FieldDefinition[]
  default?: unknown
  ignorable?: boolean | string
  tag?: number
  taggedVersions?: string
  [other: string]: unknown
}

interface MessageDefinition {
  validVersions: string
  fields: FieldDefinition[]
  commonStructs?: { name: string; versions: string; fields: FieldDefinition[] }[]
  latestVersionUnstable?: boolean
  [other: string]: unknown
}

function definitions(file: string): Record<string, MessageDefinition> {
  return JSON.parse(readFileSync(new URL(file, FIXTURES), 'utf8'))
}

test('every message matches its definition in Kafka', () => {
  const byName = new Map(schemas.map((schema) => [schema.name, schema]))
  for (const file of [
    'requests.json',
    'headers.json',
    'metadata.json',
    'coordinator.json',
    'data.json',
  ]) {
    for (const [name, fact] of Object.entries(definitions(file))) {
      if (fact.validVersions === 'none') continue
      const schema = byName.get(name)
      assert(schema !== undefined, name)
      assert.deepEqual(describeMessage(schema), messageDefinition(name, fact), name)
      byName.delete(name)
    }
  }
  assert.deepEqual([...byName.keys()], [])
})

test('the table of APIs has every request that exists', () => {
  const requests = Object.entries(definitions('requests.json')).filter(
    ([name, fact]) => name.endsWith('Request') && fact.validVersions !== 'none',
  )
  assert.equal(Object.keys(apis).length, requests.length)
  for (const [name, api] of Object.entries(apis)) {
    assert.equal(name, api.name)
    assert.deepEqual([api.request.apiKey, api.request.name], [api.key, `${api.name}Request`])
    assert.deepEqual([api.response.apiKey, api.response.name], [api.key, `${api.name}Response`])
    assert.equal(api.request.validVersions, api.response.validVersions)
  }
})

test('the tables of records have every type under its number', () => {
  const coordinators = [groupRecordTypes, transactionRecordTypes, shareStateRecordTypes]
  let count = 0
  for (const types of coordinators) {
    for (const [type, { name, key, value }] of Object.entries<CoordinatorRecordType>(types)) {
      assert.deepEqual(
        [key.name, key.apiKey, value.name, value.apiKey],
        [`${name}Key`, Number(type), `${name}Value`, Number(type)],
      )
      count += 2
    }
  }
  assert.equal(count, Object.keys(definitions('coordinator.json')).length)
  for (const [type, record] of Object.entries(metadataRecordTypes))
    assert.equal(record.apiKey, Number(type))
  const ofTheCluster = Object.keys(definitions('metadata.json')).filter(
    (name) => !name.startsWith('Remote'),
  )
  assert.equal(Object.keys(metadataRecordTypes).length, ofTheCluster.length)
})

test('every error matches its definition in Kafka, and has a message', () => {
  const table = Object.values(errors)
    .toSorted((a, b) => a.code - b.code)
    .map(({ message, ...error }) => (assert(message.length > 0), error))
  assert.deepEqual(table, JSON.parse(readFileSync(new URL('errors.json', FIXTURES), 'utf8')))
})

/**
 * Both sides in one form: fields as pairs in wire order, what is absent or means nothing left out.
 */
function messageDefinition(name: string, fact: MessageDefinition): unknown {
  const { fields, commonStructs, latestVersionUnstable, flexibleVersions, ...rest } = fact
  return {
    ...rest,
    name,
    flexibleVersions: flexibleVersions ?? 'none',
    ...(latestVersionUnstable === true && { latestVersionUnstable }),
    fields: fields.map(fieldDefinition),
    structs: (commonStructs ?? []).map((struct) => [
      struct.name,
      struct.versions,
      struct.fields.map(fieldDefinition),
    ]),
  }
}

function fieldDefinition(fact: FieldDefinition): unknown {
  const { name, fields, default: value, ignorable, versions, ...rest } = fact
  return [
    name.charAt(0).toLowerCase() + name.slice(1),
    {
      ...rest,
      // As in Kafka's generator, a field without versions has those in which it is tagged.
      versions: versions ?? rest.taggedVersions,
      ...recordedDefault(fact.type, value),
      ...(String(ignorable) === 'true' && { ignorable: true }),
      ...(fields !== undefined && { fields: fields.map(fieldDefinition) }),
    },
  ]
}

/** Kafka's generator takes JSON's null for "no default", and only the text "null" for the value. */
function recordedDefault(type: string, value: unknown): { default?: unknown } {
  if (value === undefined || value === null || value === '' || value === false || value === 'false')
    return {}
  if (value === 'null') return { default: null }
  if (value === 'true') return { default: true }
  if (type === 'string' || !Number.isSafeInteger(Number(value))) return { default: value }
  return Number(value) === 0 ? {} : { default: Number(value) }
}

function describeMessage(schema: MessageSchema): unknown {
  const { fields, commonStructs, ...rest } = schema
  const structs = Object.entries(commonStructs ?? {}).map(([name, struct]) => [
    name,
    struct.versions,
    fieldsOf(struct.fields),
  ])
  return { ...rest, fields: fieldsOf(fields), structs }
}

function fieldsOf(fields: FieldSchemas): unknown {
  return Object.entries(fields).map(([name, field]) => [name, describeField(field)])
}

function describeField(field: FieldSchema): unknown {
  // Ours alone: Kafka has no other type for hashes.
  const { fields, fullRange: _, ...rest } = field
  return { ...rest, ...(fields !== undefined && { fields: fieldsOf(fields) }) }
}
