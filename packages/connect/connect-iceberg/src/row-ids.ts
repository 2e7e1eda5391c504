// The columns that identify the rows of a table, and their values in a record.
import { isDeepStrictEqual } from 'node:util'
import { ConnectError, DataError, valueAt } from '@samsa/connect'
import type { SinkRecord, Value } from '@samsa/connect'
import type { Field, StructType, TableSchema } from '@samsa/iceberg'
import { namesIn } from './changes.ts'
import { METADATA_COLUMNS } from './metadata-columns.ts'
import { RowMaker } from './rows.ts'
import type { IcebergConfig } from './settings.ts'

export const ID_SETTING = 'iceberg.tables.default-id-columns'
/** How JSON, a struct of Connect and the registry's formats begin if they are read as a string. */
const ENCODED_KEY_STARTS = ['{', 'Struct{', '\0']

type IdSchema = StructType & Pick<TableSchema, 'identifier-field-ids'>

/** The columns that the fields of a record's key stand for. */
export function keyNames(
  { key, value }: Pick<SinkRecord, 'key' | 'value'>,
  schema: IdSchema,
  config: IcebergConfig,
): string[] {
  const names = namesIn(key) ?? []
  if (names.length !== 1 || names[0] !== 'id') return names
  // ExtractNewDocumentState calls MongoDB's `_id` so in the key.
  const has = (column: string): boolean => schema.fields.some(({ name }) => name === column)
  const ids = idNames(schema, config, [])
  const isDocument = ids
    ? ids.join() === '_id'
    : has('_id') && (!has('id') || isDeepStrictEqual(valueAt(value, '_id'), valueAt(key, 'id')))
  return isDocument ? ['_id'] : names
}

/** The configured columns, or else those that the table declares, or else those of the key. */
export function idNames(
  schema: IdSchema,
  config: IcebergConfig,
  key: readonly string[],
): readonly string[] | undefined {
  const declared = schema['identifier-field-ids']?.map(
    (id) => schema.fields.find((field) => field.id === id)?.name ?? `with the id ${id}`,
  )
  return [config[ID_SETTING], declared, key].find((some) => some?.length)
}

/** The fields of `idNames`. Throws a ConnectError if they cannot identify rows. */
export function findIdFields(
  schema: IdSchema,
  config: IcebergConfig,
  key: readonly string[],
): Field[] {
  const names = idNames(schema, config, key)
  if (names === undefined)
    throw new ConnectError(
      `Upserts and deletes need id columns, and the key of the record has no fields. Set ${ID_SETTING}, or a key.converter that reads the key as a struct.`,
    )
  const fold = (name: string): string =>
    config['iceberg.tables.schema-case-insensitive'] ? name.toLowerCase() : name
  return names.map((name) => {
    const field = schema.fields.find((candidate) => fold(candidate.name) === fold(name))
    if (field === undefined)
      throw new ConnectError(
        `The id column ${name} is not one of ${schema.fields.map((each) => each.name).join(', ')}. Check ${ID_SETTING}.`,
      )
    if (typeof field.type !== 'string' || ['float', 'double'].includes(field.type))
      throw new ConnectError(
        `The id column ${name} is nested or has floating-point numbers. Check ${ID_SETTING}.`,
      )
    return field
  })
}

export class RowIds {
  readonly fields: readonly Field[]
  readonly #config: IcebergConfig
  readonly #rows: RowMaker
  /** The column that a key without fields stands for. */
  readonly #only: Field | undefined

  constructor(fields: readonly Field[], config: IcebergConfig) {
    this.fields = fields.map((field) => ({ ...field, required: true }))
    this.#config = config
    this.#rows = new RowMaker(this, config)
    const own = fields.filter(({ name }) => !METADATA_COLUMNS.has(name))
    this.#only = own.length === 1 ? own[0] : undefined
  }

  /** The same columns in a later schema that still has them. They can be wider. */
  inSchema({ fields }: StructType): RowIds {
    const now = this.fields.map(({ id }) => fields.find((candidate) => candidate.id === id)!)
    return new RowIds(now, this.#config)
  }

  /** The cells of the id in the value of a record. Throws a DataError. */
  ofRow(record: SinkRecord): unknown[] {
    return this.#rows.toRow(record)
  }

  /** The same for the row before an update; undefined if the database has left out its id. */
  ofFormerRow(record: SinkRecord): unknown[] | undefined {
    try {
      return this.ofRow(record)
    } catch (error) {
      if (error instanceof DataError) return undefined
      throw error
    }
  }

  /** The same for the record of a delete, whose value can be a key without fields. */
  ofDeleted(record: SinkRecord): unknown[] {
    const { value } = record
    try {
      const names = namesIn(value)
      if (this.#only?.name === '_id' && names?.join() === 'id')
        return this.ofRow({ ...record, value: new Map([['_id', valueAt(value, 'id')]]) })
      return this.ofRow(names ? record : { ...record, value: this.#keyAsRow(value) })
    } catch (cause) {
      if (!(cause instanceof DataError)) throw cause
      throw new DataError(
        `The delete has no id. ${cause.message}. If tombstones only repeat other deletes, set iceberg.tables.delete-on-tombstone=false.`,
        { cause },
      )
    }
  }

  #keyAsRow(key: Value): Value {
    if (this.#only === undefined) return new Map()
    const { name, type } = this.#only
    if (typeof key !== 'string') return new Map([[name, key]])
    // As an id it would match no row, and the delete would be lost.
    if (ENCODED_KEY_STARTS.some((start) => key.startsWith(start)))
      throw new DataError('Its key is still encoded: set a key.converter that reads it')
    const isInteger = (type === 'int' || type === 'long') && /^-?\d+$/.test(key)
    return new Map([[name, isInteger ? BigInt(key) : key]])
  }
}
