// The formats of a new stream or table, and their schemas in the registry.
import { unlessMissing } from '@samsa/serde'
import type { SchemaInfo, SchemaRegistryClient } from '@samsa/serde'
import { checkFormat, resolveFormat, usesRegistry, withWrapping } from '../formats/features.ts'
import type { Format, RecordPart } from '../formats/format.ts'
import { defaultSchemaName, schemaToRegister } from '../formats/schemas.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import type { Field } from '../types/sql-type.ts'
import type { NewSchema } from './change.ts'
import { setting } from './context.ts'
import type { PlanningContext } from './context.ts'
import type { Source } from './source.ts'
import type { WithClause } from './with-clause.ts'

export const PREFIXES = { key: 'KEY', value: 'VALUE' } as const

/** Reads the format from WITH. Its default is `inherited`, or else a setting. */
export function readFormat(
  clause: WithClause,
  part: RecordPart,
  context: PlanningContext,
  inherited?: Omit<Format, 'isUnwrapped'>,
): Format {
  const prefix = PREFIXES[part]
  const name =
    clause.either('FORMAT', `${prefix}_FORMAT`) ??
    inherited?.name ??
    setting(context, `ksql.persistence.default.format.${part}`)
  if (name === undefined) {
    const suggestion = "Add one to WITH, such as VALUE_FORMAT='JSON'."
    throw clause.error('FORMAT', 'The statement does not name the format of values.', suggestion)
  }
  const same = inherited?.name === name.toUpperCase() ? inherited : undefined
  const properties = {
    delimiter: clause.text(`${prefix}_DELIMITER`),
    schemaId: clause.integer(`${prefix}_SCHEMA_ID`, 0),
    schemaFullName:
      part === 'key'
        ? clause.text('KEY_SCHEMA_FULL_NAME')
        : clause.either('VALUE_SCHEMA_FULL_NAME', 'VALUE_AVRO_SCHEMA_FULL_NAME'),
    nullableRepresentation:
      clause.text(`${prefix}_PROTOBUF_NULLABLE_REPRESENTATION`) ?? same?.nullableRepresentation,
  }
  const format = resolveFormat(name, properties, part, formatPosition(clause, part))
  const { delimiter, schemaFullName } = same ?? {}
  const keepsName = format.name === 'PROTOBUF' && format.schemaId === undefined
  return {
    ...(delimiter !== undefined && { delimiter }),
    ...(keepsName && schemaFullName !== undefined && { schemaFullName }),
    ...format,
  }
}

export function formatPosition(clause: WithClause, part: RecordPart): Position | undefined {
  return clause.at(`${PREFIXES[part]}_FORMAT`, 'FORMAT')
}

/** Decides how a format writes this many columns. */
export function wrap(
  format: Format,
  columnCount: number,
  part: RecordPart,
  clause: WithClause,
  context: PlanningContext,
): Format {
  if (part === 'key') return withWrapping(format, columnCount, part)
  return withWrapping(format, columnCount, part, {
    explicit: clause.flag('WRAP_SINGLE_VALUE'),
    byDefault: setting(context, 'ksql.persistence.wrap.single.values') === 'true',
    at: clause.at('WRAP_SINGLE_VALUE'),
  })
}

/** Checks that a format holds the columns, and gives its schema a name if it needs one. */
export function finishFormat(
  format: Format,
  columns: readonly Field[],
  part: RecordPart,
  { sourceName, clause }: { sourceName: string; clause: WithClause },
): Format {
  const at = formatPosition(clause, part)
  if (format.name === 'DEBEZIUM')
    throw new SqlError('The format DEBEZIUM cannot be written.', { at, suggestion: 'Use JSON.' })
  checkFormat(format, columns, part, at)
  if (format.schemaId !== undefined) return format
  const schemaFullName = format.schemaFullName ?? defaultSchemaName(sourceName, part, format)
  return schemaFullName === undefined ? format : { ...format, schemaFullName }
}

export function requireRegistry(
  { registry }: PlanningContext,
  format: Format,
  at: Position | undefined,
): SchemaRegistryClient {
  if (registry !== undefined) return registry
  throw new SqlError(`The format ${format.name} needs a schema registry, but there is none.`, {
    at,
    suggestion: 'Set sql.schema.registry.url on the server, or use a format such as JSON.',
  })
}

/** The format and the columns that it writes. */
export function partOf(source: Source, part: RecordPart): [Format, readonly Field[]] {
  if (part === 'key') return [source.keyFormat, source.keys]
  return [source.valueFormat, source.values.filter(({ headers }) => headers === undefined)]
}

/**
 * Returns the schemas to register. A query registers what it will write. A stream or table over
 * the topic of others leaves their schemas alone.
 */
export async function planSchemas(
  source: Source,
  isWritten: boolean,
  clause: WithClause,
  context: PlanningContext,
): Promise<NewSchema[]> {
  const schemas: NewSchema[] = []
  for (const part of ['key', 'value'] as const) {
    const [format, columns] = partOf(source, part)
    if (!usesRegistry(format) || columns.length === 0) continue
    const at = formatPosition(clause, part)
    const registry = requireRegistry(context, format, at)
    const subject = `${source.topic}-${part}`
    const exists = (await unlessMissing(registry.versions(subject))) !== undefined
    if (exists && !isWritten) continue
    const schema =
      format.schemaId === undefined
        ? schemaToRegister(format, columns, part, source.topic)?.schema
        : withoutIdentity(await registry.schemaById(format.schemaId))
    if (schema === undefined) continue
    if (exists) await checkCompatible(registry, { subject, schema }, at)
    schemas.push({ subject, schema })
  }
  return schemas
}

/**
 * Consumers of a topic with a subject cannot read records without a schema id. A format that needs
 * no registry still works while that fails.
 */
export async function rejectUnframedWrites(
  source: Source,
  registry: SchemaRegistryClient | undefined,
): Promise<void> {
  for (const part of ['key', 'value'] as const) {
    const [format, columns] = partOf(source, part)
    if (usesRegistry(format) || columns.length === 0) continue
    const subject = `${source.topic}-${part}`
    const stored = await registry?.version(subject).catch(() => undefined)
    if (stored === undefined) continue
    const fitting = stored.schemaType === 'JSON' ? 'JSON_SR' : (stored.schemaType ?? 'AVRO')
    throw new SqlError(
      `The topic has the schema ${subject}, but ${format.name} writes no schema id.`,
      {
        suggestion: `Declare ${source.name} with ${PREFIXES[part]}_FORMAT='${fitting}', or delete the subject.`,
      },
    )
  }
}

/** The registry would take an id or a version as the wish to import the schema with those. */
function withoutIdentity(stored: SchemaInfo): SchemaInfo {
  const { schema, schemaType, references, metadata, ruleSet } = stored
  return { schema, schemaType, references, metadata, ruleSet }
}

async function checkCompatible(
  registry: SchemaRegistryClient,
  { subject, schema }: NewSchema,
  at: Position | undefined,
): Promise<void> {
  const { isCompatible, messages } = await registry.testCompatibility(subject, schema)
  if (isCompatible) return
  const reasons = messages.slice(0, 1).join('')
  throw new SqlError(`The columns do not fit the schemas of the subject ${subject}. ${reasons}`, {
    at,
    suggestion: "Use another KAFKA_TOPIC, or change the subject's compatibility level.",
  })
}
