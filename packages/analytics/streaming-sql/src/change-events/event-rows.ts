// The events whose effect depends on the rows that a table has: an update without its large values,
// and a TRUNCATE.
import type { KeyValueStore, ProcessorContext, ValueAndTimestamp } from '@samsa/streams'
import { present } from '@samsa/stdx'
import { placeholderTest, UNAVAILABLE_VALUE } from '@samsa/values/types'
import type { Source } from '../catalog/source.ts'
import type { ReadStep } from '../plan/plan.ts'
import { payloadColumns } from '../plan/source-columns.ts'
import { SqlError } from '../sql-error.ts'
import type { QueryRuntime } from '../topology/runtime.ts'
import type { Key } from '../topology/shape.ts'
import type { InputRecord } from '../topology/sources.ts'
import type { Row, Value } from '../types/value.ts'

const PLACEHOLDER = Buffer.from(UNAVAILABLE_VALUE)
const isStoredPlaceholder = placeholderTest()
/** A STRING column can also read bytes and arrays from JSON. */
const AS_TEXT = [
  PLACEHOLDER.toString(),
  PLACEHOLDER.toString('base64'),
  PLACEHOLDER.join(', '),
].flatMap((text) => [text, `[${text}]`])

export const hasChangeEvents = (source: Source): boolean => source.valueFormat.name === 'DEBEZIUM'

/** Whether it stands for a large (TOAST) value that an update of PostgreSQL has not changed. */
export function isPlaceholder(value: Value): boolean {
  return typeof value === 'string' ? AS_TEXT.includes(value) : isStoredPlaceholder(value)
}

/** Replaces the placeholders of a row by its earlier values. Without an earlier row they stay. */
export function withUnchanged(source: Source, row: Row, findEarlier: () => Row | undefined): Row {
  const earlier = hasChangeEvents(source) && row.some(isPlaceholder) ? findEarlier() : undefined
  if (earlier === undefined) return row
  return row.map((value, index) => (isPlaceholder(value) ? (earlier[index] ?? null) : value))
}

export function unavailableValue({ name }: Source, column: string): SqlError {
  return new SqlError(
    `An update of ${name} lacks the large value of ${column}, and no earlier event has it.`,
    { suggestion: 'Set unavailable.value.reselect=always in the connector, and take a snapshot.' },
  )
}

/** It ends a query, because all later results would be wrong. */
export class TruncationError extends SqlError {
  constructor({ name, topic }: Source) {
    super(
      `The table of ${name} was truncated, but '${topic}' has several partitions, so it is unknown which rows came before that.`,
      {
        suggestion:
          'Capture it again into a topic with one partition, or empty it with DELETE in future.',
      },
    )
  }
}

/**
 * Turns events into the changes of a table, with the store that those changes then go to. A record
 * without a key is a TRUNCATE. The tombstone after a delete is left out.
 */
export function eventProcessor(step: ReadStep, runtime: QueryRuntime) {
  const { source, extras } = step
  const columns = payloadColumns(source)
  const orNull = (value: Value, index: number): Value => {
    const column = isPlaceholder(value) ? columns[index - extras.length] : undefined
    if (column === undefined) return value
    runtime.report({ kind: 'expression', error: unavailableValue(source, column.name) })
    return null
  }
  return (context: ProcessorContext<Key | null, Row | null>) => {
    const store = present(step.store, 'A table of change events has a store')
    const rows = context.getStateStore<KeyValueStore<Key, ValueAndTimestamp<Row>>>(store)
    return {
      process(record: InputRecord): void {
        const { key, value } = record
        if (key === null)
          for (const row of rows.all()) context.forward({ ...record, key: row.key, value: null })
        else if (value !== null) {
          const row = withUnchanged(source, value, () => rows.get(key)?.value)
          context.forward({ ...record, value: row.map(orNull) })
        } else if (!step.isFromBeginning || rows.get(key) !== null) context.forward(record)
      },
    }
  }
}
