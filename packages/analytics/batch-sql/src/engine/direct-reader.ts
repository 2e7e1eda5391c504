// The fast path of a scan (ADR 0069): from the bytes of a record to the cells that a query needs.
// It never rejects a value or widens a column. It declines the record, which is then decoded whole.
import { RECORD_LIMITS, SCHEMA_ID_HEADERS } from '@samsa/protocol/reading'
import type { RecordCursor } from '@samsa/protocol'
import { exceedsDouble, MAX_JSON_DIGITS, MAX_PROCESSED_ELEMENTS, parseJson } from '@samsa/values'
import { JsonScanner, MemberNames, OPEN_BRACE } from '@samsa/values/json'
import type { JsonDialect } from '@samsa/values/json'
import { cellConverter } from '../values/cells.ts'
import type { ColumnType } from '../values/column-type.ts'
import type { PartDecoder } from './part-decoder.ts'
import type { EncodedBatch } from './record-cursor.ts'
import type { TopicColumn } from './topic-columns.ts'
import { FixedCells, StringCells } from './vectors.ts'
import type { Cells } from './vectors.ts'

/** Sets a cell from the current record, or returns false. */
type ReadColumn = (row: number, batch: EncodedBatch) => boolean
/** Sets a cell from the next value, which is not null, or returns false. */
type ReadJson = (row: number, json: JsonScanner) => boolean

interface Field {
  readonly cells: Cells
  readonly read: ReadJson
  /** The number of the last record that has set its cell. */
  setBy: number
}

const KEY_ID_HEADER = Buffer.from(SCHEMA_ID_HEADERS.key)
const VALUE_ID_HEADER = Buffer.from(SCHEMA_ID_HEADERS.value)
const QUOTE = 0x22
const LETTER_N = 0x6e
/** The decoders decide about deeper values. */
const DIALECT: JsonDialect = { maxDepth: 32 }
/** A value of this size cannot exceed a limit of the decoders. */
const MAX_VALUE_BYTES = Math.min(MAX_JSON_DIGITS, MAX_PROCESSED_ELEMENTS)
const NO_FIELDS = {}
const NO_HEADERS: readonly unknown[] = []

export class DirectReader {
  readonly #values: PartDecoder
  readonly #json = JsonScanner.of('', DIALECT)
  /** False for the member by which the record may be Connect's JSON with a schema. */
  readonly #names: MemberNames<Field | null | false>
  readonly #fields: readonly Field[]
  readonly #others: ReadColumn[] = []
  /** `_value` needs the whole value anyway. */
  readonly #isUseful: boolean
  #records = 0

  /** `cells` has those of each column. */
  constructor(columns: readonly TopicColumn[], cells: readonly Cells[], values: PartDecoder) {
    this.#values = values
    const fields = new Map<string, Field>()
    this.#isUseful = columns.every(({ name }) => name !== '_value')
    for (const [index, column] of columns.entries()) {
      const target = cells[index]!
      if (column.field === undefined) this.#others.push(metadataReader(column, target))
      else
        fields.set(column.field, {
          cells: target,
          read: jsonReader(column, target, values),
          setBy: 0,
        })
    }
    this.#fields = [...fields.values()]
    this.#names = new MemberNames((name) => name !== 'schema' && (fields.get(name) ?? null))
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
    const json = this.#json
    json.reset(buffer, jsonAt, valueAt + valueLength)
    try {
      return json.peek() === OPEN_BRACE && this.#readMembers(json, row)
    } catch (error) {
      if (error instanceof SyntaxError) return false
      throw error
    }
  }

  #readMembers(json: JsonScanner, row: number): boolean {
    const names = this.#names
    const record = ++this.#records
    let missing = this.#fields.length
    for (let field = names.first(json); field !== undefined; field = names.next(json)) {
      if (field === false || field?.setBy === record) return false
      if (field === null || json.peek() === LETTER_N) {
        json.skip()
        continue
      }
      if (!field.read(row, json)) return false
      field.setBy = record
      missing--
    }
    json.finish()
    if (missing > 0)
      for (const { cells, setBy } of this.#fields) if (setBy !== record) cells.set(row, null)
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
function jsonReader(
  { name, type, field, isInferred }: TopicColumn,
  cells: Cells,
  values: PartDecoder,
): ReadJson {
  const convert = cellConverter(type, { isInferred, onRounded: () => values.warnOfField(name) })
  function parse(row: number, json: JsonScanner): boolean {
    const start = json.at
    json.skip()
    const text = json.bytes.toString('utf8', start, json.at)
    const value = parseJson(text)
    if (typeof value === 'object' || (type === 'double' && exceedsDouble(text)))
      values.warnOfRounding(text, field)
    return setIfFits(cells, row, convert(value))
  }
  if (cells instanceof StringCells && isText(type))
    return (row, json) => {
      const { bytes, at: start } = json
      if (bytes[start] !== QUOTE) return parse(row, json)
      json.skipString()
      if (json.hasEscape)
        return setIfFits(cells, row, convert(JSON.parse(bytes.toString('utf8', start, json.at))))
      cells.setBytes(row, bytes, start + 1, json.at - 1)
      return true
    }
  if (cells instanceof FixedCells && (type === 'long' || type === 'double'))
    return (row, json) => {
      const value = json.shortNumber(type === 'double')
      if (Number.isNaN(value)) return parse(row, json)
      if (type === 'double') cells.setDouble(row, value)
      else cells.setLong(row, value)
      return true
    }
  if (type !== 'boolean') return parse
  return (row, json) => json.kind() === 'BOOLEAN' && setIfFits(cells, row, json.literal())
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
