import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { test } from 'node:test'
import { rows } from './rows.ts'

const source = readFileSync(
  createRequire(import.meta.url).resolve('kafkajs/types/index.d.ts'),
  'utf8',
)

/** The types of arguments, besides those whose names end in Config. */
const ARGUMENTS = `RetryOptions ProducerRecord ProducerBatch TopicMessages Message Offsets
  TopicOffsets PartitionOffset ConsumerSubscribeTopic ConsumerSubscribeTopics TopicPartitions
  TopicPartitionOffsetAndMetadata ReplicaAssignment PartitionReassignment ResourceConfigQuery
  IResourceConfigEntry Acl AclResource AclFilter`.split(/\s+/)

function bodyOf(type: string): string {
  const [, line, block] =
    new RegExp(`export \\w+ ${type} [^{\\n]*{(?:(.*)}|([^]*?)\\n})`).exec(source) ?? []
  return line ?? block ?? assert.fail(`kafkajs has no type ${type}`)
}

function fields(owner: string, body: string): string[] {
  const flat = body.replaceAll(/{.*}|\(.*\)/g, '')
  return Array.from(flat.matchAll(/(\w+)\??:/g), ([, field]) => `${owner}.${field}`)
}

test('every option in the types of kafkajs has a row', () => {
  const types = [...ARGUMENTS, ...(source.match(/(?<=export \w+ )\w+Config\b/g) ?? [])]
  const calls = [...bodyOf('Admin').matchAll(/^ {2}(?!on\b)(\w+)\((?:\w+\??: {)?([^)]*)\)/gm)]
  const declared = [
    ...types.flatMap((type) => fields(type, bodyOf(type))),
    ...calls.flatMap(([, call = '', parameters = '']) => fields(call, parameters)),
  ]
  const tested = rows
    .flatMap(({ options }) => Object.entries(options))
    .flatMap(([owner, names]) => names.split(' ').map((name) => `${owner}.${name}`))
  assert.deepEqual([...new Set(tested)].sort(), declared.sort())
})
