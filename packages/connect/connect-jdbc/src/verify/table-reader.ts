// Reads one side of a comparison by ranges of keys, or by the keys of the other side. Each
// database orders its own keys, so their collations need not agree.
import { hash } from 'node:crypto'
import { hasFault } from '../databases/database.ts'
import type { Cell, Row } from '../databases/database.ts'
import { hexOf, tableText } from '../databases/sql.ts'
import { stringLiteral } from './catalog.ts'
import type { Catalog, ListedTable, TableColumn } from './catalog.ts'
import { canonical, familyOf, portable } from './values.ts'
import type { Reading } from './values.ts'

/** So many rows are in memory with their whole values. */
const PAGE_ROWS = 200
/** A longer value is kept as its hash. */
const MAX_CELL_LENGTH = 64
const PLAIN_NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i

export interface Field {
  /** Undefined if the table lacks it. It is then read as NULL. */
  readonly column: TableColumn | undefined
  readonly reading: Reading
}

export interface KeyField extends Field {
  readonly column: TableColumn
}

export interface ComparedRow {
  readonly reader: TableReader
  /** As the database has returned it. Empty for the digest of all rows without a key. */
  readonly key: Row
  /** Equal on both sides for the same key. */
  readonly id: string
  readonly cells: readonly (string | null)[]
}

function shortened(cell: Cell | undefined, reading: Reading): string | null {
  if (cell === null || cell === undefined) return null
  const text = canonical(cell, reading)
  return text.length > MAX_CELL_LENGTH ? hash('sha256', text, 'base64') : text
}

export class TableReader {
  readonly #catalog: Catalog
  /** Several tables are read as one, and none as an empty one. */
  readonly #tables: readonly ListedTable[]
  readonly #keys: readonly KeyField[]
  readonly #values: readonly Field[]

  constructor(
    catalog: Catalog,
    tables: readonly ListedTable[],
    keys: readonly KeyField[],
    values: readonly Field[],
  ) {
    this.#catalog = catalog
    this.#tables = tables
    this.#keys = keys
    this.#values = values
  }

  /** All rows that have a key. Each range is one short query. */
  async *ranges(size: number, content: 'rows' | 'keys'): AsyncGenerator<ComparedRow[]> {
    if (this.#keys.length === 0) return
    const order = this.#keys.map(({ column }) => this.#ordered(column))
    const hasKey = order.map((name) => `${name} IS NOT NULL`).join(' AND ')
    for (let condition = hasKey; ;) {
      const tail = `${condition} ORDER BY ${order.join(', ')} LIMIT ${size + 1}`
      const rows = await this.#read(tail, content === 'rows' ? this.#values : [])
      if (rows.length <= size) return yield rows
      // The extra row shows a repeated key at the end of the range.
      if (rows[size]!.id !== rows[size - 1]!.id) rows.pop()
      condition = `${hasKey} AND ${this.#above(order, rows.at(-1)!.key)}`
      yield rows
    }
  }

  /** The rows that have the keys of these rows, of either side, by `id`. */
  async find(
    wanted: readonly ComparedRow[],
    content: 'rows' | 'keys' = 'rows',
  ): Promise<Map<string, ComparedRow[]>> {
    const keyed = wanted.filter(({ key }) => key.length > 0)
    const rows = await this.#lookUp(keyed, content === 'rows' ? this.#values : [])
    if (keyed.length < wanted.length) rows.push((await this.digest()).row)
    return Map.groupBy(rows, ({ id }) => id)
  }

  /**
   * Sums up the rows that have no key, in a way that ignores their order. The result has a cell for
   * each value, and a last one for whole rows.
   */
  async digest(progress?: (count: number) => void): Promise<{ row: ComparedRow; count: number }> {
    const fields = [...this.#keys, ...this.#values]
    const nullable = this.#keys.filter(({ column }) => column.nullable)
    const conditions = nullable.map(({ column }) => `${this.#quoted(column)} IS NULL`)
    const condition = this.#keys.length === 0 ? '1 = 1' : conditions.join(' OR ')
    const sums = [...this.#values, undefined].map(() => 0n)
    let count = 0
    for await (const page of condition === '' ? [] : this.#pages(condition, fields)) {
      for (const row of page) {
        const cells = fields.map(({ reading }, index) => shortened(row[index], reading))
        for (const [index, part] of [...cells.slice(this.#keys.length), cells].entries())
          sums[index]! += hash('sha256', JSON.stringify(part), 'buffer').readBigUInt64BE()
      }
      count += page.length
      progress?.(count)
    }
    return { row: { reader: this, key: [], id: '', cells: sums.map(String) }, count }
  }

  async #lookUp(wanted: readonly ComparedRow[], values: readonly Field[]): Promise<ComparedRow[]> {
    if (wanted.length === 0) return []
    const isSingle = this.#keys.length === 1
    const tuple = (parts: readonly string[]): string => (isSingle ? parts[0]! : `(${parts.join()})`)
    const list = wanted.map(({ reader, key }) =>
      tuple(
        this.#keys.map(({ column, reading }, index) => {
          const cell = reader === this ? key[index]! : portable(key[index]!, reading)
          return this.#matchable(column, this.#literal(column, cell))
        }),
      ),
    )
    const names = this.#keys.map(({ column }) => this.#matchable(column, this.#quoted(column)))
    const prefix = this.#catalog.product === 'sqlite' && !isSingle ? 'VALUES ' : ''
    try {
      return await this.#read(`${tuple(names)} IN (${prefix}${list.join()})`, values)
    } catch (error) {
      // A key of the other side can be invalid here, such as a string for a UUID.
      if (!hasFault(error, 'row')) throw error
      await this.#catalog.database.query('ROLLBACK')
      if (wanted.length === 1) {
        if (wanted[0]!.reader === this) throw error
        return []
      }
      const half = Math.ceil(wanted.length / 2)
      const first = await this.#lookUp(wanted.slice(0, half), values)
      return [...first, ...(await this.#lookUp(wanted.slice(half), values))]
    }
  }

  async #read(condition: string, values: readonly Field[]): Promise<ComparedRow[]> {
    const width = this.#keys.length
    const rows: ComparedRow[] = []
    for await (const page of this.#pages(condition, [...this.#keys, ...values]))
      for (const row of page)
        rows.push({
          reader: this,
          key: row.slice(0, width),
          id: JSON.stringify(this.#keys.map(({ reading }, at) => canonical(row[at]!, reading))),
          cells: values.map(({ reading }, at) => shortened(row[width + at], reading)),
        })
    return rows
  }

  async *#pages(condition: string, fields: readonly Field[]): AsyncGenerator<readonly Row[]> {
    if (this.#tables.length === 0) return
    const { database, product } = this.#catalog
    const names = [...this.#keys, ...this.#values].flatMap(({ column }) =>
      column ? this.#quoted(column) : [],
    )
    const selects = this.#tables.map(({ name, isPartitioned, filter }) => {
      // Tables that inherit from another one are copied under their own names.
      const only = product === 'postgresql' && isPartitioned === false ? 'ONLY ' : ''
      const from = `${only}${tableText(name, database.quote)}`
      return `SELECT ${names.join(', ') || 1} FROM ${from}${filter ? ` WHERE ${filter}` : ''}`
    })
    // With other names than the columns, ORDER BY cannot mean these expressions.
    const cells = fields.map((field, index) => `${this.#selected(field)} AS samsa_${index}`)
    const sql = `SELECT ${cells.join(', ')} FROM (${selects.join(' UNION ALL ')}) t WHERE ${condition}`
    for await (const { rows } of database.pages(sql, PAGE_ROWS)) yield rows
  }

  #quoted({ name }: TableColumn): string {
    return this.#catalog.database.quote(name)
  }

  /** An expression whose result has the whole value, in a form that `canonical` reads. */
  #selected({ column, reading }: Field): string {
    if (column === undefined) return 'NULL'
    const { product } = this.#catalog
    const name = this.#quoted(column)
    const family = familyOf(product, column.type)
    if (product === 'mysql') {
      if (family === 'bits') return `BIN(${name})`
      if (family === 'geometry')
        return `CONCAT(ST_SRID(${name}), ':', LOWER(SUBSTR(HEX(${name}), 9)))`
    }
    if (product !== 'postgresql' || reading.family === 'text') return name
    if (column.type === 'money') return `${name}::numeric`
    if (column.type === 'hstore' || column.type.endsWith('[]')) return `to_json(${name})`
    if (family !== 'geometry') return name
    return `ST_SRID(${name}) || ':' || encode(ST_AsBinary(${name}, 'NDR'), 'hex')`
  }

  /** MySQL sorts enums and sets by their numbers, but compares them as strings. */
  #ordered(column: TableColumn): string {
    const isLabel = this.#catalog.product === 'mysql' && /^(enum|set)\(/.test(column.type)
    return isLabel ? `CAST(${this.#quoted(column)} AS char)` : this.#quoted(column)
  }

  #above(order: readonly string[], key: Row): string {
    const limits = this.#keys.map(({ column }, index) => this.#literal(column, key[index]!))
    if (this.#catalog.product !== 'mysql') return `(${order.join()}) > (${limits.join()})`
    // MySQL would not use its index for that.
    const ways = order.map((_name, last) =>
      order
        .slice(0, last + 1)
        .map((name, index) => `${name} ${index < last ? '=' : '>'} ${limits[index]}`)
        .join(' AND '),
    )
    return `(${ways.join(' OR ')})`
  }

  /** SQLite stores times and decimals in many spellings. `id` then tells close values apart. */
  #matchable({ type }: TableColumn, expression: string): string {
    const { product, database } = this.#catalog
    if (product !== 'sqlite') return expression
    const family = familyOf(product, type)
    if (family === 'number' && type.includes('text')) return `CAST(${expression} AS REAL)`
    if (!/time/.test(family)) return expression
    return `coalesce(${database.timestamp(expression)}, ${expression})`
  }

  #literal({ type }: TableColumn, cell: Cell): string {
    const { product } = this.#catalog
    if (cell instanceof Uint8Array)
      return product === 'postgresql' ? `'\\x${hexOf(cell)}'` : `x'${hexOf(cell)}'`
    const text = String(cell)
    const family = familyOf(product, type)
    if (product === 'postgresql') {
      const length = Number(/^bit\((\d+)/.exec(type)?.[1] ?? 0)
      return stringLiteral(product, text.padStart(length, '0'))
    }
    if (product === 'sqlite')
      return typeof cell !== 'string' && PLAIN_NUMBER.test(text)
        ? text
        : stringLiteral(product, text)
    // MySQL compares a number with a string as floating point.
    if (!/number|float32|bits/.test(family)) return stringLiteral(product, text)
    if (family === 'bits') return /^[01]+$/.test(text) ? `${BigInt(`0b${text}`)}` : 'NULL'
    if (!PLAIN_NUMBER.test(text)) return 'NULL'
    return family === 'float32' ? Math.fround(Number(text)).toExponential() : text
  }
}
