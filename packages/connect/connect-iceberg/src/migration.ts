// What a table must change when the columns or the key of its source have changed. The table
// remembers for each topic what its records had, because a user's own table can differ from that.
import { ConnectError, fieldOf, Struct } from '@samsa/connect'
import type { SinkRecord } from '@samsa/connect'
import { currentSchema, currentSpec } from '@samsa/iceberg'
import type { Field, StructType, Table, TableSchema, Type } from '@samsa/iceberg'
import {
  compareShapes,
  describeChange,
  describeType,
  isSameKey,
  renewalAdvice,
} from '@samsa/values/types'
import { hasIds } from './changes.ts'
import type { Change } from './changes.ts'
import { toDataType, wantedType } from './column-types.ts'
import { inCaseOf, widened } from './evolution.ts'
import { findIdFields, ID_SETTING, idNames, keyNames } from './row-ids.ts'
import type { IcebergConfig } from './settings.ts'

/** What the records of a topic have had so far. */
export interface Source {
  readonly key?: readonly string[] | undefined
  readonly keyTypes?: string | undefined
  /** The columns that they have filled. Only the type of such a column can change. */
  readonly filled: readonly string[]
  /** By column: the type of its field, if the column had another one from the start. */
  readonly converted: Readonly<Record<string, string>>
  /** With several partitions: a record up to this time that differs is an old one. */
  readonly sinceMs?: number | undefined
}

/** Something that a table cannot follow exactly, and what it does instead if that is allowed. */
type Obstacle = readonly [problem: string, effect: string]

export interface Migration {
  /** New fields have the id 0. */
  readonly schema: TableSchema
  readonly source: Source
  /** Undefined if this is the first record of its topic. */
  readonly previous: Source | undefined
  readonly obstacle: Obstacle | undefined
  /** Describes a new key. Records of one row before and after it can be in different partitions. */
  readonly keyChange: string | undefined
  /** The id columns, if they change. */
  readonly ids: readonly Field[] | undefined
}

export const sourceProperty = (topic: string): string => `samsa.source.${topic}`

/** Undefined if the table is ready for the record. Throws a ConnectError if it can never be. */
export function planMigration(
  table: Table,
  record: SinkRecord,
  change: Change,
  config: IcebergConfig,
): Migration | undefined {
  const stored = table.metadata.properties?.[sourceProperty(record.originalTopic)]
  const previous: Source | undefined = stored === undefined ? undefined : JSON.parse(stored)
  const current = currentSchema(table.metadata)
  const context = { table, record, change, config, previous }
  const columns = followColumns(current, context)
  const key = followKey(columns.schema, context)
  if (!change.isCaptured && key === undefined) return undefined
  const source: Source = {
    key: key?.names ?? previous?.key,
    keyTypes: key?.types ?? previous?.keyTypes,
    filled: columns.filled,
    converted: columns.converted,
    sinceMs: previous?.sinceMs,
  }
  const schema = key?.schema ?? columns.schema
  if (schema === current && JSON.stringify(source) === stored) return undefined
  const obstacle = key?.obstacle ?? columns.obstacle
  return { schema, source, previous, obstacle, keyChange: key?.keyChange, ids: key?.ids }
}

interface Context {
  readonly table: Table
  readonly record: SinkRecord
  readonly change: Change
  readonly config: IcebergConfig
  readonly previous: Source | undefined
}

function wantedFields(
  schema: StructType,
  { valueSchema, value }: Pick<SinkRecord, 'valueSchema' | 'value'>,
  config: IcebergConfig,
): readonly Field[] {
  let wanted = wantedType(valueSchema, value, config['iceberg.tables.type-mapping'])
  if (wanted && config['iceberg.tables.schema-case-insensitive']) wanted = inCaseOf(schema, wanted)
  return typeof wanted === 'object' && wanted.type === 'struct' ? wanted.fields : []
}

/** Columns that are missing are left to `Draft`. */
function followColumns(current: TableSchema, context: Context) {
  const { table, record, change, config, previous } = context
  const converted = { ...previous?.converted }
  const known = previous?.filled ?? []
  const evolves = config['iceberg.tables.evolve-schema-enabled']
  const shape = change.row ?? change.deleted
  const isChecked = change.isCaptured && (evolves || hasIds(config))
  if (!isChecked || !(shape?.value instanceof Struct))
    return { schema: current, filled: known, converted }
  const rowSchema = shape.value.schema
  const wanted = wantedFields(current, shape, config).filter(({ name }) =>
    current.fields.some((field) => field.name === name),
  )
  let schema = evolves
    ? (widened(current, { type: 'struct', fields: wanted }, false) as TableSchema)
    : current
  let obstacle: Obstacle | undefined
  const columnsOf = (fields: readonly Field[], isOptional: (field: Field) => boolean) => ({
    columns: fields.map((field) => ({
      name: field.name,
      schema: toDataType(field.type, isOptional(field)),
    })),
  })
  const differences = compareShapes(
    columnsOf(schema.fields, ({ required }) => !required),
    columnsOf(wanted, ({ name }) => fieldOf(rowSchema, name)?.schema.optional === true),
  )
  for (const difference of differences) {
    if (difference.kind === 'rekeyed' || difference.kind === 'added') continue
    const field = schema.fields.find(({ name }) => name === difference.column)!
    if (difference.kind === 'absent' || difference.kind === 'relaxed') {
      const isKept =
        shape.value === record.key ||
        current['identifier-field-ids']?.includes(field.id) ||
        config['iceberg.tables.metadata-columns'].includes(field.name)
      if (evolves && field.required && !isKept)
        schema = withField(schema, field, { ...field, required: false })
      continue
    }
    const { type } = wanted.find(({ name }) => name === field.name)!
    if (!known.includes(field.name)) converted[field.name] = JSON.stringify(type)
    if (converted[field.name] === JSON.stringify(type)) continue
    const problem = describeChange(table.name, difference)
    if (isPartitionedBy(table, field))
      throw new ConnectError(
        `${problem}, and the table is partitioned by it. ${renewalAdvice(table.name, record.originalTopic)}`,
      )
    // Iceberg cannot convert a column, and the old one can have values that exist nowhere else.
    const retired = { ...field, name: `${field.name}_${field.id}`, required: false }
    schema = withField(schema, field, { id: 0, name: field.name, required: false, type }, retired)
    delete converted[field.name]
    obstacle ??= [problem, `the column is renamed to ${retired.name}, and an empty one is added`]
  }
  const filled = [...new Set([...known, ...wanted.map(({ name }) => name)])]
  return { schema, filled, converted, obstacle }
}

function withField(schema: TableSchema, old: Field, next: Field, ...last: Field[]): TableSchema {
  return { ...schema, fields: [...schema.fields.map((one) => (one === old ? next : one)), ...last] }
}

function isPartitionedBy({ metadata }: Table, field: Field): boolean {
  const ids = (type: Type): number[] =>
    typeof type === 'object' && type.type === 'struct'
      ? type.fields.flatMap((child) => [child.id, ...ids(child.type)])
      : []
  const own = [field.id, ...ids(field.type)]
  return currentSpec(metadata).fields.some((term) => own.includes(term['source-id']))
}

/** Undefined if the rows of the table do not depend on the key of the record. */
function followKey(given: TableSchema, { table, record, change, config, previous }: Context) {
  if (!hasIds(config)) return undefined
  const current = currentSchema(table.metadata)
  const fold = (name: string): string =>
    config['iceberg.tables.schema-case-insensitive'] ? name.toLowerCase() : name
  const names = keyNames(change.row ?? record, current, config).map(fold)
  const ids = (idNames(current, config, previous?.key ?? names) ?? []).map(fold)
  const isFollowed =
    change.isCaptured || (names.length > 0 && isSameKey(previous?.key ?? names, ids))
  if (!isFollowed || ids.length === 0) return undefined
  // Ids that are only a part of a database's key would let its rows replace each other.
  const isPartial = ids.every((name) => names.includes(name))
  const known = previous?.key ?? (isPartial ? ids : names)
  const before = known.length === 0 && isSameKey(ids, names) ? names : known
  const types = change.isCaptured ? describeKey(record) : undefined
  const isRekeyed = !isSameKey(before, names)
  let keyChange: string | undefined
  if (isRekeyed)
    keyChange = describeChange(table.name, { kind: 'rekeyed', from: before, to: names })
  else if (types && previous?.keyTypes && types !== previous.keyTypes)
    keyChange = `The key of ${table.name} has changed from (${previous.keyTypes}) to (${types})`

  const isConfigured = config[ID_SETTING].length > 0
  const idsAreKey = isRekeyed && before.every((name) => ids.includes(name))
  const takesKey = idsAreKey && !isConfigured && names.length > 0
  let obstacle: Obstacle | undefined
  if (idsAreKey && !takesKey && !isSameKey(ids, names)) {
    const advice = names.length > 0 ? `. Change or remove ${ID_SETTING}, and restart the task` : ''
    obstacle = [keyChange + advice, `the id stays (${ids.join(', ')})`]
  } else if (keyChange !== undefined && ids.includes('_key'))
    obstacle = [keyChange, 'the rows with the old _key stay']

  let schema = given
  if (takesKey && config['iceberg.tables.evolve-schema-enabled']) {
    const fields = wantedFields(given, { valueSchema: record.keySchema, value: record.key }, config)
    const added = fields.filter(({ name }) => !given.fields.some((field) => field.name === name))
    schema = widened(given, { type: 'struct', fields: added }, false) as TableSchema
  }
  const resolve = () =>
    findIdFields({ ...schema, 'identifier-field-ids': [] }, config, takesKey ? names : ids)
  const isReplaced = schema.fields.some(({ id, name }) => id === 0 && ids.includes(fold(name)))
  const isReconfigured = isRekeyed && isSameKey(ids, names)
  const changedIds = takesKey || isReconfigured || isReplaced ? resolve() : undefined
  return { names, types, schema, keyChange, obstacle, ids: changedIds }
}

function describeKey({ key }: SinkRecord): string | undefined {
  if (!(key instanceof Struct)) return undefined
  return key.schema.fields.map(({ name, schema }) => `${name} ${describeType(schema)}`).join(', ')
}
