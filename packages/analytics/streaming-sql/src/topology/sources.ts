import type { Headers, Serde, StreamRecord, TimestampExtractor } from '@samsa/streams'
import { parseTimestamp } from '@samsa/values/date-patterns'
import type { Source, TimestampColumn } from '../catalog/source.ts'
import { TRUNCATION } from '../change-events/event-serde.ts'
import type { RecordPart } from '../formats/format.ts'
import { withRounding } from '../formats/rounding.ts'
import { rowSerde } from '../formats/row-serde.ts'
import type { ReadStep } from '../plan/plan.ts'
import { extraColumns, payloadColumns } from '../plan/source-columns.ts'
import type { Field } from '../types/sql-type.ts'
import type { Row, Value } from '../types/value.ts'
import type { QueryRuntime } from './runtime.ts'
import { isWindowed, keyRow, withWindow } from './shape.ts'
import type { Key } from './shape.ts'

export type InputRecord = StreamRecord<Key | null, Row | null>

interface Place {
  readonly partition: number
  readonly offset: number
}

/** How the records of a source's topic are read. */
export interface SourceReader {
  readonly key: Serde<Key>
  readonly value: Serde<Row>
  readonly timestampExtractor?: TimestampExtractor<Key | null, Row | null>
}

/** Returns a function that gives the time in a column, in milliseconds. It throws if there is none. */
export function timeReader(
  { column, format }: TimestampColumn,
  columns: readonly Field[],
): ((row: Row) => number) | undefined {
  const index = columns.findIndex(({ name }) => name === column)
  if (index < 0) return undefined
  const parse = format === undefined ? undefined : parseTimestamp(format)
  return (row) => {
    const value = row[index] ?? null
    const timeMs = typeof value === 'string' ? parse?.(value) : value
    if (typeof timeMs === 'number' && timeMs >= 0) return timeMs
    const problem = value === null ? 'is NULL' : 'is not a time since 1970'
    throw new RangeError(`The timestamp column ${column} ${problem}`)
  }
}

/**
 * The serdes throw for a record without a valid time in the source's timestamp column, so it goes
 * where all unreadable records go. `used` names the columns of the value that are needed.
 */
export function sourceReader(
  source: Source,
  runtime: Pick<QueryRuntime, 'registry' | 'wrapSerde'> & Partial<Pick<QueryRuntime, 'report'>>,
  used?: readonly string[],
): SourceReader {
  const { timestamp } = source
  const { registry } = runtime
  const payload = payloadColumns(source)
  const needed = used && new Set([...used, ...(timestamp ? [timestamp.column] : [])])
  const wrap = (part: RecordPart, serde: Serde<Row>): Serde<Row> =>
    runtime.wrapSerde?.(source, part, serde) ?? serde
  const key = wrap('key', rowSerde(source.keyFormat, source.keys, { part: 'key', registry }))
  const exact = rowSerde(source.valueFormat, payload, { part: 'value', registry, used: needed })
  const value = wrap(
    'value',
    rounding(exact, (error) => runtime.report?.({ kind: 'rounded', error })),
  )
  const keyTime = timestamp && timeReader(timestamp, source.keys)
  const valueTime = timestamp && timeReader(timestamp, payload)
  const timestampExtractor = (record: InputRecord): number => {
    if (record.value === TRUNCATION) return record.timestamp
    if (keyTime && record.key !== null) return keyTime(keyRow(record.key))
    return valueTime && record.value !== null ? valueTime(record.value) : record.timestamp
  }
  return {
    key: withWindow(checked(key, keyTime), source.window),
    value: checked(value, valueTime),
    ...(timestamp && { timestampExtractor }),
  }
}

function rounding(serde: Serde<Row>, report: (error: Error) => void): Serde<Row> {
  const deserializeRange = serde.deserializeRange?.bind(serde)
  return {
    ...serde,
    deserialize: withRounding(serde.deserialize.bind(serde), report),
    ...(deserializeRange && { deserializeRange: withRounding(deserializeRange, report) }),
  }
}

function checked(serde: Serde<Row>, check: ((row: Row) => unknown) | undefined): Serde<Row> {
  if (check === undefined) return serde
  const deserialize: Serde<Row>['deserialize'] = (bytes, context) => {
    const row = serde.deserialize(bytes, context)
    if (row !== null && row !== TRUNCATION) check(row)
    return row
  }
  const wrapped = { ...serde, deserialize }
  // It would read past the check.
  delete wrapped.deserializeRange
  return wrapped
}

type Extra = (record: InputRecord, place: () => Place | undefined) => Value

/** Returns a function that puts the extra columns of a read step before those of the value. */
export function rowBuilder({ source, extras }: ReadStep) {
  const parts = extraColumns(source)
    .filter(({ name }) => extras.includes(name))
    .map(({ name }) => extraColumn(source, name))
  return (record: InputRecord, value: Row, place: () => Place | undefined): Row => {
    const row: Value[] = []
    for (const part of parts) row.push(part(record, place))
    for (const column of value) row.push(column)
    return row
  }
}

function extraColumn(source: Source, name: string): Extra {
  const index = source.keys.findIndex((key) => key.name === name)
  if (index >= 0) return ({ key }) => (key === null ? null : (keyRow(key)[index] ?? null))
  const selection = source.values.find((column) => column.name === name)?.headers
  if (selection !== undefined) return ({ headers }) => readHeaders(headers, selection)
  switch (name) {
    case 'ROWPARTITION':
      return (_record, place) => place()?.partition ?? null
    case 'ROWOFFSET':
      return (_record, place) => place()?.offset ?? null
    case 'WINDOWSTART':
      return ({ key }) => (key !== null && isWindowed(key) ? key.start : null)
    case 'WINDOWEND':
      return ({ key }) => (key !== null && isWindowed(key) ? key.end : null)
    default:
      return ({ timestamp }) => timestamp
  }
}

/** Returns the value of a HEADERS or a HEADER column. */
export function readHeaders(headers: Headers, selection: 'all' | { readonly key: string }): Value {
  if (selection === 'all') return headers.map(({ key, value }) => [key, value])
  return headers.findLast(({ key }) => key === selection.key)?.value ?? null
}
