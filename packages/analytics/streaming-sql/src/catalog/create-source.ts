// CREATE STREAM and CREATE TABLE over a topic, and ALTER.
import { planEventColumns } from '../change-events/event-columns.ts'
import { checkFormat, usesRegistry } from '../formats/features.ts'
import type { Format, RecordPart } from '../formats/format.ts'
import { inferColumns } from '../formats/schemas.ts'
import { planSourceTable } from '../plan/plan.ts'
import { SqlError } from '../sql-error.ts'
import type { Position } from '../sql-error.ts'
import { findTimeUnit, UNIT_MS } from '../syntax/literals.ts'
import type { StatementOf } from '../syntax/statement.ts'
import type { Field } from '../types/sql-type.ts'
import { makeChange } from './change.ts'
import type { Change, Edit, PersistentQuery } from './change.ts'
import { checkColumns, readColumns, readTimestamp } from './columns.ts'
import { allProperties } from './context.ts'
import type { PlanningContext } from './context.ts'
import {
  checkUpgrade,
  checkWritable,
  describeSource,
  succeeding,
  warnOfNarrowReaders,
} from './replacement.ts'
import { finishFormat, formatPosition, partOf, planSchemas, PREFIXES } from './source-formats.ts'
import { readFormat, requireRegistry, wrap } from './source-formats.ts'
import type { KeyWindow, Source } from './source.ts'
import { planTopic, readTopicName } from './topics.ts'
import { WITH_PROPERTIES, WithClause } from './with-clause.ts'

export async function planCreateSource(
  statement: StatementOf<'create-source'>,
  context: PlanningContext,
): Promise<Change> {
  const { name, sourceKind: kind, isReadOnly, at } = statement
  if (isReadOnly && statement.orReplace) {
    const suggestion = 'Remove OR REPLACE, and drop the old one first.'
    throw new SqlError('OR REPLACE does not go with SOURCE.', { at, suggestion })
  }
  const clause = new WithClause(statement, WITH_PROPERTIES['create-source'])
  const place = { kind, topic: readTopicName(clause, name), ...readWindow(clause) }
  const declared = readColumns(statement.columns, kind)
  const headers = declared.values.filter((column) => column.headers !== undefined)
  const own = declared.values.filter((column) => column.headers === undefined)
  const creation = { sourceName: name, topic: place.topic, clause, context }
  // Compaction would reject a TRUNCATE, and remove the last event that has a large value.
  const keepsEvents = readFormat(clause, 'value', context).name === 'DEBEZIUM'
  const topic = keepsEvents
    ? await planTopic({ ...place, kind: 'STREAM' }, clause, { retentionMs: -1 }, context)
    : await planTopic(place, clause, {}, context)
  const events = await planEventColumns(place, { ...declared, values: own }, clause, context)
  const key = events?.key ?? (await planPart('key', declared.keys, creation))
  const value = events?.value ?? (await planPart('value', own, creation))
  const old = context.catalog.sources.get(name)
  const values = own.length > 0 ? declared.values : inOrderOf(old, [...headers, ...value.columns])
  const columns = { keys: key.columns, values }
  checkColumns(columns, at)
  const source = succeeding(old, {
    name,
    ...place,
    ...columns,
    keyFormat: key.format,
    valueFormat: value.format,
    ...readTimestamp(clause, columns),
    isReadOnly,
    sql: statement.text,
  })
  checkHasColumns(source, at)
  if (old) checkRedefinition(old, source, context, at)
  const schemas = await planSchemas(source, false, clause, context)
  const query = isReadOnly && kind === 'TABLE' ? sourceTableQuery(source, context) : undefined
  const edits: Edit[] = [{ kind: 'put-source', source }]
  if (query) edits.push({ kind: 'put-query', query })
  const message = `${old ? 'Replaced' : 'Created'} the ${describeSource(source)}.`
  const warnings = warnOfNarrowReaders(source, context.catalog)
  return makeChange(message, edits, {
    ...topic,
    schemas,
    warnings,
    ...(query && { queryId: query.id }),
  })
}

/** A new version of a schema can have its new fields anywhere. Their columns come last. */
function inOrderOf(old: Source | undefined, columns: readonly Field[]): Field[] {
  const names = old?.values.map(({ name }) => name) ?? []
  const place = ({ name }: Field): number =>
    names.includes(name) ? names.indexOf(name) : names.length
  return columns.toSorted((one, other) => place(one) - place(other))
}

interface Creation {
  readonly sourceName: string
  readonly topic: string
  readonly clause: WithClause
  readonly context: PlanningContext
}

/** A key or a value without declared columns gets those of its schema in the registry. */
async function planPart(
  part: RecordPart,
  declared: readonly Field[],
  creation: Creation,
): Promise<{ columns: readonly Field[]; format: Format }> {
  const { topic, clause, context } = creation
  const format = readFormat(clause, part, context)
  if (declared.length > 0 && format.schemaId !== undefined) {
    const property = `${PREFIXES[part]}_SCHEMA_ID` as const
    const problem = `The ${part} has both ${property} and columns of its own.`
    throw clause.error(property, problem, 'Remove one of them.')
  }
  if (declared.length > 0 || !usesRegistry(format)) {
    const wrapped = wrap(format, declared.length, part, clause, context)
    return { columns: declared, format: finishFormat(wrapped, declared, part, creation) }
  }
  const registry = requireRegistry(context, format, formatPosition(clause, part))
  const isUnwrapped = part === 'value' && clause.flag('WRAP_SINGLE_VALUE') === false
  const { columns, format: found } = await inferColumns(registry, topic, part, {
    ...format,
    isUnwrapped,
  })
  // This only checks WRAP_SINGLE_VALUE. The schema has decided how the columns are written.
  wrap(format, columns.length, part, clause, context)
  return { columns, format: finishFormat(found, columns, part, creation) }
}

export function readWindow(clause: WithClause): { window?: KeyWindow } {
  const type = clause.text('WINDOW_TYPE')?.toUpperCase()
  const size = clause.text('WINDOW_SIZE')
  if (type === undefined || type === 'SESSION') {
    if (size === undefined) return type ? { window: { type } } : {}
    const problem = 'Only TUMBLING and HOPPING windows have a WINDOW_SIZE.'
    throw clause.error('WINDOW_SIZE', problem, 'Remove it, or set WINDOW_TYPE to one of them.')
  }
  if (type !== 'TUMBLING' && type !== 'HOPPING') {
    const suggestion = "Use 'TUMBLING', 'HOPPING' or 'SESSION'."
    throw clause.error('WINDOW_TYPE', `There is no window type ${type}.`, suggestion)
  }
  const [, count, word = ''] = /^\s*(\d{1,15})\s+(\w+)\s*$/.exec(size ?? '') ?? []
  const unit = findTimeUnit(word.toUpperCase())
  const sizeMs = unit === undefined ? 0 : Number(count) * UNIT_MS[unit]
  if (sizeMs > 0 && Number.isSafeInteger(sizeMs)) return { window: { type, sizeMs } }
  throw new SqlError(`A ${type} window needs a duration as its WINDOW_SIZE.`, {
    at: clause.at('WINDOW_SIZE', 'WINDOW_TYPE'),
    suggestion: "Write for example WINDOW_SIZE='30 SECONDS'.",
  })
}

function checkHasColumns({ kind, keys, values, window }: Source, at: Position | undefined): void {
  if (keys.length > 0) return
  if (values.length === 0) {
    throw new SqlError('The statement has no columns.', {
      at,
      suggestion: 'List them after the name. Only AVRO, PROTOBUF and JSON_SR have schemas.',
    })
  }
  if (kind === 'TABLE') {
    const suggestion = 'Write PRIMARY KEY after a column, as in (ID INT PRIMARY KEY).'
    throw new SqlError('A table needs a primary key.', { at, suggestion })
  }
  if (window) {
    const suggestion = 'Write KEY after the column that stands before the window.'
    throw new SqlError('A stream with windows needs a key.', { at, suggestion })
  }
}

function checkRedefinition(
  old: Source,
  next: Source,
  { catalog }: PlanningContext,
  at: Position | undefined,
): void {
  const query = catalog.ownQuery(old.name)
  if (query !== undefined) {
    throw new SqlError(`The query ${query.id} defines the ${describeSource(old)}.`, {
      at,
      suggestion: `Use CREATE OR REPLACE ${old.kind} ... AS SELECT to change it.`,
    })
  }
  checkUpgrade(old, next, at)
}

function sourceTableQuery(source: Source, context: PlanningContext): PersistentQuery {
  return {
    id: `CST_${source.name.toUpperCase()}_${context.catalog.queryCount}`,
    origin: 'create-source',
    sql: source.sql,
    plan: planSourceTable(source),
    state: 'RUNNING',
    properties: allProperties(context),
    sink: source.name,
    sources: [source.name],
  }
}

export function planAlterSource(
  statement: StatementOf<'alter-source'>,
  old: Source,
  context: PlanningContext,
): Change {
  const { added, at } = statement
  checkWritable(old, 'altered', at)
  const { keys, values } = readColumns(added, old.kind)
  const sql = `${old.sql.replace(/;?$/, ';')}\n${statement.text}`
  const grown = { ...old, keys: [...old.keys, ...keys], values: [...old.values, ...values], sql }
  checkColumns(grown, at)
  const [format, columns] = partOf(grown, 'value')
  if (format.schemaId !== undefined) {
    const problem = `The columns of the ${describeSource(old)} come from VALUE_SCHEMA_ID.`
    throw new SqlError(problem, { at, suggestion: 'Use CREATE OR REPLACE with a new id.' })
  }
  const valueFormat = { ...format, isUnwrapped: format.isUnwrapped && columns.length === 1 }
  checkFormat(valueFormat, columns, 'value', at)
  const source = succeeding(old, { ...grown, valueFormat })
  checkRedefinition(old, source, context, at)
  return makeChange(`Altered the ${describeSource(source)}.`, [{ kind: 'put-source', source }], {
    warnings: warnOfNarrowReaders(source, context.catalog),
  })
}
