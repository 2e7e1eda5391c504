// ksqlDB's cases for its HTTP API, on a real server and broker. They are read from a checkout, as
// those of cases.ts are.
import { globSync } from 'node:fs'
import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Kafka } from '@samsa/client'
import { SchemaRegistryClient } from '@samsa/serde'
import { messageOf } from '@samsa/stdx'
import { startKafka } from '@samsa/testing'
import type { TestKafka } from '@samsa/testing'
import { Catalog } from '../../../packages/analytics/streaming-sql/src/catalog/catalog.ts'
import { SqlRequests } from '../../../packages/services/sql-server/test/sql-requests.ts'
import type { Json } from '../../../packages/services/sql-server/test/sql-requests.ts'
import { sleep } from '../../harness/children.ts'
import type { Suite } from '../../harness/suite.ts'
import { expand, hasCases, readJson } from './cases.ts'
import type { Run, WrittenCase } from './cases.ts'
import { findRecordDifference, Topics } from './run.ts'
import { givenSchemas, register } from './topics.ts'

interface RestRun extends Run {
  readonly responses?: readonly { readonly query?: readonly Json[] }[]
  readonly expectedError?: { readonly message?: string }
  /** The records are written after the query has started. */
  readonly inputConditions?: object
}

interface RestResult {
  readonly name: string
  readonly isRefusal: boolean
  /** Undefined if the case passes. */
  readonly failure: string | undefined
}

const CASES = 'ksqldb-functional-tests/src/test/resources/rest-query-validation-tests'
const COMMANDS = '_samsa-sql-default_commands'
/** On a busy machine, a new persistent query takes several seconds for its first row. */
const SETTLE_MS = 12_000
const IS_QUERY = /^\s*(SELECT|PRINT)\b/i

async function runRestCases(checkout: string): Promise<RestResult[]> {
  // The records are from 1970, so retention could delete them before a query has read them.
  const config = { 'log.retention.ms': -1 }
  await using kafka = await startKafka({ registry: true, sql: true, logLevel: 'ERROR', config })
  await using client = kafka.client()
  const results: RestResult[] = []
  for (const path of globSync(join(checkout, CASES, '*.json')).sort()) {
    for (const written of (readJson(path) as { tests: WrittenCase[] }).tests) {
      const name = `${basename(path, '.json')}: ${written.name}`
      if (written.enabled === false) continue
      let failure: string | undefined
      for (const run of expand(written)) {
        await using trial = new Trial(kafka, client, run)
        failure ??= await trial.findFailure().catch(messageOf)
      }
      results.push({ name, isRefusal: 'expectedError' in written, failure })
    }
  }
  return results
}

class Trial implements AsyncDisposable {
  readonly #kafka: TestKafka
  readonly #client: Kafka
  readonly #run: RestRun
  readonly #sql: SqlRequests
  readonly #registry: SchemaRegistryClient
  readonly #properties: object

  constructor(kafka: TestKafka, client: Kafka, run: RestRun) {
    this.#kafka = kafka
    this.#client = client
    this.#run = run
    this.#sql = new SqlRequests(kafka.sqlUrl)
    this.#registry = new SchemaRegistryClient({ url: kafka.registryUrl })
    // ksqlDB's runner has these settings, and one partition for each topic.
    const defaults = { 'auto.offset.reset': 'earliest', 'statestore.cache.max.bytes': 0 }
    this.#properties = { ...defaults, ...run.properties }
  }

  async findFailure(): Promise<string | undefined> {
    const { statements, expectedError, responses = [], inputConditions } = this.#run
    await this.#prepareTopics()
    const refusal = (message: string): string | undefined => (expectedError ? undefined : message)
    const changes = statements.filter((sql) => !IS_QUERY.test(sql))
    const body = { ksql: changes.join('\n'), streamsProperties: this.#properties }
    const { status, json } = await this.#sql.send('/ksql', body)
    if (status !== 200) return refusal(json.message)
    const topics = new Topics({ catalog: await this.#readCatalog() }, this.#registry)
    const produce = (): Promise<void> => this.#produce(topics)
    if (inputConditions === undefined) await produce()
    const expected = responses.flatMap(({ query }) => (query ? [query] : []))
    for (const [index, ksql] of statements.filter((sql) => IS_QUERY.test(sql)).entries()) {
      const wanted = expected[index] && normalize(expected[index], ksql)
      const failure = await this.#settle(async () => {
        const found = await this.#query(ksql, inputConditions && produce)
        if (typeof found === 'string') return `refused: ${found}`
        const actual = normalize(found, ksql, expected[index])
        if (wanted === undefined || isDeepStrictEqual(actual, wanted)) return undefined
        return `${ksql}\n  expected ${JSON.stringify(wanted)}\n  actual   ${JSON.stringify(actual)}`
      })
      if (failure !== undefined) return failure.startsWith('refused') ? refusal(failure) : failure
    }
    if (expectedError) return `ksqlDB refuses it: ${expectedError.message?.slice(0, 200)}`
    return await this.#settle(() => this.#compareOutputs(topics))
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#sql.send('/ksql/terminate', {})
    await using admin = this.#client.admin()
    const names = (await admin.listTopics()).map(({ name }) => name)
    await admin.deleteTopics(names.filter((name) => !name.startsWith('_')))
    // A schema can only be deleted after those that refer to it.
    for (let left; (left = await this.#registry.subjects({ deleted: true })).length > 0;)
      for (const subject of left)
        for (const permanent of [false, true])
          await this.#registry.deleteSubject(subject, { permanent }).catch(() => {})
  }

  /** Persistent queries need a moment. */
  async #settle(compare: () => Promise<string | undefined>): Promise<string | undefined> {
    for (const endMs = Date.now() + SETTLE_MS; ; await sleep(50)) {
      const failure = await compare()
      const isFinal = failure?.startsWith('refused') || this.#run.inputConditions !== undefined
      if (failure === undefined || isFinal || Date.now() > endMs) return failure
    }
  }

  async #prepareTopics(): Promise<void> {
    const { statements, topics = [] } = this.#run
    const counts = new Map<string, number>()
    for (const sql of statements) {
      const [topic, partitions = 1] = [/kafka_topic\s*=\s*'(.*?)'/i, /partitions\s*=\s*(\d+)/i].map(
        (pattern) => pattern.exec(sql)?.[1],
      )
      if (topic !== undefined && !/\bSELECT\b/i.test(sql)) counts.set(topic, Number(partitions))
    }
    for (const { name, partitions = 1 } of topics) counts.set(name, partitions)
    await this.#kafka.createTopics([...counts].map(([name, partitions]) => ({ name, partitions })))
    const schemas = givenSchemas(this.#run)
    if (schemas.length > 0) await register(schemas, this.#registry)
  }

  async #readCatalog(): Promise<Catalog> {
    const records = await this.#kafka.records(COMMANDS).catch(() => [])
    const changes = records.map(({ value }) => JSON.parse(value ?? '').change)
    return changes.reduce((catalog, change) => catalog.apply(change), Catalog.EMPTY)
  }

  async #produce(topics: Topics): Promise<void> {
    await using producer = this.#client.producer({ lingerMs: 0 })
    for (const { timestamp, ...record } of await topics.encode(this.#run.inputs ?? []))
      await producer.send({ ...record, timestampMs: timestamp })
  }

  /** Resolves to the entries of the result, or to the message of an error. */
  async #query(ksql: string, started?: () => Promise<void>): Promise<Json[] | string> {
    const latest = started && { 'auto.offset.reset': 'latest' }
    const response = await fetch(`${this.#sql.url}/query`, {
      method: 'POST',
      body: JSON.stringify({ ksql, streamsProperties: { ...this.#properties, ...latest } }),
      signal: AbortSignal.timeout(2 * SETTLE_MS),
    })
    if (response.ok) await started?.()
    const json: Json = await response.json()
    return response.ok ? (json.at(-1).errorMessage?.message ?? json) : json.message
  }

  async #compareOutputs(topics: Topics): Promise<string | undefined> {
    const names = new Set(this.#run.outputs?.map(({ topic }) => topic))
    const all = await Array.fromAsync(names, (name) => this.#kafka.records(name))
    const records = all.flat().map(({ topic, keyBytes, valueBytes, timestampMs }) => ({
      topic,
      key: keyBytes && Buffer.from(keyBytes),
      value: valueBytes && Buffer.from(valueBytes),
      timestamp: timestampMs,
      headers: [],
    }))
    const log = { records: (name: string) => records.filter(({ topic }) => topic === name) }
    return await findRecordDifference(this.#run, log, topics)
  }
}

/** The schema and the rows. Those of a pull query have no order. */
function normalize(entries: readonly Json[], ksql: string, expected = entries): object {
  const rows = entries.flatMap(({ row }) =>
    row ? [JSON.stringify([sorted(row.columns), row.tombstone])] : [],
  )
  return {
    schema: expected[0]?.header?.schema && entries[0].header.schema,
    rows: /\bEMIT\b/i.test(ksql) ? rows : rows.sort(),
    end: entries.at(-1).finalMessage,
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (typeof value !== 'object' || value === null) return value
  return Object.entries(value)
    .sort()
    .map(([name, member]) => [name, sorted(member)])
}

/** A cause is recognized by the failure. Its count, as of commit 354e3d1, must not grow. */
const CAUSES: readonly (readonly [count: number, reason: string, pattern: RegExp])[] = [
  [23, 'we run what ksqlDB refuses: more tables, columns and clauses', /^ksqlDB refuses it/],
  [2, 'a value would be lost silently, so it is rejected', /NULL as a key|is wrong. Expected/],
  [1, 'a day has no hour 24', /is not a timestamp/],
  [3, 'a store has NULL where Protobuf has a default', /expected .*\\"\\",0.*actual .*null,null/s],
  [3, 'LIMIT without ORDER BY takes other rows', /^(?!.*EMIT).* LIMIT \d+;/],
  [1, "ksqlDB's header lists the columns in another order than its rows", /HEADER\(/],
  [1, "ksqlDB's runner has more partitions", /ROWPARTITION.*EMIT/],
  [1, "one of ksqlDB's two kinds of push queries drops null keys", /actual .*"rows":\["\[\[null/],
]

export const ksqlRestCases: Suite = {
  name: 'ksqldb-rest-cases',
  title: "ksqlDB's cases for pull and push queries and inserts, on our SQL server (KSQLDB_SOURCE)",
  ownNode: true,
  async run({ log }) {
    const checkout = process.env['KSQLDB_SOURCE']
    if (checkout === undefined || !hasCases(checkout))
      return log.skip('set KSQLDB_SOURCE to a checkout of https://github.com/confluentinc/ksql')
    const results = await runRestCases(checkout)
    for (const [isRefusal, group] of Map.groupBy(results, (result) => result.isRefusal)) {
      const passed = group.filter(({ failure }) => failure === undefined).length
      log.note(`${passed} of ${group.length} ${isRefusal ? 'refusals' : 'cases with results'} pass`)
    }
    const failed = results.filter(({ failure }) => failure !== undefined)
    const causeOf = ({ failure = '' }: RestResult) => CAUSES.find((cause) => cause[2].test(failure))
    for (const [cause, group] of Map.groupBy(failed, causeOf)) {
      const [count, reason] = cause ?? [0, 'no known cause']
      log.note([`${group.length}: ${reason}`, ...group.map(({ name }) => name)].join('\n    '))
      const details = group.map(({ name, failure }) => `${name}: ${failure}`)
      log.check(reason, group.length <= count, details.join('\n'))
    }
  },
}
