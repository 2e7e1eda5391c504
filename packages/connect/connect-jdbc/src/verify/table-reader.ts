// Reads one side of a comparison by ranges of keys, or by the keys of the other side. Each
// database orders its own keys, so their collations need not agree.
import type {
  ComparedRow,
  RowContent,
  RowReader,
  RowSelection,
  SelectedField,
  SideCell,
  SideColumn,
  SideTable,
} from '@samsa/connect'
import { hasFault } from '../databases/database.ts'
import type { Database } from '../databases/database.ts'
import { hexOf, tableText } from '../databases/sql.ts'
import { familyOf } from './families.ts'
import { binlogText, keyLiteral } from './literals.ts'
import type { Product } from './literals.ts'

/** So many rows are in memory with their whole values. */
const PAGE_ROWS = 200

export class TableReader implements RowReader {
  readonly #product: Product
  readonly #database: Database
  readonly #selection: RowSelection
  readonly #tables: readonly SideTable[]
  readonly #keys: readonly SideColumn[]

  constructor(product: Product, database: Database, selection: RowSelection) {
    this.#product = product
    this.#database = database
    this.#selection = selection
    this.#tables = selection.tables.filter(({ isMissing }) => !isMissing)
    this.#keys = selection.keys.flatMap(({ column }) => column ?? [])
  }

  /** Each range is one short query. */
  async *ranges(size: number, content: RowContent): AsyncGenerator<ComparedRow[]> {
    if (this.#keys.length === 0) return
    const order = this.#keys.map((column) => this.#ordered(column))
    const hasKey = order.map((name) => `${name} IS NOT NULL`).join(' AND ')
    for (let condition = hasKey; ;) {
      const tail = `${condition} ORDER BY ${order.join(', ')} LIMIT ${size + 1}`
      const rows = await this.#read(tail, content)
      if (rows.length <= size) return yield rows
      // The extra row shows a repeated key at the end of the range.
      if (rows[size]!.id !== rows[size - 1]!.id) rows.pop()
      condition = `${hasKey} AND ${this.#above(order, rows.at(-1)!.key)}`
      yield rows
    }
  }

  find(wanted: readonly ComparedRow[], content: RowContent): Promise<ComparedRow[]> {
    const isSingle = this.#keys.length === 1
    const tuple = (parts: readonly string[]): string => {
      const list = this.#keys.map((column, index) => this.#matchable(column, parts[index]!))
      return isSingle ? list[0]! : `(${list.join()})`
    }
    const names = tuple(this.#keys.map((column) => this.#quoted(column)))
    const prefix = this.#product === 'sqlite' && !isSingle ? 'VALUES ' : ''
    return this.#withValidKeys(wanted, [], (rows) => {
      const list = rows.map((row) => tuple(this.#literals(this.#selection.keyOf(row))))
      return this.#read(`${names} IN (${prefix}${list.join()})`, content)
    })
  }

  async *keyless(): AsyncGenerator<ComparedRow[]> {
    const nullable = this.#keys.filter((column) => column.nullable)
    const conditions = nullable.map((column) => `${this.#quoted(column)} IS NULL`)
    const condition = this.#keys.length === 0 ? '1 = 1' : conditions.join(' OR ')
    if (condition !== '') yield* this.#pages(condition, 'rows')
  }

  /** PostgreSQL's log has the text that the server prints for the type of the column. */
  async keyTexts(rows: readonly ComparedRow[]): Promise<(string[] | undefined)[]> {
    const whole = (texts: (string | undefined)[]): string[] | undefined =>
      texts.every((text) => text !== undefined) ? texts : undefined
    if (this.#product !== 'postgresql')
      return rows.map((row) =>
        whole(this.#selection.keyOf(row).map((cell, at) => binlogText(this.#keys[at]!.type, cell))),
      )
    return await this.#withValidKeys(rows, [undefined], async (some) => {
      const tuples = some.map((row, place) => {
        const literals = this.#literals(this.#selection.keyOf(row))
        return `(${place}, ${this.#keys.map(({ type }, at) => `${literals[at]}::${type}`).join()})`
      })
      const found = await this.#database.query(`VALUES ${tuples.join()} ORDER BY 1`)
      return found.map(([, ...cells]) =>
        whole(
          cells.map((cell) =>
            cell instanceof Uint8Array ? `\\x${hexOf(cell)}` : cell?.toString(),
          ),
        ),
      )
    })
  }

  /** A key of the other side can be invalid here, such as a string for a UUID. */
  async #withValidKeys<T>(
    rows: readonly ComparedRow[],
    ofInvalid: T[],
    query: (rows: readonly ComparedRow[]) => Promise<T[]>,
  ): Promise<T[]> {
    if (rows.length === 0) return []
    try {
      return await query(rows)
    } catch (error) {
      if (!hasFault(error, 'size', 'row')) throw error
      await this.#database.query('ROLLBACK')
      if (rows.length === 1) {
        if (rows[0]!.selection === this.#selection) throw error
        return ofInvalid
      }
      const half = Math.ceil(rows.length / 2)
      const first = await this.#withValidKeys(rows.slice(0, half), ofInvalid, query)
      return [...first, ...(await this.#withValidKeys(rows.slice(half), ofInvalid, query))]
    }
  }

  async #read(condition: string, content: RowContent): Promise<ComparedRow[]> {
    return (await Array.fromAsync(this.#pages(condition, content))).flat()
  }

  async *#pages(condition: string, content: RowContent): AsyncGenerator<ComparedRow[]> {
    if (this.#tables.length === 0) return
    const [database, product, selection] = [this.#database, this.#product, this.#selection]
    const all = [...selection.keys, ...selection.values]
    const fields = content === 'rows' ? all : selection.keys
    const names = all.flatMap(({ column }) => (column ? this.#quoted(column) : []))
    const selects = this.#tables.map(({ name, isPartitioned, filter }) => {
      // Tables that inherit from another one are copied under their own names.
      const only = product === 'postgresql' && isPartitioned === false ? 'ONLY ' : ''
      const from = `${only}${tableText(name, database.quote)}`
      return `SELECT ${names.join(', ') || 1} FROM ${from}${filter ? ` WHERE ${filter}` : ''}`
    })
    // With other names than the columns, ORDER BY cannot mean these expressions.
    const cells = fields.map((field, index) => `${this.#selected(field)} AS samsa_${index}`)
    const sql = `SELECT ${cells.join(', ')} FROM (${selects.join(' UNION ALL ')}) t WHERE ${condition}`
    for await (const { rows } of database.pages(sql, PAGE_ROWS))
      // Only a sink's cells can be decimals and shapes.
      yield rows.map((row) => selection.compared(row as readonly SideCell[]))
  }

  #quoted({ name }: SideColumn): string {
    return this.#database.quote(name)
  }

  /** An expression whose result has the whole value, in a form that `canonical` reads. */
  #selected({ column, reading }: SelectedField): string {
    if (column === undefined) return 'NULL'
    const product = this.#product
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
  #ordered(column: SideColumn): string {
    const isLabel = this.#product === 'mysql' && /^(enum|set)\(/.test(column.type)
    return isLabel ? `CAST(${this.#quoted(column)} AS char)` : this.#quoted(column)
  }

  #above(order: readonly string[], key: readonly SideCell[]): string {
    const limits = this.#literals(key)
    if (this.#product !== 'mysql') return `(${order.join()}) > (${limits.join()})`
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
  #matchable({ type }: SideColumn, expression: string): string {
    const [product, database] = [this.#product, this.#database]
    if (product !== 'sqlite') return expression
    const family = familyOf(product, type)
    if (family === 'number' && type.includes('text')) return `CAST(${expression} AS REAL)`
    if (!/time/.test(family)) return expression
    return `coalesce(${database.timestamp(expression)}, ${expression})`
  }

  #literals(key: readonly SideCell[]): string[] {
    return this.#keys.map(({ type }, index) => keyLiteral(this.#product, type, key[index]!))
  }
}
