// The rule: a value arrives unchanged, or there is an error that names the record and the field.
// An application runs with the first version of each schema, and then with the second.
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { setTimeout } from 'node:timers/promises'
import { inspect, isDeepStrictEqual } from 'node:util'

import { SchemaRegistryClient, schemaSerde, standard } from '@samsa/serde'
import type { StandardSchema } from '@samsa/serde'
import { Prng } from '@samsa/stdx'
import type { startKafka } from '@samsa/testing'

import { KafkaStreams, Serdes, StreamsBuilder } from '../../src/index.ts'
import { createLogger } from '../../src/runtime/logger.ts'
import { FORMATS } from './formats.ts'
import { Generator } from './model.ts'
import type { FormatName, RecordType, Type } from './model.ts'
import { SHAPES } from './shapes.ts'
import type { Key, Shape } from './shapes.ts'

type Kafka = Awaited<ReturnType<typeof startKafka>>
type Versions = readonly [RecordType, RecordType]

interface Case {
  readonly name: string
  readonly shape: Shape
  readonly format: FormatName
  readonly keyFormat: FormatName
  readonly generator: Generator
  readonly values: Versions
  readonly keys: Versions
  /** By key: the records of the first topic. */
  readonly inputs: Map<string, { readonly version: 0 | 1; readonly payload: Buffer }>
}

export interface Outcome {
  readonly problems: string[]
  /** The numbers of values that have arrived, and that were rejected with an explanation. */
  compared: number
  rejected: number
}

const FORMAT_NAMES = Object.keys(FORMATS) as FormatName[]
const KEYS = ['a', 'b', 'c', 'd', 'e']
/** The beginning of an hour, so that both runs are in one window. Retention would delete 1970. */
const START_MS = Math.floor(Date.now() / 3_600_000 - 1) * 3_600_000
const WAIT = { timeoutMs: 60_000 }

/** Its output has new objects, and a property for which no format has a place. */
const COPYING_VALIDATOR: StandardSchema<object> = {
  '~standard': {
    vendor: 'test',
    validate: (input) => ({ value: structuredClone({ ...(input as object), seen: new Date(0) }) }),
  },
}

/** Runs one application with a random case for each of `shapes`. Its topics begin with the seed. */
export async function runSeed(
  kafka: Kafka,
  seed: number,
  shapes = Object.keys(SHAPES),
): Promise<Outcome> {
  const random = new Prng(seed)
  const registry = new SchemaRegistryClient({ url: kafka.registryUrl })
  const cases = shapes.map((shape, index) => createCase(random, seed, shape, index))
  const partitions = 1 + (seed % 2)
  const settings = {
    isOptimized: random.below(2) === 0,
    keepsFiles: random.below(2) === 0,
    validates: seed % 3 === 1,
  }
  const topics = (suffix: string): string[] => cases.map(({ name }) => `${name}-${suffix}`)
  await kafka.createTopics(
    ['first', 'second', 'out'].flatMap(topics).map((name) => ({ name, partitions })),
  )
  using stateDir = mkdtempDisposableSync(`${tmpdir()}/evolution-`)
  const outcome: Outcome = { problems: [], compared: 0, rejected: 0 }
  const rejections = new Map<string, string>()
  const applicationId = `app${seed}`

  for (const run of [0, 1] as const) {
    for (const testCase of cases) await produce(kafka, registry, testCase, run)
    const report = (text: string, fields?: object) =>
      void outcome.problems.push(`${text} ${inspect(fields)}`)
    await using streams = new KafkaStreams(buildTopology(registry, cases, run, settings), {
      applicationId,
      bootstrapServers: kafka.bootstrapServers,
      stateDir: `${stateDir.path}/${settings.keepsFiles ? 0 : run}`,
      commitIntervalMs: 50,
      topologyDescriptionPushEnabled: false,
      logger: createLogger('streams', (level, text, fields) => {
        if (level === 'error') report(text, fields)
      }),
      deserializationExceptionHandler(error, { topic, sourceRawKey }) {
        rejections.set(`${topic} ${String(sourceRawKey)}`, error.message)
        return 'continue'
      },
    })
    try {
      await streams.start()
      await Promise.race([streams.stopped(), drain(kafka, applicationId)])
    } catch (error) {
      return { ...outcome, problems: [`Run ${run + 1} has failed: ${String(error)}`] }
    }
  }
  for (const testCase of cases) await verify(kafka, registry, testCase, rejections, outcome)
  return outcome
}

function createCase(random: Prng, seed: number, shape: string, index: number): Case {
  const format = FORMAT_NAMES[(seed + index) % FORMAT_NAMES.length] as FormatName
  const keyFormat = random.pick(FORMAT_NAMES) as FormatName
  const [generator, ofKeys] = [new Generator(random, format), new Generator(random, keyFormat)]
  const [value, key] = [generator.valueType(), ofKeys.keyType()]
  return {
    name: `s${seed}-${shape}`,
    shape: SHAPES[shape] as Shape,
    format,
    keyFormat,
    generator,
    values: [value, generator.evolve(value)],
    keys: [key, ofKeys.evolve(key, true)],
    inputs: new Map(),
  }
}

function buildTopology(
  registry: SchemaRegistryClient,
  cases: readonly Case[],
  run: 0 | 1,
  { isOptimized, validates }: { isOptimized: boolean; validates: boolean },
) {
  const builder = new StreamsBuilder()
  const define = (format: FormatName, versions: Versions) => ({
    type: FORMATS[format].type,
    schema: FORMATS[format].print(versions[run]),
  })
  for (const { name, shape, format, keyFormat, values, keys } of cases) {
    const key = schemaSerde<Key>(registry, define(keyFormat, keys))
    const wire = define(format, values)
    const value = schemaSerde<object>(
      registry,
      validates ? standard(COPYING_VALIDATOR, wire) : wire,
    )
    shape.build({ builder, name, key, value }).to(`${name}-out`, { key: Serdes.string, value })
  }
  return builder.build({
    topologyOptimization: isOptimized ? 'reuse.ktable.source.topics' : 'none',
  })
}

/** The producers of the first topic use both versions, so some are ahead of the application. */
async function produce(
  kafka: Kafka,
  registry: SchemaRegistryClient,
  testCase: Case,
  run: 0 | 1,
): Promise<void> {
  const { name, format, generator, values, inputs } = testCase
  const topic = `${name}-${run === 0 ? 'first' : 'second'}`
  const { type: schemaType } = FORMATS[format]
  const ids: number[] = []
  for (const record of values) {
    const schema = FORMATS[format].print(record)
    ids.push((await registry.register(`${topic}-value`, { schemaType, schema })).id)
  }
  const records = KEYS.map((key, index) => {
    const version = index < 3 ? 0 : 1
    const value = { ...(generator.value(values[version]) as object), serial: 10 * run + index + 1 }
    const payload = FORMATS[format].encode(values[version], value)
    if (run === 0) inputs.set(key, { version, payload })
    const prefix = Buffer.alloc(5)
    prefix.writeInt32BE(ids[version] ?? -1, 1)
    return { key, value: Buffer.concat([prefix, payload]), timestampMs: START_MS + 1000 * run }
  })
  await kafka.produce(topic, records)
}

/** Waits until all input is committed. The ends are read last, so they include its results. */
async function drain(kafka: Kafka, groupId: string): Promise<void> {
  const admin = kafka.client().admin()
  try {
    for (const deadline = AbortSignal.timeout(WAIT.timeoutMs); ; deadline.throwIfAborted()) {
      const group = (await admin.describeConsumerGroups([groupId])).one(groupId)
      const assigned = group.members.flatMap((member) => member.assignment)
      const committed = (await admin.listConsumerGroupOffsets({ [groupId]: assigned }))
        .one(groupId)
        .all()
      const ends = (
        await admin.listOffsets(assigned.map((place) => ({ ...place, offset: 'latest' as const })))
      ).all()
      const isAtEnd = [...ends].every(([key, { offset }]) => committed.get(key)?.offset === offset)
      if (isAtEnd && assigned.length > 0) return
      await setTimeout(25)
    }
  } finally {
    await admin.close()
  }
}

async function verify(
  kafka: Kafka,
  registry: SchemaRegistryClient,
  { name, shape, format: formatName, values, inputs }: Case,
  rejections: ReadonlyMap<string, string>,
  outcome: Outcome,
): Promise<void> {
  const format = FORMATS[formatName]
  const records = await kafka.records(`${name}-out`)
  const fail = (problem: string) => outcome.problems.push(`${name} (${formatName}): ${problem}`)
  const versions = await registry.versions(`${name}-first-value`)
  if (versions.length !== 2) fail(`its input's subject has ${versions.length} versions`)
  for (const [key, { version, payload }] of inputs) {
    const rejection = rejections.get(`${name}-first ${key}`)
    // Only a record of a later version may be rejected.
    if (rejection !== undefined && version === 1 && /\$[.:]/.test(rejection)) {
      outcome.rejected++
      continue
    }
    const results = records.filter((record) => record.key === key)
    const last = results.at(-1)?.valueBytes
    const bytes = last && Buffer.from(last)
    if (!bytes || results.length < shape.results) {
      fail(`the key ${key} has ${results.length} of ${shape.results} results. ${rejection ?? ''}`)
      continue
    }
    const original = values[version]
    const { schema } = await registry.schemaById(bytes.readInt32BE(1))
    const sent = format.decode(format.print(original), payload, original)
    const arrived = format.decode(schema, bytes.subarray(5), original)
    const difference = findLoss(sent, arrived, '$', values)
    if (difference === undefined) outcome.compared++
    else fail(`the key ${key} of version ${version + 1} has changed at ${difference}`)
  }
}

/**
 * The first place where `arrived` lacks something of `sent`, or has invented something. The second
 * version may add its defaults, promote numbers, and lose the fields that it has removed.
 */
function findLoss(
  sent: unknown,
  arrived: unknown,
  path: string,
  versions: Versions,
): string | undefined {
  const changed = `${path}: ${inspect(sent)} became ${inspect(arrived)}`
  if (typeof sent !== 'object' || sent === null || Buffer.isBuffer(sent)) {
    const isPromoted = Number.isInteger(sent) && arrived === BigInt(sent as number)
    return isPromoted || isDeepStrictEqual(sent, arrived) ? undefined : changed
  }
  if (typeof arrived !== 'object' || arrived === null) return changed
  const [before, after] = [sent, arrived] as Record<string, unknown>[]
  for (const name of new Set([...Object.keys(sent), ...Object.keys(arrived)])) {
    if (!Object.hasOwn(arrived, name) && isRemoved(name, versions)) continue
    const expected = Object.hasOwn(sent, name) ? before?.[name] : findDefault(versions[1], name)
    const loss = findLoss(expected, after?.[name], `${path}.${name}`, versions)
    if (loss !== undefined) return loss
  }
  return undefined
}

function isRemoved(name: string, versions: Versions): boolean {
  const [before, after] = versions.map((type) => JSON.stringify(type).includes(`"name":"${name}"`))
  return before === true && after === false
}

function findDefault(type: Type, name: string): unknown {
  if ('item' in type) return findDefault(type.item, name)
  if (type.kind !== 'record') return undefined
  return type.fields
    .map((field) => (field.name === name ? field.default : findDefault(field.type, name)))
    .find((found) => found !== undefined)
}
