import { join } from 'node:path'
import { inspect, isDeepStrictEqual } from 'node:util'
import { Kafka } from '@samsa/client'
import {
  jsonSchema,
  schemaDeserializer,
  SchemaRegistryClient,
  schemaSerializer,
} from '@samsa/serde'
import type { SchemaSource } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { Type } from 'typebox'
import { Value } from 'typebox/value'
import * as v from 'valibot'
import { z } from 'zod'
import { programsDir, pydanticPython } from '../../harness/artifacts.ts'
import { mustRun } from '../../harness/children.ts'
import { BrokerNode, freePort } from '../../harness/nodes.ts'
import type { Suite, Transcript } from '../../harness/suite.ts'
import { typeBoxSamples, valibotSamples, zodSamples } from './validator-samples.ts'

interface Sample {
  readonly library: string
  readonly name: string
  readonly topic: string
  /** Undefined if only the registry has it. */
  readonly schema?: SchemaSource
  readonly input: unknown
  /** What the library itself makes of the input. */
  readonly output: unknown
  /** The record, if another program has written it. */
  readonly bytes?: Buffer
}

export const validators: Suite = {
  name: 'validators',
  title:
    'What Zod, Valibot, TypeBox and pydantic accept is written, passes a validating broker, and is read with and without its schema',
  ownNode: true,
  async run({ log, nodes }) {
    const address = `127.0.0.1:${await freePort()}`
    // Peers have no registry of their own.
    const peers = nodes > 1 ? { 'schema.validation.registry.url': `http://${address}` } : {}
    const node = await BrokerNode.start('samsa', {
      settings: { 'registry.listener': address, ...peers },
    })
    try {
      const samples = [...javaScriptSamples(), ...(await pydanticSamples(`http://${address}`))]
      await exchange(log, `http://${address}`, node.bootstrap, samples)
    } finally {
      await node.stop()
    }
  },
}

function* javaScriptSamples(): Generator<Sample> {
  const describe = (library: string, name: string, value: unknown) => ({
    library,
    name,
    topic: `${library}-${name.replaceAll(' ', '-')}`,
    input: value === undefined ? {} : { value },
  })
  for (const [name, [type, value]] of Object.entries(zodSamples)) {
    const [sample, schema] = [describe('Zod', name, value), z.strictObject({ value: type })]
    yield { ...sample, schema, output: schema.parse(sample.input) }
  }
  for (const [name, [type, value]] of Object.entries(valibotSamples)) {
    const [sample, schema] = [describe('Valibot', name, value), v.strictObject({ value: type })]
    yield { ...sample, schema, output: v.parse(schema, sample.input) }
  }
  for (const [name, [type, value]] of Object.entries(typeBoxSamples)) {
    const [sample, schema] = [describe('TypeBox', name, value), Type.Object({ value: type })]
    Value.Assert(schema, sample.input)
    yield { ...sample, schema: jsonSchema(schema), output: sample.input }
  }
}

async function pydanticSamples(url: string): Promise<Sample[]> {
  const program = join(programsDir, 'python/pydantic_samples.py')
  const { stdout } = await mustRun(await pydanticPython(), [program, url], { timeoutMs: 300_000 })
  const records: Record<string, { topic: string; hex: string; value: unknown }> = JSON.parse(stdout)
  return Object.entries(records).map(([name, { topic, hex, value }]) => ({
    library: 'pydantic',
    name,
    topic,
    input: value,
    output: value,
    bytes: Buffer.from(hex, 'hex'),
  }))
}

async function exchange(
  log: Transcript,
  url: string,
  bootstrapServers: string,
  samples: readonly Sample[],
): Promise<void> {
  const registry = new SchemaRegistryClient({ url, maxRetries: 8 })
  await using kafka = new Kafka({ bootstrapServers })
  const configs = samples.map(({ topic }) => ({
    name: `schema.validation.value.${topic}`,
    operation: 'SET' as const,
    value: 'payload',
  }))
  const altered = await kafka
    .admin()
    .incrementalAlterConfigs([{ type: 'BROKER', name: '', configs }])
  altered.all()
  const producer = kafka.producer()

  async function findProblem({ topic, schema, input, output, bytes }: Sample) {
    const context = { topic, isKey: false, headers: [] }
    const options = { useLatestVersion: schema === undefined }
    const written = await schemaSerializer(registry, schema, options)(input, context)
    for (const value of [written, bytes ?? written]) {
      const read = await schemaDeserializer(registry, schema).read(value, context)
      if (!isDeepStrictEqual(read, output)) return `is read as ${inspect(read)}`
      await schemaDeserializer(registry).read(value, context)
      await producer.send({ topic, value })
    }
    const sending = producer.send({ topic, value: written?.subarray(0, -1) ?? null })
    const rejection = await sending.catch((error) => error)
    return rejection.errorName === 'INVALID_RECORD' ? undefined : 'the broker does not validate it'
  }

  for (const [library, group] of Map.groupBy(samples, (sample) => sample.library)) {
    let accepted = 0
    for (const sample of group) {
      const problem = await findProblem(sample).catch(messageOf)
      const name = `${library}, ${sample.name}`
      log.check(name, problem === undefined, problem)
      if (problem === undefined) accepted++
    }
    log.note(`${library}: ${accepted} of ${group.length}`)
  }
}
