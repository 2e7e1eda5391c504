// The tables of a run, and random statements for them. These depend only on the seed.
import { Changes, IDS } from './changes.ts'
import type { ColumnType, Dialect } from './dialect.ts'
import type { Dice } from './dice.ts'
import { lakeTypes } from './lake-values.ts'
import { MIGRATIONS } from './migrations.ts'
import type { Migration, Statement, Subject } from './migrations.ts'
import { createTable, isInLake } from './random-table.ts'
import type { RandomTable } from './random-table.ts'

const COLUMNS_PER_TABLE = 14
const COLUMNS_PER_LAKE_TABLE = 7
const FOLLOWED = Object.values<Migration>(MIGRATIONS).filter(({ isBreaking }) => !isBreaking)

type Traits = Omit<RandomTable, 'name' | 'data'>

/** The two halves of a transaction with a two-phase commit. */
export interface Prepared {
  readonly sql: string
  /** Commits it or rolls it back. Until it is called, no other statement touches its table. */
  finish(): string
}

export class Workload {
  readonly tables: RandomTable[] = []
  readonly changes: Changes
  readonly #dialect: Dialect
  readonly #dice: Dice
  readonly #types: Readonly<Record<'t' | 'l', readonly ColumnType[]>>
  readonly #locked = new Set<RandomTable>()
  #lastNumber = 100

  constructor(dialect: Dialect, dice: Dice) {
    this.#dialect = dialect
    this.#dice = dice
    this.changes = new Changes(dialect, dice)
    const types = dialect.types.filter(({ values }) => values.length > 0)
    this.#types = { t: types, l: lakeTypes(types) }
  }

  /** Creates and fills tables. Each type is in one prepared copy, and one that the sink creates. */
  createAllTypes(): Statement[] {
    return [true, false].flatMap((isPrepared) => {
      const count = Math.ceil(this.#types.t.length / COLUMNS_PER_TABLE)
      const shares = Map.groupBy(this.#dice.shuffled(this.#types.t), (_, index) => index % count)
      return [...shares.values()].map((types) => this.#create('t', types, { isPrepared }))
    })
  }

  /**
   * Creates and fills two tables with some of all types, and four that also go to the lake. Each
   * migration is possible for two of those, and each has a column for large values.
   */
  createSample(): Statement[] {
    const dice = this.#dice
    const { t: all, l: inLake } = this.#types
    const large = inLake.filter((type) => type.large)
    const halves = (): boolean[] => dice.shuffled([true, true, false, false])
    const [prepared, deferred, shared, plain] = [halves(), halves(), halves(), halves()]
    const lakeTables = prepared.map((isPrepared, index) => {
      const types = [...dice.shuffled(large).slice(0, 1), ...dice.shuffled(inLake)]
      return this.#create('l', types.slice(0, COLUMNS_PER_LAKE_TABLE), {
        isPrepared,
        isDeferred: this.#dialect.name === 'postgresql' && deferred[index]!,
        tenant: shared[index] ? 'key' : dice.pick(['none', 'column'] as const),
        ...(plain[index] && { keyType: undefined }),
      })
    })
    const others = [true, false].map((isPrepared) =>
      this.#create('t', dice.shuffled(all).slice(0, COLUMNS_PER_TABLE), { isPrepared }),
    )
    return [...lakeTables, ...others]
  }

  /** DML, or DDL that no sink may stop at. The tables of the lake only get the DDL of `subjectOf`. */
  next(): Statement[] {
    const dice = this.#dice
    if (!dice.oneIn(12)) return [{ sql: this.nextChange() }]
    const table = dice.pick(this.#free().filter((candidate) => !isInLake(candidate)))
    if (dice.oneIn(12)) return [this.#create('t', dice.shuffled(this.#types.t).slice(0, 5), {})]
    const migration = dice.pick(FOLLOWED.filter((other) => this.#fits(other, table)))
    const subject = this.#subject(table)
    return [...(migration.prepare?.(subject) ?? []), migration.apply(subject)]
  }

  /** One change, or a transaction that may be rolled back. */
  nextChange(): string {
    const dice = this.#dice
    if (!dice.oneIn(4)) return this.changes.one(dice.pick(this.#free()))
    const body = this.changes.several(this.#free(), this.#dialect.lastingStatements)
    return `BEGIN; ${body}; ${dice.oneIn(4) ? 'ROLLBACK' : 'COMMIT'}`
  }

  /** It changes one table, which `subjectOf` then avoids. */
  prepare(outcome: 'COMMIT' | 'ROLLBACK'): Prepared {
    const table = this.#dice.pick(this.tables)
    const id = `'${this.#name('x')}'`
    // MariaDB rolls back a prepared transaction without changes when its session ends.
    const body = `${this.changes.several([table])}; ${this.changes.insert(table, -++this.#lastNumber)}`
    const isXa = this.#dialect.name !== 'postgresql'
    this.#locked.add(table)
    return {
      sql: isXa
        ? `XA START ${id}; ${body}; XA END ${id}; XA PREPARE ${id}`
        : `BEGIN; ${body}; PREPARE TRANSACTION ${id}`,
      finish: () => {
        this.#locked.delete(table)
        return isXa ? `XA ${outcome} ${id}` : `${outcome} PREPARED ${id}`
      },
    }
  }

  /** Chooses a table for a migration, if possible one that goes to all sinks. */
  subjectOf(migration: Pick<Migration, 'fits'>): Subject | undefined {
    const tables = this.#dice.shuffled(this.#free()).filter((table) => this.#fits(migration, table))
    const table = tables.find(isInLake) ?? tables[0]
    return table && this.#subject(table)
  }

  /** Adds a row to each table. A copy that has these rows has all earlier changes. */
  mark(): string {
    const id = -++this.#lastNumber
    return this.tables.map((table) => this.changes.insert(table, id)).join('; ')
  }

  #free(): RandomTable[] {
    return this.tables.filter((table) => !this.#locked.has(table))
  }

  #fits(migration: Pick<Migration, 'fits'>, table: RandomTable): boolean {
    return migration.fits?.(table, this.#dialect) ?? true
  }

  #subject(table: RandomTable): Subject {
    return {
      table,
      dialect: this.#dialect,
      dice: this.#dice,
      changes: this.changes,
      types: this.#types[isInLake(table) ? 'l' : 't'],
      nameColumn: () => this.#name('c'),
    }
  }

  #create(prefix: 't' | 'l', types: readonly ColumnType[], traits: Partial<Traits>): Statement {
    const [dialect, dice] = [this.#dialect, this.#dice]
    const keyTypes = this.#types[prefix].filter(({ isKey }) => isKey)
    const table: RandomTable = {
      name: this.#name(prefix),
      isPrepared: dice.oneIn(2),
      isDeferred: dialect.name === 'postgresql' && dice.oneIn(5),
      keyType: dice.oneIn(4) ? undefined : dice.pick(keyTypes),
      tenant: dice.pick(['none', 'column', 'key'] as const),
      data: types.map((type) => ({
        name: this.#name('c'),
        type,
        isRequired: dice.oneIn(5),
        hasDefault: dice.oneIn(2),
      })),
      ...traits,
    }
    this.tables.push(table)
    const rows = Array.from({ length: IDS / 2 }, (_, id) => this.changes.insert(table, id))
    return {
      sql: [createTable(dialect, table, 'source'), ...rows].join('; '),
      inCopy: table.isPrepared ? createTable(dialect, table, 'copy') : undefined,
    }
  }

  #name(prefix: string): string {
    return `${prefix}${++this.#lastNumber}`
  }
}
