// The topics and schemas that exist before the statements of a case run.
import type { SchemaInfo, SchemaRegistryClient, SchemaType } from '@samsa/serde'
import { inJavaOrder, javaHashCode, unlessThrown } from '@samsa/stdx'
import { planChange } from '../../../packages/analytics/streaming-sql/src/catalog/plan-change.ts'
import { parseStatement } from '../../../packages/analytics/streaming-sql/src/syntax/parse.ts'
import { splitStatements } from '../../../packages/analytics/streaming-sql/src/syntax/split.ts'
import type {
  Statement,
  StatementOf,
} from '../../../packages/analytics/streaming-sql/src/syntax/statement.ts'
import type { LocalEngine } from '../../../packages/analytics/streaming-sql/src/testing/local-engine.ts'
import type { CaseReference, Run } from './cases.ts'

/** As in ksqlDB's runner. */
const DEFAULT_PARTITIONS = 4
/** Above the ids that cases use. */
const FIRST_REFERENCE_ID = 10_000

interface Registration {
  readonly subject: string
  readonly schema: SchemaInfo
  readonly id?: number | undefined
  readonly references?: readonly CaseReference[] | undefined
}

/** The statements of a run that can be parsed. */
export function parseStatements({ statements }: Run): Statement[] {
  const pieces = statements.flatMap((sql) => unlessThrown(() => splitStatements(sql)) ?? [])
  return pieces.flatMap((piece) => unlessThrown(() => parseStatement(piece)) ?? [])
}

function property({ properties }: StatementOf<'create-source' | 'create-as'>, wanted: string) {
  return properties.find(({ name }) => name === wanted)?.value.text
}

/**
 * The topics of the records exist, and those that a statement with columns names. ksqlDB's runner
 * does not compare PARTITIONS with an existing topic, so here the statement decides.
 */
export async function prepareTopics(run: Run, engine: LocalEngine, registry: SchemaRegistryClient) {
  const { inputs = [], outputs = [], topics = [] } = run
  const statements = parseStatements(run)
  const choosesSink = statements.some(
    (statement) =>
      statement.kind === 'create-as' &&
      (property(statement, 'PARTITIONS') ?? property(statement, 'REPLICAS')) !== undefined,
  )
  for (const { topic } of [...inputs, ...(choosesSink ? [] : outputs)])
    engine.createTopic(topic, DEFAULT_PARTITIONS)
  for (const { name, partitions = DEFAULT_PARTITIONS, replicas } of topics)
    engine.createTopic(name, partitions, replicas)
  const creations = statements.filter((statement) => statement.kind === 'create-source')
  for (const statement of creations) {
    const topic = property(statement, 'KAFKA_TOPIC') ?? ''
    const known = engine.topics.get(topic)
    if (known === undefined && statement.columns.length === 0) continue
    const partitions = property(statement, 'PARTITIONS') ?? known?.partitions ?? DEFAULT_PARTITIONS
    const replicas = property(statement, 'REPLICAS') ?? known?.replicas ?? 1
    engine.createTopic(topic, Number(partitions), Number(replicas))
  }
  const given = givenSchemas(run)
  if (given.length === 0) return
  const declared: Registration[] = []
  for (const statement of creations)
    declared.push(...((await planChange(statement, engine.context).catch(() => {}))?.schemas ?? []))
  // Statements name ids that follow from the order in which ksqlDB's runner registers.
  const subjects = inJavaOrder(engine.topics.keys(), javaHashCode).flatMap((topic) => [
    `${topic}-key`,
    `${topic}-value`,
  ])
  const all = [...given, ...declared]
  await register(
    subjects.flatMap((wanted) => all.find(({ subject }) => subject === wanted) ?? []),
    registry,
  )
}

export function givenSchemas({ topics = [] }: Run): Registration[] {
  return topics.flatMap((topic) =>
    (['key', 'value'] as const).flatMap((part) => {
      const schema = topic[`${part}Schema`] ?? undefined
      if (schema === undefined) return []
      return {
        subject: `${topic.name}-${part}`,
        schema: toSchemaInfo(topic[`${part}Format`] ?? 'AVRO', schema),
        id: topic[`${part}SchemaId`],
        references: topic[`${part}SchemaReferences`],
      }
    }),
  )
}

function toSchemaInfo(format: string, schema: unknown): SchemaInfo {
  const schemaType = format.toUpperCase().replace('_SR', '') as SchemaType
  return { schemaType, schema: schemaType === 'PROTOBUF' ? String(schema) : JSON.stringify(schema) }
}

/** The registry of ksqlDB's runner accepts any change of a schema, and so must this one. */
export async function register(all: readonly Registration[], registry: SchemaRegistryClient) {
  const ids = new Map(all.flatMap(({ schema, id }) => (id ? [[schema.schema, id] as const] : [])))
  const references = new Map(
    all.flatMap((one) => one.references ?? []).map((one) => [one.name, one]),
  )
  await registry.setCompatibility('NONE')
  await registry.setMode('IMPORT')
  for (const [index, { name, format, schema }] of [...references.values()].entries()) {
    const id = FIRST_REFERENCE_ID + index
    await registry.register(name, { ...toSchemaInfo(format, schema), id, version: 1 })
  }
  for (const { subject, schema, id, references: own = [] } of all) {
    if (!ids.has(schema.schema)) ids.set(schema.schema, Math.max(0, ...ids.values()) + 1)
    await registry.register(subject, {
      ...schema,
      references: own.map(({ name }) => ({ name, subject: name, version: 1 })),
      id: id ?? ids.get(schema.schema)!,
      version: 1,
    })
  }
  await registry.setMode('READWRITE')
}
