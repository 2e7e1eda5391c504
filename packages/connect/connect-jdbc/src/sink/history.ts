// What change capture has sent to each table so far. Only that tells a column which the source has
// dropped from one that the copy has of its own, and a changed type from one that a user has chosen.
// A row's records share a partition, so each partition has its own history, which is committed with
// its offset (ADR 0088).
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { ConnectError, perSchema, REPLACES_HEADER } from '@samsa/connect'
import type { Schema, SinkOffset, SinkRecord, TopicPartition } from '@samsa/connect'
import {
  compareShapes,
  describeChange,
  describeType,
  logicalTypeOf,
  renewalAdvice,
} from '@samsa/values/types'
import type { DataField, DataType, SchemaChange } from '@samsa/values/types'
import type { Change } from './changes.ts'
import { columnFilter, withAbsent } from './layout.ts'
import type { Layout } from './layout.ts'
import type { SinkOptions } from './settings.ts'

const PREFIX = 'columns1:'
/** The default of the brokers' `offset.metadata.max.bytes`. */
const MAX_METADATA_LENGTH = 4096
const MAX_INFLATED_BYTES = 1 << 20

export interface SourceKey {
  readonly names: readonly string[]
  /** All that a converter can write into the key, and so decides its partition. */
  readonly form: string
}

interface Shape {
  /** Those of all records so far, each with its latest type or a wider one. */
  readonly columns: readonly DataField[]
  readonly key?: SourceKey | undefined
}

/** What must happen to a table between the records before a change and that change. */
export interface Migration {
  readonly change: Change
  readonly changes: readonly SchemaChange[]
  readonly keys: readonly [from: SourceKey, to: SourceKey] | undefined
  /** A document's fields have no fixed types. */
  readonly isDocument: boolean
  /** Makes the change part of the history that is committed. */
  readonly accept: () => void
}

interface Entry {
  /** After the records that were read, and after those that may be written. */
  latest: Shape
  accepted: Shape
  /** The layouts that add nothing to `latest`. */
  known: WeakMap<Layout, Known>
}

interface Known {
  readonly keySchema: Schema | null
  readonly replaces: string
  readonly layout: Layout
}

export class History {
  readonly #options: SinkOptions
  /** By topic, partition and table. */
  readonly #topics = new Map<string, Map<number, Map<string, Entry>>>()

  constructor(options: SinkOptions) {
    this.#options = options
  }

  open(offsets: readonly SinkOffset[]): void {
    for (const { topic, partition, metadata = '' } of offsets)
      for (const [table, shape] of decode(metadata))
        this.#tables(topic, partition).set(table, toEntry(shape))
  }

  close(partitions: readonly TopicPartition[]): void {
    for (const { topic, partition } of partitions) this.#topics.get(topic)?.delete(partition)
  }

  /** The metadata for the offset of a partition. Undefined if it would be too long. */
  metadataOf({ topic, partition }: TopicPartition): string | undefined {
    const tables = Array.from(this.#tables(topic, partition), ([name, one]) => [name, one.accepted])
    if (tables.length === 0) return ''
    const metadata = PREFIX + deflateRawSync(JSON.stringify(tables)).toString('base64')
    return metadata.length > MAX_METADATA_LENGTH ? undefined : metadata
  }

  /** Throws a ConnectError if a record without a key follows those of a table with one. */
  checkKeyless(record: SinkRecord, table: string): void {
    const from = this.#nearest(record, table)?.key?.names ?? []
    if (from.length === 0) return
    throw new ConnectError(
      `${describeChange(table, { kind: 'rekeyed', from, to: [] })}. Give the source table a key, ` +
        `or choose another primary.key.mode. ${renewalAdvice(table, record.originalTopic)}`,
    )
  }

  /**
   * Takes each change in order, and returns it with the columns that it empties. If it differs from
   * those before it, `onMigration` is called first.
   */
  observe(change: Change, onMigration: (migration: Migration) => void): Change {
    const { record, layout, table } = change
    const replaces = layout.isCaptured ? '*' : replacedFields(record)
    if (replaces === undefined) return change
    const tables = this.#tables(record.originalTopic, record.originalPartition)
    let entry = tables.get(table)
    if (entry === undefined) tables.set(table, (entry = toEntry(this.#firstShape(change))))
    let known = entry.known.get(layout)
    if (known?.keySchema !== record.keySchema || known.replaces !== replaces) {
      const migration = this.#advance(entry, change)
      if (migration !== undefined) onMigration(migration)
      const absent = this.#absent(entry.latest, change, replaces)
      known = { keySchema: record.keySchema, replaces, layout: withAbsent(layout, absent) }
      entry.known.set(layout, known)
    }
    return known.layout === layout ? change : { ...change, layout: known.layout }
  }

  #tables(topic: string, partition: number): Map<string, Entry> {
    let partitions = this.#topics.get(topic)
    if (partitions === undefined) this.#topics.set(topic, (partitions = new Map()))
    let tables = partitions.get(partition)
    if (tables === undefined) partitions.set(partition, (tables = new Map()))
    return tables
  }

  /** The shape of the table in the record's partition, or else in another one. */
  #nearest({ originalTopic, originalPartition }: SinkRecord, table: string): Shape | undefined {
    const own = this.#tables(originalTopic, originalPartition)
    const all = [own, ...this.#topics.get(originalTopic)!.values()]
    return all.find((tables) => tables.has(table))?.get(table)?.latest
  }

  /** A partition whose first record comes after a change learns of it from the others. */
  #firstShape(change: Change): Shape {
    const [own, other] = [shapeOf(change), this.#nearest(change.record, change.table)]
    const columns = own.columns.map(
      (column) => other?.columns.find(({ name }) => name === column.name) ?? column,
    )
    return { columns, key: other?.key ?? own.key }
  }

  #advance(entry: Entry, change: Change): Migration | undefined {
    const [before, own] = [entry.latest, shapeOf(change)]
    const isDocument = !change.layout.isCaptured
    const changes = compareShapes({ columns: before.columns }, { columns: own.columns }).filter(
      ({ kind }) => kind !== 'absent' && !(isDocument && kind === 'retyped'),
    )
    const keys =
      before.key && own.key && before.key.form !== own.key.form
        ? ([before.key, own.key] as const)
        : undefined
    if (changes.length === 0 && keys === undefined) return undefined
    const columns = new Map(before.columns.map((column) => [column.name, column]))
    for (const column of own.columns)
      if (changes.some((one) => 'column' in one && one.column === column.name))
        columns.set(column.name, column)
    const shape = { columns: [...columns.values()], key: own.key ?? before.key }
    entry.latest = shape
    entry.known = new WeakMap()
    return { change, changes, keys, isDocument, accept: () => void (entry.accepted = shape) }
  }

  #absent({ columns }: Shape, { layout, record }: Change, replaces: string): string[] {
    if (record.value === null || this.#options.keepsAbsent) return []
    const fold = (name: string): string => (this.#options.exactNames ? name : name.toLowerCase())
    const isWritten = columnFilter(this.#options, record.topic, fold)
    const names = columns.map(({ name }) => name)
    // A field with a column of its own was not flattened, so `a` does not replace `a_id` then.
    const replaced = Array.from(new URLSearchParams(replaces), ([field, prefix]) =>
      names.includes(fold(field))
        ? [fold(field)]
        : names.filter((name) => name.startsWith(fold(prefix))),
    ).flat()
    const present = new Set(layout.fields.map(({ name }) => name))
    return (replaces === '*' ? names : [...new Set(replaced)])
      .filter((name) => !present.has(name) && isWritten(name))
      .sort()
  }
}

const toEntry = (shape: Shape): Entry => ({ latest: shape, accepted: shape, known: new WeakMap() })

function replacedFields({ headers, value }: SinkRecord): string | undefined {
  const header = value === null ? undefined : headers.find(({ key }) => key === REPLACES_HEADER)
  return header && String(header.value ?? '')
}

function shapeOf({ layout, record: { keySchema } }: Change): Shape {
  const columns = layout.fields.map(({ name, schema }) => ({ name, schema: meaningOf(schema) }))
  if (!layout.isCaptured) return { columns }
  return { columns, key: keySchema === null ? { names: [], form: '' } : keyOf(keySchema) }
}

/** Only what the comparison of types needs. */
function meaningOf(schema: DataType): DataType {
  const { optional } = schema
  if (schema.type === 'array') return { type: 'array', optional, items: meaningOf(schema.items) }
  const logical = logicalTypeOf(schema)
  // Maps and shapes are written as a whole.
  const isNested = schema.type === 'map' || 'fields' in schema
  return { type: isNested ? 'any' : schema.type, optional, logical }
}

const keyOf = perSchema((schema: Schema): SourceKey => {
  const fields = schema.type === 'struct' ? schema.fields : [{ name: '', schema }]
  const parts = fields.map(({ name, schema: field }) =>
    [
      name,
      describeType(field),
      field.optional && 'optional',
      field.defaultValue !== undefined && `default ${String(field.defaultValue)}`,
      field.parameters && Object.values(field.parameters).sort().join(' '),
    ]
      .filter(Boolean)
      .join(' '),
  )
  return { names: fields.map(({ name }) => name), form: parts.join(', ') }
})

/** Other programs can leave other metadata. */
function decode(metadata: string): [table: string, Shape][] {
  if (!metadata.startsWith(PREFIX)) return []
  const bytes = Buffer.from(metadata.slice(PREFIX.length), 'base64')
  return JSON.parse(inflateRawSync(bytes, { maxOutputLength: MAX_INFLATED_BYTES }).toString())
}
