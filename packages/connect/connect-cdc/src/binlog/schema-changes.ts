// The events that describe DDL statements to consumers.
import { perSchema, Schema, Struct } from '@samsa/connect'
import type { StructSchema } from '@samsa/connect'
import type { SchemaChange } from '../capture/database.ts'
import { optionalString } from '../events/source.ts'
import type { SnapshotMarker } from '../events/source.ts'
import { named } from '../types/scalars.ts'
import type { Effect } from './ddl/definitions.ts'
import { resolveKey } from './ddl/table-editor.ts'
import type { TableDefinition } from './ddl/table-editor.ts'
import type { BinlogConfig } from './settings.ts'
import { buildSource } from './source.ts'
import type { Origin } from './source.ts'

const optional = { optional: true }

const columnSchema = Schema.struct(
  {
    name: Schema.string(),
    jdbcType: Schema.int32(),
    nativeType: Schema.int32(optional),
    typeName: Schema.string(),
    typeExpression: optionalString,
    charsetName: optionalString,
    length: Schema.int32(optional),
    scale: Schema.int32(optional),
    position: Schema.int32(),
    optional: Schema.boolean(optional),
    autoIncremented: Schema.boolean(optional),
    generated: Schema.boolean(optional),
    comment: optionalString,
    defaultValueExpression: optionalString,
    enumValues: Schema.array(Schema.string(), optional),
  },
  named('connector.schema.Column'),
)

const tableSchema = Schema.struct(
  {
    defaultCharsetName: optionalString,
    primaryKeyColumnNames: Schema.array(Schema.string(), optional),
    columns: Schema.array(columnSchema),
    comment: optionalString,
  },
  named('connector.schema.Table', optional),
)

const changeSchema = Schema.struct(
  { type: Schema.string(), id: Schema.string(), table: tableSchema },
  named('connector.schema.Change'),
)

const schemasFor = perSchema((source: StructSchema) => ({
  key: Schema.struct(
    { databaseName: Schema.string() },
    { name: source.name?.replace('Source', 'SchemaChangeKey'), version: 1 },
  ),
  value: Schema.struct(
    {
      source,
      ts_ms: Schema.int64(),
      databaseName: optionalString,
      schemaName: optionalString,
      ddl: optionalString,
      tableChanges: Schema.array(changeSchema),
    },
    { name: source.name?.replace('Source', 'SchemaChangeValue'), version: 1 },
  ),
}))

function describe(definition: TableDefinition, config: BinlogConfig): Struct {
  const columns = definition.columns.map(
    ({ kind: _kind, charset, labels, constant, comment, ...same }, index) =>
      Struct.of(columnSchema, {
        ...same,
        typeExpression: same.typeName,
        charsetName: charset,
        position: index + 1,
        generated: same.autoIncremented,
        comment: config['include.schema.comments'] ? comment : null,
        defaultValueExpression: constant,
        enumValues: labels?.map((label) => `'${label.replaceAll("'", "''")}'`),
      }),
  )
  return new Struct(tableSchema, [definition.charset, resolveKey(definition), columns, null])
}

export function buildSchemaChange(
  config: BinlogConfig,
  ddl: string,
  effect: Effect,
  origin: Origin,
  marker: SnapshotMarker,
): SchemaChange {
  const { type, database, table, definition } = effect
  const source = buildSource(
    config,
    { namespace: database, name: table?.name ?? null },
    origin,
    marker,
  )
  const { key, value } = schemasFor(source.schema)
  const change =
    table &&
    type !== 'OTHER' &&
    new Struct(changeSchema, [
      type,
      `"${database}"."${table.name}"`,
      definition ? describe(definition, config) : null,
    ])
  return {
    key: new Struct(key, [database]),
    value: new Struct(value, [
      source,
      origin.time.ms,
      database,
      null,
      effect.ddl ?? ddl,
      change ? [change] : [],
    ]),
  }
}
