import { counted, isPlainObject } from '@samsa/stdx'
import { DecodeLimitError, printJson } from '@samsa/values'
import { InvalidValueError } from '@samsa/values/errors'
import type { Condition, QueryOptions, Range } from '../calls.ts'
import { QueryError } from '../query-error.ts'
import { cellConverter } from '../values/cells.ts'
import { merged } from '../values/column-type.ts'
import { inferredType } from '../values/json.ts'
import { computeBounds } from './bounds.ts'
import type { Bounds } from './bounds.ts'
import { ChunkBuilder, Widened } from './chunk-builder.ts'
import type { Converted } from './chunk-builder.ts'
import { quotedName, quotedText } from './database.ts'
import { toDuckType } from './duck-types.ts'
import { host, warn } from './host.ts'
import { selectStandIn } from './plan.ts'
import { readBatches } from './record-cursor.ts'
import type { Batch, TopicRecord } from './record-cursor.ts'
import { SCAN_FUNCTION } from './scan-function.ts'
import type { Chunk, Scannable } from './scan-function.ts'
import { TopicColumns } from './topic-columns.ts'
import type { TopicColumn } from './topic-columns.ts'

const NO_FIELDS = {}

export class TopicTable implements Scannable {
  readonly topic: string
  /** The records that scans read, before the query's conditions. */
  window: readonly Range[]
  /** False once rows of the running statement have been printed. */
  mayWiden = true
  readonly #textColumns = new Set<string>()
  /** The columns that were null in the sample and got a type later, until a scan confirms it. */
  readonly #lateColumns = new Set<string>()
  readonly #options: QueryOptions
  readonly #columns: TopicColumns
  #ranges: readonly Range[] = []
  #bounds = new Map<number, Bounds>()
  #records = 0
  #invalid = 0
  #isReadingAhead = false

  constructor(topic: string, options: QueryOptions, hasValue: boolean) {
    this.topic = topic
    this.#options = options
    let extent = host('extent', topic)
    this.window =
      options.fromLatest === true ? extent.map((range) => ({ ...range, from: range.to })) : extent
    const describe = (): TopicColumns => new TopicColumns(topic, extent, options, hasValue)
    this.#columns = describe()
    if (!this.#columns.isBlank || options.followIntervalMs === undefined) return
    warn(`The topic ${topic} has no values yet. The query starts with the first one.`)
    while (this.#columns.isBlank) {
      host('wait', options.followIntervalMs)
      const before = JSON.stringify(extent)
      extent = host('extent', topic)
      if (JSON.stringify(extent) !== before) this.#columns = describe()
    }
  }

  get recordsRead(): number {
    return this.#records + this.#columns.sampled
  }

  /** A query for the columns with these names; by default all. */
  select(names = this.#columns.all.map(({ name }) => name)): string {
    return `select ${names.map(quotedName).join(', ')} from ${SCAN_FUNCTION}(${quotedText(this.topic)})`
  }

  selectStandIn(): string {
    const columns = this.#columns.all.map(({ name, type }) => ({ name, type: toDuckType(type) }))
    return selectStandIn(this.topic, columns)
  }

  /** Moves the window to the records that have arrived after it. Returns whether there are any. */
  advance(): boolean {
    const ends = new Map(this.window.map(({ partition, to }) => [partition, to]))
    this.window = host('extent', this.topic).map((range) => {
      const end = ends.get(range.partition) ?? range.from
      if (range.to < end)
        throw new QueryError(
          `${this.topic}-${range.partition} now ends before offset ${end}. Was the topic created again?`,
        )
      return { ...range, from: end }
    })
    return this.window.some(({ from, to }) => from < to)
  }

  /**
   * Limits the next scans to the records of the window that can meet `condition`. With
   * `keepsLater`, there is no limit on late timestamps. Returns the earliest timestamp that is
   * needed.
   */
  narrow(condition: Condition, keepsLater = false): number {
    this.#bounds = new Map()
    let ranges: Range[] = []
    for (const { partition, from, to } of this.window) {
      const bounds = computeBounds(condition, partition)
      if (bounds === undefined) continue
      this.#bounds.set(partition, keepsLater ? { ...bounds, maxTimeMs: Infinity } : bounds)
      ranges.push({
        partition,
        from: Math.max(from, bounds.minOffset),
        to: Math.min(to, bounds.maxOffset + 1),
      })
    }
    const { latenessMs = Infinity } = this.#options
    ranges = this.#cut(
      ranges,
      ({ minTimeMs }) => minTimeMs,
      (range, offset) => ({ ...range, from: Math.max(range.from, offset) }),
    )
    // Timestamps need not rise, so only the user can say where a partition may end.
    this.#ranges = this.#cut(
      ranges,
      ({ maxTimeMs }) => maxTimeMs + latenessMs + 1,
      (range, offset) => ({ ...range, to: Math.min(range.to, offset) }),
    )
    return Math.min(...Array.from(this.#bounds.values(), ({ minTimeMs }) => minTimeMs))
  }

  scanColumns(): ReturnType<Scannable['scanColumns']> {
    const columns = this.#columns.all.toSorted(
      (a, b) => Number(b.name === '_offset') - Number(a.name === '_offset'),
    )
    return columns.map(({ name, type }) => ({ name, type: toDuckType(type) }))
  }

  *scan(names: readonly string[]): Generator<Chunk, void> {
    const columns = names.flatMap((name) =>
      this.#columns.all.filter((column) => column.name === name),
    )
    const chunk = new ChunkBuilder(columns, this.#columns.values)
    const finished = (): Chunk => chunk.finish((records) => this.#convert(records, columns))
    const bounds = this.#bounds
    for (const batch of readBatches(this.topic, this.#ranges)) {
      this.#records += batch.count
      const { minTimeMs = -Infinity, maxTimeMs = Infinity } = bounds.get(batch.partition) ?? {}
      while (this.#fill(chunk, batch, minTimeMs, maxTimeMs)) yield finished()
    }
    if (chunk.rows > 0) yield finished()
    for (const name of names) this.#lateColumns.delete(name)
  }

  /**
   * The type of a late column may rest on one value. So this reads its other values, in up to
   * `maxRows` rows, before printed rows make it final. Throws Widened if one does not fit.
   */
  confirmLateColumns(maxRows: number): void {
    if (!this.mayWiden || this.#lateColumns.size === 0) return
    this.#isReadingAhead = true
    try {
      let rows = 0
      for (const chunk of this.scan([...this.#lateColumns])) {
        rows += chunk.rows
        if (rows >= maxRows) break
      }
    } finally {
      this.#isReadingAhead = false
    }
  }

  /** Reports how many values were replaced. */
  finish(): void {
    if (this.#invalid > 1)
      warn(`In ${this.topic}, ${counted(this.#invalid, 'value')} could not be read and became NULL`)
  }

  /** Asks the brokers' time indexes for the offset of a time in each range. */
  #cut(
    ranges: readonly Range[],
    timeOf: (bounds: Bounds) => number,
    at: (range: Range, offset: number) => Range,
  ): Range[] {
    const filled = ranges.filter(({ from, to }) => from < to)
    return [
      ...Map.groupBy(filled, ({ partition }) => timeOf(this.#bounds.get(partition)!)),
    ].flatMap(([timeMs, group]) => {
      if (timeMs <= 0 || !Number.isSafeInteger(timeMs)) return group
      const offsets = host(
        'offsetsAt',
        this.topic,
        group.map(({ partition }) => partition),
        timeMs,
      )
      return group.map((range) => {
        const offset = offsets.get(range.partition) ?? -1
        return at(range, offset < 0 ? range.to : offset)
      })
    })
  }

  /** Adds records of the batch. Returns true when the chunk is full, and false at their end. */
  #fill(chunk: ChunkBuilder, batch: Batch, minTimeMs: number, maxTimeMs: number): boolean {
    while (batch.next()) {
      if (batch.timestamp < minTimeMs || batch.timestamp > maxTimeMs) continue
      if (!chunk.addDirectly(batch)) {
        const record = batch.record()
        if (record.overLimit !== undefined) this.#reject(record, record.overLimit)
        chunk.addForDecoding(record)
      }
      if (chunk.isFull) return true
    }
    return false
  }

  /** Decodes whole records. Only this rejects a value or widens a column. */
  #convert(records: readonly TopicRecord[], columns: readonly TopicColumn[]): Converted {
    const values = columns.some(({ field }) => field !== undefined)
      ? records.map((record) => this.#decodeFields(record))
      : []
    let isWidened = false
    const chunk = columns.map((column) => {
      const { type, read, isInferred } = column
      const onRounded = (): void => this.#columns.values.warnOfField(column.name)
      const convert = cellConverter(type, { isInferred, onRounded })
      const convertFinally = cellConverter(type, { isInferred, isFinal: true })
      const cells = records.map((record, row) => {
        let value: unknown
        try {
          value = read(record, values[row] ?? NO_FIELDS)
        } catch (error) {
          return this.#undecodable(record, column.name, error)
        }
        const cell = convert(value)
        if (cell !== undefined) return cell
        const text = convertFinally(value)
        if (text !== undefined && this.mayWiden) this.#lateColumns.add(column.name)
        else if (text !== undefined) {
          this.#warnOfText(column, value)
          return text
        }
        if (this.#widen(column, record, value) || column.type !== type) isWidened = true
        else
          this.#reject(
            record,
            `${column.name} is ${shown(value)}, which is no ${String(toDuckType(type))}. A larger --sample finds such values before the query starts`,
          )
        return null
      })
      return { type, cells }
    })
    if (isWidened) throw new Widened()
    return chunk
  }

  #decodeFields(record: TopicRecord): Readonly<Record<string, unknown>> {
    let value: unknown
    try {
      value = this.#columns.values.decode(record)
    } catch (error) {
      value = this.#undecodable(record, 'its value', error)
    }
    if (isPlainObject(value)) return value
    if (value !== null)
      this.#reject(record, `its value is ${shown(value)}, not an object like the others`)
    return NO_FIELDS
  }

  #widen(column: TopicColumn, record: TopicRecord, value: unknown): boolean {
    if (!this.mayWiden) return false
    const before = column.type
    const wider = merged(before, inferredType(value))
    column.type = cellConverter(wider)(value) === undefined ? 'json' : wider
    if (column.type === 'json' && before !== 'json')
      warn(`${this.#placeOf(record)} has ${shown(value)} in ${column.name}, so that column is JSON`)
    return column.type !== before
  }

  #warnOfText({ name }: TopicColumn, value: unknown): void {
    if (this.#textColumns.has(name)) return
    this.#textColumns.add(name)
    warn(
      `The sample does not show the type of ${name}, so ${shown(value)} is text there. Use a larger --sample`,
    )
  }

  #undecodable(record: TopicRecord, what: string, error: unknown): null {
    if (!(error instanceof InvalidValueError)) throw error
    const limit = DecodeLimitError.in(error)
    this.#reject(
      record,
      limit ? `${what} is ${limit.message}` : `${what} does not match the schema: ${error.message}`,
    )
    return null
  }

  #reject(record: TopicRecord, reason: string): void {
    // The query reports it, if it gets that far.
    if (this.#isReadingAhead) return
    const message = `${this.#placeOf(record)} cannot be read: ${reason}.`
    if (this.#options.lenient !== true)
      throw new QueryError(`${message} With --lenient, such values are NULL.`)
    if (this.#invalid++ === 0) warn(message)
  }

  #placeOf({ partition, offset }: TopicRecord): string {
    return `The record at offset ${offset} of ${this.topic}-${partition}`
  }
}

function shown(value: unknown): string {
  const text = value instanceof Uint8Array ? counted(value.length, 'byte') : printJson(value)
  return text.length > 40 ? `${text.slice(0, 40)}…` : text
}
