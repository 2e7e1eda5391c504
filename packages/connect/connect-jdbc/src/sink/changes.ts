import { DataError, fieldOf, isCaptureMetadata, perSchema, Struct } from '@samsa/connect'
import type { Schema, SinkRecord, SinkTaskContext, StructSchema, Value } from '@samsa/connect'
import { placeholderTest } from '@samsa/values/types'
import { LRUCache } from 'lru-cache'
import type { Cell, Row } from '../databases/database.ts'
import { cellOf } from './field-types.ts'
import type { History } from './history.ts'
import { buildLayout } from './layout.ts'
import type { Layout } from './layout.ts'
import type { SinkOptions } from './settings.ts'

const MAX_TOPICS = 10_000
const MAX_LAYOUTS = 16
const OLD_KEY_HEADER = '__debezium.oldkey'
const NO_DELETES = 'They delete rows, which needs delete.enabled=true'
const NO_TRUNCATES = 'They empty tables, which needs truncate.enabled=true'

/** What one record does to one row. */
export interface Change {
  readonly kind: 'write' | 'delete'
  readonly record: SinkRecord
  readonly table: string
  readonly layout: Layout
  /** A delete has only the cells of the key. */
  readonly row: Row
  /** The positions of cells whose value the event does not have. They are null in `row`. */
  readonly unchanged: readonly number[] | undefined
}

interface Truncation {
  readonly kind: 'truncate'
  readonly record: SinkRecord
  readonly table: string
}

export type Step = Change | Truncation

interface Topic {
  readonly table: string
  readonly isRouted: boolean
  hasEvents?: boolean
  layouts: {
    readonly keys: Schema | string | null
    readonly rowSchema: StructSchema | undefined
    readonly layout: Layout
  }[]
}

const roleOf = perSchema((schema: StructSchema) => {
  if (isCaptureMetadata(schema)) return 'metadata'
  return fieldOf(schema, 'op') &&
    ['before', 'after'].every((name) => fieldOf(schema, name)?.schema.type === 'struct')
    ? 'event'
    : 'row'
})

/** Interprets plain records, tombstones and Debezium's change events. */
export class ChangeReader {
  readonly #options: SinkOptions
  readonly #skip: SinkTaskContext['skip']
  readonly #history: History
  readonly #isPlaceholder: (value: Value) => boolean
  readonly #topics = new LRUCache<string, Topic>({ max: MAX_TOPICS })

  constructor(options: SinkOptions, skip: SinkTaskContext['skip'], history: History) {
    this.#history = history
    this.#skip = skip
    this.#options = options
    this.#isPlaceholder = placeholderTest(options.placeholder)
  }

  /** Returns undefined for a record that changes nothing. Throws DataError. */
  read(record: SinkRecord): Step | undefined {
    const { deletes, truncates, keyMode } = this.#options
    const { value } = record
    const topic = this.#topic(record.topic)
    if (value === null) {
      if (!deletes) return this.#skipped(record, NO_DELETES)
      if (keyMode !== 'record_value' && !topic.isRouted)
        return this.#change('delete', record, topic, topic.table, null)
      // Where a tombstone cannot name its row, the delete event before it has.
      if (topic.hasEvents === true) return undefined
      return this.#skipped(
        record,
        'They are tombstones, which have no value to name their row or table: use primary.key.mode=record_key and ${topic}',
      )
    }
    if (!(value instanceof Struct))
      throw new DataError(
        'The value must be a struct with a schema: use schemas.enable=true, schema.content, or a converter with a registry',
      )
    const role = roleOf(value.schema)
    if (role === 'metadata') return this.#skipped(record, 'They are heartbeats or other metadata')
    const table = topic.isRouted ? routed(topic.table, value) : topic.table
    if (role === 'row') return this.#change('write', record, topic, table, value)
    const operation = value.get('op')
    topic.hasEvents = true
    if (operation === 't')
      return truncates ? { kind: 'truncate', record, table } : this.#skipped(record, NO_TRUNCATES)
    if (operation === 'd')
      return deletes
        ? this.#change('delete', record, topic, table, value.get('before') as Struct | null)
        : this.#skipped(record, NO_DELETES)
    const after = value.get('after')
    if (!(after instanceof Struct))
      throw new DataError('The change event has no row in its field after')
    // A new row only lacks values if it comes from an update of the key.
    const isUpdate = operation === 'u' || record.headers.some(({ key }) => key === OLD_KEY_HEADER)
    return this.#change('write', record, topic, table, after, isUpdate)
  }

  #skipped(record: SinkRecord, reason: string): undefined {
    this.#skip(record, reason)
    return undefined
  }

  #topic(name: string): Topic {
    let topic = this.#topics.get(name)
    if (topic === undefined) {
      const table = this.#options.tableOf(name)
      this.#topics.set(
        name,
        (topic = { table, isRouted: table.includes('${source.'), layouts: [] }),
      )
    }
    return topic
  }

  #layout(topic: Topic, record: SinkRecord, rowSchema: StructSchema | undefined): Layout {
    const { keyMode } = this.#options
    const keys =
      keyMode === 'record_header'
        ? record.headers.map(({ key, schema }) => `${key} ${schema?.name}`).join()
        : keyMode === 'record_key'
          ? record.keySchema
          : null
    for (const known of topic.layouts)
      if (known.keys === keys && known.rowSchema === rowSchema) return known.layout
    const layout = buildLayout(this.#options, record, rowSchema)
    topic.layouts = [{ keys, rowSchema, layout }, ...topic.layouts].slice(0, MAX_LAYOUTS)
    return layout
  }

  #change(
    kind: Change['kind'],
    record: SinkRecord,
    topic: Topic,
    table: string,
    struct: Struct | null,
    mayLackValues = true,
  ): Change {
    const findsPlaceholders = mayLackValues && this.#options.operation !== 'insert'
    if (record.keySchema === null && this.#options.keyMode === 'record_key')
      this.#history.checkKeyless(record, table)
    const layout = this.#layout(topic, record, struct?.schema)
    const { fields, keyCount } = layout
    // An array that grows reserves room for 17 items.
    const row = (kind === 'delete' ? fields.slice(0, keyCount) : fields).map((): Cell => null)
    let unchanged: number[] | undefined
    for (let index = 0; index < row.length; index++) {
      const { name, read, type } = fields[index]!
      const value = read(record, struct)
      if (index < keyCount && value === null)
        throw new DataError(`The field ${name} of the primary key is null`)
      const isUnknown = findsPlaceholders && index >= keyCount && this.#isPlaceholder(value)
      if (isUnknown) (unchanged ??= []).push(index)
      else row[index] = cellOf(type, value)
    }
    return { kind, record, table, layout, row, unchanged }
  }
}

function routed(format: string, event: Struct): string {
  const source = fieldOf(event.schema, 'source') && event.get('source')
  if (!(source instanceof Struct))
    throw new DataError(`The table name ${format} needs a change event with a source`)
  // A dot in the data must not lead into another schema.
  return format.replace(/\$\{source\.(\w+)\}/g, (_all, name: string) =>
    String(source.get(name)).replaceAll('.', '_'),
  )
}
