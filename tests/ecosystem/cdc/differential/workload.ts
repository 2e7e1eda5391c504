// Random DDL and DML. The statements depend only on the seed, and each of them succeeds.
import type { Column, Table } from './comparison.ts'
import type { ColumnType, Dialect } from './dialect.ts'
import type { Dice } from './dice.ts'

const COLUMNS_PER_TABLE = 14
/** Few ids, so that one batch of the sink has several changes of a row. */
const IDS = 12

export interface Statement {
  readonly sql: string
  /** What the owner of a prepared copy runs there first. */
  readonly inCopy?: string | undefined
}

interface DataColumn extends Column {
  /** Nothing but its values changes. */
  readonly isRequired?: boolean
}

/** Besides `data` it has `id`, a counter `n`, a generated column, and perhaps a second key `k`. */
class RandomTable implements Table {
  readonly name: string
  readonly isPrepared: boolean
  readonly key: Column | undefined
  readonly #integer: ColumnType = { sql: 'bigint', values: [] }
  data: DataColumn[] = []

  constructor(name: string, isPrepared: boolean, keyType: ColumnType | undefined) {
    this.name = name
    this.isPrepared = isPrepared
    this.key = keyType && { name: 'k', type: keyType }
  }

  get columns(): Column[] {
    const counters = ['n', 'doubled'].map((name) => ({ name, type: this.#integer }))
    return [...counters, ...(this.key ? [this.key] : []), ...this.data]
  }
}

export class Workload {
  readonly tables: RandomTable[] = []
  readonly #dialect: Dialect
  readonly #dice: Dice
  readonly #types: readonly ColumnType[]
  #lastNumber = 100

  constructor(dialect: Dialect, dice: Dice) {
    this.#dialect = dialect
    this.#dice = dice
    this.#types = dialect.types.filter(({ values }) => values.length > 0)
  }

  /** Creates and fills tables. Each type is in one prepared copy, and one that the sink creates. */
  begin(): Statement[] {
    return [true, false].flatMap((isPrepared) => {
      const count = Math.ceil(this.#types.length / COLUMNS_PER_TABLE)
      const shares = Map.groupBy(this.#dice.shuffled(this.#types), (_type, index) => index % count)
      return [...shares.values()].map((types) => this.#create(types, isPrepared))
    })
  }

  next(): Statement {
    const dice = this.#dice
    const table = dice.pick(this.tables)
    if (dice.oneIn(12)) return this.#define(table)
    if (!dice.oneIn(4)) return { sql: this.#change(table) }
    const some = (): string =>
      dice.list(1 + dice.below(4), () => this.#change(dice.pick(this.tables))).join('; ')
    const undone = dice.oneIn(3) ? `SAVEPOINT s; ${some()}; ROLLBACK TO s;` : ''
    return {
      sql: `BEGIN; ${some()}; ${undone} ${some()}; ${dice.oneIn(5) ? 'ROLLBACK' : 'COMMIT'}`,
    }
  }

  /** Adds a row to each table. A copy that has these rows has all earlier changes. */
  mark(id: number): Statement {
    return { sql: this.tables.map((table) => this.#insert(table, id)).join('; ') }
  }

  #create(types: readonly ColumnType[], isPrepared: boolean): Statement {
    const dice = this.#dice
    const keyType = dice.oneIn(4) ? undefined : dice.pick(this.#types.filter(({ isKey }) => isKey))
    const table = new RandomTable(this.#name('t'), isPrepared, keyType)
    table.data = types.map((type) => ({ name: this.#name('c'), type, isRequired: dice.oneIn(5) }))
    this.tables.push(table)
    const definitions = table.data.map((column) => this.#definition(column, dice.oneIn(2)))
    const keys = keyType ? `k ${keyType.sql}, PRIMARY KEY (k, id)` : 'PRIMARY KEY (id)'
    const create = (generation: string): string => `CREATE TABLE ${table.name}
      (id int, n bigint, doubled bigint ${generation}, ${definitions.join(', ')}, ${keys})`
    const rows = Array.from({ length: IDS / 2 }, (_, id) => this.#insert(table, id))
    return {
      sql: [create('GENERATED ALWAYS AS (n * 2) STORED'), ...rows].join('; '),
      inCopy: isPrepared ? create('') : undefined,
    }
  }

  #change(table: RandomTable): string {
    const dice = this.#dice
    const { name, key, data } = table
    const id = dice.below(IDS)
    const where = dice.oneIn(5) ? `id >= 0 AND id % 3 = ${id % 3}` : `id = ${id}`
    const remove = (row: number): string => `DELETE FROM ${name} WHERE id = ${row}`
    const replace = (): string => `${remove(id)}; ${this.#insert(table, id)}`
    const update = (columns: readonly DataColumn[]): string => {
      const changes = columns.map((column) => `, ${column.name} = ${this.#value(column)}`)
      return `UPDATE ${name} SET n = n + 1 ${changes.join('')} WHERE ${where}`
    }
    const changeKey = (): string => {
      const to = (id + 1 + dice.below(IDS - 1)) % IDS
      const more = key && dice.oneIn(2) ? `, k = ${this.#keyValue(key)}` : ''
      return `${remove(to)}; UPDATE ${name} SET id = ${to} ${more} WHERE id = ${id}`
    }
    const updateSome = (): string => update(data.filter(() => dice.oneIn(3)))
    return dice.pick([
      replace,
      replace,
      replace,
      updateSome,
      updateSome,
      () => update([]),
      () => `DELETE FROM ${name} WHERE ${where}`,
      changeKey,
    ])()
  }

  /** The log has no events for the rows that DDL changes, so some of these need a snapshot. */
  #define(table: RandomTable): Statement {
    const dice = this.#dice
    const alter = `ALTER TABLE ${table.name}`
    const inBoth = (sql: string): Statement => ({ sql, inCopy: table.isPrepared ? sql : undefined })
    const column = dice.pick(table.data)
    const others = table.data.filter((other) => other !== column)
    const { wider, isDefault, values } = column.type
    const add = (): Statement => {
      const added = { name: this.#name('c'), type: dice.pick(this.#types) }
      table.data.push(added)
      return {
        sql: `${alter} ADD ${this.#definition(added, dice.oneIn(2))}`,
        inCopy: inBoth(`${alter} ADD ${this.#definition(added, false)}`).inCopy,
      }
    }
    const drop = (): Statement => {
      table.data = others
      return { sql: `${alter} DROP ${column.name}` }
    }
    // The sink takes the new name for a new column.
    const rename = (): Statement => {
      const renamed = { ...column, name: this.#name('c') }
      table.data = [...others, renamed]
      return {
        sql: `${alter} RENAME COLUMN ${column.name} TO ${renamed.name}`,
        inCopy: inBoth(`${alter} ADD ${this.#definition(renamed, false)}`).inCopy,
      }
    }
    const widen = (): Statement => {
      const { wider: _used, ...type } = column.type
      table.data = [...others, { ...column, type: { ...type, sql: wider! } }]
      return inBoth(`${alter} ${this.#dialect.retype(column.name, wider!)}`)
    }
    const setDefault = (): Statement => ({
      sql: `${alter} ALTER ${column.name} SET DEFAULT ${this.#dialect.literal(column.type, values[0]!)}`,
    })
    const identity = (): Statement => ({
      sql: `${alter} REPLICA IDENTITY ${dice.pick(['FULL', 'DEFAULT'])}`,
    })
    const isFlexible = !column.isRequired && others.length > 0
    return dice.pick([
      add,
      add,
      () => ({ sql: `TRUNCATE ${table.name}` }),
      () => this.#create(dice.shuffled(this.#types).slice(0, 5), dice.oneIn(2)),
      ...(isFlexible ? [drop, rename] : []),
      ...(isFlexible && wider ? [widen, widen] : []),
      ...(isDefault ? [setDefault] : []),
      ...(this.#dialect.name === 'postgresql' ? [identity] : []),
    ])()
  }

  #definition({ name, type, isRequired }: DataColumn, wantsDefault: boolean): string {
    const initial = this.#dialect.literal(type, type.values[0]!)
    const clause = wantsDefault && type.isDefault ? `DEFAULT ${initial}` : ''
    return `${name} ${type.sql} ${clause} ${isRequired ? 'NOT NULL' : ''}`
  }

  #insert({ name, key, data }: RandomTable, id: number): string {
    const given = data.filter(({ isRequired }) => isRequired === true || !this.#dice.oneIn(8))
    const cells = [
      ['id', id],
      ['n', this.#dice.below(1000)],
      ...(key ? [['k', this.#keyValue(key)]] : []),
      ...given.map((column) => [column.name, this.#value(column)]),
    ]
    const [names, values] = [0, 1].map((part) => cells.map((cell) => cell[part]).join(', '))
    return `INSERT INTO ${name} (${names}) VALUES (${values})`
  }

  #keyValue({ type }: Column): string {
    return this.#dialect.literal(type, this.#dice.pick(type.values))
  }

  #value({ type, isRequired }: DataColumn): string {
    const dice = this.#dice
    if (!isRequired && dice.oneIn(6)) return 'NULL'
    const make = dice.oneIn(8) ? type.large : dice.oneIn(2) ? type.random : undefined
    return this.#dialect.literal(type, make?.(dice) ?? dice.pick(type.values))
  }

  #name(prefix: string): string {
    return `${prefix}${++this.#lastNumber}`
  }
}
