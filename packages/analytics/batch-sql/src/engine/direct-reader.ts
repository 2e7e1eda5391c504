// The fast path of a scan (ADR 0069): from the bytes of a record to the cells that a query needs.
// It never rejects a value or widens a column. It declines the record, which is then decoded whole.
import { RECORD_LIMITS, SCHEMA_ID_HEADERS } from '@samsa/protocol/reading'
import type { RecordCursor } from '@samsa/protocol'
import { MAX_JSON_DIGITS, MAX_PROCESSED_ELEMENTS } from '@samsa/values'
import { cellConverter } from '../values/cells.ts'
import type { ColumnType } from '../values/column-type.ts'
import { JsonFields, shortNumber } from '../values/json-fields.ts'
import { parseJson } from '../values/json.ts'
import type { PartDecoder } from './part-decoder.ts'
import type { EncodedBatch } from './record-cursor.ts'
import type { TopicColumn } from './topic-columns.ts'
import { FixedCells, StringCells } from './vectors.ts'
import type { Cells } from './vectors.ts'

/** Sets a cell from the current record, or returns false. */
type ReadColumn = (row: number, batch: EncodedBatch) => boolean
/** Sets a cell from a JSON value in `bytes[start, end)`, or returns false. */
type ReadJson = (
  row: number,
  bytes: Buffer,
  start: number,
  end: number,
  hasEscape: boolean,
) => boolean

const KEY_ID_HEADER = Buffer.from(SCHEMA_ID_HEADERS.key)
const VALUE_ID_HEADER = Buffer.from(SCHEMA_ID_HEADERS.value)
const [QUOTE, LETTER_F, LETTER_N, LETTER_T] = Buffer.from('"fnt')
/** A value of this size cannot exceed a limit of the decoders. */
const MAX_VALUE_BYTES = Math.min(MAX_JSON_DIGITS, MAX_PROCESSED_ELEMENTS)
const NO_FIELDS = {}
const NO_HEADERS: readonly unknown[] = []

export class DirectReader {
  readonly #values: PartDecoder
  readonly #json: JsonFields
  readonly #fields: { readonly cells: Cells; readonly read: ReadJson }[] = []
  readonly #others: ReadColumn[] = []
  /** `_value` needs the whole value anyway. */
  readonly #isUseful: boolean

  /** `cells` has those of each column. */
  constructor(columns: readonly TopicColumn[], cells: readonly Cells[], values: PartDecoder) {
    this.#values = values
    this.#json = new JsonFields(columns.flatMap(({ field }) => field ?? []))
    this.#isUseful = columns.every(({ name }) => name !== '_value')
    for (const [index, column] of columns.entries()) {
      const target = cells[index]!
      if (column.field === undefined) this.#others.push(metadataReader(column, target))
      else this.#fields.push({ cells: target, read: jsonReader(column.type, target) })
    }
  }

  /** Sets a row from the batch's current record. After false, some of its cells may be set. */
  read(batch: EncodedBatch, row: number): boolean {
    if (!this.#isUseful || isOverLimit(batch.cursor)) return false
    if (this.#fields.length > 0 && !this.#readFields(batch.cursor, row)) return false
    const others = this.#others
    for (let index = 0; index < others.length; index++)
      if (!others[index]!(row, batch)) return false
    return true
  }

  #readFields(cursor: RecordCursor, row: number): boolean {
    const fields = this.#fields
    const { buffer, valueAt, valueLength } = cursor
    if (valueLength < 0) {
      for (const { cells } of fields) cells.set(row, null)
      return true
    }
    if (valueLength > MAX_VALUE_BYTES || hasHeader(cursor, VALUE_ID_HEADER)) return false
    const jsonAt = valueAt + this.#values.jsonPrefixBytes(buffer, valueAt, valueLength)
    if (!this.#json.find(buffer, jsonAt, valueAt + valueLength)) return false
    const { starts, ends, escapes } = this.#json
    for (let index = 0; index < fields.length; index++) {
      const { cells, read } = fields[index]!
      const start = starts[index]!
      if (start < 0 || buffer[start] === LETTER_N) cells.set(row, null)
      else if (!read(row, buffer, start, ends[index]!, escapes[index] === 1)) return false
    }
    return true
  }
}

const isOverLimit = ({ headerCount, headersAt, end }: RecordCursor): boolean =>
  headerCount > RECORD_LIMITS.headers || end - headersAt > RECORD_LIMITS.headerBytes

const hasHeader = (cursor: RecordCursor, key: Buffer): boolean =>
  cursor.headerCount > 0 && cursor.header(key) !== null

const isText = (type: ColumnType): boolean => type === 'string' || type === 'unknown'

/** Returns false for a value that did not fit. */
function setIfFits(cells: Cells, row: number, cell: unknown): boolean {
  if (cell !== undefined) cells.set(row, cell)
  return cell !== undefined
}

/** The usual values of a type are copied. For the others, only this field is parsed. */
function jsonReader(type: ColumnType, cells: Cells): ReadJson {
  const convert = cellConverter(type)
  const parse = (row: number, bytes: Buffer, start: number, end: number): boolean =>
    setIfFits(cells, row, convert(parseJson(bytes.toString('utf8', start, end))))
  if (cells instanceof StringCells && isText(type))
    return (row, bytes, start, end, hasEscape) => {
      if (bytes[start] !== QUOTE || hasEscape) return parse(row, bytes, start, end)
      cells.setBytes(row, bytes, start + 1, end - 1)
      return true
    }
  if (cells instanceof FixedCells && type === 'long')
    return (row, bytes, start, end) => {
      const value = shortNumber(bytes, start, end)
      if (!Number.isInteger(value)) return parse(row, bytes, start, end)
      cells.setLong(row, value)
      return true
    }
  if (cells instanceof FixedCells && type === 'double')
    return (row, bytes, start, end) => {
      const value = shortNumber(bytes, start, end)
      if (Number.isNaN(value)) return parse(row, bytes, start, end)
      cells.setDouble(row, value)
      return true
    }
  if (type !== 'boolean') return parse
  return (row, bytes, start) => {
    const first = bytes[start]
    return (first === LETTER_T || first === LETTER_F) && setIfFits(cells, row, first === LETTER_T)
  }
}

function metadataReader({ name, type, read }: TopicColumn, cells: Cells): ReadColumn {
  const convert = cellConverter(type)
  const fromRecord: ReadColumn = (row, batch) =>
    setIfFits(cells, row, convert(read(batch.record(), NO_FIELDS)))
  if (name === '_partition') return (row, batch) => setIfFits(cells, row, batch.partition)
  if (name === '_offset' && cells instanceof FixedCells)
    return (row, { offset }) => {
      cells.setLong(row, offset)
      return Number.isSafeInteger(offset)
    }
  if (name === '_timestamp' && cells instanceof FixedCells)
    return (row, { timestamp }) => {
      cells.setLong(row, 1000 * timestamp)
      return timestamp >= 0 && Number.isSafeInteger(1000 * timestamp)
    }
  if (name === '_headers')
    return (row, batch) =>
      batch.cursor.headerCount === 0 ? setIfFits(cells, row, NO_HEADERS) : fromRecord(row, batch)
  return name === '_key' ? keyReader(type, cells) : () => false
}

/** Reads keys that are null or printable ASCII. */
function keyReader(type: ColumnType, cells: Cells): ReadColumn {
  const texts = cells instanceof StringCells && isText(type) ? cells : undefined
  return (row, { cursor }) => {
    const { buffer, keyAt, keyLength } = cursor
    if (keyLength < 0) return setIfFits(cells, row, null)
    if (texts === undefined || hasHeader(cursor, KEY_ID_HEADER)) return false
    const end = keyAt + keyLength
    for (let at = keyAt; at < end; at++) if (buffer[at]! < 0x20 || buffer[at]! > 0x7e) return false
    texts.setBytes(row, buffer, keyAt, end)
    return true
  }
}
