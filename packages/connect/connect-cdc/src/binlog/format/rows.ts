// Table maps, and the row events that follow them.
import { idOf } from '../../table.ts'
import type { Row, Table, TableName } from '../../table.ts'
import type { TableDefinition } from '../ddl/table-editor.ts'
import { cellReader, hasBit } from './cells.ts'
import type { CellReader } from './cells.ts'
import { EventType, FieldType } from './codes.ts'
import { Cursor } from './cursor.ts'
import { inflated } from './events.ts'
import type { BinlogEvent } from './events.ts'

const WAY_OUT = 'in all sessions too, and then reset the offsets for a new snapshot'

/** Each variant has three consecutive types. */
const variants = [
  { first: 23, hasExtraData: false, isCompressed: false },
  { first: 30, hasExtraData: true, isCompressed: false },
  { first: 166, hasExtraData: false, isCompressed: true },
  { first: 169, hasExtraData: true, isCompressed: true },
]

const rowEvents = new Map(
  variants.flatMap((variant) =>
    ['insert', 'update', 'delete'].map((operation, index) => [
      variant.first + index,
      { ...variant, operation },
    ]),
  ),
)

export const isRowEvent = (type: number): boolean =>
  rowEvents.has(type) || type === EventType.partialUpdate

/** Whether it is a row event, or describes those after it. */
export const isAboutRows = (type: number): boolean =>
  type === EventType.tableMap ||
  isRowEvent(type) ||
  type === EventType.annotateRows ||
  type === EventType.rowsQuery

/** The first field of a table map and of a row event. */
export function readTableId(body: Cursor): number {
  const id = body.uint(6)
  body.skip(2)
  return id
}

export function readTableName(body: Cursor): TableName {
  const read = (): string => body.text(body.uint(1) + 1).slice(0, -1)
  return { namespace: read(), name: read() }
}

/** Reads the rest of a table map. Throws a RangeError if it contradicts the definition. */
export function readColumns(body: Cursor, definition: TableDefinition): CellReader[] {
  const { columns, indexes } = definition
  const types = [...body.slice(body.packed())]
  const metadata = new Cursor(body.slice(body.packed()))
  // MariaDB adds a hidden column with a hash for each unique index on long values.
  const hidden = types.slice(columns.length)
  const mayBeHashes =
    hidden.length <= indexes.filter(({ name }) => name !== 'PRIMARY').length &&
    hidden.every((type) => type === FieldType.longLong)
  if (types.length < columns.length || !mayBeHashes)
    throw new RangeError(
      `${idOf(definition)} has ${types.length} columns in the binlog and ${columns.length} in the schema history`,
    )
  return types.map((type, index) =>
    columns[index] ? cellReader(type, metadata, columns[index]) : (input) => `${input.uint64()}`,
  )
}

function readRow(input: Cursor, readers: readonly CellReader[]): Row {
  const nulls = input.skip((readers.length + 7) >> 3)
  return readers.map((read, index) => (hasBit(input.bytes, nulls, index) ? null : read(input)))
}

/**
 * Reads a row event after its table id. `bytes` is the size of the rows without compression. Throws
 * a RangeError if it lacks values.
 */
export function readRows(
  { type, body, isUndone }: BinlogEvent,
  readers: readonly CellReader[],
  table: Table,
): { rows: { before: Row | undefined; after: Row | undefined }[]; bytes: number } {
  const kind = rowEvents.get(type)
  if (!kind)
    throw new RangeError(
      `an update of ${idOf(table)} has only a part of a JSON value. ` +
        `Make binlog_row_value_options empty, ${WAY_OUT}`,
    )
  const { operation, hasExtraData, isCompressed } = kind
  if (hasExtraData) body.skip(body.uint(2) - 2)
  const bitmapBytes = (body.packed() + 7) >> 3
  for (let image = 0; image < (operation === 'update' ? 2 : 1); image++) {
    const present = body.skip(bitmapBytes)
    if (readers.every((_, index) => hasBit(body.bytes, present, index))) continue
    const absent = table.columns.filter((_, index) => !hasBit(body.bytes, present, index))
    throw new RangeError(
      `a row of ${idOf(table)} lacks the columns ${absent.map(({ name }) => name).join(', ')}. ` +
        `Set binlog_row_image=FULL, ${WAY_OUT}`,
    )
  }
  const input = isCompressed ? new Cursor(inflated(body)) : body
  const rows = []
  while (input.remaining > 0) {
    const before = operation === 'insert' ? undefined : readRow(input, readers)
    rows.push({ before, after: operation === 'delete' ? undefined : readRow(input, readers) })
  }
  return {
    rows: isUndone ? rows.reverse().map((row) => ({ before: row.after, after: row.before })) : rows,
    bytes: input.bytes.length,
  }
}
