// What a case expects of the sources and topics afterwards. ksqlDB's own repartition topics and
// changelogs are left out, since ours have other names and another format.
import { isDeepStrictEqual } from 'node:util'
import { normalizeSchema, parseSchema } from '@samsa/schema'
import type { SchemaRegistryClient } from '@samsa/serde'
import type { Source } from '../../../packages/analytics/streaming-sql/src/catalog/source.ts'
import type { Format } from '../../../packages/analytics/streaming-sql/src/formats/format.ts'
import { parseStatement } from '../../../packages/analytics/streaming-sql/src/syntax/parse.ts'
import type { LocalEngine } from '../../../packages/analytics/streaming-sql/src/testing/local-engine.ts'
import { printField } from '../../../packages/analytics/streaming-sql/src/types/sql-type.ts'
import type { ExpectedFormat, ExpectedSource, ExpectedTopic, Run } from './cases.ts'

type Check = readonly [what: string, actual: unknown, expected: unknown]

/** Returns the first difference. */
export async function findPostDifference(
  { post = {} }: Run,
  engine: LocalEngine,
  registry: SchemaRegistryClient,
): Promise<string | undefined> {
  const checks = (post.sources ?? []).flatMap((source) => sourceChecks(source, engine))
  for (const topic of post.topics?.topics ?? [])
    if (!topic.name.startsWith('_confluent'))
      checks.push(...(await topicChecks(topic, engine, registry)))
  const blacklist = post.topics?.blacklist
  if (blacklist !== undefined) {
    const found = engine.internalTopics().filter((name) => new RegExp(blacklist).test(name))
    checks.push([`topics like ${blacklist}`, found, []])
  }
  const failed = checks.find(
    ([, actual, expected]) => expected !== undefined && !isDeepStrictEqual(actual, expected),
  )
  if (failed === undefined) return undefined
  const [what, actual, expected] = failed
  return `${what}\n  expected ${JSON.stringify(expected)}\n  actual   ${JSON.stringify(actual)}`
}

function sourceChecks(expected: ExpectedSource, engine: LocalEngine): Check[] {
  const { name, keyFormat } = expected
  const source = engine.catalog.sources.get(name)
  if (source === undefined) return [[`the source ${name}`, 'missing', 'present']]
  const window = keyFormat && [keyFormat.windowType ?? null, keyFormat.windowSize ?? null]
  const checks: Check[] = [
    ['kind', source.kind, expected.type.toUpperCase()],
    ['columns', columnsOf(source), expected.schema && parseColumns(expected.schema)],
    ['key format', source.keyFormat.name, keyFormat?.format],
    ['window', [source.window?.type ?? null, source.window?.sizeMs ?? null], window],
    ['value format', source.valueFormat.name, expected.valueFormat],
    ['SOURCE', source.isReadOnly, expected.isSource],
    wrappingCheck(source.keyFormat, expected.keyFeatures),
    wrappingCheck(source.valueFormat, expected.valueFeatures),
  ]
  return checks.map(([what, ...values]) => [`${what} of ${name}`, ...values])
}

/** ksqlDB only notes the wrapping for formats that have a choice. */
function wrappingCheck(format: Format, features: readonly string[] | undefined): Check {
  const hasChoice = format.name !== 'KAFKA' && format.name !== 'DELIMITED'
  const expected = hasChoice ? features?.includes('UNWRAP_SINGLES') : undefined
  return ['unwrapping', format.isUnwrapped, expected]
}

function columnsOf({ keys, values }: Source): string {
  const others = values.map((column) => `${printField(column)}${column.headers ? ' HEADER' : ''}`)
  return [...keys.map((key) => `${printField(key)} KEY`), ...others].join(', ')
}

function parseColumns(schema: string): string {
  const text = `CREATE STREAM S (${schema}) WITH (KAFKA_TOPIC='s');`
  const statement = parseStatement({ text })
  const columns = statement.kind === 'create-source' ? statement.columns : []
  const printed = columns.map((column) => {
    const role = column.role === 'value' ? '' : column.role.endsWith('KEY') ? ' KEY' : ' HEADER'
    return `${printField(column)}${role}`
  })
  const isKey = (column: string) => Number(column.endsWith(' KEY'))
  return printed.sort((left, right) => isKey(right) - isKey(left)).join(', ')
}

async function topicChecks(
  expected: ExpectedTopic,
  engine: LocalEngine,
  registry: SchemaRegistryClient,
): Promise<Check[]> {
  const { name } = expected
  const source = engine.catalog.sources.values().find(({ topic }) => topic === name)
  if (source === undefined) return [[`a source of the topic ${name}`, 'missing', 'present']]
  const checks: Check[] = [['partitions', engine.topics.get(name)?.partitions, expected.partitions]]
  for (const part of ['key', 'value'] as const) {
    checks.push(...formatChecks(source[`${part}Format`], expected[`${part}Format`] ?? {}))
    const schema = expected[`${part}Schema`]
    if (schema === undefined) continue
    const stored = await registry.version(`${name}-${part}`)
    const normal = (text: string) => normalizeSchema(parseSchema({ type: 'PROTOBUF', text })).text
    checks.push(
      stored.schemaType === 'PROTOBUF'
        ? [`${part} schema`, normal(stored.schema), normal(schema as string)]
        : [`${part} schema`, JSON.parse(stored.schema), schema],
    )
  }
  return checks.map(([what, ...values]) => [`${what} of the topic ${name}`, ...values])
}

function formatChecks(format: Format, expected: ExpectedFormat): Check[] {
  const { fullSchemaName, nullableRepresentation } = expected.properties ?? {}
  return [
    ['format', format.name, expected.format],
    ['schema name', format.schemaFullName, fullSchemaName],
    ['nulls', format.nullableRepresentation, nullableRepresentation?.toUpperCase()],
    wrappingCheck(format, expected.features ?? []),
  ]
}
