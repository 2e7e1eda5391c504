// Follows a change of the source's columns or key in the copy, or stops the task. Such an error is
// no record's fault, so `errors.tolerance` does not apply to it.
import { ConnectError } from '@samsa/connect'
import type { SinkTaskContext } from '@samsa/connect'
import { compareTypes, describeChange, renewalAdvice, timeTypeOf } from '@samsa/values/types'
import type { DataType, ScalarType, SchemaChange } from '@samsa/values/types'
import type { Column, Database } from '../databases/database.ts'
import type { Migration } from './history.ts'
import type { SinkField } from './layout.ts'
import type { SinkOptions } from './settings.ts'
import type { Tables } from './tables.ts'

const TEXT = /^((tiny|medium|long)?text|varchar|character varying|citext)$/i
const ZONED = /with time zone|time(stamp)?tz/
const NUMBERS = new Map<string, ScalarType['type']>([
  ['tinyint', 'int8'],
  ['smallint', 'int16'],
  ['mediumint', 'int16'],
  ['int', 'int32'],
  ['integer', 'int32'],
  ['bigint', 'int64'],
  ['real', 'float32'],
  ['float', 'float32'],
  ['double', 'float64'],
  ['double precision', 'float64'],
])

export class Evolution {
  readonly #options: SinkOptions
  readonly #context: SinkTaskContext
  readonly #tables: Tables

  constructor(options: SinkOptions, context: SinkTaskContext, tables: Tables) {
    this.#options = options
    this.#context = context
    this.#tables = tables
  }

  /** `Tables` deals with added and absent columns, and compares the key with that of the copy. */
  async follow(database: Database, migration: Migration): Promise<void> {
    const { change, changes, isDocument } = migration
    const { table, layout } = change
    await this.#checkKey(migration)
    for (const one of changes) {
      if (one.kind === 'rekeyed' || one.kind === 'added') continue
      const index = layout.fields.findIndex(({ name }) => name === one.column)
      const [field, isKey] = [layout.fields[index]!, index < layout.keyCount]
      const column = await this.#tables.readColumn(database, table, one.column)
      if (column === undefined || column.isGenerated) continue
      if (one.kind === 'relaxed') {
        if (!isKey) await this.#tables.allowNull(database, table, column, one)
        continue
      }
      const type = database.typeName(field.type, isKey)
      if (holds(column, field, type)) continue
      const mayAlter = this.#options.addsColumns && isWidening(one, column, field)
      if (mayAlter && (await this.#tables.alterColumn(database, table, column, type))) continue
      // Each value is still checked.
      if (isDocument || (one.kind === 'widened' && this.#options.rounds)) continue
      throw new ConnectError(
        `${describeChange(table, one)}, and the copy has ${column.type}. Change it to ${type}, ` +
          `and restart the task. If earlier records do not fit then, renew the copy. ` +
          renewalAdvice(table, change.record.originalTopic),
      )
    }
  }

  async #checkKey({ keys, change: { table, layout, record } }: Migration): Promise<void> {
    if (keys === undefined || !this.#options.keyMode.startsWith('record')) return
    const [from, to] = keys
    const renewal = renewalAdvice(table, record.originalTopic)
    const own = layout.fields.slice(0, layout.keyCount).map(({ name }) => name.toLowerCase())
    const identifies = (names: readonly string[]): boolean =>
      names.length > 0 && names.every((name) => own.includes(name.toLowerCase()))
    if (identifies(from.names) && !identifies(to.names))
      throw new ConnectError(
        `${describeChange(table, { kind: 'rekeyed', from: from.names, to: to.names })}. Name ` +
          `columns that are still unique in primary.key.fields. ${renewal}`,
      )
    if ((await this.#context.partitionCount(record.originalTopic)) > 1)
      throw new ConnectError(
        `The key of ${table} has changed from (${from.form}) to (${to.form}). That moves rows to ` +
          `other partitions, where their records can overtake older ones. ${renewal}`,
      )
  }
}

function numberType({ type, capacity }: Column): DataType | undefined {
  const plain = NUMBERS.get(type)
  if (plain !== undefined) return { type: plain, optional: true }
  if (type !== 'numeric' && type !== 'decimal') return undefined
  const { precision, scale } = capacity ?? {}
  return { type: 'bytes', optional: true, logical: { kind: 'decimal', precision, scale } }
}

/** Whether the column takes all values of the field. `created` is its type in a new table. */
function holds(column: Column, { schema, type: field }: SinkField, created: string): boolean {
  const { type, capacity } = column
  if (TEXT.test(type)) return field.kind !== 'bytes'
  // SQLite stores any value in any column, but takes text for a number where it can.
  if (type === type.toUpperCase())
    return capacity === undefined || (field.kind !== 'string' && field.kind !== 'json')
  const number = numberType(column)
  if (number !== undefined)
    return (
      (field.kind === 'boolean' && type === 'tinyint') ||
      compareTypes(number, schema) === 'fits' ||
      created === `${type}(${capacity?.precision}, ${capacity?.scale})`
    )
  const time = timeTypeOf(schema.type === 'array' && type.endsWith('[]') ? schema.items : schema)
  if (time?.kind === 'timestamp' || time?.kind === 'time') {
    const digits = time.unit === 'millis' ? 3 : 6
    const hasDigits = capacity?.kind === time.kind && (capacity.scale ?? 0) >= digits
    // A zone changes what a value means. MySQL has no column with one, and holds instants in UTC.
    return hasDigits && type !== 'interval' && ZONED.test(type) === ZONED.test(created)
  }
  const name = type.replace('jsonb', 'json').replace('bit varying', 'varbit')
  return type === field.preferred || name === created.replace(/\(.*\)| CHARACTER.*/, '')
}

/** A user can have given the column a type of which the new one is no wider form. */
function isWidening({ kind }: SchemaChange, column: Column, { schema }: SinkField): boolean {
  const number = numberType(column)
  return kind === 'widened' && (number === undefined || compareTypes(number, schema) === 'widened')
}
