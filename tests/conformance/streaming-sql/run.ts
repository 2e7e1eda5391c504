// One run of a case: its topics and schemas, its statements, its inputs, and the comparison.
import { RegistryError } from '@samsa/serde'
import type { SchemaRegistryClient } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import type { Source } from '../../../packages/analytics/streaming-sql/src/catalog/source.ts'
import { SqlError } from '../../../packages/analytics/streaming-sql/src/sql-error.ts'
import { LocalEngine } from '../../../packages/analytics/streaming-sql/src/testing/local-engine.ts'
import type { LocalRecord } from '../../../packages/analytics/streaming-sql/src/testing/local-query.ts'
import { printSpec } from './cases.ts'
import type { CaseRecord, Run } from './cases.ts'
import { matches, printActual } from './comparison.ts'
import { findPostDifference } from './post-conditions.ts'
import { PartCodec } from './records.ts'
import { prepareTopics } from './topics.ts'

export interface Failure {
  readonly kind: 'statement' | 'records' | 'sources' | 'accepted' | 'crash'
  readonly detail: string
}

/** `registry` must be empty. Returns undefined if the run passes. */
export async function runCase(
  run: Run,
  registry: SchemaRegistryClient,
): Promise<Failure | undefined> {
  const properties = Object.entries(run.properties ?? {}).map(([name, value]) => [
    name,
    String(value),
  ])
  using engine = new LocalEngine({ registry, properties: Object.fromEntries(properties) })
  try {
    await prepareTopics(run, engine, registry)
    const refusal = await runStatements(run, engine)
    if (refusal !== undefined) {
      const isExpected = run.expectedException !== undefined && refusal.isLast
      return isExpected ? undefined : { kind: 'statement', detail: refusal.message }
    }
    const topics = new Topics(engine, registry)
    await engine.produce(...(await topics.encode(run.inputs ?? [])))
    const errors = [...engine.deadLetters, ...engine.problems].flatMap(({ error }) => error ?? [])
    if (run.expectedException !== undefined) {
      const detail = `ksqlDB refuses it: ${run.expectedException.message?.slice(0, 300)}`
      return errors.length > 0 ? undefined : { kind: 'accepted', detail }
    }
    const records = await findRecordDifference(run, engine, topics)
    const notes = errors.slice(0, 3).map(({ message }) => `\n  reported: ${message}`)
    if (records !== undefined) return { kind: 'records', detail: records + notes.join('') }
    const detail = await findPostDifference(run, engine, registry)
    return detail === undefined ? undefined : { kind: 'sources', detail }
  } catch (error) {
    const stack = error instanceof Error ? error.stack : undefined
    return { kind: 'crash', detail: stack?.split('\n').slice(0, 6).join('\n') ?? messageOf(error) }
  }
}

/** Only the last statement of a case may be the one that is refused. */
async function runStatements({ statements }: Run, engine: LocalEngine) {
  for (const [index, sql] of statements.entries()) {
    try {
      await engine.execute(sql)
    } catch (error) {
      if (!(error instanceof SqlError || error instanceof RegistryError)) throw error
      return { message: `${error.message}\n  in ${sql}`, isLast: index === statements.length - 1 }
    }
  }
  return undefined
}

/** The records of each topic are in the formats of its first source. */
export class Topics {
  readonly #engine: Pick<LocalEngine, 'catalog'>
  readonly #registry: SchemaRegistryClient
  readonly #codecs = new Map<string, { source: Source; key: PartCodec; value: PartCodec }>()

  constructor(engine: Pick<LocalEngine, 'catalog'>, registry: SchemaRegistryClient) {
    this.#engine = engine
    this.#registry = registry
  }

  #of(topic: string) {
    const source = this.#engine.catalog.sources.values().find((other) => other.topic === topic)
    if (source === undefined) throw new Error(`No source has the topic ${topic}`)
    const key = new PartCodec(source, 'key', this.#registry)
    const value = new PartCodec(source, 'value', this.#registry)
    if (!this.#codecs.has(topic)) this.#codecs.set(topic, { source, key, value })
    return this.#codecs.get(topic)!
  }

  async encode(inputs: readonly CaseRecord[]): Promise<LocalRecord[]> {
    const records: LocalRecord[] = []
    for (const { topic, key = null, value, timestamp = 0, window, headers = [] } of inputs) {
      const codecs = this.#of(topic)
      const keyBytes = await codecs.key.encode(key)
      const isSession = codecs.source.window?.type === 'SESSION'
      const times = window === undefined ? [] : [...(isSession ? [window.end] : []), window.start]
      const suffix = Buffer.alloc(8 * times.length)
      for (const [index, ms] of times.entries()) suffix.writeBigInt64BE(BigInt(ms), 8 * index)
      records.push({
        topic,
        key: keyBytes && Buffer.concat([keyBytes, suffix]),
        value: await codecs.value.encode(value),
        timestamp,
        headers: headers.map(({ KEY, VALUE }) => ({
          key: KEY,
          value: VALUE === null ? null : Buffer.from(VALUE, 'base64'),
        })),
      })
    }
    return records
  }

  async decode({ topic, key, value, timestamp, headers }: LocalRecord) {
    const codecs = this.#of(topic)
    const { type, sizeMs = 0 } = codecs.source.window ?? {}
    const keyEnd = (key?.length ?? 0) - (type === undefined ? 0 : type === 'SESSION' ? 16 : 8)
    const timeAt = (at: number) => Number(key?.readBigInt64BE(at))
    const start = key !== null && type !== undefined ? timeAt(key.length - 8) : undefined
    const window = (from: number) =>
      type === 'SESSION' ? `SESSION ${from}-${timeAt(keyEnd)}` : `TIME ${from}-${from + sizeMs}`
    return {
      key: await codecs.key.decode(key && key.subarray(0, keyEnd)),
      value: await codecs.value.decode(value),
      timestamp,
      window: start === undefined ? '' : window(start),
      headers: headers
        .map((header) => `${header.key}=${header.value?.toString('base64') ?? null}`)
        .join(),
    }
  }
}

/** Compares the topics of which the case expects a record. */
export async function findRecordDifference(
  run: Run,
  engine: Pick<LocalEngine, 'records'>,
  topics: Topics,
) {
  const isExact = run.properties?.['use.exact.numeric.comparison'] !== false
  for (const [topic, outputs] of Map.groupBy(run.outputs ?? [], (record) => record.topic)) {
    const records = engine.records(topic)
    for (let index = 0; index < Math.max(outputs.length, records.length); index++) {
      const actual = records[index] && (await topics.decode(records[index]!))
      const expected = outputs[index] && describe(outputs[index]!, run)
      const isEqual =
        actual !== undefined &&
        expected !== undefined &&
        matches(actual.key, expected.key, isExact) &&
        matches(actual.value, expected.value, isExact) &&
        actual.timestamp === (expected.timestamp ?? actual.timestamp) &&
        actual.window === expected.window &&
        actual.headers === expected.headers
      if (isEqual) continue
      const rest = (record: NonNullable<typeof expected | typeof actual>) =>
        `at ${record.timestamp ?? 'any time'} ${record.window} ${record.headers}`.trim()
      return [
        `record ${index + 1} of ${topic}, which has ${records.length} for ${outputs.length} expected`,
        `  expected ${expected ? `${printSpec(expected.key)} ${printSpec(expected.value)} ${rest(expected)}` : 'none'}`,
        `  actual   ${actual ? `${printActual(actual.key)} ${printActual(actual.value)} ${rest(actual)}` : 'none'}`,
      ].join('\n')
    }
  }
  return undefined
}

function describe({ key = null, value, timestamp, window, headers = [] }: CaseRecord, run: Run) {
  // The records of INSERT VALUES have the time of the clock, for which a case writes 0.
  const isAnyTime = timestamp === 0 && (run.inputs ?? []).length === 0
  return {
    key,
    value,
    timestamp: isAnyTime ? undefined : timestamp,
    window: window ? `${window.type.toUpperCase()} ${window.start}-${window.end}` : '',
    headers: headers.map(({ KEY, VALUE }) => `${KEY}=${VALUE}`).join(),
  }
}
