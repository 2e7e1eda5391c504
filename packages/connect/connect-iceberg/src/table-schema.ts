import { ConnectError, DataError, withPrefix } from '@samsa/connect'
import type { Properties, SinkRecord } from '@samsa/connect'
import { currentSchema, highestId, parsePartitionSpec } from '@samsa/iceberg'
import type { Catalog, StructType, Table, TableSchema, Type } from '@samsa/iceberg'
import { hasIds } from './changes.ts'
import { buildStruct, wantedType } from './column-types.ts'
import { checkColumns, inCaseOf, widened, withIds, withOptionality } from './evolution.ts'
import { METADATA_COLUMNS } from './metadata-columns.ts'
import { findIdFields } from './row-ids.ts'
import type { IcebergConfig } from './settings.ts'

const NEW_TABLE_PROPERTIES: Properties = {
  'write.metadata.delete-after-commit.enabled': 'true',
  'write.parquet.compression-codec': 'zstd',
}

const EXPIRY_PROPERTIES: Properties = { 'history.expire.max-snapshot-age-ms': '86400000' }

/** The schema that some records need. */
export class Draft {
  /** The records that cannot get their columns, with the reasons. */
  readonly rejected = new Map<SinkRecord, DataError>()
  readonly #config: IcebergConfig
  readonly #table: Table | undefined
  readonly #current: StructType & Partial<TableSchema>
  /** The key of the first record that has brought columns. */
  #key: SinkRecord['key'] = null
  #schema: StructType

  constructor(table: Table | undefined, records: readonly SinkRecord[], config: IcebergConfig) {
    this.#config = config
    this.#table = table
    this.#schema = this.#current =
      table === undefined ? { type: 'struct', fields: [] } : currentSchema(table.metadata)
    if (table !== undefined && !config['iceberg.tables.evolve-schema-enabled']) return
    let lastSchema: unknown
    for (const record of records) {
      const bringsNoSchema =
        record.value === null || (record.valueSchema !== null && record.valueSchema === lastSchema)
      if (bringsNoSchema) continue
      try {
        this.#include(record)
        lastSchema = record.valueSchema
        this.#key ??= record.key
      } catch (error) {
        if (!(error instanceof DataError)) throw error
        this.rejected.set(record, error)
      }
    }
    if (this.#schema.fields.length === 0) return
    const metadata = buildStruct(
      config['iceberg.tables.metadata-columns'].map((name) => [
        name,
        METADATA_COLUMNS.get(name)?.type,
      ]),
    )
    this.#schema = widened(this.#schema, metadata, false) as StructType
  }

  get isChanged(): boolean {
    return this.#schema !== this.#current
  }

  /** Creates or changes the table. Returns undefined if another writer was faster. */
  async commit(
    catalog: Catalog,
    name: string,
    connectorProperties: Properties,
  ): Promise<Table | undefined> {
    if (this.#table === undefined) {
      if (!this.#config['iceberg.tables.auto-create-enabled'])
        throw new ConnectError(
          `The table ${name} does not exist. Create it, or set iceberg.tables.auto-create-enabled.`,
        )
      const schema = this.#withIdentifier(withIds({ ...this.#schema, 'schema-id': 0 }, 0))
      const spec = parsePartitionSpec(this.#config['iceberg.tables.default-partition-by'], schema)
      // The version is not kept among the properties.
      const { 'format-version': _version, ...properties }: Properties = {
        ...NEW_TABLE_PROPERTIES,
        ...(this.#config['iceberg.tables.expire-snapshots-enabled'] && EXPIRY_PROPERTIES),
        ...withPrefix(connectorProperties, 'iceberg.tables.auto-create-props.'),
      }
      return await catalog.create(name, { schema, spec, properties })
    }
    const { schemas, 'last-column-id': lastId } = this.#table.metadata
    const schema = withIds(
      { ...this.#schema, 'schema-id': Math.max(...schemas.map((known) => known['schema-id'])) + 1 },
      lastId,
    )
    return await catalog.commit(this.#table, [
      { action: 'add-schema', schema, 'last-column-id': Math.max(lastId, highestId(schema)) },
      { action: 'set-current-schema', 'schema-id': -1 },
    ])
  }

  /** Declares the id columns of a table with upserts, which Iceberg wants to be required. */
  #withIdentifier(schema: TableSchema): TableSchema {
    if (!hasIds(this.#config)) return schema
    const ids = findIdFields(schema, this.#config, this.#key).map(({ id }) => id)
    const fields = schema.fields.map((field) =>
      ids.includes(field.id) ? { ...field, required: true } : field,
    )
    return { ...schema, fields, 'identifier-field-ids': ids }
  }

  #include({ valueSchema, value }: SinkRecord): void {
    const wanted = wantedType(valueSchema, value, this.#config['iceberg.tables.type-mapping'])
    if (typeof wanted !== 'object' || wanted.type !== 'struct') return
    const reserved = this.#config['iceberg.tables.metadata-columns']
    const clash = wanted.fields.find(({ name }) => reserved.includes(name.toLowerCase()))
    if (clash !== undefined)
      throw new DataError(
        `The field ${clash.name} has the name of one of iceberg.tables.metadata-columns`,
      )
    const ignoresCase = this.#config['iceberg.tables.schema-case-insensitive']
    let schema = widened(
      this.#schema,
      ignoresCase ? inCaseOf(this.#schema, wanted) : wanted,
      false,
    ) as Type
    if (!this.#config['iceberg.tables.schema-force-optional'] && valueSchema !== null)
      schema = withOptionality(schema, valueSchema, {
        isNew: this.#schema.fields.length === 0,
        kept: this.#current['identifier-field-ids'] ?? [],
      })
    if (schema !== this.#schema) checkColumns(schema)
    this.#schema = schema as StructType
  }
}
